import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { check, knownLevel, operationsOf, readHistory } from "../../sim/check/index.ts";
import { historyData } from "../../viz/history/history-data.ts";
import { BAR, layoutOf, operationAt } from "../../viz/history/layout.ts";
import { search } from "../../viz/history/search.ts";
import { registerHistory } from "../check/histories.ts";
import { lostAppend } from "../check/lost-append.ts";
import { cases, slow } from "../cases.ts";

const dataOf = (operations: ReturnType<typeof operationsOf>) => historyData("test", operations, check(operations, { minimal: true }));

describe("where operations stand in the picture", () => {
  test("no two that were open together share a place, in 500 histories", slow, () => {
    fc.assert(
      fc.property(registerHistory(14, true, 2), (operations) => {
        const layout = layoutOf(dataOf(operations), "order");
        layout.extents.forEach((a, i) =>
          layout.extents.forEach((b, j) => {
            if (i < j && layout.tops[i] === layout.tops[j]) expect(a.to < b.from || b.to < a.from).toBe(true);
          }),
        );
      }),
      { numRuns: cases(500) },
    );
  });

  test("an operation takes effect between its ends, and those of a legal order one after the other, in 500 histories and on both axes", () => {
    let passes = 0;
    fc.assert(
      fc.property(registerHistory(14, true, 3), fc.constantFrom("order" as const, "time" as const), (operations, axis) => {
        const data = dataOf(operations);
        if (data.verdict !== "pass") return;
        passes += 1;
        const { points, extents } = layoutOf(data, axis);
        for (const { order } of data.witness) {
          const at = order.map((operation) => points.get(operation)!);
          at.forEach((point, place) => expect(place === 0 || at[place - 1]! < point).toBe(true));
          order.forEach((operation, place) => expect(at[place]! >= extents[operation]!.from && at[place]! <= extents[operation]!.to).toBe(true));
        }
      }),
      { numRuns: cases(500) },
    );
    expect(passes).toBeGreaterThan(50);
  });

  test("the axis begins where the first operation does, so that the end of a long run takes the whole width", () => {
    const line = (process: number, type: string, time: number): string => JSON.stringify({ process, type, f: "read", time });
    const { history } = readHistory([line(0, "invoke", 3_600_000), line(0, "ok", 3_600_010), line(1, "invoke", 3_600_050), line(1, "ok", 3_600_100)].join("\n"));
    const { begin, length, extents } = layoutOf(dataOf(operationsOf(history)), "time");
    expect({ begin, length, extents }).toEqual({ begin: 3_600_000, length: 102, extents: [{ from: 0, to: 10, isOpen: false }, { from: 50, to: 100, isOpen: false }] });
  });

  test("the place in the middle of a bar is that operation's", () => {
    const { history, lines } = readHistory(lostAppend);
    const layout = layoutOf(historyData("c10", operationsOf(history, lines), check(history, { model: "kv-append" })), "order");
    layout.extents.forEach(({ from, to }, at) => expect(operationAt(layout, (from + to) / 2, layout.tops[at]! + BAR / 2, 0)).toBe(at));
  });
});

describe("what the picture says", () => {
  const { history, lines } = readHistory(lostAppend);
  const data = historyData("c10", operationsOf(history, lines), check(history, { model: "kv-append", minimal: true }));

  test("clients stand in the order of their numbers, and the refutation ends with the first impossible operation", () => {
    expect(data.clients).toEqual(["0", "1", "2", "3", "4", "5", "6", "7", "8", "9"]);
    expect(data.refutation.map(({ what }) => what)).toEqual(["append 0 a", "append 0 b", "append 0 c", "get 0 → ab"]);
  });

  test("words find operations by client, key and name; several must all fit", () => {
    expect(search(data, "put").every((at) => data.operations[at]!.what.startsWith("put"))).toBe(true);
    const found = search(data, "9 put");
    expect(found.length).toBeGreaterThan(0);
    expect(found.length).toBeLessThan(search(data, "put").length);
    expect(search(data, "nothing of this")).toEqual([]);
  });

  test("of more operations than a browser draws, those of the key that fails are shown, and it is said", slow, () => {
    const many = Array.from({ length: 30_000 }, (_, at) => [
      { process: 0, client: "c1", type: "invoke" as const, f: "write", key: at % 2 === 0 ? "x" : "y", value: at, time: 2 * at },
      { process: 0, client: "c1", type: "ok" as const, f: "write", key: at % 2 === 0 ? "x" : "y", value: at, time: 2 * at + 1 },
      { process: 0, client: "c1", type: "invoke" as const, f: "read", key: at % 2 === 0 ? "x" : "y", value: null, time: 2 * at },
      { process: 0, client: "c1", type: "ok" as const, f: "read", key: at % 2 === 0 ? "x" : "y", value: at === 29_999 ? 1 : at, time: 2 * at + 1 },
    ]).flat();
    const large = dataOf(operationsOf(many));
    expect(large.leftOut).toBe("Showing only the 30,000 operations on y, out of 60,000.");
    expect(large.operations.length).toBe(30_000);
    expect(large.refutation.at(-1)!.what).toBe("read → 1");
  });
});

test("points are drawn where there is one order in time, and not where sessions only come to know of writes", () => {
  const at = (process: number, f: string, value: unknown, time: number) => [
    { process, client: `c${process}`, type: "invoke" as const, f, key: "x", value: f === "read" ? null : value, time },
    { process, client: `c${process}`, type: "ok" as const, f, key: "x", value, time: time + 1 },
  ];
  const operations = operationsOf([...at(1, "write", 1, 1), ...at(2, "read", null, 3), ...at(1, "write", 2, 5)]);
  const pointsFor = (consistency: string): number => {
    const data = historyData("test", operations, check(operations, { consistency, minimal: true }), knownLevel(consistency)!.shows);
    expect(data.verdict).toBe("pass");
    expect(data.witness.length).toBeGreaterThan(0);
    return layoutOf(data, "order").points.size;
  };
  expect(["sequential", "causal", "pram", "readYourWrites"].map(pointsFor)).toEqual([0, 0, 0, 0]);
  expect(pointsFor("kAtomic(2)")).toBe(3);
});
