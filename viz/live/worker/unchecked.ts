/** The guarantees that `run` checks and a session cannot, because they are decided at the end of a run. */
import { EVENTUAL_LEVELS } from "../../../sim/check/eventual.ts";
import { promisesIn } from "../../../sim/scenario/contract/guarantees.ts";
import type { Scenario } from "../../../sim/scenario/scenario.ts";

/** These need final reads or a fault-free end, which a session does not have. */
export const AT_END = [...EVENTUAL_LEVELS, "delivered", "progress"];

export function uncheckedGuarantees(scenario: Scenario): string[] {
  const promises = promisesIn(scenario);
  return AT_END.filter((name) => Boolean(promises[name]));
}
