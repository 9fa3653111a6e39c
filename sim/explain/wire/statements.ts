/** The statements and commands that servers received, in the order in which they executed them, each with its reply. */
import type { TraceEvent, TraceSink } from "../../trace/event.ts";
import { TEST_MACHINE } from "../../trace/service-names.ts";
import { lockHoldersIn } from "../free-text.ts";
import { endpointName, type Names } from "../names.ts";
import { formatDuration } from "../units.ts";
import { describeServerEvent } from "./events.ts";
import { trafficOf } from "../../wire/describe.ts";
import { MysqlSession } from "../../wire/mysql/session.ts";
import { describeQueries, describeResults } from "../../wire/mysql/words.ts";

interface Statement {
  readonly timeNs: number;
  readonly event: number;
  /** `reply`: one that came too late to share its request's row. `event`: one of the server's own. */
  readonly type: "request" | "reply" | "event";
  readonly server: string;
  readonly client: string | undefined;
  /** The PostgreSQL process that serves the connection. */
  readonly process: number | undefined;
  /** The SQL or the command, with its parameters. Empty if the row has none. */
  readonly statement: string;
  readonly wait?: { readonly lock: string; readonly holders: ReturnType<typeof lockHoldersIn> };
  /** Such as `api-1 (105)→db`. */
  readonly between: string;
  readonly text: string;
  reply?: string;
}

export interface StatementRow extends Statement {
  /** What went wrong with the reply. `unsent`: the server committed, and sent none. */
  readonly trouble: "lost" | "unsent" | "error" | "late" | undefined;
  /** The reply and its trouble in words. */
  readonly outcome: string;
}

interface Entry {
  readonly row: Statement;
  /** Whether a client's operation caused it, and not a poll or the test's `check`. */
  readonly isOfOperation: boolean;
  hasCommitted?: boolean;
  hasWaited?: boolean;
  isError?: boolean;
  delayNs?: number;
}

interface Segment {
  readonly id: number;
  readonly seq: number;
}

/** A reply that takes longer is shown with its delay. */
const LATE_NS = 100_000_000;
/** A reply within this time has at most waited for a healthy disk. */
const SYNC_NS = 20_000_000;
const SHOWN_EVENTS = /^(postgres\.(lock\.wait|commit|execute)|redis\.failover)$/;

const isImmediate = ({ row: { timeNs }, hasWaited }: Entry, { time }: TraceEvent): boolean =>
  time === timeNs || (hasWaited !== true && time - timeNs <= SYNC_NS);

function rowOf({ row, delayNs, hasCommitted, isError }: Entry): StatementRow {
  const { reply } = row;
  if (reply === undefined && hasCommitted)
    return { ...row, trouble: "unsent", outcome: "committed (no reply was sent)" };
  if (reply === undefined) return { ...row, trouble: undefined, outcome: "" };
  if (delayNs === undefined) return { ...row, trouble: "lost", outcome: `${reply} (reply lost)` };
  const outcome = delayNs > LATE_NS ? `${reply} (reply takes ${formatDuration(delayNs)})` : reply;
  return { ...row, trouble: isError ? "error" : delayNs > LATE_NS ? "late" : undefined, outcome };
}

const withOutcome = (row: StatementRow): StatementRow =>
  row.outcome === "" ? row : { ...row, text: `${row.text} ⇒ ${row.outcome}`.trim() };

export class Statements implements TraceSink {
  readonly #names: Names;
  readonly #entries: Entry[] = [];
  /** What happens when a message arrives, by its id. */
  readonly #inFlight = new Map<number, (delivery: TraceEvent) => void>();
  /** By direction, connection and sequence number, so that a retransmission is recognized. */
  readonly #segments = new Map<string, Entry | undefined>();
  readonly #lastRequests = new Map<number, Entry | undefined>();
  readonly #processes = new Map<number, number>();
  /** By server and PostgreSQL process. */
  readonly #connections = new Map<string, number>();
  /** By client and connection. */
  readonly #mysqlSessions = new Map<string, MysqlSession>();
  readonly #mysqlTexts = new Map<string, string | undefined>();
  /** What they send each other is replication and monitoring. */
  readonly #servers = new Set<number>();
  /** After a sleep, the events of a real program no longer say which operation they serve. Nor do those of
   * a connection that the test's calls share. */
  readonly #programs = new Set<string>();
  #openCalls = 0;

  constructor(names: Names) {
    this.#names = names;
  }

