import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { check, modelOf, type Operation, type Verdict } from "../../sim/check/index.ts";
import { verify } from "../../sim/check/verify/verify.ts";
import { dated, sampled } from "../cases.ts";
import { operationsFrom, type Placed, registerHistory } from "./histories.ts";
import { replicated } from "./replicated.ts";
import { mixed, scattered } from "./session-definitions.ts";
import { replicatedHistories } from "./views.ts";

const kv = modelOf("kv");
const levels = ["causal", "causalConvergence", "causalMemory", "pram"] as const;

/** Of two keys or three; of one whose values repeat, with comparisons; and of replicas, with several operations open together. */
const histories = fc.oneof(mixed(10), scattered(10), registerHistory(8, false, 3), replicatedHistories);

for (const consistency of levels) {
  test(`${consistency}: the witness of every pass of generated histories is replayed`, () => {
    const seen = { verified: 0, wrong: 0, open: 0 };
    fc.assert(
      fc.property(histories, (operations) => {
        const verdict = check(operations, { consistency });
        if (verdict.verdict !== "pass") return;
        const { outcome, why } = verify(verdict, operations, kv);
        expect([outcome, why].join(": ")).not.toMatch(/^wrong/);
        seen[outcome] += 1;
      }),
      { numRuns: sampled(150, 30_000) },
    );
    expect(seen.verified).toBeGreaterThan(12);
    expect(seen.open).toBe(0);
  });

  test(`${consistency}: the refutation of every fail of generated histories is found again in the operations that it names`, () => {
    const seen = { verified: 0, wrong: 0, open: 0 };
    fc.assert(
      fc.property(histories, (operations) => {
        const verdict = check(operations, { consistency, minimal: true });
        if (verdict.verdict !== "fail") return;
        const { outcome, why } = verify(verdict, operations, kv);
        expect([outcome, why].join(": ")).not.toMatch(/^wrong/);
        seen[outcome] += 1;
      }),
      { numRuns: sampled(150, 30_000), seed: dated(5) },
    );
    expect(seen.verified).toBeGreaterThan(12);
    expect(seen.open).toBe(0);
  });

  test(`${consistency}: a refutation that nobody asked to be made small, and of which something is missing, is open and not wrong`, () => {
    const write: Placed = { client: "c1", f: "write", input: 2, output: null, outcome: "ok", from: 0, to: 1 };
    const operations = operationsFrom([write, { ...write, f: "cas", input: [2, 1], outcome: "mismatch", from: 2, to: 3 }]);
    expect([false, true].map((minimal) => verify(check(operations, { consistency, minimal }), operations, kv).outcome)).toEqual(["open", "verified"]);
  });

  test(`${consistency}: what passes is refuted by no part of it, in generated histories with drawn parts`, () => {
    fc.assert(
      fc.property(fc.oneof(mixed(9), scattered(9), registerHistory(9, false, 3)), fc.array(fc.boolean(), { minLength: 9, maxLength: 9 }), (operations, chosen) => {
        const verdict = check(operations, { consistency });
        if (verdict.verdict !== "pass") return;
        const all = operations.map(({ index }) => index);
        for (const few of [all, all.filter((index) => chosen[index])]) {
          const claimed: Verdict = { ...verdict, verdict: "fail", failure: { key: "x", operations: few, event: -1, time: 0 } };
          expect(verify(claimed, operations, kv).outcome).not.toBe("verified");
        }
      }),
      { numRuns: sampled(100, 20_000), seed: dated(5) },
    );
  });

  test(`${consistency}: a fail that is passed off as a pass has no order that is verified, in generated histories with drawn orders`, () => {
    fc.assert(
      fc.property(fc.boolean().chain((isUnique) => registerHistory(6, isUnique, 2)), fc.infiniteStream(fc.nat(1000)), (operations, numbers) => {
        const verdict = check(operations, { consistency });
        if (verdict.verdict !== "fail") return;
        const next = (): number => numbers.next().value as number;
        const shuffled = (): number[] => operations.map(({ index }) => ({ index, at: next() })).sort((a, b) => a.at - b.at).map(({ index }) => index);
        const parts = consistency === "causalMemory" || consistency === "pram" ? [...new Set(operations.map(({ client }) => client))] : [""];
        for (let time = 0; time < 20; time += 1) {
          const sources = operations.flatMap(({ index }) => (next() % 2 === 0 ? [] : [[index, (next() % (operations.length + 1)) - 1] as const]));
          const claimed: Verdict = { ...verdict, verdict: "pass", sources, witness: parts.map((part) => ({ part, order: shuffled() })) };
          expect(verify(claimed, operations, kv).outcome).not.toBe("verified");
        }
      }),
      { numRuns: sampled(150, 30_000) },
    );
  });
}

