/**
 * The size of a generated cluster, and the names of its nodes. A scenario has `nodes: 5`, or for a protocol with roles
 * a count for each, as in `roles: { broker: 3, controller: 1 }`. With roles, `nodes` counts the role that holds the data.
 */
import { mapValues } from "../../data/records.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { namesByRole, usualCount } from "../../scenario/cluster/roles.ts";
import { numberedNames } from "../shrink/data.ts";
import { isFields, type Fields } from "./data.ts";
import { factor, type Choose, type Factor } from "./design.ts";
import { hasEpisodes } from "./episodes.ts";
import type { RunKind } from "./run-kinds.ts";
import { dataRole } from "../../scenario/cluster/data-nodes.ts";

/** Three nodes are the cheapest cluster with a majority and a minority. Even sizes expose errors in quorum arithmetic. */
const SIZES = [1, 2, 3, 3, 3, 3, 3, 3, 4, 4, 5, 5];
/** Added to a role's usual number of nodes. */
const EXTRA_NODES = [0, 0, 1, 1, 2];
const DEFAULT_NODES = 3;

interface Sizing {
  readonly leastNodes: number;
  readonly kind: RunKind;
  /** Whether the run needs a cluster that can lose a node. */
  readonly needsSpare?: boolean;
}

/** The scenario's `nodes` or `roles`. Sizes that the user `stated` are kept. */
export function generateCluster(protocol: AnyProtocol, stated: Fields, sizing: Sizing, choose: Choose): Fields {
  let factors = clusterFactors(protocol, sizing);
  if (sizing.needsSpare === true) factors = factors.map(withSpare);
  const sizes = factors.map(choose);
  if (protocol.roles === undefined) return { nodes: stated["nodes"] ?? sizes[0] ?? DEFAULT_NODES };

  const counts = Object.entries(protocol.roles).map(([name, role], index) => {
    const count = nodesOfRole(protocol, stated, name) ?? sizes[index] ?? usualCount(role);
    return [name, count];
  });
  const roles = Object.fromEntries(counts);
  // A stated `nodes` is now among the roles, so it is cleared.
  return "nodes" in stated ? { nodes: undefined, roles } : { roles };
}

/** The sizes to choose from: one factor for the whole cluster, or one for each role. */
export function clusterFactors({ roles, swarm = {} }: AnyProtocol, { leastNodes, kind }: Sizing): Factor[] {
  if (roles === undefined) {
    const sizes = swarm.nodes ?? usualSizes(leastNodes);
    return [factor("nodes", hasEpisodes(kind) ? preferOdd(sizes) : sizes)];
  }

  return Object.entries(roles).map(([name, role]) => {
    const sizes = swarm.roles?.[name] ?? EXTRA_NODES.map((extra) => usualCount(role) + extra);
    return factor(`roles.${name}`, sizes);
  });
}

function usualSizes(leastNodes: number): number[] {
  const sizes = SIZES.filter((size) => size >= leastNodes);
  return sizes.length > 0 ? sizes : [leastNodes];
}

/** Episodes vary the order of messages, which matters most where two majorities can share a single node. */
function preferOdd(sizes: readonly unknown[]): readonly unknown[] {
  const odd = sizes.filter((size) => typeof size === "number" && size >= 3 && size % 2 === 1);
  return odd.length > 0 ? odd : sizes;
}

/** The sizes from three up, all equally likely. */
function withSpare(sizes: Factor): Factor {
  const large = [...new Set(sizes.values)].filter((size) => typeof size !== "number" || size >= 3);
  return large.length > 0 ? factor(`${sizes.name} with a spare`, large) : sizes;
}

/** What the scenario says about a role's nodes, if anything. */
function nodesOfRole(protocol: AnyProtocol, scenario: Fields, role: string): unknown {
  const counts = isFields(scenario["roles"]) ? scenario["roles"] : {};
  return counts[role] ?? (role === dataRole(protocol) ? scenario["nodes"] : undefined);
}

/** The names of the nodes that a scenario starts with. */
export function nodeNames(protocol: AnyProtocol, scenario: Fields): string[] {
  if (protocol.roles === undefined) return expandNodes(scenario["nodes"] ?? DEFAULT_NODES, "");

  const counts = mapValues(protocol.roles, (role, name) => {
    const nodes = nodesOfRole(protocol, scenario, name) ?? usualCount(role);
    return expandNodes(nodes, "").length;
  });
  return namesByRole(counts);
}

/** `2` gives n1 and n2, `{ eu: 2 }` gives eu-1 and eu-2, and a list has the names themselves. */
function expandNodes(nodes: unknown, prefix: string): string[] {
  if (Array.isArray(nodes)) return nodes.map(String);
  if (isFields(nodes)) return Object.entries(nodes).flatMap(([zone, inner]) => expandNodes(inner, `${prefix}${zone}-`));
  return numberedNames(prefix || "n", Number(nodes));
}

/** The top-level zones of `nodes: { eu: 3, us: 2 }`. */
export const zonesOf = ({ nodes }: Fields): string[] => (isFields(nodes) ? Object.keys(nodes) : []);
