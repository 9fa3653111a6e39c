/** Evaluates alerting and recording rules over scraped samples, as Prometheus's rule manager does. */
import { getOrAdd } from "../../data/maps.ts";
import { labelsOf, NAME, seriesKey, withLabels, withoutName, type Labels } from "../series/labels.ts";
import type { Sample, SeriesStore } from "../series/store.ts";
import { EvaluationError, selectorsIn, type Expr } from "./promql/ast.ts";
import { query, requireDistinct } from "./promql/evaluate.ts";
import { derivePast } from "./promql/samples.ts";
import { expandLabel, expandSummary } from "./templates.ts";

export interface Rule {
  readonly type: "alert" | "record";
  readonly name: string;
  readonly expr: Expr;
  /** How often it is evaluated. */
  readonly intervalMs: number;
  /** It queries the data of this much earlier. */
  readonly queryOffsetMs: number;
  /** An evaluation that gives more alerts or series fails. 0 is no limit. */
  readonly limit: number;
  readonly forMs: number;
  readonly keepFiringForMs: number;
  readonly labels: { readonly [name: string]: string };
  /** The `summary` annotation. */
  readonly summary?: string | undefined;
}

/** A rule of a rule file that uses PromQL or a template which we do not support. */
export interface SkippedRule extends Omit<Rule, "expr"> {
  readonly reason: string;
}

/** One alert, from the evaluation at which its expression first returned it until it is resolved. */
export interface Episode {
  readonly rule: Rule;
  readonly labels: Labels;
  readonly pendingMs: number;
  /** Null if it never got past `for`. */
  firedMs: number | null;
  /** Null if it was still active at the last evaluation. */
  resolvedMs: number | null;
  summary?: string | undefined;
}

export interface Evaluation {
  /** In the order in which they became pending. */
  readonly episodes: readonly Episode[];
  /** The first error of each rule that had one. */
  readonly errors: ReadonlyMap<Rule, { readonly timeMs: number; readonly message: string }>;
}

/** Evaluates each rule at every multiple of its interval up to `endMs`. Rules that are due together run in order. */
export function evaluateRules(rules: readonly Rule[], store: SeriesStore, endMs: number): Evaluation {
  const episodes: Episode[] = [];
  const errors = new Map<Rule, { timeMs: number; message: string }>();
  const states = rules.map((rule) => new AlertState(rule, episodes));
  const intervals = [...new Set(rules.map(({ intervalMs }) => intervalMs))];
  const after = (timeMs: number): number => Math.min(...intervals.map((ms) => timeMs - (timeMs % ms) + ms));
  for (let timeMs = 0; timeMs <= endMs; timeMs = after(timeMs)) {
    for (const [at, rule] of rules.entries()) {
      if (timeMs % rule.intervalMs !== 0) continue;
      try {
        const queriedMs = timeMs - rule.queryOffsetMs;
        const result = query(rule.expr, store, queriedMs);
        if (rule.limit > 0 && result.length > rule.limit) {
          states[at]!.clear(timeMs);
          throw new EvaluationError(`its ${result.length} series exceed the group's limit of ${rule.limit}`);
        }
        store.write(
          rule,
          queriedMs,
          rule.type === "record" ? recorded(rule, result) : states[at]!.update(result, timeMs),
        );
      } catch (error) {
        if (!(error instanceof EvaluationError)) throw error;
        if (!errors.has(rule)) errors.set(rule, { timeMs, message: error.message });
      }
    }
  }
  return { episodes, errors };
}

/** Gives recorded series a past. Call it once the scraped series have theirs. */
export function recordPast(rules: readonly Rule[], store: SeriesStore): void {
  const recording = rules.filter(({ type }) => type === "record");
  for (const rule of inDependencyOrder(recording)) {
    const resultAt = (timeMs: number): readonly Sample[] => recorded(rule, query(rule.expr, store, timeMs));
    try {
      derivePast(store, resultAt, -rule.queryOffsetMs - rule.intervalMs, rule.intervalMs);
    } catch (error) {
      // The rule fails in the run too, and that is reported.
      if (!(error instanceof EvaluationError)) throw error;
    }
  }
}

function inDependencyOrder(rules: readonly Rule[]): Rule[] {
  const [seen, ordered] = [new Set<Rule>(), [] as Rule[]];
  const visit = (rule: Rule): void => {
    if (seen.has(rule)) return;
    seen.add(rule);
    const inputs = new Set(selectorsIn(rule.expr).map(({ name }) => name));
    for (const other of rules) if (inputs.has(other.name)) visit(other);
    ordered.push(rule);
  };
  for (const rule of rules) visit(rule);
  return ordered;
}

function recorded({ name, labels: extra }: Rule, result: readonly Sample[]): readonly Sample[] {
  return requireDistinct(
    result.map(({ labels, value }) => ({ labels: withLabels(labels, { ...extra, [NAME]: name }), value })),
  );
}

/** The pending and firing alerts of one rule. */
class AlertState {
  readonly #rule: Rule;
  readonly #episodes: Episode[];
  readonly #active = new Map<string, Episode>();
  /** Since when the expression has not returned an alert that `keep_firing_for` keeps firing. */
  readonly #missingSinceMs = new Map<string, number>();

  constructor(rule: Rule, episodes: Episode[]) {
    this.#rule = rule;
    this.#episodes = episodes;
  }

  /** Returns the samples of the series `ALERTS`. */
  update(result: readonly Sample[], timeMs: number): Sample[] {
    const rule = this.#rule;
    const alerts = result.map((sample) => ({ labels: this.#labelsOf(sample), value: sample.value, sample }));
    requireDistinct(alerts);
    const present = new Map(alerts.map((alert) => [seriesKey(alert.labels), alert]));
    for (const [key, episode] of this.#active) if (!present.has(key)) this.#resolve(key, episode, timeMs);
    for (const [key, { labels, sample }] of present) {
      const episode = this.#active.get(key) ?? { rule, labels, pendingMs: timeMs, firedMs: null, resolvedMs: null };
      if (!this.#active.has(key)) this.#episodes.push(episode);
      this.#active.set(key, episode);
      this.#missingSinceMs.delete(key);
      if (episode.firedMs !== null || timeMs - episode.pendingMs < rule.forMs) continue;
      episode.firedMs = timeMs;
      episode.summary = rule.summary && expandSummary(rule.summary, sample);
    }
    return [...this.#active.values()].map(({ labels, firedMs }) => ({
      labels: withLabels(labels, {
        [NAME]: "ALERTS",
        alertname: rule.name,
        alertstate: firedMs === null ? "pending" : "firing",
      }),
      value: 1,
    }));
  }

  clear(timeMs: number): void {
    for (const episode of this.#active.values()) episode.resolvedMs = timeMs;
    this.#active.clear();
    this.#missingSinceMs.clear();
  }

  #labelsOf(sample: Sample): Labels {
    const extra = Object.entries(this.#rule.labels).map(([name, value]) => [name, expandLabel(value, sample)] as const);
    return labelsOf([...withoutName(sample.labels), ...extra, ["alertname", ""]]);
  }

  #resolve(key: string, episode: Episode, timeMs: number): void {
    const sinceMs = getOrAdd(this.#missingSinceMs, key, () => timeMs);
    if (episode.firedMs !== null && timeMs - sinceMs < this.#rule.keepFiringForMs) return;
    episode.resolvedMs = timeMs;
    this.#active.delete(key);
    this.#missingSinceMs.delete(key);
  }
}
