/** The placeholders in a question's answer: `{metric}`, `{metric job|jobs}` and `{metric? Yes|No}`. */
import { formatMeasured } from "../metrics/index.ts";
import type { RunResult } from "./result.ts";
import { metricValue } from "../metrics/result-key.ts";

type Metrics = RunResult["metrics"];

export interface Placeholder {
  /** As written, with its braces. */
  readonly text: string;
  readonly metric: string;
  /** True for `{metric? above zero|zero}`, which prints one of its forms and no number. */
  readonly isChoice: boolean;
  /** Singular and plural, or the two branches of a choice. Empty for a bare `{metric}`. */
  readonly forms: readonly string[];
}

const PLACEHOLDER = /\{([^{}\s?|]*)(\??) ?([^{}]*)\}/g;

function placeholderOf(text: string, metric = "", mark = "", rest = ""): Placeholder {
  return { text, metric, isChoice: mark === "?", forms: rest === "" ? [] : rest.split("|") };
}

export function placeholdersIn(template: string): Placeholder[] {
  return [...template.matchAll(PLACEHOLDER)].map(([text, metric, mark, rest]) =>
    placeholderOf(text, metric, mark, rest),
  );
}

export const metricsIn = (template: string): string[] => [
  ...new Set(placeholdersIn(template).map(({ metric }) => metric)),
];

export function isWellFormed({ isChoice, forms }: Placeholder): boolean {
  return forms.length === 2 || (forms.length === 0 && !isChoice);
}

/** Null if the run did not measure the metric. */
export function valueOf(metric: string, metrics: Metrics): number | null {
  return metricValue(metrics, metric);
}

export const formatted = (metric: string, metrics: Metrics): string => formatMeasured(metric, valueOf(metric, metrics));

function fillOne({ metric, isChoice, forms: [first, second] }: Placeholder, metrics: Metrics): string {
  if (first === undefined || second === undefined) return formatted(metric, metrics);
  const value = valueOf(metric, metrics) ?? 0;
  if (isChoice) return value > 0 ? first : second;
  return `${formatted(metric, metrics)} ${value === 1 ? first : second}`;
}

export function fill(template: string, metrics: Metrics): string {
  const filled = template.replace(PLACEHOLDER, (text, metric: string, mark: string, rest: string) =>
    fillOne(placeholderOf(text, metric, mark, rest), metrics),
  );
  // For templates that say `{metric} times` without giving a singular.
  return filled
    .replace(/(?<![\d.,])1 times\b/g, "1 time")
    .replace(/ {2,}/g, " ")
    .trim();
}
