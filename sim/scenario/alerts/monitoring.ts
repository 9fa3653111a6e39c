/**
 * Reads a scenario's Prometheus alerting rules (`alerts`), their settings (`monitoring`) and its `slo`. An invalid
 * setting is an error. A valid rule that cannot work in this run gets only a warning: it is unsupported, uses an
 * unknown metric, or needs more time or samples than the run has.
 */
import type { MonitoringConfig, Slo } from "../../metrics/alerts/config.ts";
import { selectorsIn } from "../../metrics/alerts/promql/ast.ts";
import type { Rule, SkippedRule } from "../../metrics/alerts/rules.ts";
import { exporters } from "../../metrics/series/exporters/index.ts";
import { allFamilies, sampleNames } from "../../metrics/series/families.ts";
import type { AnyProtocol } from "../../protocol.ts";
import type { ScenarioFile } from "../file.ts";
import { monitoringDefaults } from "../format/alerts.ts";
import { didYouMean, misspelt, oneOf } from "../reading/diagnostics.ts";
import type { Reader } from "../reading/reader.ts";
import { formatDuration, quote } from "../values/quantities.ts";
import { checkExporter, suggestExporter } from "./exporter.ts";
import { readDuration, readRules, readTexts } from "./rules.ts";

/** Nanoseconds in a millisecond. */
const MS = 1_000_000;
const DEFAULT_WINDOW_MS = 30 * 86_400_000;
/** A limit, because every scrape's samples that some rule selects stay in memory. */
const MAX_SCRAPES = 100_000;
const MAX_NAMED = 3;

/** Undefined if the scenario has none of the three keys, so that the run does no extra work. */
export function readMonitoring(
  file: ScenarioFile,
  protocol: AnyProtocol,
  reader: Reader,
): MonitoringConfig | undefined {
  if (["alerts", "monitoring", "slo"].every((key) => reader.at(key) === undefined)) return undefined;

  const scrapeIntervalNs = file.monitoring?.scrapeInterval ?? monitoringDefaults.scrapeInterval;
  const intervalSpot = reader.spotOf("monitoring.scrapeInterval", "alerts");
  if (scrapeIntervalNs % MS !== 0) {
    reader.report(intervalSpot, "the scrape interval must be a whole number of milliseconds");
  }

  const parsed = withoutIgnored(readRules(reader, scrapeIntervalNs / MS), file, reader);
  // A usable rule has an `expr`. An unsupported one is skipped, and has a `reason` instead.
  const rules = parsed?.filter((rule) => "expr" in rule);
  const skipped = parsed?.filter((rule) => "reason" in rule) ?? [];

  const { exporter, before } = file.monitoring ?? {};
  checkExporter(exporter, protocol, file, reader);

  const durationNs = file.duration ?? 0;
  const shortestNs = Math.min(scrapeIntervalNs, ...(rules ?? []).map(({ intervalMs }) => intervalMs * MS));
  if (rules !== undefined && durationNs / shortestNs > MAX_SCRAPES) {
    reader.report(
      intervalSpot,
      `an interval of ${formatDuration(shortestNs)} needs more than the limit of ${MAX_SCRAPES} scrapes or evaluations`,
      `use at least ${formatDuration(Math.ceil(durationNs / MAX_SCRAPES / MS) * MS)}`,
    );
  }

  if (rules !== undefined) {
    reader.warnings.push(
      ...skippedRuleWarnings(skipped),
      ...unknownMetricWarnings(rules, skipped, protocol, exporter),
      ...timingWarnings(rules, scrapeIntervalNs, durationNs),
    );
  }

  return {
    scrapeIntervalNs,
    minOutageNs: file.monitoring?.minOutage ?? monitoringDefaults.minOutage,
    minErrorRatio: file.monitoring?.minErrorRatio ?? monitoringDefaults.minErrorRatio,
    rules,
    skipped,
    exporter,
    labels: readTexts(reader, "monitoring.labels"),
    before,
    slo: readSlo(file, reader),
  };
}

/** Removes the rules that `monitoring.ignore` lists, and reports listed names that match no rule. */
function withoutIgnored<Named extends { readonly name: string }>(
  rules: readonly Named[] | undefined,
  { monitoring }: ScenarioFile,
  reader: Reader,
): Named[] | undefined {
  const ignored = monitoring?.ignore ?? [];
  const names = rules?.map(({ name }) => name) ?? [];
  for (const [at, name] of ignored.entries()) {
    if (name !== undefined && !names.includes(name)) {
      reader.report(
        reader.spotOf(`monitoring.ignore.${at}`, "monitoring.ignore"),
        misspelt(`there is no rule ${quote(name)}`, name, names),
      );
    }
  }

  return rules?.filter(({ name }) => !ignored.includes(name));
}

