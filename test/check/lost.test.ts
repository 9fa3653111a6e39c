// @module-tag core
import { expect, test } from "vitest";
import type { HistoryEvent } from "../../sim/check/history.ts";
import { writesLost, type Ending } from "../../sim/check/lost.ts";
import { SortedMap } from "../../sim/protocol.ts";

/** `c1 write k 1`, one after another; `c1 write k 2?` has no answer. Each takes 10 ns, and begins when the one before has ended. */
function historyOf(...lines: readonly string[]): HistoryEvent[] {
  return lines.flatMap((line, at) => {
    const [client = "", f = "", key = "", text = "null"] = line.split(" ");
    const value: unknown = JSON.parse(text.replace("?", ""));
    const [, read = "null"] = line.split("→ ");
    const common = { process: at, client, f, key };
    const begun: HistoryEvent = { ...common, type: "invoke", value: line.includes("→") ? null : value, time: 20 * at };
    if (text.endsWith("?")) return [begun, { ...common, type: "info", value, time: 20 * at + 10 }];
    return [
      begun,
      { ...common, type: "ok", value: line.includes("→") ? (JSON.parse(read) as unknown) : value, time: 20 * at + 10 },
    ];
  });
}

const held = (...nodes: readonly unknown[]): Ending => ({ held: nodes, settledNs: 0 });
const nobodySays: Ending = { held: undefined, settledNs: 0 };

test("a sibling is lost if it is gone and no write replaced it", () => {
  const writes = historyOf("c1 replace k [[],1]", "c2 replace k [[],2]", "c1 replace k [[1],3]");
  expect(writesLost(writes, "mv-register", held({ k: [2, 3] }))).toBe(0);
  expect(writesLost(writes, "mv-register", held({ k: [3] }))).toBe(1);
  expect(writesLost(writes, "mv-register", held({}))).toBe(2);
  expect(writesLost(writes, "mv-register", nobodySays)).toBeNull();
  expect(writesLost(historyOf("c1 replace k [[],1]", "c2 write k 2"), "mv-register", held({ k: [2] }))).toBe(0);
});

test("of a register the last writes can be lost, and count as one", () => {
  const writes = historyOf("c1 write k 1", "c1 write k 2", "c2 write k 3");
  expect(writesLost(writes, "kv", held({ k: 3 }, { k: 1 }))).toBe(0);
  expect(writesLost(writes, "kv", held({ k: 1 }, { k: 1 }))).toBe(1);
  expect(writesLost(writes, "kv", held({}, {}))).toBe(1);
});

test("a value beside a stamp is the value, and a map stands for a record", () => {
  const writes = historyOf("c1 write k 1", "c1 write k 2");
  expect(writesLost(writes, "kv", held(SortedMap.of([["k", { value: 1, stamp: 2 }]])))).toBe(1);
  expect(writesLost(writes, "kv", held({ k: { value: 2, stamp: 1 } }))).toBe(0);
});

test("what a write without an answer may have overwritten is not lost", () => {
  expect(writesLost(historyOf("c1 write k 1", "c1 write k 2?", "c2 write k 3"), "kv", held({ k: 2 }))).toBe(0);
});

test("final reads tell where no node does, and nobody knows where there are none", () => {
  const writes = ["c1 write k 1", "c1 write k 2"];
  expect(writesLost(historyOf(...writes, "c2 read k null → 1"), "kv", nobodySays)).toBe(1);
  expect(writesLost(historyOf(...writes, "c2 read k null → 2"), "kv", nobodySays)).toBe(0);
  expect(writesLost(historyOf("c2 read k null → null", ...writes), "kv", nobodySays)).toBeNull();
  expect(writesLost(historyOf(...writes, "c2 read k null → 1"), "kv", { held: undefined, settledNs: 100 })).toBeNull();
  expect(writesLost(historyOf("c2 read k null → null"), "kv", held({}))).toBeNull();
});

