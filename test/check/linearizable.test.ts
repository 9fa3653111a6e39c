// @module-tag core
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { check, models } from "../../sim/check/index.ts";
import type { Operation } from "../../sim/check/history.ts";
import { Search } from "../../sim/check/search/search.ts";
import { appendRules, bruteForce, registerRules, type Rules } from "./brute.ts";
import { appendHistory, operationsFrom, registerHistory, type Placed } from "./histories.ts";
import { sampled } from "../cases.ts";

/** Where nobody was answered there is no verdict. */
const word = (holds: boolean, operations: readonly Operation[]): string => (operations.every(({ outcome }) => outcome === "info") ? "unknown" : holds ? "pass" : "fail");

test("one operation has a legal order, two have one", () => {
  const writes = (count: number): Operation[] => operationsFrom([1, 2].slice(0, count).map((value): Placed => ({ client: "a", f: "write", input: value, output: null, outcome: "ok", from: value, to: value + 0.5 })));
  expect([1, 2].map((count) => check(writes(count)).detail)).toEqual(["1 operation on 1 key checked", "2 operations on 1 key checked"]);
});

describe("generated histories against every order there is", () => {
  const agrees = <State>(model: string, initial: State, rules: Rules<State>) => (operations: Operation[]): void => {
    expect(check(operations, { model }).verdict).toBe(word(bruteForce(operations, initial, rules), operations));
  };

  test("a register whose values repeat: no disagreement", () => {
    fc.assert(fc.property(registerHistory(7, false), agrees("kv", null, registerRules)), { numRuns: sampled(500, 20_000) });
  });

  test("a register whose written values are unique: no disagreement", () => {
    fc.assert(fc.property(registerHistory(7, true), agrees("kv", null, registerRules)), { numRuns: sampled(500, 20_000) });
  });

  test("appended texts: no disagreement", () => {
    fc.assert(fc.property(appendHistory(7), agrees("kv-append", "", appendRules)), { numRuns: sampled(500, 20_000) });
  });

  test("two keys are judged as one map would be: no disagreement", () => {
    const both = fc.tuple(registerHistory(6, false), fc.array(fc.boolean(), { minLength: 6, maxLength: 6 }));
    const rules: Rules<{ readonly [key: string]: unknown }> = (state, operation) => {
      const next = registerRules(state[operation.key] ?? null, operation);
      return next === undefined ? undefined : { state: { ...state, [operation.key]: next.state } };
    };
    fc.assert(
      fc.property(both, ([operations, onY]) => {
        const keyed = operations.map((operation, position) => ({ ...operation, key: onY[position] ? "y" : "x" }));
        expect(check(keyed).verdict).toBe(word(bruteForce(keyed, {}, rules), keyed));
      }),
      { numRuns: sampled(200, 5000) },
    );
  });

  test("the search alone says the same as zones where those decide", () => {
    fc.assert(
      fc.property(registerHistory(12, true), (operations) => {
        const outcome = models.kv!.fast!.judge(operations);
        if (outcome.verdict !== "undecided") expect(new Search(operations, models.kv!).run(100_000)).toBe(outcome.verdict);
      }),
      { numRuns: sampled(500, 20_000) },
    );
  });

  test("the culprit ends the shortest beginning that has no legal order", () => {
    fc.assert(
      fc.property(fc.boolean().chain((unique) => registerHistory(7, unique)), (operations) => {
        const { verdict, failure } = check(operations);
        if (verdict !== "fail") return;
        const culprit = operations[failure!.operations.at(-1)!]!;
        expect(bruteForce(beginning(operations, culprit.returned), null, registerRules)).toBe(false);
        expect(bruteForce(beginning(operations, culprit.returned - 1), null, registerRules)).toBe(true);
      }),
      { numRuns: sampled(300, 10_000) },
    );
  });
});

/** What had happened by a position: what had not returned by then is open. */
function beginning(operations: readonly Operation[], end: number): Operation[] {
  const begun = operations.filter(({ invoked }) => invoked <= end);
  return begun.map((operation) => (operation.returned <= end ? operation : { ...operation, outcome: "info" as const, returned: Infinity }));
}

