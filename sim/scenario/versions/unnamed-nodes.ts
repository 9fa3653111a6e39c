/**
 * Partitions that leave nodes in no group, such as `partition: [n1, n2]` in a cluster of five. In version 1 of the
 * scenario format, each of those nodes is isolated, and the report has a note. In version 2 it is an error.
 */
import { isSeq } from "yaml";
import type { AnyProtocol } from "../../protocol.ts";
import type { Selector } from "../../world/config.ts";
import { isWithin } from "../../world/network/link.ts";
import { countOf } from "../../text/units.ts";
import type { ScenarioFile } from "../file.ts";
import type { FaultItem } from "../reading/collections.ts";
import type { Reader } from "../reading/reader.ts";
import { partsOf } from "./explicit.ts";

export function checkUnnamedNodes(file: ScenarioFile, protocol: AnyProtocol, reader: Reader): void {
  if (!reader.defaults.refusesUnnamedNodes) return;
  for (const [position, fault] of (file.faults ?? []).entries()) {
    const count = fault === undefined ? 0 : unnamedNodeCount(fault, file, protocol, reader.zones);
    if (count === 0) continue;

    const [first, second] = likelyPartitions(position, reader);
    const fix = second === undefined ? first : `${first} for two sides, or ${second} to keep your groups apart`;
    const hint = `write ${fix}; to isolate each unnamed node, add \`others: isolated\``;
    const spot = reader.spotOf(`faults.${position}.partition`);
    reader.report(spot, `this partition leaves ${countOf(count, "node")} in no group`, hint);
  }
}

/** How many of the initial nodes are in no group of a partition, whichever nodes its selectors find. */
export function unnamedNodeCount(
  fault: FaultItem,
  file: ScenarioFile,
  protocol: AnyProtocol,
  zones: readonly string[],
): number {
  const { kind, params, isCommand } = fault;
  if (kind !== "partition" || isCommand) return 0;
  if (params["others"] !== undefined || !Array.isArray(params.value)) return 0;

  const { nodes: allNodes = [], newcomers = 0, roleOf = [] } = file;
  const nodes = allNodes.slice(0, allNodes.length - newcomers);
  const countWithRole = (role: string): number => roleOf.filter((other) => other === role).length;
  const servingRole = Object.entries(protocol.roles ?? {}).find(([, { serves }]) => serves)?.[0];
  const servingNodes = servingRole === undefined ? 0 : countWithRole(servingRole);
  const cluster = { nodes, zones, countWithRole, servingNodes };

  let named = 0;
  for (const selector of (params.value as Selector[]).flatMap(partsOf)) named += maxSelected(selector, cluster);
  return Math.max(0, nodes.length - named);
}

interface InitialCluster {
  readonly nodes: readonly string[];
  /** The zone of each node. */
  readonly zones: readonly string[];
  readonly countWithRole: (role: string) => number;
  /** The nodes of the first role that serves clients. 0 if there is no such role. */
  readonly servingNodes: number;
}

/** An upper bound on the number of initial nodes that a selector finds. */
function maxSelected(selector: Selector, { nodes, zones, countWithRole, servingNodes }: InitialCluster): number {
  switch (selector.type) {
    case "node": {
      const isNumberedNonMember = !nodes.includes(selector.node) && /\d/.test(selector.node);
      return isNumberedNonMember ? 0 : 1;
    }
    case "zone":
      return zones.filter((zone) => isWithin(zone, selector.zone)).length;
    case "role":
      return countWithRole(selector.role) || nodes.length;
    case "leader":
    case "follower":
      return 1;
    case "followers": {
      const isOfServingRole = selector.part === undefined && servingNodes > 0;
      return (isOfServingRole ? servingNodes : nodes.length) - 1;
    }
    case "random":
      return selector.count;
    case "minority":
      return Math.floor((nodes.length - 1) / 2);
    case "majority":
      return Math.floor(nodes.length / 2) + 1;
    default:
      return nodes.length;
  }
}

/**
 * How to write the likely meanings of a partition, in which the unnamed nodes stay together. For `[n1, n2]` these are
 * `[[n1, n2], rest]` and `[n1, n2, rest]`. A single group has only the second.
 */
export function likelyPartitions(position: number, reader: Reader): string[] {
  const { node } = reader.spotOf(`faults.${position}.partition`);
  const groups: unknown[] = isSeq(node) ? node.toJS(reader.document.yaml) : [];
  const groupsTogether = [groups.flat(), "rest"];
  const groupsApart = [...groups, "rest"];
  const meanings = groups.length > 1 ? [groupsTogether, groupsApart] : [groupsApart];
  return meanings.map((meaning) => `\`partition: ${asYaml(meaning)}\``);
}

const asYaml = (group: unknown): string => (Array.isArray(group) ? `[${group.map(asYaml).join(", ")}]` : String(group));
