// @module-tag extended
/** Whatever a protocol replies, a run ends in a verdict and `check` in a verdict or an input error. */
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { anyModelOf, formatHistory, levelsFor, models, readHistory, transactionModels } from "../../sim/check/index.ts";
import { judge } from "../../sim/input/judgement.ts";
import { pictureData } from "../../viz/history/judged.ts";
import { jsonText } from "../../sim/cli/check/report.ts";
import { defineProtocol, run } from "../../sim/index.ts";
import { Log, SortedMap } from "../../sim/protocol.ts";
import { InputError } from "../../sim/scenario/reading/diagnostics.ts";
import { cases, dated, isNightly } from "../cases.ts";

const small = fc.integer({ min: 0, max: 6 });
const odd = fc.constantFrom<unknown>(
  null,
  undefined,
  NaN,
  Infinity,
  -0,
  -1,
  0.5,
  2 ** 53,
  2n ** 70n,
  "",
  "1",
  true,
  false,
);
const exotic = fc.constantFrom<unknown>(
  new Map([[1, 2]]),
  Log.of([1, 2]),
  SortedMap.of([["a", 1]]),
  () => 1,
  new Set([1]),
  new Date(0),
  new Uint8Array(2),
  [undefined],
  { toString: 1 },
);
const scalar = fc.oneof(small, odd);
const key = fc.constantFrom("k1", "k2", "a", "b", "__proto__", "length");
const list = <T>(item: fc.Arbitrary<T>): fc.Arbitrary<T[]> => fc.array(item, { maxLength: 3 });
const pairs = list(fc.tuple(small, scalar));
const step = fc.tuple(fc.constantFrom("r", "w", "append", "send", "poll"), key, fc.oneof(scalar, list(scalar)));

/** One run uses one or two of these, so that many histories are well formed enough to reach the checkers. */
const SHAPES: readonly fc.Arbitrary<unknown>[] = [
  small,
  scalar,
  exotic,
  fc.boolean(),
  fc.constant(null),
  fc.constantFrom("", "1", "12"),
  list(small),
  list(scalar),
  pairs,
  list(step),
  fc.dictionary(key, small),
  fc.dictionary(key, fc.oneof(scalar, pairs)),
  fc.anything({ maxDepth: 2, maxKeys: 3 }),
];

interface Answer {
  readonly type: string;
  readonly value: unknown;
  readonly version: unknown;
  /** Whether the reply to a transaction keeps its steps, and has the value only in its reads. */
  readonly keepsSteps: boolean;
}

const answers: fc.Arbitrary<Answer[]> = fc
  .record({
    shapes: fc.array(fc.constantFrom(...SHAPES), { minLength: 1, maxLength: 2 }),
    version: fc.constantFrom(fc.constant(undefined), fc.constant(undefined), ...SHAPES),
    other: fc.constantFrom("ok", "silence", "refusal", "mismatch"),
    keepsSteps: fc.boolean(),
  })
  .chain(({ shapes, version, other, keepsSteps }) => {
    const type = fc.constantFrom("ok", "ok", "ok", other);
    const answer = fc.record({ type, value: fc.oneof(...shapes), version, keepsSteps: fc.constant(keepsSteps) });
    return fc.array(answer, { minLength: 4, maxLength: 12 });
  });

function replyOf({ type, value, version, keepsSteps }: Answer, { f, value: asked }: any): object {
  if (type !== "ok") return { type: "fail", error: type, value };
  const isSteps = f === "txn" && keepsSteps;
  const steps = isSteps
    ? asked.map(([name, at, written]: unknown[]) => [name, at, name === "r" ? value : written])
    : [];
  return { type, value: isSteps ? steps : value, version };
}

const FUNCTIONS: { readonly [model: string]: readonly string[] } = {
  "list-append": ["txn"],
  "rw-register": ["txn"],
  bank: ["read"],
  kafka: ["send", "poll"],
  bag: ["enqueue", "dequeue"],
};

function scenarioOf(model: string, replies: readonly Answer[]): Parameters<typeof run>[0] {
  const functions = FUNCTIONS[model] ?? models[model]?.functions ?? [];
  const serve = (_: unknown, request: any, ctx: any): void => {
    const answer = replies[request.operation % replies.length] as Answer;
    if (answer.type !== "silence") ctx.reply(request, replyOf(answer, request));
  };
  const onRequest = Object.fromEntries(functions.map((f) => [f, serve]));
  const protocol = defineProtocol<any, any>({ name: "arbitrary", model, boot: () => ({}), onMessage: {}, onRequest });
  const operations = Object.fromEntries(functions.map((f) => [f, 1]));
  const values = model === "kv-append" ? { values: { size: "8B" } } : {};
  const workload = {
    clients: 2,
    timeout: "20ms",
    rate: "60/s",
    keys: { count: 2 },
    until: "200ms",
    operations,
    ...values,
  };
  const levels = Object.fromEntries(levelsFor(anyModelOf(model)).map((level) => [level, true]));
  return { version: 1, protocol, nodes: 1, duration: "2s", workload, expect: levels };
}

/** What `splitbrain check --verify --json --html` does with the history that the run wrote. */
function checkAsFile(text: string, model: string, consistency: string): string | undefined {
  const recording = readHistory(text, { keep: "operations" });
  const asked = { model, consistency, lattice: true, isBlackBox: false, verify: true };
  const judged = judge({ file: "history", recording, linesAt: () => new Map() }, asked);
  jsonText({ verdict: judged.verdict.verdict, histories: [judged], isList: false, mistakes: [] });
  pictureData("history", judged);
  return judged.verification?.outcome;
}

describe("arbitrary replies cause no internal error", () => {
  test.each([...Object.keys(models), ...Object.keys(transactionModels)])("%s", (model) => {
    const levels = levelsFor(anyModelOf(model));
    const property = fc.property(answers, fc.constantFrom(...levels), (replies, level) => {
      const { verdict, history } = run(scenarioOf(model, replies));
      expect(["pass", "fail", "unknown"]).toContain(verdict);
      try {
        expect(checkAsFile(history.map(formatHistory).join("\n"), model, level)).not.toBe("wrong");
      } catch (error) {
        if (!(error instanceof InputError) && (error as Error).name !== "HistoryError") throw error;
      }
    });
    fc.assert(property, { seed: dated(1), numRuns: cases(isNightly ? 12 : 5), endOnFailure: true });
  });
});
