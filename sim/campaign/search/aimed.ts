/** Adds a slice of aimed walks (`campaign/aim`) to a seed's outcome. */
import { ms } from "../../kernel/time.ts";
import { loadFor } from "../../scenario/load.ts";
import { takeAimedWalks, type AimedSlice } from "../aim/slice.ts";
import { describesSituation } from "../aim/situation.ts";
import { writtenGeneration } from "../aim/written.ts";
import { coveredKey, namedKeys } from "../coverage/covered.ts";
import type { CampaignPlan } from "../jobs/job.ts";
import { fixedTiming, isUnrestricted } from "../long-faults/scenarios.ts";
import type { Watched } from "../long-faults/timers.ts";
import { LONG_TIMER, declaredBounds } from "../../scenario/contract/assumptions.ts";
import { featuresOfFault } from "../../scenario/contract/features.ts";
import type { Generation } from "../swarm/generate.ts";
import { generationOf, statedIn, withMutant } from "../swarm/plan.ts";
import { DEFAULT_TIMESCALE_MS } from "../swarm/timescale.ts";
import { withText } from "./attempt.ts";
import { fold, withCounts } from "./fold.ts";
import { isWalkPosition, opening } from "./schedule.ts";
import type { Search, Searched, SeedRuns } from "./search.ts";

const NAME = "aimedWalks";

/** The seeds' own runs find the easy bugs at a lower cost, so they get a head start. */
const HEAD_START = 5;
/** The steps of a slice: what it gets as a walk, and what it gets on top if the protocol depends on time. */
const STEPS = { ofWalks: 11_000, ofTime: 16_000 };

/** The positions that the other walks leave free. */
export const aimedTurn = (position: number): boolean => !opening(HEAD_START)(position) && !isWalkPosition(position);

/** The setting of the user's that a walk could not keep to, if there is one. */
function conflictingSetting(plan: CampaignPlan): string | undefined {
  const setting = fixedTiming(plan);
  if (setting !== undefined || plan.swarm !== undefined) return setting;

  const { faults = [], workload = {} } = statedIn(plan);
  if ("script" in workload && !describesSituation(statedIn(plan))) return "workload.script";
  return faults.some((fault) => "random" in fault && !isUnrestricted(fault)) ? "random" : undefined;
}

const isWanted = ({ walks, longFaults }: CampaignPlan): boolean => (walks ?? longFaults) !== undefined;

function dependsOnTime({ scenario, timers, readsClock }: Watched, { swarm }: CampaignPlan): boolean {
  if (readsClock || swarm?.profile.readsClock || declaredBounds(scenario.protocol)) return true;

  const timescaleMs = scenario.generated?.timescaleMs ?? DEFAULT_TIMESCALE_MS;
  return timers.some(({ delayNs }) => delayNs > ms(LONG_TIMER * timescaleMs));
}

function stepsFor(plan: CampaignPlan, watched: Watched): number {
  const ofWalks = plan.walks !== undefined || describesSituation(statedIn(plan)) ? STEPS.ofWalks : 0;
  const searchesTime = plan.longFaults !== undefined && dependsOnTime(watched, plan);
  return ofWalks + (searchesTime ? STEPS.ofTime : 0);
}

function generationFor({ plan, protocols }: SeedRuns, { slowStart }: Searched, watched: Watched): Generation {
  const generation = plan.swarm ? generationOf(plan, protocols) : writtenGeneration(plan, watched.scenario, protocols);
  return { ...generation, ...slowStart, without: plan.longFaults === undefined ? ["longFaults"] : [] };
}

export const aimedWalks: Search = {
  applies: ({ plan }) => isWanted(plan) && conflictingSetting(plan) === undefined,

  run(runs, soFar) {
    const { plan, job, means } = runs;
    const { watched } = soFar;
    const steps = watched === undefined ? 0 : stepsFor(plan, watched);
    if (watched === undefined || steps === 0) return soFar;

    const generation = generationFor(runs, soFar, watched);
    const slice = takeAimedWalks(job.seed, steps, {
      generation,
      guard: means.guard,
      load: (data) => loadFor(generation.protocol, JSON.stringify(withMutant(plan, data)), plan.file),
      run: (scenario) => runs.run(scenario, {}),
    });
    return withSlice(soFar, slice);
  },

  untested: ({ plan }) => (plan.swarm !== undefined && plan.walks !== undefined ? "aimed walks" : undefined),

  skipped({ plan }) {
    const setting = isWanted(plan) ? conflictingSetting(plan) : undefined;
    return setting === undefined ? undefined : { name: "aimed walks", reason: `\`${setting}\` is set` };
  },
};

function withSlice(soFar: Searched, { walks, steps, checks, faults, longestOutageNs, found }: AimedSlice): Searched {
  if (walks === 0) return soFar;

  const { walks: walksBefore = 0, walkSteps = 0 } = soFar.operations ?? {};
  const counted = withCounts(soFar, { walks: walksBefore + walks, walkSteps: walkSteps + steps });
  if (found !== undefined) {
    // A walk's scenario may last for days, which the shrinker must afford.
    const longFault = { name: "outage", delayNs: longestOutageNs, isOutage: true } as const;
    return fold(counted, withText(found.run, found.scenario), { name: NAME, cause: { longFault } });
  }

  const used = namedKeys("uses", new Set(faults.flatMap(featuresOfFault)));
  const checked = checks.map(({ expect }) => ({ additional: NAME, checked: ["invariants", ...Object.keys(expect)] }));
  return {
    ...counted,
    covered: [...new Set([...soFar.covered, ...used, coveredKey({ kind: "additional", name: NAME })])].sort(),
    additionalChecks: [...(soFar.additionalChecks ?? []), ...checked],
    longestFaultNs: Math.max(soFar.longestFaultNs ?? 0, longestOutageNs),
  };
}