test("of a set, a log and a queue each element counts that was not taken out", () => {
  expect(
    writesLost(
      historyOf("c1 add s 1", "c1 add s 2", "c1 add s 3", "c1 add s 4?", "c2 remove s 2"),
      "set",
      held({ s: [] }),
    ),
  ).toBe(2);
  expect(writesLost(historyOf("c1 add s 1", "c1 add s 2"), "set", held({ s: { 1: true } }, { s: { 2: true } }))).toBe(
    0,
  );
  expect(writesLost(historyOf("c1 append l 1", "c1 append l 2"), "log", held([1], [1]))).toBe(1);
  const queue = ["c1 enqueue q 1", "c1 enqueue q 2", "c1 enqueue q 3", "c2 dequeue q null → 1"];
  expect(writesLost(historyOf(...queue), "queue", held({ q: [] }))).toBe(2);
  expect(writesLost(historyOf(...queue, "c2 dequeue q null?"), "queue", held({ q: [] }))).toBe(1);
});

test("a counter lacks what its sum falls short by, and one that also shrinks needs replicas that agree", () => {
  const counted = ["c1 increment n 1", "c1 increment n 1", "c2 increment n 1", "c2 increment n 1?"];
  expect(writesLost(historyOf(...counted), "counter", held({ n: 1 }, { n: 2 }))).toBe(1);
  expect(writesLost(historyOf(...counted), "counter", held({ n: 4 }))).toBe(0);
  // The sum is 2, or 3 with the increment whose outcome is unknown.
  const bothWays = historyOf(...counted, "c1 decrement n 1");
  const lost = (...sums: number[]) => writesLost(bothWays, "counter", held(...sums.map((n) => ({ n }))));
  expect([lost(1), lost(2, 3), lost(5), lost(1, 2)]).toEqual([1, 0, 2, null]);
});

test("each addition of an equal element needs its own copy, except in a set", () => {
  expect(writesLost(historyOf("c1 enqueue k 7", "c1 enqueue k 7"), "queue", held({ k: [] }))).toBe(2);
  expect(writesLost(historyOf("c1 append k 7", "c1 append k 7"), "log", held({ k: [7] }))).toBe(1);
  expect(writesLost(historyOf("c1 append k 7", "c1 append k 7"), "log", held({ k: [7] }, { k: [7, 7] }))).toBe(0);
  expect(writesLost(historyOf("c1 add k 7", "c1 add k 7"), "set", held({ k: [7] }))).toBe(0);
});

test("a counter that every replica has lost counts, even if another key lags", () => {
  const ending = { ...held({ k: 0, other: 1 }, { k: 0, other: 2 }), merges: true };
  expect(writesLost(historyOf("c1 increment k 1", "c1 increment other 1"), "counter", ending)).toBe(1);
});

/** Names the replica that served each operation, in order. */
function servedBy(history: readonly HistoryEvent[], ...replicas: readonly string[]): HistoryEvent[] {
  return history.map((event) => ({ ...event, notes: { servedBy: replicas[event.process]! } }));
}

test("a removal is lost if its replica had seen every addition, and the element is back everywhere", () => {
  const removed = historyOf("c1 add s 7", "c1 remove s 7");
  expect(writesLost(servedBy(removed, "n1", "n1"), "set", held({ s: [7] }, { s: [7] }))).toBe(1);
  expect(writesLost(servedBy(removed, "n1", "n1"), "set", held({ s: [7] }, { s: [] }))).toBe(0);
  expect(writesLost(servedBy(removed, "n1", "n1"), "set", held({ s: { added: [7], removed: [7] } }))).toBe(0);

  const readFirst = historyOf("c1 add s 7", "c2 read s null → [7]", "c2 remove s 7");
  expect(writesLost(servedBy(readFirst, "n1", "n2", "n2"), "set", held({ s: [7] }))).toBe(1);
});

test("a later or concurrent addition explains an element that is back", () => {
  const back = held({ s: [7] });
  expect(writesLost(servedBy(historyOf("c1 add s 7", "c2 remove s 7"), "n1", "n2"), "set", back)).toBe(0);
  for (const again of ["c2 add s 7", "c2 add s 7?"]) {
    const history = historyOf("c1 add s 7", "c1 remove s 7", again);
    expect(writesLost(servedBy(history, "n1", "n1", "n1"), "set", back)).toBe(0);
  }
});
