/**
 * When the replicas that a fault hit had the writes that were acknowledged before its end.
 *
 * Under load every replica is a little behind, so those without a fault are named only if no other was. A partition
 * hits both of its sides, and each gets its own step unless they finish together.
 *
 * The result measures from the end of the last of overlapping faults. That says nothing about a replica whose own fault
 * ended earlier, so such a replica is left out. Only a rerun can time its catch-up.
 */
import { groupBy } from "../../data/group-by.ts";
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
    readonly untilNs?: number | null;
    readonly nodes?: readonly string[];
    /** The receivers of a `block`. */
    readonly to?: readonly string[];
  }[];
  /** Those that a rerun has timed, which replace the result's. */
  readonly catchUps?: readonly SideCatchUp[] | undefined;
}

type ListedFault = CatchUpFacts["faults"][number];

/** Replicas, and the end of the last fault that hit them. */
export interface RecoveringSide {
  readonly replicas: readonly string[];
  readonly sinceNs: number;
}

export interface SideCatchUp {
  readonly lagging: readonly ReplicaCatchUp[];
  /** When the fault ended. */
  readonly sinceNs: number;
  /** When the last of them had caught up, or Infinity. */
  readonly untilNs: number;
  readonly hasLostWrites: boolean;
}

/** A measured time comes from samples, which are this share of the catch-up apart, and at least a millisecond. */
const SAMPLING = { share: 0.02, leastNs: 1_000_000 };

/** Whether an arrival at this time may be the one that ended the catch-up. */
export const isWithinSampling = (
  { sinceNs, untilNs }: Pick<SideCatchUp, "sinceNs" | "untilNs">,
  arrivalNs: number,
): boolean => untilNs - arrivalNs <= Math.max(SAMPLING.leastNs, SAMPLING.share * (untilNs - sinceNs));

export function catchUpsOf({ impact, faults, catchUps: timed }: CatchUpFacts): SideCatchUp[] {
  if (timed !== undefined) return [...timed];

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

/** The replicas whose faults ended before the last of their group. */
export function earlyRecoveriesOf({ impact, faults }: CatchUpFacts): RecoveringSide[] {
  const measured = (impact?.groups ?? []).filter(({ lostWrites }) => !lostWrites);
  return measured.flatMap((group) => {
    const replicas = (group.catchUp ?? []).map(({ replica }) => replica);
    const early = replicas.filter((replica) => endsEarly(group, faults, replica));
    const byEnd = groupBy(early, (replica) => ownEndNs(group, faults, replica)!);
    return Array.from(byEnd, ([sinceNs, alike]) => ({ replicas: alike, sinceNs }));
  });
}

const cutsBothWays = ({ fault, to }: ListedFault): boolean => hasEffect(fault, "partition") && to === undefined;

const targetsOf = ({ nodes = [], to }: ListedFault): readonly string[] => to ?? nodes;

/** A clock holds no write back. A fault without targets is on the whole network. */
function holdsBack(fault: ListedFault, replica: string): boolean {
  if (hasEffect(fault.fault, "clock")) return false;
  return cutsBothWays(fault) || targetsOf(fault).length === 0 || targetsOf(fault).includes(replica);
}

/** When the last of the group's faults that could hold this replica back ended. */
function ownEndNs(group: FaultImpact, faults: CatchUpFacts["faults"], replica: string): number | undefined {
  const holding = group.faults.map((position) => faults[position]!).filter((fault) => holdsBack(fault, replica));
  return holding.length === 0 ? undefined : Math.max(...holding.map(({ untilNs }) => untilNs ?? Infinity));
}

const endsEarly = (group: FaultImpact, faults: CatchUpFacts["faults"], replica: string): boolean =>
  (ownEndNs(group, faults, replica) ?? Infinity) < (group.untilNs ?? 0);

function laggingSides(group: FaultImpact, faults: CatchUpFacts["faults"]): ReplicaCatchUp[][] {
  const measured = group.catchUp ?? [];
  const timely = measured.filter(({ replica }) => !endsEarly(group, faults, replica));
  const lagging = timely.filter(({ behind }) => behind > 0);

  const last = group.faults.map((position) => faults[position]!).filter(({ untilNs }) => untilNs === group.untilNs);
  const targets = last.flatMap(targetsOf);
  const hit = lagging.filter(({ replica }) => targets.includes(replica));
  const others = lagging.filter(({ replica }) => !targets.includes(replica));

  // The usual lag of the others must not pass for the catch-up of a replica that is left out.
  if (hit.length === 0 && timely.length < measured.length) return [];
  if (hit.length === 0 || others.length === 0) return lagging.length === 0 ? [] : [lagging];
  if (!last.some(cutsBothWays)) return [hit];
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
