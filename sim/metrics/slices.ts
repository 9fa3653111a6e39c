/**
 * A slice is a subset of a run's operations: those of some clients, of a period or of one kind. For example,
 * `latency.p50@europe` is the median latency in the slice `europe`. `SliceFigures` accumulates the metrics of one
 * slice.
 */
import type { LowerBounds, Sample } from "./bounds.ts";
import { Latency, latencyInfo } from "./latency.ts";
import { ratio, type MetricMoment, type MetricValues } from "./metric.ts";
import { kindOf } from "./operations.ts";
import type { Period } from "./periods.ts";
import { Staleness, stalenessMetrics } from "./staleness.ts";
import type { Span } from "./window.ts";
import { withStatistic } from "./percentiles.ts";
import { FRESH } from "./staleness/history.ts";
import type { FateLog } from "../record/operations.ts";

export interface Slice {
  readonly name: string;
  /** Set if the scenario does not declare this slice, because it comes from a region of the clients. */
  readonly region?: string;
  /** The clients' endpoint numbers. Default: all. */
  readonly clients?: readonly number[] | undefined;
  /** When its operations were invoked. The end is exclusive. Default: everything after the warm-up. */
  readonly between?: Span;
  /** Set instead of `between` if the faults decide the times. */
  readonly period?: Period;
  /** Default: both. */
  readonly kind?: OperationKind | undefined;
}

/** The built-in slices of the operations that leave the data unchanged, and of all others. */
export const OPERATION_KINDS = ["reads", "writes"] as const;
export type OperationKind = (typeof OPERATION_KINDS)[number];

/** `during.reads` has the reads of the slice `during`. `within` is "" for the slice `reads`. */
export function splitKind(slice: string): { readonly kind?: OperationKind; readonly within: string } {
  const parts = slice.split(".");
  const kind = OPERATION_KINDS.find((name) => name === parts.at(-1));
  return kind === undefined ? { within: slice } : { kind, within: parts.slice(0, -1).join(".") };
}

export interface SliceResult extends Span, Pick<Slice, "name" | "region"> {
  /** By name. Default: all. */
  readonly clients?: readonly string[];
}

/** The pattern of a name with a slice, `metric@slice`. */
export const SLICED_METRIC = "^[^@()]+@[^@()]+$";

export function splitSlice(name: string): { readonly metric: string; readonly slice?: string } {
  const at = name.indexOf("@");
  // A label, as in `lag(a@b).max`, may contain anything.
  return at < 0 || name.includes("(") ? { metric: name } : { metric: name.slice(0, at), slice: name.slice(at + 1) };
}

/** Whether a metric may be used with a slice. */
export const isSliceable = (metric: string): boolean =>
  /^(availability|operations\.(invoked|perSecond)|latency\.(p\d+|max|mean))$/.test(metric) ||
  Object.hasOwn(stalenessMetrics, withStatistic(metric, "p99")) ||
  latencyInfo(withStatistic(metric, "p99")) !== undefined;

/** What has been measured of one slice, or of the whole workload. */
export class SliceFigures {
  readonly slice: Slice;
  invoked = 0;
  completed = 0;
  /** Operations that were pending at the end of the run, and completed afterwards. */
  completedLate = 0;
  /** Operations that were pending at the end without having hung. Availability ignores them. */
  inFlight = 0;
  /** The completed operations that a fault blocked until its end. They count against availability. */
  blocked = 0;
  /** The operations that completed within the slice's window, whenever they were invoked. */
  served = 0;
  /** The operations that were pending when the slice's period started. */
  inherited = 0;
  latency = new Latency();
  staleness = new Staleness();
  /** The log rows of the reads that `staleness` counts. Kept only for counters, whose staleness may be just a bound. */
  reads: number[] | undefined;
  firstFailure: MetricMoment | undefined;
  readonly #clients: ReadonlySet<number> | undefined;

  constructor(slice: Slice) {
    this.slice = slice;
    this.#clients = slice.clients && new Set(slice.clients);
  }

  /** Whether the operation has one of the slice's clients, and its kind. Its time is not tested. */
  selects(log: FateLog, row: number): boolean {
    const { kind } = this.slice;
    if (kind !== undefined && kindOf(log.names[row]!) !== kind) return false;
    return this.#clients?.has(log.clients[row]!) ?? true;
  }

  /**
   * Counts one operation. The log stores operations by column, and `row` is this one's index. `interrupted` has, by
   * id, the operations that were pending at the end of the run and whose later outcome is not known.
   */
  add(log: FateLog, row: number, nowNs: number, interrupted: ReadonlyMap<number, "hung" | "inFlight">): void {
    this.invoked += 1;
    const name = log.names[row]!;
    this.latency.invoke(name);
    const event = log.endEvents[row]!;
    const endNs = Math.min(nowNs, log.endsNs[row]!);
    if (log.isCompleted(row)) {
      if (log.late.has(row)) this.completedLate += 1;
      else this.completed += 1;
      this.latency.answer(name, log.latencyOf(row), event, endNs);
      // `lag` is how far a read was behind the latest write. Other operations have none.
      const lag = log.isFresh(row) ? FRESH : log.lags.get(row);
      if (lag !== undefined) this.staleness.add(lag, event, endNs);
      if (lag !== undefined) this.reads?.push(row);
    } else if (event >= 0) {
      if (event < (this.firstFailure?.event ?? Infinity)) this.firstFailure = { event, timeNs: endNs };
      const state = interrupted.get(log.ids[row]!);
      if (state === "inFlight") this.inFlight += 1;
      // Its true latency is unknown, but at least as long as it waited.
      if (state === "hung" || log.endings[row] === "unknown") {
        this.latency.abandon({ name, waitedNs: log.latencyOf(row), event: log.ids[row]!, timeNs: log.startsNs[row]! });
      }
    }
  }

  get availability(): number | null {
    return ratio(this.completed + this.completedLate - this.blocked, this.invoked - this.inFlight);
  }

  /**
   * Writes the slice's availability, throughput and latency into `values`, and any lower bounds into `bounds`.
   * `keptUp` means that every operation completed and no queue grew, so the throughput is the offered rate.
   */
  report(
    values: MetricValues,
    bounds: LowerBounds,
    { fromNs, untilNs }: Span,
    keptUp: boolean,
    percentiles?: readonly string[],
  ): void {
    values["availability"] = this.availability;
    const throughputCount =
      keptUp && (this.slice.between ?? this.slice.period) === undefined ? this.completed : this.served;
    values["operations.perSecond"] = ratio(throughputCount, (untilNs - fromNs) / 1e9);
    this.latency.report(values, bounds, percentiles);
  }

  sampleOf(metric: string): Sample | undefined {
    return metric.startsWith("latency.") ? this.latency.sampleOf(metric) : this.staleness.sampleOf(metric);
  }

  momentOf(metric: string): MetricMoment | undefined {
    if (metric.startsWith("latency.")) return this.latency.slowest(metric);
    if (metric.startsWith("staleness.")) return this.staleness.worst;
    return metric === "availability" ? this.firstFailure : undefined;
  }
}
