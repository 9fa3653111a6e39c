/**
 * Which pairs of zones have a latency in `network.zones`. A key of that map joins two zones or regions with a
 * hyphen, as in `eu-us: 40ms`. Those two are its sides.
 *
 * A region is a prefix of a zone's name: the zone `eu-a` is within the region `eu`. Because names contain hyphens
 * too, `sidesOf` returns every way to split a key into two known names.
 */
import { isWithin } from "../../world/network/link.ts";
import { sidesOf, withRegions } from "../cluster/zones.ts";
import type { ScenarioFile } from "../file.ts";
import { oneOf } from "../reading/diagnostics.ts";
import type { Reader } from "../reading/reader.ts";

export type Pair = readonly [string, string];

const MOST_NAMED = 4;

export const pairsAmong = (names: readonly string[]): Pair[] =>
  names.flatMap((a, at) => names.slice(at + 1).map((b): Pair => [a, b]));

/** The zones of the nodes, and then those of the clients. */
export const occupiedZones = ({ workload }: ScenarioFile, reader: Reader): string[] =>
  [...new Set([...reader.zones, ...Object.keys(workload?.at ?? {})])].filter((zone) => zone !== "");

/** Returns a test of whether `network.zones` sets the latency between two of these zones. */
export function hasLatency({ network }: ScenarioFile, zones: readonly string[]): (a: string, b: string) => boolean {
  const known = withRegions(zones);
  const latencyPairs = Object.entries(network?.zones ?? {})
    // An entry is a bare latency (it has a `type`), or link settings that may include one. An undefined entry was
    // invalid and has been reported, so it counts too.
    .filter(([, link]) => link === undefined || "type" in link || link.latency !== undefined)
    .flatMap(([key]) => sidesOf(key, known));

  return (zone, other) => {
    const connects = (from: string, to: string): boolean => isWithin(zone, from) && isWithin(other, to);
    return latencyPairs.some(([a, b]) => connects(a, b) || connects(b, a));
  };
}

/** `between a and b or between a and c` */
export function pairsText(pairs: readonly Pair[]): string {
  const phrases = [...new Set(pairs.map(([a, b]) => `between ${a} and ${b}`))];
  if (phrases.length <= MOST_NAMED + 1) return oneOf(phrases, "or");
  return oneOf([...phrases.slice(0, MOST_NAMED), `for ${phrases.length - MOST_NAMED} more pairs`], "or");
}

/**
 * The zones that `network.zones` names, although no node or client is placed there. They are allowed so that one
 * map serves every placement of a sweep.
 *
 * A misspelt zone would look the same, so a name counts only if its latencies are complete. With nodes in `eu` and
 * `us`, the empty zone `ap` needs `eu-ap` and `us-ap`, as well as `eu-us`.
 */
export function emptyZones(file: ScenarioFile, reader: Reader): string[] {
  const zones = occupiedZones(file, reader);
  const known = withRegions(zones);
  const unmatchedKeys = Object.keys(file.network?.zones ?? {}).filter((key) => sidesOf(key, known).length === 0);
  if (unmatchedKeys.length === 0) return [];

  const nodeZones = zones.filter((zone) => reader.zones.includes(zone));
  const longestFirst = known.toSorted((a, b) => b.length - a.length);
  // If one side of a key is a known zone, the other side may be an empty one.
  const candidates = unmatchedKeys.flatMap((key) => {
    const side = longestFirst.find((zone) => key.startsWith(`${zone}-`) || key.endsWith(`-${zone}`));
    if (side === undefined) return [];
    return key.startsWith(`${side}-`) ? key.slice(side.length + 1) : key.slice(0, -side.length - 1);
  });

  return [...new Set(candidates)].filter((name) => {
    const hasStatedLatency = hasLatency(file, [...zones, name]);
    return pairsAmong([...nodeZones, name]).every((pair) => hasStatedLatency(...pair));
  });
}
