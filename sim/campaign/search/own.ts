/**
 * The search that runs the seed's own scenario, which is the same in every hunt. If the job repeats a failure of an
 * additional run or a walk, it runs that failure's scenario text (`job.walked`) instead.
 */
import { load } from "../../scenario/load.ts";
import { withGaps } from "../checks/account.ts";
import type { Failure, Job } from "../jobs/job.ts";
import { replacedBy } from "./fold.ts";
import type { Search } from "./search.ts";

/**
 * The fields that make a job repeat an outcome from a journal. `failure` is that outcome's first failure, if any.
 * Its scenario is passed as text, because the release that recorded it may have had other searches.
 */
export const asRecorded = (failure: Failure | undefined): Pick<Job, "recorded" | "walked" | "additional"> => ({
  recorded: failure === undefined ? "pass" : "fail",
  walked: failure?.walked ?? failure?.minimal?.text,
  additional: failure?.additional,
});

export const ownScenario: Search = {
  applies: () => true,
  run(runs, before) {
    const { plan, job, protocols } = runs;
    if (job.walked !== undefined) {
      return runs.run(load({ text: job.walked, file: plan.file, protocols }), { isFull: !job.lean });
    }
    return withGaps(replacedBy(before, runs.runOwn()), before.checkGaps ?? []);
  },
};
