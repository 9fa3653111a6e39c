/** Round-trip times between regions. */
import { getOrAdd } from "../../data/maps.ts";
import { CLOUDS, type Cloud } from "./clouds.ts";

const NS_PER_MS = 1e6;

export class RoundTrips {
  readonly #times = new Map<string, Map<string, number>>();

  /** In lower case. */
  get names(): string[] {
    return [...this.#times.keys()];
  }

  #add(region: string): Map<string, number> {
    return getOrAdd(this.#times, region, () => new Map());
  }

  set(from: string, to: string, ns: number): void {
    this.#add(from).set(to, ns);
    this.#add(to);
  }

  measuredFrom(from: string, to: string): number | undefined {
    return this.#times.get(from.toLowerCase())?.get(to.toLowerCase());
  }

  /** In nanoseconds. Both directions measure the same round trip, so they are averaged. */
  between(a: string, b: string): number | undefined {
    const there = this.measuredFrom(a, b);
    const back = this.measuredFrom(b, a);
    return there === undefined || back === undefined ? (there ?? back) : Math.round((there + back) / 2);
  }

  /** The lower triangle of the matrix. It does not depend on how the table was saved. */
  toCsv(): string {
    const names = this.names.sort();
    const cell = (ns: number | undefined): string => (ns === undefined ? "" : String(ns / NS_PER_MS));
    const rows = names.map((from, at) => [from, ...names.slice(0, at + 1).map((to) => cell(this.between(from, to)))]);
    return [["rtt_ms", ...names], ...rows].map((row) => `${row.join(",")}\n`).join("");
  }
}

export function cloudTable(cloud: Cloud): RoundTrips {
  const table = new RoundTrips();
  const rows = Object.entries(CLOUDS[cloud].rows);
  for (const [from, times] of rows) {
    for (const [at, ms] of times.entries()) table.set(from, rows[at]![0], Math.round(ms * NS_PER_MS));
  }
  return table;
}
