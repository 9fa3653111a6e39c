/** Groups the faults that overlap or repeat, because their effects cannot be told apart. */
import type { Span } from "../window.ts";
import type { FaultSpan } from "../../record/faults.ts";

export interface FaultGroup extends Span {
  readonly members: readonly FaultSpan[];
  /** When at least one member was active, in order. */
  readonly spans: readonly Span[];
}

export const haveSameSides = (a: FaultSpan, b: FaultSpan): boolean => a.sides.join("|") === b.sides.join("|");

/**
 * The time until which later faults join this fault's group. A permanent fault is the background of later ones, which
 * would otherwise all form one group.
 */
const reachOf = ({ fromNs, untilNs }: Span): number => (untilNs === Infinity ? fromNs : untilNs);

/** `occurrences` are in order of their start. `sources`: by id, the position of each in the scenario. */
export function groupFaults(occurrences: readonly FaultSpan[], sources?: readonly number[]): FaultGroup[] {
  const groups: FaultSpan[][] = [];
  let reachNs = -1;
  for (const fault of occurrences) {
    const repeats = (other: FaultSpan): boolean => {
      if (other.untilNs === Infinity || fault.untilNs === Infinity) return false;
      const hasSameSource = sources !== undefined && sources[other.id] === sources[fault.id];
      return hasSameSource || (other.kind === fault.kind && haveSameSides(fault, other));
    };
    if (fault.fromNs <= reachNs || groups.at(-1)?.some(repeats)) groups.at(-1)!.push(fault);
    else groups.push([fault]);
    reachNs = Math.max(reachNs, reachOf(fault));
  }
  return groups.map((members) => {
    const spans = unionOf(members);
    return { members, spans, fromNs: spans[0]!.fromNs, untilNs: spans.at(-1)!.untilNs };
  });
}

/** Joins the spans that overlap or touch. They are in order of their start. */
export function unionOf(sorted: readonly Span[]): Span[] {
  const spans: { fromNs: number; untilNs: number }[] = [];
  for (const { fromNs, untilNs } of sorted) {
    const last = spans.at(-1);
    if (last !== undefined && fromNs <= last.untilNs) last.untilNs = Math.max(last.untilNs, untilNs);
    else spans.push({ fromNs, untilNs });
  }
  return spans;
}

/** The nodes that a fault separates from the largest side. If two sides tie for the largest, that is all nodes. */
export function cutOffBy({ kind, sides }: FaultSpan, nodes: readonly string[]): string[] {
  if (kind === "isolate" || kind === "pause") return sides.flat();
  if (kind !== "partition") return [];
  const [largest = [], ...others] = sides
    .map((side) => side.filter((name) => nodes.includes(name)))
    .sort((a, b) => b.length - a.length);
  return [...(largest.length === others[0]?.length ? largest : []), ...others.flat()];
}
