/** Decides whether a fault stood between two nodes, so that an example can be one that the fault explains. */
import type { FaultSpan } from "../../record/faults.ts";
import type { WriteHistory } from "./history.ts";

/** Whether one did at some time of this period. */
export function isSeparated(
  { faults, trace }: WriteHistory,
  nodes: readonly [number, number],
  fromNs: number,
  untilNs: number,
): boolean {
  if (nodes[0] === nodes[1]) return false;

  const names = nodes.map((node) => trace.nameOf(node));
  const active = faults.effective.filter((span) => span.fromNs <= untilNs && fromNs < span.untilNs);
  return active.some((span) => separates(span, names));
}

/** A fault without sides stands between each of its targets and all other nodes. */
function separates({ data: { groups, nodes = [] } }: FaultSpan, names: readonly string[]): boolean {
  if (groups === undefined) return names.some((name) => nodes.includes(name));

  const areListed = names.every((name) => groups.flat().includes(name));
  return areListed && !groups.some((group) => names.every((name) => group.includes(name)));
}
