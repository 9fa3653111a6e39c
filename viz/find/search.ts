/**
 * Searches a run for events, and stores what is needed to draw each match. Only the worker uses this file.
 *
 * The page calls `next` until the whole trace has been read, and `marks` for the range of events in view. A
 * "neighbour" is one of the few events directly before or after a match, which are shown with it. Matches and
 * neighbours are stored in parallel arrays ("columns"), in order of event number.
 */
import type { Words as InWords } from "../../sim/explain/event.ts";
import type { Trace } from "../../sim/trace/decode.ts";
import { TraceEvent } from "../../sim/trace/event.ts";
import { codeOf, firstAtLeast, grown, Words } from "../model/indexing/columns.ts";
import { matcherOf, needsData } from "./matcher.ts";
import { Reading } from "./reading.ts";
import { type MarkColumns, type Marks, type Matches, PARTS, type Sought } from "./wire.ts";

/** The most matches that are drawn one by one. Above that, only their counts are drawn. */
const MAX_MARKS = 3000;
const INITIAL_CAPACITY = 1 << 10;

export class Search {
  /** The number that the page gave this search. */
  readonly number: number;
  readonly #nodes: number;
  readonly #reading: Reading;
  readonly #names = new Words();
  readonly #sent = new Starts();
  readonly #invoked = new Starts();
  #count = 0;
  #event = new Int32Array(INITIAL_CAPACITY);
  #kind = new Uint8Array(INITIAL_CAPACITY);
  #node = new Int16Array(INITIAL_CAPACITY);
  #peer = new Int16Array(INITIAL_CAPACITY);
  /** The event at the other end of the message or operation, such as a send's delivery; -1 if there is none yet. */
  #other = new Int32Array(INITIAL_CAPACITY);
  #name = new Uint16Array(INITIAL_CAPACITY);
  /** The matches and neighbours that were found since the last answer. */
  #matches: number[] = [];
  #neighbours: number[] = [];

  constructor(number: number, sought: Sought, trace: Trace, words: InWords) {
    this.number = number;
    this.#nodes = trace.header.nodes.length;
    const isMatch = matcherOf(sought, trace.header, words);
    const { neighbours } = sought;
    // The latest events that were not shown. They become neighbours if a match follows.
    const recentNonMatches: TraceEvent[] = [];
    let neighboursUntil = -1;
    this.#reading = new Reading(
      trace,
      {
        event: (event) => {
          this.#pair(event);
          const found = isMatch(event);
          if (found) {
            for (const earlier of recentNonMatches.splice(0)) this.#show(earlier, this.#neighbours);
            neighboursUntil = event.id + neighbours;
            this.#show(event, this.#matches);
          } else if (event.id <= neighboursUntil) this.#show(event, this.#neighbours);
          else if (neighbours > 0) {
            recentNonMatches.push(Object.assign(new TraceEvent(), event));
            if (recentNonMatches.length > neighbours) recentNonMatches.shift();
          }
        },
      },
      { withData: needsData(sought) },
    );
  }

  /** Searches for one more time slice, and returns what it found. */
  next(): Matches {
    const share = this.#reading.readOn();
    const answer = { share, matches: Int32Array.from(this.#matches), neighbours: Int32Array.from(this.#neighbours) };
    this.#matches = [];
    this.#neighbours = [];
    return answer;
  }

  /** What has been found so far between two events. */
  marks(from: number, to: number): Marks {
    const first = firstAtLeast(this.#event, from, this.#count);
    const end = firstAtLeast(this.#event, to + 1, this.#count);
    const count = end - first;
    if (count > MAX_MARKS) return { from, to, count, marks: undefined, counts: this.#counts(first, end, from, to) };
    return { from, to, count, marks: this.#columns(first, end), counts: undefined };
  }

  #columns(first: number, end: number): MarkColumns {
    return {
      event: this.#event.slice(first, end),
      kind: this.#kind.slice(first, end),
      node: this.#node.slice(first, end),
      peer: this.#peer.slice(first, end),
      other: this.#other.slice(first, end),
      name: this.#name.slice(first, end),
      names: this.#names.list,
    };
  }

  /** Counts the stored events `first` to `end` by node, in `PARTS` equal bins over the event numbers `from` to `to`. */
  #counts(first: number, end: number, from: number, to: number): Float32Array {
    const counts = new Float32Array(this.#nodes * PARTS);
    const binsPerEvent = PARTS / (to - from + 1);
    for (let at = first; at < end; at += 1) {
      const node = this.#node[at] as number;
      if (node < 0 || node >= this.#nodes) continue;
      const part = node * PARTS + Math.floor(((this.#event[at] as number) - from) * binsPerEvent);
      counts[part] = (counts[part] as number) + 1;
    }
    return counts;
  }

  /** Records an event to draw. The columns stay sorted, because earlier neighbours are recorded before their match. */
  #show({ id, kind, message, name, node, operation, peer }: TraceEvent, resultList: number[]): void {
    resultList.push(id);
    if (this.#count === this.#event.length) this.#grow();
    const at = this.#count++;
    this.#event[at] = id;
    this.#kind[at] = codeOf[kind];
    this.#node[at] = node;
    this.#peer[at] = peer;
    this.#name[at] = this.#names.code(name);

    let begun = -1;
    if (message >= 0) begun = this.#sent.of(message);
    else if (kind === "invoke" || kind === "ok" || kind === "fail" || kind === "info") {
      begun = this.#invoked.of(operation);
    }
    this.#other[at] = begun === id ? -1 : begun;
  }

  /** Links the end of a message or an operation to its start, if the start was recorded. */
  #pair({ id, kind, message, operation }: TraceEvent): void {
    switch (kind) {
      case "send":
      case "duplicate":
        return this.#sent.begin(message, id);
      case "deliver":
      case "drop":
        return this.#end(this.#sent.of(message), id);
      case "invoke":
        return this.#invoked.begin(operation, id);
      case "ok":
      case "fail":
      case "info":
        return this.#end(this.#invoked.of(operation), id);
    }
  }

  #end(begun: number, end: number): void {
    const at = firstAtLeast(this.#event, begun, this.#count);
    if (begun >= 0 && at < this.#count && this.#event[at] === begun) this.#other[at] = end;
  }

  #grow(): void {
    const capacity = this.#count * 2;
    this.#event = grown(this.#event, capacity);
    this.#kind = grown(this.#kind, capacity);
    this.#node = grown(this.#node, capacity);
    this.#peer = grown(this.#peer, capacity);
    this.#other = grown(this.#other, capacity);
    this.#name = grown(this.#name, capacity);
  }
}

/** The events at which messages or operations began, by their number. */
class Starts {
  #begun = new Int32Array(INITIAL_CAPACITY).fill(-1);

  begin(id: number, event: number): void {
    if (id < 0) return;
    if (id >= this.#begun.length) {
      const oldLength = this.#begun.length;
      this.#begun = grown(this.#begun, id + 1).fill(-1, oldLength);
    }
    this.#begun[id] = event;
  }

  of(id: number): number {
    return this.#begun[id] ?? -1;
  }
}
