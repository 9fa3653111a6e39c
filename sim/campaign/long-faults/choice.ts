/**
 * Decides which seeds have an additional run with long faults, and of which kind. Such a run outlasts a long timer
 * that the seed's own run set. It has either one long outage, or the usual fault patterns scaled to that timer.
 *
 * These runs are expensive, so they have a budget of steps (`../search/budget/long-faults.ts`).
 *
 * - A timescale is the unit of a generated run's times: about how long the protocol takes to react to a fault.
 * - The first few seeds of a hunt are "early", and may borrow steps.
 * - A timer with `isOption` is a duration among the protocol's options, and not one that the run was seen to set.
 *
 * For each seed, the caller runs `first()`. It then passes the result to `startedBy` and `after`, which may return
 * a further run for a timer that only the first outage started.
 */
import { expiryNs, type ProtocolTimer } from "../../explain/remarks/checks.ts";
import { Stream } from "../../kernel/stream.ts";
import { NS_PER_MS } from "../../kernel/time.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { brokenLinksClaim } from "../../protocol/variants/claims.ts";
import { Dice } from "../../scenario/random/dice.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Fields } from "../swarm/data.ts";
import type { Generation } from "../swarm/generate.ts";
import { DEFAULT_TIMESCALE_MS } from "../swarm/timescale.ts";
import type { RunKind } from "../swarm/run-kinds.ts";
import { ifAllowed, ifValid, regenerated, withOutage } from "./scenarios.ts";
import type { Watched } from "./timers.ts";
import { assumedLimitNs, LONG_TIMER } from "../../scenario/contract/assumptions.ts";
import type { SeedContext } from "../jobs/outcome.ts";
import { longFaultBudget, type LongFaultBudget } from "../search/budget/long-faults.ts";

/** Generating, loading and checking a scenario costs about as much as this many events. */
const SETUP_EVENTS = 2_000;
/** What the further run from `after` may cost, in multiples of the run that started its timer. */
const SEQUEL_BUDGET = { early: 4, usual: 0.3 };

/**
 * The lengths of an outage, in multiples of the timer. `TWICE` is for a periodic timer, which may notice an outage only
 * when it fires for the second time.
 */
const TWICE = 2.25;
const LONGER = 1.25;
const SHORTER = 0.9;
const OUTAGE_LENGTHS = [SHORTER, LONGER, LONGER, TWICE];
/** Timers within this factor of each other can share an outage. */
const NEAR = 1.5;
/** The share of the budget for runs whose fault patterns are all scaled to the timer. The others have one long outage. */
const SCALED_SHARE = 0.6;
/**
 * The share of scaled runs that have broken links, if the protocol tolerates those. In the usual runs, links break
 * before a long timer has fired.
 */
const BROKEN_LINKS_SHARE = 0.5;
/**
 * The kinds of scaled run, with their usual lengths in timescales. A kind that is listed twice is twice as likely.
 */
const SCALED_KINDS: readonly (readonly [RunKind, number])[] = [
  ["usual", 15],
  ["usual", 15],
  ["phased", 20],
  ["churn", 28],
];

export interface LongRun {
  readonly timer: ProtocolTimer;
  /** Its estimated cost. */
  readonly events: number;
  /** Generates its scenario, with shorter deadlines if `isQuick`. Undefined if that is invalid or does not exist. */
  scenario(isQuick: boolean): Scenario | undefined;
}

/** Chooses one seed's runs. A run that costs four times the seed's budget is made with a probability of 1 in 4. */
export class LongRuns {
  readonly #seed: SeedContext;
  readonly #watched: Watched;
  readonly #seedEvents: number;
  readonly #slowStart: Partial<Generation>;
  readonly #dice: Dice;
  readonly #timescaleMs: number;
  /** The longest fault that the protocol's assumptions allow. */
  readonly #limitMs: number;
  readonly #budget: LongFaultBudget;

  constructor(seed: SeedContext, watched: Watched, seedEvents: number, slowStart: Partial<Generation> = {}) {
    const { protocol, world, generated } = watched.scenario;
    this.#seed = seed;
    this.#watched = watched;
    this.#seedEvents = seedEvents;
    this.#slowStart = slowStart;
    this.#dice = new Dice(new Stream(`${seed.job.seed}/long faults`));
    this.#timescaleMs = generated?.timescaleMs ?? DEFAULT_TIMESCALE_MS;
    this.#limitMs = assumedLimitNs(protocol, (world.options ?? {}) as Fields, this.#timescaleMs) / NS_PER_MS;
    this.#budget = longFaultBudget(seed.job, SETUP_EVENTS + seedEvents);
  }

