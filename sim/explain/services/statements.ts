/**
 * Lists the statements and commands that servers such as PostgreSQL and Redis received, in the order in which they
 * executed them, each with its reply. A request's row is added when it arrives. An immediate reply shares that row, and
 * one that had to wait gets a separate row.
 *
 * `Traffic` decodes the trace's segments. A conversation is one connection, and a transmission is the decoded content
 * of one segment, with the operations that it `started` or `answered`. After each event, `traffic.sent` has what was
 * just sent, and `traffic.readable` what has just arrived.
 */
import type { TraceEvent, TraceSink } from "../../trace/event.ts";
import { TEST_MACHINE } from "../../trace/service-names.ts";
import type { Conversation, Transmission } from "../../wire/conversations.ts";
import type { Operation } from "../../wire/operation.ts";
import { PostgresDecoder } from "../../wire/postgres/decoder.ts";
import { describeReply, wordsOf } from "../../wire/words.ts";
import { lockHoldersIn } from "../free-text.ts";
import { endpointName, type Names } from "../names.ts";
import { formatDuration } from "../../text/units.ts";
import { describeServerEvent } from "./events.ts";
import { Traffic } from "./traffic.ts";

interface Statement {
  readonly timeNs: number;
  readonly event: number;
  /**
   * `reply`: a reply too late to share its request's row. `event`: something that the server did, such as a lock
   * wait.
   */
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
  /** The reply as text, with a note if it was lost, late or never sent. */
  readonly outcome: string;
}

/** A row, with what has been learned about it since it was added. */
interface Entry {
  readonly row: Statement;
  /** Whether a client's operation caused it, rather than background polling or the test's `check`. */
  readonly isOfOperation: boolean;
  hasCommitted?: boolean;
  hasWaited?: boolean;
  isError?: boolean;
  /** How long the reply was in flight. Unset if it has not arrived. */
  delayNs?: number;
}

/** A reply that takes longer is shown with its delay. */
const LATE_NS = 100_000_000;
/** A reply within this time counts as immediate: it has waited for no more than a sync on a healthy disk. */
const SYNC_NS = 20_000_000;
const SHOWN_EVENTS = /^(postgres\.(lock\.wait|commit|execute)|redis\.failover)$/;

/** Whether an event followed a request without a wait for a lock, or for more than a healthy disk. */
const isImmediate = ({ row: { timeNs }, hasWaited }: Entry, { time }: TraceEvent): boolean =>
  time === timeNs || (hasWaited !== true && time - timeNs <= SYNC_NS);

function rowOf({ row, delayNs, hasCommitted, isError }: Entry): StatementRow {
  const { reply } = row;
  if (reply === undefined && hasCommitted) {
    return { ...row, trouble: "unsent", outcome: "committed (no reply was sent)" };
  }
  if (reply === undefined) return { ...row, trouble: undefined, outcome: "" };
  if (delayNs === undefined) return { ...row, trouble: "lost", outcome: `${reply} (reply lost)` };

  const isLate = delayNs > LATE_NS;
  const outcome = isLate ? `${reply} (reply takes ${formatDuration(delayNs)})` : reply;
  if (isError) return { ...row, trouble: "error", outcome };
  return { ...row, trouble: isLate ? "late" : undefined, outcome };
}

const withOutcome = (row: StatementRow): StatementRow =>
  row.outcome === "" ? row : { ...row, text: `${row.text} ⇒ ${row.outcome}`.trim() };

export class Statements implements TraceSink {
  readonly #names: Names;
  readonly #entries: Entry[] = [];
  readonly traffic: Traffic;
  readonly #lastRequests = new WeakMap<Conversation<number>, Entry | undefined>();
  readonly #requests = new WeakMap<Operation, Entry>();
  /** The rows whose replies a segment carries. */
  readonly #replies = new WeakMap<Transmission<number>, Entry[]>();
  /** By server and PostgreSQL process. */
  readonly #connections = new Map<string, Conversation<number>>();
  /**
   * The nodes that run real programs. Their events lose the id of the operation that they serve after a sleep, and so
   * do those of a connection that the test's calls share. So any request of such a node or of the test is attributed
   * to an operation while one is in progress (`#openCalls`).
   */
  readonly #programs = new Set<string>();
  #openCalls = 0;

  constructor(names: Names) {
    this.#names = names;
    this.traffic = new Traffic(names);
  }

  event(event: TraceEvent): void {
    if (event.kind === "timer" && event.name === "execve") this.#programs.add(endpointName(event.node, this.#names));
    if (event.kind === "invoke") this.#openCalls += 1;
    if (event.kind === "ok" || event.kind === "fail" || event.kind === "info") this.#openCalls -= 1;

    this.traffic.event(event);
    const { transmission, isRepeated } = this.traffic.sent ?? {};
    if (transmission?.isRequest === false && isRepeated === false && isListed(transmission)) {
      this.#onReply(event, transmission);
    }
    for (const readable of this.traffic.readable.filter(isListed)) this.#onArrival(event, readable);
    if (event.kind === "emit" && SHOWN_EVENTS.test(event.name)) this.#onServerEvent(event);
  }

