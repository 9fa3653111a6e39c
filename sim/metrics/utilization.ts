/** How busy the limited resources were. The world measures this, because a trace has no service times. */
import type { MetricInfo } from "./metric.ts";

export const RESOURCES = ["cpu", "disk", "link"] as const;
export type Resource = (typeof RESOURCES)[number];

export interface Utilization {
  readonly resource: Resource;
  /** A node, or one direction of a link: `n1→n2`. */
  readonly of: string;
  /** From 0 to 1. */
  readonly share: number;
  /** When it was saturated, if ever, in steps of `SATURATION_STEP_NS`. */
  readonly saturated?: readonly { readonly fromNs: number; readonly untilNs: number }[];
}

/** A resource is saturated in a step of this length if it is busy for this share of it. */
export const SATURATION_STEP_NS = 1_000_000_000;
export const SATURATED_SHARE = 0.95;

const info = (summary: string): MetricInfo => ({ unit: "ratio", summary });

export const utilizationMetrics = {
  "utilization.cpu": info("How busy the busiest node's cores were during the workload. Needs `cpu`."),
  "utilization.disk": info(
    "The share of the workload's time that the busiest disk spent on `disk.write`. The time of `disk.sync` does not " +
      "count, because one sync covers any number of writes.",
  ),
  "utilization.link": info("How busy the busiest direction of a link was during the workload. Needs `bandwidth`."),
};
