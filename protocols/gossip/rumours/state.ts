/** The state, messages and rules of rumour mongering and anti-entropy. */
import { SortedMap, type Ctx, type NodeId } from "../../../sim/protocol.ts";
import type { Item, ItemRules, Items, Knowledge } from "../items.ts";
import type { Options, Way } from "./options.ts";

/** A write that a node is still spreading. Demers et al. call such a node infective. */
export interface Rumour {
  /** The number of redundant cycles so far. */
  readonly count: number;
  /** The outcome in this cycle: not sent (`nobody`), redundant (`in vain`), or new to some recipient (`news`). */
  readonly told: "nobody" | "in vain" | "news";
}

export interface State extends Knowledge {
  rumours: SortedMap<string, Rumour>;
  /** The keys for which the node has received a new write in the current cycle. */
  fresh: Record<string, true>;
  /** Peers that joined after the start. */
  joined: readonly NodeId[];
}

export const boot = (): State => ({
  items: SortedMap.of(),
  checksum: 0,
  received: undefined,
  rumours: SortedMap.of(),
  fresh: {},
  joined: [],
});

export type Message =
  | { readonly type: "Rumours"; readonly items: Readonly<Record<string, Item>> }
  | { readonly type: "Ask" }
  /** The keys of the received rumours, split into those that were new and those that were already known. */
  | { readonly type: "Feedback"; readonly news: readonly string[]; readonly known: readonly string[] }
  /** Starts anti-entropy with the sender's checksum. */
  | { readonly type: "Compare"; readonly checksum: number; readonly way: Way }
  | { readonly type: "Differ" }
  | { readonly type: "Everything"; readonly items: Items; readonly checksum: number; readonly wantsYours: boolean };

export type MessageOf<Type extends Message["type"]> = Extract<Message, { readonly type: Type }>;

/** The rules that mutants replace. */
export interface Rules extends ItemRules {
  /** The peer to contact. Called for each rumour and each round of anti-entropy. */
  partner(state: State, ctx: RumourCtx): NodeId;
  /** Whether the node reports a rumour as new in its feedback. */
  isNews(state: State, key: string, item: Item, ctx: RumourCtx): boolean;
  /** A rumour's state after a cycle, or undefined if the node stops spreading it. */
  review(rumour: Rumour, ctx: RumourCtx): Rumour | undefined;
}

export type Timer = "cycle" | "compare";
export type RumourCtx = Ctx<Message, Timer, Options, Rules>;
