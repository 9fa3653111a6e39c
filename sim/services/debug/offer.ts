/** Chooses the `debug` command that the report of a failed run suggests: which instance to open, and `--stacks`. */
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

/** A trace is untrusted, and its names end up in a shell command. */
const PLAIN_WORD = /^\w[\w.-]*$/;

/**
 * The instance that the failure points to. That is the node in the explanation of a cluster's failure (`account`), or
 * else the node of the most important step in the explanation of the first failure (`story`). The fallback is the last
 * service that runs the user's program. `deployment` is undefined if the result was read from a trace.
 */
function instanceToOffer(deployment: Deployment | undefined, result: ServicesResult | undefined): string | undefined {
  // A step has a `mark` if a real program took it. Faults and the test's reads have no `lane`.
  const steps = result?.failures[0]?.story?.steps ?? [];
  const programSteps = steps.filter(({ lane, mark }) => lane !== undefined && mark !== undefined);
  const clusterNode = result?.realInstances?.find((name) => name === result.account?.node);
  const blamed = clusterNode ?? heaviest(programSteps, 1)[0]?.mark?.node;

  if (deployment === undefined) {
    const names = result?.realInstances?.filter((name) => PLAIN_WORD.test(name));
    return names?.find((name) => name === blamed) ?? names?.at(-1);
  }

  const longRunning = deployment.services.filter(({ isJob }) => !isJob);
  if (longRunning.some(({ instances }) => instances.includes(blamed ?? ""))) return blamed;

  // A `run` service has no operating-system process to open a shell beside.
  const realPrograms = longRunning.filter(({ kind }) => kind !== "run");
  const usersProgram = realPrograms.findLast((service) => !isServer(service) && !service.isReliable);
  return (usersProgram ?? realPrograms[0])?.instances[0];
}

/** Empty if the run has no real program. */
export function debugOfferOf(deployment: Deployment | undefined, { verdict, services }: RunResult): DebugOffer {
  const debugOn = verdict === "fail" ? instanceToOffer(deployment, services) : undefined;
  return { ...(debugOn !== undefined && { debugOn }), ...(services?.hangAtNs !== undefined && { hangs: true }) };
}
