/**
 * Converts a running cluster's state into what the replay's state panel and inspector read from a trace, so that the
 * live page can reuse them. A "look" says which field, rows and node the page wants to see. A "part" is a protocol
 * embedded in another, and its fields have a prefix, as in `config/log`.
 */
import { applyChange, diffShown, snapshotShown, type Shown as Values } from "../../../sim/trace/change.ts";
import { leaderCaption, type Caption } from "../../displays/display.ts";
import { displayed } from "../../displays/index.ts";
import { isRecord } from "../../drawing/fields.ts";
import { CLIENTS_TAB } from "../../drawing/partitions.ts";
import { isLog } from "../../model/indexing/logTrack.ts";
import { shownIn } from "../../model/indexing/shown.ts";
import type { Leader } from "../../model/layout/conflicts.ts";
import { epochOf } from "../../model/layout/entries.ts";
import { isLeading } from "../../model/layout/roles.ts";
import { firstTab, stateTabs } from "../../model/layout/tabs.ts";
import type { Span, Story } from "../../model/narrative/story.ts";
import type { Look, LiveState } from "../stateWire.ts";
import type { LiveCluster } from "./cluster.ts";
import { attempt, holds, standingOf } from "./nodes.ts";

/** By node or client: its last shown state, and that state in a trace's encoding. Only changes are converted again. */
const valuesCache = new WeakMap<object, { readonly snapshot: Values; readonly values: Values }>();

function valuesOf({ world }: LiveCluster, endpoint: number): Values {
  const node = world.simulated(endpoint);
  const before = valuesCache.get(node);
  const snapshot = snapshotShown(attempt(() => node.show()) ?? {});
  const values = applyChange(before?.values, diffShown(before?.snapshot, snapshot) ?? {});
  valuesCache.set(node, { snapshot, values });
  return values;
}

/** Each state field that any node shows, with the shape that decides how it is displayed. */
function fieldsIn(nodes: readonly Values[]): Story["fields"] {
  return [...new Set(nodes.flatMap((values) => Object.keys(values)))].map((name) => {
    const fieldValues = nodes.map((values) => values[name]);
    if (fieldValues.some(isLog)) return { name, shape: "log" };
    return { name, shape: fieldValues.some(isRecord) ? "record" : "scalar" };
  });
}

/** A node's present status, role and term, as a span that covers all time. `away` says why it is not in the cluster. */
function spanOf({ world }: LiveCluster, values: Values, node: number): Span {
  const { isRunning, isUp, isThere, incarnation } = world.simulated(node);
  const { part, ...standing } = standingOf(values, node, world);
  const stopped = isUp ? "paused" : "down";
  const status = isRunning ? "up" : stopped;
  // `incarnation` counts the node's boots.
  const away = incarnation === 0 ? "not joined" : "left";
  return { node, from: 0, until: Infinity, status, ...standing, ...(part && { part }), ...(!isThere && { away }) };
}

/** The leader of this log with the highest term. Undefined if some log has entries from a later term than that. */
function newestLeader(nodes: readonly Values[], field: string): Leader | undefined {
  // `config/log` gives the prefix "config/", and `log` gives "".
  const part = field.replace(/[^/]*$/, "");
  const logs = nodes.flatMap((values, node) => {
    const log = values[field];
    if (!isLog(log)) return [];
    const shownTerm = values[`${part}term`];
    const term = typeof shownTerm === "number" ? shownTerm : -1;
    // `last` is the term or epoch of the log's last entry.
    return [{ node, term, role: String(values[`${part}role`]), last: epochOf(log.at(log.length - 1)) }];
  });

  const leaders = logs.filter(({ role }) => isLeading(role));
  const [newest] = leaders.toSorted((a, b) => b.term - a.term || b.last - a.last);
  if (newest === undefined) return undefined;

  const newestTerm = Math.max(newest.term, newest.last);
  return logs.every(({ last }) => last <= newestTerm) ? newest : undefined;
}

/**
 * The caption of a node that runs a part. For a single part, such as the controllers' Raft, it is the part's name (or
 * `title`, a preset's name for the role) and the node's role in it. That part's leader is not drawn as a leader,
 * because it does not lead the data. For shards, the caption lists those that the node claims to lead.
 */
