/** Synchronous requests to `native/supervisor.c`, which owns one server and its private folder. */
import { builtin } from "../async/machine.ts";
import { cacheFolder } from "./cache.ts";
import { ServerError } from "./errors.ts";

/** In the order of the enums in supervisor.c. */
const operations = "folder run mirror truncate start kill signal connect write end close tick".split(" ");
const records = ["done", "failed", "stuck", "output", "closed", "synced", "exited"] as const;

export type ServerOperation = "start" | "signal" | "connect" | "write" | "end" | "close" | "tick";
type Operation = ServerOperation | "folder" | "run" | "mirror" | "truncate" | "kill";

/** The simulated machine's clocks in nanoseconds, and the seed of the server's random choices until the next request. */
export interface Moment {
  readonly steadyNs: number;
  readonly clockNs: number;
  readonly seed: number;
}

export interface ServerEvent {
  /** `synced`: the connection's process flushed a file. `stuck`: the server passed the time limit, and was killed. */
  readonly kind: "output" | "closed" | "synced" | "exited" | "stuck";
  /** A connection, or the exit code. */
  readonly id: number;
  readonly bytes: Buffer;
}

export interface Response {
  readonly events: readonly ServerEvent[];
  /** When the server next needs a `tick`, on the steady clock. */
  readonly deadlineNs: number;
}

/** The date at which every run begins, as in async nodes. */
export const EPOCH_SECONDS = 1_735_689_600;
/** The cache as the supervisor and the server see it. */
export const INHERITED_CACHE = "/proc/self/fd/3";
export const START: Moment = { steadyNs: 0, clockNs: 0, seed: 0 };

const REQUEST_BYTES = 40;
const RECORD_BYTES = 12;
const NOBODY = 65_534;
const SET_UP_LIMIT_MS = 120_000;

/** The wall time that a server may compute without waiting. */
export const timeLimitSeconds = (): number => Number(process.env["SPLITBRAIN_SERVER_TIMEOUT"]) || 20;

