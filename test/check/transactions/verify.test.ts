import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { check, type HistoryEvent, isolationLevels, type Reason, type Verdict, verifyTransactions } from "../../../sim/check/index.ts";
import { type TransactionModel, transactionsOf } from "../../../sim/check/transactions/transaction.ts";
import { histories, sessions } from "../isolation/histories.ts";
import { made } from "./generated.ts";
import { historyOf, txn } from "./notation.ts";
import { dated, sampled } from "../../cases.ts";

const models: readonly TransactionModel[] = ["list-append", "rw-register"];
const levels = Object.keys(isolationLevels);
const smallHistories = (model: TransactionModel): fc.Arbitrary<HistoryEvent[]> => fc.oneof(histories(model, 7), made(model).map(({ history }) => history));

const judged = (history: readonly HistoryEvent[], model: TransactionModel, consistency: string): Verdict => check(history, { model, consistency, minimal: true });
const verification = (history: readonly HistoryEvent[], verdict: Verdict) => verifyTransactions(verdict, transactionsOf(history, undefined, verdict.model as TransactionModel));

describe.each(models)("verdicts on %s", (model) => {
  test.each(levels)("%s: that of each generated history is verified", (consistency) => {
    const counts = { pass: 0, fail: 0, unknown: 0 };
    fc.assert(
      fc.property(smallHistories(model), (history) => {
        const verdict = judged(history, model, consistency);
        const { outcome, why } = verification(history, verdict);
        counts[verdict.verdict] += 1;
        if (verdict.verdict !== "unknown" && outcome !== "verified") throw new Error(`${verdict.detail}: ${why}`);
      }),
      { numRuns: sampled(75, 1500), seed: dated(7) },
    );
    // These histories have few write cycles; read-uncommitted.test.ts generates more.
    expect(consistency === "readUncommitted" ? counts.pass : Math.min(counts.pass, counts.fail)).toBeGreaterThan(2);
  });

  test("what fails has no order: whichever is given as a witness is found out, in generated histories at all levels", () => {
    let found = 0;
    fc.assert(
      fc.property(smallHistories(model), fc.constantFrom(...levels), fc.infiniteStream(fc.nat()), (history, consistency, chance) => {
        const verdict = judged(history, model, consistency);
        if (verdict.verdict !== "fail") return;
        const happened = [...transactionsOf(history, undefined, model).entries()].filter(([, { outcome }]) => outcome !== "aborted").map(([t]) => t);
        const shuffled = happened.map((t) => [chance.next().value, t] as const).sort(([a], [b]) => a - b).map(([, t]) => t);
        for (const order of [happened, shuffled]) expect(verification(history, { ...verdict, verdict: "pass", witness: [{ part: "", order }] }).outcome).toBe("wrong");
        found += 1;
      }),
      { numRuns: sampled(100, 3000), seed: dated(7) },
    );
    expect(found).toBeGreaterThan(10);
  });

  test("what passes has no circle: whichever is given as a refutation is not verified, in generated histories at all levels", () => {
    const step = fc.record({ to: fc.nat(6), kind: fc.constantFrom("session", "wr", "ww", "rw", "inferred", "apart", "realtime"), key: fc.constantFrom("x", "y") });
    let found = 0;
    fc.assert(
      fc.property(smallHistories(model), fc.constantFrom(...levels), fc.array(fc.array(step, { minLength: 2, maxLength: 3 }), { minLength: 20, maxLength: 20 }), (history, consistency, drafts) => {
        const verdict = judged(history, model, consistency);
        if (verdict.verdict !== "pass") return;
        for (const draft of drafts) {
          const cycle = draft.map(({ to, kind, key }, i): Reason => ({ from: draft.at(i - 1)!.to, to, kind, key, why: "" }));
          expect(verification(history, { ...verdict, verdict: "fail", failure: { key: "", operations: [], cycle, event: -1, time: 0 } }).outcome).not.toBe("verified");
          found += 1;
        }
      }),
      { numRuns: sampled(100, 3000), seed: dated(7) },
    );
    expect(found).toBeGreaterThan(333);
  });

  test("what passes is refuted by no part of it, in generated histories at all levels", () => {
    let found = 0;
    fc.assert(
      fc.property(smallHistories(model), fc.constantFrom(...levels), fc.array(fc.nat(), { minLength: 10, maxLength: 10 }), (history, consistency, choices) => {
        const verdict = judged(history, model, consistency);
        if (verdict.verdict !== "pass") return;
        const all = [...transactionsOf(history, undefined, model).keys()];
        for (const choice of choices) {
          const operations = all.filter((t) => (choice >> t) % 2 === 1);
          expect(verification(history, { ...verdict, verdict: "fail", detail: "", failure: { key: "", operations, isMinimal: true, event: -1, time: 0 } }).outcome).not.toBe("verified");
          found += 1;
        }
      }),
      { numRuns: sampled(100, 3000), seed: dated(7) },
    );
    expect(found).toBeGreaterThan(333);
  });

  test("what passes has none of the anomalies: whichever is named is not there, in generated histories at all levels", () => {
    const names = ["garbage-read", "duplicate-elements", "incompatible-order", "cyclic-versions", "future-read", "G1a", "G1b", "internal", "dirty-update", "lost-update"];
    fc.assert(
      fc.property(smallHistories(model), fc.constantFrom(...levels), fc.nat(6), fc.nat(6), fc.constantFrom("x", "y"), (history, consistency, a, b, key) => {
        const verdict = judged(history, model, consistency);
        const { length } = transactionsOf(history, undefined, model);
        if (verdict.verdict !== "pass" || Math.max(a, b) >= length) return;
        const failure = { key, operations: [a, b], event: -1, time: 0 };
        for (const name of names) expect(`${name} ${verification(history, { ...verdict, verdict: "fail", detail: `${name}: `, failure }).outcome}`).not.toBe(`${name} verified`);
      }),
      { numRuns: sampled(100, 3000), seed: dated(7) },
    );
  });
});

