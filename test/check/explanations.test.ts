import { describe, expect, test } from "vitest";
import { check, isolationLevels, judgedOf, knownLevels, levels, modelOf, models, type Operation, transactionModels, transactionsOf, type Verdict, type Verification, verify, verifyBag, verifyBank, verifyMessages, verifyTransactions } from "../../sim/check/index.ts";
import type { Transaction, TransactionModel } from "../../sim/check/transactions/transaction.ts";
import { broken, type Example, examples } from "./explained.ts";

const isTransactional = (model: string): model is TransactionModel => model === "list-append" || model === "rw-register";
const judge = ({ model, level, history }: Pick<Example, "model" | "level" | "history">): Verdict => check(history, { model, consistency: level, minimal: true });

function verification(verdict: Verdict, { model, history }: Pick<Example, "model" | "history">): Verification {
  if (isTransactional(model)) return verifyTransactions(verdict, transactionsOf(history, undefined, model));
  const operations = judgedOf(history, model);
  if (model === "kafka") return verifyMessages(verdict, operations);
  if (model === "bag") return verifyBag(verdict, operations);
  return model === "bank" ? verifyBank(verdict, operations) : verify(verdict, operations, modelOf(model));
}

/** Models with one level, whose passes have no order to show. */
const ALONE: { readonly [model: string]: string } = { bank: "constantTotal", kafka: "delivered", bag: "delivered" };
const named = examples.map((example, at) => ({ ...example, name: `${example.model}, ${example.level}: ${example.verdict} (${at})` }));
const passes = named.filter(({ verdict }) => verdict === "pass");
const fails = named.filter(({ verdict }) => verdict === "fail");

test("every level stands in the table with every model that it fits, as a pass and as a fail", () => {
  const fits = (model: string): string[] => (modelOf(model).access === undefined ? ["linearizable", "sequential"] : Object.keys(levels));
  // An echo is right or wrong by itself.
  const ofObjects = Object.keys(models).filter((model) => model !== "echo").flatMap((model) => fits(model).map((level) => `${model} ${level}`));
  const ofTransactions = Object.keys(transactionModels).flatMap((model) => (Object.hasOwn(ALONE, model) ? [ALONE[model]] : Object.keys(isolationLevels)).map((level) => `${model} ${level}`));
  const there = (verdict: string): string[] => [...new Set(examples.filter((one) => one.verdict === verdict).map(({ model, level }) => `${model === "semaphore(1)" ? "semaphore" : model} ${level}`))].sort();
  expect(there("pass")).toEqual([...ofObjects, ...ofTransactions].sort());
  expect(there("fail")).toEqual(there("pass"));
});

describe("a pass", () => {
  test.each(passes)("$name has a witness that is verified", (example) => {
    const verdict = judge(example);
    expect(verdict.verdict).toBe("pass");
    if (!Object.hasOwn(ALONE, example.model)) expect(verdict.witness?.length).toBeGreaterThan(0);
    expect(verification(verdict, example)).toMatchObject({ outcome: "verified" });
  });

  test.each(passes.filter(({ model }) => !Object.hasOwn(ALONE, model)))("$name: a witness in which an operation is dropped, or stands twice, is refused", (example) => {
    const verdict = judge(example);
    const witness = verdict.witness!;
    const at = witness.findIndex(({ order }) => order.length > 0);
    const change = (order: readonly number[]): Verdict => ({ ...verdict, witness: witness.map((one, i) => (i === at ? { ...one, order } : one)) });
    const order = witness[at]!.order;
    expect(verification(change([...order, order[0]!]), example).outcome).toBe("wrong");
    expect(verification(change([...order, 999]), example).outcome).toBe("wrong");
    // In the order of a single session what others did later may be missing.
    if (!["causalMemory", "pram"].includes(example.level)) for (const dropped of order) expect([dropped, verification(change(order.filter((one) => one !== dropped)), example).outcome]).toEqual([dropped, "wrong"]);
  });

  // What can happen once has an order of one.
  test.each(passes.filter(({ model }) => !Object.hasOwn(ALONE, model) && model !== "unique"))("$name: of all witnesses with two entries exchanged those that break an order or a read are refused", (example) => {
    const verdict = judge(example);
    let refused = 0;
    verdict.witness!.forEach(({ part, order }, at) => {
      for (let i = 0; i < order.length; i++) {
        for (let j = i + 1; j < order.length; j++) {
          const changed = order.map((one, k) => (k === i ? order[j]! : k === j ? order[i]! : one));
          const { outcome } = verification({ ...verdict, witness: verdict.witness!.map((one, k) => (k === at ? { part, order: changed } : one)) }, example);
          if (outcome === "wrong") refused += 1;
          if (isTurned(changed, example, part)) expect([changed, outcome]).toEqual([changed, "wrong"]);
        }
      }
    });
    expect(refused).toBeGreaterThan(0);
  });
});

