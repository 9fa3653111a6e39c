/**
 * Decodes each client connection's traffic, and emits events for statements, commits, errors and lock waits.
 * If the server is idle while a statement is running, a monitor (our own connection) asks which lock it waits for.
 *
 * Omitted: commits of read-only transactions, and waits for anything but a lock. Whether a transaction wrote is
 * inferred from its statements' text, their command tags and the backend's disk syncs.
 */
import type { Operation } from "../../../wire/operation.ts";
import { PostgresDecoder } from "../../../wire/postgres/decoder.ts";
import { describeStatement } from "../../../wire/postgres/messages.ts";
import type { Observed } from "../../../guests/programs/process.ts";
import type { Observer } from "../../../guests/programs/surroundings.ts";
import { describeLock, LockMonitor, type LockRow } from "./lock-monitor.ts";

interface Session {
  readonly client: string;
  readonly decoder: PostgresDecoder;
  /** The current transaction is known to have written. */
  hasWritten: boolean;
  /** The current statements have failed or rolled back. */
  hasFailed: boolean;
  /** A COMMIT of the current statements has ended a transaction that wrote. Another one may have begun since. */
  hasCommitted: boolean;
  /** The lock that its statement was last seen waiting for, "no lock", or "" if that has not been checked. */
  wait: string;
}

/**
 * The command tags that show no write: those of commands that change nothing, and any with a count of 0, such as
 * `UPDATE 0`. A SELECT may still write. For a function its disk sync shows that, and for a WITH clause `WRITING_TEXT`.
 */
const READING_TAG =
  /^(SELECT|SHOW|SET|RESET|BEGIN|START|COMMIT|ROLLBACK|SAVEPOINT|RELEASE|FETCH|MOVE|DECLARE|CLOSE|EXPLAIN|PREPARE|DEALLOCATE|DISCARD|LISTEN|UNLISTEN|LOCK|COPY|DO|CALL|CHECKPOINT)\b|\d* 0$/;
const WRITING_TEXT =
  /^\s*(WITH\b.*\b(INSERT\s+INTO|UPDATE\s+\S+\s+SET|DELETE\s+FROM)\b|COPY\b.*\bFROM\s+STDIN|CREATE\b)/is;

const textOf = (statements: readonly Operation[] = []): string =>
  describeStatement(statements.map(({ summary }) => summary).join("; "));

/** Whether it has sent statements for which ReadyForQuery has not come yet. */
const isRunning = ({ decoder }: Session): boolean => decoder.batches.length > 0;

export class PostgresObserver implements Observer {
  lastRequest = "";
  readonly #observed: Observed;
  readonly #sessions = new Map<number, Session>();
  readonly #monitors = new Map<string, LockMonitor>();
  readonly #slots: number;
  #mayHaveNewWaits = false;

  /** `slots`: how many connections the server accepts from a non-superuser. */
  constructor(observed: Observed, slots: number) {
    this.#slots = slots;
    this.#observed = observed;
  }

