/**
 * A gist summarizes one block of a trace's events, for an overview of the run. It is built from the block's events
 * (`take`), or read from the block's *outline*, the smaller summary that is stored with it (`write`, `read`).
 *
 * It has three levels of detail:
 * - the time, cause and node of every event;
 * - a few more columns for sent messages (`departures`) and for the other events in `notedKinds` (`notes`);
 * - the rare events in `reportedKinds`, such as crashes, in full (`told`).
 *
 * Nodes and peers are stored plus one, so that -1, which means none, becomes 0.
 */
import { type EventKind, eventKinds, TraceEvent } from "./event.ts";
import { BLOCK_EVENTS } from "./layout.ts";
import { pack, unpack } from "./packed.ts";
import type { EventColumns } from "./skim.ts";
import { type ByteReader, type ByteWriter, MalformedError, NameReader, Names, readValue, writeValue } from "./value.ts";

/** Events of these kinds are rare and important, so they are kept in full. */
export const reportedKinds: readonly EventKind[] = ["boot", "crash", "pause", "resume", "fault", "faultEnd"];
const notedKinds: readonly EventKind[] = [
  ...reportedKinds,
  "duplicate",
  "deliver",
  "drop",
  "arrive",
  "emit",
  "invoke",
  "ok",
  "fail",
  "info",
];

// By a kind's code.
const isReported = eventKinds.map((kind) => reportedKinds.includes(kind));
const isNoted = eventKinds.map((kind) => notedKinds.includes(kind));
const [SEND, DUPLICATE, DELIVER, EMIT, FAIL] = (["send", "duplicate", "deliver", "emit", "fail"] as const).map((kind) =>
  eventKinds.indexOf(kind),
);

/** Calls `visit` with each event of the block in full. */
export type ReadInFull = (visit: (event: TraceEvent) => void) => void;

/** Some of a block's events, in order. */
class Selection {
  count = 0;
  /** Each event's index in the block. */
  readonly at = new Int32Array(BLOCK_EVENTS);
  /** Each event's message, or its operation if it has no message. */
  readonly id = new Int32Array(BLOCK_EVENTS);
  /** The number of each event's peer, plus one. */
  readonly peer = new Int32Array(BLOCK_EVENTS);
  /** Each event's text, as an index into the gist's `texts`. */
  readonly text = new Int32Array(BLOCK_EVENTS);
  /** Its meaning depends on the selection: see `departures` and `notes`. */
  readonly detail = new Int32Array(BLOCK_EVENTS);

  push(at: number, id: number, peer: number, text: number, detail: number): void {
    const row = this.count++;
    this.at[row] = at;
    this.id[row] = id;
    this.peer[row] = peer;
    this.text[row] = text;
    this.detail[row] = detail;
  }

  /**
   * Writes the columns. `at` and `id` mostly rise by one, so each is stored as `value - previous - 1`: 5, 6, 8 becomes
   * 5, 0, 1. Zigzag encoding then makes negative differences positive.
   */
  write(out: ByteWriter): void {
    const values = new Float64Array(this.count);
    out.varint(this.count);
    for (const column of [this.at, this.id]) {
      let last = -1;
      for (let row = 0; row < values.length; row += 1) {
        const step = (column[row] as number) - last - 1;
        values[row] = ((step << 1) ^ (step >> 31)) >>> 0;
        last = column[row] as number;
      }
      pack(values, out);
    }
    for (const column of [this.peer, this.text, this.detail]) {
      values.set(column.subarray(0, this.count));
      pack(values, out);
    }
  }

  read(from: ByteReader): void {
    const count = from.varint();
    this.count = count;
    for (const column of [this.at, this.id]) {
      unpack(from, count, column);
      for (let row = 0, last = -1; row < count; row += 1) {
        const step = column[row] as number;
        last = (last + 1 + ((step >>> 1) ^ -(step & 1))) | 0;
        column[row] = last;
      }
    }
    for (const column of [this.peer, this.text, this.detail]) unpack(from, count, column);
  }
}

/** The summary of one block. The same object is reused for each block. */
export class Gist {
  /** The id of the block's first event. */
  first = 0;
  count = 0;
  /**
   * Three columns, by event. `gap` is the time since the previous event, `ago` how many events back its cause is (or
   * 0), and `node` its node's number plus one.
   */
  readonly gap = new Float64Array(BLOCK_EVENTS);
  readonly ago = new Int32Array(BLOCK_EVENTS);
  readonly node = new Int32Array(BLOCK_EVENTS);
  /**
   * The sent and duplicated messages. `text` is the message's type. `detail` is how many events later it is delivered,
   * once `pairDeliveries` has moved that delivery here, and otherwise 0.
   */
  readonly departures = new Selection();
  /**
   * The other events that matter. `detail` is the kind's code. `text` is the name of a duplicated message or an emitted
   * event, or the reason why an operation failed.
   */
  readonly notes = new Selection();
  texts: readonly string[] = [];
  /** The events of the {@link reportedKinds}, in order. */
  told: TraceEvent[] = [];

