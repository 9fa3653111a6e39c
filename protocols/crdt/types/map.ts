/**
 * An observed-remove map of counters, like the ORMap of Almeida et al. (2018), §7.4. Removing a key discards the
 * increments that the replica has seen. A concurrent increment survives, and keeps the key in the map.
 */
import { replacing } from "../dots.ts";
import type { Dots, Replacement } from "../dots.ts";
import { survivors } from "../elements.ts";
import type { DataType } from "../type.ts";

const sumOf = (increments: readonly number[]): number | null =>
  increments.length === 0 ? null : increments.reduce((sum, increment) => sum + increment, 0);

export const map: DataType<Dots<number>, Replacement<number>> = {
  name: "map",
  summary: "An observed-remove map of counters. An increment survives a concurrent removal of its key.",
  updates: ["increment", "remove"],
  figure: {
    name: "map.count",
    summary: "The value of the key's counter at each read.",
    of: (increments) => sumOf(Object.values(increments)) ?? 0,
  },
  ...replacing((increments, { f, dot, value }) =>
    f === "increment" ? { put: { [dot]: value as number }, over: [] } : { put: {}, over: Object.keys(increments) },
  ),
  value: (increments) => sumOf(Object.values(increments)),
  specify: (visible) => sumOf(survivors(visible, "increment", "remove").map(({ value }) => value as number)),
};
