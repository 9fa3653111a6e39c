/** Short names for long lists of nodes. */
import type { TraceHeader } from "../../trace/event.ts";
import { countOf } from "../../text/units.ts";
import type { Names } from "../names.ts";
import { listOf } from "../value.ts";

export type Cluster = Names & Pick<TraceHeader, "zones" | "roles" | "drawn">;

const MOST_LISTED = 3;

/** Replaces each long list of a fault's nodes by their zones or their role, if those have no other nodes. */
export function withGroupNames(text: string, fault: unknown, header: Cluster): string {
  const { groups = [], nodes = [] } = Object(fault) as { groups?: string[][]; nodes?: string[] };
  const long = [...groups, nodes].filter(({ length }) => length > MOST_LISTED);
  // The end of a fault on links lists both sides as one.
  const shown = long.filter((group) => text.includes(listOf(group)));
  return shown
    .filter((group) => !shown.some((other) => other.length > group.length && listOf(other).includes(listOf(group))))
    .reduce((shorter, group) => shorter.replace(listOf(group), (list) => nameOf(group, header) ?? list), text);
}

function nameOf(group: readonly string[], { nodes, clients, zones = [], roles = [] }: Cluster): string | undefined {
  const labelsIn = (labels: readonly string[], names: readonly string[]): string[] | undefined => {
    const used = new Set(group.map((name) => labels[names.indexOf(name)] ?? ""));
    const isWhole = nodes.every((name, node) => group.includes(name) === used.has(labels[node] ?? ""));
    return isWhole && !used.has("") ? [...used] : undefined;
  };
  const members = group.filter((name) => nodes.includes(name)).length;
  const others = members < group.length ? ` and ${countOf(group.length - members, "client")}` : "";
  if (others === "" && members === nodes.length) return `all ${members} nodes`;
  const inZones = labelsIn(zones, [...nodes, ...clients]);
  if (inZones !== undefined) return `the ${countOf(members, "node")}${others} in ${listOf(inZones)}`;
  const ofRoles = labelsIn(roles, nodes);
  return ofRoles && `all ${members} ${listOf(ofRoles)} nodes`;
}