/** Whether two of a session stand the wrong way round, or two of one key where the clock counts. */
function isTurned(order: readonly number[], { model, level, history }: Example, part: string): boolean {
  const all: readonly (Operation | Transaction)[] = isTransactional(model) ? transactionsOf(history, undefined, model) : judgedOf(history, model);
  if (knownLevels[level]?.ignoresSessions === true) return false;
  const isTimed = /^(linearizable|kAtomic|strictSerializable)|realTime/.test(level);
  const counts = (a: Operation | Transaction, b: Operation | Transaction): boolean => isTimed || (a.client === b.client && !(level === "boundedStaleness(1s)") && (part === "" || isTransactional(model) || a.client === part));
  return order.some((later, at) => order.slice(0, at).some((earlier) => all[later]!.returned < all[earlier]!.invoked && counts(all[later]!, all[earlier]!)));
}

describe("a fail", () => {
  test.each(fails)("$name is told by a sentence and a refutation that is verified", (example) => {
    const verdict = judge(example);
    expect(verdict.verdict).toBe("fail");
    expect(verdict.detail).toMatch(/\w+ .*(read|returned|completed|succeeded|before|order|found|initial|missed|wrote)/);
    expect(verdict.failure!.operations.length).toBeGreaterThan(1);
    // What no sentence tells of one order in time is told of none of these.
    if (example.level !== "sequential" && example.model !== "multi-register") expect(verdict.detail).not.toContain("explains the results");
    expect(verification(verdict, example)).toMatchObject({ outcome: "verified" });
  });

  test.each(fails.filter(({ model }) => !Object.hasOwn(transactionModels, model)))("$name: nothing can be left out of it, and it is no larger than what was put in to break it", (example) => {
    const { failure } = judge(example);
    const operations = judgedOf(example.history, example.model);
    expect(failure!.isMinimal).toBe(true);
    const few = failure!.operations.map((index) => operations[index]!);
    const failsOf = (some: readonly Operation[]): boolean => check(some, { model: example.model, consistency: example.level }).verdict === "fail";
    expect(failsOf(few)).toBe(true);
    expect(few.every(({ key, client }) => !/^o/.test(key) && !/[89]/.test(client))).toBe(true);
    if (broken[example.level] !== undefined && modelOf(example.model).access !== undefined) expect(few.length).toBeLessThanOrEqual(broken[example.level]!.length);
    const withoutReads = few.filter(({ f }) => f === "read").map((one) => few.filter((other) => other !== one));
    for (const rest of withoutReads) expect(failsOf(rest)).toBe(false);
  });

  test.each(fails.filter(({ model, level }) => !Object.hasOwn(transactionModels, model) && !/^(readYour|monotonic|writesFollow)/.test(level)))("$name: a refutation that lacks one of its operations is refused", (example) => {
    const verdict = judge(example);
    for (const dropped of verdict.failure!.operations) {
      const operations = verdict.failure!.operations.filter((one) => one !== dropped);
      expect([dropped, verification({ ...verdict, failure: { ...verdict.failure!, operations } }, example).outcome]).toEqual([dropped, "wrong"]);
    }
  });
});

test("where one order is asked for, a circle gives a reason for every step", () => {
  const { detail, failure } = judge({ model: "kv", level: "sequential", history: fails.find(({ model, level }) => model === "kv" && level === "sequential")!.history });
  expect(failure!.cycle!.map(({ kind }) => kind)).toEqual(["session", "rw", "session", "rw"]);
  expect(detail).toBe("dependency cycle: c1's write of 1 to x before c1's read of y (c1 issued them in this order), c1's read of y before c2's write of 2 to y (c1 read the initial value of y, so 2 was written later), c2's write of 2 to y before c2's read of x (c2 issued them in this order), c2's read of x before c1's write of 1 to x (c2 read the initial value of x, so 1 was written later)");
});

test("what constrains nothing stands in the order of its session, too", () => {
  const events = [["invoke", "write", 1], ["ok", "write", 1], ["invoke", "cas", [7, 8]], ["fail", "cas", [7, 8]], ["invoke", "write", 1], ["ok", "write", 1]] as const;
  const late = [["invoke", "read", null], ["ok", "read", null]] as const;
  const history = [...events.map((one) => [1, ...one] as const), ...late.map((one) => [2, ...one] as const)].map(([process, type, f, value], time) => ({ process, client: `c${process}`, type, f, key: "x", value, time, ...(type === "fail" && { error: "mismatch" }) }));
  const verdict = judge({ model: "kv", level: "sequential", history });
  expect([verdict.verdict, verdict.algorithm]).toEqual(["pass", "saturation, then search over sessions"]);
  expect(verification(verdict, { model: "kv", history })).toMatchObject({ outcome: "verified" });
  expect(verdict.witness).toEqual([{ part: "", order: [3, 0, 1, 2] }]);
});
