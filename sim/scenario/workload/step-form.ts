/**
 * The error for a step of `workload.script` that is written in another tool's style. Its hint shows the corrected
 * step. For example, `{ time: 1s, op: put, key: x }` becomes `{ at: 1s, client: c1, write: x }`.
 */
import { filterEntries } from "../../data/records.ts";
import { isReadOnly } from "../../metrics/operations.ts";
import { oneOf } from "../reading/diagnostics.ts";
import type { Misfit } from "../reading/shape.ts";
import { flowText } from "../reading/written.ts";
import { quote } from "../values/quantities.ts";

type WrittenStep = { readonly [key: string]: unknown };

/** Groups of names for similar operations. The hint uses whichever name of the group the protocol supports. */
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
/** Keys with which a user may try to state a step's outcome. A step has no such key. */
const OUTCOME_KEYS = ["fails", "fail", "error", "timeout", "timesOut", "ok", "succeeds", "outcome", "status"];

/** The value of the first of these keys that the step has. */
const firstOf = (step: WrittenStep, ...keys: string[]): unknown =>
  keys.map((key) => step[key]).find((value) => value !== undefined);

/** The step in Splitbrain's syntax, as one line of YAML. Whatever it lacks gets an example value. */
function correctedStep(step: WrittenStep, operation: string, key: unknown): string {
  // A compare-and-set takes `value: [expected, new]`. This one has to be converted to that.
  const isCas = operation === "cas" && !Array.isArray(step["value"]);
  // In `{ cas: x, from: 1, to: 2 }`, `to` is the new value and not a node.
  const hasFromTo = isCas && "from" in step && !("value" in step);
  const writtenValue = firstOf(step, "value", "new", "by", "amount", "element", ...(hasFromTo ? ["to"] : []));
  const plainValue = isReadOnly(operation) ? undefined : writtenValue;
  const expected = firstOf(step, "from", "old", "expect", "expected") ?? null;
  const storeKey = typeof key === "string" ? key : "x";

  const fields = {
    at: firstOf(step, "at", "time") ?? "1s",
    client: /^\D+\d+$/.test(String(step["client"])) ? step["client"] : "c1",
    to: hasFromTo ? undefined : firstOf(step, "to", "node", "on", "via", "replica"),
    [operation]: operation === "txn" ? ["r x", "append y"] : storeKey,
    value: isCas ? [expected, writtenValue ?? 1] : plainValue,
    returns: firstOf(step, "returns", ...(isReadOnly(operation) ? ["expect", "expected", "result"] : [])),
  };
  return flowText(filterEntries(fields, (_, field) => field !== undefined));
}

/**
 * The message and hint for an invalid step. `unknown` lists its invalid keys, and `served` the protocol's
 * operations. `hasLevels` is true if a step can choose its consistency with `level`.
 */
export function stepMisfit(
  step: WrittenStep,
  unknown: readonly string[],
  served: readonly string[],
  hasLevels = false,
): Misfit {
  // The operation is either a key, as in `put: x`, or a value, as in `op: put`.
  const operationKey = [...served, ...SYNONYMS.flat()].find((name) => name in step);
  const writtenOperation = operationKey ?? String(firstOf(step, "op", "operation", "f", "type", "action"));
  const synonyms = SYNONYMS.find((names) => names.includes(writtenOperation)) ?? [];
  const operation = [writtenOperation, ...synonyms].find((name) => served.includes(name));
  const example = correctedStep(
    operation === undefined ? { at: step["at"] } : step,
    operation ?? served[0]!,
    step["key"] ?? step[writtenOperation],
  );

  const advice = [
    operation === undefined ? `remove this step, or write one such as ${example}` : `write ${example}`,
    operation !== writtenOperation && `this protocol supports ${oneOf(served, "and")}`,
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