function partCaption({ part, role, term }: Span, values: Values, nodes: readonly Values[], title?: string): Caption {
  if (part === undefined) return {};
  // A part whose name ends in a number is one of several instances, such as a shard.
  if (!/-\d+$/.test(part)) {
    return {
      role: `${title ?? part} ${role}`,
      note: isLeading(role) && term >= 0 ? `term ${term}` : "",
      isLeading: false,
    };
  }

  const fields = Object.keys(values).filter((field) => field.endsWith("/role") && values[field] === "leader");
  const ledShards = fields.map((field) => field.split("/")[0]!);
  const isReplaced = (shard: string): boolean =>
    nodes.some(
      (other) =>
        other[`${shard}/role`] === "leader" && Number(other[`${shard}/term`]) > Number(values[`${shard}/term`]),
    );
  return ledShards.length === 0 ? { role } : leaderCaption(ledShards, isReplaced);
}

/** The fields of the trace header that the panels read. */
function panelHeaderOf({ header }: LiveCluster) {
  const { protocol, nodes, clients, roles, drawn, architecture } = header;
  const declared = { ...(roles && { roles }), ...(drawn && { drawn }), ...(architecture && { architecture }) };
  return { protocol, nodes, clients, ...declared };
}

/** One cluster's present state for the selected key. Without a `look`, the first tab is open. */
export function stateOf(cluster: LiveCluster, key: string, look: Look | undefined): LiveState {
  const { world, prepared } = cluster;
  const header = panelHeaderOf(cluster);
  const { nodes: names, clients, roles, drawn } = header;

  // Clients have state only if they run programs.
  const endpoints = [...names, ...(world.topology.hasPrograms ? clients : [])];
  const valuesByEndpoint = endpoints.map((_, endpoint) => attempt(() => valuesOf(cluster, endpoint)) ?? {});
  const nodeValues = valuesByEndpoint.slice(0, names.length);
  const clientValues = valuesByEndpoint.slice(names.length);

  const hasClientState = clientValues.some((values) => Object.keys(values).length > 0);
  const overviewTabs = [...stateTabs(header), ...(hasClientState ? [CLIENTS_TAB] : [])];
  const story = { header, fields: fieldsIn(nodeValues) };
  // `top: "parting"` scrolls a log to where the nodes' logs diverge.
  const shownLook = look ?? { field: firstTab({ story, overviewTabs }), top: "parting", rows: 0, node: undefined };

  // A node that has left, or has not joined yet, does not count as crashed.
  const spans = nodeValues.map((values, node) => spanOf(cluster, values, node));
  const isDown = (endpoint: number) => attempt(() => !world.simulated(endpoint).isUp);
  const crashed = [...endpoints.keys()].filter((endpoint) => isDown(endpoint) && !spans[endpoint]?.away);

  // What the protocol's display says overrides the caption of a part.
  const members = nodeValues.map((state, node) => ({ name: names[node]!, isDown: crashed.includes(node), state }));
  const captionOf = (values: Values, node: number): Caption => {
    const roleTitle = Object(drawn?.["roleNames"])[roles?.[node] ?? ""];
    return {
      ...partCaption(spans[node]!, values, nodeValues, roleTitle),
      ...displayed(header, ({ caption }) => caption?.(members[node]!, members, header)),
    };
  };

  const source = {
    header,
    protocol: world.protocol,
    isMutant: prepared.scenario.mutant !== undefined,
    replicasOf: (otherKey: string) => names.map((_, node) => holds(world.simulated(node), otherKey)),
    fieldsOf: (at: number) =>
      Object.entries(valuesByEndpoint[at] ?? {}).map(([field, value]) => ({ field, value, since: -1 })),
    aheadNs: () => 0,
  };
  return {
    look: shownLook,
    story,
    overviewTabs,
    spans,
    nodeOrder: [...new Set([...prepared.slots, ...names.keys()])],
    leader: newestLeader(nodeValues, shownLook.field ?? ""),
    shown: shownIn({ ...shownLook, event: world.events, key, crashed }, source),
    captions: nodeValues.map(captionOf),
  };
}