  event(event: TraceEvent): void {
    if (event.kind === "timer" && event.name === "execve") this.#programs.add(endpointName(event.node, this.#names));
    if (event.kind === "invoke") this.#openCalls += 1;
    if (event.kind === "ok" || event.kind === "fail" || event.kind === "info") this.#openCalls -= 1;
    if (event.kind === "emit" && event.name === "server.started") this.#servers.add(event.node);
    if (event.kind === "send" && !(this.#servers.has(event.node) && this.#servers.has(event.peer))) this.#onSend(event);
    if (event.kind === "deliver") this.#inFlight.get(event.message)?.(event);
    if (event.kind === "deliver" || event.kind === "drop") this.#inFlight.delete(event.message);
    if (event.kind !== "emit" || !SHOWN_EVENTS.test(event.name)) return;
    const { statement = "", client, process, lock, blockedBy } = Object(event.data);
    const request = this.#lastRequests.get(this.#connections.get(`${event.node}:${process}`) ?? -1);
    if (event.name === "postgres.lock.wait" && request !== undefined) request.hasWaited = true;
    // The statement's own row shows it.
    if (event.name === "postgres.commit" && /^commit;?$/i.test(statement) && request && isImmediate(request, event))
      return void (request.hasCommitted = true);
    const server = endpointName(event.node, this.#names);
    const text = describeServerEvent(server, event.name, event.data);
    const wait = typeof blockedBy === "string" && { wait: { lock, holders: lockHoldersIn(blockedBy) } };
    if (text) this.#add(event, { type: "event", server, client, process, statement, ...wait, between: server, text });
  }

  /** The last `count` before a time, with their outcomes in `text`. Polling is left out if there is anything else. */
  before(timeNs: number, count: number): { readonly rows: StatementRow[]; readonly total: number } {
    const earlier = this.#entries.filter(({ row }) => row.timeNs <= timeNs);
    const caused = earlier.filter(({ isOfOperation }) => isOfOperation);
    const rows = (caused.length > 0 ? caused : earlier).slice(-count).map(rowOf);
    return { rows: rows.map(withOutcome), total: earlier.length };
  }

  /** Every row, polling included. */
  all(): StatementRow[] {
    return this.#entries.map(rowOf);
  }

  #add({ time, id, operation, name }: TraceEvent, row: Omit<Statement, "timeNs" | "event">): Entry {
    const mayBeOfCall = this.#openCalls > 0 && (row.client === TEST_MACHINE || this.#programs.has(row.client ?? ""));
    const isOfOperation = operation >= 0 || mayBeOfCall || name === "redis.failover";
    const entry = { row: { timeNs: time, event: id, ...row }, isOfOperation };
    this.#entries.push(entry);
    return entry;
  }

  /** Undefined unless the segment completes a query or a result. A retransmission has the text of the original. */
  #mysqlText(key: string, connection: string, isRequest: boolean, bytes: string): string | undefined {
    const session = this.#mysqlSessions.get(connection) ?? new MysqlSession();
    this.#mysqlSessions.set(connection, session);
    if (!this.#mysqlTexts.has(key))
      this.#mysqlTexts.set(
        key,
        isRequest ? describeQueries(session.onRequest(bytes)) : describeResults(session.onReply(bytes)),
      );
    return this.#mysqlTexts.get(key);
  }

  #onSend(sent: TraceEvent): void {
    const traffic = trafficOf(sent.name, sent.data);
    if (traffic === undefined) return;
    const [{ id, seq }, { system, bytes, isRequest, isSetup, isError }] = [sent.data as Segment, traffic];
    const [key, connection] = [`${sent.node}:${id}:${seq}`, `${isRequest ? sent.node : sent.peer}:${id}`];
    const text = system === "mysql" ? this.#mysqlText(key, connection, isRequest, bytes) : traffic.text;
    if (text === undefined) return;
    if (!isRequest && traffic.process !== undefined) {
      this.#processes.set(id, traffic.process);
      this.#connections.set(`${sent.node}:${traffic.process}`, id);
    }
    const ends = [sent.node, sent.peer].map((one) => endpointName(one, this.#names));
    const [client, server] = (isRequest ? ends : ends.reverse()) as [string, string];
    const process = this.#processes.get(id);
    const session = process === undefined ? client : `${client} (${process})`;
    const row = { server, client, process, between: isRequest ? `${session}→${server}` : `${server}→${session}` };
    if (isRequest) {
      return void this.#inFlight.set(sent.message, (delivery) => {
        if (this.#segments.has(key)) return;
        this.#segments.set(key, undefined);
        const entry = isSetup ? undefined : this.#add(delivery, { type: "request", ...row, statement: text, text });
        this.#lastRequests.set(id, entry);
      });
    }
    const request = this.#segments.has(key) ? undefined : this.#lastRequests.get(id);
    // An immediate reply shares the row of its request.
    const isShared = request !== undefined && isImmediate(request, sent) && request.row.reply === undefined;
    const own = isShared ? request : request && this.#add(sent, { type: "reply", ...row, statement: "", text: "" });
    if (own !== undefined) [own.row.reply, own.isError] = [text, isError];
    const entry = this.#segments.get(key) ?? own;
    this.#segments.set(key, entry);
    if (entry) this.#inFlight.set(sent.message, ({ time }) => (entry.delayNs ??= time - entry.row.timeNs));
  }
}
