/** The only search in a hunt of an explicit schedule: a slice of walks that go on from it (`campaign/walks/onward`). */
import { lastHandler } from "../../run/driving/whereabouts.ts";
import { load } from "../../scenario/load.ts";
import { namedKeys } from "../coverage/covered.ts";
import { inSlices } from "../jobs/slices.ts";
import { writeData } from "../shrink/data.ts";
import { walkOnward } from "../walks/onward/onward.ts";
import { withCounts } from "./fold.ts";
import type { Search, Searched } from "./search.ts";

/** The events of a slice. */
const BUDGET = 30_000;

/** The shrinker cannot edit a schedule. */
const asMinimal = (outcome: Searched, text: string): Searched => ({
  ...outcome,
  failures: outcome.failures.map((failure) => ({ ...failure, minimal: { text, steps: [] } })),
});

export const onwardWalks: Search = {
  applies: ({ plan }) => plan.continuesSchedule === true,

  /** The outcome is that of an ordinary run of one walk, which confirms its violation. */
  run(runs, soFar) {
    const { plan, job, protocols, means } = runs;
    const scenario = runs.scenarioWith([]);
    if (soFar.kind === "fail") return asMinimal(soFar, scenario.source);

    const search = walkOnward(scenario, job.seed, BUDGET);
    const { walks, steps, faults, data } = inSlices(search, means.guard, () => `${lastHandler()}, in a walk`);

    const text = writeData(data);
    const outcome = runs.run(load({ text, file: plan.file, protocols }), { isFull: true });
    const covered = [...outcome.covered, ...namedKeys("uses", faults)].sort();
    return withCounts(asMinimal({ ...outcome, covered }, text), { walks, walkSteps: steps });
  },
};
