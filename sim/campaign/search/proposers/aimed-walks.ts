/** Takes a slice of aimed walks (`campaign/aim`), and proposes the scenario of each walk that looks like a violation. */
import { ms } from "../../../kernel/time.ts";
import { LONG_TIMER, declaredBounds } from "../../../scenario/contract/assumptions.ts";
import { featuresOfFault } from "../../../scenario/contract/features.ts";
import { describesSituation } from "../../aim/situation.ts";
import { takeAimedWalks, type AimedSlice } from "../../aim/slice.ts";
import { writtenGeneration } from "../../aim/written.ts";
import { namedKeys } from "../../coverage/covered.ts";
import type { CampaignPlan } from "../../jobs/job.ts";
import { fixedTiming, isUnrestricted } from "../../long-faults/scenarios.ts";
import type { Watched } from "../../long-faults/timers.ts";
import { generationOf, loadGenerated, statedIn } from "../../swarm/plan.ts";
import { DEFAULT_TIMESCALE_MS } from "../../swarm/timescale.ts";
import { aimedSteps } from "../budget/walks.ts";
import type { Effort, Proposer } from "../proposer.ts";

const NAME = "aimedWalks";
const TITLE = "aimed walks";

/** With `walks`, they search for bugs in the order of events. With `longFaults`, they search for bugs about time. */
function isWanted({ walks, longFaults, skipsWalks }: CampaignPlan): boolean {
  if (skipsWalks) return false;
  return walks !== undefined || longFaults !== undefined;
}

/** The setting of the user's that a walk could not keep to, if there is one. */
function conflictingSetting(plan: CampaignPlan): string | undefined {
  const setting = fixedTiming(plan);
  if (setting !== undefined || plan.swarm !== undefined) return setting;

  const { faults = [], workload = {} } = statedIn(plan);
  if ("script" in workload && !describesSituation(statedIn(plan))) return "workload.script";
  return faults.some((fault) => "random" in fault && !isUnrestricted(fault)) ? "random" : undefined;
}

function dependsOnTime({ scenario, timers, readsClock }: Watched, { swarm }: CampaignPlan): boolean {
  if (readsClock || swarm?.profile.readsClock || declaredBounds(scenario.protocol)) return true;

  const timescaleMs = scenario.generated?.timescaleMs ?? DEFAULT_TIMESCALE_MS;
  return timers.some(({ delayNs }) => delayNs > ms(LONG_TIMER * timescaleMs));
}

/** `watched` has the timers that the seed's own run set. `slowStart` is set if its cluster needed long to get ready. */
export const aimedWalks: Proposer = {
  *propose({ seed, ownRun: { watched, slowStart } }) {
    const { plan, job, protocols, guard } = seed;
    if (watched === undefined || !isWanted(plan) || conflictingSetting(plan) !== undefined) return [];

    const steps = aimedSteps(job, {
      orders: plan.walks !== undefined || describesSituation(statedIn(plan)),
      time: plan.longFaults !== undefined && dependsOnTime(watched, plan),
    });
    if (steps === 0) return [];

    const usual = plan.swarm ? generationOf(plan, protocols) : writtenGeneration(plan, watched.scenario, protocols);
    const generation = { ...usual, ...slowStart, without: plan.longFaults === undefined ? ["longFaults"] : [] };
    const slice = yield* takeAimedWalks(job.seed, steps, {
      generation,
      guard,
      load: (data) => loadGenerated(seed, data),
    });
    return slice.walks === 0 ? [] : [effortOf(slice)];
  },

  omissions({ plan }, tried) {
    if (plan.skipsWalks) return [{ title: "walks", reason: "you turned them off" }];
    if (!isWanted(plan)) return [];

    const setting = conflictingSetting(plan);
    if (setting !== undefined) return [{ title: TITLE, reason: `\`${setting}\` is set` }];
    // Without `walks`, only a protocol that depends on time gets any.
    return plan.walks === undefined || tried.includes(NAME) ? [] : [{ title: TITLE }];
  },
};

function effortOf({ walks, steps, checks, faults, longestOutageNs, found }: AimedSlice): Effort {
  const counts = { walks, walkSteps: steps };
  if (found !== undefined) {
    // A walk's scenario may last for days, which the shrinker must afford.
    const longFault = { name: "outage", delayNs: longestOutageNs, isOutage: true } as const;
    return { counts, counted: { run: found, as: { name: NAME, cause: { longFault } } } };
  }

  return {
    counts,
    covered: [...namedKeys("uses", faults.flatMap(featuresOfFault)), ...namedKeys("additional", [NAME])],
    additionalChecks: checks.map(({ expect }) => ({
      additional: NAME,
      checked: ["invariants", ...Object.keys(expect)],
    })),
    longestFaultNs: longestOutageNs,
  };
}
