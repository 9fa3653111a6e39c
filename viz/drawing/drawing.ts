/**
 * Works out what the cluster's picture shows at one moment. It applies the protocol's `drawn` declaration (see
 * declaration.ts) to the nodes' fields. The result is plain data, which the page renders:
 *
 * - at each node: its copy of one key, its log, its queue, and some fields as text;
 * - for the cluster: the links between neighbours, and the nodes' order if they form a row, as in a chain.
 */
import { increment } from "../../sim/data/maps.ts";
import { withRoundedTimes } from "../../sim/explain/time-fields.ts";
import type { Drawn, DrawnLog } from "../../sim/protocol.ts";
import { livenessOf } from "../model/layout/membership.ts";
import { briefText } from "../model/layout/plainText.ts";
import { copiesOf } from "./copies.ts";
import type { Copy, Drawing, NodeDrawn } from "./data.ts";
import { drawnIn, type DrawnInTrace } from "./declaration.ts";
import { inWords, isRecord, type Fields, type Known } from "./fields.ts";
import { logsOf } from "./logs.ts";
import { queueOf } from "./queues.ts";

export { drawnIn, type DrawnInTrace };

const MAX_VALUE_LENGTH = 24;

type Link = [lowerNode: number, higherNode: number];

/** `names` and `nodes` are by node. `key` is the key whose copies are drawn. */
export function drawingOf(
  drawn: DrawnInTrace,
  names: readonly string[],
  nodes: readonly Fields[],
  key: string | undefined,
  hasRoles: boolean,
  known: Known,
): Drawing {
  const copies = drawn.replicas === undefined ? undefined : copiesOf(drawn.replicas, nodes, key, known.replicasOf);
  // In a membership protocol the key is a node's name, and each copy is an opinion about that node.
  const isAboutNode = copies?.key !== undefined && names.includes(copies.key);
  function copyAt(node: number): Copy | undefined {
    if (copies?.key === undefined) return undefined;
    return isAboutNode ? asOpinionAbout(copies.key, copies.of[node]!) : copies.of[node]!;
  }

  const logs = logsByPreference(drawn, hasRoles);
  const usesField = fieldUsage(nodes, known);
  const drawnNodes = nodes.map((fields, node): NodeDrawn => {
    const isUsed = (name: string): boolean => usesField(node, name);
    return {
      copy: copyAt(node),
      logs: firstPresentLogs(logs, fields, isUsed),
      queue: queueAt(node, drawn, fields, known),
      fields: fieldLines(drawn, fields, isUsed),
    };
  });

  return {
    nodes: drawnNodes,
    key: copies?.key,
    keys: copies?.keys ?? [],
    isAboutNode,
    links: drawn.links === undefined ? undefined : linksOf(drawn.links, names, nodes),
    row: rowOrder(drawn, names, nodes),
  };
}

/** Prefixes an opinion with the member that it is about. A bare "dead" would read as the node's own status. */
function asOpinionAbout(member: string, copy: Copy): Copy {
  return { ...copy, values: copy.values.map((value) => `${member}: ${value}`), liveness: livenessOf(copy.values[0]) };
}

/** A field that changes on other nodes, but never on this one, belongs to another role and is hidden. */
function fieldUsage(nodes: readonly Fields[], known: Known): (node: number, field: string) => boolean {
  const changesAnywhere = new Map<string, boolean>();
  return (node, field) => {
    if (!changesAnywhere.has(field)) {
      const hasChanged = nodes.some((_, other) => known.hasChanged(other, field));
      changesAnywhere.set(field, hasChanged);
    }
    return known.hasChanged(node, field) || !changesAnywhere.get(field);
  };
}

