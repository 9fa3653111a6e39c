/** The page's cache of events. It loads them from the worker on demand, a page of rows at a time. */
import type { Trace } from "../../sim/trace/decode.ts";
import { EventColumns } from "../../sim/trace/skim.ts";
import { Words } from "./indexing/columns.ts";

/** The number of events in a page. */
export const PAGE = 4096;
/** The number of pages that are cached. One view needs only a few. */
const KEPT = 96;

/** A page of events as columns. */
export interface Rows {
  readonly page: number;
  readonly kind: Uint8Array;
  readonly node: Int16Array;
  readonly peer: Int16Array;
  readonly cause: Int32Array;
  /** These columns hold indexes into `words`. */
  readonly name: Uint16Array;
  readonly key: Uint16Array;
  readonly reason: Uint16Array;
  readonly words: readonly string[];
}

/** Reads a page from the trace's blocks, usually from just one. */
export function rowsOf(page: number, trace: Pick<Trace, "blockOf" | "blocks" | "footer" | "skim">): Rows {
  const first = page * PAGE;
  const count = Math.max(0, Math.min(PAGE, trace.footer.events - first));
  const words = new Words();
  const rows = {
    page,
    kind: new Uint8Array(count),
    node: new Int16Array(count),
    peer: new Int16Array(count),
    cause: new Int32Array(count),
    name: new Uint16Array(count),
    key: new Uint16Array(count),
    reason: new Uint16Array(count),
    words: words.list,
  };
  const columns = new EventColumns();
  for (let block = trace.blockOf(first), done = 0; done < count; block += 1) {
    trace.skim(block, columns);
    const from = first + done - columns.first;
    const to = Math.min(columns.count, from + count - done);
    for (const column of ["kind", "node", "peer", "cause"] as const) {
      rows[column].set(columns[column].subarray(from, to), done);
    }
    const codes = columns.texts.map((text) => words.code(text));
    for (const column of ["name", "key", "reason"] as const) {
      rows[column].set(
        columns[column].subarray(from, to).map((text) => codes[text] as number),
        done,
      );
    }
    done += to - from;
  }
  return rows;
}

export type LoadRows = (pages: readonly number[]) => Promise<readonly Rows[]>;

/** The loaded pages, and those that have been requested. */
export class Pages {
  /** Called when pages arrive. */
  onArrival: () => void = () => {};
  /** Counts the arrivals, so that a view that was drawn without some pages knows when to redraw. */
  arrivals = 0;
  /** Counts the cache misses. If it does not change while a view is drawn, that view is complete. */
  misses = 0;
  /** Whether all pages came with the run, as they do for a short one. */
  readonly isWhole: boolean;
  #isPaused = false;
  readonly #load: LoadRows;
  /** The loaded pages, oldest first; the pages that are requested; and those of them that are not sent yet. */
  readonly #there = new Map<number, Rows>();
  readonly #asked = new Set<number>();
  #next: number[] = [];

  constructor(first: readonly Rows[], load: LoadRows) {
    this.#load = load;
    this.isWhole = first.length > 0;
    for (const rows of first) this.#there.set(rows.page, rows);
  }

  /** Suspends or resumes requests. Resuming counts as an arrival, so that views request their missing pages again. */
  pause(isPaused: boolean): void {
    if (this.#isPaused && !isPaused) this.arrivals += 1;
    this.#isPaused = isPaused;
  }

  /** The page of an event. If it is not loaded, this returns undefined and adds it to the next batch of requests. */
  of(event: number): Rows | undefined {
    const page = Math.floor(event / PAGE);
    const rows = this.#there.get(page);
    if (rows === undefined) this.#ask(page);
    return rows;
  }

  /** Whether all events in this range are loaded. Missing pages are requested. */
  have(first: number, last: number): boolean {
    let areLoaded = true;
    for (let page = Math.floor(first / PAGE); page <= Math.floor(last / PAGE); page += 1) {
      if (this.#there.has(page)) continue;
      this.#ask(page);
      areLoaded = false;
    }
    return areLoaded;
  }

  #ask(page: number): void {
    this.misses += 1;
    if (page < 0 || this.#isPaused || this.#asked.has(page)) return;
    this.#asked.add(page);
    this.#next.push(page);
    // The first miss schedules one request, which takes all the misses of the current task.
    if (this.#next.length === 1) queueMicrotask(() => void this.#fetch());
  }

  async #fetch(): Promise<void> {
    const pages = this.#next;
    this.#next = [];
    for (const rows of await this.#load(pages)) this.#there.set(rows.page, rows);
    for (const page of pages) this.#asked.delete(page);
    // Evict the oldest pages, but none that has just arrived.
    for (const page of this.#there.keys()) {
      if (this.#there.size <= KEPT) break;
      if (!pages.includes(page)) this.#there.delete(page);
    }
    this.arrivals += 1;
    this.onArrival();
  }
}
