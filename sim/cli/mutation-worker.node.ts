/** The worker of `splitbrain mutate`. It runs an instrumented protocol with one mutation active, or with none. */
import { protocols } from "../../protocols/index.ts";
import { withoutResult } from "../campaign/jobs/outcome.ts";
import type { MutationJob, MutationOutcome } from "../campaign/mutation/analysis.ts";
import { Switchboard, SWITCHBOARD } from "../campaign/mutation/switchboard.ts";
import { makeWorker, type Task } from "../campaign/workers/worker.ts";
import { InputError } from "../scenario/reading/diagnostics.ts";
import { openModules } from "../app/load/open-modules.ts";
import { registryOf } from "../app/load/loaded.ts";

const switchboard = new Switchboard();
Object.assign(globalThis, { [SWITCHBOARD]: switchboard });

let job: MutationJob;

const runTask = makeWorker({ protocols }, async (modules, cpuLimitMs) => {
  const { module, ...others } = await openModules(modules);
  return {
    // Read once per run. The module is evaluated again, because a mutation can be in its top level or pollute its caches.
    get protocols() {
      switchboard.reset(job.mutations, job.active);
      return registryOf({
        ...others,
        cpuLimitMs,
        module: module && { ...module, protocol: switchboard.withOriginalChecks(module.renew()) },
      });
    },
  };
});

export default async function runMutationJob(task: Task): Promise<MutationOutcome> {
  job = task.job as MutationJob;
  const before = process.cpuUsage();
  const plan = { ...task.plan, mostEvents: job.mostEvents ?? task.plan.mostEvents };
  const outcome = await runTask({ ...task, plan }).catch((error: unknown) => {
    if (!(error instanceof InputError)) throw error;
    return withoutResult(job, { kind: "error", message: error.diagnostics[0]?.message });
  });
  const { user, system } = process.cpuUsage(before);
  return { ...outcome, reached: switchboard.reached, cpuMs: (user + system) / 1000 };
}
