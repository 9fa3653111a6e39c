/** The mechanism of a step or an operation: the messages, syncs and timer that led to it. Times are nanoseconds. */
import type { Cause, MessageFate, SlowHop } from "../../../record/causes.ts";
import type { Spread, SpreadQuery } from "../../spread/model.ts";
import type { FigureOperation, Period } from "../model.ts";

/** Up to this many missing messages are drawn in full, with the messages and timers that led to them. */
export const FEW_MISSING = 8;

export interface CausalMessage extends Period {
  /**
   * - `path`: it is in the chain of causes.
   * - `round`: it is another attempt, another part of a broadcast, or a reply to one.
   * - `heard`: it set the timer that fired.
   * - `missing`: it was dropped, or came too late.
   */
  readonly role: "path" | "round" | "heard" | "missing";
  readonly name: string;
  readonly from: string;
  readonly to: string;
  /** The events of its send, and of its delivery or drop. Both are the send if it is still in flight. */
  readonly events: readonly [send: number, end: number];
  readonly fate: "delivered" | "dropped" | "inFlight";
  /** Why it had not arrived when the wait ended. */
  readonly absence: MessageFate | undefined;
  /** Set if it is one of an operation's longest hops. */
  readonly slow: SlowHop | undefined;
  /** The send of the request that it answers. */
  readonly replyTo: number | undefined;
  /** Whether it grants or denies that request, if the protocol declares that. */
  readonly grants: boolean | undefined;
}

export interface NodeWait extends Period {
  readonly node: string;
  readonly event: number;
}

/** `isAwaited`: it is on the path, or it had not ended when the wait did. */
export type SyncWait = NodeWait & { readonly isAwaited: boolean };

/** The wait for a timer. It starts when the timer was set if that wait matters, and otherwise when it fired. */
export type TimerWait = NodeWait & { readonly name: string };

export type CausalOperation = Pick<
  FigureOperation,
  "id" | "endEvent" | "client" | "text" | "key" | "sentNs" | "endNs" | "stale" | "fate" | "error"
>;

export interface MechanismQuery {
  readonly event: number;
  /** For a step that sums up a period: the event of the one operation or election that is drawn. */
  readonly example?: number;
  /** The operation to explain, followed by the write that it missed. Empty for an event at a node. */
  readonly operations: readonly CausalOperation[];
  /** The write whose spread is drawn instead, if it can be followed. */
  readonly follows?: SpreadQuery | undefined;
  /** Otherwise nothing is drawn. */
  readonly isOnlySpread?: boolean;
}

export interface Mechanism extends MechanismQuery {
  readonly timeNs: number;
  readonly spread?: Spread | undefined;
  /** The messages, in the order in which they were sent. */
  readonly messages: readonly CausalMessage[];
  readonly syncs: readonly SyncWait[];
  /** The timers. The one that ended the wait, or started the path, comes first. */
  readonly timers: readonly TimerWait[];
  /** The cause of the wait, or undefined if there was no wait. */
  readonly cause: Cause | undefined;
  /** For a split vote: the wait that started the election. */
  readonly earlier?: Cause;
  /** The event starts an election that no node wins, and the messages include its votes. */
  readonly isLostElection: boolean;
  /** The event is the end of an election, so the replies that grant something are votes. */
  readonly isWonElection?: boolean;
  /** The input whose handler caused the event, or denied a lost election's first vote. */
  readonly handler: number | undefined;
}
