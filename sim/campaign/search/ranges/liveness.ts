/**
 * Two ranges that check `progress` under a lasting fault, which the protocol claims to tolerate. The generator
 * builds such a run if `additional` names it (`../../swarm/liveness/runs.ts`).
 */
import { brokenLinksClaim } from "../../../protocol/variants/claims.ts";
import { featuresOf } from "../../../scenario/contract/features.ts";
import { ifAllowed, regenerated } from "../../long-faults/scenarios.ts";
import { lacksClients } from "../../swarm/focused.ts";
import { livenessRunOf, type AdditionalRun } from "../../swarm/liveness/runs.ts";
import { generationOf } from "../../swarm/plan.ts";
import { inBothForms, type Proposal, type Proposals } from "../proposer.ts";
import type { HuntSetup } from "../../jobs/job.ts";
import { generatedWith, type Range } from "./range.ts";

function allows({ plan, protocols }: HuntSetup, additional: AdditionalRun): boolean {
  return plan.swarm !== undefined && livenessRunOf({ ...generationOf(plan, protocols), additional }, 0) !== undefined;
}

/** `feature` is the lasting fault, as `featuresOf` names it. A scenario without it would test nothing new. */
function* proposeIfHas(feature: string, proposal: Proposal, additional: AdditionalRun): Proposals {
  if (proposal.quick === undefined || !featuresOf(proposal.quick.generated!.data).has(feature)) return;
  yield { ...proposal, isFull: true, countsAs: { name: additional, cause: { additional }, needsCheck: "progress" } };
}

/** Some links between nodes stay broken. */
export const brokenLinks: Range = {
  name: "brokenLinks",
  title: "broken links",
  steps: 3_000,

  applies: (hunt) =>
    allows(hunt, "brokenLinks") && brokenLinksClaim(generationOf(hunt.plan, hunt.protocols).protocol) !== undefined,

  propose({ seed, ownRun: { slowStart, watched } }) {
    const change = { ...slowStart, additional: "brokenLinks" } as const;
    // A protocol that starts slowly keeps the cluster for which its timescale was measured.
    const proposal =
      slowStart && watched
        ? inBothForms((isQuick) => ifAllowed(regenerated(seed, watched, { ...change, isQuick })))
        : generatedWith(seed, change);
    return proposeIfHas("brokenLinks", proposal, "brokenLinks");
  },
};

/** About 500 operations, while some nodes stay down. */
export const sustainedLoad: Range = {
  name: "sustainedLoad",
  title: "a sustained load",
  steps: 22_000,

  applies: (hunt) => allows(hunt, "sustainedLoad") && !lacksClients(generationOf(hunt.plan, hunt.protocols).protocol),

  *propose({ seed }) {
    const proposal = generatedWith(seed, { additional: "sustainedLoad" });
    // The generator sets `think` only if it chooses the rate. One that the user or the protocol chose was not meant to
    // be kept up for so long.
    if (proposal.quick?.generated!.data.workload?.["think"] === undefined) return;
    yield* proposeIfHas("permanentOutage", proposal, "sustainedLoad");
  },
};
