/**
 * Decides which fault an event detects, for the time to detection. An event counts only for a fault that can have
 * caused it.
 *
 * Each fault that may yet be detected is a `Suspect`. For an event such as `election.started`, `causesOf` rates its
 * link to each suspect as direct, possible or unrelated, and returns the best. If the leader has crashed while a
 * follower is slow, the election is thus credited to the crash.
 */
import { faultRecord, hasEffect } from "../faults/kinds.ts";
import { partOf, withinPart } from "../record/leaders.ts";
import type { TraceEvent } from "../trace/event.ts";

/** Protocol events about which node leads and which nodes are there. */
const MEMBERSHIP_EVENT =
  /^((election|leader|primary|coordinator|view|member|peer|node|replica|failover)\.|(broker\.fenced|isr\.shrunk|replication\.degraded)$)/;
/** Those of them that report normal service, or a node's return. */
const HEALTHY_EVENT = /\.(read|timed-out|up|back|alive|joined|recovered|restored)$/;
/** Those that may be about the leader without naming it. */
const LEADERSHIP_EVENT = /^(election|leader|primary|coordinator|view|failover)\./;

/** How strongly an event is linked to a fault. */
const UNRELATED = 0;
const POSSIBLE = 1;
const DIRECT = 2;

/** A fault as a possible cause. */
export interface Suspect {
  readonly kind: string;
  /** The endpoints that it affects, by name and by number. */
  readonly names: readonly string[];
  readonly nodes: readonly number[];
  /** By part, "" being the protocol itself: whether it affected the leader. Parts that had none are missing. */
  readonly hitLeader: ReadonlyMap<string, boolean>;
  /** Some faults have no effect until they meet a disk write or a message. This is set until then. */
  awaits: "disk" | "message" | undefined;
  hasEnded: boolean;
  /** The nodes that have received a message from its nodes since it ended. */
  reassured: readonly number[];
}

/** `leaders`: by part, the leader when the fault begins. */
export function suspectOf(
  kind: string,
  names: readonly string[],
  nodes: readonly number[],
  leaders: ReadonlyMap<string, number>,
): Suspect {
  const hitLeader = new Map<string, boolean>();
  for (const [part, leader] of leaders) hitLeader.set(part, nodes.includes(leader));

  const needs = faultRecord(kind)?.needs;
  const awaits = needs === "disk" || needs === "message" ? needs : undefined;
  return { kind, names, nodes, hitLeader, awaits, hasEnded: false, reassured: [] };
}

/** Updates a suspect after a disk write, or a message that is sent, delivered or dropped. */
export function observe(suspect: Suspect, { kind, node, peer }: TraceEvent): void {
  const { nodes, awaits, hasEnded } = suspect;
  if (hasEnded) {
    const isFromAffectedNode = kind === "deliver" && nodes.includes(peer);
    if (isFromAffectedNode && !suspect.reassured.includes(node)) suspect.reassured = [...suspect.reassured, node];
    return;
  }

  const isDiskEvent = kind === "persist" || kind === "write" || kind === "synced";
  if (awaits !== (isDiskEvent ? "disk" : "message")) return;
  const meetsFault = nodes.length === 0 || nodes.includes(node) || nodes.includes(peer);
  if (meetsFault) suspect.awaits = undefined;
}

/** Whether an event is of a kind by which a cluster can detect a fault. */
export function isDetection({ kind, name }: TraceEvent): boolean {
  if (kind === "emit") return MEMBERSHIP_EVENT.test(withinPart(name)) && !HEALTHY_EVENT.test(name);
  return kind === "diskError" || kind === "recover" || kind === "disconnect";
}

/** Whether it stops or partitions nodes. Other faults only degrade them. */
export const isTotal = ({ kind }: Suspect): boolean => hasEffect(kind, "shutdown", "freeze", "partition");

/** The faults that explain an event best. Empty if all are unrelated. */
export function causesOf<T extends Suspect>(event: TraceEvent, suspects: readonly T[]): T[] {
  const scores = suspects.map((suspect) => scoreOf(event, suspect));
  const bestScore = Math.max(0, ...scores);
  if (bestScore === 0) return [];
  return suspects.filter((_, position) => scores[position] === bestScore);
}

/** The stronger link wins. Between equal links, a total fault wins. */
function scoreOf(event: TraceEvent, suspect: Suspect): number {
  const link = linkBetween(event, suspect);
  if (link === UNRELATED) return 0;
  return 2 * link + (isTotal(suspect) ? 1 : 0);
}

function linkBetween(event: TraceEvent, suspect: Suspect): number {
  const { node, peer, name, kind } = event;
  const { nodes } = suspect;
  if (kind === "recover") {
    const isDiskFaultHere = nodes.includes(node) && faultRecord(suspect.kind)?.needs === "disk";
    return isDiskFaultHere ? DIRECT : UNRELATED;
  }
  if (suspect.awaits !== undefined) return UNRELATED;

  // The first election happens anyway.
  const hadLeader = suspect.hitLeader.has(partOf(name));
  if (!hadLeader && withinPart(name).startsWith("election.")) return UNRELATED;

  const isAboutLeader = kind === "emit" && LEADERSHIP_EVENT.test(withinPart(name));
  const isAboutAffectedLeader = isAboutLeader && suspect.hitLeader.get(partOf(name)) === true;
  if (suspect.hasEnded && !canStillNotice(node, suspect, isAboutAffectedLeader)) return UNRELATED;

  if (mentionsAny(event, suspect.names) || isAboutAffectedLeader) return DIRECT;
  if (kind === "disconnect" && nodes.includes(peer)) return DIRECT;

  if (nodes.length === 0 || nodes.includes(node)) return POSSIBLE;
  // A leader steps down when it has lost several followers.
  if (name.endsWith(".stepped-down") && nodes.length > 1) return POSSIBLE;
  return isAboutLeader && !hadLeader ? POSSIBLE : UNRELATED;
}

/** Whether a node's event can still be a reaction to a fault that has ended. */
function canStillNotice(node: number, suspect: Suspect, isAboutAffectedLeader: boolean): boolean {
  // What the affected nodes do now shows their recovery.
  if (suspect.nodes.includes(node)) return false;

  // Another node can miss them until it hears from them. It can miss a leader that has restarted even after that.
  const missesRestartedLeader = isAboutAffectedLeader && hasEffect(suspect.kind, "shutdown");
  return missesRestartedLeader || !suspect.reassured.includes(node);
}

/** Whether a field of a protocol's event is one of these names, or a list that has one. */
function mentionsAny({ kind, data }: TraceEvent, names: readonly string[]): boolean {
  if (kind !== "emit" || typeof data !== "object" || data === null) return false;
  const values = Object.values(data).flat();
  return values.some((value) => names.includes(value as string));
}
