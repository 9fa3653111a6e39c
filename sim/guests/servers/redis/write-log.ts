/** Redis's append-only file has the same commands as its replication stream, so a prefix of it is a lagging replica. */
import { builtin } from "../../async/machine.ts";
import { ServerError } from "../errors.ts";
import type { Supervisor } from "../supervisor.ts";

const FILE = "data/appendonlydir/appendonly.aof.1.incr.aof";

export class WriteLog {
  readonly #supervisor: Supervisor;
  #writes: { readonly atNs: number; readonly size: number }[] = [];

  constructor(supervisor: Supervisor) {
    this.#supervisor = supervisor;
  }

  /** True if the file has grown since the last call. */
  noteGrowth(atNs: number): boolean {
    const size = this.#size() ?? 0;
    if (size <= (this.#writes.at(-1)?.size ?? 0)) return false;
    this.#writes.push({ atNs, size });
    return true;
  }

  /** Returns the number of writes that were lost. A script, a transaction or a pipeline counts once. */
  discardAfter(timeNs: number): number {
    if (this.#size() === undefined)
      throw new ServerError("a failover cannot be simulated after a client has rewritten the append-only file");
    const count = this.#writes.length;
    this.#writes = this.#writes.filter(({ atNs }) => atNs <= timeNs);
    this.#supervisor.request("truncate", [FILE, String(this.#writes.at(-1)?.size ?? 0)]);
    return count - this.#writes.length;
  }

  #size(): number | undefined {
    return builtin("fs").statSync(`${this.#supervisor.folder}/${FILE}`, { throwIfNoEntry: false })?.size;
  }
}
