/** Each zone is a site with a full copy of the data, and each of its nodes stores one partition. */
import type { NodeId } from "../../sim/protocol.ts";

/** `eu` for `eu-2`. A node without a zone is a site of its own. */
export const siteOf = (node: NodeId): string => node.replace(/-\d+$/, "");

export const nodesIn = (site: string, nodes: readonly NodeId[]): NodeId[] =>
  nodes.filter((node) => siteOf(node) === site);

export const sitesOf = (nodes: readonly NodeId[]): string[] => [...new Set(nodes.map(siteOf))];

/** The node of a site that stores a key. k1, k2, … go to the partitions in turn, and other keys are hashed. */
export function ownerOf(key: string, site: readonly NodeId[]): NodeId {
  const number = /^k([1-9]\d{0,8})$/.exec(key)?.[1];
  let hash = 0;
  if (number === undefined) {
    for (let at = 0; at < key.length; at += 1) hash = (hash * 31 + key.charCodeAt(at)) % 1_000_003;
  }
  return site[(number === undefined ? hash : Number(number) - 1) % site.length] as NodeId;
}

/** The nodes of the other sites that store the same partition. */
export function replicasOf(node: NodeId, nodes: readonly NodeId[]): NodeId[] {
  const partition = nodesIn(siteOf(node), nodes).indexOf(node);
  return sitesOf(nodes).flatMap((site) => (site === siteOf(node) ? [] : (nodesIn(site, nodes)[partition] ?? [])));
}
