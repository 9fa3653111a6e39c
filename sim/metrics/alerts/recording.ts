/** Stores the scraped samples that some rule selects, and remembers which series exist. */
import type { TraceSink } from "../../trace/event.ts";
import { NAME, seriesKey, type Labels } from "../series/labels.ts";
import { Scraper, type SeriesSource } from "../series/scraper.ts";
import { SeriesStore, type Sample } from "../series/store.ts";
import type { Instrument } from "../series/target.ts";
import { selects, type Selector } from "./promql/ast.ts";

const MS = 1_000_000;
/** Stored even if no rule selects them, because they show when a target comes back. */
const ALWAYS = ["up", "process_start_time_seconds"];

export class Recording {
  readonly sink: TraceSink;
  readonly store: SeriesStore;
  /** By metric and key: every series that was scraped, selected or not. */
  readonly scraped = new Map<string, Map<string, Labels>>();
  readonly #selectors: readonly Selector[];
  /** By instrument: the positions of the series that some rule selects. */
  readonly #selected = new WeakMap<Instrument, readonly number[]>();
  readonly #counters = new Set<string>();

  constructor(source: SeriesSource, intervalNs: number, selectors: readonly Selector[]) {
    this.#selectors = selectors;
    this.store = new SeriesStore(intervalNs / MS);
    this.sink = new Scraper(source, intervalNs, (timeNs, instruments) =>
      this.store.write(this, timeNs / MS, this.#samples(instruments)),
    );
  }

  isCounter(labels: Labels): boolean {
    return this.#counters.has(labels.get(NAME) ?? "");
  }

  *#samples(instruments: readonly Instrument[]): Iterable<Sample> {
    for (const instrument of instruments) {
      const { series, values } = instrument;
      for (const at of this.#selected.get(instrument) ?? this.#register(instrument)) {
        yield { labels: series[at]!, value: values[at]! };
      }
    }
  }

  /** Notes an instrument's series on first sight, and returns the positions of those to store. */
  #register(instrument: Instrument): readonly number[] {
    const { series, family } = instrument;
    for (const labels of series) {
      const name = labels.get(NAME) ?? "";
      this.scraped.set(name, (this.scraped.get(name) ?? new Map<string, Labels>()).set(seriesKey(labels), labels));
      if (family.type !== "gauge") this.#counters.add(name);
    }
    const isStored = (labels: Labels): boolean =>
      ALWAYS.includes(labels.get(NAME) ?? "") || this.#selectors.some((selector) => selects(selector, labels));
    const selected = [...series.keys()].filter((at) => isStored(series[at]!));
    this.#selected.set(instrument, selected);
    return selected;
  }
}
