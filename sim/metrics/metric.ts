import { mapValues } from "../data/records.ts";

/** What a metric is: its unit, and what it says in one sentence. */
export type MetricUnit = "count" | "ratio" | "duration" | "bytes" | "money" | "number";

/**
 * - `operations`, `availability`, `outage`: about the operations that were invoked.
 * - `latency`, `staleness`, `durability`: about those that completed.
 * - `events`: a protocol's count or total of its own events. `level`: a figure of one of its gauges.
 * - `endings`: how many items of a protocol's work have ended in one way.
 */
export type FigureKind = "operations" | "availability" | "outage" | "latency" | "staleness" | "durability" | "events" | "level" | "endings";

/** `{ things: "jobs", that: "were lost" }` reads `58 jobs were lost`. */
export interface Counted {
  readonly things: string;
  readonly that?: string | undefined;
}

/**
 * Durations are nanoseconds; ratios go from 0 to 1; money is in the scenario's currency; a `number` is anything else, such
 * as messages per operation.
 */
export interface MetricInfo {
  readonly unit: MetricUnit;
  /** Decides which evidence a limit on it needs. Without one, any event of the run will do. */
  readonly kind?: FigureKind;
  /** For an outage: the operations that it covers, if not every outage counts. */
  readonly scope?: "all" | "reads" | "writes";
  /** For a latency: the share of operations that it covers, and their name if it is about one kind. */
  readonly quantile?: number;
  readonly operation?: string;
  /** For a count: the kind of work that it is about. */
  readonly work?: string;
  /** For `.count` of a gauge, which counts samples: the gauge's name. */
  readonly samplesOf?: string;
  readonly summary: string;
  /** Advice for a run that could not measure it, as a sentence. */
  readonly ifUnmeasured?: string;
  /** For a count that a headline can name in words. */
  readonly counted?: Counted;
  /** Whether more of it is better, so that its least value is the one to look into. */
  readonly isWelcome?: true;
  /** Whether more of it hurts users, so that an expectation with a lower bound demands harm. */
  readonly isHarmful?: true;
  /** Whether only large values are harmful, and the best possible one may be above zero. */
  readonly isRelative?: true;
  /** Whether it is a lag or a delay, which looks good in a system that does no work. */
  readonly needsLoad?: true;
  /** For a sum of intervals that overlap: what each belongs to. It is then in `partition-seconds`, and no length of time. */
  readonly per?: string;
}

/** Gives a family's metrics their kind, unless they declare another. */
export const ofKind = (kind: FigureKind, infos: Readonly<Record<string, MetricInfo>>): Record<string, MetricInfo> =>
  mapValues(infos, (info) => ({ kind, ...info }));

/** Metrics by name; null where nothing was measured. */
export type MetricValues = Record<string, number | null>;

/** Where a metric's value shows best in the run, such as the slowest operation's completion. */
export interface MetricMoment {
  /** The id of the trace event. */
  readonly event: number;
  /** Virtual time in nanoseconds. */
  readonly timeNs: number;
  /** A sentence about that moment, for an expectation that fails. */
  readonly note?: string;
}

/** A part of a whole, or null where there is no whole. */
export function ratio(part: number, whole: number): number | null {
  return whole === 0 ? null : part / whole;
}

/** An operation that has been invoked and not completed. */
export interface Invocation {
  /** The id of its event. */
  readonly event: number;
  readonly timeNs: number;
  /** For a long poll: until when it may block. */
  readonly dueNs?: number;
}