/** One warning for each reason. */
function skippedRuleWarnings(skipped: readonly SkippedRule[]): string[] {
  const reasons = new Set(skipped.map(({ reason }) => reason));
  return [...reasons].map((reason) => {
    const names = [...new Set(skipped.filter((rule) => rule.reason === reason).map(({ name }) => name))];
    return `skipped ${names.length === 1 ? "the rule" : "the rules"} ${oneOf(names, "and")}: ${reason}`;
  });
}

function readSlo({ slo }: ScenarioFile, reader: Reader): Slo | undefined {
  if (slo?.objective === undefined) return undefined;
  if (slo.objective === 1) {
    reader.report(reader.spotOf("slo.objective"), "an objective of 100% leaves no error budget", "for example: 99.9%");
  }
  const windowMs = readDuration(reader, "slo.window") ?? DEFAULT_WINDOW_MS;
  if (windowMs === 0) reader.report(reader.spotOf("slo.window"), "this must be greater than 0");

  const { metric, within } = slo.freshness ?? {};
  const freshness = metric === undefined || within === undefined ? undefined : { metric, withinNs: within };
  return { objective: slo.objective, windowNs: windowMs * MS, latencyNs: slo.latency, freshness };
}

/**
 * Warns about metrics that the run lacks. It is no error, because a real rule file also watches what is not
 * simulated.
 */
function unknownMetricWarnings(
  rules: readonly Rule[],
  skipped: readonly SkippedRule[],
  protocol: AnyProtocol,
  exporter: string | undefined,
): string[] {
  const families = [...allFamilies(protocol.metrics), ...(exporters[exporter ?? ""]?.families ?? [])];
  const recordingRuleNames = [...rules, ...skipped].filter(({ type }) => type === "record").map(({ name }) => name);
  // Prometheus itself generates the series `ALERTS`.
  const known = [...families.flatMap(sampleNames), ...recordingRuleNames, "ALERTS"];

  const used = rules.flatMap(({ expr }) => selectorsIn(expr).flatMap(({ name }) => name ?? []));
  const unknown = [...new Set(used)].filter((name) => !known.includes(name));
  const [first] = unknown;
  if (first === undefined) return [];

  const spellingHint = unknown.length === 1 ? didYouMean(first, known) : "";
  const exporterHint = exporter === undefined && suggestExporter(used, protocol);
  const fallback = exporter === undefined ? "; a recording rule can map a simulated metric to your name" : "";
  const advice = exporterHint || spellingHint || fallback;
  return [
    `the rules use ${unknown.length === 1 ? "a metric" : "metrics"} that this run does not have: ${abridgedList(unknown)}${advice}`,
  ];
}

/** Warns about a `for` that is longer than the run, and a range that is shorter than the scrape interval. */
function timingWarnings(rules: readonly Rule[], scrapeIntervalNs: number, durationNs: number): string[] {
  const namesWhere = (matches: (rule: Rule) => boolean): string[] => [
    ...new Set(rules.filter(matches).map(({ name }) => name)),
  ];
  const warnings: string[] = [];

  const withLongFor = namesWhere(({ forMs }) => forMs * MS > durationNs);
  if (withLongFor.length > 0) {
    warnings.push(
      `the \`for\` of ${abridgedList(withLongFor)} is longer than the run's ${formatDuration(durationNs)}, so ${withLongFor.length === 1 ? "it" : "they"} can only become pending`,
    );
  }

  const withShortRange = namesWhere(({ expr }) =>
    selectorsIn(expr).some(({ rangeMs = Infinity }) => rangeMs * MS < scrapeIntervalNs),
  );
  if (withShortRange.length > 0) {
    warnings.push(
      `a range in ${abridgedList(withShortRange)} is shorter than the scrape interval of ${formatDuration(scrapeIntervalNs)}, so it never holds two samples`,
    );
  }
  return warnings;
}

/** Such as "a, b, c and 2 more". */
function abridgedList(names: readonly string[]): string {
  if (names.length <= MAX_NAMED) return oneOf(names, "and");
  return oneOf([...names.slice(0, MAX_NAMED), `${names.length - MAX_NAMED} more`], "and");
}
