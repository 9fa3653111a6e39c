/** Groups the nodes for drawing: by side of a partition, and within each by zone or role. */
import { roleName } from "../../sim/explain/names.ts";
import type { TraceHeader } from "../../sim/trace/event.ts";
import type { Section } from "../model/layout/arrange.ts";

export interface Sections {
  readonly sections: readonly Section[];
  /** Whether the sections are stacked vertically, each in rows. */
  readonly isTiered: boolean;
}

/** With more groups than this, all isolated nodes share one area. */
const GROUPS_UP_TO = 5;

function mergeIsolated(groups: readonly (readonly number[])[]): (readonly number[])[] {
  const isolated = groups.filter(({ length }) => length === 1);
  return groups.length <= GROUPS_UP_TO || isolated.length < 2
    ? [...groups]
    : [...groups.filter(({ length }) => length > 1), isolated.flat()];
}

/**
 * Returns one section for each side of a partition or, if the nodes have zones or roles, for each zone or role within
 * a side. `groups` are the sides. `row` is the order of the nodes if the protocol has one, and is otherwise empty.
 */
export function sectionsOf(
  { nodes, zones, roles, drawn }: TraceHeader,
  groups: readonly (readonly number[])[],
  row: readonly number[],
): Sections {
  const sides = mergeIsolated(groups);
  const isolatedName = sides.length < groups.length ? "isolated nodes" : "";
  const isTiered = zones === undefined && roles !== undefined;
  const zoneOrRoleByNode = zones ?? roles?.map((role) => roleName(role, { drawn }));
  const inRow = (members: readonly number[]): number[] => [
    ...row.filter((node) => members.includes(node)),
    ...members.filter((node) => !row.includes(node)),
  ];

  if (zoneOrRoleByNode === undefined) {
    return {
      sections: sides.map((side, group) => ({
        nodes: inRow(side),
        group,
        name: group === sides.length - 1 ? isolatedName : "",
      })),
      isTiered: row.length > 0,
    };
  }

  const names = [...new Set(nodes.map((_, node) => zoneOrRoleByNode[node] ?? ""))];
  const sections = sides.flatMap((side, group) =>
    names.flatMap((name) => {
      const members = side.filter((node) => (zoneOrRoleByNode[node] ?? "") === name);
      return members.length === 0 ? [] : [{ nodes: inRow(members), group, name }];
    }),
  );
  return { sections, isTiered };
}
