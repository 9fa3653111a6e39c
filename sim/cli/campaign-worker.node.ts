/** What a campaign's worker loads: the protocols that are built in, and the way to open modules of the user's own. */
import { protocols } from "../../protocols/index.ts";
import { makeWorker } from "../campaign/workers/worker.ts";
import { InternalError, isForbidden } from "../runtime/forbidden.ts";
import { openModelModule } from "./check/model-module.node.ts";
import { registryOf } from "./load/load-scenario.ts";
import { openProtocolModule } from "./load/module.node.ts";

export default makeWorker({ protocols }, async ({ module, model }) => {
  const opened = { module: module && (await openProtocolModule(module)), model: model && (await openModelModule(model)) };
  return {
    protocols: registryOf(opened),
    locate: (error) => (isForbidden(error) && !(error instanceof InternalError) ? opened.module?.locate(error).diagnostics : undefined),
  };
});
