/** How one write spread: when each replica got it, from which message, and which messages with it were lost. */
import type { MessageFate } from "../../record/causes.ts";
import type { ConflictRule, UndoCause } from "../../record/copies/notes.ts";
import type { Holding } from "../../record/copies/store.ts";
import type { Period } from "../figure/model.ts";

/** Which write to follow. */
export type SpreadQuery =
  /** The one that this event acknowledges, or that its handler stores. `isOnlyConflict`: if it has the conflict's step. */
  | { readonly type: "write"; readonly event: number; readonly isOnlyConflict?: boolean }
  /** The one that a read missed. A sum does not show which, so `write` may be unknown. */
  | {
      readonly type: "read";
      /** The invocations. */
      readonly read: number;
      readonly write: number | undefined;
      /** The read's completion. */
      readonly event: number;
    }
  /** The last to arrive of those that the replicas lacked when a fault ended. */
  | {
      readonly type: "catchUp";
      readonly replicas: readonly string[];
      readonly sinceNs: number;
      readonly untilNs: number;
    }
  /** The first that a replica ends without, or else the one whose arrival made the replicas agree. */
  | { readonly type: "divergence"; readonly agreedNs?: number | undefined };

export type QueryOf<Type extends SpreadQuery["type"]> = Extract<SpreadQuery, { type: Type }>;

/** The conflict that gets a step. `write` is the invocation of the loser, or of one sibling. */
export interface RunConflict {
  readonly write: number;
  readonly areSiblings: boolean;
}

export interface SpreadWrite {
  /** The event that invoked it. */
  readonly id: number;
  readonly client: string;
  readonly name: string;
  readonly key: string;
  readonly data: unknown;
  /** Infinity if it was not acknowledged. */
  readonly ackNs: number;
}

export interface SpreadMessage extends Period {
  readonly name: string;
  /** With its fields. */
  readonly text: string;
  readonly from: string;
  readonly to: string;
  /** The events of its send, and of its delivery or drop. */
  readonly events: readonly [send: number, end: number];
  /** Set if it did not arrive in time. */
  readonly fate?: MessageFate | undefined;
  /** The `reason` of its drop. */
  readonly dropped?: string | undefined;
}

/** From this event on, a node has the write, a version that replaces it, or neither. */
export interface SpreadChange {
  readonly event: number;
  readonly timeNs: number;
  readonly holding: Holding;
  /** The peer's message whose handler made the change. */
  readonly message?: SpreadMessage | undefined;
  /** The one in which the write or the newer version had come. `message` may only have released it. */
  readonly source?: SpreadMessage | undefined;
  /** A client's request made the change. */
  readonly isByClient?: boolean;
}

/** A key's value on one node, from this time until the next one's. */
export interface LaneValue {
  readonly timeNs: number;
  /** Undefined while the node lacks the key. */
  readonly text: string | undefined;
}

export interface SpreadLane {
  readonly node: string;
  /** False for a node that only passed the write on. */
  readonly isReplica: boolean;
  /** The first is what it had when the write began. */
  readonly changes: readonly SpreadChange[];
  /** During the whole run. Empty unless the protocol's `replicated` has the key. */
  readonly values: readonly LaneValue[];
  readonly hints: readonly Period[];
  readonly downtimes: readonly Period[];
  /** What was sent to it in vain before it last got the write. */
  readonly lost: readonly SpreadMessage[];
  /** False if their contents do not show the write. Their senders had it or a newer version, and their type spread it. */
  readonly areCarriers: boolean;
  /** If they are carriers: the other lost messages that could have brought it, or a newer version. */
  readonly alsoLost: readonly SpreadMessage[];
  /** A message with the write that arrived before the node applied it. */
  readonly unapplied: SpreadMessage | undefined;
}

/** A node gets a write. It has no message if a client brought it. */
export interface NodeArrival {
  readonly node: string;
  readonly timeNs: number;
  /** The one on which the node applied it. */
  readonly message: SpreadMessage | undefined;
  /** The one in which it had come, if that is known. */
  readonly source: SpreadMessage | undefined;
}

