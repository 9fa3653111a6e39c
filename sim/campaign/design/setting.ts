/** A varied setting as the objective, such as the fewest workers that meet the constraints. */
import type { SweepCell } from "../sweep/matrix.ts";
import { quantitiesOf } from "../sweep/scale.ts";
import type { Setting } from "./design.ts";

/** `nodes` is a number, a list of names, or a map of zones. */
function nodeCount(nodes: unknown): number {
  if (Array.isArray(nodes)) return nodes.length;
  if (typeof nodes !== "object" || nodes === null) return Number(nodes);
  return Object.values(nodes).reduce<number>((sum, zone) => sum + nodeCount(zone), 0);
}

/** Undefined unless all values are quantities of one kind, or ranges of which none lies inside another. */
export function settingValues(path: string, cells: readonly SweepCell[]): Setting | undefined {
  const texts = cells.map(({ overrides }) => {
    const value: unknown = JSON.parse(overrides.findLast((override) => override.path === path)?.value ?? "null");
    return String(path === "nodes" ? nodeCount(value) : value);
  });
  return quantitiesOf(texts) ?? rangesOf(texts);
}

/**
 * Reads ranges such as "100ms..200ms", and represents each by its midpoint. A single value counts as a range with equal
 * ends.
 */
function rangesOf(texts: readonly string[]): Setting | undefined {
  const ends = texts.map((text) => text.split("..").map((end) => end.trim()));
  const found = quantitiesOf(ends.flatMap((both) => [both[0]!, both.at(-1)!]));
  if (found === undefined) return undefined;
  const ranges = texts.map((_, at) => ({ low: found.numbers[2 * at]!, high: found.numbers[2 * at + 1]! }));
  const sorted = ranges.toSorted((a, b) => a.low - b.low || a.high - b.high);
  if (sorted.some(({ high }, at) => at > 0 && high < sorted[at - 1]!.high)) return undefined;
  return { numbers: ranges.map(({ low, high }) => (low + high) / 2), unit: found.unit, texts };
}
