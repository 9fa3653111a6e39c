/** How a run turned out, as the page shows it: its checks, its metrics, and the question or outage that it is about. */
import { formatMetric } from "../../../sim/text/units.ts";
import type { ShownUnit } from "../../../sim/metrics/index.ts";

/**
 * In order of urgency. `harm`: the scenario expects a violation or a loss, and it occurred. `absent`: the scenario
 * expects one, and it did not occur.
 */
export const statuses = ["fail", "harm", "unknown", "absent", "pass"] as const;
export type Status = (typeof statuses)[number];

/** The result of one expectation. */
export interface Check {
  readonly name: string;
  readonly status: Status;
  readonly detail: string;
  /** The same without saying that it was expected. */
  readonly finding: string;
  /** With a metric's limit, such as `<=`. */
  readonly comparison?: string | undefined;
  /** The event that shows the violation. */
  readonly event: number | undefined;
  /** When it was violated. */
  readonly atNs?: number | undefined;
}

export interface Measurement {
  readonly value: number | null;
  readonly unit: ShownUnit;
  /** The true value may be higher, because something had not finished. */
  readonly isLowerBound?: true;
  /** Undefined if neither direction is known to be better. */
  readonly better: "lower" | "higher" | undefined;
}

export interface QuestionShown {
  readonly asks: string;
  readonly answer: string;
  /** The settings that change the answer, such as `options.lease: 5s`. Empty if there are none. */
  readonly change: string;
}

export interface OutageShown {
  readonly date: string;
  readonly source: string;
  readonly note: string | undefined;
  /** The figures of the public report, formatted, by metric. */
  readonly reported: { readonly [metric: string]: string };
  /** By metric: the setting that was tuned to match the reported figure. */
  readonly fitted: { readonly [metric: string]: string };
  /** How the model differs from the real event. */
  readonly differences: string | undefined;
  /** The settings that fix it. */
  readonly change: string;
}

export interface RunOutcome {
  readonly checks: readonly Check[];
  readonly metrics: { readonly [name: string]: Measurement };
  /** The busiest CPU, disk and link, if the scenario limits them. */
  readonly bottleneck?: string | undefined;
  readonly question?: QuestionShown | undefined;
  readonly outage?: OutageShown | undefined;
}

/** The run with a question's change or an outage's fix. */
export interface FixedOutcome extends RunOutcome {
  readonly answer: string | undefined;
}

export const NO_OUTCOME: RunOutcome = { checks: [], metrics: {} };

/** Undefined if the name is not a metric of the run. */
export function measurementOf({ metrics }: RunOutcome, name: string): Measurement | undefined {
  return Object.hasOwn(metrics, name) ? metrics[name] : undefined;
}

export function metricText(outcome: RunOutcome, name: string): string {
  const { value = null, unit = "number", isLowerBound } = measurementOf(outcome, name) ?? {};
  return `${isLowerBound && value !== null ? "≥ " : ""}${formatMetric(value, unit)}`;
}

/** A metric that only has the value that the scenario describes, such as `alerts.fired: "== 0"`. That is no good news. */
export function isNeutral(outcome: RunOutcome, { name, status, comparison = "<" }: Check): boolean {
  const measurement = measurementOf(outcome, name);
  return status === "pass" && measurement !== undefined && measurement.better === undefined && comparison[0] !== "<";
}

/** Undefined if nothing was checked. */
export function worstStatus({ checks }: RunOutcome): Status | undefined {
  return statuses.find((status) => checks.some((check) => check.status === status));
}
