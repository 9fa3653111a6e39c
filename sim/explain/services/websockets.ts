/**
 * Lists a run's WebSocket messages in the order of sending, for the report of a failure. It keeps the first 12 rows and
 * the last 28, and from between them only a few crashes and lost messages.
 *
 * `Traffic` decodes the TCP segments in the trace. A conversation is one connection, and a transmission is the decoded
 * content of one segment, with the messages that it `started` and the requests that it `answered`. After each event,
 * `traffic.sent` has what was just sent, and `traffic.readable` what has just arrived.
 */
import { increment } from "../../data/maps.ts";
import type { TraceEvent, TraceSink } from "../../trace/event.ts";
import { abridge } from "../../wire/bytes.ts";
import type { Conversation, Transmission } from "../../wire/conversations.ts";
import { isSegment, type Segment } from "../../wire/segments.ts";
import { crashPhrase } from "../fault.ts";
import { endpointName, type Names } from "../names.ts";
import { countOf } from "../../text/units.ts";
import { journalEntryOf } from "./files.ts";
import { Traffic } from "./traffic.ts";

interface Row {
  /** Among all rows, including the omitted ones. */
  readonly position: number;
  readonly isCrash?: true;
  readonly timeNs: number;
  readonly text: string;
  readonly transmission?: Transmission<number>;
}

const FIRST_ROWS = 12;
const LAST_ROWS = 28;
/** Between those, this many crashes and this many lost messages are kept. */
const MIDDLE_ROWS = 6;
/** A message that takes longer is shown with its time of arrival. */
const LATE_NS = 200_000_000;

const timeText = (ns: number): string => `${(ns / 1e9).toFixed(3)}s`;
/** The sum of the ports makes the key the same in both directions. */
const connectionOf = ({ id, port, fromPort }: Segment): string => `${id} ${port + fromPort}`;

export class WebSocketLog implements TraceSink {
  readonly takesAnnotations = false;
  readonly #names: Names;
  readonly #traffic: Traffic;
  /** The connections that have sent an `Upgrade: websocket` header. Only these are decoded. */
  readonly #upgrading = new Set<string>();
  /** The connections whose handshake has completed, and that neither side has closed. */
  readonly #open = new WeakSet<Conversation<number>>();
  readonly #arrivals = new WeakMap<Transmission<number>, number>();
  readonly #rows: Row[] = [];
  /** By node: its writes to files since its last fsync. */
  readonly #unsynced = new Map<number, number>();
  /** The crashes and the lost messages that are kept from the middle of the run. */
  readonly #crashes: Row[] = [];
  #lost: Row[] = [];
  #count = 0;

  constructor(names: Names) {
    this.#names = names;
    this.#traffic = new Traffic(names);
  }

  event(event: TraceEvent): void {
    const { kind, name, data, time } = event;
    const isHttp = kind === "send" && name === "HTTP";
    if (isHttp && isSegment(data) && /^upgrade: *websocket/im.test(data.text ?? "")) {
      this.#upgrading.add(connectionOf(data));
    }
    if (this.#upgrading.size === 0) return;

    const isOfOtherConnection = kind === "send" && !(isSegment(data) && this.#upgrading.has(connectionOf(data)));
    if (isOfOtherConnection) return;

    this.#traffic.event(event);
    for (const transmission of this.#traffic.readable) this.#arrivals.set(transmission, time);
    if (kind === "send") this.#onSend(event);
    if (kind === "crash") this.#onCrash(event);

    const change = journalEntryOf(event)?.op;
    if (change === "write") increment(this.#unsynced, event.node);
    if (change === "fsync") this.#unsynced.delete(event.node);
  }

  /**
   * Adds a row for a crash. The event's `name` is what the node loses, which is `nothing` if unsynced writes survive.
   */
  #onCrash({ node, time: timeNs, reason, name: lose }: TraceEvent): void {
    const writes = lose === "nothing" ? undefined : this.#unsynced.get(node);
    if (writes !== undefined) this.#unsynced.delete(node);
    const unsynced = writes === undefined ? "" : `; no fsync followed its last ${countOf(writes, "file write")}`;
    this.#add({
      timeNs,
      text: `${endpointName(node, this.#names)} ${crashPhrase(reason, lose)}${unsynced}`,
      isCrash: true,
    });
  }

  #onSend({ name, node, peer, time: timeNs }: TraceEvent): void {
    const { conversation, transmission, isRepeated } = this.#traffic.sent ?? {};
    if (conversation?.protocol !== "websocket" || isRepeated === true) return;

    const from = endpointName(node, this.#names);
    const to = endpointName(peer, this.#names);
    if ((name === "FIN" || name === "RST") && this.#open.delete(conversation)) {
      this.#add({
        timeNs,
        text: `${from} ${name === "FIN" ? "closes its" : "resets an earlier"} connection with ${to}`,
      });
    }

    if (transmission === undefined) return;
    // The only request that gets an answer is the handshake, so the sender of this segment is the server.
    if (transmission.answered.length > 0) {
      this.#open.add(conversation);
      this.#add({ timeNs, text: `${to} connects to ${from}` });
    }

    for (const { text, values, isSetup } of transmission.started) {
      if (isSetup !== true) {
        this.#add({ timeNs, text: `${from}→${to} ${abridge(values[0] ?? text, 160)}`, transmission });
      }
    }
  }

  #add(row: Omit<Row, "position">): void {
    this.#rows.push({ ...row, position: this.#count });
    this.#count += 1;
    if (this.#rows.length <= FIRST_ROWS + LAST_ROWS) return;

    // The oldest of the last rows is dropped, unless it is one of the first few crashes or lost messages.
    const evicted = this.#rows.splice(FIRST_ROWS, 1)[0]!;
    if (evicted.isCrash && this.#crashes.length < MIDDLE_ROWS) this.#crashes.push(evicted);
    // A message that was still in flight when it was evicted may have arrived since, so the list is filtered again.
    this.#lost = [...this.#lost, evicted]
      .filter((candidate) => this.#arrivalNs(candidate) === undefined)
      .slice(0, MIDDLE_ROWS);
  }

  /** Undefined for a message that has not arrived. A row that is not a message counts as arriving at once. */
  #arrivalNs({ timeNs, transmission }: Row): number | undefined {
    return transmission === undefined ? timeNs : this.#arrivals.get(transmission);
  }

  #line(row: Row): string {
    const line = `  ${timeText(row.timeNs).padStart(7)}  ${row.text}`;
    const arrivalNs = this.#arrivalNs(row);
    if (arrivalNs === undefined) return `${line} (never arrives)`;
    return arrivalNs - row.timeNs > LATE_NS ? `${line} (arrives at ${timeText(arrivalNs)})` : line;
  }

  /** Empty if no message was sent. */
  lines(): string[] {
    const rows = [...this.#rows, ...this.#crashes, ...this.#lost].sort((a, b) => a.position - b.position);
    if (rows.every(({ transmission }) => transmission === undefined)) return [];
    const lines = rows.flatMap((row, index) => {
      const omitted = row.position - (rows[index - 1]?.position ?? -1) - 1;
      return [...(omitted > 0 ? [`  … ${countOf(omitted, "more line")}`] : []), this.#line(row)];
    });
    return rows.length < this.#count ? [...lines, "  The replay has all messages."] : lines;
  }
}
