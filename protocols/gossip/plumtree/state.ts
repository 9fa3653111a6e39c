/** The state, messages and rules of HyParView and Plumtree. */
import { SortedMap, type Ctx, type NodeId } from "../../../sim/protocol.ts";
import type { Item, ItemRules, Items, Knowledge } from "../items.ts";
import type { Options } from "./options.ts";

export interface State extends Knowledge {
  /** The active view: the node's neighbours. Links are symmetric, except while one is being added or removed. */
  active: readonly NodeId[];
  passive: readonly NodeId[];
  /** For each neighbour, the number of periods since its last heartbeat. */
  silence: Record<NodeId, number>;
  /** The lazy neighbours, which receive only announcements. The others are eager, and form the tree. */
  lazy: Record<NodeId, true>;
  /** For each key, the neighbours that have announced a write which has not arrived yet. */
  announced: Record<string, readonly NodeId[]>;
  /** The node to which a Neighbour request is outstanding. */
  asked: NodeId | null;
}

export const boot = (): State => ({
  items: SortedMap.of(),
  checksum: 0,
  received: undefined,
  active: [],
  passive: [],
  silence: {},
  lazy: {},
  announced: {},
  asked: null,
});

export type Message =
  // HyParView
  | { readonly type: "Join" }
  | { readonly type: "ForwardJoin"; readonly node: NodeId; readonly left: number }
  /** A request to become a neighbour. It is `urgent`, and cannot be declined, if the sender has no other. */
  | { readonly type: "Neighbour"; readonly urgent: boolean }
  | { readonly type: "Accept" }
  | { readonly type: "Decline" }
  | { readonly type: "Disconnect" }
  | { readonly type: "Greeting" }
  | { readonly type: "Shuffle"; readonly origin: NodeId; readonly nodes: readonly NodeId[]; readonly left: number }
  | { readonly type: "ShuffleReply"; readonly nodes: readonly NodeId[] }
  // Plumtree
  | { readonly type: "Gossip"; readonly key: string; readonly item: Item }
  | { readonly type: "IHave"; readonly key: string; readonly stamp: number; readonly node: NodeId }
  | { readonly type: "Graft"; readonly key: string }
  | { readonly type: "Prune" }
  // Anti-entropy
  | { readonly type: "Compare"; readonly checksum: number }
  | { readonly type: "Everything"; readonly items: Items; readonly checksum: number; readonly wantsYours: boolean };

export type MessageOf<Type extends Message["type"]> = Extract<Message, { readonly type: Type }>;

/** The rules that mutants replace. */
export interface Rules extends ItemRules {
  /** Notifies a node that it has been added to the active view. */
  welcome(node: NodeId, ctx: TreeCtx): void;
  /** The neighbours that receive an IHave for each new write. */
  toAnnounceTo(state: State): readonly NodeId[];
  /** Restarts the timer for a missing write, in case the Graft or its response is lost. */
  askAgain(key: string, ctx: TreeCtx): void;
  /** Whether a neighbour counts as failed after this many periods without a heartbeat. */
  hasFailed(silence: number): boolean;
}

export type Timer = "join" | "greet" | "shuffle" | "missing" | "compare";
export type TreeCtx = Ctx<Message, Timer, Options, Rules>;