describe("what is wrong with a witness or a circle is said", () => {
  const history = sessions("[x1] [x2]", "[x=1 y3]");
  const pass = judged(history, "rw-register", "strongSessionSerializable");
  const witness = (...order: number[]) => verification(history, { ...pass, witness: [{ part: "", order }] });
  const cycle = (...steps: (readonly [number, number, string])[]) => verification(history, { ...pass, verdict: "fail", failure: { key: "x", operations: [], cycle: steps.map(([from, to, kind]) => ({ from, to, kind, key: "x", why: "" })), event: -1, time: 0 } });

  test("versions in a circle, beside one of a session that did nothing else and was aborted", () => {
    const history = sessions("[x1]!", "[x2] [x=0 x3]");
    const verdict = check(history, { model: "rw-register", consistency: "strongSessionSerializable" });
    expect([verdict.detail.slice(0, 15), verification(history, verdict).outcome]).toEqual(["cyclic-versions", "verified"]);
  });
  test("one transaction has no order to speak of", () => {
    const alone = sessions("[x1]");
    expect(verification(alone, judged(alone, "rw-register", "strongSessionSerializable")).why).toBe("replayed the only transaction");
  });
  test("the right order is verified", () => expect(witness(0, 1, 2)).toEqual({ outcome: "verified", why: "replayed 3 transactions serially in the witness order" }));
  test("a read of what is not there", () => expect(witness(1, 0, 2)).toEqual({ outcome: "wrong", why: "T1's reads are impossible at its position in the witness" }));
  test("a session turned round", () => expect(witness(2, 0, 1)).toEqual({ outcome: "wrong", why: "the witness orders T0 after a transaction that began after T0 completed" }));
  test("one is missing", () => expect(witness(0, 1)).toEqual({ outcome: "wrong", why: "the witness omits T2" }));
  test("one is there twice", () => expect(witness(0, 1, 1, 2)).toEqual({ outcome: "wrong", why: "the witness includes an aborted or unknown transaction, or includes one twice" }));
  test("a circle that is none", () => expect(cycle([0, 1, "wr"], [2, 0, "rw"])).toEqual({ outcome: "wrong", why: "the cycle is not closed: T1 is followed by T2" }));
  test("a step that is not there", () => expect(cycle([0, 1, "wr"], [1, 0, "wr"])).toEqual({ outcome: "wrong", why: "the history does not show the wr dependency from T1 to T0" }));
  test("a step that need not be so", () => expect(cycle([0, 1, "wr"], [1, 2, "rw"], [2, 0, "inferred"])).toEqual({ outcome: "wrong", why: "the transactions have an order that explains their reads" }));
});

test("versions that run in a circle are found again, whatever an aborted transaction wrote beside them", () => {
  const history = historyOf(["c1: rx_wx1", "c1: rx_wx2", "fail: wx3"].map((text) => txn(text, "rw-register")), false);
  const verdict = check(history, { model: "rw-register", consistency: "strongSessionSerializable" });
  expect([verdict.detail.split(":")[0], verification(history, verdict).outcome]).toEqual(["cyclic-versions", "verified"]);
});
