import type { NodeId, Reply, Request } from "../../protocol.ts";
import { outside } from "../../protocol/parts.ts";
import type { Body } from "../../runtime/body.ts";
import type { Origin } from "../../runtime/context.ts";
import type { HostEffect } from "../../runtime/host.ts";
import type { HandlerFailure } from "../../runtime/runtime.ts";
import type { Observable, State } from "../../runtime/snapshot.ts";
import { LEAVES } from "../../trace/event.ts";
import type { Disconnection } from "../network/connection.ts";
import { Diary, type DiaryWorld } from "./diary.ts";
import type { Flight } from "../network/message.ts";
import type { Loss } from "../disk/store.ts";
import type { World } from "../world.ts";

export type NodeWorld = DiaryWorld & Pick<World, "cause" | "events" | "isClient" | "nameOf" | "now" | "post" | "protocol" | "schedules" | "topology" | "watch">;

/** Stands for a fault among what keeps a node down: its own handler threw. */
export const HALTED = -1;
/** The same: it found its disk damaged, and will not start with it. */
export const DAMAGED = -2;
/** The same: it has not joined yet, or has left for good. */
const AWAY = -3;
/** The same: its process has exited, and waits for its restart. */
export const EXITED = -4;

/** Why and how a node stops. */
export interface Crash {
  readonly lose: Loss;
  /** -1 where no fault caused it. */
  readonly fault: number;
  readonly reason: string;
  readonly cause: number;
  /** The root of the streams that decide what a torn write keeps. */
  readonly stream?: string;
}

/**
 * One node as faults and selectors see it: whether it is up, and which faults keep it down or paused. A subclass runs its
 * protocol, in the simulator or in another process. A client that is a program is one as well: it has a client's number,
 * and each boot is a new session.
 */
export abstract class Node {
  readonly index: number;
  readonly id: NodeId;
  /** It is a twin or has one, so no check applies to it. */
  readonly isByzantine: boolean;
  /** Counts boots, from 1; 0 before the first. */
  incarnation = 0;
  protected readonly diary: Diary;
  readonly #world: NodeWorld;
  #isBooted = false;
  /** The faults that keep it down, and those that keep it paused. */
  #downBy: number[] = [];
  #pausedBy: number[] = [];

  constructor(world: NodeWorld, index: number) {
    this.#world = world;
    this.index = index;
    this.id = world.nameOf(index);
    this.isByzantine = world.topology.isTwinned(index);
    this.diary = new Diary(world, this);
  }

  /** What its own clock shows. */
  abstract get clockNow(): number;
  /** Its protocol's state as it is now, or as it was when the node went down. */
  protected abstract get observed(): Observable;
  /** Starts it. The subclass calls `onBooted` when it is up, which may be later. */
  abstract boot(cause: number, fault: number): void;
  /** Stops it. The subclass calls `onCrashed` when it is down, which may be later. */
  protected abstract crash(crash: Crash): void;
  protected abstract pause(): void;
  protected abstract resume(): void;
  /** A message has come: it is handled when the node has come to it. */
  abstract deliver(flight: Flight): void;
  /** A connection of its broke: it hears of it when it has come to it. */
  abstract onDisconnect(news: Disconnection): void;
  /** The run is over. */
  abstract seal(): void;

  /** Whether it belongs to the cluster's machines now: it has joined, and has not left. */
  get isThere(): boolean {
    return !this.#downBy.includes(AWAY);
  }

  get hasBeenThere(): boolean {
    return this.incarnation > 0 || this.isThere;
  }

  /** True from its boot to its crash; a paused node is up. */
  get isUp(): boolean {
    return this.#isBooted;
  }

  /** True while it is down because its own handler threw. */
  get isHalted(): boolean {
    return this.#downBy.includes(HALTED);
  }

  get isPaused(): boolean {
    return this.#pausedBy.length > 0;
  }

  get isRunning(): boolean {
    return this.#isBooted && this.#pausedBy.length === 0;
  }

  /** Its role and term as it shows them now, or those of a part of its protocol; nothing while it is down. */
  standing(part?: string): { readonly role: unknown; readonly term: number } {
    const { events, now, watch } = this.#world;
    const shown = this.#isBooted ? watch.look(this, Math.max(0, events - 1), now) : undefined;
    const { partitions, parts = {} } = this.#world.protocol;
    if (part !== undefined && partitions !== undefined && !Object.hasOwn(parts, part))
      return (shown && partitions.standing(shown, part)) ?? { role: undefined, term: 0 };
    const of = (field: string): unknown => shown?.[part === undefined ? field : outside(part, field)];
    const term = of("term");
    return { role: of("role"), term: typeof term === "number" ? term : 0 };
  }

  show(): State {
    return this.observed.show();
  }

  /** What runs there; undefined while the node is down. */
  get acting(): Observable | undefined {
    return this.#isBooted ? this.observed : undefined;
  }

  // Starting and stopping

  /** The event of its boot. */
  protected onBooted(cause: number, fault: number): number {
    this.incarnation += 1;
    this.#isBooted = true;
    return this.diary.struck("boot", cause, fault);
  }

