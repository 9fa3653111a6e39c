/**
 * What the live page draws of each node: its status, role, term, timers and value of the selected key. These are read
 * from the state that the protocol's `show` returns, guided by its `drawn` declaration.
 */
import { Log } from "../../../sim/data/log.ts";
import { SortedMap } from "../../../sim/data/sorted-map.ts";
import type { SimulatedNode } from "../../../sim/world/node/simulated-node.ts";
import type { World } from "../../../sim/world/world.ts";
import type { NodeView, TimerView } from "../wire.ts";
import { valueText } from "./calls.ts";
import type { LiveCluster } from "./cluster.ts";
import { isBehind } from "./consistency.ts";

type Shown = { readonly [field: string]: any };

const MOST_TIMERS = 4;
/** The timers whose expiry changes the leader. */
const ELECTION = /election|view|pacemaker/i;

/** Calls protocol code, and returns undefined if it throws. The simulator reports that error, so the page need not. */
export function attempt<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

/** One view for each slot (a node's position on the page). `key` is the key whose value each node shows. */
export function nodeViews(cluster: LiveCluster, key: string): NodeView[] {
  const { world, prepared } = cluster;
  const nodes = prepared.slots.map((index) => {
    const node = world.simulated(index);
    const shown: Shown = attempt(() => node.show()) ?? {};
    return { node, shown, ...standingOf(shown, index, world) };
  });
  const pending = world.pendingEvents();
  const overwritten = overwrittenValues(cluster, key);

  return nodes.map(({ node, shown, role, term }, slot): NodeView => {
    const replica = holds(node, key) ? attempt(() => replicaOf(node, shown, key, cluster)) : undefined;
    const stopped = node.isUp ? "paused" : "down";

    let value = "";
    if (replica) value = replicaText(key, replica.value);
    else if (!holds(node, key) && node.isUp && prepared.operations.length > 0) value = "not a replica";

    return {
      name: node.id,
      status: node.isRunning ? "up" : stopped,
      role,
      term,
      skewNs: node.clockNow - world.now,
      timers: timersOf(node, pending, world.now),
      operations: slot < prepared.servers ? prepared.operations : [],
      value,
      isStale:
        replica !== undefined &&
        (overwritten.has(replica.value ?? null) || isBehind(cluster.checks, prepared.scenario, key, replica.value)),
    };
  });
}

/**
 * A node's role and term, and the part (an embedded protocol, such as the controllers' Raft) that they come from. A
 * node that shows no role gets its declared one. The term is -1 if it shows none.
 */
export function standingOf(shown: Shown, node: number, { protocol, config }: World) {
  const declared = config.roles?.[node];
  // A controller takes its role from the part that it runs.
  const parts = protocol.roles?.[declared ?? ""]?.parts ?? [];
  const part =
    parts.find((name) => shown[`${name}/role`] === "leader") ?? parts.find((name) => `${name}/role` in shown);
  const prefix = part === undefined ? "" : `${part}/`;
  const role = shown[`${prefix}role`];
  const term = shown[`${prefix}term`];

  // A protocol such as chain replication names its roles by position: the first node, the last, and the others.
  const { first, others, last } = protocol.drawn?.roles ?? {};
  let byPosition: string | undefined;
  if (node === 0) byPosition = first;
  else if (node === config.nodes.length - 1) byPosition = last;
  const fallbackRole = declared ?? byPosition ?? others ?? "";

  return {
    part,
    role: typeof role === "string" ? role : fallbackRole,
    term: typeof term === "number" ? term : -1,
  };
}

/** A few of the node's timers: election timers first, and then the shortest. */
function timersOf(node: SimulatedNode, pending: ReturnType<World["pendingEvents"]>, now: number): TimerView[] {
  const due = new Map(pending.map(({ handle, time }) => [handle, time]));
  return node.timers
    .map(({ name, key, handle, after }) => ({ name, key, lengthNs: after, leftNs: (due.get(handle) ?? now) - now }))
    .toSorted((a, b) => Number(ELECTION.test(b.name)) - Number(ELECTION.test(a.name)) || a.lengthNs - b.lengthNs)
    .slice(0, MOST_TIMERS);
}

const entryIn = (store: any, key: string): any => (store instanceof SortedMap ? store.get(key) : store?.[key]);

/** Whether the node is a replica of the key. It is, unless the protocol's own `holds` returns false. */
export const holds = ({ acting }: SimulatedNode, key: string): boolean =>
  attempt(() => acting?.protocol.holds?.(acting.state, key)) !== false;

const replicaText = (key: string, value: unknown): string =>
  `${key} ${(value ?? null) === null ? "" : "= "}${valueText(value)}`;

/** The node's value of the key, or undefined if the protocol has no keyed store to read it from. */
function replicaOf({ acting }: SimulatedNode, shown: Shown, key: string, { prepared }: LiveCluster) {
  // `acting` is the node's running protocol and state. `drawn.replicas` names the field of the state that has the
  // store, and the property of an entry that has its value.
  if (acting === undefined || prepared.operations.length === 0) return undefined;
  const { protocol } = acting;
  const { field, value = "value" } = protocol.drawn?.replicas ?? {};
  if (field === undefined && prepared.scenario.model !== "kv") return undefined;

  const stores = field === undefined ? [acting.replicated()] : [field].flat().map((name) => shown[name]);
  const isKeyed = (store: unknown) => store === Object(store) && !(store instanceof Log) && !Array.isArray(store);
  if (!stores.some(isKeyed)) return undefined;
  if (protocol.replicated !== undefined && acting.replicated() === undefined) return undefined;

  const entry = stores.map((store) => entryIn(store, key)).find((candidate) => candidate !== undefined);
  // Without a model, the protocol may store its data under arbitrary keys.
  if (entry === undefined && prepared.scenario.model === undefined) return undefined;
  return { value: value in Object(entry) ? entry[value] : entry };
}

/**
 * The values that would now be stale for a read: those whose write completed before the latest acknowledged write
 * began. After `write 1` and then `write 2` have succeeded, they are null and 1.
 */
function overwrittenValues({ scripted, calls }: LiveCluster, key: string): Set<unknown> {
  const ofKey = [...scripted, ...calls.values()].filter(({ invocation }) => invocation.key === key);
  const writes = ofKey.filter(({ invocation, completion }) => invocation.name === "write" && completion?.kind === "ok");
  const latest = writes.at(-1)?.invocation;
  if (latest === undefined) return new Set();

  // The key's initial value, null, is stale too, unless a delete may have restored it.
  const older = writes.filter(({ completion }) => completion!.id < latest.id).map(({ invocation }) => invocation.data);
  const hasDelete = ofKey.some(({ invocation }) => invocation.name === "delete");
  const stale = new Set(hasDelete ? older : [null, ...older]);

  // An old value may have been written again.
  for (const { invocation, completion } of ofKey) {
    const { name, data } = invocation;
    const isSuperseded = completion?.kind === "ok" && completion.id < latest.id;
    if (completion?.kind === "fail" || isSuperseded) continue;
    if (name === "write") stale.delete(data);
    else if (name === "cas" && Array.isArray(data)) stale.delete(data[1]);
  }
  return stale;
}
