/** What a campaign's worker loads: the protocols that are built in, and the way to open modules of the user's own. */
import { protocols } from "../../protocols/index.ts";
import { makeWorker } from "../campaign/workers/worker.ts";
import { compileCache } from "../platform/compile-cache.node.ts";
import { InternalError } from "../runtime/forbidden.ts";
import { endSupervisors, hasSupervisors } from "../guests/programs/supervisor.ts";
import { located, registryOf } from "../app/load/loaded.ts";

const work = makeWorker({ protocols }, async (modules, cpuLimitMs) => {
  // It imports the hosts of services and Babel's parser, which a bundled protocol does not need.
  const { openModules } = await import("../app/load/open-modules.ts");
  compileCache.flushCompileCache?.();
  const opened = await openModules(modules);
  return {
    protocols: registryOf({ ...opened, cpuLimitMs }),
    locate: (error) => (error instanceof InternalError ? undefined : located(error, opened)?.diagnostics),
  };
});

/** The pool ends a worker with SIGTERM, and with SIGKILL a second later. Only real programs are worth that wait. */
const end = (): Promise<void> => endSupervisors().then(() => process.exit());

export const workOn: typeof work = async (task) => {
  const outcome = await work(task);
  if (hasSupervisors() && process.listenerCount("SIGTERM") === 0) process.on("SIGTERM", end);
  return outcome;
};
