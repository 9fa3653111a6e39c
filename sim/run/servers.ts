/** A real program is not our code, so a failure that involves one is repeated before it is reported. */
import { commandOf } from "../runtime/process.ts";
import type { Scenario } from "../scenario/scenario.ts";
import { realKinds } from "../scenario/services/kinds.ts";
import { SERVER_STARTED } from "../scenario/services/servers.ts";
import type { TraceEvent } from "../trace/event.ts";
import { run } from "./run.ts";

export interface Rerun {
  /** Such as `PostgreSQL 15.18`. */
  readonly versions: readonly string[];
  /** Set if the digest differs. */
  readonly warning: string | undefined;
}

/** Undefined if the scenario has no server and no command. */
export function rerunWithServers(scenario: Scenario, digest: string): Rerun | undefined {
  const hasRealService = scenario.deployment?.services.some(({ kind }) => realKinds.includes(kind)) === true;
  if (!hasRealService && commandOf(scenario.protocol) === undefined) return undefined;
  const versions = new Set<string>();
  const event = ({ kind, name, data }: TraceEvent): void => {
    if (kind === "emit" && name === SERVER_STARTED) versions.add((data as { version: string }).version);
  };
  const again = run(scenario, { history: false, sinks: [{ event }] }).result.digest;
  const warning =
    `this run is not repeatable: a rerun had the digest ${again}, not ${digest}. A program probably ` +
    "reads something of the real machine, such as a file that changes, an inode number or a hardware random number.";
  return { versions: [...versions], warning: again === digest ? undefined : warning };
}
