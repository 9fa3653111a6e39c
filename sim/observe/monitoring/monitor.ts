/**
 * Simulates a run's monitoring. It scrapes metrics during the run. At the end it evaluates the alerting rules, grades
 * the alerts against the outages that clients saw, and measures the SLO.
 *
 * Give `sinks` to the run. After it, call `baseline`, which repeats the run without faults, and pass that to `finish`.
 * `Recording` stores the scraped series that the rules read. `Impact` measures what clients saw: outages and bad
 * operations. A rule is *blind* if one of its selectors matches no series of the run.
 */
import { describeOutage } from "../../explain/alerts.ts";
import { formatInstant } from "../../explain/index.ts";
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import { assess, type MonitoredRun } from "../../metrics/alerts/assess.ts";
import type { MonitoringConfig } from "../../metrics/alerts/config.ts";
import { isMissed, type AlertGrades, type GradedOutage } from "../../metrics/alerts/grade.ts";
import { Impact } from "../../metrics/alerts/impact.ts";
import { alertValues, sloValues, type SloResult } from "../../metrics/alerts/metrics.ts";
import { selectorsIn } from "../../metrics/alerts/promql/ast.ts";
import { Recording } from "../../metrics/alerts/recording.ts";
import type { MetricMoment, MetricValues } from "../../metrics/index.ts";
import type { Outage } from "../../metrics/outages/outage.ts";
import type { LateEndings } from "../../metrics/pending.ts";
import { seriesKey } from "../../metrics/series/labels.ts";
import type { SeriesSource } from "../../metrics/series/scraper.ts";
import { ownOperationsOf } from "../../runtime/program.ts";
import type { FaultResult } from "../../result/result.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { TraceSink } from "../../trace/event.ts";
import { outsiders } from "../../world/endpoints.ts";
import { hasEffect } from "../../faults/kinds.ts";
import { stays } from "../../world/faults/index.ts";
import { withoutFaults } from "../../run/rerun.ts";
import type { Run } from "../../run/run.ts";
import type { Repeat } from "../../run/observer.ts";

/** Nanoseconds per millisecond. */
const MS = 1_000_000;
/** The least step limit of the baseline run. It needs a limit, because a livelock may never end without the faults. */
const MOST_RERUN_STEPS = 10_000_000;

export type Baseline = MonitoredRun["control"];

export function seriesSourceOf({ world, protocol, monitoring }: Scenario): SeriesSource {
  return {
    nodes: world.nodes,
    roles: world.roles,
    zones: world.zones,
    clients: outsiders(world),
    workloadClients: world.workload.clients,
    declared: protocol.metrics,
    refusals: protocol.refusals,
    ownOperations: ownOperationsOf(protocol),
    options: world.options,
    exporter: monitoring?.exporter,
    labels: monitoring?.labels,
  };
}

export interface Monitored {
  readonly result: { readonly alerts?: AlertGrades; readonly slo?: SloResult };
  readonly values: MetricValues;
  /** The same alert metrics, but also counting the outages during the warm-up. Undefined if there were none. */
  readonly withWarmup?: MetricValues | undefined;
  readonly remarks: readonly Remark[];
}

export class Monitor {
  readonly sinks: readonly TraceSink[];
  readonly #scenario: Scenario;
  readonly #config: MonitoringConfig;
  readonly #impact: Impact;
  readonly #warmupEndNs: () => number;
  readonly #recording: Recording;

