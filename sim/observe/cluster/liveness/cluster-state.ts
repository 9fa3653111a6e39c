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
import { listOf } from "../../../explain/index.ts";
import type { LiveMembers } from "../../../protocol.ts";
import type { Applicability } from "../../../scenario/outcome/expectations.ts";
import type { World } from "../../../world/world.ts";
import { membershipOf } from "./members.ts";
import { isOpen, isOverloaded, linkFlaw, nodeFlaw } from "./soundness.ts";
import { toleranceOf, toleratesBrokenLinks } from "../../../scenario/contract/sufficiency.ts";
import { Sufficiency } from "./sufficiency.ts";

const MAX_NAMED_NODES = 5;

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

export function clusterStateOf(world: World, query: StateQuery): ClusterState {
  const membership = membershipOf(world, query.hadCommand);
  const { members } = membership;
  const sufficiency = new Sufficiency(world, query.guarantee, membership);

  const groups = connectedGroups(world, members);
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
      if (isEnough !== true || !mayIgnore || hasNothingToCompare) {
        return { type: "excused", kind: "degraded", because: defects[0]!.flaw };
      }
    }

    const busy = soundNodes.find((node) => isOverloaded(world, node, query.limitNs));
    if (busy !== undefined) {
      return { type: "excused", kind: "degraded", because: `${world.nameOf(busy)} is overloaded` };
    }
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
    const unreachable = [...state.core].filter(
      (node) => linkFlaw(world, client, node, limitNs) ?? linkFlaw(world, node, client, limitNs),
    );
    return unreachable.length <= state.toleratedUnreachable && unreachable.length < state.core.size;
  }
  return new Set(world.clients.map(({ index }) => index).filter(isServed));
}

/** The running members, in groups between which no message can pass. The largest comes first. */
function connectedGroups(world: World, members: readonly number[]): number[][] {
  const ungrouped = new Set(members.filter((node) => world.node(node).isRunning));
  const groups: number[][] = [];
  for (const first of ungrouped) {
    const group = [first];
    ungrouped.delete(first);
    // The loop also visits the nodes that it adds.
    for (const node of group) {
      for (const other of ungrouped) {
        if (!isOpen(world, node, other) && !isOpen(world, other, node)) continue;
        ungrouped.delete(other);
        group.push(other);
      }
    }
    groups.push(group);
  }
  return groups.sort((a, b) => b.length - a.length);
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
    if (flaw !== undefined) defects.push({ nodes: [from, to], flaw, isBlockedLink: !isOpen(world, from, to) });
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
  if (missing.length === 0) return "in the nodes' current state";

  const named = missing.slice(0, MAX_NAMED_NODES);
  if (missing.length > MAX_NAMED_NODES) named.push(`${missing.length - MAX_NAMED_NODES} more`);
  return `without ${listOf(named)}`;
}
