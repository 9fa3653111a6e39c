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
  valuesOf,
  type Frame,
} from "../../../explain/wire/postgres.ts";
import type { Boot, Observer } from "../engine.ts";
import { SUPERUSER } from "./init.ts";
import { framesOf, query, startup } from "./messages.ts";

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
  hasSynced: boolean;
  hasFailed: boolean;
  hasJustParsed: boolean;
  /** The last lock wait that was emitted for its statement. */
  wait: string;
}

/** A transaction that waits for a row also holds or wants that row's tuple lock, which names the table. */
const LOCK_WAITS = `
  WITH locks AS MATERIALIZED (SELECT * FROM pg_lock_status())
  SELECT pid, locktype, mode, array_to_string(pg_blocking_pids(pid), ' '), (classid::int8 << 32) | objid::int8,
    coalesce(relation, (SELECT min(relation) FROM locks t WHERE t.pid = w.pid AND t.locktype = 'tuple'))::regclass
  FROM locks w WHERE NOT granted ORDER BY pid`;

function describeLock([, type, mode, , key, table]: readonly (string | null)[]): string {
  if (type === "advisory") return `advisory lock ${key}`;
  if (type === "relation") return `${mode} on ${table}`;
  if (type !== "tuple" && type !== "transactionid") return `${type} lock`;
  return table === null ? "an uncommitted row" : `a row of ${table}`;
}

export class PostgresObserver implements Observer {
  lastRequest = "";
  readonly #boot: Boot;
  readonly #sessions = new Map<number, Session>();
  readonly #monitored = new Set<string>();
  #mayHaveNewWaits = false;

  constructor(boot: Boot) {
    this.#boot = boot;
  }

  onOpen(connection: number, client: string): void {
    const texts = { database: "", input: "", output: "", wait: "" };
    const flags = { hasJustParsed: false, hasSynced: false, hasFailed: false };
    this.#sessions.set(connection, { client, prepared: new Map(), pending: [], batch: [], pid: 0, ...texts, ...flags });
  }

  onClose(connection: number): void {
    this.#sessions.delete(connection);
    this.#mayHaveNewWaits = true;
  }

  onInput(connection: number, bytes: Buffer): void {
    const session = this.#sessions.get(connection) as Session;
    const { frames, rest } = readFrames(session.input + bytes.toString("latin1"));
    session.input = rest;
    for (const frame of frames) this.#onRequest(session, frame);
  }

  onOutput(connection: number, bytes: Buffer, hasSynced: boolean): Buffer {
    const session = this.#sessions.get(connection) as Session;
    const text = bytes.toString("latin1");
    if (session.pid === 0 && text === "N") return bytes; // The reply to an SSL request has no frame.
    const { frames, rest } = readFrames(session.output + text);
    session.output = rest;
    session.hasSynced ||= hasSynced;
    for (const frame of frames) this.#onReply(session, frame);
    return bytes;
  }

  onIdle(): void {
    const running = [...this.#sessions.values()].filter(({ pending }) => pending.length > 0);
    const unexplained = this.#mayHaveNewWaits ? running : running.filter(({ wait }) => wait === "");
    this.#mayHaveNewWaits = false;
    for (const database of new Set(unexplained.map((session) => session.database))) {
      const rows = this.#lockWaits(database);
      for (const session of unexplained.filter((one) => one.database === database))
        this.#onWait(
          session,
          rows.find(([pid]) => Number(pid) === session.pid),
        );
    }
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
      // The text of a prepared statement is not in the message that executes it.
      if (type === "B" && !session.hasJustParsed) this.#emit("postgres.execute", session, { statement });
    }
    session.hasJustParsed = type === "P";
    if (type === "Q" || type === "S") session.pending.push(describeStatement(session.batch.splice(0).join("; ")));
  }

  #onReply(session: Session, { type, body }: Frame): void {
    if (type === "K") session.pid = int32(body, 0);
    if (type === "E") {
      const { C: code = "", M: message = "" } = fieldsOf(body);
      session.hasFailed = true;
      this.#emit("postgres.error", session, { code, message });
    }
    if (type !== "Z") return;
    const statement = session.pending.shift();
    const hasCommitted = session.hasSynced && !session.hasFailed && body === "I" && statement !== undefined;
    if (hasCommitted) this.#emit("postgres.commit", session, { statement });
    // The end of a transaction passes its locks on, so the remaining waiters may wait for another session.
    this.#mayHaveNewWaits ||= body !== "T";
    Object.assign(session, { hasSynced: false, hasFailed: false, wait: "" });
  }

  #onWait(session: Session, row: readonly (string | null)[] | undefined): void {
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

  #lockWaits(database: string): (string | null)[][] {
    const isNew = !this.#monitored.has(database);
    if (isNew) this.#boot.ask(database, startup(SUPERUSER, database));
    this.#monitored.add(database);
    const sql = `${isNew ? `PREPARE waits AS ${LOCK_WAITS};` : ""} EXECUTE waits`;
    const frames = framesOf(this.#boot.ask(database, query(sql)));
    return frames.flatMap(({ type, body }) => (type === "D" ? [valuesOf(body)] : []));
  }

  #emit(event: string, { client, pid }: Session, fields: { readonly [name: string]: string }): void {
    this.#boot.emit(event, { client, process: pid, ...fields });
  }
}