  constructor(scenario: Scenario, config: MonitoringConfig, warmupEndNs: () => number) {
    this.#warmupEndNs = warmupEndNs;
    this.#scenario = scenario;
    this.#config = config;
    this.#impact = new Impact(seriesSourceOf(scenario), config, warmupEndNs);
    this.#recording = this.#newRecording();
    this.sinks = (config.rules ?? []).length === 0 ? [this.#impact] : [this.#impact, this.#recording.sink];
  }

  /** Takes the outcomes of the operations that were still pending when the run ended. */
  useLateEndings(endings: LateEndings): void {
    this.#impact.lateEndings = endings;
  }

  /** Call it once, when the run has ended. `outages` includes those of the warm-up. */
  finish(endNs: number, faults: readonly FaultResult[], outages: readonly Outage[], baseline: Baseline): Monitored {
    const slo = this.#slo(endNs);
    if (this.#config.rules === undefined) {
      return { result: { ...(slo && { slo }) }, values: slo ? sloValues(slo) : {}, remarks: [] };
    }

    const { from, until } = this.#scenario.world.workload;
    const { grades, errors } = assess({
      config: this.#config,
      source: seriesSourceOf(this.#scenario),
      endNs,
      workload: { fromNs: from, untilNs: until },
      faults: spansOf(faults, endNs),
      outages: this.#impact.outages(outages),
      recording: this.#recording,
      control: baseline,
    });

    // The grading above included the warm-up's outages, so that an alert on one is no false alarm. They need no
    // alert, though, so they are removed now.
    const earliestEndNs = this.#warmupEndNs() + this.#config.minOutageNs;
    const isGraded = (outage: GradedOutage): boolean => outage.untilNs >= earliestEndNs;
    const alerts = { ...grades, outages: grades.outages.filter(isGraded) };

    const failures = [...errors].map(([{ name }, { timeMs, message }]) =>
      remark("alerts.rule", name, `the rule ${name} failed, first at ${formatInstant(timeMs * MS)}: ${message}`),
    );
    return {
      result: { alerts, ...(slo && { slo }) },
      values: { ...alertValues(alerts), ...(slo && sloValues(slo)) },
      withWarmup: alerts.outages.length < grades.outages.length ? alertValues(grades) : undefined,
      remarks: [...failures, ...this.#unmatched(alerts)],
    };
  }

  #newRecording(): Recording {
    const { rules = [], scrapeIntervalNs } = this.#config;
    const selectors = rules.flatMap(({ expr }) => selectorsIn(expr));
    return new Recording(seriesSourceOf(this.#scenario), scrapeIntervalNs, selectors);
  }

  /** The same run without faults shows what is normal, and which alerts fire anyway. */
  baseline(run: Run, repeat: Repeat): Baseline {
    if (!this.#config.rules?.length) return undefined;

    const { stop: _, ...scenario } = this.#scenario;
    const recording = this.#newRecording();
    const unchecked = { expect: [], promised: [], sometimes: undefined, invariants: "off" } as const;
    const monitoring = { ...this.#config, rules: [], skipped: [] };
    const faultFree = { ...withoutFaults(scenario), ...unchecked, monitoring, warmupNs: undefined };

    const steps = Math.max(MOST_RERUN_STEPS, 4 * run.events);
    const { result } = repeat(faultFree, { sinks: [recording.sink] }, (rerun) => rerun.advance(steps, run.world.now));
    return { recording, outages: result.alerts?.outages ?? [] };
  }

  /** Warns about the first selector of a blind rule whose metric exists, but with other labels than it asks for. */
  #unmatched({ blind = [] }: AlertGrades): Remark[] {
    const warnings = blind.flatMap(({ name, lacks }) =>
      lacks.flatMap((selectorText) => {
        // `up{job="x"}` becomes `up`.
        const metric = selectorText.replace(/\{.*/s, "");
        const [example] = this.#recording.scraped.get(metric)?.values() ?? [];
        if (example === undefined) return [];
        const text = `no series of ${metric} has the labels that the rule ${name} selects; they look like ${seriesKey(example)}, and monitoring.labels can set a target's labels`;
        return remark("alerts.rule", metric, text);
      }),
    );
    return warnings.slice(0, 1);
  }

  #slo(endNs: number): SloResult | undefined {
    if (this.#config.slo === undefined) return undefined;

    const { objective, windowNs, latencyNs } = this.#config.slo;
    const { from, until } = this.#scenario.world.workload;
    const { total: operations, bad } = this.#impact;
    const measuredNs = Math.max(0, Math.min(endNs, until) - from - (this.#scenario.warmupNs ?? 0));
    return { objective, windowNs, ...(latencyNs !== undefined && { latencyNs }), measuredNs, operations, bad };
  }
}

/** The first outage that a metric counts. */
export function alertMoment(metric: string, grades: AlertGrades | undefined): MetricMoment | undefined {
  const wantsMissed = metric.startsWith("alerts.missed");
  if (!wantsMissed && metric !== "alerts.outages") return undefined;

  const first = grades?.outages.find((outage) => !wantsMissed || isMissed(outage));
  if (first === undefined) return undefined;
  return {
    event: first.event,
    timeNs: first.fromNs,
    note: `At ${formatInstant(first.fromNs)}, an ${describeOutage(first)}.`,
  };
}

/** The periods of the faults that may need an alert. Repairs and operators' commands need none. */
function spansOf(faults: readonly FaultResult[], endNs: number): MonitoredRun["faults"] {
  return faults.flatMap(({ did, fault: kind, command, fromNs, untilNs }, fault) => {
    const lastNs = untilNs ?? fromNs;
    const isInstant = lastNs === fromNs;
    const isRepair = kind === "heal" || kind === "join" || (kind === "restart" && isInstant);
    // `did` is false for a fault that had no effect.
    if (!did || command !== undefined || isRepair) return [];

    return {
      fault,
      fromNs,
      // An instant fault whose effect stays, such as a clock jump, may cause an alert at any later time.
      untilNs: stays(kind) && isInstant ? endNs : lastNs,
      affectsDisk: kind.startsWith("disk") || hasEffect(kind, "diskFailure", "diskDamage"),
    };
  });
}
