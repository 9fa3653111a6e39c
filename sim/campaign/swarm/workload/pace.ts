/**
 * When the clients of a generated run invoke their operations. The result is a part of the scenario's `workload`:
 * either a closed loop, as in `{ think: "10ms..200ms" }`, or a rate in stages:
 *
 *     rate:
 *       - { for: 600ms, rate: 17/s }    # the warm-up
 *       - { for: 1s, rate: 25/s }       # stages during the faults, which depend on the run's style
 *       - { for: 2s, rate: 0/s }
 *       - { rate: 17/s }                # the recovery
 *
 * A timescale is the time that the protocol takes to react to a fault.
 */
import type { Dice } from "../../../scenario/random/dice.ts";
import { burstStages, probes } from "./bursts.ts";
import type { FaultWindow, RunContext } from "../context.ts";
import { clientCount, millisecondsOf, time, type Fields } from "../data.ts";
import { episodeBursts, hasEpisodes } from "../episodes.ts";
import { loadFactors } from "./load.ts";
import { USUAL_RECOVERY } from "../timeline.ts";

/** Operations per timescale, if the protocol or the user keeps a long run short. */
const MAX_LONG_LOAD = 35;
/** The most operations during a long outage. */
const MAX_OUTLASTING_LOAD = 120;
/** `progress` needs several attempts by every client, and at every kind of operation. */
const RECOVERY_OPERATIONS = 20;
const WARM_UP_OPERATIONS = 10;
/** Operations per timescale in an additional run, if they take no time. */
const ADDITIONAL_LOAD = 7;
/** Operations per timescale. */
export const MAX_CLOSED_LOOP_LOAD = 5;
const MAX_STAGES = 16;
/** Operations in one surge. */
const SURGES = [15, 30, 50];
const MAX_SURGES = 3;

interface Schedule {
  /** The period with faults. */
  readonly window: FaultWindow;
  /** When the clients stop, which may be before or after the end of the faults. */
  readonly untilMs: number;
  readonly faults: readonly Fields[];
}

/** A period with a constant rate of operations. */
export type RateStage = readonly [lengthMs: number, perMs: number];

/** Returns no keys if `workload` already has a pace. */
export function generatePace(context: RunContext, workload: Fields, schedule: Schedule, dice: Dice): Fields {
  const hasAnyOf = (...keys: string[]): boolean => keys.some((key) => key in workload);
  if (hasAnyOf("rate", "think", "script") || workload["clients"] === 0) return {};

  const { kind, timescaleMs } = context;
  const { window, untilMs } = schedule;
  const { restMs = 0 } = window;
  const hasRecovery = untilMs > window.untilMs + restMs;
  const recoveryPerMs = RECOVERY_OPERATIONS / Math.min(untilMs - window.untilMs - restMs, USUAL_RECOVERY * timescaleMs);
  const faultsPerMs = rateDuringFaults(context, window);
  // A single rate for the whole run must be high enough for each phase.
  const steadyPerMs = Math.max(faultsPerMs, WARM_UP_OPERATIONS / window.untilMs, hasRecovery ? recoveryPerMs : 0);

  if (hasAnyOf("bursts", "arrivals", "from")) return { rate: rateOf(steadyPerMs) };
  // With a fixed rate, a slow but correct cluster could build up a backlog that never drains.
  if (context.additional !== undefined && context.liveness !== undefined) {
    return closedLoop(workload, ADDITIONAL_LOAD / timescaleMs);
  }
  if (styleOf(context) === "think" && !hasEpisodes(kind) && context.load === undefined) {
    return closedLoop(workload, Math.min(steadyPerMs, MAX_CLOSED_LOOP_LOAD / timescaleMs));
  }

  const stages = context.load ?? stagesBeforeRecovery(context, schedule, faultsPerMs, dice);
  const rate: Fields[] = stages.map(([lengthMs, perMs]) => ({ for: time(lengthMs), rate: rateOf(perMs) }));
  if (hasRecovery) rate.push({ rate: rateOf(recoveryPerMs) });
  // The stages count from the clients' start, which a preset delays. These must stay in step with the faults.
  if (context.load !== undefined) return { from: "0s", rate };
  // Random arrivals would leave some tiny runs without any operation.
  return kind === "tiny" ? { rate, arrivals: "regular" } : { rate };
}

function stagesBeforeRecovery(context: RunContext, schedule: Schedule, faultsPerMs: number, dice: Dice): RateStage[] {
  const { fromMs, restMs = 0 } = schedule.window;
  const stages: RateStage[] = [];
  if (fromMs > 0) {
    const warmUpPerMs = context.kind === "tiny" ? 0 : Math.max(faultsPerMs / 2, WARM_UP_OPERATIONS / fromMs);
    stages.push([fromMs, warmUpPerMs]);
  }
  stages.push(...stagesDuringFaults(context, schedule, faultsPerMs, dice));
  if (restMs > 0) stages.push([restMs, 0]);
  return stages;
}

const styleOf = ({ choose, kind }: RunContext): string => choose(loadFactors(kind).style);

