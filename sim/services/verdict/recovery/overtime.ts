/** Keeps calling services whose calls still fail after the last fault, until one succeeds or the limit has passed. */
import { ms, seconds } from "../../../kernel/time.ts";
import type { RunResult } from "../../../scenario/outcome/result.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import type { TraceEvent, TraceSink } from "../../../trace/event.ts";
import type { Overtime } from "../../../world/node/supervisor.ts";
import type { World } from "../../../world/world.ts";
import type { FaultLog } from "../../../run/logs.ts";
import type { Link, Traffic } from "../traffic.ts";

/** So many calls must fail after the limit. */
export const CALLS_AFTER_LIMIT = 5;
const TICK_NS = ms(50);
/** Calls keep the workload's pace, within these bounds. */
const GAP_NS = { min: ms(200), max: seconds(1) };
const BACKOFF_DIVISOR = 3;
/** A call hangs if it takes several times as long as any that succeeded. After the limit it gets more time. */
const HANG = { factor: 3, minNs: seconds(2), afterLimitNs: seconds(10) };
/** The calls in flight for each client of an open loop, without those that hang. */
const MAX_IN_FLIGHT = 4;
/** Faults that calls trigger could prolong a run for ever. */
const MAX_LIMITS = 4;

export interface Attempt {
  readonly fromNs: number;
  readonly event: number;
  untilNs?: number;
  isOk?: boolean;
}

export interface OvertimeSettings {
  readonly withinNs: number;
  /** In a run without faults: makes a few more calls in any case, to see whether those would succeed. */
  readonly isControl: boolean;
}

export class RecoveryOvertime implements Overtime, TraceSink {
  readonly takesRoutine = false;
  readonly takesAnnotations = false;
  /** The workload's calls, and then those of the overtime. */
  readonly attempts: Attempt[] = [];
  addedNs = 0;
  /** Set once enough calls have failed after the limit. */
  hasGivenUp = false;
  /** As they were when it gave up, before `check` used them. */
  links: readonly Link[] = [];
  readonly settings: OvertimeSettings;
  readonly #scenario: Scenario;
  readonly #faults: FaultLog;
  readonly #pending = new Map<number, Attempt>();
  #world: World | undefined;
  #traffic: Traffic | undefined;
  #isOver = false;
  #longestOkNs = 0;
  /** When the workload and the faults had ended, and how many calls there had been. */
  #start: { readonly atNs: number; readonly calls: number } | undefined;

  constructor(scenario: Scenario, faults: FaultLog, settings: OvertimeSettings) {
    this.#scenario = scenario;
    this.#faults = faults;
    this.settings = settings;
  }

  attach(world: World, traffic: Traffic): void {
    this.#traffic = traffic;
    const { workload, faults } = this.#scenario.world;
    const starts = faults.map(({ start }) => (start.type === "at" ? start.at[1] : (start.between?.[1] ?? 0)));
    this.#world = world;
    world.supervisor.prolongBy(this, Math.max(workload.until, ...starts));
  }

  event({ kind, node, operation, time, id, reason }: TraceEvent): void {
    const { nodes, workload } = this.#scenario.world;
    if (kind === "invoke" && node < nodes.length + workload.clients) {
      this.attempts.push({ fromNs: time, event: id });
      this.#pending.set(operation, this.attempts.at(-1) as Attempt);
    }
    const attempt = kind === "ok" || kind === "fail" || kind === "info" ? this.#pending.get(operation) : undefined;
    if (attempt === undefined || reason === "end of run") return;
    this.#pending.delete(operation);
    // A compare-and-set that finds another value has been served.
    Object.assign(attempt, { untilNs: time, isOk: kind === "ok" || reason === "mismatch" });
    if (attempt.isOk) this.#longestOkNs = Math.max(this.#longestOkNs, time - attempt.fromNs);
  }

  get isHolding(): boolean {
    return !this.#isOver && (this.settings.isControl || this.#faults.lastChangeNs > 0);
  }

  /** The calls since the last one that succeeded. */
  get stalled(): readonly Attempt[] {
    return this.attempts.slice(this.attempts.findLastIndex(({ isOk }) => isOk) + 1);
  }

