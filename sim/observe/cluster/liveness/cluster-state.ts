/**
 * Decides whether a liveness guarantee applies to the cluster as it is now. It reads the world and not the scenario, so
 * every way to write a state gets the same answer.
 *
 * The *core* is a group of members that run, are sound (soundness.ts) and reach each other. A guarantee applies to the
 * core if the protocol declares it sufficient (sufficiency.ts). With Raft on five nodes:
 *
 * | state                                             | core           | `progress`                            |
 * | ------------------------------------------------- | -------------- | ------------------------------------- |
 * | n5 is down, paused, isolated or has left          | n1 to n4       | applies                               |
 * | two followers, which never talk, are disconnected | all            | applies                               |
 * | the leader's link to n5 loses half its messages   | one is outside | excused: n5 may keep calling elections |
 * | three nodes are down                              | the other two  | excused, as Raft declares             |
 *
 * Unless the protocol declares the excuse, it holds only if the cluster recovers in a healed copy (healing.ts).
 */
import { connectedGroups } from "../../../data/connected-groups.ts";
import { namesText } from "../../../explain/impact.ts";
import type { LiveMembers } from "../../../protocol.ts";
import type { Applicability } from "../../../scenario/outcome/expectations.ts";
import type { World } from "../../../world/world.ts";
import { membershipOf } from "./members.ts";
import { isOverloaded, isSoundBothWays, linkFlaw, nodeFlaw } from "./soundness.ts";
import { toleranceOf, toleratesBrokenLinks } from "../../../scenario/contract/sufficiency.ts";
import { Sufficiency } from "./sufficiency.ts";

export interface ClusterState {
  readonly applicability: Applicability;
  /** Endpoints, like the core. */
  readonly members: readonly number[];
  readonly core: ReadonlySet<number>;
  /** Every member is in the core. */
  readonly isComplete: boolean;
  /** How many nodes of the core a client may be unable to reach. */
  readonly toleratedUnreachable: number;
}

/** What a state is read with, besides the world. */
export interface StateQuery {
  readonly guarantee: LiveMembers["guarantee"];
  /** The longest sound delay. */
  readonly limitNs: number;
  /** The flawed directions between nodes that have carried a message. Nothing depends on any other flawed link. */
  readonly flawedLinks: readonly (readonly [from: number, to: number])[];
  readonly hadCommand: boolean;
}

/** A flawed node, or a flawed link with its two ends. */
interface Defect {
  readonly nodes: readonly number[];
  readonly flaw: string;
  readonly isBlockedLink: boolean;
}

export const degraded = (because: string): Applicability => ({ type: "excused", kind: "degraded", because });

export function clusterStateOf(world: World, query: StateQuery): ClusterState {
  const membership = membershipOf(world, query.hadCommand);
  const { members } = membership;
  const sufficiency = new Sufficiency(world, query.guarantee, membership);

  const running = members.filter((node) => world.node(node).isRunning);
  const groups = connectedGroups(running, (from, to) => world.isOpen(from, to)).sort((a, b) => b.length - a.length);
  const group = groups.find((nodes) => sufficiency.of(nodes) === true) ?? groups[0] ?? [];
  const defects = defectsIn(world, group, query);
  const soundNodes = withoutDefects(group, defects);
  const core = new Set(soundNodes);

  function applicability(): Applicability {
    if (sufficiency.of(group) === false) {
      const because = `the protocol does not guarantee it ${missingText(world, members, group)}`;
      return { type: "excused", kind: "tolerance", because, isDeclared: true };
    }

    // A flawed node still takes part, so it can do more harm than one that is down: it may stay the leader.
    const isEnough = sufficiency.of(soundNodes);
    if (defects.length > 0) {
      const areBrokenLinks = defects.every(({ isBlockedLink }) => isBlockedLink);
      const mayIgnore = areBrokenLinks && toleratesBrokenLinks(world.protocol, sufficiency.setup);
      const hasNothingToCompare = query.guarantee === "converged" && core.size < 2;
      if (isEnough !== true || !mayIgnore || hasNothingToCompare) return degraded(defects[0]!.flaw);
    }

    const busy = soundNodes.find((node) => isOverloaded(world, node, query.limitNs));
    if (busy !== undefined) return degraded(`${world.nameOf(busy)} is overloaded`);
    if (isEnough === true) return { type: "applies" };

    const without = missingText(world, members, soundNodes);
    return {
      type: "undeclared",
      because: `the protocol does not say whether it holds ${without}: declare \`staysLive\``,
    };
  }

  const toleratedUnreachable = toleranceOf(world.protocol, sufficiency.setup).unreachable;
  return {
    applicability: applicability(),
    members,
    core,
    isComplete: core.size === members.length,
    toleratedUnreachable,
  };
}

/** The workload's clients that run, and have sound links to the core. */
export function servedClients(world: World, state: ClusterState, limitNs: number): Set<number> {
  function isServed(client: number): boolean {
    if (world.processOf(client)?.isRunning === false) return false;
    const unreachable = [...state.core].filter((node) => !isSoundBothWays(world, client, node, limitNs));
    return unreachable.length <= state.toleratedUnreachable && unreachable.length < state.core.size;
  }
  return new Set(world.clients.map(({ index }) => index).filter(isServed));
}

function defectsIn(world: World, group: readonly number[], { flawedLinks, limitNs }: StateQuery): Defect[] {
  const defects: Defect[] = [];
  for (const node of group) {
    const flaw = nodeFlaw(world, node, limitNs);
    if (flaw !== undefined) defects.push({ nodes: [node], flaw, isBlockedLink: false });
  }

  const inGroup = new Set(group);
  for (const [from, to] of flawedLinks) {
    const flaw = inGroup.has(from) && inGroup.has(to) ? linkFlaw(world, from, to, limitNs) : undefined;
    if (flaw !== undefined) defects.push({ nodes: [from, to], flaw, isBlockedLink: !world.isOpen(from, to) });
  }
  return defects;
}

/** Leaves out a node of each defect, starting with the nodes that have the most, so that few are left out. */
function withoutDefects(group: readonly number[], defects: readonly Defect[]): readonly number[] {
  const counts = new Map<number, number>();
  for (const node of defects.flatMap(({ nodes }) => nodes)) counts.set(node, (counts.get(node) ?? 0) + 1);

  const blamed = new Set(defects.flatMap(({ nodes }) => (nodes.length === 1 ? nodes : [])));
  const worstOf = ({ nodes }: Defect): number => nodes.reduce((a, b) => (counts.get(b)! >= counts.get(a)! ? b : a));
  for (const defect of defects.toSorted((a, b) => counts.get(worstOf(b))! - counts.get(worstOf(a))!)) {
    if (!defect.nodes.some((node) => blamed.has(node))) blamed.add(worstOf(defect));
  }
  return group.filter((node) => !blamed.has(node));
}

function missingText(world: World, members: readonly number[], available: readonly number[]): string {
  const present = new Set(available);
  const missing = members.flatMap((node) => (present.has(node) ? [] : world.nameOf(node)));
  return missing.length === 0 ? "in the nodes' current state" : `without ${namesText(missing)}`;
}
