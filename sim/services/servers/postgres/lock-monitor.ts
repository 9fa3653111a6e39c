/** Splitbrain's own connection to one database, over which it asks which statements wait for locks. */
import { readFrames, valuesOf } from "../../../wire/postgres/messages.ts";
import type { Boot } from "../../../guests/programs/boot.ts";
import type { Connection } from "../../../guests/tcp/connection.ts";
import { PORT, SUPERUSER } from "./init.ts";
import { query, startup } from "./messages.ts";

export type LockRow = readonly (string | null)[];

/** A transaction that waits for a row also holds or wants that row's tuple lock, which names the table. */
const LOCK_WAITS = `
  WITH locks AS MATERIALIZED (SELECT * FROM pg_lock_status())
  SELECT pid, locktype, mode, array_to_string(pg_blocking_pids(pid), ' '), (classid::int8 << 32) | objid::int8,
    coalesce(relation, (SELECT min(relation) FROM locks t WHERE t.pid = w.pid AND t.locktype = 'tuple'))::regclass
  FROM locks w WHERE NOT granted ORDER BY pid`;

export function describeLock([, type, mode, , key, table]: LockRow): string {
  if (type === "advisory") return `advisory lock ${key}`;
  if (type === "relation") return `${mode} on ${table}`;
  if (type !== "tuple" && type !== "transactionid") return `${type} lock`;
  return table === null ? "an uncommitted row" : `a row of ${table}`;
}

export class LockMonitor {
  isOpen = true;
  readonly #connection: Connection;
  /** One for each ReadyForQuery that is due. The first two follow the start-up and the PREPARE. */
  readonly #waiting: (((rows: LockRow[]) => void) | undefined)[] = [undefined, undefined];
  readonly #rows: LockRow[] = [];
  #input = "";
  #isClosing = false;

  constructor(boot: Boot, database: string) {
    const close = (): void => this.close();
    this.#connection = boot.streams.connectLocally(PORT, {
      onConnect() {},
      onData: this.#onData,
      onEnd: close,
      onError: close,
    });
    this.#send(startup(SUPERUSER, database, { idle_session_timeout: "0" }));
    this.#send(query(`PREPARE waits AS ${LOCK_WAITS}`));
  }

  /** The reply comes at the same instant, unless the connection fails. */
  ask(onRows: (rows: LockRow[]) => void): void {
    this.#waiting.push(onRows);
    this.#send(query("EXECUTE waits"));
  }

  closeWhenAnswered(): void {
    this.#isClosing = true;
    if (this.#waiting.length === 0) this.close();
  }

  close(): void {
    if (this.isOpen) this.#connection.close();
    this.isOpen = false;
  }

  #send(bytes: Buffer): void {
    this.#connection.write(bytes, () => undefined);
  }

  readonly #onData = (bytes: Buffer): boolean => {
    const { frames, rest } = readFrames(this.#input + bytes.toString("latin1"));
    this.#input = rest;
    for (const { type, body } of frames) {
      if (type === "D") this.#rows.push(valuesOf(body));
      if (type === "Z") this.#waiting.shift()?.(this.#rows.splice(0));
    }
    if (this.#isClosing) this.closeWhenAnswered();
    return true;
  };
}
