/** Whatever a protocol replies, holds or emits, the run ends in a verdict. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { models, transactionModels } from "../../sim/check/index.ts";
import { defineProtocol, run, type AnyProtocol, type Reply, type Value } from "../../sim/library.ts";
import { slow } from "../cases.ts";

const OPERATIONS: { readonly [model: string]: readonly string[] } = {
  ...Object.fromEntries(Object.entries(models).map(([name, { functions }]) => [name, functions])),
  ...Object.fromEntries(Object.entries(transactionModels).map(([name, { functions = ["txn"] }]) => [name, functions])),
  bank: ["init", "transfer", "read"],
  kafka: ["send", "poll"],
};

const awkward: unknown[] = [
  NaN,
  -0,
  2 ** 53,
  "",
  [],
  [[]],
  [null],
  {},
  { value: {} },
  { k1: [1] },
  { toString: 1 },
  { toJSON: 1 },
];
const values = fc.oneof(fc.jsonValue({ maxDepth: 2 }), fc.constantFrom(...awkward)) as fc.Arbitrary<Value>;
const replies: fc.Arbitrary<Reply> = fc.oneof(
  { weight: 4, arbitrary: values.map((value): Reply => ({ type: "ok", value })) },
  fc.constantFrom<Reply[]>({ type: "ok" }, { type: "fail", error: "mismatch" }, { type: "fail", error: "constructor" }),
);

function replying(model: string, operations: readonly string[], answers: readonly Reply[], held: Value): AnyProtocol {
  return defineProtocol<{ count: number }, never>({
    name: "arbitrary",
    model: model as "register",
    boot: () => ({ count: 0 }),
    replicated: () => held,
    onMessage: {},
    metrics: {
      seen: { event: "seen", field: "held", everywhere: "held", summary: "Anything." },
      dead: { event: "seen", detects: "held", summary: "Anything." },
    },
    onRequest: Object.fromEntries(
      operations.map((f) => [
        f,
        (state, request, ctx) => {
          ctx.emit("seen", { held });
          ctx.reply(request, answers[state.count++ % answers.length] as Reply);
        },
      ]),
    ),
  });
}

test.each(Object.entries(OPERATIONS))("no reply makes the metrics of a %s history throw", slow, (model, known) => {
  const operations = known.includes("txn") ? known : [...known, "custom"];
  const workload = { rate: "200/s", keys: { count: 2 }, operations: Object.fromEntries(operations.map((f) => [f, 1])) };
  fc.assert(
    fc.property(fc.array(replies, { minLength: 1, maxLength: 6 }), values, (answers, held) => {
      const { metrics } = run(
        { version: 1, protocol: "p", nodes: 1, duration: "150ms", workload },
        { protocols: { p: replying(model, operations, answers, held) } },
      );
      expect(Object.values(metrics).filter((value) => value !== null && !Number.isFinite(value))).toEqual([]);
    }),
    { seed: 1, numRuns: 20 },
  );
});

test("a custom operation makes a loss on its own key undecidable, and leaves other keys alone", () => {
  const lostWith = (key: string) => {
    const script = [
      { at: "100ms", client: "c1", write: "k1" },
      { at: "200ms", client: "c1", custom: key },
      { at: "300ms", client: "c1", read: "k1" },
    ];
    return run({
      version: 1,
      protocol: replying("kv", ["read", "write", "custom"], [{ type: "ok" }], {}),
      nodes: 1,
      duration: "1s",
      workload: { script },
    }).metrics["writes.lost"];
  };
  expect([lostWith("k1"), lostWith("k2")]).toEqual([null, 1]);
});
