/** The guarantees that `run` checks and a session cannot, because they are decided at the end of a run. */
import { EVENTUAL_LEVELS } from "../../../sim/check/eventual.ts";
import { promisesUnder } from "../../../sim/scenario/protocol/promises.ts";
import type { Scenario } from "../../../sim/scenario/scenario.ts";

/** These need final reads or a fault-free end, which a session does not have. */
export const AT_END = [...EVENTUAL_LEVELS, "delivered", "progress"];

export function uncheckedGuarantees({ protocol, world }: Scenario): string[] {
  const promises = promisesUnder(protocol, world.options ?? {});
  return AT_END.filter((name) => Boolean(promises[name]));
}