  /** Replaces the contents with the summary of this block. `readInFull` is called only if it has a rare event. */
  take(columns: EventColumns, readInFull: ReadInFull): void {
    const { cause, count, first, kind, message, name, node, operation, peer, reason, time } = columns;
    const { ago, departures, gap, notes } = this;
    this.first = first;
    this.count = count;
    this.texts = columns.texts;
    this.told = [];
    departures.count = 0;
    notes.count = 0;

    let hasReported = false;
    let lastNs = 0;
    for (let at = 0; at < count; at += 1) {
      gap[at] = (time[at] as number) - lastNs;
      lastNs = time[at] as number;
      ago[at] = (cause[at] as number) < 0 ? 0 : first + at - (cause[at] as number);
      this.node[at] = (node[at] as number) + 1;

      const code = kind[at] as number;
      const id = message[at] as number;
      if (code === SEND || code === DUPLICATE) departures.push(at, id, (peer[at] as number) + 1, name[at] as number, 0);
      if (isNoted[code] !== true) continue;

      let text: number | undefined = 0;
      if (code === EMIT || code === DUPLICATE) text = name[at];
      else if (code === FAIL) text = reason[at];
      notes.push(at, id < 0 ? (operation[at] as number) : id, (peer[at] as number) + 1, text as number, code);
      hasReported ||= isReported[code] === true;
    }

    if (!hasReported) return;
    readInFull((event) => {
      if (reportedKinds.includes(event.kind)) this.told.push(Object.assign(new TraceEvent(), event));
    });
  }

  /**
   * Saves space: replaces each delivery's row in `notes` by a number in the `detail` of its departure, if that is in
   * this block. The last delivery on each link stays in `notes`, because it shows when the receiver last heard from the
   * sender.
   */
  pairDeliveries(): void {
    const { departures, notes } = this;
    const { at, count, detail, id, peer, text } = notes;
    // One number for a pair of receiver and sender.
    const linkOf = (row: number): number => ((this.node[at[row] as number] as number) << 15) ^ (peer[row] as number);
    const lastDeliveryByLink = new Map<number, number>();
    for (let row = 0; row < count; row += 1) if (detail[row] === DELIVER) lastDeliveryByLink.set(linkOf(row), row);

    const stays = new Uint8Array(count);
    for (const row of lastDeliveryByLink.values()) stays[row] = 1;

    // Rewrite the notes in place. A message's departure is looked up on the assumption that ids are consecutive.
    notes.count = 0;
    for (let row = 0; row < count; row += 1) {
      const departure = (id[row] as number) - (departures.id[0] as number);
      const canMove = detail[row] === DELIVER && stays[row] === 0;
      const isPaired =
        canMove && departure >= 0 && departure < departures.count && departures.id[departure] === id[row];
      if (isPaired) departures.detail[departure] ||= (at[row] as number) - (departures.at[departure] as number);
      else {
        notes.push(
          at[row] as number,
          id[row] as number,
          peer[row] as number,
          text[row] as number,
          detail[row] as number,
        );
      }
    }
  }

  write(out: ByteWriter): void {
    for (const column of [this.gap, this.ago, this.node]) pack(new Float64Array(column.subarray(0, this.count)), out);
    // Texts that no row refers to, mostly keys, are written as "", which keeps the indexes of the others.
    const texts = this.texts.map(() => "");
    for (const selection of [this.departures, this.notes]) {
      selection.write(out);
      for (const place of selection.text.subarray(0, selection.count)) texts[place] = this.texts[place] as string;
    }
    writeValue([texts, this.told.map((event) => ({ ...event }))], out, new Names());
  }

  /** Throws a MalformedError on bytes that {@link write} did not write. */
  read(from: ByteReader, first: number, count: number): void {
    this.first = first;
    this.count = count;
    for (const column of [this.gap, this.ago, this.node]) unpack(from, count, column);
    this.departures.read(from);
    this.notes.read(from);
    const rest = readValue(from, new NameReader());
    if (!Array.isArray(rest)) throw new MalformedError("an array was expected");
    const [texts, told] = rest as [string[], TraceEvent[]];
    this.texts = texts;
    this.told = told;
  }
}
