/**
 * Until its first input, a saved boot gets the same requests in every run, so it is answered from a recording. Its
 * output keeps its times, and a fault can interrupt it anywhere. Only then do the real processes have to catch up.
 *
 * A saved boot is a restart that many runs share (see `restarts/restarts.ts`). A step is one request to the supervisor
 * with its reply. To catch up, the real processes resume the latest snapshot and repeat the steps since. A step has
 * "declined" if saving or resuming a snapshot there has failed.
 */
import { snapshotCounts } from "../../../run/snapshots.ts";
import { ms } from "../../../protocol.ts";
import type { Moment, Operation, Reply } from "../messages.ts";
import type { Supervisor } from "../supervisor.ts";
import { requireSame, Snapshot } from "./store.ts";

interface RecordedRequest {
  readonly request: Parameters<Supervisor["request"]>;
  readonly reply: Reply;
  snapshot?: Snapshot | undefined;
  isDeclined?: boolean;
}

/** A snapshot needs this many system calls since the previous one. Repeating fewer is faster than saving them. */
const MIN_CALLS = 500;
/**
 * A program that waits this long counts as idle, and is saved, because an input is likely to arrive during the wait.
 * The random delays of its threads are shorter, so they do not count.
 */
const IDLE_NS = ms(5);
const MAX_RECORDINGS = 64;

/** The recorded boots of one instance, over all runs. */
export class Recordings {
  /** The most recently used is last. */
  readonly #stepsByKey = new Map<string, RecordedRequest[]>();

  get snapshots(): Snapshot[] {
    return [...this.#stepsByKey.values()].flat().flatMap(({ snapshot }) => snapshot ?? []);
  }

  of(key: string): RecordedRequest[] {
    const steps = this.#stepsByKey.get(key) ?? [];
    this.#stepsByKey.delete(key);
    this.#stepsByKey.set(key, steps);
    for (const [oldKey, old] of [...this.#stepsByKey].slice(0, -MAX_RECORDINGS)) {
      for (const { snapshot } of old) snapshot?.drop();
      this.#stepsByKey.delete(oldKey);
    }
    return steps;
  }
}

/** One use of a recording, which it extends if it gets further. */
export class SavedBoot {
  readonly #supervisor: Supervisor;
  readonly #steps: RecordedRequest[];
  readonly #reset: () => void;
  /** How many steps the run has taken, and how many the real processes; -1 before their reset. */
  #taken = 0;
  #live = -1;
  /** The system calls up to the live processes' latest snapshot. */
  #savedCalls = 0;

  constructor(supervisor: Supervisor, steps: RecordedRequest[], reset: () => void) {
    this.#supervisor = supervisor;
    this.#steps = steps;
    this.#reset = reset;
  }

  request(operations: readonly Operation[], moment: Moment, limitMs: number): Reply {
    const known = this.#steps[this.#taken];
    if (known !== undefined) {
      snapshotCounts.recalled += 1;
      this.#taken += 1;
      return known.reply;
    }

    this.#catchUp();
    const reply = this.#supervisor.request(operations, moment, limitMs);
    // A refusal may depend on the real machine's speed.
    if (reply.reports.some(({ kind }) => kind === "refused")) return reply;

    const step: RecordedRequest = { request: [operations, moment, limitMs], reply };
    this.#live = this.#steps.push(step);
    this.#taken = this.#live;
    this.#saveIfIdle(step);
    return reply;
  }

  /** Brings the real instance to the state that the run has seen. */
  leave(): void {
    this.#catchUp();
    this.#save(this.#steps[this.#taken - 1]);
  }

  #catchUp(): void {
    // This ends: a failed resume deletes its snapshot, and with none left `#restore` resets, which sets `#live` to 0.
    while (this.#live < 0) this.#restore();
    for (const step of this.#steps.slice(this.#live, this.#taken)) {
      requireSame(this.#supervisor.request(...step.request), step.reply);
      this.#saveIfIdle(step);
    }
    this.#live = this.#taken;
  }

  /** Resumes the latest snapshot of the steps taken, or resets if there is none. A failed resume leaves `#live` at -1. */
  #restore(): void {
    const at = this.#steps.slice(0, this.#taken).findLastIndex(({ snapshot }) => snapshot?.exists === true);
    const step = this.#steps[at];
    step?.snapshot?.touch();
    if (step === undefined) this.#reset();
    else step.isDeclined = step.snapshot?.resume() !== true;
    if (step?.isDeclined === true) return;

    this.#live = at + 1;
    this.#savedCalls = step?.reply.systemCalls ?? 0;
  }

  #saveIfIdle(step: RecordedRequest): void {
    if (step.reply.deadlineNs - (step.request[1] as Moment).steadyNs >= IDLE_NS) this.#save(step);
  }

  #save(step: RecordedRequest | undefined): void {
    if (step === undefined || step.isDeclined === true || step.reply.systemCalls - this.#savedCalls < MIN_CALLS) return;
    step.snapshot = Snapshot.save(this.#supervisor);
    step.isDeclined = step.snapshot === undefined;
    this.#savedCalls = step.reply.systemCalls;
  }
}
