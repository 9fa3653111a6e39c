/** What a search for stuck states adds to an exploration's result. */
import type { Cluster } from "../cluster/cluster.ts";
import { isDown } from "../cluster/processes.ts";
import { formatValue } from "../../explain/index.ts";
import { FaultFreeSteps } from "./fault-free.ts";
import type { StuckFailure } from "./space.ts";

export interface StuckSummary {
  /** What a continuation has to achieve. */
  readonly target: "operations" | "goal";
  /** How many nodes may stay down, and which. */
  readonly down: number;
  readonly downAmong: readonly string[];
  /** The state that has no known continuation. */
  readonly state?: {
    /** False if the continuations were too many to search. */
    readonly isProven: boolean;
    /** Set if the clients have used up their operations, so that one more might reach the goal. */
    readonly isOutOfOperations?: true;
    /** `fields` is absent for a node that is down. */
    readonly nodes: readonly { readonly node: string; readonly fields?: { readonly [field: string]: string } }[];
    readonly openOperations: readonly { readonly client: string; readonly f: string; readonly key: string }[];
  };
}

export function stuckSummaryOf(cluster: Cluster, failure: StuckFailure | undefined): StuckSummary | undefined {
  const { topology, stuck } = cluster.setup;
  if (stuck === undefined) return undefined;
  const summary: StuckSummary = {
    target: topology.protocol.explore?.goal === undefined ? "operations" : "goal",
    down: stuck.down,
    downAmong: stuck.among.map((node) => topology.nameOf(node)),
  };
  if (failure === undefined) return summary;
  const { locals, history } = new FaultFreeSteps(cluster, 0, "capped").stateOf(failure.words, failure.words.length);
  const nodes = locals.slice(0, topology.nodeCount).map((local) => {
    const fields = Object.entries(local.shown ?? local.state.fields).map(([name, value]) => [name, formatValue(value)]);
    return { node: topology.nameOf(local.endpoint), ...(!isDown(local) && { fields: Object.fromEntries(fields) }) };
  });
  const openOperations = history.operations
    .filter(({ end, sequence }) => end === undefined && sequence > 0)
    .map(({ client, f, key }) => ({ client: topology.nameOf(topology.nodeCount + client), f, key }));
  const { isProven, isOutOfOperations } = failure;
  return { ...summary, state: { isProven, ...(isOutOfOperations && { isOutOfOperations }), nodes, openOperations } };
}
