/** Which of a test's `actions` a hunt called, and why it called none. */
import type { Scenario } from "../../scenario/scenario.ts";
import { interfaceOf } from "../../scenario/services/config.ts";
import type { ActionResult } from "../../scenario/services/result.ts";

type Covered = { readonly [key: string]: number };

export interface ActionCoverage {
  readonly name: string;
  /** The runs that called it, and those in which a call succeeded. */
  readonly runs: number;
  readonly succeeded: number;
}

const [CALLED, SUCCEEDED] = ["action-called ", "action-succeeded "];

export const actionsCovered = (actions: readonly ActionResult[] = []): string[] =>
  actions.flatMap(({ name, hasSucceeded }) => [CALLED + name, ...(hasSucceeded ? [SUCCEEDED + name] : [])]);

export const actionCoverage = (covered: Covered): ActionCoverage[] =>
  Object.entries(covered).flatMap(([key, runs]) => {
    const name = key.slice(CALLED.length);
    return key.startsWith(CALLED) ? { name, runs, succeeded: covered[SUCCEEDED + name] ?? 0 } : [];
  });

export const failedActionKey = (name: string): string => `action ${name}`;

/** Under faults, an action often fails throughout one run. That is worth a warning only if it does so in all. */
export const excusedFindings = (covered: Covered): string[] =>
  actionCoverage(covered).flatMap(({ name, succeeded }) => (succeeded > 0 ? failedActionKey(name) : []));

/** `offered` are the actions that the hunt's patterns may call. */
export function ignoredActions({ protocol, deployment }: Scenario, offered: readonly string[] | undefined): string[] {
  const { actions, misspeltActions } = interfaceOf(protocol) ?? {};
  if (misspeltActions !== undefined)
    return [
      `the hunt ignored the test's export \`${misspeltActions}\`; it calls only an object of functions named \`actions\``,
    ];
  if (actions === undefined || offered?.[0] !== undefined) return [];
  if (deployment?.actions !== undefined)
    return [
      "the hunt added no `actions`: that needs a cluster of two or more instances, without `reliable` or `random` faults",
    ];
  if (offered === undefined) return [];
  return [
    "the hunt added no `actions`, because the test's own code refers to them. To enable them, list one under `faults`",
  ];
}
