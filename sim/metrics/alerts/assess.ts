/**
 * Evaluates the alerting rules on a run and on its control, which is the same run without faults, and grades the alerts.
 *
 * A rule is *blind* if it reads series that the run lacks. It cannot fire, so an outage that it might have caught in
 * production is graded as unknown, and not as missed.
 *
 * A `Recording` has the series that were scraped during one run. An *episode* is one period in which an alert was
 * active.
 */
import { minOf } from "../../data/sum.ts";
import { exporters } from "../series/exporters/index.ts";
import type { SeriesSource } from "../series/scraper.ts";
import { baselinesOf, extendBack, healthyPeriod, type Period } from "../series/steady.ts";
import { blindRules } from "./blind.ts";
import type { MonitoringConfig } from "./config.ts";
import { overlaps, type Span } from "./credit.ts";
import { grade, type AlertGrades, type BlindRule, type FaultSpan } from "./grade.ts";
import type { Disruption } from "./impact.ts";
import { lackingIn } from "./lacking.ts";
import { operandsOf, type Expr } from "./promql/ast.ts";
import { recoveryTest } from "./recovery.ts";
import type { Recording } from "./recording.ts";
import { evaluateRules, recordPast, type Evaluation, type Rule } from "./rules.ts";
import { timingsOf, type Timing } from "./timing.ts";

export interface MonitoredRun {
  readonly config: MonitoringConfig;
  readonly source: SeriesSource;
  readonly endNs: number;
  readonly workload: Span;
  readonly faults: readonly (FaultSpan & { readonly affectsDisk: boolean })[];
  readonly outages: readonly Disruption[];
  readonly recording: Recording;
  /** The same scenario and seed without faults. Undefined if the run has none, or cannot be repeated. */
  readonly control: { readonly recording: Recording; readonly outages: readonly Span[] } | undefined;
}

const MS = 1_000_000;

/** Returns the grades of the alerts, and the errors of the rules that could not be evaluated. */
export function assess(run: MonitoredRun): { grades: AlertGrades; errors: Evaluation["errors"] } {
  const { config, source, recording, control, faults, outages } = run;
  const { rules = [], skipped = [], scrapeIntervalNs, minOutageNs } = config;
  const recordings = [recording, ...(control === undefined ? [] : [control.recording])];
  const missingSeriesByRule = blindRules(rules, lackingIn(source, recordings));
  const runnable = rules.filter((rule) => !missingSeriesByRule.has(rule));

  // `before` says what precedes the run. Unless it is "empty", the series get a past of steady, healthy samples.
  const isSteady = config.before !== "empty" && addSteadyPast(run, recordings, runnable);
  const [ofRun, ofControl] = recordings.map(({ store }) => evaluateRules(runnable, store, Math.floor(run.endNs / MS)));

  const timingOf = timingsOf(rules, scrapeIntervalNs / MS);
  const unusable = unusableRules(config, missingSeriesByRule, timingOf);
  const alerting = runnable.filter(({ type }) => type === "alert");

  const grades: AlertGrades = {
    scrapeIntervalNs,
    minOutageNs,
    rules: [...new Set([...rules, ...skipped].filter(({ type }) => type === "alert").map(({ name }) => name))],
    canFire: alerting.length,
    blind: unusable.map(({ rule }) => rule),
    ...(runnable.some(({ expr }) => looksBack(expr)) && { before: isSteady ? "steady" : "empty" }),
    ...grade({
      episodes: ofRun!.episodes,
      outages,
      faults,
      control: control && { episodes: ofControl!.episodes, outages: control.outages },
      timingOf,
      needsRecovery: recoveryTest(recording.store, runnable, Math.floor(run.endNs / MS)),
      mightCatch: (outage) => [
        ...new Set(unusable.filter((rule) => mightCatch(rule, outage, run)).map(({ rule }) => rule.name)),
      ],
    }),
  };
  return { grades, errors: ofRun!.errors };
}

/** Whether the expression reads earlier samples, through a range, an offset or a subquery. */
function looksBack(expr: Expr): boolean {
  if (expr.kind === "subquery") return true;
  if (expr.kind === "selector") return expr.rangeMs !== undefined || expr.offsetMs > 0;
  return operandsOf(expr).some(looksBack);
}

const periodOf = ({ fromNs, untilNs }: Span): Period => ({ fromMs: fromNs / MS, untilMs: untilNs / MS });

/**
 * Extends every series to before the run, at the level or rate of a healthy period, so that long ranges find samples.
 * False if there is no healthy period to measure.
 */
function addSteadyPast(run: MonitoredRun, recordings: readonly Recording[], rules: readonly Rule[]): boolean {
  // The healthy period comes from the control if there is one, and otherwise from before the run's first fault.
  const { recording, outages } = run.control ?? run;
  const { intervalMs } = recording.store;
  const firstFaultNs = minOf(run.faults, ({ fromNs }) => fromNs);
  const untilNs = Math.min(run.workload.untilNs, run.endNs, run.control === undefined ? firstFaultNs : Infinity);
  const period = healthyPeriod(periodOf({ ...run.workload, untilNs }), outages.map(periodOf), intervalMs);
  if (period === undefined) return false;

  const baselines = baselinesOf(recording.store, period, (labels) => recording.isCounter(labels));
  for (const { store } of recordings) {
    // The past normally replaces the scrape at time 0. It ends one interval earlier if a fault starts at that time.
    extendBack(store, baselines, firstFaultNs === 0 ? -intervalMs : 0);
    // The series that recording rules compute get their past from the scraped ones.
    recordPast(rules, store);
  }
  return true;
}

/** An alerting rule that cannot fire here: it is blind, or uses PromQL that is not supported. */
interface UnusableRule {
  readonly rule: BlindRule;
  /**
   * An outage must last this long to satisfy its `for`, less the time for which the rule's ranges remember a change.
   */
  readonly needsNs: number;
  readonly isAboutStorage: boolean;
}

function unusableRules(
  { skipped = [], exporter = "" }: MonitoringConfig,
  blind: ReadonlyMap<Rule, readonly string[]>,
  timingOf: (rule: Rule) => Timing,
): UnusableRule[] {
  // A `lack` is the text of a selector that found no series. `{__name__=~"disk.*"}` is tested without its prefix.
  const isStorage = (lack: string): boolean =>
    exporters[exporter]?.storage.test(lack.replace(/^\{__name__=~"/, "")) === true;
  return [
    ...[...blind].map(([rule, lacks]) => ({
      rule: { name: rule.name, lacks },
      needsNs: (rule.forMs - timingOf(rule).memoryMs) * MS,
      isAboutStorage: lacks.some(isStorage),
    })),
    ...skipped
      .filter(({ type }) => type === "alert")
      .map(({ name, reason }) => ({
        rule: { name, lacks: [], unsupported: reason },
        needsNs: 0,
        isAboutStorage: false,
      })),
  ];
}

/**
 * Whether an unusable rule might have fired for this outage in production. It might if the outage, or a fault that
 * overlaps it, lasted long enough for the rule. A rule about storage also needs a fault that affects a disk.
 */
function mightCatch({ needsNs, isAboutStorage }: UnusableRule, outage: Span, run: MonitoredRun): boolean {
  const faults = run.faults.filter((fault) => overlaps(fault, outage));
  if (isAboutStorage && !faults.some(({ affectsDisk }) => affectsDisk)) return false;
  return [outage, ...faults].some(({ fromNs, untilNs }) => untilNs - fromNs >= needsNs);
}