  /** The seed's first run with long faults, if it has one. */
  first(): LongRun | undefined {
    const { scenario, timers } = this.#watched;
    const dice = this.#dice;
    const reachable = timers.filter((timer) => this.#isLong(timer) && this.#isReachable(timer));
    if (reachable.length === 0) return undefined;

    const picked = dice.pick(reachable);
    const timer = this.#budget.isEarly ? longestNear(picked, reachable) : picked;
    if (this.#budget.repaysAdvance(this.#costOf((LONGER * timer.delayNs) / NS_PER_MS))) return undefined;

    const scaled = this.#scaled(timer);
    const canScale = scaled !== undefined && scenario.generated !== undefined && !this.#budget.isEarly;
    let run: LongRun;
    if (canScale && dice.chance(SCALED_SHARE)) run = scaled;
    else run = this.#outage(timer, this.#budget.isEarly ? LONGER : dice.pick(OUTAGE_LENGTHS));

    return this.#within(this.#budget.steps, run);
  }

  /**
   * The long timers that only `run` set, and that never fired in it. For example, the outage makes a `suspect` timer
   * expire, which sets an `evict` timer, and the outage ends before that one does.
   */
  startedBy(run: LongRun, { timers, fired }: Watched): ProtocolTimer[] {
    const known = [...this.#watched.timers, run.timer].map(({ name }) => name);
    const firedLongTimer = [run.timer, ...timers].find((timer) => this.#isLong(timer) && fired.has(timer.name));
    // A duration from the options may have expired although no timer fired, because a handler can compare times itself.
    if (firedLongTimer === undefined && !run.timer.isOption) return [];
    return timers
      .filter(
        (timer) => this.#isLong(timer) && !timer.isOption && !known.includes(timer.name) && !fired.has(timer.name),
      )
      .map((timer) => ({ ...timer, afterNs: expiryNs(firedLongTimer ?? run.timer) }));
  }

  /** The same outage as in `run`, until one of the timers that it started has expired too. */
  after(run: LongRun, started: readonly ProtocolTimer[]): LongRun | undefined {
    const reachable = started.filter((timer) => this.#isReachable(timer));
    if (reachable.length === 0) return undefined;
    const budget = SEQUEL_BUDGET[this.#budget.isEarly ? "early" : "usual"] * run.events;
    return this.#within(budget, this.#outage(this.#dice.pick(reachable), LONGER));
  }

  #isLong({ delayNs }: ProtocolTimer): boolean {
    return delayNs / NS_PER_MS > LONG_TIMER * this.#timescaleMs;
  }

  /** Whether an outage can outlast the timer, within the protocol's assumptions and the limit on events. */
  #isReachable(timer: ProtocolTimer): boolean {
    const expiryMs = expiryNs(timer) / NS_PER_MS;
    return expiryMs <= this.#limitMs && this.#costOf(LONGER * expiryMs) <= this.#budget.mostSteps;
  }

  /** The estimated events of a run that is longer than the seed's by `lengthMs`. */
  #costOf(lengthMs: number): number {
    const { scenario, backgroundEvents } = this.#watched;
    // A workload that the hunt does not choose keeps its rate throughout.
    const growingEvents = scenario.generated?.hasOwnPace === false ? backgroundEvents : this.#seedEvents;
    return SETUP_EVENTS + this.#seedEvents + (growingEvents * lengthMs) / (scenario.world.duration / NS_PER_MS);
  }

  /** Returns `run` with the probability at which its expected cost is within `budget`. */
  #within(budget: number, run: LongRun): LongRun | undefined {
    return this.#dice.chance(Math.min(1, budget / run.events)) ? run : undefined;
  }

  #generated(change: Partial<Generation>): LongRun["scenario"] {
    return (isQuick) => ifAllowed(regenerated(this.#seed, this.#watched, { ...this.#slowStart, ...change, isQuick }));
  }

  /** A run whose timescale is the timer's delay. Undefined if it would be too long or too expensive. */
  #scaled(timer: ProtocolTimer): LongRun | undefined {
    const scaledToMs = Math.ceil(timer.delayNs / NS_PER_MS);
    const [kind, length] = this.#dice.pick(SCALED_KINDS);
    const events = this.#costOf(length * scaledToMs);
    if (length * scaledToMs >= this.#limitMs || events > this.#budget.mostSteps) return undefined;
    const dice = new Dice(new Stream(`${this.#seed.job.seed}/scaled kind`));
    const change = scaledKind(this.#watched.scenario.protocol, kind, dice);
    return { timer, events, scenario: this.#generated({ ...change, scaledToMs }) };
  }

  /** A run with one outage. `length` is in multiples of the timer. */
  #outage(timer: ProtocolTimer, length: number): LongRun {
    const outageMs = Math.ceil(Math.min((length * expiryNs(timer)) / NS_PER_MS, SHORTER * this.#limitMs));
    const events = this.#costOf(outageMs);

    if (this.#watched.scenario.generated !== undefined) {
      return { timer, events, scenario: this.#generated({ kind: "outlasting", outageMs }) };
    }
    const dice = new Dice(new Stream(`${this.#seed.job.seed}/long outage`));
    const written = () => withOutage(this.#seed, this.#watched, outageMs, dice);
    return { timer, events, scenario: (isQuick) => (isQuick ? undefined : ifValid(written)) };
  }
}

/**
 * The longest timer that is at most `NEAR` times `timer`. If a lease holder resigns after 24 s and its lease expires
 * after 30 s, one outage can outlast both at about the same cost.
 */
const longestNear = (timer: ProtocolTimer, timers: readonly ProtocolTimer[]): ProtocolTimer =>
  timers
    .filter(({ delayNs }) => delayNs <= NEAR * timer.delayNs)
    .reduce((longest, candidate) => (candidate.delayNs > longest.delayNs ? candidate : longest), timer);

const scaledKind = (protocol: AnyProtocol, kind: RunKind, dice: Dice): Partial<Generation> =>
  brokenLinksClaim(protocol) !== undefined && dice.chance(BROKEN_LINKS_SHARE)
    ? { additional: "brokenLinks" }
    : { kind };
