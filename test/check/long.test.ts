/** What is long in one place alone: a value that was seen by all, a stack with one value below all others. */
import { describe, expect, test } from "vitest";
import { check, modelOf, type Operation, verify } from "../../sim/check/index.ts";
import { orderBy } from "../../sim/check/order/by-conditions.ts";
import { minimise } from "../../sim/check/refute/minimise.ts";
import { slow } from "../cases.ts";

/** More than there may be arguments of one function. */
const MANY = 130_000;

type Call = readonly [f: string, input: unknown, output?: unknown];

const inTurn = (calls: readonly Call[]): Operation[] => calls.map(([f, input, output = null], index) => ({ index, process: 0, client: "c1", f, key: "x", input, output, outcome: "ok", invoked: 2 * index, returned: 2 * index + 1, invokedAt: 0, returnedAt: 0, invokeEvent: -1, returnEvent: -1 }));
const times = (call: (at: number) => readonly Call[]): Call[] => Array.from({ length: MANY }, (_, at) => call(at)).flat();

test("sequential consistency by who comes before whom is not asked of more operations than can be compared two by two", () => {
  const compare = (): never => expect.unreachable("they are compared");
  expect(orderBy(inTurn(Array.from({ length: 6001 }, (): Call => ["read", null])), compare, 1000).outcome).toBe("unknown");
});

describe(`${MANY} operations`, () => {
  test("that see the same value of a register leave with its write", () => {
    const operations = inTurn([["write", 1], ...times(() => [["read", null, 1]])]);
    expect(minimise(operations, modelOf("kv"), (some) => ({ fails: some.length === 0, explored: 0 })).operations).toEqual([]);
  });

  test("that see the least value of a priority queue", slow, () => {
    expect(check(inTurn([["insert", 1], ...times(() => [["peek", null, 1]])]), { model: "priority-queue" }).verdict).toBe("pass");
  });

  test("that come and go above one value of a stack", slow, () => {
    expect(check(inTurn([["push", -1], ...times((at) => [["push", at], ["pop", null, at]]), ["pop", null, -1]]), { model: "stack" }).verdict).toBe("pass");
  });

  test("before the last look at a register", slow, () => {
    const operations = inTurn([...times((at) => [["write", at]]), ["read", null, MANY - 1]]);
    expect(verify(check(operations, { consistency: "eventual" }), operations, modelOf("kv")).outcome).toBe("verified");
  });
});