const write = (client: string, value: unknown, from: number, to: number): Placed => ({ client, f: "write", input: value, output: null, outcome: "ok", from, to });
const read = (client: string, value: unknown, from: number, to: number): Placed => ({ client, f: "read", input: null, output: value, outcome: "ok", from, to });
const cas = (client: string, expected: unknown, value: unknown, from: number, to: number): Placed => ({ client, f: "cas", input: [expected, value], output: null, outcome: "ok", from, to });
const mismatch = (client: string, expected: unknown, value: unknown, from: number, to: number): Placed => ({ ...cas(client, expected, value, from, to), outcome: "mismatch" });
const open = (deed: Placed): Placed => ({ ...deed, outcome: "info" });

describe("histories known to be right", () => {
  const passes = (...deeds: Placed[]): void => expect(check(operationsFrom(deeds)).verdict).toBe("pass");

  test("a read during a write may return the old value or the new", () => passes(write("c1", 1, 0, 9), read("c2", null, 1, 2), read("c3", 1, 3, 4)));
  test("a write that never returned may take effect much later", () => passes(open(write("c1", 1, 0, 0)), write("c2", 2, 1, 2), read("c3", 2, 3, 4), read("c3", 1, 5, 6)));
  test("a write that never returned may never take effect", () => passes(open(write("c1", 1, 0, 0)), read("c3", null, 3, 4)));
  test("a value that an open write displaced need not be found", () => passes(write("c1", 1, 0, 1), open(write("c2", 2, 2, 2)), mismatch("c3", 1, 3, 4, 5)));
  test("a value that an open cas displaced need not be found", () => passes(write("c1", 1, 0, 1), open(cas("c2", 1, 2, 2, 2)), mismatch("c3", 1, 3, 4, 5)));
});

describe("histories known to be wrong, each with its sentence and its operations", () => {
  const fails = (...deeds: Placed[]): readonly [string, readonly number[]] => {
    const { verdict, detail, failure } = check(operationsFrom(deeds));
    expect(verdict).toBe("fail");
    return [detail, failure!.operations];
  };

  test("a stale read", () => {
    expect(fails(write("c1", 17, 0, 1), write("c1", 21, 2, 3), read("c2", 17, 4, 5))).toEqual([
      "read of x by c2 returned 17 at 5ms, after c1's write of 21 had completed at 3ms, and no later write restored 17",
      [0, 1, 2],
    ]);
  });

  test("a read of the first value after a write", () => {
    expect(fails(write("c1", 1, 0, 1), read("c2", null, 2, 3))).toEqual([
      "read of x by c2 returned null at 3ms, after c1's write of 1 had completed at 1ms, and no later write restored null",
      [0, 1],
    ]);
  });

  test("a value that nobody wrote, and one that is written only later", () => {
    expect(fails(read("c2", 7, 0, 1))).toEqual(["read of x by c2 returned 7 at 1ms, which was never written", [0]]);
    expect(fails(read("c2", 7, 0, 1), write("c1", 7, 2, 3))).toEqual(["read of x by c2 returned 7 at 1ms, which was written only later: c1's write began at 2ms", [0]]);
  });

  test("two clients that compare-and-set from the same value", () => {
    expect(fails(write("c1", 1, 0, 1), cas("c2", 1, 2, 2, 6), cas("c3", 1, 3, 3, 7))).toEqual([
      "cas of x from 1 to 3 by c3 succeeded at 5ms, although 1 was the value only once and another cas also replaced it: c2's cas from 1 to 2 had completed at 4ms",
      [0, 1, 2],
    ]);
  });

  test("a value that comes back, though it was written once", () => {
    expect(fails(write("c1", 1, 0, 9), write("c2", 2, 0, 9), read("c3", 1, 1, 2), read("c3", 2, 3, 4), read("c3", 1, 5, 6))).toEqual([
      "read of x by c3 returned 1 at 7ms, after c3's read had returned 2 at 5ms, although 1 is an older value that was written only once: c3's read had returned 1 at 3ms",
      [0, 2, 3, 4],
    ]);
  });

  test("two values, each there before the other", () => {
    expect(fails(write("c1", 1, 0, 20), write("c2", 2, 0, 20), read("c3", 1, 1, 2), read("c3", 2, 3, 9), read("c4", 2, 1, 4), read("c4", 1, 5, 10))[0]).toBe(
      "read of x by c4 returned 1 at 9ms, after c4's read had returned 2 at 6ms, but c3's read had returned 2 at 8ms, after c3's read had returned 1 at 4ms: each value would have to be older than the other",
    );
  });

  test("a comparison that fails, though nothing has replaced the value", () => {
    expect(fails(write("c1", 1, 0, 1), mismatch("c2", 1, 2, 3, 4))).toEqual([
      "cas of x from 1 to 2 by c2 failed at 3ms because the value was not 1, after c1's write of 1 had completed at 1ms, and no other value was written in between",
      [0, 1],
    ]);
    expect(fails(mismatch("c2", null, 2, 3, 4))).toEqual(["cas of x from null to 2 by c2 failed at 1ms because the value was not null, although no other value had been written", [0]]);
  });

  test("a retried cas that was applied, and then answers that it was not", () => {
    expect(fails(write("c1", 1, 0, 1), mismatch("c2", 1, 2, 2, 5), read("c3", 2, 6, 7))[0]).toBe(
      "cas of x from 1 to 2 by c2 failed at 3ms because the value was not 1, after c1's write of 1 had completed at 1ms, and no other value was written in between",
    );
  });

  test("what no simple sentence tells is told by its place", () => {
    // The open write of 2 can displace 1 once, and 1 is back afterwards: the second comparison has nothing to displace it.
    expect(fails(write("c1", 1, 0, 1), open(write("c2", 2, 2, 2)), mismatch("c3", 1, 5, 3, 4), write("c1", 1, 5, 6), mismatch("c3", 1, 6, 7, 8), read("c4", 1, 9, 10))[0]).toMatch(
      /^cas of x from 1 to 6 by c3 failed at 8ms because the value was not 1, /,
    );
  });

  test("a failure points to the event and the time of the culprit's completion", () => {
    const operations = operationsFrom([write("c1", 1, 0, 1), read("c2", null, 2, 3)]).map((operation) => ({ ...operation, invokeEvent: 100 + operation.invoked, returnEvent: 100 + operation.returned }));
    expect(check(operations).failure).toEqual({ key: "x", symptom: "read", operations: [0, 1], event: 103, time: 3_000_000 });
  });
});