export interface Defeat {
  readonly winner: SpreadWrite;
  /** Where and when the winner was first stored. */
  readonly node: string;
  readonly timeNs: number;
  /** Both are kept, and `winner` is only the other write. */
  readonly areSiblings: boolean;
  /** Undefined unless the protocol declares it. */
  readonly rule: ConflictRule | undefined;
  /** Why the earlier write won, if it did. */
  readonly cause: UndoCause | undefined;
  /** Without a rule: what the replicas stored of the loser and of the winner, which may show it. */
  readonly entries: readonly [loser: string, winner: string] | undefined;
  /** Where the winner undid the write, or where the siblings first met. */
  readonly meeting: NodeArrival | undefined;
  /** Where the winner was stored, in order of time. */
  readonly stores: readonly NodeArrival[];
  /** For each replica that never stored the loser: the first message with it that arrived. */
  readonly ignored: readonly SpreadMessage[];
}

/** Those that brought the winner to the other nodes. */
export const winnersMessages = ({ stores }: Defeat): SpreadMessage[] =>
  stores.slice(1).flatMap(({ source }) => source ?? []);

export const defeatMessages = (defeat: Defeat): SpreadMessage[] => [...winnersMessages(defeat), ...defeat.ignored];

/** How a stale read got its result. */
export interface ReadCourse {
  readonly responder: string;
  readonly repliedNs: number;
  /** What the responder had received from the nodes that it asked. */
  readonly responses: readonly SpreadMessage[];
  /** The replicas that then had the write, or a newer version. */
  readonly holders: readonly string[];
  /** The subject had a version that beats the write, and does not include it. No single write is known to have won. */
  readonly isWriteReplaced?: boolean;
}

/** How the writes arrived that replicas lacked when a fault ended. */
export interface CatchUpCourse {
  /** The subject's arrivals of other writes before the followed one, in order of time. */
  readonly earlier: readonly NodeArrival[];
  /** Its last arrival, if that is a later one, of a write that no fault held back. */
  readonly later: (NodeArrival & { readonly write: SpreadWrite }) | undefined;
  /** The last arrival at each other replica of the query. */
  readonly others: readonly NodeArrival[];
}

export interface Spread extends Period {
  readonly query: SpreadQuery;
  readonly write: SpreadWrite;
  /** In order of arrival. */
  readonly lanes: readonly SpreadLane[];
  /** The replica that the query names, or else one that ends without the write, or else the last to get it. */
  readonly subject: string;
  /** If the subject ends without it: how many later writes it lacks too, and whether those are all. */
  readonly later: { readonly count: number; readonly isAll: boolean; readonly hasOtherKeys: boolean } | undefined;
  /** In that case: the later messages of the same type that arrived before the unapplied one, or else the lost one. */
  readonly overtaking: readonly SpreadMessage[];
  readonly defeat: Defeat | undefined;
  readonly read: ReadCourse | undefined;
  readonly catchUp?: CatchUpCourse;
}

/** The change with which a node last went from lacking the write to having it, or a newer version. */
export const arrivalOf = ({ changes }: Pick<SpreadLane, "changes">): SpreadChange | undefined =>
  changes.findLast(({ holding }, at) => holding !== "none" && changes[at - 1]?.holding === "none");

export const endsWithout = ({ changes }: Pick<SpreadLane, "changes">): boolean => changes.at(-1)!.holding === "none";

/** Whether the node then has the write, or a newer version. */
export const coversAt = ({ changes }: SpreadLane, atNs: number): boolean =>
  (changes.findLast(({ timeNs }) => timeNs <= atNs)?.holding ?? "none") !== "none";

/** A later write may take the place of a register's write, but not that of a set's or a counter's update. */
export const isOverwritable = ({ name }: Pick<SpreadWrite, "name">): boolean => name === "write" || name === "replace";

export const valueAt = ({ values }: Pick<SpreadLane, "values">, atNs: number): string | undefined =>
  values.findLast(({ timeNs }) => timeNs <= atNs)?.text;

export const firstCopyOf = ({ changes }: Pick<SpreadLane, "changes">): SpreadChange | undefined =>
  changes.find(({ holding }) => holding === "own");

/** The last change with which a node lost the write. */
export const erasureOf = ({ changes }: SpreadLane): SpreadChange | undefined =>
  changes.findLast(({ holding }, at) => holding === "none" && at > 0);

interface Judged {
  readonly name: string;
  readonly symptom?: string | undefined;
  readonly atNs?: number | undefined;
}

/** The query for a `converged` that is violated, whether or not the scenario expects that. */
export function divergenceQuery(expectations: readonly Judged[]): SpreadQuery | undefined {
  const { symptom, atNs } = expectations.find(({ name }) => name === "converged") ?? {};
  if (symptom === "late") return { type: "divergence", agreedNs: atNs };
  return symptom === "diverged" ? { type: "divergence" } : undefined;
}
