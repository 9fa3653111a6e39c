/** The instances that `debug` can enter, and the command that a failure's report offers. */
import { heaviest } from "../../explain/data/story.ts";
import type { Deployment } from "../../scenario/services/config.ts";
import { isServer } from "../../scenario/services/kinds.ts";
import type { ServicesResult } from "../../scenario/services/result.ts";
import { shellQuoted } from "../program.ts";

/** That of the cause's last important step, or else one of the user's own. Undefined if there is no real program. */
export function instanceToOffer(deployment: Deployment | undefined, result?: ServicesResult): string | undefined {
  const marked = result?.failures[0]?.story?.steps.filter(({ lane, mark }) => lane !== undefined && mark !== undefined);
  const blamed = heaviest(marked ?? [], 1)[0]?.mark?.node;
  if (deployment?.services.some(({ isJob, instances }) => !isJob && instances.includes(blamed ?? ""))) return blamed;
  const real = deployment?.services.filter(({ kind, isJob }) => kind !== "run" && !isJob) ?? [];
  return (real.findLast((one) => !isServer(one) && !one.isReliable) ?? real[0])?.instances[0];
}

export const debugCommandLine = (program: string, file: string, instance: string): string =>
  `${program} debug ${shellQuoted(file)} --on ${instance}`;
