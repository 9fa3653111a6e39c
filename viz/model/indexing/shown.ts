/**
 * Answers the page's request for the cluster's state at one event, from a trace or from a live cluster. The request
 * (`Want`) says which tab and which node are open. The answer (`Shown`) has only what is visible, because the whole state
 * is too large to send for every event:
 *
 * - for every node, its small fields, and the sizes of its logs and records;
 * - for the selected node, all fields, with the end of each log;
 * - for the open tab, one field of every node (see openField.ts), or an overview such as the partitions;
 * - the data for the cluster's picture.
 */
import { isRecord } from "../../../sim/data/is-record.ts";
import { listOf } from "../../../sim/explain/value.ts";
import type { AnyProtocol, Drawn } from "../../../sim/protocol.ts";
import { ShownLog } from "../../../sim/trace/log.ts";
import type { Snapshot } from "../../displays/display.ts";
import { displayOf } from "../../displays/index.ts";
import { displayedIn } from "../../displays/read.ts";
import { backlogsOf } from "../../drawing/backlogs.ts";
import { replicasBy } from "../../drawing/copies.ts";
import { drawingOf, drawnIn } from "../../drawing/drawing.ts";
import type { Fields, Known } from "../../drawing/fields.ts";
import { GRAPH_TAB, graphOf } from "../../drawing/graph.ts";
import { CLIENTS_TAB, overviewOf, PARTITIONS_TAB } from "../../drawing/partitions.ts";
import { votesAt } from "../../drawing/votes.ts";
import { JOURNAL_TAIL, workflowsIn, WORKFLOWS_TAB } from "../../drawing/workflows.ts";
import type { StateHeader } from "../../view.ts";
import type { FieldShown, Shown, Want } from "../wire.ts";
import type { FieldAt } from "./fields.ts";
import { isLog, type LogAt } from "./logTrack.ts";
import { openField, type Replication } from "./openField.ts";

/** This many entries at the end of a log are shown with a node. */
export const TAIL = 50;
/** A node has no room for the votes of a larger cluster. */
const MAX_VOTERS = 15;

export interface StateSource {
  readonly header: StateHeader;
  readonly protocol: AnyProtocol | undefined;
  readonly isMutant: boolean;
  /** Default: from the fields that the nodes show. */
  readonly replicasOf?: Known["replicasOf"];
  /** Endpoints are numbered with the nodes first, and then the clients. A field's `since` is its last change's event. */
  fieldsOf(endpoint: number): readonly FieldAt[];
  /** How far the clock of an event's node was ahead of virtual time. */
  aheadNs(event: number): number;
}

export function shownIn(want: Want, source: StateSource): Shown {
  const { header } = source;
  const { field: openTab, crashed } = want;
  const fieldsByNode = header.nodes.map((_, node) => {
    const fields = source.fieldsOf(node);
    return crashed?.includes(node) ? afterCrash(fields, header) : fields;
  });
  const nodes = fieldsByNode.map(valuesByName);

  const drawing = drawingIn(want, source, fieldsByNode, nodes);
  const { tables, note } = displayedIn(header, openTab ?? "", () => snapshotOf(want, source, nodes, drawing?.key));
  // A display's note describes the correct protocol.
  const notes = [source.isMutant ? undefined : note, crashNote(want, source, nodes)];

  return {
    event: want.event,
    nodes: fieldsByNode.map((fields) => fields.map(summarised)),
    open: openTab === undefined ? undefined : openField(want, openTab, nodes, replicationOf(source, nodes)),
    node: fieldsByNode[want.node ?? -1]?.map(inFull),
    drawing,
    backlogs: header.architecture && backlogsOf(header.architecture, header.roles ?? [], nodes, crashed, want.key),
    tables,
    note: notes.filter(Boolean).join(" "),
    votes: nodes.length > MAX_VOTERS ? [] : nodes.map((_, node) => votesAt(node, header.nodes, nodes)),
    ...overviewIn(want, source, nodes),
  };
}

/** A crashed node is shown as before the crash, except for its volatile fields. A volatile log becomes empty. */
function afterCrash(fields: readonly FieldAt[], header: StateHeader): FieldAt[] {
  const { volatile = [] } = displayOf(header);
  const remaining: FieldAt[] = [];
  for (const entry of fields) {
    if (!volatile.includes(entry.field)) remaining.push(entry);
    else if (isLog(entry.value)) remaining.push({ ...entry, value: ShownLog.empty });
  }
  return remaining;
}

function crashNote(want: Want, { header, protocol }: StateSource, nodes: readonly Fields[]): string | undefined {
  const { crashed = [], field = "" } = want;
  const names = crashed.filter((node) => nodes[node]?.has(field)).map((node) => header.nodes[node]!);
  if (names.length === 0) return undefined;

  const list = listOf(names);
  if (displayOf(header).volatile?.includes(field)) return `The crash erased it on ${list}.`;

  const isDurable = Array.isArray(protocol?.durable) && protocol.durable.includes(field);
  const aboutDisk = isDurable ? " What was synced to disk survives." : "";
  return `${list} ${names.length === 1 ? "is" : "are"} down, and shown as before the crash.${aboutDisk}`;
}

