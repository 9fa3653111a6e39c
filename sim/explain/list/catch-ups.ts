/**
 * When the replicas that a fault hit had the writes that were acknowledged before its end.
 *
 * Under load every replica is a little behind, so those without a fault are named only if no other was. A partition
 * hits both of its sides, and each gets its own step unless they finish together.
 */
import { hasEffect } from "../../faults/kinds.ts";
import type { FaultImpact, Impact, ReplicaCatchUp } from "../../metrics/impact/record.ts";
import { formatInstant } from "../../text/times.ts";
import { byCount } from "../../text/units.ts";
import { listOf } from "../value.ts";
import type { Moment } from "./moment.ts";

export interface CatchUpFacts {
  readonly impact?: Impact | undefined;
  readonly faults: readonly {
    readonly fault: string;
    readonly nodes?: readonly string[];
    /** The receivers of a `block`. */
    readonly to?: readonly string[];
  }[];
}

export interface SideCatchUp {
  readonly lagging: readonly ReplicaCatchUp[];
  /** When the fault ended. */
  readonly sinceNs: number;
  /** When the last of them had caught up, or Infinity. */
  readonly untilNs: number;
  readonly hasLostWrites: boolean;
}

export function catchUpsOf({ impact, faults }: CatchUpFacts): SideCatchUp[] {
  const catchUps: SideCatchUp[] = [];
  for (const group of impact?.groups ?? []) {
    const sinceNs = group.untilNs;
    if (sinceNs === null) continue;

    for (const lagging of laggingSides(group, faults)) {
      const untilNs = sinceNs + durationOf(lagging);
      catchUps.push({ lagging, sinceNs, untilNs, hasLostWrites: Boolean(group.lostWrites) });
    }
  }
  return catchUps;
}

function laggingSides(group: FaultImpact, faults: CatchUpFacts["faults"]): ReplicaCatchUp[][] {
  const ofGroup = group.faults.map((position) => faults[position]!);
  const targets = ofGroup.flatMap(({ nodes = [], to }) => to ?? nodes);
  const lagging = (group.catchUp ?? []).filter(({ behind }) => behind > 0);
  const hit = lagging.filter(({ replica }) => targets.includes(replica));
  const others = lagging.filter(({ replica }) => !targets.includes(replica));

  const cutsBothWays = ofGroup.some(({ fault, to }) => hasEffect(fault, "partition") && to === undefined);
  if (hit.length === 0 || others.length === 0) return lagging.length === 0 ? [] : [lagging];
  if (!cutsBothWays) return [hit];
  return durationOf(hit) === durationOf(others) ? [lagging] : [hit, others];
}

const durationOf = (lagging: readonly ReplicaCatchUp[]): number =>
  Math.max(...lagging.map(({ afterNs }) => afterNs ?? Infinity));

/** Clients go on writing, so the replicas need not be equal then. */
export function catchUpSteps(facts: CatchUpFacts): Moment[] {
  const finished = catchUpsOf(facts).filter(({ untilNs }) => untilNs < Infinity);
  return finished.map(({ lagging, sinceNs, untilNs, hasLostWrites }) => {
    const replicas = `${listOf(lagging.map(({ replica }) => replica))} ${byCount(lagging.length, "has", "have")}`;
    const exception = hasLostWrites ? " (except for lost writes)" : "";
    const text = `${replicas} caught up with the writes from before ${formatInstant(sinceNs)}${exception}`;
    return { timeNs: untilNs, event: 0, kind: "node", effect: "end", text, isAtTime: true, isDetail: true };
  });
}
