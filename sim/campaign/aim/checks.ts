/** What the walks of a cluster check. It is what a generated run of that cluster checks, by the same plan. */
import { ms } from "../../kernel/time.ts";
import { isLevel } from "../../scenario/format/index.ts";
import { needsTime } from "../../walk/setup.ts";
import type { CheckPlan } from "../checks/changes.ts";
import { planChecks } from "../checks/plan.ts";
import type { Fields } from "../swarm/data.ts";
import { tailOf, withinMs, type Ending, type Tail } from "../swarm/timeline.ts";
import { withActions } from "./actions.ts";
import type { AimedCluster } from "./cluster.ts";

export interface AimedChecks extends CheckPlan {
  /** The consistency levels that a walk checks on its own history. */
  readonly levels: readonly string[];
  /** The invariants that have `onEnd`. */
  readonly endInvariants: readonly string[];
  /** The checks that only an ordinary run of a walk's scenario can make, such as `writes.lost`. */
  readonly ofOrdinaryRuns: readonly string[];
  /** The deadlines, or 0 for a check that the cluster does not have. */
  readonly progressNs: number;
  readonly convergedNs: number;
  readonly tail: Tail;
}

const endingOf = ({ base }: AimedCluster): Ending => ({
  recovers: base.workload?.["retry"] !== false,
  readsAtEnd: true,
});

/** What the protocol guarantees in the cluster under these faults. */
export function guaranteedUnder(cluster: AimedCluster, faults: readonly Fields[]): CheckPlan {
  const { context, base } = cluster;
  const data = { ...withActions(base, faults, []), ...(base.workload && { workload: base.workload }) };
  const shape = { context, ending: endingOf(cluster) };
  return planChecks({ purpose: "generated", protocol: context.protocol, data, shape });
}

export function checksOf(cluster: AimedCluster): AimedChecks {
  const { expect, gaps } = guaranteedUnder(cluster, []);
  const names = Object.keys(expect).filter((name) => expect[name] !== "off");
  const levels = names.filter((name) => isLevel(name) && !needsTime(name) && expect[name] !== false);
  const madeByWalks = ["invariants", "progress", "converged", ...levels];
  const { invariants = [] } = cluster.template.protocol;

  return {
    expect,
    gaps,
    levels,
    endInvariants: invariants.filter(({ onEnd }) => onEnd !== undefined).map(({ name }) => name),
    ofOrdinaryRuns: names.filter((name) => !madeByWalks.includes(name)),
    progressNs: cluster.clients.length === 0 ? 0 : ms(withinMs(expect, "progress")),
    convergedNs: ms(withinMs(expect, "converged")),
    tail: tailOf(cluster.context, cluster.base, expect, endingOf(cluster)),
  };
}