  #onServerEvent(event: TraceEvent): void {
    const { statement = "", client, process, lock, blockedBy } = Object(event.data);
    const conversation = this.#connections.get(`${event.node}:${process}`);
    const request = conversation && this.#lastRequests.get(conversation);
    if (event.name === "postgres.lock.wait" && request !== undefined) request.hasWaited = true;

    // A prompt commit needs no row, because the row of its COMMIT statement shows it.
    const isExplicitCommit = event.name === "postgres.commit" && /^commit;?$/i.test(statement);
    if (isExplicitCommit && request && isImmediate(request, event)) {
      request.hasCommitted = true;
      return;
    }

    const server = endpointName(event.node, this.#names);
    const text = describeServerEvent(server, event.name, event.data);
    const wait = typeof blockedBy === "string" && { wait: { lock, holders: lockHoldersIn(blockedBy) } };
    if (text) this.#add(event, { type: "event", server, client, process, statement, ...wait, between: server, text });
  }

  /**
   * The last `count` rows up to a time, with their outcomes in `text`, and the total number of rows until then. Polling
   * is left out unless there is nothing else.
   */
  before(timeNs: number, count: number): { readonly rows: StatementRow[]; readonly total: number } {
    const earlier = this.#entries.filter(({ row }) => row.timeNs <= timeNs);
    const caused = earlier.filter(({ isOfOperation }) => isOfOperation);
    const rows = (caused.length > 0 ? caused : earlier).slice(-count).map(rowOf);
    return { rows: rows.map(withOutcome), total: earlier.length };
  }

  /** Every row, polling included. */
  // oxlint-disable-next-line id-denylist -- Other modules call it by this name.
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

  /** The client and server of a transmission's connection, and the label of its direction. */
  #endsOf({ conversation, isRequest }: Transmission<number>) {
    const [client, server] = [conversation.client, conversation.server].map((endpoint) =>
      endpointName(endpoint, this.#names),
    );
    const process = processOf(conversation);
    const session = process === undefined ? client : `${client} (${process})`;
    return {
      server: server ?? "",
      client,
      process,
      between: isRequest ? `${session}→${server}` : `${server}→${session}`,
    };
  }

  /** Records that replies have arrived, and adds the rows of the requests that have. */
  #onArrival(delivery: TraceEvent, transmission: Transmission<number>): void {
    const { conversation, isRequest, started } = transmission;
    const ends = this.#endsOf(transmission);
    const add = (text: string): Entry => this.#add(delivery, { type: "request", ...ends, statement: text, text });

    for (const entry of this.#replies.get(transmission) ?? []) entry.delayNs ??= delivery.time - entry.row.timeNs;
    // On an unordered connection each request gets a row. On an ordered one, the whole segment gets one.
    if (!isOrdered(conversation)) {
      for (const operation of started.filter(({ isSetup }) => isSetup !== true)) {
        this.#requests.set(operation, add(operation.text));
      }
    }
    const words = isRequest && isOrdered(conversation) ? wordsOf(transmission) : undefined;
    if (words !== undefined) this.#lastRequests.set(conversation, words.isSetup ? undefined : add(words.text));
  }

  /** Adds the replies that a server sends to their requests' rows, or to new ones. */
  #onReply(sent: TraceEvent, transmission: Transmission<number>): void {
    const { conversation, answered } = transmission;
    const ends = this.#endsOf(transmission);
    if (ends.process !== undefined) this.#connections.set(`${sent.node}:${ends.process}`, conversation);
    const attachReply = (request: Entry | undefined, text: string, isError: boolean): Entry[] => {
      if (request === undefined) return [];
      // An immediate reply shares its request's row. On an unordered connection every first reply does.
      const isShared = (isImmediate(request, sent) || !isOrdered(conversation)) && request.row.reply === undefined;
      const entry = isShared ? request : this.#add(sent, { type: "reply", ...ends, statement: "", text: "" });
      entry.row.reply = text;
      entry.isError = isError;
      return [entry];
    };

    const words = isOrdered(conversation) ? wordsOf(transmission) : undefined;
    const entries =
      words === undefined
        ? answered.flatMap((operation) =>
            attachReply(this.#requests.get(operation), describeReply(operation), operation.reply?.type === "error"),
          )
        : attachReply(this.#lastRequests.get(conversation), words.text, words.isError);
    this.#replies.set(transmission, entries);
  }
}

/** Whether this file lists the transmission. The replay has separate rows for HTTP, TLS and unknown protocols. */
export const isListed = ({ conversation }: Transmission<number>): boolean =>
  !["http", "plain", "tls"].includes(conversation.protocol);

/** Whether a connection's replies come in the order of its requests. A row then stands for a whole segment. */
const isOrdered = ({ protocol }: Conversation<number>): boolean => ["postgresql", "mysql", "redis"].includes(protocol);

const processOf = ({ decoder }: Conversation<number>): number | undefined =>
  decoder instanceof PostgresDecoder && decoder.process !== 0 ? decoder.process : undefined;
