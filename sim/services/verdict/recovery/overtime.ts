/**
 * Keeps calling services whose calls still fail after the last fault, until one succeeds or the limit has passed. The
 * supervisor calls `onTick` after the workload, and prolongs the run while that returns a delay. It gives up once
 * `WAIT.calls` calls that began after the limit (`withinNs`) have failed or hung.
 *
 * The overtime is that added time. With a limit of 30 s and a last fault that ends at 10 s, calls go on past the end of
 * the workload until one succeeds, or until five that began after 40 s have failed. An attempt is one call, and
 * `waits.stalled` are those since the last success.
 */
import { ms, seconds } from "../../../kernel/time.ts";
import type { FaultResult } from "../../../result/result.ts";
import type { Overtime } from "../../../world/node/supervisor.ts";
import type { World } from "../../../world/world.ts";
import type { FaultLog } from "../../../run/fault-log.ts";
import type { ServicesFacts } from "../facts.ts";
import type { Link } from "../traffic.ts";
import { WAIT, type Attempt, type Waits } from "../waits.ts";

const TICK_NS = ms(50);
/** Calls keep the workload's pace, within these bounds. */
const GAP_NS = { min: ms(200), max: seconds(1) };
const BACKOFF_DIVISOR = 3;
/** The calls in flight for each client of an open loop, without those that hang. */
const MAX_IN_FLIGHT = 4;
/** The overtime lasts at most about this many limits, since faults that calls trigger could prolong a run for ever. */
const MAX_LIMITS = 4;
const MAX_GRACE_NS = seconds(30);
const MAY_END_PROCESS = new Set(["stop", "deploy", "exec", "killChild"]);

export class RecoveryOvertime implements Overtime {
  addedNs = 0;
  /** Set once enough calls have failed after the limit. */
  hasGivenUp = false;
  /** The links as they were when it gave up, before `check` used them. */
  links: readonly Link[] = [];
  readonly withinNs: number;
  /** In a run without faults: makes a few more calls in any case, to see whether those would succeed. */
  readonly isControl: boolean;
  /**
   * Makes at least one call after the workload, and ends the run with the overtime. Set in a rerun for that
   * purpose.
   */
  readonly #addsCalls: boolean;
  readonly #run: ServicesFacts;
  readonly #waits: Waits;
  readonly #faults: FaultLog;
  #world: World | undefined;
  #isOver = false;
  /** How long it has waited for processes to stop. Their `grace` may be longer than the rest of the run. */
  #graceNs = 0;
  /** When the workload and the faults had ended, and how many calls there had been. */
  #start: { readonly atNs: number; readonly calls: number } | undefined;

  constructor(run: ServicesFacts, faults: FaultLog, addsCalls = false) {
    this.#run = run;
    this.#waits = run.traffic.waits;
    this.#faults = faults;
    this.withinNs = run.scenario.deployment?.recoversWithinNs ?? 0;
    this.#addsCalls = addsCalls;
    this.isControl = addsCalls && run.scenario.world.faults.length === 0;
  }

  attach(world: World): void {
    const { workload, faults } = this.#run.scenario.world;
    const starts = faults.map(({ start }) => (start.type === "at" ? start.at[1] : (start.between?.[1] ?? 0)));
    this.#world = world;
    world.supervisor.prolongBy(this, Math.max(workload.until, ...starts));
  }

  /** Whether `check` and the final reads must wait for the overtime, as after a fault or in a control run. */
  get isHolding(): boolean {
    return !this.#isOver && (this.isControl || this.#faults.lastChangeNs > 0);
  }

  /** The calls that were made after the workload. */
  get added(): readonly Attempt[] {
    return this.#waits.attempts.slice(this.#start?.calls ?? Infinity);
  }

