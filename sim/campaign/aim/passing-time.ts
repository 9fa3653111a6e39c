/**
 * Lets a long time pass at a bounded cost. If the heartbeats would take too many steps, all nodes pause for most of it:
 *
 *     nodes   run ├──────── paused, for up to a month ────────┤ run
 *
 * Clocks keep running, so every lease, tombstone and timer expires, even if only the protocol's code knows its length.
 */
import { us } from "../../kernel/time.ts";
import { UNTIL_HEALED, type Walker } from "./walker.ts";

/** The nodes first run for so many steps, at least, which shows what the rest would cost. */
const LEAST_SAMPLE_STEPS = 60;
const STEPS_PER_LOOK = 30;
const PAUSE_STEPS = 2_000;
/** In timescales. A pause would use up a bound on outages that is this short, so the nodes rather keep running. */
const SHORT_BOUND = 20;

/** False if `isWanted` stopped being true on the way. */
export function passUntil(walker: Walker, wantedNs: number, isWanted = (): boolean => true): boolean {
  const { walk, dice, cluster, limits, habits } = walker;
  let untilNs = Math.min(wantedNs, limits.faultsUntilNs);
  // The last instant that a bound allows is a moment too.
  if (walker.nextDeadlineNs < untilNs && dice.chance(0.7)) {
    untilNs = Math.max(walk.nowNs, walker.nextDeadlineNs - dice.pick([us(10), cluster.hopNs]));
  }

  const fromNs = walk.nowNs;
  const firstStep = walk.steps;
  const budget = walk.hasOutage ? 2 * habits.patience : habits.patience;
  const sampleSteps = Math.max(LEAST_SAMPLE_STEPS, budget / dice.pick([3, 8, 20]));
  const sample = runWhileWanted(walker, untilNs, sampleSteps, isWanted);
  if (sample !== "outOfSteps") return sample === "arrived";

  const sampledNs = walk.nowNs - fromNs;
  const stepsNeeded = ((untilNs - walk.nowNs) / sampledNs) * (walk.steps - firstStep);
  const hasShortBound = limits.outageNs < SHORT_BOUND * cluster.timescaleNs;
  if (stepsNeeded < (hasShortBound ? 3 * budget : budget)) {
    return runWhileWanted(walker, untilNs, 2 * stepsNeeded + 100, isWanted) !== "unwanted";
  }

  // The nodes run again before the end, so that they notice what has expired.
  skipUntil(walker, untilNs - sampledNs * dice.pick([0.02, 0.3, 1]));
  walker.run(untilNs, budget);
  return true;
}

function runWhileWanted(
  walker: Walker,
  untilNs: number,
  maxSteps: number,
  isWanted: () => boolean,
): "arrived" | "unwanted" | "outOfSteps" {
  const { walk } = walker;
  const lastStep = walk.steps + maxSteps;
  while (walk.steps < lastStep) {
    if (walker.run(untilNs, STEPS_PER_LOOK) || walk.hasViolation) return "arrived";
    if (!isWanted()) return "unwanted";
  }
  return "outOfSteps";
}

/** Pauses all nodes until a time, unless nothing is due before it. False if the protocol does not allow that. */
export function skipUntil(walker: Walker, untilNs: number): boolean {
  if (walker.walk.world.nextEventAt >= untilNs) return walker.run(untilNs, PAUSE_STEPS);

  const { programs } = walker.cluster;
  const pause = walker.begin({ pause: programs.length > 0 ? ["all", ...programs] : "all" }, UNTIL_HEALED);
  if (pause === undefined) return false;

  walker.run(Math.min(untilNs, walker.walk.active.get(pause)!.deadlineNs), PAUSE_STEPS);
  walker.end(pause);
  return true;
}

/** Until the messages in flight have had their effects. */
export function waitUntilQuiet(walker: Walker): void {
  const { walk, cluster } = walker;
  for (let hopsLeft = 30; hopsLeft > 0; hopsLeft -= 1) {
    const untilNs = walk.nowNs + cluster.hopNs;
    if (walk.world.nextEventAt > untilNs || !walker.run(untilNs, 60)) return;
  }
}
