/** Equal times prove no order. Porcupine (model.go) treats an operation's interval as closed. */
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { readHistory } from "../../sim/check/index.ts";
import { judge } from "../../sim/input/judgement.ts";
import { cases, slow } from "../cases.ts";

type TimedOperation = readonly [f: "read" | "write", value: number | null, from: number, until: number];
type Client = readonly TimedOperation[];
type Line = (process: number, type: string, operation: TimedOperation, time: number) => string;

const FORMATS: Record<string, Line> = {
  "JSON Lines": (process, type, [f, value], time) => JSON.stringify({ process, type, f, key: "x", value, time }),
  EDN: (process, type, [f, value], time) =>
    `{:process ${process}, :type :${type}, :f :${f}, :value ${value ?? "nil"}, :time ${time}}`,
  transactions: (process, type, [f, value], time) =>
    JSON.stringify({
      process,
      type,
      f: "txn",
      value: [[f[0], "x", type === "ok" || f === "write" ? value : null]],
      time,
    }),
};

function permutations<Item>(items: readonly Item[]): Item[][] {
  if (items.length === 0) return [[]];
  return items.flatMap((item, at) => permutations(items.toSpliced(at, 1)).map((rest) => [item, ...rest]));
}

function verdictOf(lines: readonly string[]): string {
  const recording = readHistory(lines.join("\n"), { keep: "operations" });
  const request = { lattice: false, isBlackBox: false, verify: false, initial: "null" };
  return judge({ file: "-", recording, linesAt: () => new Map() }, request).verdict.verdict;
}

describe.each(Object.entries(FORMATS))("in %s", (_, line) => {
  /** The distinct verdicts, over every order of the clients' files. */
  function verdictsOf(...clients: Client[]): string[] {
    const files = clients.map((operations, process) =>
      operations.flatMap((operation) => [
        line(process, "invoke", operation, operation[2]),
        line(process, "ok", operation, operation[3]),
      ]),
    );
    return [...new Set(permutations(files).map((order) => verdictOf(order.flat())))];
  }

  test("a read that begins as another client's write ends may miss it, but not a later one", () => {
    expect(verdictsOf([["write", 1, 10, 12]], [["read", null, 12, 13]])).toEqual(["pass"]);
    expect(
      verdictsOf(
        [["write", 1, 10, 12]],
        [
          ["read", null, 5, 12],
          ["read", null, 12, 13],
        ],
      ),
    ).toEqual(["pass"]);
    expect(verdictsOf([["write", 1, 10, 12]], [["read", null, 13, 14]])).toEqual(["fail"]);
  });

  test("a client keeps its own order", () => {
    expect(
      verdictsOf(
        [
          ["write", 1, 10, 12],
          ["read", null, 12, 13],
        ],
        [["read", null, 5, 12]],
      ),
    ).toEqual(["fail"]);
  });

  test("if two clients both continue at one instant, only a violation in every order fails", () => {
    const writer: Client = [
      ["write", 1, 10, 12],
      ["read", 1, 12, 14],
    ];
    const reader: Client = [
      ["read", null, 5, 12],
      ["read", null, 12, 13],
    ];
    expect(verdictsOf(reader, writer)).toEqual(["pass"]);
    expect(verdictsOf(writer, reader)).toEqual(["unknown"]);
    expect(verdictsOf(writer, [...reader, ["read", null, 15, 16]])).toEqual(["fail"]);
  });

  test("no order of the files changes a verdict, and a correct register never fails", slow, () => {
    const step = fc.record({ client: fc.nat(2), isWrite: fc.boolean(), wait: fc.nat(1), lasts: fc.nat(1) });
    const property = fc.property(fc.array(step, { minLength: 2, maxLength: 8 }), fc.boolean(), (steps, isStale) => {
      const clients: TimedOperation[][] = [[["read", null, 1, 2]], [], []];
      let now = 2;
      let value: number | null = null;
      for (const [index, { client, isWrite, wait, lasts }] of steps.entries()) {
        if (isWrite) value = index + 1;
        const returned = isStale && !isWrite ? null : value;
        clients[client]!.push([isWrite ? "write" : "read", returned, now + wait, now + wait + lasts]);
        now += wait + lasts;
      }

      const verdicts = verdictsOf(...clients);
      expect(verdicts).toHaveLength(1);
      expect(isStale || verdicts[0] !== "fail").toBe(true);
    });
    fc.assert(property, { seed: 1, numRuns: cases(100) });
  });
});

test("where one recorder interleaves the clients, its lines order equal times", () => {
  const line = FORMATS["JSON Lines"]!;
  const write: TimedOperation = ["write", 1, 10, 12];
  const read: TimedOperation = ["read", null, 12, 13];
  const writeAndRead = [line(0, "invoke", write, 10), line(0, "ok", write, 12), line(1, "invoke", read, 12)];
  expect(verdictOf([...writeAndRead, line(0, "invoke", read, 12), line(1, "ok", read, 13)])).toBe("fail");
});
