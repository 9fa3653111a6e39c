/** From a metric's name, as a user writes it, to its key in a result. */
import { fullMetricName } from "./short-names.ts";

/** `latency.p99Ns` for `p99`. Undefined if the result lacks the metric. */
export function metricKey(metrics: object, name: string): string | undefined {
  return [name, fullMetricName(name)].flatMap((base) => [base, `${base}Ns`]).find((key) => Object.hasOwn(metrics, key));
}

export const metricValue = (metrics: { readonly [key: string]: number | null }, name: string): number | null =>
  metrics[metricKey(metrics, name) ?? ""] ?? null;
