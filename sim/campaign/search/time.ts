/**
 * The search for bugs about time. It applies to a protocol that reads its clock, or has a long timer or duration.
 *
 * - `longPauses` lets up to a month pass during an outage, at no cost (`time/pauses.ts`).
 * - `clockJumps` moves clocks by up to 16 days (`time/jumps.ts`).
 *
 * Both go up to the bounds in `swarm.assumes`, and no further. A pause fires each timer only once, so `idleOutage`
 * covers expiries that count ticks, in any protocol.
 */
import { Stream } from "../../kernel/stream.ts";
import { ms, NS_PER_MS } from "../../kernel/time.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { Dice } from "../../scenario/random/dice.ts";
import { withGaps } from "../checks/account.ts";
import { namedKeys } from "../guidance/covered.ts";
import { fixedTiming, ifAllowed, ifValid, regenerated, type WatchedJob } from "../long-faults/scenarios.ts";
import { assumedLimitNs, LONG_TIMER, type Watched } from "../long-faults/timers.ts";
import type { Fields } from "../swarm/data.ts";
import { statedIn } from "../swarm/plan.ts";
import { TimeRun, type TimeFault } from "../time/time-run.ts";
import { attempt } from "./attempt.ts";
import { fold } from "./fold.ts";
import { every, inRound, opening, positionOf } from "./schedule.ts";
import type { HuntSetup, Search, Searched, SeedRuns } from "./search.ts";

type WatchedRuns = SeedRuns & WatchedJob;

const OPENING = 20;
const LATER_EVERY = 4;
export const timeTurn = (position: number): boolean => opening(OPENING)(position) || every(LATER_EVERY)(position);

/** In the opening, a run of fewer events is followed by a second. */
const CHEAP_EVENTS = 3_000;
/** The second run takes another variant. */
const SECOND_TURN = 1_206;
/** The largest size outlasts every constant, and a smaller one can fall between two. */
const LARGEST_SHARE = 0.7;
const BISECTIONS = 3;
/** A run is aborted after these events, and so many times those of its seed's own run. */
const OVERRUN = { events: 40_000, factor: 4 };
/** In multiples of the timer that a slow protocol waits for. It may notice only when that fires for the second time. */
const STARTUP = 2.25;

const NAMES = { pause: "longPauses", jump: "clockJumps" };

const allowsTimeSearch = ({ plan }: HuntSetup): boolean =>
  plan.swarm !== undefined && plan.longFaults !== undefined && fixedTiming(plan) === undefined;

const excludes = ({ swarm }: AnyProtocol, ...features: string[]): boolean =>
  features.some((feature) => swarm?.without?.includes(feature));

/** The profile's run has no faults, and the seed's own run may lack an operation, so either may miss the read. */
const readsClock = ({ plan, watched }: WatchedRuns): boolean =>
  watched.readsClock === true || plan.swarm!.profile.readsClock === true;

function hasLongTimer({ scenario, timers }: Watched): boolean {
  return timers.some(({ delayNs }) => delayNs > ms(LONG_TIMER * scenario.generated!.timescaleMs));
}

export const longPauses: Search = {
  applies: allowsTimeSearch,
  run(runs, seedSoFar) {
    const watched = watchedRuns(runs, seedSoFar);
    const dependsOnTime = watched && (readsClock(watched) || hasLongTimer(watched.watched) || seedSoFar.slowStart);
    return dependsOnTime ? withRuns(watched, seedSoFar, "pause") : seedSoFar;
  },
  untested: ({ plan }, protocol) =>
    plan.swarm!.profile.readsClock && !excludes(protocol, "longFaults", "pause") ? "long pauses" : undefined,
};

export const clockJumps: Search = {
  applies: (hunt) => allowsTimeSearch(hunt) && !("clocks" in statedIn(hunt.plan)),
  run(runs, seedSoFar) {
    const watched = watchedRuns(runs, seedSoFar);
    return watched && readsClock(watched) ? withRuns(watched, seedSoFar, "jump") : seedSoFar;
  },
  untested: ({ plan }, protocol) =>
    plan.swarm!.profile.readsClock && !excludes(protocol, "skew") ? "clock jumps" : undefined,
};

const watchedRuns = (runs: SeedRuns, { watched }: Searched): WatchedRuns | undefined =>
  watched?.scenario.generated && { ...runs, watched };

function withRuns(runs: WatchedRuns, seedSoFar: Searched, fault: TimeFault): Searched {
  const position = inRound(positionOf(runs.job) - 1) + 1;
  const isOpening = position <= OPENING;
  const turn = isOpening ? position - 1 : OPENING + Math.floor((position - OPENING) / LATER_EVERY);

  const first = withRun(runs, seedSoFar, fault, turn);
  const hasSecond = isOpening && first.outcome.kind !== "fail" && first.events < CHEAP_EVENTS;
  return hasSecond ? withRun(runs, first.outcome, fault, turn + SECOND_TURN).outcome : first.outcome;
}

