/** What `debug` could show of a failed run. */
import { heaviest } from "../../explain/data/story.ts";
import type { RunResult } from "../../result/result.ts";
import type { Deployment } from "../../scenario/services/config.ts";
import { isServer } from "../../scenario/services/kinds.ts";
import type { ServicesResult } from "../../result/services.ts";

export interface DebugOffer {
  /** The instance for a shell. */
  readonly debugOn?: string | undefined;
  /** Set if `--stacks` has a hang to show. */
  readonly hangs?: true | undefined;
}

/** A trace may come from anyone, and its names end up in a command. */
const PLAIN_WORD = /^\w[\w.-]*$/;

/** That of the cause's last important step, or else one of the user's own. A trace has no `deployment`. */
function instanceToOffer(deployment: Deployment | undefined, result: ServicesResult | undefined): string | undefined {
  const marked = result?.failures[0]?.story?.steps.filter(({ lane, mark }) => lane !== undefined && mark !== undefined);
  const reporter = result?.realInstances?.find((name) => name === result.account?.node);
  const blamed = reporter ?? heaviest(marked ?? [], 1)[0]?.mark?.node;
  if (deployment === undefined) {
    const names = result?.realInstances?.filter((name) => PLAIN_WORD.test(name));
    return names?.find((name) => name === blamed) ?? names?.at(-1);
  }
  if (deployment.services.some(({ isJob, instances }) => !isJob && instances.includes(blamed ?? ""))) return blamed;
  const real = deployment.services.filter(({ kind, isJob }) => kind !== "run" && !isJob);
  return (real.findLast((one) => !isServer(one) && !one.isReliable) ?? real[0])?.instances[0];
}

/** Empty if the run has no real program. */
export function debugOfferOf(deployment: Deployment | undefined, { verdict, services }: RunResult): DebugOffer {
  const debugOn = verdict === "fail" ? instanceToOffer(deployment, services) : undefined;
  return { ...(debugOn !== undefined && { debugOn }), ...(services?.hangAtNs !== undefined && { hangs: true }) };
}
