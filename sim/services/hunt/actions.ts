/** What a hunt says about a test's `actions`. */
import type { ActionCoverage } from "../../campaign/hunt/tally.ts";
import type { Remark } from "../../explain/remarks/remark.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { interfaceOf } from "../../scenario/services/config.ts";

export const failedActionKey = (name: string): string => `action ${name}`;

/** Under faults, an action often fails throughout one run. That is worth a warning only if it does so in all. */
export const isExcused = ({ subject }: Remark, actions: readonly ActionCoverage[] = []): boolean =>
  actions.some(({ name, succeeded }) => succeeded > 0 && subject === failedActionKey(name));

/**
 * The warning, if any, that the hunt left the test's actions unused. `offered` are those that its patterns may
 * call.
 */
export function ignoredActions({ protocol, deployment }: Scenario, offered: readonly string[] | undefined): string[] {
  const { actions, misspeltActions } = interfaceOf(protocol) ?? {};
  if (misspeltActions !== undefined) {
    return [
      `the hunt ignored the test's export \`${misspeltActions}\`; it calls only an object of functions named \`actions\``,
    ];
  }
  if (actions === undefined || offered?.[0] !== undefined) return [];
  if (deployment?.actions !== undefined) {
    return [
      "the hunt added no `actions`: that needs a cluster of two or more instances, without `reliable` or `random` faults",
    ];
  }
  if (offered === undefined) return [];
  return [
    "the hunt added no `actions`, because the test's own code refers to them. To enable them, list one under `faults`",
  ];
}
