/**
 * Reads the overview of a partitioned log from the nodes' state: replicas, offsets and consumer groups. A "view" is one
 * node's record of a partition: its leader, leader epoch, in-sync replicas (ISR) and eligible leader replicas (ELR).
 * Views may disagree, so the overview uses the newest.
 */
import type { DrawnPartitions } from "../../sim/protocol.ts";
import { isRecord, numberIn, type Fields } from "./fields.ts";

/** The state panel's tabs that are not fields. */
export const PARTITIONS_TAB = "(partitions)";
export const CLIENTS_TAB = "(clients)";

export interface ReplicaCell {
  /** `deposed`: it still considers itself the leader. */
  readonly status: "leader" | "in ISR" | "in ELR" | "out of sync" | "deposed";
  /** Undefined while a broker that has restarted has not opened its log. */
  readonly end: number | undefined;
}

export interface PartitionRow {
  readonly name: string;
  readonly epoch: number;
  /** By node; undefined where the node has no replica. */
  readonly replicas: readonly (ReplicaCell | undefined)[];
  /** The leader's high watermark and last stable offset. Undefined while there is no leader. */
  readonly highWatermark: number | undefined;
  readonly lastStable: number | undefined;
  /** By group, in the order of the overview's groups. */
  readonly consumers: readonly { readonly committed: number | undefined; readonly owner: string | undefined }[];
}

export interface GroupRow {
  readonly name: string;
  readonly generation: number;
  readonly isRebalancing: boolean;
  readonly members: readonly { readonly client: string; readonly assignment: readonly string[] }[];
}

export interface PartitionOverview {
  readonly partitions: readonly PartitionRow[];
  readonly groups: readonly GroupRow[];
}

type Table = { readonly [key: string]: unknown };

const tableOf = (value: unknown): Table => (isRecord(value) ? value : {});
const namesIn = (value: unknown): string[] => (Array.isArray(value) ? value.map(String) : []);
/** Internal topics come last. */
const byName = (a: string, b: string): number =>
  Number(a.startsWith("_")) - Number(b.startsWith("_")) || a.localeCompare(b, "en", { numeric: true });

/** The view with the highest leader epoch. Among equal epochs, it prefers a node's view that names itself as leader. */
function newestView(views: readonly Table[], names: readonly string[]): Table {
  // The epoch is doubled, so that the extra 1 for the leader's own view only breaks ties.
  const rank = (view: Table, node: number): number =>
    2 * (numberIn(view["leaderEpoch"]) ?? -1) + Number(view["leader"] === names[node]);
  const ranks = views.map(rank);
  return views[ranks.indexOf(Math.max(...ranks))] ?? {};
}

function statusOf(node: string, nodeView: Table, newest: Table): ReplicaCell["status"] {
  if (newest["leader"] === node) return "leader";
  if (nodeView["leader"] === node) return "deposed";
  if (namesIn(newest["isr"]).includes(node)) return "in ISR";
  return namesIn(newest["elr"]).includes(node) ? "in ELR" : "out of sync";
}

function groupsIn(groups: Table): GroupRow[] {
  return Object.keys(groups)
    .sort(byName)
    .map((name) => {
      const { generation, rebalance, members } = tableOf(groups[name]);
      const listed = Object.values(tableOf(members)).map((member) => ({
        client: String(tableOf(member)["client"]),
        assignment: namesIn(tableOf(member)["assignment"]),
      }));
      listed.sort((a, b) => byName(a.client, b.client));
      return { name, generation: numberIn(generation) ?? 0, isRebalancing: Boolean(rebalance), members: listed };
    });
}

/**
 * One row for each partition and each consumer group. `drawn` is the protocol's declaration of which state fields have
 * the views and offsets. `names` and `nodes` are each node's name and state.
 */
export function overviewOf(
  drawn: DrawnPartitions,
  names: readonly string[],
  nodes: readonly Fields[],
): PartitionOverview {
  const read = (node: number, field: string | undefined): Table => tableOf(nodes[node]?.get(field ?? ""));
  const viewsOf = (partition: string): Table[] => nodes.map((_, node) => tableOf(read(node, drawn.field)[partition]));
  // A controller knows of a new leader before any broker does.
  const newestOf = (partition: string): Table => {
    const decided = nodes.map((_, node) => tableOf(tableOf(read(node, drawn.metadata)["partitions"])[partition]));
    return newestView([...viewsOf(partition), ...decided], names);
  };
  const leaderOf = (partition: string): number => names.indexOf(String(newestOf(partition)["leader"]));

  // Groups and their committed offsets are read from the leader of the partition that `drawn.coordinator` names.
  const coordinator = leaderOf(drawn.coordinator ?? "");
  const groups = groupsIn(read(coordinator, drawn.groups));
  const offsets = read(coordinator, drawn.offsets);

  const partitionNames = [...new Set(nodes.flatMap((_, node) => Object.keys(read(node, drawn.field))))].sort(byName);
  const partitions = partitionNames.map((name): PartitionRow => {
    const views = viewsOf(name);
    const leader = leaderOf(name);
    const newest = newestOf(name);
    return {
      name,
      epoch: numberIn(newest["leaderEpoch"]) ?? 0,
      replicas: views.map((nodeView, node) => {
        const end = numberIn(read(node, drawn.ends)[name]);
        const status = statusOf(names[node] ?? "", nodeView, newest);
        // A node that has no log and no role in the partition is not one of its replicas.
        return end === undefined && status === "out of sync" ? undefined : { status, end };
      }),
      highWatermark: numberIn(read(leader, drawn.safe)[name]),
      lastStable: numberIn(read(leader, drawn.stable)[name]),
      consumers: groups.map((group) => ({
        committed: numberIn(tableOf(offsets[group.name])[name]),
        owner: group.members.find(({ assignment }) => assignment.includes(name))?.client,
      })),
    };
  });
  return { partitions, groups };
}
