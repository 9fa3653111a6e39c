/** A run's monitoring: it scrapes while the run goes on, then evaluates the rules and grades the alerts. */
import { describeOutage } from "../explain/alerts.ts";
import { formatInstant } from "../explain/index.ts";
import type { MonitoringConfig } from "../metrics/alerts/config.ts";
import { grade, type AlertGrades, type FaultSpan } from "../metrics/alerts/grade.ts";
import { Impact } from "../metrics/alerts/impact.ts";
import { alertValues, sloValues, type SloResult } from "../metrics/alerts/metrics.ts";
import { selectorsIn, type Selector } from "../metrics/alerts/promql/ast.ts";
import { evaluateRules, type Rule } from "../metrics/alerts/rules.ts";
import type { MetricMoment, MetricValues } from "../metrics/index.ts";
import type { Outage } from "../metrics/outages/outage.ts";
import { NAME, seriesKey, type Labels } from "../metrics/series/labels.ts";
import { Scraper, type SeriesSource } from "../metrics/series/scraper.ts";
import { SeriesStore, type Sample } from "../metrics/series/store.ts";
import type { Instrument } from "../metrics/series/target.ts";
import { ownOperationsOf } from "../runtime/program.ts";
import type { FaultResult } from "../scenario/outcome/result.ts";
import type { Scenario } from "../scenario/scenario.ts";
import type { TraceSink } from "../trace/event.ts";
import { outsiders } from "../world/endpoints.ts";
import { stays } from "../world/faults/index.ts";

const MS = 1_000_000;

export function seriesSourceOf({ world, protocol }: Scenario): SeriesSource {
  return {
    nodes: world.nodes,
    roles: world.roles,
    zones: world.zones,
    clients: outsiders(world),
    workloadClients: world.workload.clients,
    declared: protocol.metrics,
    refusals: protocol.refusals,
    ownOperations: ownOperationsOf(protocol),
  };
}

export interface Monitored {
  readonly result: { readonly alerts?: AlertGrades; readonly slo?: SloResult };
  readonly values: MetricValues;
  readonly warnings: readonly string[];
}

export class Monitor {
  readonly sinks: readonly TraceSink[];
  readonly #scenario: Scenario;
  readonly #config: MonitoringConfig;
  readonly #impact: Impact;
  readonly #store: SeriesStore;
  readonly #selectors: readonly Selector[];
  /** By instrument: the positions of the series that some rule selects. Only those are stored. */
  readonly #selected = new WeakMap<Instrument, readonly number[]>();
  /** By metric: one of its series, as an example for a selector that matches none. */
  readonly #examples = new Map<string, Labels>();

  constructor(scenario: Scenario, config: MonitoringConfig) {
    const source = seriesSourceOf(scenario);
    this.#scenario = scenario;
    this.#config = config;
    this.#store = new SeriesStore(config.scrapeIntervalNs / MS);
    this.#impact = new Impact(source, config);
    this.#selectors = (config.rules ?? []).flatMap(({ expr }) => selectorsIn(expr));
    const scraper = new Scraper(source, config.scrapeIntervalNs, (timeNs, instruments) =>
      this.#store.write(this, timeNs / MS, this.#samples(instruments)),
    );
    this.sinks = this.#selectors.length === 0 ? [this.#impact] : [this.#impact, scraper];
  }

  /** Call it once, when the run has ended. */
  finish(endNs: number, faults: readonly FaultResult[], outages: readonly Outage[]): Monitored {
    const { rules, scrapeIntervalNs, minOutageNs } = this.#config;
    const slo = this.#slo(endNs);
    if (rules === undefined)
      return { result: { ...(slo && { slo }) }, values: slo ? sloValues(slo) : {}, warnings: [] };
    const { episodes, errors } = evaluateRules(rules, this.#store, Math.floor(endNs / MS));
    const alerts: AlertGrades = {
      scrapeIntervalNs,
      minOutageNs,
      rules: [...new Set(rules.filter(({ type }) => type === "alert").map(({ name }) => name))],
      ...grade(episodes, this.#impact.outages(outages), spansOf(faults, endNs), scrapeIntervalNs),
    };
    const failures = [...errors].map(
      ([{ name }, { timeMs, message }]) =>
        `the rule ${name} failed, first at ${formatInstant(timeMs * MS)}: ${message}`,
    );
    return {
      result: { alerts, ...(slo && { slo }) },
      values: { ...alertValues(alerts), ...(slo && sloValues(slo)) },
      warnings: [...failures, ...rules.flatMap((rule) => this.#unmatched(rule))],
    };
  }

  *#samples(instruments: readonly Instrument[]): Iterable<Sample> {
    for (const instrument of instruments) {
      const { series, values } = instrument;
      if (!this.#selected.has(instrument)) {
        for (const labels of series) this.#examples.set(labels.get(NAME) ?? "", labels);
        const isSelected = (at: number): boolean => this.#selectors.some((selector) => selects(selector, series[at]!));
        this.#selected.set(instrument, [...series.keys()].filter(isSelected));
      }
      for (const at of this.#selected.get(instrument) ?? []) yield { labels: series[at]!, value: values[at]! };
    }
  }

  /** A warning for a selector whose metric exists, but never with its labels. Such a rule is silently blind. */
  #unmatched({ name, expr }: Rule): string[] {
    const blind = selectorsIn(expr).find(
      (selector) =>
        this.#examples.has(selector.name ?? "") &&
        ![...this.#store.series(selector.name)].some(({ labels }) => selects(selector, labels)),
    );
    if (blind === undefined) return [];
    const example = seriesKey(this.#examples.get(blind.name ?? "") as Labels);
    return [`no series of ${blind.name} has the labels that the rule ${name} selects; they look like ${example}`];
  }

  #slo(endNs: number): SloResult | undefined {
    if (this.#config.slo === undefined) return undefined;
    const { objective, windowNs, latencyNs } = this.#config.slo;
    const { from, until } = this.#scenario.world.workload;
    const { total: operations, bad } = this.#impact;
    const measuredNs = Math.max(0, Math.min(endNs, until) - from);
    return { objective, windowNs, ...(latencyNs !== undefined && { latencyNs }), measuredNs, operations, bad };
  }
}

/** The first outage that a metric counts. */
export function alertMoment(metric: string, grades: AlertGrades | undefined): MetricMoment | undefined {
  const isMissed = metric.startsWith("alerts.missed");
  if (!isMissed && metric !== "alerts.outages") return undefined;
  const first = grades?.outages.find(({ detection }) => !isMissed || detection === null);
  if (first === undefined) return undefined;
  return {
    event: first.event,
    timeNs: first.fromNs,
    note: `At ${formatInstant(first.fromNs)}, an ${describeOutage(first)}.`,
  };
}

const selects = ({ matchers }: Selector, labels: Labels): boolean =>
  matchers.every(({ label, matches }) => matches(labels.get(label) ?? ""));

/** Repairs and operators' commands need no alert. */
function spansOf(faults: readonly FaultResult[], endNs: number): FaultSpan[] {
  return faults.flatMap(({ did, fault: kind, command, fromNs, untilNs }, fault) =>
    !did ||
    command !== undefined ||
    kind === "heal" ||
    kind === "join" ||
    (kind === "restart" && (untilNs ?? fromNs) === fromNs)
      ? []
      : [{ fault, fromNs, untilNs: untilNs ?? (stays(kind) ? endNs : fromNs) }],
  );
}
