/**
 * A fast check of a multi-value register, for histories whose reads all follow the last acknowledged change.
 *
 * A multi-value register keeps concurrent writes side by side. After `replace([], a)`, `replace([], b)` and
 * `replace([a], c)`, a read must return b and c: exactly the values that were not replaced, in any order of changes.
 *
 * If `replace([a], c)` timed out, it may or may not have happened. It counts as applied only if the read lacks a, and
 * either has c or another applied change replaced c.
 */
import type { Operation } from "../history.ts";
import { valueText } from "../models/model.ts";
import { FAIL, type FastOutcome, type FastWay, UNDECIDED } from "./way.ts";

export const manyValuesWay: FastWay = { name: "tracking of concurrent values", judge };

/** A `replace` operation: it writes `value` and replaces the values in `seen`. Values are compared as text. */
interface Change {
  readonly operation: Operation;
  readonly value: string;
  readonly seen: readonly string[];
}

function changeOf(operation: Operation): Change {
  const [seen, value] = operation.input as readonly [readonly unknown[] | null, unknown];
  return { operation, value: valueText(value), seen: (seen ?? []).map(valueText) };
}

/** Checks the operations on one key. `UNDECIDED` means that this shortcut does not apply, so a search must decide. */
function judge(operations: readonly Operation[]): FastOutcome {
  const reads = operations.filter(({ f, outcome }) => f === "read" && outcome === "ok");
  const updates = operations.filter(({ f }) => f !== "read");
  const [firstRead] = reads;
  if (firstRead === undefined || updates.some(({ f }) => f !== "replace")) return UNDECIDED;

  const lastAcknowledged = updates.reduce(
    (last, { outcome, returned }) => (outcome === "ok" ? Math.max(last, returned) : last),
    -1,
  );
  if (reads.some(({ invoked }) => invoked < lastAcknowledged)) return UNDECIDED;

  const changes = updates.map(changeOf).sort((a, b) => a.operation.invoked - b.operation.invoked);
  const readValues = new Set((firstRead.output as readonly unknown[]).map(valueText));
  const agreesWithFirstRead = ({ output }: Operation): boolean => {
    const values = new Set((output as readonly unknown[]).map(valueText));
    return values.size === readValues.size && [...values].every((value) => readValues.has(value));
  };
  if (!hasUniqueWrites(changes) || !reads.every(agreesWithFirstRead)) return UNDECIDED;

  const applied = appliedChanges(changes, readValues);
  const written = new Set(applied.map(({ value }) => value));
  const replaced = new Set(applied.flatMap(({ seen }) => seen));
  const hasOnlyLiveValues = [...readValues].every((value) => written.has(value) && !replaced.has(value));
  const hasEveryLiveValue = [...written].every((value) => readValues.has(value) || replaced.has(value));
  if (!hasOnlyLiveValues || !hasEveryLiveValue) return FAIL;
  // `order` returns a linearization: the applied changes, and then the reads.
  return { verdict: "pass", order: () => [...applied.map(({ operation }) => operation), ...reads] };
}

/** Whether each value was written once, and was not seen before it was written. */
function hasUniqueWrites(changes: readonly Change[]): boolean {
  const written = new Set<string>();
  const seen = new Set<string>();
  for (const change of changes) {
    for (const value of change.seen) seen.add(value);
    if (written.has(change.value) || seen.has(change.value)) return false;
    written.add(change.value);
  }
  return true;
}

/**
 * The changes that completed, and the indeterminate ones that may have happened. They are examined latest first,
 * because a later change may have replaced an earlier one's value.
 */
function appliedChanges(changes: readonly Change[], readValues: ReadonlySet<string>): readonly Change[] {
  const replaced = new Set<string>();
  const applied: Change[] = [];
  for (const change of changes.toReversed()) {
    const { operation, value, seen } = change;
    const isAccountedFor = readValues.has(value) || replaced.has(value);
    const mayHaveApplied = isAccountedFor && !seen.some((old) => readValues.has(old));
    if (operation.outcome !== "ok" && !mayHaveApplied) continue;

    for (const old of seen) replaced.add(old);
    applied.push(change);
  }
  return applied.reverse();
}
