/**
 * A fast check of a multi-value register whose reads all follow the last change. They must return exactly the values
 * that were not replaced, in whatever order the changes applied. A change with an unknown outcome may have happened
 * only if the values that it replaces are gone, and its own value is present or was replaced in turn.
 *
 * A multi-value register keeps concurrent writes side by side. After `replace([], a)`, `replace([], b)` and
 * `replace([a], c)`, a read must return b and c.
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
function judge(part: readonly Operation[]): FastOutcome {
  const reads = part.filter(({ f, outcome }) => f === "read" && outcome === "ok");
  const updates = part.filter(({ f }) => f !== "read");
  const [firstRead] = reads;
  if (firstRead === undefined || updates.some(({ f }) => f !== "replace")) return UNDECIDED;

  const lastAcknowledged = updates.reduce(
    (last, { outcome, returned }) => (outcome === "ok" ? Math.max(last, returned) : last),
    -1,
  );
  if (reads.some(({ invoked }) => invoked < lastAcknowledged)) return UNDECIDED;

  const changes = updates.map(changeOf).sort((a, b) => a.operation.invoked - b.operation.invoked);
  const found = new Set((firstRead.output as readonly unknown[]).map(valueText));
  const agreesWithFirstRead = ({ output }: Operation): boolean => {
    const values = new Set((output as readonly unknown[]).map(valueText));
    return values.size === found.size && [...values].every((value) => found.has(value));
  };
  if (!hasUniqueWrites(changes) || !reads.every(agreesWithFirstRead)) return UNDECIDED;

  const applied = appliedChanges(changes, found);
  const written = new Set(applied.map(({ value }) => value));
  const replaced = new Set(applied.flatMap(({ seen }) => seen));
  const hasOnlyLiveValues = [...found].every((value) => written.has(value) && !replaced.has(value));
  const hasEveryLiveValue = [...written].every((value) => found.has(value) || replaced.has(value));
  if (!hasOnlyLiveValues || !hasEveryLiveValue) return FAIL;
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
function appliedChanges(changes: readonly Change[], found: ReadonlySet<string>): readonly Change[] {
  const replaced = new Set<string>();
  const applied: Change[] = [];
  for (const change of changes.toReversed()) {
    const { operation, value, seen } = change;
    const isAccountedFor = found.has(value) || replaced.has(value);
    const mayHaveApplied = isAccountedFor && !seen.some((old) => found.has(old));
    if (operation.outcome !== "ok" && !mayHaveApplied) continue;

    for (const old of seen) replaced.add(old);
    applied.push(change);
  }
  return applied.reverse();
}
