/** The seed's own scenario, which is the same in every hunt. */
import { load } from "../../scenario/load.ts";
import { withGaps } from "../checks/account.ts";
import type { Failure, Job } from "../jobs/job.ts";
import { withAllChecks } from "./attempt.ts";
import { replacedBy } from "./fold.ts";
import type { Search } from "./search.ts";

/** What a job needs to repeat a recorded outcome, whose first failure this is. Another release had other searches. */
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
    return withGaps(replacedBy(before, withAllChecks(runs, runs.runOwn())), before.checkGaps ?? []);
  },
};
