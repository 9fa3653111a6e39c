/**
 * Records when Redis's append-only file grew, so that `replicaLag` can discard the latest writes after a crash. The
 * file has the same commands as the replication stream, so a prefix of it is the data of a lagging replica.
 */
import { builtin } from "../../../platform/machine.ts";
import { ProgramError } from "../../../guests/programs/errors.ts";
import type { Sandbox } from "../../../guests/programs/sandbox.ts";

const FILE = "appendonlydir/appendonly.aof.1.incr.aof";

export class WriteLog {
  readonly #sandbox: Sandbox;
  /** What jobs have written. */
  readonly #initialSize: number;
  #writes: { readonly atNs: number; readonly size: number }[] = [];

  constructor(sandbox: Sandbox) {
    this.#sandbox = sandbox;
    this.#initialSize = this.#size() ?? 0;
  }

  get hasWrites(): boolean {
    return this.#writes.length > 0;
  }

  /** Forgets the writes that a crash has lost. */
  onBoot(): void {
    const size = this.#size() ?? 0;
    this.#writes = this.#writes.filter((write) => write.size <= size);
  }

  /** True if the file has grown since the last call. */
  noteGrowth(atNs: number): boolean {
    const size = this.#size() ?? 0;
    if (size <= this.#knownSize) return false;
    this.#writes.push({ atNs, size });
    return true;
  }

  /** Returns the number of writes that were lost. A script, a transaction or a pipeline counts once. */
  discardAfter(timeNs: number): number {
    const count = this.#writes.length;
    const size = this.#size();
    if (size === undefined) {
      throw new ProgramError("a failover cannot be simulated after a client has rewritten the append-only file");
    }
    this.#writes = this.#writes.filter((write) => write.atNs <= timeNs && write.size <= size);
    builtin("fs").truncateSync(`${this.#sandbox.data}/${FILE}`, this.#knownSize);
    return count - this.#writes.length;
  }

  get #knownSize(): number {
    return this.#writes.at(-1)?.size ?? this.#initialSize;
  }

  #size(): number | undefined {
    const sizeIn = (data: string) => builtin("fs").statSync(`${data}/${FILE}`, { throwIfNoEntry: false })?.size;
    return this.#sandbox.withData("size of the append-only file", sizeIn);
  }
}