/** `events` are those of the new run, or Infinity if there was none. */
function withRun(
  runs: WatchedRuns,
  seedSoFar: Searched,
  fault: TimeFault,
  turn: number,
): { outcome: Searched; events: number } {
  const name = NAMES[fault];
  const startupMs = Math.ceil(STARTUP * (seedSoFar.slowStart?.scaledToMs ?? 0));
  const timeRun = ifValid(() => new TimeRun(runs, fault, turn, startupMs));
  if (timeRun?.sizesMs.length === 0) return { outcome: seedSoFar, events: Infinity };

  const mostEvents = OVERRUN.events + OVERRUN.factor * seedSoFar.events;
  const tried = timeRun && runAndReduce(runs, timeRun, `${fault}/${turn}`, mostEvents);
  if (tried === undefined) {
    return { outcome: withGaps(seedSoFar, [{ name, reason: "discarded", detail: "invalid" }]), events: Infinity };
  }

  const longFault = { name: "pause", delayNs: ms(tried.sizeMs), isOutage: true } as const;
  const cause = fault === "pause" ? { longFault } : ({ isLarge: true } as const);
  const covers = [...namedKeys("additional", [name]), ...namedKeys("uses", [fault === "pause" ? "pause" : "skew"])];
  return { outcome: fold(seedSoFar, tried.run, { name, cause, covers, sharesTimers: true }), events: tried.run.events };
}

interface SizedRun {
  readonly run: Searched;
  readonly sizeMs: number;
}

/**
 * A failure is retried with fewer episodes, and then at smaller sizes. The shrinker could not do the second, because a
 * size is in several times of the scenario at once.
 */
function runAndReduce(runs: SeedRuns, timeRun: TimeRun, label: string, mostEvents: number): SizedRun | undefined {
  const { sizesMs, maxEpisodes } = timeRun;
  const runAt = (sizeMs: number, episodes: number): Searched | undefined =>
    attempt(runs, (isQuick) => timeRun.scenario(sizeMs, episodes, isQuick), { mostEvents });

  const dice = new Dice(new Stream(`${runs.job.seed}/time/size/${label}`));
  const sizeMs = dice.chance(LARGEST_SHARE) ? sizesMs.at(-1)! : dice.pick(sizesMs);
  const run = runAt(sizeMs, maxEpisodes);
  if (run?.kind !== "fail") return run && { run, sizeMs };

  for (let episodes = 1; episodes < maxEpisodes; episodes += 1) {
    const fewer = runAt(sizeMs, episodes);
    if (fewer?.kind !== "fail") continue;
    return smallestFailure({ run: fewer, sizeMs }, sizesMs, (smallerMs) => runAt(smallerMs, episodes));
  }
  return smallestFailure({ run, sizeMs }, sizesMs, (smallerMs) => runAt(smallerMs, maxEpisodes));
}

/** Tries the listed sizes from the smallest up, and then bisects below the first that fails. */
function smallestFailure(
  found: SizedRun,
  sizesMs: readonly number[],
  runAt: (sizeMs: number) => Searched | undefined,
): SizedRun {
  let smallest = found;
  let passingMs = 0;
  const trySize = (sizeMs: number): void => {
    if (sizeMs <= passingMs || sizeMs >= smallest.sizeMs) return;
    const run = runAt(sizeMs);
    if (run?.kind === "fail") smallest = { run, sizeMs };
    else passingMs = sizeMs;
  };

  for (const sizeMs of sizesMs) trySize(sizeMs);
  for (let step = 0; step < BISECTIONS; step += 1) {
    trySize(Math.round(Number(Math.sqrt(passingMs * smallest.sizeMs).toPrecision(2))));
  }
  return smallest;
}

/** What the heartbeats during an idle outage may cost. */
const IDLE_EVENTS = 20_000;
/** In timescales. The usual runs have outages up to the first. */
const IDLE_OUTAGE = { shortest: 15, longest: 2_000 };

export const idleOutageTurn = every(20, 7);

/** One outage in which the other nodes keep running, for as long as is affordable. */
export const idleOutage: Search = {
  applies: allowsTimeSearch,
  run(seedRuns, seedSoFar) {
    const runs = watchedRuns(seedRuns, seedSoFar);
    if (runs === undefined || seedSoFar.slowStart || runs.watched.fired.size === 0) return seedSoFar;

    const { scenario, backgroundEvents } = runs.watched;
    const { protocol, world } = scenario;
    const { timescaleMs, hasOwnPace } = scenario.generated!;
    const eventsPerMs = (hasOwnPace ? seedSoFar.events : backgroundEvents) / (world.duration / NS_PER_MS);
    const limitMs = assumedLimitNs(protocol, (world.options ?? {}) as Fields, timescaleMs) / NS_PER_MS;
    const outageMs = Math.floor(Math.min(IDLE_EVENTS / eventsPerMs, IDLE_OUTAGE.longest * timescaleMs, 0.9 * limitMs));
    if (outageMs < IDLE_OUTAGE.shortest * timescaleMs) return seedSoFar;

    const change = { kind: "outlasting", outageMs, prefers: { outage: "isolate", clocks: "accurate" } } as const;
    const forms = (isQuick: boolean) => ifAllowed(regenerated(runs, change, isQuick));
    const run = attempt(runs, forms, { mostEvents: OVERRUN.factor * (IDLE_EVENTS + seedSoFar.events) });
    const longFault = { name: "outage", delayNs: ms(outageMs), isOutage: true } as const;
    return fold(seedSoFar, run, { name: "idleOutage", cause: { longFault }, sharesTimers: true });
  },
};
