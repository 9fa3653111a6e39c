/**
 * Three searches of a hunt (see `table.ts`), which each generate a second scenario for a seed:
 *
 * - `brokenLinks` checks progress while some links between nodes stay broken;
 * - `sustainedLoad` checks progress over many operations while some nodes stay down;
 * - `focused` sends many of the protocol's commands, and uses the smallest values of its options.
 *
 * The quick form of a scenario has shorter deadlines, and runs first. A "turn" says at which positions in the hunt
 * a search is due: `every(3, 2)` is 2, 5, 8 and so on.
 */
import { brokenLinksClaim } from "../../protocol/variants/claims.ts";
import { ifValid } from "../long-faults/scenarios.ts";
import { freeCommands } from "../swarm/faults/actions.ts";
import { featuresOf } from "../../scenario/contract/features.ts";
import { lacksClients } from "../swarm/focused.ts";
import type { Generation } from "../swarm/generate.ts";
import { livenessRunOf, type AdditionalRun } from "../swarm/liveness/runs.ts";
import { optionFactors } from "../swarm/options.ts";
import { generationOf, type PlannedScenario } from "../swarm/plan.ts";
import { attempt } from "./attempt.ts";
import { fold } from "./fold.ts";
import { every, positionOf } from "./schedule.ts";
import type { HuntSetup, Search, Searched, SeedRuns } from "./search.ts";
import { unkeptSetting } from "./walks.ts";

function allowsLiveness({ plan, protocols }: HuntSetup, additional: AdditionalRun): boolean {
  return plan.swarm !== undefined && livenessRunOf({ ...generationOf(plan, protocols), additional }, 0) !== undefined;
}

/** The quick form. Undefined if it lacks the feature without which it tests nothing new. */
function quickWith(runs: SeedRuns, additional: AdditionalRun, feature: string): PlannedScenario | undefined {
  const quick = runs.generate({ additional, isQuick: true });
  return featuresOf(quick.generated!.data).has(feature) ? quick : undefined;
}

function attemptAndFold(runs: SeedRuns, soFar: Searched, quick: PlannedScenario | undefined): Searched {
  if (quick === undefined) return soFar;
  const additional = quick.change!.additional!;
  const forms = (isQuick: boolean) => (isQuick ? quick : runs.generate({ ...quick.change, isQuick }));
  const run = attempt(runs, forms, { isFull: true });
  // A liveness run counts as coverage only if it did check `progress`.
  const isEvidence = additional === "focused" || run?.checked?.includes("progress");
  return fold(soFar, run, { name: additional, cause: { additional }, covers: isEvidence ? undefined : [] });
}

export const brokenLinksTurn = every(3, 2);

export const brokenLinks: Search = {
  applies: (hunt) =>
    allowsLiveness(hunt, "brokenLinks") &&
    brokenLinksClaim(generationOf(hunt.plan, hunt.protocols).protocol) !== undefined,
  run: (runs, soFar) => attemptAndFold(runs, soFar, quickWith(runs, "brokenLinks", "brokenLinks")),
  untested: () => "broken links",
};

/** Whether this job makes a run with broken links. */
export const breaksLinks = (runs: SeedRuns): boolean =>
  brokenLinksTurn(positionOf(runs.job)) &&
  brokenLinks.applies(runs) &&
  quickWith(runs, "brokenLinks", "brokenLinks") !== undefined;

/** One such run costs as much as several usual ones. */
export const sustainedLoad: Search = {
  applies: (hunt) => allowsLiveness(hunt, "sustainedLoad"),
  run(runs, soFar) {
    const quick = quickWith(runs, "sustainedLoad", "permanentOutage");
    // A rate that the user or the protocol chose was not meant to be kept up for so long.
    return quick?.generated!.data.workload?.["think"] === undefined ? soFar : attemptAndFold(runs, soFar, quick);
  },
  untested: (_, protocol) => (lacksClients(protocol) ? undefined : "a sustained load"),
};

/** If only its options would differ, a focused run is rarer. */
const optionsTurn = every(8);

/** Whether a focused run differs in more than its options: the protocol has commands, or has no clients. */
const hasOwnFocus = ({ protocol }: Generation): boolean => lacksClients(protocol) || freeCommands(protocol).length > 0;

/** Whether the hunt may set some option to a smallest value. */
const hasSizes = ({ protocol, tolerated, defaultOptions }: Generation): boolean =>
  !defaultOptions && optionFactors(protocol, tolerated !== false).some(({ smallest }) => smallest !== undefined);

/**
 * A focused run keeps the real ratios between durations. With the smallest value of each, it would find failures
 * that are costly to confirm with the real timing, and that rarely recur there.
 */
export const focused: Search = {
  applies({ plan, protocols }) {
    if (plan.swarm === undefined || plan.walks === undefined) return false;
    const generation = generationOf(plan, protocols);
    if ((unkeptSetting(generation.stated) ?? generation.faultLengthMs) !== undefined) return false;
    return hasOwnFocus(generation) || hasSizes(generation);
  },
  run(runs, soFar) {
    if (!hasOwnFocus(generationOf(runs.plan, runs.protocols)) && !optionsTurn(positionOf(runs.job))) return soFar;
    // The fixed settings may be valid only in a cluster that is too small for a focused run.
    const quick = ifValid(() => runs.generate({ additional: "focused", isQuick: true, hasRealTiming: true }));
    return attemptAndFold(runs, soFar, quick);
  },
  untested: () => "focused runs",
};
