/**
 * A scripted step in another tool's form gets one error, whose hint shows the same step as this protocol takes it.
 * For example, `{ time: 1s, op: put, key: x }` becomes `{ at: 1s, client: c1, write: x }`.
 */
import { isReadOnly } from "../../metrics/operations.ts";
import { oneOf } from "../reading/diagnostics.ts";
import type { Misfit } from "../reading/shape.ts";
import { flowText } from "../reading/written.ts";
import { quote } from "../values/quantities.ts";

type WrittenStep = { readonly [key: string]: unknown };

/** Operations that can stand in for each other. */
const SYNONYMS = [
  ["read", "get", "select", "find", "dequeue", "consume", "poll", "receive"],
  [
    "write",
    "put",
    "set",
    "update",
    "add",
    "insert",
    "append",
    "send",
    "produce",
    "publish",
    "enqueue",
    "increment",
    "inc",
    "incr",
  ],
  ["delete", "remove", "del"],
  ["decrement", "dec", "decr"],
  ["cas", "compareAndSet"],
];
const OUTCOME_KEYS = ["fails", "fail", "error", "timeout", "timesOut", "ok", "succeeds", "outcome", "status"];

/** The value of the first of these keys that the step has. */
const firstOf = (step: WrittenStep, ...keys: string[]): unknown =>
  keys.map((key) => step[key]).find((value) => value !== undefined);

/** The step in our form, with the operation `f`. Whatever it lacks gets an example value. */
function rewritten(step: WrittenStep, f: string, key: unknown): string {
  const isCas = f === "cas" && !Array.isArray(step["value"]);
  // In `{ cas: x, from: 1, to: 2 }`, `to` is the new value and not a node.
  const hasFromTo = isCas && "from" in step && !("value" in step);
  const writtenValue = firstOf(step, "value", "new", "by", "amount", "element", ...(hasFromTo ? ["to"] : []));
  const plainValue = isReadOnly(f) ? undefined : writtenValue;
  const expected = firstOf(step, "from", "old", "expect", "expected") ?? null;
  const storeKey = typeof key === "string" ? key : "x";

  const fields = {
    at: firstOf(step, "at", "time") ?? "1s",
    client: /^\D+\d+$/.test(String(step["client"])) ? step["client"] : "c1",
    to: hasFromTo ? undefined : firstOf(step, "to", "node", "on", "via", "replica"),
    [f]: f === "txn" ? ["r x", "append y"] : storeKey,
    value: isCas ? [expected, writtenValue ?? 1] : plainValue,
    returns: firstOf(step, "returns", ...(isReadOnly(f) ? ["expect", "expected", "result"] : [])),
  };
  return flowText(Object.fromEntries(Object.entries(fields).filter(([, field]) => field !== undefined)));
}

/**
 * The error for a step. `unknown` lists its keys that are not valid in a step, and `served` the protocol's
 * operations.
 */
export function stepMisfit(
  step: WrittenStep,
  unknown: readonly string[],
  served: readonly string[],
  hasLevels = false,
): Misfit {
  const operationKey = [...served, ...SYNONYMS.flat()].find((name) => name in step);
  const named = operationKey ?? String(firstOf(step, "op", "operation", "f", "type", "action"));
  const synonyms = SYNONYMS.find((names) => names.includes(named)) ?? [];
  const f = [named, ...synonyms].find((name) => served.includes(name));
  const example = rewritten(f === undefined ? { at: step["at"] } : step, f ?? served[0]!, step["key"] ?? step[named]);

  const advice = [
    f === undefined ? `remove this step, or write one such as ${example}` : `write ${example}`,
    f !== named && `this protocol supports ${oneOf(served, "and")}`,
    unknown.some((key) => OUTCOME_KEYS.includes(key)) &&
      'to require that a step fails, add `expect: { availability: "< 100%" }`',
    unknown.some((key) => /consistency|concern|level|quorum/i.test(key)) &&
      (hasLevels ? "`level` sets the consistency of a step" : "`options` sets the consistency of all steps"),
  ];

  const missing = ["at", "client"].find((key) => !(key in step));
  const missingText = missing === undefined ? "this step names no operation" : `the key \`${missing}\` is missing`;
  const message = unknown.length > 0 ? `a step has no key ${oneOf(unknown.map(quote))}` : missingText;
  return { message, hint: advice.filter(Boolean).join("; ") };
}
