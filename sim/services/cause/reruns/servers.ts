/** A real program is not our code, so a failure that involves one is repeated before it is reported. */
import type { RunResult } from "../../../result/result.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import { SERVER_STARTED } from "../../../scenario/services/servers.ts";
import { hasRealPrograms } from "../../../scenario/services/real-programs.ts";
import type { TraceEvent } from "../../../trace/event.ts";
import { findDivergence, type Divergence } from "./divergence.ts";
import type { Run } from "../../../run/run.ts";
import { driveNow } from "../../../run/drive.ts";
import { OBSERVERS } from "../../../observe/index.ts";

export interface Mismatch {
  readonly digest: string;
  /** The same as `digest` if only the output differs. */
  readonly again: string;
  readonly divergence: Divergence;
}

export interface Rerun {
  /** Such as `PostgreSQL 15.18`. */
  readonly versions: readonly string[];
  readonly mismatch: Mismatch | undefined;
}

type Digests = Pick<RunResult, "digest" | "outputDigest">;

/** The caller drives a run with `options`, and passes it to `finish`. An older journal has no `outputDigest` to compare. */
export function startRerun(scenario: Scenario, { digest, outputDigest }: Digests) {
  const versions = new Set<string>();
  const event = ({ kind, name, data }: TraceEvent): void => {
    if (kind === "emit" && name === SERVER_STARTED) versions.add((data as { version: string }).version);
  };
  const finish = (run: Run): Rerun => {
    const again = run.finish().result;
    const isSame = again.digest === digest && (outputDigest === undefined || again.outputDigest === outputDigest);
    const mismatch = isSame ? undefined : { digest, again: again.digest, divergence: findDivergence(scenario) };
    return { versions: [...versions], mismatch };
  };
  return { options: { purpose: "control" as const, sinks: [{ event }] }, finish, versions };
}

/** Undefined if the scenario has no server and no command. */
export function rerunWithServers(scenario: Scenario, first: Digests): Rerun | undefined {
  if (!hasRealPrograms(scenario)) return undefined;
  const { options, finish } = startRerun(scenario, first);
  return finish(driveNow(scenario, OBSERVERS, options).run);
}
