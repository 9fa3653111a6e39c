/** Searches for a design in this process. */
import { protocols } from "../../../protocols/index.ts";
import type { DesignSweep } from "../../../sim/campaign/design/design.ts";
import { designJson } from "../../../sim/campaign/design/json.ts";
import { serialExecutor, type Executor } from "../../../sim/campaign/jobs/executor.ts";
import type { Registry } from "../../../sim/scenario/load.ts";
import { planOf, type PlannedSweep } from "../../../sim/campaign/sweep/plan.ts";
import { sweep } from "../../../sim/campaign/sweep/sweep.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import { CLOUDS } from "../../../sim/scenario/regions/clouds.ts";

export const registry: Registry = protocols;

export function planned(file: object): PlannedSweep {
  const context = { file: "s.yaml", protocols: (name: string) => registry[name], protocolNames: Object.keys(registry) };
  const scenario = parseScenario(JSON.stringify({ version: 2, protocol: "raft", ...file }, null, 1), context);
  return planOf(scenario, registry, { file: "s.yaml", mostEvents: 1_000_000 });
}

export async function search(
  { plan, sweep: matrix }: PlannedSweep,
  executor: Executor = serialExecutor(plan, { protocols }),
) {
  const { ranking, campaign } = await sweep(executor, matrix, { isOver: () => false });
  return { ...designJson(matrix as DesignSweep, ranking!), verdict: ranking!.verdict, campaign };
}

export const AWS = Object.keys(CLOUDS.aws.rows);

/** In milliseconds. */
export function awsRoundTrip(a: string, b: string): number {
  const positions = [AWS.indexOf(a), AWS.indexOf(b)];
  return Object.values(CLOUDS.aws.rows)[Math.max(...positions)]![Math.min(...positions)]!;
}
