/**
 * What a capacity search, which finds the highest sustained rate, requires of a cell (one combination of settings).
 */
import { limitedResources } from "../../observe/cluster/utilization.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { WorkloadConfig } from "../../world/config.ts";

/** The default number of seeds. It is small, because each seed takes about ten runs. */
export const CAPACITY_REPEAT = 3;

/** With `capacity.target`, a cell is one shard of a larger system. */
export interface ShardPlan {
  readonly target: number;
  readonly nodes: number;
  readonly keys: WorkloadConfig["keys"];
}

/** Why this scenario's capacity cannot be searched for, or undefined if it can. */
export function capacityProblem({
  world,
  protocol,

  stop,
}: Scenario): [message: string, hint: string] | undefined {
  const { rate, clients } = world.workload;
  if (clients === 0 || world.schedule !== undefined) {
    return ["`capacity` needs clients that generate load", "set `workload.clients`, and use no `schedule`"];
  }
  if (typeof rate !== "number") {
    return [
      "`capacity` sets one constant `workload.rate`",
      "remove `think`, `script` or the rate's stages from `workload`",
    ];
  }
  if (stop !== undefined) return ["`capacity` needs the whole workload to see a backlog grow", "remove `stop`"];
  // A protocol with work has workers or consumers, which limit it.
  if (limitedResources(world).length > 0 || protocol.work !== undefined) return undefined;
  return [
    "`capacity` needs a limited resource, but CPUs, disks and links are unlimited here",
    "set `cpu: { perMessage: 50us }`, `disk: { write: 20us }` or `network: { bandwidth: 1Gbps }`; " +
      "`disk.sync` is no limit, because one sync covers any number of writes",
  ];
}
