/**
 * How a protocol's scenario is shrunk. Large, cheap cuts come first:
 *
 * 1. Try the scenario without its faults, and keep only the expectation that fails.
 * 2. Pin the run's timing, cut faults and operations, and remove the pins again.
 * 3. Repeat the passes that simplify what is left, until they stop helping.
 * 4. Make each remaining fault disturb as few messages as possible.
 *
 * Each stage may spend up to a share of all events, so that some are left for the later ones.
 */
import { isMonitoringMetric } from "../../metrics/alerts/metrics.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { keepsClientsPatient, keepsLatency, keepsOwnSwitches, keepsShortDelays } from "./assumptions.ts";
import { calmWorld, fewerSettings } from "./calm.ts";
import { scenarioFrom } from "./candidate.ts";
import { foldedHeals, narrowerClogs } from "./clogs.ts";
import { earlierEnd, fewerFaults, lighterLoad, onlyWhatFails } from "./cut.ts";
import { faultsOf, pinsOf, scriptOf, type ScenarioData } from "./data.ts";
import { described } from "./describe.ts";
import { otherSeedsWithoutFaults, racingWithoutFaults } from "./fault-free.ts";
import { gateOf } from "./gate/gate.ts";
import { fewerDisturbed } from "./gentle.ts";
import { explicitFaults, fewerVictims, plainerKinds, plainerLists, plainerWaits, singleStrikes } from "./kinds.ts";
import { lossesAsFaults } from "./losses.ts";
import { shorterLongWaits, smallerClockErrors } from "./magnitudes.ts";
import { isRetryStorm, MAX_STORM_EVENTS, shrinkMonitored } from "./monitoring.ts";
import { fewerNodes, plainerRoles } from "./nodes.ts";
import { fewerOperations } from "./operations.ts";
import type { Bench, Pass } from "./pass.ts";
import { fewerPinnedFaults, fewerPins, likelyOperations, neededPins } from "./pins.ts";
import { pinAll, rounderPins, untilStall, withoutPins } from "./pins.ts";
import { asScript, fewerClients, fewerSteps, lastOperations, plainerOperations } from "./script.ts";
import type { Limit } from "./search.ts";
import type { Shrinking, ShrinkOptions } from "./shrink.ts";
import { onlyStory } from "./story.ts";
import { inOrder, lessIdleTime, oneEarlyFault, rounderTimes, shorterFaults, shorterPauses } from "./times.ts";
import { observe } from "./trial.ts";

const USUAL_EVENTS = 6_000_000;

/** Faults and operations together. A scenario of this size is not pinned a second time. */
const SMALL = 8;
/** With `stopsWhenSmall`, a scenario of this size is not tried with other seeds. */
const TINY = 3;

/** These keep the timing of what is left. */
const WITH_PINS: readonly Pass[] = [
  ...[pinAll, onlyStory, likelyOperations, earlierEnd, fewerPinnedFaults, fewerOperations, earlierEnd],
  ...[lessIdleTime, fewerPinnedFaults, lessIdleTime],
];

const SIMPLIFYING: readonly Pass[] = [
  ...[fewerFaults, earlierEnd, calmWorld, asScript, lastOperations, fewerOperations, earlierEnd],
  ...[plainerRoles, fewerNodes],
  ...[singleStrikes, explicitFaults, plainerWaits, plainerKinds, fewerVictims, narrowerClogs, shorterFaults],
  ...[fewerSettings, fewerClients, plainerOperations, fewerSteps],
  ...[oneEarlyFault, shorterPauses, smallerClockErrors, shorterLongWaits],
  ...[rounderTimes, earlierEnd, inOrder, plainerLists, withoutPins, neededPins],
];

/** These shift the run's random samples, so they try other seeds too. */
const RESEEDING: readonly Pass[] = [
  ...[lighterLoad, earlierEnd, calmWorld, earlierEnd, fewerFaults, earlierEnd],
  ...[plainerRoles, fewerNodes, asScript, fewerOperations],
];

const FINISHING: readonly Pass[] = [fewerDisturbed, lossesAsFaults, rounderTimes, plainerLists, rounderPins];

export const protocolShrinking: Shrinking = {
  describe: described,

  async firstLook(original, _attempt, { target, protocols, limits }) {
    return { original, found: observe(original, target, { protocols }, limits).observation };
  },

  gate(found) {
    const { original, scenario } = found;
    const gate = gateOf(found);
    const assumptions = [
      keepsLatency(scenario),
      keepsOwnSwitches(original, scenario.protocol),
      keepsShortDelays(found),
    ];
    return (given, before) => {
      const candidate = gate(given, before);
      return candidate && assumptions.every((holds) => holds(candidate)) ? candidate : undefined;
    };
  },

  keepsEnd: (original, { target }, scenario) => [keepsClientsPatient(target, original, scenario)],

  mostEvents: (found) => (isRetryStorm(found) ? MAX_STORM_EVENTS : USUAL_EVENTS),

  runPasses: (bench, options) =>
    isMonitoringMetric(bench.expectation) ? shrinkMonitored(bench, options.protocols) : runPasses(bench, options),
};

const sizeOf = (data: ScenarioData): number => faultsOf(data).length + (scriptOf(data)?.length ?? 0);

/** Returns the limit that cut the main rounds short, if one did. */
async function runPasses(bench: Bench, { protocols, stopsWhenSmall }: ShrinkOptions): Promise<Limit | undefined> {
  const { search } = bench;
  const load = (data: ScenarioData): Scenario => scenarioFrom(data, protocols);
  const isSmallEnough = (): boolean => stopsWhenSmall === true && isSmall(search.data);

  const run = async (passes: readonly Pass[], share: number, seeds = bench.seeds): Promise<void> => {
    search.share = share;
    for (const pass of passes) {
      if (search.isOver) return;
      const seedsIfSmall = sizeOf(search.data) <= TINY ? 0 : Math.min(seeds, 1);
      await pass({ ...bench, seeds: isSmallEnough() ? seedsIfSmall : seeds });
    }
  };
  const pinAndCut = async (cuttingShare: number, unpinningShare: number): Promise<void> => {
    await run(WITH_PINS, cuttingShare, 0);
    await run([withoutPins, fewerPins], unpinningShare);
  };

  await run([untilStall, onlyStory, shorterLongWaits], 1);
  await otherSeedsWithoutFaults(bench, load(search.data));
  await run([onlyWhatFails, foldedHeals], 1);
  await pinAndCut(0.45, 0.75);

  // Passes can undo each other, so a round that removes nothing is followed by at most one more.
  let idleRounds = 0;
  let before: ScenarioData | undefined;
  while (idleRounds < 2 && search.data !== before) {
    before = search.data;
    const wasSmallEnough = isSmallEnough();
    await run(SIMPLIFYING, 0.95);
    if (wasSmallEnough && isSmallEnough()) break;
    if (isSmallEnough()) continue;

    await run(RESEEDING, 0.95);
    if (sizeOf(search.data) > SMALL) await pinAndCut(0.85, 0.95);
    idleRounds = sizeOf(search.data) < sizeOf(before) ? 0 : idleRounds + 1;
  }

  search.share = 0.95;
  if (await racingWithoutFaults(bench, load)) await run(SIMPLIFYING, 0.95);
  const { limit } = search;
  await run(FINISHING, 1);
  return limit;
}

function isSmall(data: ScenarioData): boolean {
  const areOperationsListed = scriptOf(data) !== undefined || data.workload?.["clients"] === 0;
  return areOperationsListed && sizeOf(data) <= SMALL && pinsOf(data).length === 0;
}
