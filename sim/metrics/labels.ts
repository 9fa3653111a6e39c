/** The names of labelled series: `consumer.lag(billing/orders-0).max` is the maximum of one group and partition. */

const VALUE = "[A-Za-z0-9_.:-]+";

/** The labels within a metric's name, as a pattern. */
export const LABELS = `\\(${VALUE}(/${VALUE})*\\)`;

const LABELLED = new RegExp(`^([^()]+)(${LABELS})(\\.\\w+)$`);

/** A label's value as it appears in names. Other characters would need quoting in YAML and on the command line. */
export function labelOf(value: unknown): string {
  const text = typeof value === "object" || value === undefined ? "" : String(value);
  return text.replace(/[^A-Za-z0-9_.:-]/g, "_") || "_";
}

export const seriesName = (metric: string, values: readonly string[]): string => `${metric}(${values.join("/")})`;

/** Splits `lag(a/b).max` into `lag.max` and its label values. Undefined if the name has no labels. */
export function readLabelled(name: string): { readonly figure: string; readonly values: string[] } | undefined {
  const [, metric, labels, , statistic] = LABELLED.exec(name) ?? [];
  return labels === undefined ? undefined : { figure: `${metric}${statistic}`, values: labels.slice(1, -1).split("/") };
}

/** Any value as JSON, including those that `JSON.stringify` rejects. */
export const quoted = (value: unknown): string =>
  JSON.stringify(value, (_, inner: unknown) =>
    typeof inner === "bigint" || (typeof inner === "number" && !Number.isFinite(inner)) ? String(inner) : inner,
  ) ?? "";

/** Different objects get different texts, which `String` would not give them. */
export const textOf = (value: unknown): string => (typeof value === "object" ? quoted(value) : String(value));
