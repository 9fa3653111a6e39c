/** Emits Redis's writes, and removes from its replies what depends on the real machine. */
import { describeCommand, readValues, type RedisValue } from "../../../explain/wire/redis.ts";
import type { Boot, Observer } from "../engine.ts";
import type { WriteLog } from "./write-log.ts";

interface Session {
  readonly client: string;
  input: string;
  /** The start of an incomplete reply, which is held back. */
  output: string;
}

/** The fields of INFO that measure memory or describe the machine. ioredis and BullMQ send INFO when they connect. */
const MACHINE_FIELDS =
  /^((?:used_|allocator_|mem_|rss_|total_system_|total_net_|instantaneous_|client_recent_|current_cow_|overhead_)\w*|\w+_cow_size|os|executable|listener\d+):.*$/gm;

function withoutMachineFields(bytes: string, start: number, { type, content, end }: RedisValue): string {
  if (typeof content === "string" && /^(txt:)?# [A-Z]\w+\r\n\w+:/.test(content)) {
    const text = content.replace(MACHINE_FIELDS, "$1:0");
    return `${type}${text.length}\r\n${text}\r\n`;
  }
  if (typeof content === "string" || content === null) return bytes.slice(start, end);
  const first = bytes.indexOf("\r\n", start) + 2;
  return bytes.slice(start, first) + rewriteAll(bytes, first, content);
}

const rewriteAll = (bytes: string, start: number, values: readonly RedisValue[]): string =>
  values.map((value, index) => withoutMachineFields(bytes, values[index - 1]?.end ?? start, value)).join("");

export class RedisObserver implements Observer {
  lastRequest = "";
  readonly #boot: Boot;
  readonly #log: WriteLog;
  readonly #sessions = new Map<number, Session>();
  /** The connections that have sent INFO. */
  readonly #filtered = new Set<number>();
  /** The client whose command is being executed. */
  #caller: string | undefined;

  constructor(boot: Boot, log: WriteLog) {
    this.#boot = boot;
    this.#log = log;
  }

  onOpen(connection: number, client: string): void {
    this.#sessions.set(connection, { client, input: "", output: "" });
  }

  onClose(connection: number): void {
    this.#sessions.delete(connection);
    this.#filtered.delete(connection);
  }

  onInput(connection: number, bytes: Buffer): void {
    const session = this.#sessions.get(connection) as Session;
    const { values, rest } = readValues(session.input + bytes.toString("latin1"));
    session.input = rest;
    const commands = values.map(describeCommand);
    if (commands.some((command) => /^INFO\b/i.test(command))) this.#filtered.add(connection);
    this.lastRequest = commands.slice(0, 5).join("; ");
    this.#caller = session.client;
  }

  onOutput(connection: number, bytes: Buffer): Buffer {
    const session = this.#sessions.get(connection) as Session;
    const text = session.output + bytes.toString("latin1");
    const { values, rest } = readValues(text);
    session.output = rest;
    const complete = this.#filtered.has(connection)
      ? rewriteAll(text, 0, values)
      : text.slice(0, values.at(-1)?.end ?? 0);
    return Buffer.from(complete, "latin1");
  }

  onIdle(): void {
    const [client, hasWritten] = [this.#caller, this.#log.noteGrowth(this.#boot.steadyNs)];
    if (hasWritten && client !== undefined) this.#boot.emit("redis.write", { client, command: this.lastRequest });
    this.#caller = undefined;
  }
}
