/** What a scenario says about its monitoring. */
import type { Rule, SkippedRule } from "./rules.ts";

export interface Slo {
  /** The share of operations that must be good. */
  readonly objective: number;
  readonly windowNs: number;
  /** A slower operation is bad, even if it succeeds. */
  readonly latencyNs?: number | undefined;
  /** Users are also affected while one of the protocol's metrics, such as a queue's age, exceeds a limit. */
  readonly freshness?: { readonly metric: string; readonly withinNs: number } | undefined;
}

export interface MonitoringConfig {
  readonly scrapeIntervalNs: number;
  /** A shorter disruption is not an outage, and needs no alert. */
  readonly minOutageNs: number;
  /** A second in which at least this share of operations is bad is a disruption. */
  readonly minErrorRatio: number;
  /** Undefined if the scenario has no `alerts`. */
  readonly rules?: readonly Rule[] | undefined;
  readonly skipped?: readonly SkippedRule[] | undefined;
  /** The real exporter whose series the run exposes, and labels for its targets. */
  readonly exporter?: string | undefined;
  readonly labels?: { readonly [name: string]: string } | undefined;
  /** What ranges and offsets find before the run. The default is `steady`. */
  readonly before?: "steady" | "empty" | undefined;
  readonly slo?: Slo | undefined;
}

export const DEFAULT_SCRAPE_INTERVAL_NS = 1_000_000_000;