  onOpen(connection: number, address: string): void {
    const decoder = new PostgresDecoder({
      onExecute: ({ summary = "" }) => this.#emit("postgres.execute", session, { statement: summary }),
      onComplete: (tag) => onComplete(session, tag),
      onError: (code, message) => {
        session.hasFailed = true;
        this.#emit("postgres.error", session, { code, message });
      },
      onReady: (statements, status) => this.#onReady(session, statements, status),
    });
    const flags = { hasWritten: false, hasFailed: false, hasCommitted: false };
    const session: Session = { client: this.#observed.nameOf(address), decoder, wait: "", ...flags };
    this.#sessions.set(connection, session);
    this.#freeSlots();
  }

  /** Near the connection limit, monitors close after each query, so that they take no client's slot. */
  #freeSlots(): void {
    if (this.#sessions.size + this.#monitors.size < this.#slots) return;
    for (const monitor of this.#monitors.values()) monitor.closeWhenAnswered();
  }

  /** A database's monitor closes with its last client, so that the database can be dropped. */
  onClose(connection: number): void {
    const { database } = (this.#sessions.get(connection) as Session).decoder;
    this.#sessions.delete(connection);
    this.#mayHaveNewWaits = true;
    if ([...this.#sessions.values()].some((session) => session.decoder.database === database)) return;
    this.#monitors.get(database)?.close();
  }

  onInput(connection: number, bytes: Buffer): void {
    const session = this.#sessions.get(connection) as Session;
    for (const { summary = "" } of session.decoder.onRequest(bytes.toString("latin1"))) {
      this.lastRequest = summary;
      session.hasWritten ||= WRITING_TEXT.test(summary);
    }
  }

  onOutput(connection: number, bytes: Buffer): void {
    const at = { event: -1, timeNs: this.#observed.instance.ctx.machine.steadyNow };
    this.#sessions.get(connection)?.decoder.onReply(bytes.toString("latin1"), at);
  }

  /** A backend (the server's process for one connection) that syncs during a statement has written. */
  onSync(process: number): void {
    for (const session of this.#sessions.values()) {
      session.hasWritten ||= session.decoder.process === process && isRunning(session);
    }
  }

  /** Asks which lock each running statement waits for. It asks again only after locks may have been released. */
  onIdle(): void {
    const syncing = this.#observed.boot.syncingThreads;
    const running = [...this.#sessions.values()].filter(
      (session) => isRunning(session) && !syncing.has(session.decoder.process),
    );
    const toCheck = this.#mayHaveNewWaits ? running : running.filter(({ wait }) => wait === "");
    this.#mayHaveNewWaits = false;

    for (const database of new Set(toCheck.map(({ decoder }) => decoder.database))) {
      const sessions = toCheck.filter((session) => session.decoder.database === database);
      for (const session of sessions) session.wait ||= "no lock";
      this.#monitorOf(database).ask((rows) => {
        for (const session of sessions.filter(isRunning)) {
          const row = rows.find(([pid]) => Number(pid) === session.decoder.process);
          this.#onWait(session, row);
        }
      });
    }
    this.#freeSlots();
  }

  /** Handles ReadyForQuery. `status` is `I` outside a transaction, `T` inside one, and `E` inside a failed one. */
  #onReady(session: Session, statements: readonly Operation[] | undefined, status: string): void {
    const hasAutocommitted = session.hasWritten && !session.hasFailed && status === "I";
    const hasCommitted = session.hasCommitted || hasAutocommitted;
    session.hasCommitted = false;
    if (hasCommitted && statements !== undefined) {
      this.#emit("postgres.commit", session, { statement: textOf(statements) });
    }

    // The end of a transaction passes its locks on, so the remaining waiters may wait for another session.
    this.#mayHaveNewWaits ||= status !== "T" || hasCommitted;
    if (status === "I") session.hasWritten = false;
    session.hasFailed = false;
    session.wait = "";
  }

  /** Emits a lock wait, unless it is the same as the last one for this statement. */
  #onWait(session: Session, row: LockRow | undefined): void {
    const previousWait = session.wait;
    session.wait = row?.join() ?? "no lock";
    if (row === undefined || session.wait === previousWait) return;

    // The fourth column has the process ids of the blocking backends.
    const holders = [...new Set((row[3] ?? "").split(" "))].map((pid) => {
      const holder = [...this.#sessions.values()].find((candidate) => candidate.decoder.process === Number(pid));
      return `${holder?.client ?? "a closed connection"} (process ${pid})`;
    });
    const fields = {
      lock: describeLock(row),
      blockedBy: holders.join(", "),
      statement: textOf(session.decoder.batches[0]),
    };
    this.#emit("postgres.lock.wait", session, fields);
  }

  #monitorOf(database: string): LockMonitor {
    if (this.#monitors.get(database)?.isOpen !== true) {
      this.#monitors.set(database, new LockMonitor(this.#observed.boot, database));
    }
    return this.#monitors.get(database) as LockMonitor;
  }

  #emit(event: string, { client, decoder }: Session, fields: { readonly [name: string]: string }): void {
    this.#observed.emit(event, { client, process: decoder.process, ...fields });
  }
}

/** Handles CommandComplete, whose tag is such as `UPDATE 3`. */
function onComplete(session: Session, tag: string): void {
  if (!READING_TAG.test(tag)) session.hasWritten = true;
  if (tag.startsWith("ROLLBACK")) session.hasFailed = true;
  if (tag.startsWith("COMMIT") && session.hasWritten) Object.assign(session, { hasCommitted: true, hasWritten: false });
}
