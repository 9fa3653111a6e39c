/** The part of the contract that says with which nodes, links and loads a protocol stays live. */
import { withAll, type AnyProtocol, type LiveMembers, type SwarmSetup } from "../../protocol.ts";
import type { SwarmTolerance } from "../../protocol/swarm.ts";
import { brokenLinksClaim } from "../../protocol/variants/claims.ts";
import { inputError } from "../reading/diagnostics.ts";
import { callDeclaration, promisesUnder, usualPromises } from "./guarantees.ts";

/** Whether the protocol says which members it needs. */
export const declaresSufficiency = ({ staysLive, quorums }: AnyProtocol): boolean =>
  (staysLive ?? quorums) !== undefined;

/**
 * Whether a hunt has a claim to test by leaving nodes down. `delivered` is none, because its final reads need every
 * replica that may have a message, and it would be undecided.
 */
export function maySpareNodes(protocol: AnyProtocol): boolean {
  if (!declaresSufficiency(protocol) || protocol.staysLive === withAll) return false;
  const hasDeadline = (promises: object): boolean => "progress" in promises || "converged" in promises;
  return hasDeadline(usualPromises(protocol)) || hasDeadline(promisesUnder(protocol));
}

export const inheritsSufficiency = (variant: AnyProtocol, origin: AnyProtocol): boolean =>
  declaresSufficiency(variant) && variant.staysLive === origin.staysLive;

/** Whether the protocol claims to stay live across regions, with limited bandwidth, and after an overload. */
export const toleratesLoad = ({ swarm }: AnyProtocol): boolean => swarm?.tolerates !== undefined;

/** `swarm.tolerates` for this cluster, with its defaults. */
export function toleranceOf(protocol: AnyProtocol, { nodes, options }: SwarmSetup): Required<SwarmTolerance> {
  const { swarm, rules, name } = protocol;
  const declared = callDeclaration(protocol, "swarm.tolerates", () => swarm?.tolerates?.({ nodes, options, rules }));

  const defaults = { unreachable: 0, without: [], onSlowLinks: {}, messagesPerOperation: Math.max(5, nodes.length) };
  const tolerance = { ...defaults, ...declared };
  const { unreachable, without, messagesPerOperation } = tolerance;
  const isCount = Number.isInteger(unreachable) && unreachable >= 0;
  const hasOnlyKnownFields = Object.keys(tolerance).every((field) => field in defaults);
  const isObject = !toleratesLoad(protocol) || typeof declared === "object";
  if (isObject && isCount && hasOnlyKnownFields && Array.isArray(without) && messagesPerOperation >= 1) {
    return tolerance;
  }

  const problem = `\`swarm.tolerates\` returned ${JSON.stringify(declared)} for a cluster of ${nodes.length}`;
  throw inputError(`the protocol ${name}`, problem, "It must return an object such as { unreachable: 1 }, or {}.");
}

/** Whether the protocol stays live beside members that reach only some of the others. */
export const toleratesBrokenLinks = (protocol: AnyProtocol, { nodes, options }: SwarmSetup): boolean =>
  callDeclaration(protocol, "swarm.toleratesBrokenLinks", () => brokenLinksClaim(protocol)?.({ nodes, options })) ===
  true;

/** What `staysLive` says of the cluster. Undefined if the protocol has none. */
export function staysLiveIn(protocol: AnyProtocol, cluster: LiveMembers): boolean | undefined {
  const { staysLive } = protocol;
  if (staysLive === undefined) return undefined;

  const advice = "It is called whenever the cluster changes, also while nodes are down.";
  const answer: unknown = callDeclaration(protocol, "staysLive", () => staysLive(cluster), advice);
  if (typeof answer === "boolean") return answer;
  throw inputError(
    `the protocol ${protocol.name}`,
    `\`staysLive\` returned ${String(answer)}`,
    "It must return true or false, as in staysLive: (cluster) => cluster.available.length >= 2.",
  );
}
