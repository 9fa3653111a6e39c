/**
 * The data for a figure's chart of values: what the reads of one key returned on each side of a partition, beside what
 * had been written. An operation is `stale` if it is a stale read, and `discarded` if it is a write that lost a
 * conflict.
 */
import { groupsBy, sideLabel, sidesIn } from "./groups.ts";
import type { FigureFacts, FigureOperation, KeyValues } from "./model.ts";

/**
 * The values of `chosenKey`, or else of the key with the most stale reads and conflicts. Undefined if lost writes
 * outnumber all stale reads and conflicts, or if the key has fewer than two reads.
 */
export function valuesOf(
  facts: FigureFacts,
  operations: readonly FigureOperation[],
  chosenKey?: string,
): KeyValues | undefined {
  const harmed = operations.filter(({ stale, discarded }) => stale ?? discarded);
  if (operations.filter(({ isLost }) => isLost).length > harmed.length) return undefined;

  const [mostHarmed] = groupsBy(harmed, (operation) => operation.key).sort((a, b) => b[1].length - a[1].length);
  const key = chosenKey ?? mostHarmed?.[0];
  const withValue = operations.filter((operation) => operation.key === key && operation.value !== undefined);
  const reads = withValue.filter(({ name }) => name === "read");
  if (key === undefined || reads.length < 2) return undefined;

  const sides = (sidesIn(facts) ?? [])
    .map((side) => ({
      label: sideLabel(side.filter((node) => reads.some(({ answeredBy }) => answeredBy === node))),
      reads: reads.filter(({ answeredBy = "" }) => side.includes(answeredBy)),
    }))
    .filter((side) => side.reads.length > 0);

  // The line of written values: a counter's running total, or a register's last write. A collection has none.
  const updates = withValue.filter(({ name }) => name !== "read").sort((a, b) => a.endNs - b.endNs);
  const isCounter = facts.model === "counter";
  const isSize = reads.some((read) => read.isSize);
  let total = 0;
  const values = updates.map(({ endNs, value }) => {
    total += value!;
    return [endNs, isCounter ? total : value!] as const;
  });

  return {
    key,
    unit: isSize ? "elements" : "value",
    sides: sides.length > 1 ? sides : [{ label: "by a client", reads }],
    written: isSize ? undefined : { label: isCounter ? "acknowledged total" : "last acknowledged write", values },
  };
}

/** The number to plot for a successful operation: what it read, wrote or added. For a read of a list, its length. */
export function plottedValue(f: string, input: unknown, output: unknown): Pick<FigureOperation, "value" | "isSize"> {
  if (f === "read" && Array.isArray(output)) return { value: output.length, isSize: true };

  // An increment or a decrement without an argument is by 1. The input of `cas` is `[expected, new]`.
  const amount = Number(input ?? 1);
  const value = {
    read: output,
    write: input,
    cas: Object(input)[1],
    add: amount,
    increment: amount,
    decrement: -amount,
  }[f];
  return Number.isFinite(value) ? { value } : {};
}
