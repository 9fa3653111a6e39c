/** Merges two runs into one list of rows: first their common prefix, and then their remaining events, aligned. */
import { firstAbove, firstAtLeast } from "../model/indexing/columns.ts";
import { likenesses, type Compared, type Likeness } from "./data.ts";
import { bisect } from "../../sim/data/bisect.ts";

export class Merged {
  /** How many rows there are. */
  readonly count: number;
  /** The first row that is not the same in both. */
  readonly from: number;
  /** Up to when the runs are compared, in nanoseconds. */
  readonly untilNs: number;
  readonly #compared: Compared;
  /** The rows whose event is in only one run, or has a different outcome in the other. */
  readonly #differences: Int32Array;
  /** For each row after the common prefix, each run's last event up to that row. */
  readonly #latest: { readonly a: Int32Array; readonly b: Int32Array };

  constructor(compared: Compared) {
    this.#compared = compared;
    this.from = compared.twins.from;
    this.count = this.from + compared.rows.a.length;
    this.untilNs = compared.untilNs ?? Infinity;
    const rows = compared.rows.a.map((_, at) => this.from + at);
    this.#differences = rows.filter((row) => ["alone", "changed"].includes(this.likenessAt(row)));
    this.#latest = { a: latestOf(compared.rows.a, this.from), b: latestOf(compared.rows.b, this.from) };
  }

  /** Each run's event in a row, or -1 if it has none there. */
  at(row: number): { readonly a: number; readonly b: number } {
    if (row < this.from) return { a: row, b: row };
    const { a, b } = this.#compared.rows;
    return { a: a[row - this.from] ?? -1, b: b[row - this.from] ?? -1 };
  }

  likenessAt(row: number): Likeness {
    if (row < this.from) return "same";
    const { a, b } = this.at(row);
    return a < 0 ? this.likenessOf("b", b) : this.likenessOf("a", a);
  }

  /** How an event compares with the other run. One that was not compared counts as the same. */
  likenessOf(side: "a" | "b", event: number): Likeness {
    return event < this.from
      ? "same"
      : (likenesses[this.#compared.twins[side].likeness[event - this.from] as number] ?? "same");
  }

  /** The matching event in the other run, or -1 if there is none. */
  twinOf(side: "a" | "b", event: number): number {
    return event < this.from ? event : (this.#compared.twins[side].twin[event - this.from] ?? -1);
  }

  /** Each run's last event up to a row. */
  latest(row: number): { readonly a: number; readonly b: number } {
    if (row < this.from) return { a: row, b: row };
    const { a, b } = this.#latest;
    return { a: a[row - this.from] ?? -1, b: b[row - this.from] ?? -1 };
  }

  /** The last row at which neither run is past the given events. */
  rowOf(a: number, b: number): number {
    const low = bisect(0, this.count, (row) => {
      const latest = this.latest(row);
      return latest.a <= a && latest.b <= b;
    });
    return Math.max(0, low - 1);
  }

  /** The next or the previous row in which the runs differ, or -1 if there is none. */
  difference(row: number, by: 1 | -1): number {
    const next = by > 0 ? firstAbove(this.#differences, row) : firstAtLeast(this.#differences, row) - 1;
    return this.#differences[next] ?? -1;
  }
}

function latestOf(events: Int32Array, from: number): Int32Array {
  let latest = from - 1;
  return events.map((event) => (latest = Math.max(latest, event)));
}
