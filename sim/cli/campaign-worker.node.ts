/** What a campaign's worker loads: the protocols that are built in, and the way to open modules of the user's own. */
import { protocols } from "../../protocols/index.ts";
import { makeWorker } from "../campaign/workers/worker.ts";
import { InternalError, isForbidden } from "../runtime/forbidden.ts";
import { endSupervisors } from "../guests/programs/supervisor.ts";
import { programLimits } from "../run/program-limits.ts";
import { openModelModule } from "./check/model-module.node.ts";
import { registryOf } from "./load/load-scenario.ts";
import { openProtocolModule } from "./load/module.node.ts";

const work = makeWorker({ protocols }, async ({ module, model }) => {
  const opened = { module: module && (await openProtocolModule(module)), model: model && (await openModelModule(model)) };
  return {
    protocols: registryOf(opened),
    locate: (error) => (isForbidden(error) && !(error instanceof InternalError) ? opened.module?.locate(error).diagnostics : undefined),
  };
});

/** The pool ends a worker with SIGTERM, and with SIGKILL a second later. Only real programs are worth that wait. */
const end = (): Promise<void> => endSupervisors().then(() => process.exit());

export default (async (task) => {
  const outcome = await work(task);
  if (programLimits.isInUse && process.listenerCount("SIGTERM") === 0) process.on("SIGTERM", end);
  return outcome;
}) satisfies typeof work;
