/**
 * The snapshots of all instances in this process, within one limit on their size. A snapshot is the saved state of
 * a real program's instance, which its supervisor keeps under a small id (`../native/snapshot`). To make room, the
 * least recently used are dropped, except those that the current run has used.
 */
import { increment } from "../../../data/maps.ts";
import { sumBy } from "../../../data/sum.ts";
import { snapshotCounts } from "../../../run/snapshots.ts";
import { builtin } from "../../../platform/machine.ts";
import { ProgramError } from "../errors.ts";
import type { Supervisor } from "../supervisor.ts";

/** The limit for one instance. It must match `MAX_SNAPSHOTS` in `../native/snapshot/snapshot.c`. */
const MAX_SNAPSHOTS = 64;
const MAX_DEFAULT_BYTES = 4e9;

/** SPLITBRAIN_SNAPSHOTS is in megabytes. By default, a worker for each core uses a third of the memory in all. */
export function limitBytes(): number {
  const given = process.env["SPLITBRAIN_SNAPSHOTS"];
  if (given && !/^\d+$/.test(given)) {
    throw new ProgramError(
      `SPLITBRAIN_SNAPSHOTS must be a number of megabytes, not \`${given}\``,
      "0 turns snapshots off.",
    );
  }
  if (given) return Number(given) * 1e6;
  const { totalmem, availableParallelism } = builtin("os");
  const memory = Math.min(totalmem(), process.constrainedMemory() || Infinity);
  return Math.min(MAX_DEFAULT_BYTES, memory / 3 / availableParallelism());
}

/** The most recently used is last. */
const snapshots = new Set<Snapshot>();
let currentRun: object | undefined;

export function beginRun(run: object): void {
  currentRun = run;
}

export const snapshotsOf = (supervisor: Supervisor): Snapshot[] =>
  [...snapshots].filter((stored) => stored.belongsTo(supervisor));

export const storedBytes = (): number => sumBy([...snapshots], (stored) => stored.bytes);

function noteDeclined(reason: string): undefined {
  increment(snapshotCounts.declined, reason);
}

/** Throws unless a step that was repeated, to catch up with a run, had its recorded result. */
export function requireSame(result: unknown, recorded: unknown): void {
  if (builtin("util").isDeepStrictEqual(result, recorded)) return;
  snapshotCounts.hasDiverged = true;
  throw new ProgramError("it answered the same input differently than in an earlier run");
}

export class Snapshot {
  bytes = 0;
  readonly #supervisor: Supervisor;
  readonly #id: number;
  #usedIn: object | undefined;

  private constructor(supervisor: Supervisor, id: number) {
    this.#supervisor = supervisor;
    this.#id = id;
  }

  /** Undefined if the instance cannot be saved now, or does not fit beside the snapshots that this run uses. */
  static save(supervisor: Supervisor): Snapshot | undefined {
    if (snapshotsOf(supervisor).length === MAX_SNAPSHOTS) snapshotsOf(supervisor)[0]?.drop();
    const taken = snapshotsOf(supervisor).map((stored) => stored.#id);
    let id = 0;
    while (taken.includes(id)) id += 1;
    const snapshot = new Snapshot(supervisor, id);
    if (!snapshot.#request("save")) return undefined;
    snapshot.touch();
    const limit = limitBytes();
    for (const other of snapshots) {
      if (snapshot.bytes <= limit && storedBytes() > limit && other.#usedIn !== currentRun) other.drop();
    }
    if (storedBytes() > limit) {
      snapshot.drop();
      return noteDeclined("the limit on memory");
    }
    snapshotCounts.saves += 1;
    return snapshot;
  }

  get exists(): boolean {
    return snapshots.has(this);
  }

  belongsTo(supervisor: Supervisor): boolean {
    return this.#supervisor === supervisor;
  }

  touch(): void {
    snapshots.delete(this);
    snapshots.add(this);
    this.#usedIn = currentRun;
  }

  /** After a failure the snapshot is gone, and the instance must be reset. */
  resume(): boolean {
    const isResumed = this.#request("resume");
    if (isResumed) snapshotCounts.resumes += 1;
    else snapshots.delete(this);
    return isResumed;
  }

  drop(): void {
    if (snapshots.delete(this) && this.#supervisor.isUsable) this.#request("drop");
  }

  #request(kind: "save" | "resume" | "drop"): boolean {
    const result = this.#supervisor
      .request([{ kind, id: this.#id }])
      .reports.find((report) => report.kind === "result");
    if (result?.id === 0) this.bytes = result.values[0] * 1024;
    else noteDeclined(String(result?.bytes));
    return result?.id === 0;
  }
}
