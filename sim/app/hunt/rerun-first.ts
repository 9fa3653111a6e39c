/** Connects a hunt of a protocol to the failure that the same command last saved (see `last-failure.ts`). */
import type { Executor } from "../../campaign/jobs/executor.ts";
import type { Outcome } from "../../campaign/jobs/job.ts";
import { generationOf } from "../../campaign/swarm/plan.ts";
import type { Caller } from "../caller.ts";
import type { FailureSettings } from "./failures.node.ts";
import { LastFailure } from "./last-failure.ts";
import type { PlannedHunt } from "./plan.ts";
import type { CampaignSettings } from "./settings.ts";

interface LastFailureSteps {
  /** Returns the outcome of the saved failure, if it still fails. */
  readonly rerunFirst?: (executor: Executor) => Promise<Outcome | undefined>;
  readonly hooks?: Pick<FailureSettings, "knownShrunk" | "onReproduced">;
}

export function withLastFailure(planned: PlannedHunt, settings: CampaignSettings, caller: Caller): LastFailureSteps {
  // Each of these flags asks for particular seeds, or for all of them.
  const asksForSeeds = settings.keepGoing || settings.resume || settings.shard !== undefined;
  if (planned.rerunsLastFailure !== true || asksForSeeds) return {};

  const { plan, registry } = planned;
  const { text, overrides, mutant, module, swarm, longFaults, walks } = plan;
  const identity = [text, overrides, mutant, module?.path, swarm?.defaultOptions, longFaults, walks !== undefined];
  const lastFailure = new LastFailure(settings.folder, identity, generationOf(plan, registry));

  let shrunk: string | undefined;
  return {
    async rerunFirst(executor) {
      const recurrence = await lastFailure.rerun((job) => executor.run(job), caller.note);
      shrunk = recurrence?.shrunk;
      return recurrence && { ...recurrence.outcome, endsHunt: true };
    },
    hooks: {
      knownShrunk: () => shrunk,
      onReproduced: (file, failure, texts) => lastFailure.remember(file, failure.job.seed, failure, texts),
    },
  };
}
