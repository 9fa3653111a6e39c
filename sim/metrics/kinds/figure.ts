/**
 * What has been measured of one of a protocol's metrics, overall or for one label. Figures form a tree: for a metric by
 * topic and partition, the overall figure has one for each topic in `series`, and each of those one for each partition.
 * Which fields are used depends on the kind of metric.
 */
import { Histogram } from "../histogram.ts";
import type { MetricMoment } from "../metric.ts";
import type { Presence } from "../presence.ts";
import { Cadence } from "./cadence.ts";

/** The intervals that had not ended when the run did. */
export interface OpenIntervals {
  readonly count: number;
  readonly longestNs: number;
  /** The longest interval that did end. */
  readonly closedNs: number | null;
}

export class Figure {
  count = 0;
  sum = 0;
  /** The number of nodes in the cluster, summed over the events. */
  presentSum = 0;
  last: number | null = null;
  greatest: number | null = null;
  /** The event that reported `greatest`. */
  at: MetricMoment | undefined;
  /** The first value that was no number. */
  strange: string | undefined;
  values = new Histogram();
  /** The time series: for each bucket of time, the number of events or the greatest value. */
  course: (number | null)[] = [];
  /** For a failure detector: the suspicions that no fault explains. */
  falseAlarms = 0;
  /** The intervals between its samples. */
  cadence = new Cadence();
  open: OpenIntervals | undefined;
  /** The samples that the protocol marked as lower bounds. They can raise only figures from the least of them up. */
  bounded: { readonly count: number; readonly least: number } | undefined;
  /** The last sample of a per-node gauge, by endpoint. */
  latest = new Map<number, { readonly timeNs: number; readonly value: number }>();
  /** For each item that must reach every node: when it first appeared, and the nodes that it has reached. */
  reached = new Map<string, { readonly firstNs: number; readonly nodes: Set<number> }>();
  /** The figures for each value of the next label. */
  series = new Map<string, Figure>();
  /** In a metric's overall figure, the number of series below it, and whether more were left out. */
  seriesCount = 0;
  isTruncated = false;

  /** Every series below it, with its label values. */
  below(values: readonly string[] = []): [values: readonly string[], figure: Figure][] {
    return [...this.series]
      .sort(([a], [b]) => a.length - b.length || (a < b ? -1 : 1))
      .flatMap(([label, figure]) => [[[...values, label], figure], ...figure.below([...values, label])]);
  }

  /** The series that have all their labels; itself if it has none below it. */
  leaves(): [values: readonly string[], figure: Figure][] {
    return this.series.size === 0 ? [[[], this]] : this.below().filter(([, { series }]) => series.size === 0);
  }

  /** A gauge's current level: the highest among the nodes that still report it. */
  level(): number | null {
    if (this.latest.size < 2) return this.last;
    const sinceNs = this.cadence.lastNs - this.cadence.toleranceNs * this.latest.size;
    return Math.max(...[...this.latest.values()].filter(({ timeNs }) => timeNs >= sinceNs).map(({ value }) => value));
  }

  /** Events per node, by the cluster's mean size at those events. */
  get perNode(): number {
    return this.presentSum === 0 ? 0 : this.count / (this.presentSum / this.count);
  }

  /** Records that the item `what` has reached a node. */
  reach(what: string, node: number, timeNs: number): void {
    const known = this.reached.get(what);
    if (known === undefined) this.reached.set(what, { firstNs: timeNs, nodes: new Set([node]) });
    else known.nodes.add(node);
  }

  /** The mean share of nodes that an item never reached, among those present ever since it first appeared. */
  residue(presence: Presence): number | null {
    const shares = [...this.reached.values()].flatMap(({ firstNs, nodes }) => {
      const present = presence.since(firstNs);
      return present.length === 0 ? [] : [1 - present.filter((node) => nodes.has(node)).length / present.length];
    });
    return shares.length === 0 ? null : shares.reduce((sum, share) => sum + share) / shares.length;
  }
}
