/**
 * Converts a running cluster's state into what the replay's state panel and inspector read from a trace, so that the
 * live page can reuse them. A "look" says which field, rows and node the page wants to see.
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

/** By endpoint: what it showed last, and the same as a trace would have it. A frame converts only the changes. */
const valuesCache = new WeakMap<object, { readonly snapshot: Values; readonly values: Values }>();

function valuesOf({ world }: LiveCluster, endpoint: number): Values {
  const node = world.simulated(endpoint);
  const before = valuesCache.get(node);
  const snapshot = snapshotShown(attempt(() => node.show()) ?? {});
  const values = applyChange(before?.values, diffShown(before?.snapshot, snapshot) ?? {});
  valuesCache.set(node, { snapshot, values });
  return values;
}

function fieldsIn(nodes: readonly Values[]): Story["fields"] {
  return [...new Set(nodes.flatMap((values) => Object.keys(values)))].map((name) => {
    const fieldValues = nodes.map((values) => values[name]);
    if (fieldValues.some(isLog)) return { name, shape: "log" };
    return { name, shape: fieldValues.some(isRecord) ? "record" : "scalar" };
  });
}

function spanOf({ world }: LiveCluster, values: Values, node: number): Span {
  const { isRunning, isUp, isThere, incarnation } = world.simulated(node);
  const { part, ...standing } = standingOf(values, node, world);
  const stopped = isUp ? "paused" : "down";
  const status = isRunning ? "up" : stopped;
  const away = incarnation === 0 ? "not joined" : "left";
  return { node, from: 0, until: Infinity, status, ...standing, ...(part && { part }), ...(!isThere && { away }) };
}

/** The leader of this log with the highest term. Undefined if some log has entries from a later term than that. */
function newestLeader(nodes: readonly Values[], field: string): Leader | undefined {
  const part = field.replace(/[^/]*$/, "");
  const logs = nodes.flatMap(({ [field]: log, [`${part}role`]: role, [`${part}term`]: shown }, node) => {
    const term = typeof shown === "number" ? shown : -1;
    return isLog(log) ? [{ node, term, role: String(role), last: epochOf(log.at(log.length - 1)) }] : [];
  });

  const leaders = logs.filter(({ role }) => isLeading(role));
  const [newest] = leaders.toSorted((a, b) => b.term - a.term || b.last - a.last);
  if (newest === undefined) return undefined;

  const newestTerm = Math.max(newest.term, newest.last);
  return logs.every(({ last }) => last <= newestTerm) ? newest : undefined;
}

/**
 * A node that runs parts is named by those, or by `title`, a preset's word for its role. Leading a controller's log is
 * not leading the data.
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
  const claimed = fields.map((field) => field.split("/")[0]!);
  const isReplaced = (shard: string): boolean =>
    nodes.some(
      (other) =>
        other[`${shard}/role`] === "leader" && Number(other[`${shard}/term`]) > Number(values[`${shard}/term`]),
    );
  return claimed.length === 0 ? { role } : leaderCaption(claimed, isReplaced);
}

export function stateOf(cluster: LiveCluster, key: string, look: Look | undefined): LiveState {
  const { world, prepared } = cluster;
  const { protocol, nodes: names, clients, roles, drawn, architecture } = cluster.header;
  const declared = { ...(roles && { roles }), ...(drawn && { drawn }), ...(architecture && { architecture }) };
  const header = { protocol, nodes: names, clients, ...declared };

  const endpoints = [...names, ...(world.topology.hasPrograms ? clients : [])];
  const valuesByEndpoint = endpoints.map((_, endpoint) => attempt(() => valuesOf(cluster, endpoint)) ?? {});
  const nodes = valuesByEndpoint.slice(0, names.length);
  const hasClientState = valuesByEndpoint.slice(names.length).some((values) => Object.keys(values).length > 0);
  const overviewTabs = [...stateTabs(header), ...(hasClientState ? [CLIENTS_TAB] : [])];

  const story = { header, fields: fieldsIn(nodes) };
  const shownLook = look ?? { field: firstTab({ story, overviewTabs }), top: "parting", rows: 0, node: undefined };
  const spans = nodes.map((values, node) => spanOf(cluster, values, node));
  const crashed = [...endpoints.keys()].filter((at) => attempt(() => !world.simulated(at).isUp) && !spans[at]?.away);
  const members = nodes.map((state, node) => ({ name: names[node]!, isDown: crashed.includes(node), state }));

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
    leader: newestLeader(nodes, shownLook.field ?? ""),
    shown: shownIn({ ...shownLook, event: world.events, key, crashed }, source),
    captions: nodes.map((state, node) => ({
      ...partCaption(spans[node]!, state, nodes, Object(drawn?.["roleNames"])[roles?.[node] ?? ""]),
      ...displayed(header, ({ caption }) => caption?.(members[node]!, members, header)),
    })),
  };
}
