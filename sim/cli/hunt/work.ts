/** A worker of campaigns on many machines, from the command line's words to its exit code. */
import { availableParallelism } from "node:os";
import { ExecutorError } from "../../campaign/jobs/executor.ts";
import { queueWorker, type QueueWorkerOptions } from "../../campaign/workers/queue-worker.ts";
import type { Args } from "../command.ts";
import { exitCodes, UsageError } from "../exit.ts";
import { onInterrupt } from "../interrupt.ts";
import { packagePath } from "../../platform/package.node.ts";
import { PATIENCE_MS } from "../../app/hunt/patience.ts";
import { programState } from "../../platform/program-state.node.ts";
import type { Terminal } from "../output/terminal.ts";
import { startsServers } from "../../scenario/services/real-programs.ts";
import { REFUSE_SERVERS } from "../../scenario/services/servers.ts";

const NO_SERVERS: QueueWorkerOptions["refusal"] = {
  why: (plan) => startsServers(plan) && "it starts PostgreSQL or Redis and this worker was started without --allow-servers",
  env: { [REFUSE_SERVERS]: "1" },
};

/** Works until it is asked to end, which is no failure. Throws a UsageError where there is no redis, or none any more. */
export async function workAt(url: string, args: Args, terminal: Terminal): Promise<number> {
  const workers = args.whole("workers", 1, 1024) ?? availableParallelism();
  const isQuiet = args.flag("quiet");
  const say = (text: string): void => (isQuiet ? undefined : terminal.say(text));
  try {
    const worker = await queueWorker({ url, version: programState(), worker: packagePath(".dist/worker.js"), workers, patienceMs: PATIENCE_MS, refusal: args.flag("allow-servers") ? undefined : NO_SERVERS, say });
    let isAsked = false;
    const release = onInterrupt(() => {
      if (isAsked) process.exit(exitCodes.interrupted);
      isAsked = true;
      say("stopping after the runs in progress; press Ctrl-C again to stop now and leave them to other workers");
      worker.end();
    });
    say(`waiting for runs (${workers} at a time); press Ctrl-C to stop`);
    const { runs, campaigns } = await worker.work().finally(release);
    terminal.print(`worker: runs=${runs} campaigns=${campaigns}`);
    return exitCodes.pass;
  } catch (error) {
    throw error instanceof ExecutorError ? new UsageError(error.message, error.hint) : error;
  }
}
