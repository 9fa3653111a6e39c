/** What has been measured of one of a protocol's metrics, overall or for one label. */
import { Histogram } from "../histogram.ts";
import type { MetricMoment } from "../metric.ts";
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
  last: number | null = null;
  greatest: number | null = null;
  at: MetricMoment | undefined;
  /** The first value that was no number. */
  strange: string | undefined;
  values = new Histogram();
  course: (number | null)[] = [];
  falseAlarms = 0;
  cadence = new Cadence();
  open: OpenIntervals | undefined;
  /** Of a gauge that each node has for itself: the last sample, by endpoint. */
  latest = new Map<number, { readonly timeNs: number; readonly value: number }>();
  /** By what is to happen everywhere: the nodes at which it has. */
  reached = new Map<string, Set<number>>();
  /** By the value of the next label. */
  series = new Map<string, Figure>();
  /** Of a metric's overall figure: how many series there are below it, and whether more were left out. */
  seriesCount = 0;
  isTruncated = false;

  copy(): Figure {
    const reached = new Map([...this.reached].map(([what, nodes]) => [what, new Set(nodes)]));
    const series = new Map([...this.series].map(([label, figure]) => [label, figure.copy()]));
    const copies = { values: this.values.copy(), course: this.course.slice(), cadence: this.cadence.copy() };
    return Object.assign(new Figure(), this, copies, { reached, series, latest: new Map(this.latest) });
  }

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

  reach(what: string, node: number): void {
    const nodes = this.reached.get(what);
    if (nodes === undefined) this.reached.set(what, new Set([node]));
    else nodes.add(node);
  }

  /** The share of nodes at which it never happened; null where there is nothing that could have. */
  residue(nodes: number): number | null {
    let missing = 0;
    for (const at of this.reached.values()) missing += 1 - at.size / nodes;
    return this.reached.size === 0 ? null : missing / this.reached.size;
  }
}