  /** The instances with `restart: no` that a fault has ended, also through a signal or a command. */
  get lost(): string[] {
    const downWithoutRestart = this.#run
      .downAt(Infinity)
      .filter(({ node }) => this.#run.serviceOf(node)?.restart === false);
    return downWithoutRestart.flatMap(({ node, life, exit }) => {
      const hasEnded = ({ fault, nodes, fromNs }: FaultResult): boolean =>
        MAY_END_PROCESS.has(fault) && nodes.includes(node) && life.fromNs < fromNs && fromNs <= life.untilNs;
      return exit === undefined || this.#faults.results().some(hasEnded) ? node : [];
    });
  }

  /** Returns the delay until the next tick, or undefined once the overtime is over. */
  onTick(hasWorkload: boolean): number | undefined {
    const { now, supervisor } = this.#world as World;
    // First wait until all faults have ended.
    if (this.#start === undefined && supervisor.hasUnendedFaults) {
      if (supervisor.isAnyStopping && this.#graceNs < MAX_GRACE_NS) this.#graceNs += TICK_NS;
      this.addedNs = this.#graceNs;
      return TICK_NS;
    }

    this.#start ??= { atNs: now, calls: this.#waits.attempts.length };
    // Further calls are pointless while a fault lasts, or after an instance is lost for good.
    const mayRecover = hasWorkload && this.isHolding && this.#faults.lasting.length === 0 && this.lost.length === 0;
    const isInTime = this.addedNs - this.#graceNs < MAX_LIMITS * (this.withinNs + WAIT.calls * this.#waits.hangNs);
    const continues = isInTime && (supervisor.hasUnendedFaults || (mayRecover && this.#callAgain(now)));

    this.#isOver = !continues;
    if (continues) this.addedNs = this.#graceNs + now + TICK_NS - this.#start.atNs;
    else if (this.#addsCalls) supervisor.conclude();
    return continues ? TICK_NS : undefined;
  }

  /** Makes a call if one is due. Returns false once the outcome is known. */
  #callAgain(now: number): boolean {
    const { isControl, withinNs } = this;
    if (this.#addsCalls && this.added.length === 0) {
      if (this.#isDue(now, 0)) this.#call();
      return true;
    }

    // The calls that decide: those since the last success, or in a control run all the added ones.
    const undecided = isControl ? this.added : this.#waits.stalled;
    const hasRecovered = isControl ? undecided.some(({ isOk }) => isOk) : undecided.length === 0;
    if (hasRecovered) return false;

    // Such a call has failed if it has returned, or has waited for `patienceNs`.
    const hasFailed = (patienceNs: number) => (attempt: Attempt) =>
      attempt.untilNs !== undefined || now - attempt.fromNs >= patienceNs;
    if (!isControl && !undecided.some(hasFailed(this.#waits.hangNs))) return true;

    const late = isControl
      ? undecided
      : undecided.filter(({ fromNs }) => fromNs >= this.#faults.lastChangeNs + withinNs);
    this.hasGivenUp = late.length >= WAIT.calls && late.every(hasFailed(Math.max(WAIT.hopelessNs, this.#waits.hangNs)));
    const inFlight = undecided.length - undecided.filter(hasFailed(this.#waits.hangNs)).length;
    if (late.length < WAIT.calls && this.#isDue(now, inFlight)) this.#call();
    if (this.hasGivenUp) this.links = this.#run.traffic.links.map((link) => ({ ...link }));
    return !this.hasGivenUp;
  }

  /**
   * Whether the gap since the last call has passed, and few enough calls are in flight. `think` means a closed loop.
   */
  #isDue(now: number, inFlight: number): boolean {
    const { clients, think, from, until } = this.#run.scenario.world.workload;
    const usualNs = (until - from) / Math.max(1, this.#start?.calls ?? 0);
    const gapNs = Math.max(this.#backoffNs(now), Math.min(GAP_NS.max, Math.max(GAP_NS.min, usualNs)));
    const hasRoom = inFlight < clients * (think === undefined ? MAX_IN_FLIGHT : 1);
    return hasRoom && now - (this.#waits.attempts.at(-1)?.fromNs ?? -Infinity) >= gapNs;
  }

  /**
   * A growing gap between calls, for a test that consists of commands or request templates. Such calls are costly: a
   * command boots a program, and a stuck store keeps a thread for each call. After the limit there is no backoff.
   */
  #backoffNs(now: number): number {
    const { test, requests } = this.#run.scenario.deployment ?? {};
    const isCostly = typeof test === "object" || requests !== undefined;
    const isLate = now >= this.#faults.lastChangeNs + this.withinNs;
    return isCostly && !isLate ? (now - (this.#start?.atNs ?? now)) / BACKOFF_DIVISOR : 0;
  }

  #call(): void {
    const { nodes, workload } = this.#run.scenario.world;
    // The clients take turns. Their endpoint numbers follow those of the nodes.
    this.#world?.schedule(0, { type: "arrival", client: nodes.length + (this.added.length % workload.clients) });
  }
}
