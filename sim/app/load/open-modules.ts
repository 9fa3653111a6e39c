/** The user's modules of a plan, in a process that has only their bundled text. */
import type { CampaignPlan } from "../../campaign/jobs/job.ts";
import { openModelModule } from "./model-module.node.ts";
import { openInvariantsModule } from "./invariants-module.node.ts";
import { openProtocolModule } from "./module.node.ts";
import type { OwnModules } from "./loaded.ts";

export async function openModules({
  module,
  otherModules = [],
  model,
  invariants,
}: Pick<CampaignPlan, keyof OwnModules>): Promise<OwnModules> {
  return {
    module: module && (await openProtocolModule(module)),
    otherModules: await Promise.all(otherModules.map(openProtocolModule)),
    model: model && (await openModelModule(model)),
    invariants: invariants && (await openInvariantsModule(invariants)),
  };
}