/** With roles, a part's log is preferred to the protocol's own, because a node that runs a part exists for that purpose. */
function logsByPreference({ log, parts = {} }: DrawnInTrace, hasRoles: boolean): DrawnLog[] {
  const ofProtocol = log === undefined ? [] : [log];
  const ofParts: DrawnLog[] = [];
  for (const [part, { log: partLog }] of Object.entries(parts)) {
    if (partLog === undefined) continue;
    // A node shows a part's fields with the part's name as a prefix.
    const prefixed = Object.entries(partLog).map(([setting, field]) => [setting, `${part}/${field}`]);
    ofParts.push(Object.fromEntries(prefixed) as unknown as DrawnLog);
  }
  return hasRoles ? [...ofParts, ...ofProtocol] : [...ofProtocol, ...ofParts];
}

/** Uses the first declaration for which the node has a log. */
function firstPresentLogs(
  declarations: readonly DrawnLog[],
  fields: Fields,
  isUsed: (field: string) => boolean,
): NodeDrawn["logs"] {
  for (const { readers, ...declaration } of declarations) {
    const showsReaders = readers !== undefined && isUsed(readers);
    const logs = logsOf(showsReaders ? { ...declaration, readers } : declaration, fields);
    if (logs.length > 0) return logs;
  }
  return [];
}

function queueAt(node: number, { queue }: Drawn, fields: Fields, known: Known): NodeDrawn["queue"] {
  if (queue === undefined) return undefined;
  const clockOffsetNs = queue.leases === undefined ? 0 : known.aheadNs(node, queue.leases);
  return queueOf(queue, fields, clockOffsetNs);
}

/** Each line is a field's name and its value. */
function fieldLines(drawn: Drawn, fields: Fields, isUsed: (field: string) => boolean): string[] {
  const { fields: listed = [], notes = [] } = drawn;
  const visible = [...listed, ...notes].filter((name) => fields.has(name) && isUsed(name));

  return visible.map((name) => {
    const value = fields.get(name);
    // A note that is a string is a label, so it has no quotes.
    const isLabel = notes.includes(name) && typeof value === "string";
    return `${inWords(name)} ${isLabel ? value : briefText(withRoundedTimes(value, name), MAX_VALUE_LENGTH)}`;
  });
}

/** Two nodes are linked if either lists the other in `field`, and neither lists the other in `without`. */
function linksOf(
  { field, without = "" }: NonNullable<Drawn["links"]>,
  names: readonly string[],
  nodes: readonly Fields[],
): Link[] {
  const nodeByName = new Map(names.map((name, node) => [name, node]));

  /** By a number that identifies the pair. */
  function linksListedIn(listField: string): Map<number, Link> {
    const links = new Map<number, Link>();
    for (const [node, fields] of nodes.entries()) {
      for (const name of namesIn(fields.get(listField))) {
        const other = nodeByName.get(name);
        if (other === undefined || other === node) continue;
        const link: Link = [Math.min(node, other), Math.max(node, other)];
        links.set(link[0] * names.length + link[1], link);
      }
    }
    return links;
  }

  const links = linksListedIn(field);
  for (const id of linksListedIn(without).keys()) links.delete(id);
  return [...links.values()];
}

/** A field lists nodes as an array, or as the keys of a record. */
function namesIn(value: unknown): string[] {
  if (Array.isArray(value)) return value.map(String);
  return isRecord(value) ? Object.keys(value) : [];
}

/** The order of the nodes in a row. If the nodes disagree, the most common order wins. */
function rowOrder({ row }: Drawn, names: readonly string[], nodes: readonly Fields[]): number[] {
  if (row === undefined) return [];

  const votesByJson = new Map<string, number>();
  for (const fields of nodes) {
    const json = JSON.stringify(fields.get(row) ?? []);
    increment(votesByJson, json);
  }
  const [winner = "[]"] = [...votesByJson.keys()].sort((a, b) => votesByJson.get(b)! - votesByJson.get(a)!);

  const order: unknown = JSON.parse(winner);
  if (!Array.isArray(order)) return [];
  return order.map((name) => names.indexOf(String(name))).filter((node) => node >= 0);
}