/** Two pipes with blocking descriptors, which Node.js creates only from named ones. */
function openPipes(): { ours: [number, number]; theirs: [number, number] } {
  const { mkdtempSync, openSync, closeSync, rmSync } = builtin("fs");
  const folder = mkdtempSync(`${builtin("os").tmpdir()}/splitbrain-pipes-`);
  const open = (name: string): [read: number, write: number] => {
    const both = openSync(`${folder}/${name}`, "r+");
    const ends: [number, number] = [openSync(`${folder}/${name}`, "r"), openSync(`${folder}/${name}`, "w")];
    closeSync(both);
    return ends;
  };
  try {
    const env = { PATH: `/usr/bin:/bin:${process.env["PATH"]}` };
    builtin("child_process").execFileSync("mkfifo", ["requests", "replies"], { cwd: folder, env });
    const [requests, replies] = [open("requests"), open("replies")];
    return { ours: [replies[0], requests[1]], theirs: [requests[0], replies[1]] };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

export class Supervisor {
  readonly cache = cacheFolder();
  /** The working directory of the server. Its data is in `data`, and its output in `log`. */
  readonly folder: string;
  /** Set while the supervisor is being set up, which may take longer than a step of a run. */
  isSettingUp = true;
  readonly #replies: number;
  readonly #requests: number;
  readonly #chunk = Buffer.allocUnsafe(65_536);
  readonly #limitMs = timeLimitSeconds() * 1000;
  #state: "idle" | "busy" | "closed" = "idle";

  constructor() {
    const { openSync, closeSync } = builtin("fs");
    const { ours, theirs } = openPipes();
    const cache = openSync(this.cache, "r");
    [this.#replies, this.#requests] = ours;
    const user = process.geteuid?.() === 0 ? { uid: NOBODY, gid: NOBODY } : {};
    // A socket's path has at most 107 bytes, and under root the folder must be open to the server's user.
    const { tmpdir } = builtin("os");
    const isUsable = tmpdir().length < 60 && (user.uid === undefined || isPublic(tmpdir()));
    const template = builtin("path").resolve(isUsable ? tmpdir() : "/tmp", "splitbrain-server-XXXXXX");
    const options = { ...user, cwd: "/", env: {}, detached: true, argv0: "splitbrain-supervisor" };
    builtin("child_process")
      .spawn(`${INHERITED_CACHE}/supervisor`, [template], { ...options, stdio: [...theirs, "ignore", cache] })
      .on("error", () => undefined) // The first request reports it.
      .unref();
    for (const fd of [...theirs, cache]) closeSync(fd);
    this.folder = String(this.request("folder").events[0]?.bytes);
  }

  /** False after it was closed, or a watchdog interrupted a request. */
  get isUsable(): boolean {
    return this.#state === "idle";
  }

  /** The server's last lines of output. */
  log(lines = 5): string {
    const text = builtin("fs").readFileSync(`${this.folder}/log`, "utf8");
    return text.trimEnd().split("\n").slice(-lines).join("\n");
  }

  /** Returns when every process of the server waits. A list is sent as C strings. */
  request(operation: Operation, data: Buffer | readonly string[] = [], id = 0, moment = START): Response {
    if (!this.isUsable)
      throw new ServerError("its process was stopped, because too many runs were in progress at once");
    const payload = Buffer.isBuffer(data) ? data : Buffer.from(data.map((text) => `${text}\0`).join(""));
    const bytes = Buffer.allocUnsafe(REQUEST_BYTES + payload.length);
    [operations.indexOf(operation), id, payload.length, moment.seed].forEach((n, at) => bytes.writeUInt32LE(n, 4 * at));
    bytes.writeBigInt64LE(BigInt(Math.round(moment.steadyNs)), 16);
    bytes.writeBigInt64LE(BigInt(EPOCH_SECONDS) * 1_000_000_000n + BigInt(Math.round(moment.clockNs)), 24);
    bytes.writeBigInt64LE(BigInt(Math.ceil(this.isSettingUp ? SET_UP_LIMIT_MS : this.#limitMs)), 32);
    payload.copy(bytes, REQUEST_BYTES);
    this.#state = "busy";
    this.#write(bytes);
    return this.#readResponse();
  }

  /** The supervisor kills the server, removes the folder and exits. So it does when this process ends in any way. */
  close(): void {
    if (this.#state !== "closed") for (const fd of [this.#requests, this.#replies]) builtin("fs").closeSync(fd);
    this.#state = "closed";
  }

  #write(bytes: Buffer): void {
    try {
      for (let at = 0; at < bytes.length;) at += builtin("fs").writeSync(this.#requests, bytes, at);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EPIPE") throw error; // The read reports why it has exited.
    }
  }

  #readResponse(): Response {
    const events: ServerEvent[] = [];
    let failure: string | undefined;
    for (let rest = this.#read(); ;) {
      while (rest.length < RECORD_BYTES || rest.length < RECORD_BYTES + rest.readUInt32LE(8))
        rest = Buffer.concat([rest, this.#read()]);
      const kind = records[rest.readUInt32LE(0)] ?? "failed";
      const bytes = rest.subarray(RECORD_BYTES, RECORD_BYTES + rest.readUInt32LE(8));
      if (kind === "done") {
        this.#state = "idle";
        if (failure !== undefined) throw new ServerError(`its supervisor failed: ${failure}`);
        const deadline = bytes.readBigInt64LE();
        return { events, deadlineNs: deadline > Number.MAX_SAFE_INTEGER ? Infinity : Number(deadline) };
      }
      if (kind === "failed") failure = String(bytes);
      else events.push({ kind, id: rest.readUInt32LE(4), bytes });
      rest = rest.subarray(RECORD_BYTES + bytes.length);
    }
  }

  #read(): Buffer {
    for (;;) {
      try {
        const count = builtin("fs").readSync(this.#replies, this.#chunk, 0, this.#chunk.length, null);
        if (count > 0) return Buffer.from(this.#chunk.subarray(0, count));
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code === "EINTR") continue;
      }
      this.close();
      const hint = `It needs /proc, and permission to execute programs in ${this.cache}.`;
      throw new ServerError("its supervisor was killed or could not start", hint);
    }
  }
}

function isPublic(folder: string): boolean {
  const { statSync, realpathSync } = builtin("fs");
  const names = realpathSync(folder).split("/");
  const modes = names.map((_, index) => statSync(`${names.slice(0, index + 1).join("/")}/`).mode);
  return modes.every((mode) => mode & 0o001) && ((modes.at(-1) ?? 0) & 0o002) !== 0;
}