describe("budgets", () => {
  /** From each of five values to each other one, all at the same time: that ends where it began, but only exploring all shows it to who reads another value then. */
  const values = [0, 1, 2, 3, 4];
  const hard = operationsFrom([
    write("w", 0, 0, 1),
    ...values.flatMap((from) => values.filter((to) => to !== from).map((to) => cas(`c${from}${to}`, from, to, 2 + from, 50 + to))),
    read("r", 3, 90, 91),
  ]);

  test("a budget that ends is unknown, with what was explored and what is left", () => {
    const verdict = check(hard, { budget: 10 });
    expect(verdict).toMatchObject({ verdict: "unknown", explored: 10, detail: "the search budget ran out after 10 configurations, with 1 key undecided: x" });
    expect(check(hard.map((operation) => ({ ...operation, key: "" })), { budget: 10 }).detail).toBe("the search budget ran out after 10 configurations");
  });

  test("with enough of it the same history fails", () => expect(check(hard).verdict).toBe("fail"));

  test("a key that fails is found beside one that eats the budget", () => {
    const easy = operationsFrom([write("c1", 1, 0, 1), cas("c2", 1, 1, 2, 3), write("c3", 1, 4, 5), read("c2", null, 6, 7)]).map((operation) => ({ ...operation, key: "easy", index: hard.length + operation.index }));
    expect(check([...hard, ...easy], { budget: 5000 })).toMatchObject({ verdict: "fail", failure: { key: "easy" } });
  });
});

test("the verdict names the algorithm that decided", () => {
  const algorithm = (...deeds: Placed[]): string => check(operationsFrom(deeds)).algorithm;
  expect(algorithm(write("c1", 1, 0, 1), read("c1", 1, 2, 3))).toBe("zones (Gibbons–Korach)");
  expect(algorithm(write("c1", 1, 0, 1), write("c1", 1, 2, 3))).toBe("search (Wing–Gong–Lowe)");
  expect(algorithm(write("c1", 1, 0, 1), write("c1", 1, 2, 3), { ...write("c1", 1, 4, 5), key: "y" })).toBe("zones (Gibbons–Korach); search (Wing–Gong–Lowe) on 1 key");
});
