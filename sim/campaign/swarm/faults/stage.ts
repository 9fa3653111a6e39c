/**
 * Builds the `Stage` that fault patterns receive: what they can target, which kinds of fault they may use, and in which
 * period. Its `scene` describes the cluster, in the form that a scenario's `random` fault uses too.
 */
import { recoveryOf, saysRecovery } from "../../../protocol/parts.ts";
import { isProgram } from "../../../runtime/program.ts";
import { commandsOf, nodesByPart } from "../../../scenario/random/item.ts";
import { drawable } from "../../../scenario/random/kinds.ts";
import type { Scene } from "../../../scenario/random/victims.ts";
import { boundsClockError } from "../../../scenario/contract/assumptions.ts";
import { numberedNames } from "../../shrink/data.ts";
import type { RunContext } from "../context.ts";
import { clientCount, type Fields, type SwarmData } from "../data.ts";
import { featuresOfFault, featuresNeededBy } from "../../../scenario/contract/features.ts";
import type { Stage } from "./patterns.ts";

/** `actions` has the names of the commands and membership changes that the run uses. */
export function stageOf(
  context: RunContext,
  data: SwarmData,
  span: Pick<Stage, "from" | "until" | "dice">,
  actions: readonly string[],
): Stage {
  const clients = numberedNames("c", clientCount(data.workload));
  const scene = sceneOf(context, data, clients, actions);
  const kinds = Object.keys(drawable).filter((kind) => mayUseKind(kind, context, scene));
  const events = scene.events.filter((event) => context.protocol.optionalEvents?.includes(event) !== true);
  return { ...span, scene, clients, leaders: leaderSelectors(context, scene), events, kinds };
}

function sceneOf(context: RunContext, data: SwarmData, clients: string[], actions: readonly string[]): Scene {
  const { protocol, profile, nodes, options, zones, allows } = context;
  // A node with a damaged disk stays down. Together with any other permanent loss, that could cost the majority.
  const mayLoseNode =
    actions.length === 0 &&
    context.kinds === undefined &&
    context.stated.faults === undefined &&
    protocol.roles === undefined;

  return {
    nodes,
    zones,
    events: Object.keys(protocol.events ?? {}),
    hasLeader: profile.hasLeader,
    hasServiceTime: data["cpu"] !== undefined,
    hasChecksum: data.network?.["checksum"] !== false,
    haltsOnDamage: mayLoseNode && saysRecovery(protocol) && recoveryOf(protocol, options) === "halt",
    commands: commandsOf(protocol),
    parts: nodesByPart(protocol, nodes),
    programs: isProgram(protocol.client) && allows("clientFaults") ? clients : [],
    versions: Object.keys(protocol.versions ?? {}).map(Number),
  };
}

/** The patterns' skews add up beyond any bound. With one, a run has offsets instead, and aimed walks have jumps. */
const allowsInPattern = (context: RunContext, feature: string): boolean =>
  context.allows(feature) && !(feature === "skew" && boundsClockError(context));

function mayUseKind(kind: string, context: RunContext, scene: Scene): boolean {
  const { kinds: namedKinds } = context;
  if (!isPossibleIn(scene, kind)) return false;
  if (namedKinds !== undefined) return namedKinds.includes(kind);
  return allowsInPattern(context, kind) && drawable[kind]!.isOnlyNamed?.(scene) !== true;
}

/** False if the cluster lacks what this kind of fault needs. A single node, for example, has no links to other nodes. */
const isPossibleIn = (scene: Scene, kind: string): boolean => drawable[kind]?.lacks?.(scene) === undefined;

/** The protocol's own targets are listed twice, so they are twice as likely as the leader of a part. */
function leaderSelectors({ protocol, profile, swarm }: RunContext, scene: Scene): string[] {
  const otherTargets = (protocol.swarm === undefined ? profile.targets : swarm.targets) ?? [];
  const targets = profile.hasLeader ? ["leader", ...otherTargets] : otherTargets;
  const electingParts = scene.events.flatMap((event) => /^(.+)\/election\.won$/.exec(event)?.[1] ?? []);
  return [...targets, ...targets, ...electingParts.map((part) => `leader(${part})`)];
}

/** Whether the run may have this item of a pattern. */
export function isAllowed(item: Fields, context: RunContext, { scene, clients }: Stage): boolean {
  const { kinds: namedKinds } = context;
  const features = featuresNeededBy(item, clients);
  const isPossible = features.includes("clientFaults") || Object.keys(item).every((key) => isPossibleIn(scene, key));
  if (!isPossible) return false;

  if (namedKinds === undefined) return features.every((feature) => allowsInPattern(context, feature));
  const faultKinds = featuresOfFault(item).filter((feature) => feature in drawable);
  return faultKinds.every((kind) => namedKinds.includes(kind));
}