test("who wrote what was seen is told where values do not tell it, and held against them", () => {
  const deed = (client: string, f: string, input: unknown, output: unknown, from: number, outcome: Placed["outcome"] = "ok"): Placed => ({ client, f, input, output, outcome, from, to: from + 1 });
  const operations = operationsFrom([deed("c1", "write", 1, null, 0), deed("c1", "write", 2, null, 2), deed("c2", "write", 1, null, 4), deed("c1", "read", null, 1, 6), deed("c2", "cas", [2, 3], null, 8, "mismatch")]);
  const verdict = check(operations, { consistency: "causal" });
  const why = (...sources: [number, number][]): string => verify({ ...verdict, sources }, operations, kv).why;
  expect(verdict.sources).toEqual([[3, 2], [4, 2]]);
  expect(why([3, 2], [4, 2])).toBe("the witness order of 5 operations explains every read from its causal past");
  expect(why([3, 2])).toBe("the witness does not say which write operation 4 observed");
  expect(why([3, 2], [4, 1])).toBe("operation 4 did not return the value of the write that the witness gives it");
  expect(why([3, -1], [4, 2])).toBe("operation 3 did not return the value of the write that the witness gives it");
  expect(why([3, 0], [4, 2])).toBe("operation 3's reads are impossible at its position in the witness");
});

describe("5,000 operations of ten replicas", () => {
  const operations = replicated({ seed: 5, kind: "causal", operations: 5_000, clients: 10, keys: 10, cas: 0, open: 0, wrong: 0, width: 1 });

  for (const consistency of ["causal", "causalMemory", "pram"]) {
    test(`${consistency}: the witness is verified, and refused with two exchanged, one missing, or another answer`, () => {
      const verdict = check(operations, { consistency });
      const witness = verdict.witness!.map(({ part, order }) => ({ part, order }));
      const { part, order } = witness.at(-1)!;
      const outcomeWith = (changed: readonly number[]): string => verify({ ...verdict, witness: [...witness.slice(0, -1), { part, order: changed }] }, operations, kv).outcome;
      expect(outcomeWith(order)).toBe("verified");
      expect(outcomeWith(order.toSpliced(2_500, 1))).toBe("wrong");
      const reader = operations.findLast(({ client, f, output }) => f === "read" && output !== null && (part === "" || client === part))!;
      const writer = operations.find(({ input }) => input === reader.output)!;
      expect(outcomeWith(order.map((index) => (index === reader.index ? writer.index : index === writer.index ? reader.index : index)))).toBe("wrong");
      const older = operations.find(({ client, f, key, input }) => f === "write" && client === writer.client && key === reader.key && input !== reader.output)!;
      const answered = operations.map((operation) => (operation === reader ? { ...operation, output: older.input } : operation));
      expect(verify({ ...verdict, witness }, answered, kv).outcome).toBe("wrong");
    });
  }
});

describe("the histories of Bouajjani et al., POPL 2017, figure 2", () => {
  const sessions = (...texts: readonly string[]): Operation[] =>
    operationsFrom(
      texts.flatMap((session, client) =>
        session.split(" ").map((text, at): Placed => {
          const [, f, key, value] = /^([wr])\((\w)\)(\d)$/.exec(text) as unknown as [string, string, string, string];
          const number = value === "0" ? null : Number(value);
          const when = { client: `c${client + 1}`, key, outcome: "ok" as const, from: 10 * at, to: 10 * at + 9 };
          return f === "w" ? { ...when, f: "write", input: number, output: null } : { ...when, f: "read", input: null, output: number };
        }),
      ),
    );

  test("(a), which is CM and not CCv, has an order for each session", () => {
    const operations = sessions("w(x)1 r(x)2", "w(x)2 r(x)1");
    expect(verify(check(operations, { consistency: "causalMemory" }), operations, kv)).toEqual({ outcome: "verified", why: "replayed 2 session orders, which explain all reads" });
    expect(verify(check(operations, { consistency: "causal" }), operations, kv)).toEqual({ outcome: "verified", why: "the witness order of 4 operations explains every read from its causal past" });
    expect(verify(check(operations, { consistency: "causalConvergence", minimal: true }), operations, kv).outcome).toBe("verified");
  });

  test("(b), which is CCv and not CM, has one order on which all agree", () => {
    const operations = sessions("w(z)1 w(x)1 w(y)1", "w(x)2 r(z)0 r(y)1 r(x)2");
    expect(verify(check(operations, { consistency: "causalConvergence" }), operations, kv)).toEqual({ outcome: "verified", why: "the witness order of 7 operations explains every read from its causal past" });
  });
});