  /** The calls that were made after the workload. */
  get added(): readonly Attempt[] {
    return this.attempts.slice(this.#start?.calls ?? Infinity);
  }

  get result(): Pick<RunResult, "recoveryCalls"> {
    return this.added.length === 0 ? {} : { recoveryCalls: this.added.length };
  }

  /** The instances that have exited, and have `restart: no`. */
  get lost(): string[] {
    const { supervisor } = this.#world as World;
    const mortal = this.#scenario.deployment?.services.flatMap((one) =>
      one.restart || one.isJob ? [] : one.instances,
    );
    return mortal?.filter((node) => !supervisor.isUp(node)) ?? [];
  }

  onTick(hasWorkload: boolean): number | undefined {
    const { now, supervisor } = this.#world as World;
    if (this.#start === undefined && supervisor.hasUnendedFaults) return TICK_NS;
    this.#start ??= { atNs: now, calls: this.attempts.length };
    const mayRecover = hasWorkload && this.isHolding && this.#faults.lasting.length === 0 && this.lost.length === 0;
    const isInTime = this.addedNs < MAX_LIMITS * (this.settings.withinNs + CALLS_AFTER_LIMIT * this.#hangNs);
    const goesOn = isInTime && (supervisor.hasUnendedFaults || (mayRecover && this.#callAgain(now)));
    this.#isOver = !goesOn;
    if (goesOn) this.addedNs = now + TICK_NS - this.#start.atNs;
    else if (this.settings.isControl) supervisor.conclude();
    return goesOn ? TICK_NS : undefined;
  }

  get #hangNs(): number {
    return Math.max(HANG.minNs, HANG.factor * this.#longestOkNs);
  }

  /** Makes a call if one is due. Returns false once the outcome is known. */
  #callAgain(now: number): boolean {
    const { isControl, withinNs } = this.settings;
    const open = isControl ? this.added : this.stalled;
    if (isControl ? open.some(({ isOk }) => isOk) : open.length === 0) return false;
    const hasFailed = (patienceNs: number) => (one: Attempt) =>
      one.untilNs !== undefined || now - one.fromNs >= patienceNs;
    if (!isControl && !open.some(hasFailed(this.#hangNs))) return true;
    const late = isControl ? open : open.filter(({ fromNs }) => fromNs >= this.#faults.lastChangeNs + withinNs);
    this.hasGivenUp =
      late.length >= CALLS_AFTER_LIMIT && late.every(hasFailed(Math.max(HANG.afterLimitNs, this.#hangNs)));
    const inFlight = open.length - open.filter(hasFailed(this.#hangNs)).length;
    if (late.length < CALLS_AFTER_LIMIT && this.#isDue(now, inFlight)) this.#call();
    if (this.hasGivenUp) this.links = this.#traffic?.links.map((link) => ({ ...link })) ?? [];
    return !this.hasGivenUp;
  }

  #isDue(now: number, inFlight: number): boolean {
    const { clients, think, from, until } = this.#scenario.world.workload;
    const usualNs = (until - from) / Math.max(1, this.#start?.calls ?? 0);
    const gapNs = Math.max(this.#backoffNs(now), Math.min(GAP_NS.max, Math.max(GAP_NS.min, usualNs)));
    const hasRoom = inFlight < clients * (think === undefined ? MAX_IN_FLIGHT : 1);
    return hasRoom && now - (this.attempts.at(-1)?.fromNs ?? -Infinity) >= gapNs;
  }

  /** A command's call boots a program, so those calls become rarer until the limit. */
  #backoffNs(now: number): number {
    const isCommand = typeof this.#scenario.deployment?.test === "object";
    const isLate = now >= this.#faults.lastChangeNs + this.settings.withinNs;
    return isCommand && !isLate ? (now - (this.#start?.atNs ?? now)) / BACKOFF_DIVISOR : 0;
  }

  #call(): void {
    const { nodes, workload } = this.#scenario.world;
    this.#world?.schedule(0, { type: "arrival", client: nodes.length + (this.added.length % workload.clients) });
  }
}

/** Undefined unless the scenario expects `recovers`. */
export function overtimeOf(scenario: Scenario, faults: FaultLog, isControl: boolean): RecoveryOvertime | undefined {
  const withinNs = scenario.deployment?.recoversWithinNs;
  return withinNs === undefined ? undefined : new RecoveryOvertime(scenario, faults, { withinNs, isControl });
}
