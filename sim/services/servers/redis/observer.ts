/** Emits Redis's writes. */
import { describeCommand, readValues } from "../../../wire/redis/values.ts";
import { FIRST_PROCESS_ID } from "../../../guests/programs/messages.ts";
import type { Observed } from "../../../guests/programs/process.ts";
import type { Observer } from "../../../guests/programs/surroundings.ts";

interface Growth {
  /** True if the append-only file has grown since the last call. */
  noteGrowth(atNs: number): boolean;
  /** Set if it needs no call while only replication can make the file grow. */
  readonly isOnDemand?: boolean;
}

interface Session {
  readonly client: string;
  input: string;
}

/** What one segment from a client asked for. */
interface Request {
  readonly client: string;
  readonly command: string;
}

/** Common commands that cannot be the cause of a write. */
const READS =
  /^(GET|MGET|EXISTS|P?TTL|HGET|HMGET|HGETALL|LLEN|LRANGE|SMEMBERS|SISMEMBER|ZSCORE|ZRANGE|PING|INFO|WATCH)\b/i;

export class RedisObserver implements Observer {
  lastRequest = "";
  readonly #observed: Observed;
  readonly #log: Growth;
  readonly #sessions = new Map<number, Session>();
  /** Requests that the server has not read, because it waits for the disk. */
  readonly #unread: Request[] = [];
  /** Requests whose writes are being synced. */
  #syncing: Request[] = [];
  #hasReplied = false;

  constructor(observed: Observed, log: Growth) {
    this.#observed = observed;
    this.#log = log;
  }

  onOpen(connection: number, address: string): void {
    this.#sessions.set(connection, { client: this.#observed.nameOf(address), input: "" });
  }

  onClose(connection: number): void {
    this.#sessions.delete(connection);
  }

  onInput(connection: number, bytes: Buffer): void {
    const session = this.#sessions.get(connection) as Session;
    const { values, rest } = readValues(session.input + bytes.toString("latin1"));
    session.input = rest;
    const commands = values.map(describeCommand);
    this.lastRequest = commands.slice(0, 5).join("; ");
    if (commands.every((command) => READS.test(command))) return;
    if (this.#skipsGrowth) this.#log.noteGrowth(this.#observed.instance.ctx.machine.steadyNow);
    this.#unread.push({ client: session.client, command: this.lastRequest });
  }

  onOutput(): void {
    this.#hasReplied = true;
  }

  onSync(): void {}

  get #skipsGrowth(): boolean {
    return this.#log.isOnDemand === true && this.#unread.length === 0 && this.#syncing.length === 0;
  }

  /** With `appendfsync: always` a write is committed when its sync ends, and otherwise at once. */
  onIdle(): void {
    if (this.#skipsGrowth) return void (this.#hasReplied = false);
    const { boot, instance, emit } = this.#observed;
    const isSyncing = boot.syncingThreads.has(FIRST_PROCESS_ID);
    const hasGrown = this.#log.noteGrowth(instance.ctx.machine.steadyNow);
    if (isSyncing && !hasGrown && !this.#hasReplied) return;
    const requests = this.#unread.splice(0);
    const written = hasGrown ? requests : [];
    for (const request of [...this.#syncing, ...(isSyncing ? [] : written)]) emit("redis.write", { ...request });
    this.#syncing = isSyncing ? written : [];
    this.#hasReplied = false;
  }
}
