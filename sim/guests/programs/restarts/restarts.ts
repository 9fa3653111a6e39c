/**
 * If `restartSeed` is set, a slow restart of an instance that has stored nothing takes its seeds from that, and not
 * from the run, until its first input. Many runs then have the same restart, so a hunt can use a saved boot for it. A
 * real restart gets the same seeds and differs only in its clocks, so a race that follows a saved boot usually also
 * follows the real one.
 */
import { Stream } from "../../../kernel/stream.ts";
import { ms, seconds } from "../../../protocol.ts";
import type { Orchestrator } from "../../../runtime/process.ts";
import type { LostFile } from "../disk.ts";
import type { Moment, Operation, Reply } from "../messages.ts";
import type { Sandbox } from "../sandbox.ts";
import { isTemporaryName } from "./stored-files.ts";

/** A faster boot gains too little. Python's `http.server` makes under 1,000 system calls. */
const MIN_BOOT_CALLS = 2_000;
const MAX_BOOT_NS = seconds(1);
/** The most by which a saved boot's wall clock is behind. A step of 30 s would make gunicorn 20 kill its worker. */
const PERIOD_NS = seconds(20);
const BOOTS_PER_PERIOD = 16;
/** Each saved boot starts at a different time, because programs make ids from it. */
const SPACING_NS = ms(10);
/** A timer on a drifting clock is not exact. A later one means that the instance was paused. */
const TOLERANCE_NS = 20_000;

/** A restart until its first input. */
class SeededBoot {
  readonly #seeds: Stream;
  readonly #startNs: number;
  /** Set for a saved boot: both of its clocks at its start. */
  readonly #savedNs: number | undefined;
  /** When it next wakes, since its start. */
  #dueNs = 0;

  constructor(seeds: Stream, startNs: number, savedNs: number | undefined) {
    [this.#seeds, this.#startNs, this.#savedNs] = [seeds, startNs, savedNs];
  }

  continuesAt({ steadyNs, isDiskFull }: Clocks): boolean {
    const isOnTime = Math.abs(steadyNs - this.#startNs - this.#dueNs) <= TOLERANCE_NS;
    return isOnTime && this.#dueNs < MAX_BOOT_NS && isDiskFull !== true;
  }

  request({ supervisor }: Sandbox, operations: readonly Operation[], now: Clocks, limitMs: number): Reply {
    const moment = { ...now, steadyNs: this.#startNs + this.#dueNs, seed: this.#seeds.below(2 ** 32) };
    const reply =
      this.#savedNs === undefined
        ? supervisor.request(operations, moment, limitMs)
        : supervisor.requestOfSavedBoot(operations, { ...moment, clockNs: this.#savedNs + this.#dueNs }, limitMs);
    this.#dueNs = Math.max(this.#dueNs, reply.deadlineNs - this.#startNs);
    return reply;
  }
}

export type Clocks = Omit<Moment, "seed">;

const isInput = ({ kind }: Operation): boolean => kind !== "marks";
const isTraffic = ({ kind }: Operation): boolean => kind === "accept" || kind === "data";

/** Manages the restarts of one instance in one run. */
export class Restarts {
  readonly #sandbox: Sandbox;
  readonly #name: string;
  readonly #orchestrator: Orchestrator;
  /** How many seeded boots each period has had. */
  readonly #counts = new Map<number, number>();
  /** The system calls of the first boot, without those that served traffic. */
  #first: { untilNs: number; calls: number; total: number } | undefined;
  #boot: SeededBoot | undefined;
  /** Temporary files that the program had removed, and that a crash brought back. They do not count as stored. */
  #revived: readonly string[] = [];

  constructor(sandbox: Sandbox, name: string, orchestrator: Orchestrator) {
    [this.#sandbox, this.#name, this.#orchestrator] = [sandbox, name, orchestrator];
  }

  readonly onCrash = (files: readonly LostFile[]): void => {
    const revived = files.filter(({ lost, path }) => lost === "removal" && isTemporaryName(path));
    this.#revived = [...this.#revived, ...revived.map(({ path }) => path)];
  };

  /** Returns whether this boot takes its seeds from `restartSeed`. */
  onStart(operations: readonly Operation[], now: Clocks): boolean {
    const { restartSeed, hasStarted, programs } = this.#orchestrator;
    this.#boot = undefined;
    if (this.#first === undefined || !hasStarted) {
      this.#first = { untilNs: now.steadyNs + MAX_BOOT_NS, calls: 0, total: 0 };
      return false;
    }
    this.#first.untilNs = -Infinity;
    const period = Math.floor(now.clockNs / PERIOD_NS);
    const count = this.#counts.get(period) ?? 0;
    if (this.#first.calls < MIN_BOOT_CALLS || count === BOOTS_PER_PERIOD || now.isDiskFull === true) return false;
    const name = `${restartSeed}/restart/${this.#name}/${period}/${count}`;
    const seeds = new Stream(name);
    const clockNs = period * PERIOD_NS + count * SPACING_NS + seeds.below(SPACING_NS);
    const bytecode = clockNs < 0 || clockNs > now.clockNs ? undefined : this.#sandbox.onlyBytecode(this.#revived);
    if (bytecode === undefined) return false;
    this.#counts.set(period, count + 1);
    const startNs = Math.round(now.steadyNs);
    this.#boot = new SeededBoot(seeds, startNs, programs?.onSavedBoot && clockNs);
    if (programs?.onSavedBoot === undefined) return true;
    programs.onSavedBoot();
    this.#sandbox.beginSavedBoot(JSON.stringify([name, operations, now.epochMs]), bytecode, startNs - clockNs);
    return true;
  }

  /** `seed` is called only if the request takes its seed from the run. */
  request(operations: readonly Operation[], now: Clocks, seed: () => number, limitMs: number): Reply {
    const hasInput = operations.some(isInput) && !operations.some(({ kind }) => kind === "start");
    if (hasInput || this.#boot?.continuesAt(now) === false) this.#boot = undefined;
    if (this.#boot !== undefined) return this.#boot.request(this.#sandbox, operations, now, limitMs);
    const reply = this.#sandbox.supervisor.request(operations, { seed: seed(), ...now }, limitMs);
    const first = this.#first;
    if (first === undefined || now.steadyNs > first.untilNs) return reply;
    if (!operations.some(isTraffic)) first.calls += reply.systemCalls - first.total;
    first.total = reply.systemCalls;
    return reply;
  }
}
