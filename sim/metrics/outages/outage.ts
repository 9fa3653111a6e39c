/** An outage: a period in which the operations that clients sent were not served. Times are nanoseconds. */
import { sumBy } from "../../data/sum.ts";

/** Which operations were affected, from the widest scope to the narrowest. `some`: a share of them was unserved. */
export const outageScopes = ["all", "writes", "reads", "client", "some"] as const;
export type OutageScope = (typeof outageScopes)[number];

/** What the operations that a partial outage hit have in common, while the others were served. */
export interface OutagePlace {
  readonly type: "partition" | "zone" | "client" | "key" | "node";
  readonly names: readonly string[];
}

export interface OutageReason {
  /** Full sentences. */
  readonly text: string;
  /** The share of its unserved operations' waiting time for which this reason held. */
  readonly share: number;
}

/** Overlapping disruptions. The scope and the share are those of the widest one that is nearly the longest. */
export interface Outage {
  readonly scope: OutageScope;
  readonly fromNs: number;
  readonly untilNs: number;
  /** The trace events at its start and at its end. */
  readonly event: number;
  readonly endEvent: number;
  /** No recovery was seen before the workload or the run ended. */
  readonly isOpen: boolean;
  /** The length of that disruption. */
  readonly longestNs: number;
  /** The mean time between the operations that show it. Its start and its end are no more exact than that. */
  readonly resolutionNs?: number;
  /** In a partial outage: the longest time in which no operation succeeded, if that was at least 1 s. */
  readonly silenceNs?: number;
  /** When that time began. */
  readonly silenceFromNs?: number;
  /** In an open outage: the last so many operations of its scope were served, too few to show a full recovery. */
  readonly servedLast?: number;
  /** Every operation completed in the end. */
  readonly isOnlyDelay?: true;
  /** For the scope `some`: the share of operations that were unserved. */
  readonly share?: number;
  /** For the scope `client`: how many clients were affected. */
  readonly clients?: number;
  readonly place?: OutagePlace;
  readonly reason?: OutageReason;
}

/** A shorter delay is not noticed (Miller, “Response time in man-computer conversational transactions”, 1968). */
export const MIN_OUTAGE_NS = 100_000_000;
/** The same for a partial outage, which needs more than one retry timeout or one slow request. */
export const MIN_PARTIAL_NS = 1_000_000_000;

/** The shortest outages of a run: with no success at all, and with some. */
export interface OutageFloors {
  readonly totalNs: number;
  readonly partialNs: number;
}

/**
 * A client that gives up within 100 ms belongs to a faster system, so its timeout takes the place of the second, and a
 * tenth of it that of the 100 ms. Above that, the floors return to the usual ones without a jump, by 190 ms.
 */
export function floorsFor(timeoutNs = Infinity): OutageFloors {
  const ratio = MIN_PARTIAL_NS / MIN_OUTAGE_NS;
  const risingNs = MIN_OUTAGE_NS + ratio * (timeoutNs - MIN_OUTAGE_NS);
  const partialNs = Math.min(MIN_PARTIAL_NS, Math.max(timeoutNs, risingNs));
  return { totalNs: Math.ceil(partialNs / ratio), partialNs };
}

type Span = Pick<Outage, "fromNs" | "untilNs">;

export const lengthOf = ({ fromNs, untilNs }: Span): number => untilNs - fromNs;

export const totalOf = (spans: readonly Span[]): number => sumBy(spans, (span) => lengthOf(span));

export const overlapOf = (a: Span, b: Span): number =>
  Math.max(0, Math.min(a.untilNs, b.untilNs) - Math.max(a.fromNs, b.fromNs));

/** What is left of the outages after a warm-up. One that never ended stays, however little of it was seen. */
export function outagesFrom(outages: readonly Outage[], fromNs: number, floors: OutageFloors): Outage[] {
  return outages.flatMap((outage) => {
    if (outage.fromNs >= fromNs) return [outage];
    const leftNs = Math.max(0, outage.untilNs - fromNs);
    if (leftNs < floors.totalNs && !outage.isOpen) return [];
    return [{ ...outage, fromNs: outage.untilNs - leftNs, longestNs: Math.min(outage.longestNs, leftNs) }];
  });
}
