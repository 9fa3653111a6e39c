/**
 * Reads the versions that a protocol declares in `drawn.replicas`, if they are numbers. The history cannot order two
 * concurrent writes, but their versions can.
 */
import { equal } from "../../../data/equal.ts";
import { SortedMap } from "../../../data/sorted-map.ts";
import type { Run } from "../../../run/run.ts";

/** What a node shows for a key. Undefined if it lacks the key, or shows no version that is a number. */
type VersionedValues = (key: string) => { readonly value: unknown; readonly version: number } | undefined;

/** Undefined if the node is down, or the protocol declares no versions. */
export function versionedValuesOf(run: Run, node: number): VersionedValues | undefined {
  const { field, value = "value", version } = run.scenario.protocol.drawn?.replicas ?? {};
  if (typeof field !== "string" || typeof version !== "string") return undefined;

  const { acting, isByzantine } = run.world.nodes[node]!;
  if (acting === undefined || isByzantine) return undefined;

  const entries: unknown = Object(acting.show())[field];
  return (key) => {
    const entry = Object(entries instanceof SortedMap ? entries.get(key) : Object(entries)[key]);
    return typeof entry[version] === "number" ? { value: entry[value], version: entry[version] } : undefined;
  };
}

/** The version of an acknowledged value. If every node has replaced it, the highest version is an upper bound. */
export function versionOfValue(nodes: readonly VersionedValues[], key: string, value: unknown): number | undefined {
  let highest: number | undefined;
  for (const valueOf of nodes) {
    const shown = valueOf(key);
    if (shown === undefined) continue;
    if (equal(shown.value, value)) return shown.version;
    highest = Math.max(highest ?? -Infinity, shown.version);
  }
  return highest;
}
