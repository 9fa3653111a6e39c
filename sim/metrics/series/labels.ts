import { getOrAdd } from "../../data/maps.ts";

/** The labels of a time series. As in Prometheus, the metric's name is the label `__name__`, and no value is empty. */
export type Labels = ReadonlyMap<string, string>;

export const NAME = "__name__";

const keys = new WeakMap<Labels, string>();

export const labelsOf = (pairs: Iterable<readonly [string, string]>): Labels =>
  new Map([...new Map(pairs)].filter(([, value]) => value !== "").sort(([a], [b]) => (a < b ? -1 : 1)));

export const withLabels = (labels: Labels, more: { readonly [name: string]: string }): Labels =>
  labelsOf([...labels, ...Object.entries(more)]);

export const filterLabels = (labels: Labels, keeps: (name: string) => boolean): Labels =>
  new Map([...labels].filter(([name]) => keeps(name)));

const nameless = new WeakMap<Labels, Labels>();

export function withoutName(labels: Labels): Labels {
  if (!labels.has(NAME)) return labels;
  return getOrAdd(nameless, labels, () => filterLabels(labels, (name) => name !== NAME));
}

const escaped = (value: string): string => value.replace(/[\\"]/g, "\\$&").replaceAll("\n", "\\n");

/** `up{instance="n1",job="node"}`: a series as PromQL and OpenMetrics write it. Equal labels give equal texts. */
export function seriesKey(labels: Labels): string {
  const known = keys.get(labels);
  if (known !== undefined) return known;
  const pairs = [...withoutName(labels)].map(([name, value]) => `${name}="${escaped(value)}"`);
  const key = `${labels.get(NAME) ?? ""}${pairs.length === 0 ? "" : `{${pairs.join(",")}}`}`;
  keys.set(labels, key);
  return key;
}
