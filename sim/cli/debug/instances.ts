/** The instances that `debug` can enter, and the command that a failure's report offers. */
import type { Deployment } from "../../scenario/services/config.ts";
import { isServer } from "../../scenario/services/kinds.ts";
import { shellQuoted } from "../program.ts";

/** The user's own programs come first. Undefined if there is no real program. */
export function instanceToOffer(deployment: Deployment | undefined): string | undefined {
  const real = deployment?.services.filter(({ kind, isJob }) => kind !== "run" && !isJob) ?? [];
  return (real.findLast((one) => !isServer(one) && !one.isReliable) ?? real[0])?.instances[0];
}

export const debugCommandLine = (program: string, file: string, instance: string): string =>
  `${program} debug ${shellQuoted(file)} --on ${instance}`;
