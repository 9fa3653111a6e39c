/** The only proposer in a hunt of an explicit schedule: a slice of walks that go on from it (`campaign/walks/onward`). */
import { lastHandler } from "../../../run/driving/whereabouts.ts";
import { load } from "../../../scenario/load.ts";
import { namedKeys } from "../../coverage/covered.ts";
import { scenarioOf } from "../../jobs/scenario.ts";
import { inSlices } from "../../jobs/slices.ts";
import { writeData } from "../../shrink/data.ts";
import { walkOnward } from "../../walks/onward/onward.ts";
import { ONWARD_STEPS } from "../budget/walks.ts";
import type { Proposer } from "../proposer.ts";

export const onwardWalks: Proposer = {
  *propose({ seed: { plan, job, protocols, guard } }) {
    const search = walkOnward(scenarioOf(plan, job, protocols, []), job.seed, ONWARD_STEPS);
    const { walks, steps, faults, data } = inSlices(search, guard, () => `${lastHandler()}, in a walk`);

    // `data` is the walk that violated a check, or else the busiest. It includes the written steps, so its run shows
    // more than the seed's own, and replaces that.
    const text = writeData(data);
    const run = yield { scenario: () => load({ text, file: plan.file, protocols }), isFull: true };
    // The shrinker cannot edit a schedule. The search has shrunk it, so a failure has its final text already.
    const cause = { minimal: { text, steps: [] }, walked: undefined };
    const counted = run && { run, as: { name: "walks", cause, replacesOwnRun: true } };
    return [{ counted, counts: { walks, walkSteps: steps }, covered: namedKeys("uses", faults) }];
  },
};
