/** Follows each connection's statements, and emits commits, errors and lock waits. */
import {
  describeParameters,
  describeStatement,
  fieldsOf,
  int32,
  PROTOCOL_3,
  readFrames,
  startupParameters,
  stringsOf,
  type Frame,
} from "../../../wire/postgres/messages.ts";
import type { Observed } from "../../programs/process.ts";
import type { Observer } from "../../programs/surroundings.ts";
import { describeLock, LockMonitor, type LockRow } from "./lock-monitor.ts";

interface Session {
  readonly client: string;
  readonly prepared: Map<string, string>;
  /** The statements that have not completed, one for each ReadyForQuery that is due. */
  readonly pending: string[];
  /** The statements since the last Sync. */
  batch: string[];
  database: string;
  pid: number;
  input: string;
  output: string;
  hasWritten: boolean;
  hasFailed: boolean;
  /** A COMMIT of the current statements has ended a transaction that wrote. Another one may have begun since. */
  hasCommitted: boolean;
  hasJustParsed: boolean;
  /** The last lock wait that was emitted for its statement. */
  wait: string;
}

/**
 * The tags of commands that change nothing, or no row. A function in a SELECT may still write, which its sync shows,
 * and so may a WITH clause.
 */
const READING_TAG =
  /^(SELECT|SHOW|SET|RESET|BEGIN|START|COMMIT|ROLLBACK|SAVEPOINT|RELEASE|FETCH|MOVE|DECLARE|CLOSE|EXPLAIN|PREPARE|DEALLOCATE|DISCARD|LISTEN|UNLISTEN|LOCK|COPY|DO|CALL|CHECKPOINT)\b|\d* 0\0$/;
const WRITING_TEXT =
  /^\s*(WITH\b.*\b(INSERT\s+INTO|UPDATE\s+\S+\s+SET|DELETE\s+FROM)\b|COPY\b.*\bFROM\s+STDIN|CREATE\b)/is;

export class PostgresObserver implements Observer {
  lastRequest = "";
  readonly #observed: Observed;
  readonly #sessions = new Map<number, Session>();
  readonly #monitors = new Map<string, LockMonitor>();
  readonly #slots: number;
  #mayHaveNewWaits = false;

  /** `slots`: how many connections the server accepts from a user who is no superuser. */
  constructor(observed: Observed, slots: number) {
    this.#slots = slots;
    this.#observed = observed;
  }