  /** The event of its crash. */
  protected onCrashed({ lose, fault, reason, cause }: Crash): number {
    this.#isBooted = false;
    const event = this.diary.crashed(this.#world.isClient(this.index) ? "" : lose, fault, reason, cause);
    this.#world.watch.onDown(this, event, this.#world.now);
    return event;
  }

  protected keepDown(fault: number): void {
    if (!this.#downBy.includes(fault)) this.#downBy.push(fault);
  }

  /** A handler that throws is a crash of its node, and a violation of its protocol. `crash` returns the crash's event. */
  protected halt({ reason, message, place }: Pick<HandlerFailure, "reason" | "message"> & Partial<HandlerFailure>,
    cause: number, crash: (crash: Crash) => number): void {
    this.keepDown(HALTED);
    const event = crash({ lose: "unsynced", fault: -1, reason, cause });
    this.#world.watch.onThrow(this, message, event, this.#world.now, place);
  }

  /** Keeps the node down for a fault, crashing it if it is up; says whether it was. `stream`: where its draws are rooted. */
  holdDown(fault: number, lose: Loss, stream: string): boolean {
    this.keepDown(fault);
    if (!this.#isBooted) return false;
    this.crash({ lose, fault, reason: "", cause: this.#world.cause, stream });
    return true;
  }

  /** The fault keeps it down no longer; it starts when no other does, and it is not paused. */
  releaseDown(fault: number): void {
    if (!this.#downBy.includes(fault)) return;
    this.#downBy = this.#downBy.filter((holder) => holder !== fault);
    this.#startIfFree(fault);
  }

  /** No fault keeps it down any more; it does not start by that. */
  forgetDown(): void {
    this.#downBy = this.#downBy.filter((holder) => holder === AWAY);
  }

  /** It is not there from the start. */
  keepAway(): void {
    this.#downBy.push(AWAY);
  }

  join(fault: number): void {
    this.#downBy = this.#downBy.filter((holder) => holder !== AWAY);
    this.#startIfFree(fault);
  }

  /** The network has dropped a message that it sent. */
  onLost(_flight: Flight): void {}

  /** It is about to be stopped on purpose. A client program may say goodbye. */
  shutDown(): void {}

  /** It stops for good. */
  leave(fault: number): void {
    this.shutDown();
    this.#downBy.push(AWAY);
    if (this.#isBooted) this.crash({ lose: "nothing", fault, reason: LEAVES, cause: this.#world.cause });
  }

  holdPaused(fault: number): boolean {
    const wasRunning = this.isRunning;
    if (!this.#pausedBy.includes(fault)) this.#pausedBy.push(fault);
    if (!wasRunning) return false;
    this.diary.struck("pause", this.#world.cause, fault);
    this.pause();
    return true;
  }

  releasePaused(fault: number): void {
    if (!this.#pausedBy.includes(fault)) return;
    this.#pausedBy = this.#pausedBy.filter((holder) => holder !== fault);
    if (this.#pausedBy.length > 0) return;
    if (this.#isBooted) this.diary.struck("resume", this.#world.cause, fault);
    this.resume();
    if (!this.#isBooted) this.#startIfFree(fault);
  }

  /** Whether it is down although no fault keeps it down or paused. */
  protected get mayStart(): boolean {
    return !this.#isBooted && this.#downBy.length === 0 && this.#pausedBy.length === 0;
  }

  #startIfFree(fault: number): void {
    if (this.mayStart) this.boot(this.#world.cause, fault === EXITED ? -1 : fault);
  }

  // What happens to it

  /** False where a message is for an earlier session of this client. */
  hears({ body }: Flight): boolean {
    return body.type !== "message" || body.session === undefined || !this.#world.isClient(this.index) || body.session === this.incarnation;
  }

  /** Called while it is down. True if its machine is still up, and has answered the message. */
  refuses(_flight: Flight, _isDropped?: boolean): boolean {
    return false;
  }

  /** A connection of its is made anew; its kernel does that, whatever the process is at. */
  onConnect(peer: number, cause: number): void {
    this.diary.connected(peer, cause);
  }

  // What it does

  send(to: number, name: string, body: Body, cause: number, operation: number, attempt: number): number {
    return this.#world.post.send(this, to, name, body, cause, operation, attempt);
  }

  onReplied(request: Request, reply: Reply, event: number): void {
    this.#world.watch.onReply(this, request, reply, event, this.#world.now);
  }

  /** Records an effect that is meant for observers. */
  protected report(effect: Extract<HostEffect, { readonly type: "emit" | "sometimes" | "log" }>, origin: Origin): void {
    if (effect.type === "emit") this.#emit(effect, this.diary.emitted(effect, origin));
    else if (effect.type === "sometimes") this.diary.reached(effect.name, origin.event);
    else this.diary.log(effect, origin.event);
  }

  #emit({ event: name, fields }: Extract<HostEffect, { readonly type: "emit" }>, event: number): void {
    this.#world.schedules.onEmit(name, event, this.index);
    this.#world.watch.onEmit(this, name, fields, event, this.#world.now);
  }

  /** For the same node in a copy of the world. */
  protected continueFrom(original: Node): void {
    this.incarnation = original.incarnation;
    this.#isBooted = original.#isBooted;
    this.#downBy = original.#downBy.slice();
    this.#pausedBy = original.#pausedBy.slice();
  }
}
