/** The statements and commands that servers received, in the order in which they executed them, each with its reply. */
import type { TraceEvent, TraceSink } from "../../trace/event.ts";
import { endpointName, type Names } from "../names.ts";
import { formatDuration } from "../units.ts";
import { describeServerEvent } from "./events.ts";
import { describeServerTraffic, isServerPort } from "./index.ts";

export interface StatementRow {
  readonly timeNs: number;
  readonly event: number;
  /** Such as `api-1 (105)→db`, with the id of the PostgreSQL process that serves the connection. */
  readonly between: string;
  readonly text: string;
}

interface Entry extends StatementRow {
  /** Whether a client's operation caused it, and not a poll or the test's `check`. */
  readonly isOfOperation: boolean;
  hasCommitted?: boolean;
  hasWaited?: boolean;
  reply?: string;
  delayNs?: number;
}

interface Segment {
  readonly port: number;
  readonly id: number;
  readonly seq: number;
}

/** A reply that takes longer is shown with its delay. */
const LATE_NS = 100_000_000;
/** A reply within this time has at most waited for a healthy disk. */
const SYNC_NS = 20_000_000;
const SHOWN_EVENTS = /^(postgres\.(lock\.wait|commit|execute)|redis\.failover)$/;
const HANDSHAKE = /^(connect as|connected,|disconnect$|SSL request|no SSL|(INFO|HELLO|CLIENT SETINFO)\b)/;

const isImmediate = ({ timeNs, hasWaited }: Entry, { time }: TraceEvent): boolean =>
  time === timeNs || (hasWaited !== true && time - timeNs <= SYNC_NS);

function outcomeOf({ reply, delayNs, hasCommitted }: Entry): string {
  if (reply === undefined) return hasCommitted === true ? "committed (no reply was sent)" : "";
  if (delayNs === undefined) return `${reply} (reply lost)`;
  return delayNs > LATE_NS ? `${reply} (reply takes ${formatDuration(delayNs)})` : reply;
}

export class Statements implements TraceSink {
  readonly #names: Names;
  readonly #entries: Entry[] = [];
  /** What happens when a message arrives, by its id. */
  readonly #inFlight = new Map<number, (delivery: TraceEvent) => void>();
  /** By direction, connection and sequence number, so that a retransmission is recognized. */
  readonly #segments = new Map<string, Entry | undefined>();
  readonly #lastRequests = new Map<number, Entry | undefined>();
  readonly #processes = new Map<number, string>();
  /** By server and PostgreSQL process. */
  readonly #connections = new Map<string, number>();
  /** What they send each other is replication and monitoring. */
  readonly #servers = new Set<number>();

  constructor(names: Names) {
    this.#names = names;
  }

  event(event: TraceEvent): void {
    if (event.kind === "emit" && event.name === "server.started") this.#servers.add(event.node);
    if (event.kind === "send" && !(this.#servers.has(event.node) && this.#servers.has(event.peer))) this.#onSend(event);
    if (event.kind === "deliver") this.#inFlight.get(event.message)?.(event);
    if (event.kind === "deliver" || event.kind === "drop") this.#inFlight.delete(event.message);
    if (event.kind !== "emit" || !SHOWN_EVENTS.test(event.name)) return;
    const { statement, process } = Object(event.data);
    const request = this.#lastRequests.get(this.#connections.get(`${event.node}:${process}`) ?? -1);
    if (event.name === "postgres.lock.wait" && request !== undefined) request.hasWaited = true;
    // The statement's own row shows it.
    if (event.name === "postgres.commit" && /^commit;?$/i.test(statement) && request && isImmediate(request, event))
      return void (request.hasCommitted = true);
    const server = endpointName(event.node, this.#names);
    const text = describeServerEvent(server, event.name, event.data);
    if (text !== undefined) this.#add(event, server, text);
  }

  /** The last `count` before a time. Polling is left out if there is anything else. */
  before(timeNs: number, count: number): { readonly rows: StatementRow[]; readonly total: number } {
    const earlier = this.#entries.filter((entry) => entry.timeNs <= timeNs);
    const caused = earlier.filter(({ isOfOperation }) => isOfOperation);
    const shown = (caused.length > 0 ? caused : earlier).slice(-count);
    const rows = shown.map((entry) => {
      const [{ timeNs, event, between, text }, outcome] = [entry, outcomeOf(entry)];
      return { timeNs, event, between, text: outcome === "" ? text : `${text} ⇒ ${outcome}`.trim() };
    });
    return { rows, total: earlier.length };
  }

  /** Every row, polling included, with its outcome apart from its text. */
  all(): (StatementRow & { readonly outcome: string })[] {
    return this.#entries.map((entry) => ({ ...entry, outcome: outcomeOf(entry) }));
  }

  #add({ time, id, operation, name }: TraceEvent, between: string, text: string): Entry {
    const entry = {
      timeNs: time,
      event: id,
      between,
      text,
      isOfOperation: operation >= 0 || name === "redis.failover",
    };
    this.#entries.push(entry);
    return entry;
  }

  #onSend(sent: TraceEvent): void {
    const text = describeServerTraffic(sent.name, sent.data);
    if (text === undefined) return;
    const { port, id, seq } = sent.data as Segment;
    const key = `${sent.node}:${id}:${seq}`;
    const process = /^connected, process (\d+)/.exec(text)?.[1];
    if (process !== undefined) {
      this.#processes.set(id, ` (${process})`);
      this.#connections.set(`${sent.node}:${process}`, id);
    }
    const [from, to] = [sent.node, sent.peer].map((one) => endpointName(one, this.#names));
    const session = this.#processes.get(id) ?? "";
    const between = isServerPort(port) ? `${from}${session}→${to}` : `${from}→${to}${session}`;
    if (isServerPort(port)) {
      return void this.#inFlight.set(sent.message, (delivery) => {
        if (this.#segments.has(key)) return;
        this.#segments.set(key, undefined);
        this.#lastRequests.set(id, HANDSHAKE.test(text) ? undefined : this.#add(delivery, between, text));
      });
    }
    if (!this.#segments.has(key)) this.#segments.set(key, this.#onReply(sent, id, between, text));
    const entry = this.#segments.get(key);
    if (entry !== undefined) this.#inFlight.set(sent.message, ({ time }) => (entry.delayNs ??= time - entry.timeNs));
  }

  /** An immediate reply shares the row of its request. */
  #onReply(sent: TraceEvent, connection: number, between: string, reply: string): Entry | undefined {
    const request = this.#lastRequests.get(connection);
    if (request === undefined) return undefined;
    return Object.assign(
      isImmediate(request, sent) && request.reply === undefined ? request : this.#add(sent, between, ""),
      { reply },
    );
  }
}