/** The state as plain objects, for a protocol's own display. The clients' is read only if it asks. */
function snapshotOf(want: Want, source: StateSource, nodes: readonly Fields[], key: string | undefined): Snapshot {
  const memberOf = (name: string, endpoint: number) => ({
    name,
    isDown: want.crashed?.includes(endpoint) === true,
    state: Object.fromEntries(nodes[endpoint] ?? valuesByName(source.fieldsOf(endpoint))),
  });
  return {
    key,
    nodes: source.header.nodes.map(memberOf),
    get clients() {
      return source.header.clients.map((name, client) => memberOf(name, nodes.length + client));
    },
  };
}

/** The contents of the open tab, if it is an overview and not a field. */
function overviewIn(want: Want, source: StateSource, nodes: readonly Fields[]): Partial<Shown> {
  const { header } = source;
  const { graph, workflows, partitions } = drawnIn(header) ?? {};
  const tab = want.field;

  if (tab === GRAPH_TAB && graph !== undefined) return { graph: graphOverview(graph, header, nodes, want.node) };
  if (tab === PARTITIONS_TAB && partitions) return { partitions: overviewOf(partitions, header.nodes, nodes) };
  if (tab === CLIENTS_TAB) {
    return { clients: header.clients.map((_, client) => source.fieldsOf(nodes.length + client).map(inFull)) };
  }
  if (tab === WORKFLOWS_TAB) {
    const journal = nodes.map((fields) => fields.get(workflows?.field ?? "")).find(isLog);
    return { workflows: workflowsIn(journal === undefined ? [] : lastEntries(journal, JOURNAL_TAIL)) };
  }
  return {};
}

/** The selected node's copy of the graph, or else all copies together. */
function graphOverview(
  declaration: NonNullable<Drawn["graph"]>,
  header: StateHeader,
  nodes: readonly Fields[],
  selectedNode: number | undefined,
): NonNullable<Shown["graph"]> {
  const copies = nodes.map((fields, node) => [header.nodes[node]!, fields.get(declaration.field)] as const);
  const selected = copies[selectedNode ?? -1];
  const graph = graphOf(declaration, selected === undefined ? copies : [selected]);

  const { vertex: describeVertex } = displayOf(header);
  function detailOf(id: string) {
    if (describeVertex === undefined) return undefined;
    return copies.map(([, copy]) => describeVertex(Object(copy)[id] ?? {})).find(Boolean);
  }
  return { ...graph, vertices: graph.vertices.map((vertex) => ({ ...vertex, detail: detailOf(vertex.id) })) };
}

function drawingIn(
  { key }: Want,
  source: StateSource,
  fieldsByNode: readonly (readonly FieldAt[])[],
  nodes: readonly Fields[],
): Shown["drawing"] {
  const { header } = source;
  const drawn = drawnIn(header);
  if (drawn === undefined) return undefined;

  const lastChangeOf = (node: number, name: string): number =>
    fieldsByNode[node]?.find(({ field }) => field === name)?.since ?? 0;
  // A node's oldest field dates from its start.
  const startEvents = fieldsByNode.map((fields) => Math.min(...fields.map(({ since }) => since)));

  return drawingOf(drawn, header.nodes, nodes, key, header.roles !== undefined, {
    aheadNs: (node, name) => source.aheadNs(lastChangeOf(node, name)),
    replicasOf: placementOf(source, nodes),
    hasChanged: (node, name) => lastChangeOf(node, name) > startEvents[node]!,
  });
}

function replicationOf(source: StateSource, nodes: readonly Fields[]): Replication {
  const fieldOrFields = drawnIn(source.header)?.replicas?.field ?? [];
  return { fields: [fieldOrFields].flat(), placement: () => placementOf(source, nodes) };
}

/** Says which nodes are replicas of a key. Undefined if every node is. */
function placementOf({ header, protocol, replicasOf }: StateSource, nodes: readonly Fields[]): Known["replicasOf"] {
  const declaration = drawnIn(header)?.replicas;
  if (declaration === undefined || protocol?.holds === undefined) return undefined;
  return replicasOf ?? replicasBy(protocol.holds, declaration, header.nodes, nodes);
}

/** A log or a record is replaced with its size. */
function summarised({ field: name, value, since }: FieldAt): FieldShown {
  if (isLog(value)) return { name, value: undefined, summary: { type: "log", length: value.length }, since };

  const isScalarOrArray = !isRecord(value);
  if (isScalarOrArray) return { name, value, summary: undefined, since };
  return { name, value: undefined, summary: { type: "record", size: Object.keys(value).length }, since };
}

/** Only a log is shortened. */
function inFull({ field: name, value, since }: FieldAt): FieldShown {
  if (!isLog(value)) return { name, value, summary: undefined, since };
  return { name, value: lastEntries(value, TAIL), summary: { type: "log", length: value.length }, since };
}

const lastEntries = (log: LogAt | ShownLog, count: number) => log.slice(Math.max(0, log.length - count));

const valuesByName = (fields: readonly FieldAt[]): Fields => new Map(fields.map(({ field, value }) => [field, value]));