/** Operations per millisecond. */
function rateDuringFaults({ kind, choose, timescaleMs }: RunContext, { fromMs, untilMs }: FaultWindow): number {
  // The load of a long run is its number of operations. That of any other run is per timescale.
  const load = choose(loadFactors(kind).load);
  if (kind === "long") return Math.min(load / (untilMs - fromMs), MAX_LONG_LOAD / timescaleMs);

  const perMs = load / timescaleMs;
  return kind === "outlasting" ? Math.min(perMs, MAX_OUTLASTING_LOAD / (untilMs - fromMs)) : perMs;
}

/** Each client waits between its operations, so that together they invoke about `perMs` a millisecond. */
export function closedLoop(workload: Fields, perMs: number): Fields {
  const meanMs = clientCount(workload) / perMs;
  return { think: `${time(meanMs / 10)}..${time(2 * meanMs)}` };
}

/** Such as `17/s`, with two significant digits. */
export function rateOf(perMs: number): string {
  const perSecond = Number((1_000 * perMs).toPrecision(2));
  const withoutTrailingZeros = perSecond.toFixed(4).replace(/\.?0+$/, "");
  return `${withoutTrailingZeros}/s`;
}

/**
 * Most styles have idle gaps. Under a steady load, the next write soon repairs what an earlier one left undone, such as
 * a missed sync.
 */
function stagesDuringFaults(context: RunContext, schedule: Schedule, perMs: number, dice: Dice): readonly RateStage[] {
  const { kind, choose, timescaleMs } = context;
  const { window, untilMs, faults } = schedule;
  const style = styleOf(context);
  const changesMs = faults.flatMap(startAndEndMs);
  if (hasEpisodes(kind)) {
    const keys = choose(loadFactors(kind).keys);
    return burstStages(episodeBursts(context, window, keys, dice), window);
  }
  if (style === "probes") return burstStages(probes(context, changesMs, dice), window);

  const totalMs = Math.min(untilMs, window.untilMs) - window.fromMs;
  if (totalMs < 1) return [];
  if (style === "steady") return [[Math.floor(totalMs), perMs]];
  if (style === "stops") return busyThenIdle(totalMs, perMs, dice);
  if (style === "surges") {
    const offsetsMs = changesMs.map((atMs) => atMs - window.fromMs);
    return surges(totalMs, offsetsMs, timescaleMs, dice);
  }
  return alternating(style === "bursts", totalMs, { perMs, timescaleMs }, dice);
}

/** The times at which a fault or a command starts and ends, unless it waits for an event. */
function startAndEndMs(item: Fields): number[] {
  const atMs = millisecondsOf(item["at"]);
  const forMs = millisecondsOf(item["for"]);
  if (atMs === undefined) return [];
  return forMs === undefined ? [atMs] : [atMs, atMs + forMs];
}

function busyThenIdle(totalMs: number, perMs: number, dice: Dice): RateStage[] {
  const busyMs = Math.ceil(totalMs * dice.between(0.2, 0.8));
  const idleMs = Math.max(1, Math.floor(totalMs - busyMs));
  return [
    [busyMs, perMs],
    [idleMs, 0],
  ];
}

/** Busy and idle stages in turn. With `hasBursts`, the busy ones are short and intense. */
function alternating(
  hasBursts: boolean,
  totalMs: number,
  { perMs, timescaleMs }: { readonly perMs: number; readonly timescaleMs: number },
  dice: Dice,
): RateStage[] {
  const unitMs = Math.max(timescaleMs, totalMs / MAX_STAGES);
  const busyPerMs = perMs * (hasBursts ? 8 : 1.5);

  const stages: RateStage[] = [];
  let leftMs = Math.floor(totalMs);
  let isBusy = dice.chance(0.7);
  while (leftMs > 0) {
    const units = isBusy && hasBursts ? dice.between(0.05, 0.2) : dice.between(0.5, 2);
    const lengthMs = Math.min(leftMs, Math.ceil(unitMs * units));
    stages.push([lengthMs, isBusy ? busyPerMs : 0]);
    leftMs -= lengthMs;
    isBusy = !isBusy;
  }
  return stages;
}

/**
 * Many operations right after some faults start or end, and none in between. They build a backlog on a partitioned node,
 * and observe states that last only a few message delays. `changesMs` counts from the start of the period with faults.
 */
function surges(totalMs: number, changesMs: readonly number[], timescaleMs: number, dice: Dice): RateStage[] {
  const inWindow = changesMs.filter((atMs) => atMs >= 0 && atMs < totalMs - 1);
  const startsMs = dice.some(inWindow.length > 0 ? inWindow : [0], MAX_SURGES).sort((a, b) => a - b);
  const surgeMs = timescaleMs * dice.pick([0.5, 1, 2.5]);
  const operations = dice.pick(SURGES);

  const stages: RateStage[] = [[startsMs[0]!, 0]];
  for (const [index, startMs] of startsMs.entries()) {
    const untilNextMs = (startsMs[index + 1] ?? totalMs) - startMs;
    stages.push([Math.min(surgeMs, untilNextMs), operations / surgeMs]);
    stages.push([untilNextMs - surgeMs, 0]);
  }
  return stages.filter(([lengthMs]) => lengthMs >= 1);
}
