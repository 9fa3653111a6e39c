/** A scrape target: the counters, gauges and histograms of one process. */
import { getOrAdd } from "../../data/maps.ts";
import { BUCKETS, sampleNames, type Family } from "./families.ts";
import { labelsOf, NAME, withLabels, type Labels } from "./labels.ts";

export type OwnLabels = { readonly [name: string]: string };

/** One family with one set of labels. */
export class Instrument {
  readonly family: Family;
  readonly labels: Labels;
  /** The labels of each value, with its name. A histogram has cumulative buckets, then the count and the sum. */
  readonly series: readonly Labels[];
  readonly values: number[];

  constructor(family: Family, labels: Labels) {
    this.family = family;
    this.labels = labels;
    const [first, ...others] = sampleNames(family).map((name) => withLabels(labels, { [NAME]: name }));
    const bucket = (bound: number): Labels => withLabels(first!, { le: bound === Infinity ? "+Inf" : String(bound) });
    this.series = family.type === "histogram" ? [...(family.buckets ?? BUCKETS).map(bucket), ...others] : [first!];
    this.values = this.series.map(() => 0);
  }

  add(amount: number): void {
    this.values[0]! += amount;
  }

  set(value: number): void {
    this.values[0] = value;
  }

  observe(value: number): void {
    const { buckets = BUCKETS } = this.family;
    for (let at = buckets.length - 1; at >= 0 && value <= buckets[at]!; at -= 1) this.values[at]! += 1;
    this.values[buckets.length]! += 1;
    this.values[buckets.length + 1]! += value;
  }
}

export class Target {
  readonly labels: Labels;
  /** `absent`: not yet started, or removed from the cluster, so Prometheus does not know of it. */
  status: "absent" | "up" | "down" = "absent";
  readonly #families = new Map<Family, Map<string, Instrument>>();

  constructor(labels: OwnLabels) {
    this.labels = labelsOf(Object.entries(labels));
  }

  /** Creates the instrument at 0 on first use. */
  of(family: Family, labels?: OwnLabels): Instrument {
    const instruments = getOrAdd(this.#families, family, () => new Map());
    const key = keyOf(labels);
    return getOrAdd(instruments, key, () => new Instrument(family, this.#merge(labels)));
  }

  remove(family: Family, labels?: OwnLabels): void {
    this.#families.get(family)?.delete(keyOf(labels));
  }

  /** Sets a family's gauges, and removes those with other labels. */
  replace(family: Family, rows: readonly (readonly [OwnLabels, number])[]): void {
    const kept = new Set(rows.map(([labels]) => keyOf(labels)));
    const instruments = this.#families.get(family);
    for (const key of instruments?.keys() ?? []) if (!kept.has(key)) instruments?.delete(key);
    for (const [labels, value] of rows) this.of(family, labels).set(value);
  }

  /** A process that restarts has lost its counters. */
  reset(): void {
    this.#families.clear();
  }

  *instruments(): Iterable<Instrument> {
    for (const instruments of this.#families.values()) yield* instruments.values();
  }

  /** Prometheus renames a scraped label that collides with one of the target's. */
  #merge(labels: OwnLabels = {}): Labels {
    const isTaken = (name: string): boolean => this.labels.has(name) || name === "le";
    const renamed = Object.entries(labels).map(
      ([name, value]) => [isTaken(name) ? `exported_${name}` : name, value] as const,
    );
    return labelsOf([...this.labels, ...renamed]);
  }
}

const keyOf = (labels: OwnLabels | undefined): string => (labels === undefined ? "" : Object.values(labels).join("\0"));
