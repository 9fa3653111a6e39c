/**
 * The clients' writes, and the versions that replicas make of them. A *version* is one stored item, such as a log
 * entry, and a *copy* is a version on one node. A retry can give one write several versions.
 */
import type { TraceEvent } from "../../trace/event.ts";
import type { Erasure } from "./notes.ts";

/** When a node's copies changed. What a node boots with is dated back to its crash. */
export interface CopyChange {
  readonly node: number;
  readonly event: number;
  readonly timeNs: number;
  readonly crash: "crash" | "lostDisk" | undefined;
  /** The write whose message the node was handling. */
  readonly cause: Write | undefined;
}

export class Version {
  /** Usually one. A log entry can have none or a batch. */
  writes: readonly Write[] = [];
  /** The number of its copies. */
  holders = 0;
  /** The last time that a node stopped holding it, and why. */
  releasedAt: CopyChange | undefined = undefined;
  releasedBy: Erasure = "dropped";

  /** Links this version and a write that it stores, in both directions. */
  attribute(write: Write): void {
    if (write.versions.includes(this)) return;
    // `push` would reserve room for 16 more in each of these lists.
    this.writes = this.writes.concat(write);
    write.versions = write.versions.concat(this);
  }

  /** A node has lost its copy. A change may be dated back, so only the latest one is kept. */
  release(at: CopyChange, how: Erasure): void {
    this.holders -= 1;
    if (at.event < (this.releasedAt?.event ?? -1)) return;
    this.releasedAt = at;
    this.releasedBy = at.crash ?? how;
  }
}

export interface Write {
  /** The event that invoked it. */
  readonly id: number;
  readonly f: string;
  readonly key: string;
  /** The result of `identityOf` for the value that it writes. */
  readonly value: unknown;
  readonly client: number;
  /** The event and the time of its acknowledgement. Both are Infinity without one. */
  ack: number;
  ackNs: number;
  /** Its position among the acknowledged writes. */
  position: number;
  versions: readonly Version[];
}

/** Equal values have the same identity. */
export const identityOf = (value: unknown): unknown =>
  typeof value === "number" || value == null ? (value ?? null) : JSON.stringify(value);

export function writtenValue(f: string | undefined, input: unknown): unknown {
  if (f === "delete") return null;
  return identityOf((f === "cas" || f === "replace") && Array.isArray(input) ? input[1] : input);
}

export class Writes {
  /** By the operation's number. */
  // oxlint-disable-next-line id-denylist -- read under this name by the diagnosis of a run
  readonly all = new Map<number, Write>();
  /** In the order of acknowledgement. */
  readonly acknowledged: Write[] = [];
  /** By value. */
  readonly #pending = new Map<unknown, Set<Write>>();

  invoke({ id, operation, name: f, key, data, node: client }: TraceEvent): Write {
    const value = writtenValue(f, data);
    const write: Write = { id, f, key, value, client, ack: Infinity, ackNs: Infinity, position: -1, versions: [] };
    this.all.set(operation, write);
    this.#pending.set(value, (this.#pending.get(value) ?? new Set<Write>()).add(write));
    return write;
  }

  end(write: Write, { kind, id, time }: TraceEvent): void {
    const alike = this.#pending.get(write.value);
    if (alike?.delete(write) !== true) return;
    if (alike.size === 0) this.#pending.delete(write.value);
    if (kind !== "ok") return;
    write.ack = id;
    write.ackNs = time;
    write.position = this.acknowledged.push(write) - 1;
  }

  /** The writes that a new version may come from: the handler's cause first, if it fits, and then those in progress. */
  sourcesOf(key: string, value: unknown, { cause }: CopyChange): Write[] {
    const found = cause?.key === key && cause.value === value ? [cause] : [];
    for (const write of this.#pending.get(value) ?? []) if (write.key === key && write !== cause) found.push(write);
    return found;
  }
}
