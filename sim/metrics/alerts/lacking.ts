/**
 * Decides which PromQL selectors match nothing that a run exposes, so that their rules cannot fire. The result names
 * what is lacking: `disk_free` for a metric that does not exist, or `up{job="db"}` if no series has that label.
 */
import { exporters } from "../series/exporters/index.ts";
import { declaredFamilies, sampleNames, snakeCase } from "../series/families.ts";
import { NAME, type Labels } from "../series/labels.ts";
import type { SeriesSource } from "../series/scraper.ts";
import type { Lacking } from "./blind.ts";
import { selects, type Matcher } from "./promql/ast.ts";
import type { Recording } from "./recording.ts";

/**
 * The metrics that the protocol or the exporter declares. Such a metric may have no series until its first event,
 * so it is never lacking. Each maps to its labels whose values come from the events.
 */
function eventLabels({ declared, exporter }: SeriesSource): Map<string, readonly string[]> {
  const ofProtocol = [...declaredFamilies(declared)].map(([{ by = [] }, family]) => ({
    family,
    labels: by.map(snakeCase),
  }));
  const ofExporter = (exporters[exporter ?? ""]?.families ?? []).map((family) => ({ family, labels: [] }));
  return new Map(
    [...ofProtocol, ...ofExporter].flatMap(({ family, labels }) =>
      sampleNames(family).map((name) => [name, labels] as const),
    ),
  );
}

const textOf = (matchers: readonly Matcher[]): string =>
  `{${matchers.map(({ label, operator, value }) => `${label}${operator}${JSON.stringify(value)}`).join(", ")}}`;

/** Returns a function that gives the text of what a selector lacks, or undefined if it can match a series. */
export function lackingIn(source: SeriesSource, recordings: readonly Recording[]): Lacking {
  const labelsFromEvents = eventLabels(source);
  const seriesOf = (name: string | undefined): Labels[] =>
    recordings
      .flatMap(({ scraped }) => (name === undefined ? [...scraped.values()] : (scraped.get(name) ?? [])))
      .flatMap((byKey) => [...byKey.values()]);

  return ({ name, matchers: allMatchers }) => {
    // Rule evaluation produces this series, so it is never scraped.
    if (name === "ALERTS") return undefined;

    const series = seriesOf(name);
    const wasNeverScraped = name !== undefined && series.length === 0;
    if (wasNeverScraped) return labelsFromEvents.has(name) ? undefined : name;

    // A label whose values come from events could still get any value, so its matchers are ignored.
    const eventDrivenLabels = labelsFromEvents.get(name ?? "") ?? [];
    const matchers = allMatchers.filter(({ label }) => !eventDrivenLabels.includes(label));
    if (series.some((labels) => selects({ matchers }, labels))) return undefined;

    // Name the matchers that fail by themselves. If only their combination fails, name them all.
    const failing = matchers.filter((matcher) => !series.some((labels) => selects({ matchers: [matcher] }, labels)));
    // `NAME` is the label `__name__`, which is not repeated if the selector starts with the metric's name.
    const shown = failing.length > 0 ? failing : matchers.filter(({ label }) => label !== NAME || name === undefined);
    return `${name ?? ""}${textOf(shown)}`;
  };
}
