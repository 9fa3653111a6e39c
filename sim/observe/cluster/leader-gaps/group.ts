/**
 * Finds the leader gaps of one group: the protocol itself (part ""), or one of its parts. A gap is a period in which no
 * leader can reach a quorum. It is divided into phases by cause, such as "no quorum", "no candidate yet" and "elections".
 *
 * watch.ts calls `review` whenever leadership may have changed. Each call reads the nodes' roles, and opens, continues
 * or closes a gap.
 */
import type { GapCause, LeaderGap } from "../../../metrics/leader-gap.ts";
import { floorsFor } from "../../../metrics/outages/outage.ts";
import type { World } from "../../../world/world.ts";
import { noLeaderReason } from "../../clients/obstacles.ts";
import { Electorate } from "./electorate.ts";
import { Phases } from "./phases.ts";

/** The timer that started the chain of events which led to an event, such as n2's election timeout. */
export interface TimerOrigin {
  readonly node: string;
  readonly timer: string;
}

/** `lost` says what happened to the previous leader. */
type OpenGap = Pick<LeaderGap, "event" | "fromNs" | "lost"> & { readonly phases: Phases };

const ELECTION_ROLES = ["follower", "candidate"];

export class Group {
  /** The gaps that have ended and are worth reporting. */
  readonly gaps: LeaderGap[] = [];
  openGap: OpenGap | undefined;
  /** Whether the protocol emits `election.started` for this group. */
  reportsElections: boolean;
  readonly #world: World;
  readonly #part: string;
  /** During a gap, the previous leader. */
  #leader: string | undefined;
  /** By node, at the last review. */
  #roles: ReadonlyMap<string, string> = new Map();
  /** Without roles, nothing shows which node leads. */
  #showsRoles = false;
  /** Roles alone do not show that a leader needs votes: a lock or an operator may appoint it. */
  #needsVotes: boolean;

  constructor(world: World, part: string) {
    const { events = {}, quorums } = part === "" ? world.protocol : world.protocol.parts![part]!;
    this.#world = world;
    this.#part = part;
    this.reportsElections = Object.hasOwn(events, "election.started");
    this.#needsVotes = quorums !== undefined;
  }

  review(event: number, nowNs: number, origin?: TimerOrigin): void {
    const electorate = new Electorate(this.#world, this.#part);
    const { roles, leaders } = electorate;
    const candidates = [...roles.keys()].filter((node) => roles.get(node) === "candidate");
    this.#roles = roles;
    this.#showsRoles ||= leaders.length > 0 || [...roles.values()].some((role) => ELECTION_ROLES.includes(role));
    this.#needsVotes ||= this.reportsElections || candidates.length > 0;

    const canLead = (node: string): boolean => !this.#needsVotes || electorate.shortfallOf(node) === undefined;
    const newLeader = leaders.find((node) => node !== this.#leader && canLead(node));
    const leader = newLeader ?? leaders.find(canLead);

    // A protocol can say why it has no leader, with `live.noLeader`. If it needs no votes, only that hook opens a gap.
    const hasHook = this.#part === "" && this.#world.protocol.live?.noLeader !== undefined;
    const declaredReason = hasHook ? noLeaderReason(this.#world) : undefined;
    const goesByRoles = this.#needsVotes || !hasHook;
    const lacksLeader = leader === undefined && this.#showsRoles && goesByRoles;
    if (declaredReason === undefined && !lacksLeader) {
      if (this.openGap !== undefined || leaders.length === 1) this.#leader = leader;
      this.#closeGap(nowNs, true);
      return;
    }

    const lost = this.#leader !== undefined && goesByRoles && electorate.fateOf(this.#leader);
    this.openGap ??= { event, fromNs: nowNs, phases: new Phases(nowNs), ...(lost && { lost }) };
    const { phases } = this.openGap;
    phases.block(this.#obstacleToElection(declaredReason, electorate), nowNs);

    // Without election events, only their roles show which nodes stand for election.
    if (this.reportsElections) return;
    for (const node of candidates.filter(canLead)) {
      phases.stand(node, nowNs, origin?.node === node ? origin.timer : undefined);
    }
  }

  /** Call it at the end of the run. */
  finish(nowNs: number): void {
    this.#closeGap(nowNs, false);
  }

  hasQuorum(node: string): boolean {
    return new Electorate(this.#world, this.#part).shortfallOf(node) === undefined;
  }

  /** During a gap of a protocol that has no election events: whether the node's role changed since the last review. */
  hasNewRole(node: number): boolean {
    const isClient = node >= this.#world.nodes.length;
    if (this.openGap === undefined || this.reportsElections || isClient) return false;

    const { id, acting } = this.#world.node(node);
    try {
      return this.#roles.has(id) && Object(acting?.show()).role !== this.#roles.get(id);
    } catch {
      return false;
    }
  }

  #obstacleToElection(declaredReason: string | undefined, electorate: Electorate): GapCause | undefined {
    if (declaredReason !== undefined) return { type: "declared", text: declaredReason };
    return this.#needsVotes ? electorate.shortfall : undefined;
  }

  /** `isResolved` is false if the run ended during the gap. */
  #closeGap(nowNs: number, isResolved: boolean): void {
    if (this.openGap === undefined) return;
    const { event, fromNs, lost } = this.openGap;
    const phases = this.openGap.phases.finish(nowNs, isResolved);
    this.openGap = undefined;

    const shortestOutageNs = floorsFor(this.#world.config.workload.timeout).totalNs;
    if (nowNs - fromNs < shortestOutageNs) return;

    // Every run starts with an election, which needs no explanation if it succeeds at once.
    const isRoutineStart = lost === undefined && isResolved && phases.every(({ cause }) => isRoutine(cause));
    if (isRoutineStart) return;

    const successor = isResolved ? this.#leader : undefined;
    this.gaps.push({
      part: this.#part,
      event,
      fromNs,
      untilNs: nowNs,
      isOpen: !isResolved,
      phases,
      ...(lost && { lost }),
      ...(successor !== undefined && { successor }),
    });
  }
}

/** Waiting for a candidate, or elections without a split vote. */
function isRoutine(cause: GapCause): boolean {
  return cause.type === "noCandidate" || (cause.type === "elections" && cause.splitTerms === 0);
}
