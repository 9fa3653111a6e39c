/** Who hears whom, and the ways between places in the cluster's picture. */
import { addTo } from "../../../sim/data/maps.ts";
import type { FaultSpan } from "../narrative/story.ts";
import type { Section } from "./arrange.ts";

export interface Point {
  readonly x: number;
  readonly y: number;
}

/** Directed links that the faults under way cut, each once, as `from * width + to`. */
export function cutLinks(faults: readonly FaultSpan[], width: number): Set<number> {
  return new Set(faults.flatMap((fault) => fault.cuts.map(([from, to]) => from * width + to)));
}

/** Groups of nodes with a link in either direction, directly or through others; the one with the lowest node first. */
export function groupsUnder(cuts: ReadonlySet<number>, nodes: number, width: number): number[][] {
  const group = Array.from({ length: nodes }, (_, node) => node);
  if (cuts.size === 0) return [group];
  const rootOf = (node: number): number => (group[node] === node ? node : rootOf(group[node] as number));
  for (let a = 0; a < nodes; a += 1) {
    for (let b = a + 1; b < nodes; b += 1) {
      if (cuts.has(a * width + b) && cuts.has(b * width + a)) continue;
      const [low, high] = [rootOf(a), rootOf(b)].sort((x, y) => x - y) as [number, number];
      group[high] = low;
    }
  }
  const groups = new Map<number, number[]>();
  for (let node = 0; node < nodes; node += 1) addTo(groups, rootOf(node), node);
  return [...groups.values()];
}

/** The groups in which a client can exchange messages with some node. */
export function groupsReached(client: number, sections: readonly Section[], cuts: ReadonlySet<number>, width: number): number[] {
  const isLinked = (node: number): boolean => !cuts.has(client * width + node) && !cuts.has(node * width + client);
  return [...new Set(sections.filter(({ nodes }) => nodes.some(isLinked)).map(({ group }) => group))];
}

/** A node's place in the whole cluster, as an angle: the first at the top, the others clockwise. */
export function homeAngle(node: number, nodes: number): number {
  return -Math.PI / 2 + (2 * Math.PI * node) / nodes;
}

/** A point on the way from one place to another, which bends to its left, so that the way back is another one. */
export function alongWay(from: Point, to: Point, progress: number, bend = 0.09): Point {
  const control = { x: (from.x + to.x) / 2 + (to.y - from.y) * bend, y: (from.y + to.y) / 2 - (to.x - from.x) * bend };
  const rest = 1 - progress;
  return {
    x: rest * rest * from.x + 2 * rest * progress * control.x + progress * progress * to.x,
    y: rest * rest * from.y + 2 * rest * progress * control.y + progress * progress * to.y,
  };
}
