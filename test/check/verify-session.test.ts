import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { check, modelOf, type Operation, type Verdict, verify } from "../../sim/check/index.ts";
import { operationsFrom, type Placed, registerHistory } from "./histories.ts";
import { mixed, scattered } from "./session-definitions.ts";
import { dated, sampled } from "../cases.ts";

const kv = modelOf("kv");
const GUARANTEES = ["readYourWrites", "monotonicReads", "monotonicWrites", "writesFollowReads"];
const levels = [...GUARANTEES, ...GUARANTEES.map((level) => `${level}(realTime)`)];
const anyHistory = fc.oneof(registerHistory(10, false, 2), registerHistory(10, true, 3), mixed(10), scattered(12));
const judged = (operations: readonly Operation[], consistency: string): Verdict => check(operations, { consistency, minimal: true });

describe.each(levels)("%s", (consistency) => {
  test("each verdict on generated histories is verified: passes by orders, fails by what they name", () => {
    const seen = { pass: 0, fail: 0 };
    fc.assert(
      fc.property(anyHistory, (operations) => {
        const verdict = judged(operations, consistency);
        expect(verify(verdict, operations, kv).outcome).toBe("verified");
        seen[verdict.verdict as "pass" | "fail"] += 1;
      }),
      { numRuns: sampled(125, 25_000), seed: dated(11) },
    );
    expect(seen.pass).toBeGreaterThan(25);
    expect(seen.fail).toBeGreaterThan(5);
  });

  test("a fail that is passed off as a pass has no orders that are verified, in generated histories with drawn ones", () => {
    let tried = 0;
    fc.assert(
      fc.property(anyHistory, fc.infiniteStream(fc.nat(1000)), (operations, numbers) => {
        const verdict = judged(operations, consistency);
        if (verdict.verdict !== "fail") return;
        const isWritten = ({ f, outcome }: Operation): boolean => f !== "read" && outcome !== "mismatch";
        const shuffled = (): number[] => operations.filter(isWritten).map(({ index }) => [index, numbers.next().value as number] as const).sort(([, a], [, b]) => a - b).map(([index]) => index);
        const clients = ["", ...new Set(operations.map(({ client }) => client))];
        for (let time = 0; time < 10; time++) {
          const witness = clients.map((part) => ({ part, order: shuffled() }));
          const sources = operations.filter(({ f }) => f !== "write").map(({ index }) => [index, (numbers.next().value as number) % (operations.length + 1) - 1] as const);
          expect(verify({ ...verdict, verdict: "pass", witness, sources }, operations, kv).outcome).toBe("wrong");
        }
        tried += 1;
      }),
      { numRuns: sampled(50, 10_000), seed: dated(11) },
    );
    expect(tried).toBeGreaterThan(2);
  });

  test("a pass that is passed off as a fail shows no breach, whichever operations it names, in generated histories", () => {
    fc.assert(
      fc.property(anyHistory, (operations) => {
        const verdict = judged(operations, consistency);
        const failure = { key: "x", operations: operations.map(({ index }) => index), event: -1, time: 0 };
        if (verdict.verdict === "pass") expect(verify({ ...verdict, verdict: "fail", failure }, operations, kv).outcome).toBe("wrong");
      }),
      { numRuns: sampled(50, 10_000), seed: dated(11) },
    );
  });
});

test("what is wrong with a witness is said", () => {
  const write = (client: string, value: number, from: number, to: number): Placed => ({ client, f: "write", input: value, output: null, outcome: "ok", from, to });
  const read = (client: string, value: number, from: number, to: number): Placed => ({ client, f: "read", input: null, output: value, outcome: "ok", from, to });
  const operations = operationsFrom([write("c1", 1, 0, 1), write("c1", 2, 2, 3), read("c1", 2, 4, 5), { client: "c2", f: "cas", input: [2, 3], output: null, outcome: "ok", from: 6, to: 7 }, write("c3", 4, 8, 9), read("c3", 4, 10, 11)]);
  const verdict = judged(operations, "readYourWrites");
  expect(verdict.witness).toEqual([{ part: "", order: [0, 1, 3, 4] }]);
  const why = (order: readonly number[], more: Partial<Verdict> = {}): string => verify({ ...verdict, witness: [{ part: "", order }], ...more }, operations, kv).why;
  expect(why([0, 1, 3, 4])).toBe("each session has a write order that satisfies the guarantee");
  expect(why([4, 0, 1, 3])).toBe("each session has a write order that satisfies the guarantee");
  expect(why([4, 0, 1, 3], { consistency: "readYourWrites(realTime)" })).toBe("the witness orders operation 0 after an operation that began after it completed");
  expect(why([1, 0, 3, 4])).toBe("the witness orders operation 0 after an operation that began after it completed");
  expect(why([0, 1, 4])).toBe("the witness omits operation 3");
  expect(why([0, 3, 1, 4])).toBe("operation 3 observed a write older than one its session had to see");
  expect(why([0, 3, 1, 4], { consistency: "writesFollowReads" })).toBe("the witness orders operation 3 before a write that its session had already observed");
});

test("a session with an order of its own is held against that", () => {
  const write = (client: string, value: number, from: number, to: number): Placed => ({ client, f: "write", input: value, output: null, outcome: "ok", from, to });
  const read = (client: string, value: number, from: number, to: number): Placed => ({ client, f: "read", input: null, output: value, outcome: "ok", from, to });
  const operations = operationsFrom([write("c1", 1, 0, 1), write("c2", 2, 2, 3), read("c3", 2, 4, 5), read("c3", 1, 6, 7), read("c4", 1, 4.5, 5.5), read("c4", 2, 6.5, 7.5)]);
  const verdict = judged(operations, "monotonicReads");
  expect(verdict.witness).toEqual([{ part: "", order: [0, 1] }, { part: "c3", order: [1, 0] }]);
  expect(verify(verdict, operations, kv).outcome).toBe("verified");
  expect(verify({ ...verdict, witness: verdict.witness!.slice(0, 1) }, operations, kv)).toEqual({ outcome: "wrong", why: "operation 4 observed a write older than one its session had to see" });
});