  onOpen(connection: number, address: string): void {
    const texts = { client: this.#observed.nameOf(address), database: "", input: "", output: "", wait: "" };
    const flags = { hasJustParsed: false, hasWritten: false, hasFailed: false, hasCommitted: false };
    this.#sessions.set(connection, { prepared: new Map(), pending: [], batch: [], pid: 0, ...texts, ...flags });
    this.#freeSlots();
  }

  /** Near the limit, our connections last only for one question, so that they take no client's slot. */
  #freeSlots(): void {
    if (this.#sessions.size + this.#monitors.size < this.#slots) return;
    for (const monitor of this.#monitors.values()) monitor.closeWhenAnswered();
  }

  /** Our connection leaves a database with its last client, so that the database can be dropped. */
  onClose(connection: number): void {
    const { database } = this.#sessions.get(connection) as Session;
    this.#sessions.delete(connection);
    this.#mayHaveNewWaits = true;
    if ([...this.#sessions.values()].some((session) => session.database === database)) return;
    this.#monitors.get(database)?.close();
  }

  onInput(connection: number, bytes: Buffer): void {
    const session = this.#sessions.get(connection) as Session;
    const { frames, rest } = readFrames(session.input + bytes.toString("latin1"));
    session.input = rest;
    for (const frame of frames) this.#onRequest(session, frame);
  }

  onOutput(connection: number, bytes: Buffer): void {
    const session = this.#sessions.get(connection) as Session;
    const text = bytes.toString("latin1");
    if (session.pid === 0 && text === "N") return; // The reply to an SSL request has no frame.
    const { frames, rest } = readFrames(session.output + text);
    session.output = rest;
    for (const frame of frames) this.#onReply(session, frame);
  }

  onSync(process: number): void {
    for (const session of this.#sessions.values())
      session.hasWritten ||= session.pid === process && session.pending.length > 0;
  }

  onIdle(): void {
    const syncing = this.#observed.boot.syncingThreads;
    const running = [...this.#sessions.values()].filter(({ pending, pid }) => pending.length > 0 && !syncing.has(pid));
    const unexplained = this.#mayHaveNewWaits ? running : running.filter(({ wait }) => wait === "");
    this.#mayHaveNewWaits = false;
    for (const database of new Set(unexplained.map((session) => session.database))) {
      const sessions = unexplained.filter((one) => one.database === database);
      for (const session of sessions) session.wait ||= "no lock";
      this.#monitorOf(database).ask((rows) => {
        for (const session of sessions.filter(({ pending }) => pending.length > 0))
          this.#onWait(
            session,
            rows.find(([pid]) => Number(pid) === session.pid),
          );
      });
    }
    this.#freeSlots();
  }

  #onRequest(session: Session, { type, body }: Frame): void {
    if (type === "" && int32(body, 0) >> 16 === PROTOCOL_3 >> 16) {
      const parameters = startupParameters(body);
      session.database = parameters.get("database") || (parameters.get("user") ?? "");
    }
    const [first = "", second = ""] = type !== "" && "PBQ".includes(type) ? stringsOf(body, 2) : [];
    if (type === "P") session.prepared.set(first, describeStatement(second));
    if (type === "Q" || type === "B") {
      const statement =
        type === "Q" ? describeStatement(first) : session.prepared.get(second) + describeParameters(body);
      session.batch.push((this.lastRequest = statement));
      session.hasWritten ||= WRITING_TEXT.test(statement);
      // The text of a prepared statement is not in the message that executes it.
      if (type === "B" && !session.hasJustParsed) this.#emit("postgres.execute", session, { statement });
    }
    session.hasJustParsed = type === "P";
    if (type === "Q" || type === "S") session.pending.push(describeStatement(session.batch.splice(0).join("; ")));
  }

  #onReply(session: Session, { type, body }: Frame): void {
    if (type === "K") session.pid = int32(body, 0);
    if (type === "C" && !READING_TAG.test(body)) session.hasWritten = true;
    if (type === "C" && body.startsWith("ROLLBACK")) session.hasFailed = true;
    if (type === "C" && body.startsWith("COMMIT") && session.hasWritten)
      Object.assign(session, { hasCommitted: true, hasWritten: false });
    if (type === "E") {
      const { C: code = "", M: message = "" } = fieldsOf(body);
      session.hasFailed = true;
      this.#emit("postgres.error", session, { code, message });
    }
    if (type !== "Z") return;
    const statement = session.pending.shift();
    const hasCommitted = session.hasCommitted || (session.hasWritten && !session.hasFailed && body === "I");
    session.hasCommitted = false;
    if (hasCommitted && statement !== undefined) this.#emit("postgres.commit", session, { statement });
    // The end of a transaction passes its locks on, so the remaining waiters may wait for another session.
    this.#mayHaveNewWaits ||= body !== "T" || hasCommitted;
    Object.assign(session, { hasWritten: session.hasWritten && body !== "I", hasFailed: false, wait: "" });
  }

  #onWait(session: Session, row: LockRow | undefined): void {
    const before = session.wait;
    session.wait = row?.join() ?? "no lock";
    if (row === undefined || session.wait === before) return;
    const holders = [...new Set((row[3] ?? "").split(" "))].map((pid) => {
      const holder = [...this.#sessions.values()].find((one) => one.pid === Number(pid));
      return `${holder?.client ?? "a closed connection"} (process ${pid})`;
    });
    const fields = { lock: describeLock(row), blockedBy: holders.join(", "), statement: session.pending[0] ?? "" };
    this.#emit("postgres.lock.wait", session, fields);
  }

  #monitorOf(database: string): LockMonitor {
    if (this.#monitors.get(database)?.isOpen !== true)
      this.#monitors.set(database, new LockMonitor(this.#observed.boot, database));
    return this.#monitors.get(database) as LockMonitor;
  }

  #emit(event: string, { client, pid }: Session, fields: { readonly [name: string]: string }): void {
    this.#observed.emit(event, { client, process: pid, ...fields });
  }
}
