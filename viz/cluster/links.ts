/** Which lines a cluster's drawing has between its nodes. */
import type { StateHeader } from "../view.ts";

/**
 * Above this many nodes, only blocked links are rendered. If there are more than `CUTS_UP_TO` of those, they are
 * omitted.
 */
const LINKS_UP_TO = 11;
const CUTS_UP_TO = 48;
const NEIGHBOURS_UP_TO = 150;

/** Nodes are numbered as in the header. */
export interface Topology {
  readonly header: StateHeader;
  /** The nodes on each side of a partition. */
  readonly groups: readonly (readonly number[])[];
  /** Undefined if no link is cut. */
  readonly isCut: ((from: number, to: number) => boolean) | undefined;
  /** The protocol's own overlay, such as a broadcast tree. Undefined if all nodes are linked. */
  readonly neighbours: readonly (readonly [number, number])[] | undefined;
  /** Nodes that follow each other, as in a chain. */
  readonly row: readonly number[];
  /** By node. Set if one labelled line represents all links between two zones. */
  readonly zones?: readonly (string | undefined)[] | undefined;
  readonly selected?: number | undefined;
}

export interface NodeLink {
  readonly from: number;
  readonly to: number;
  readonly kind: "plain" | "neighbour" | "next" | "cut" | "one-way";
}

export function linksOf(topology: Topology): NodeLink[] {
  const { neighbours = [], row, selected = -1 } = topology;
  const few = neighbours.length <= NEIGHBOURS_UP_TO ? neighbours : neighbours.filter((pair) => pair.includes(selected));
  return [
    ...few.map(([from, to]): NodeLink => ({ from, to, kind: "neighbour" })),
    ...withinGroups(topology),
    ...row.slice(1).map((to, at): NodeLink => ({ from: row[at]!, to, kind: "next" })),
  ];
}

/** Between the sides of a partition there is nothing to draw: the gap shows it. */
function withinGroups({ header, groups, isCut, neighbours, row, zones = [] }: Topology): NodeLink[] {
  const isMesh = header.nodes.length <= LINKS_UP_TO && row.length === 0 && neighbours === undefined;
  if (isCut === undefined && !isMesh) return [];
  const links: NodeLink[] = [];
  for (const group of groups) {
    for (const [at, a] of group.entries()) {
      for (const b of group.slice(at + 1)) {
        const there = isCut?.(a, b);
        const back = isCut?.(b, a);
        if (there) links.push({ from: a, to: b, kind: back ? "cut" : "one-way" });
        else if (back) links.push({ from: b, to: a, kind: "one-way" });
        else if (isMesh && zones[a] === zones[b]) links.push({ from: a, to: b, kind: "plain" });
      }
    }
  }
  const plain = links.filter(({ kind }) => kind === "plain");
  return links.length - plain.length > CUTS_UP_TO ? plain : links;
}
