/**
 * The guarantees of sessions: Terry et al., “Session guarantees for weakly consistent replicated data”, PDIS 1994. A client carries the stamps
 * of what it must not fall behind, and a node that has not heard of that points to who wrote it.
 */
import {
  givesGuarantees,
  type ClientSide,
  type Reply,
  type Request,
  type SessionGuarantees,
  type Value,
} from "../../sim/protocol.ts";
import type { Item, ItemCtx } from "./items.ts";
import { isNewer, type Stamps } from "./stamps.ts";

/** `must`: what its reads must find. `past`: what came before its next write. */
interface Token {
  readonly must: Stamps;
  readonly past: Stamps;
  /** What else it has read or written. With a slow clock, its next write would otherwise lose against that. */
  readonly seen?: Stamps;
}

const tokenOf = (token: Value | undefined): Token =>
  (token as unknown as Token | null | undefined) ?? { must: {}, past: {} };

function joined(a: Stamps = {}, b: Stamps = {}): Stamps {
  const both: Record<string, Stamps[string]> = { ...a };
  for (const [key, stamp] of Object.entries(b)) if (isNewer(stamp, both[key])) both[key] = stamp;
  return both;
}

/** Who has what a read must find and this node has not; undefined where that is nobody. */
export function whoKnows({ key, token }: Request, item: Item | undefined): Stamps[string] | undefined {
  const owed = tokenOf(token).must[key];
  return owed !== undefined && isNewer(owed, item) ? owed : undefined;
}

/** What a write of the session must be later than, whatever the node's clock says. */
export function latestOf({ key, token }: Request): number {
  const { must, past, seen = {} } = tokenOf(token);
  return Math.max(...[must, past, seen].map((stamps) => stamps[key]?.stamp ?? -1));
}

/** What goes along with a write, and obliges whoever reads it. */
export function pastOf({ token }: Request): Pick<Item, "past"> {
  const { past } = tokenOf(token);
  return Object.keys(past).length > 0 ? { past } : {};
}

/**
 * A client that has heard nothing asks again, and would have the same value written anew: who had seen it replaced would see it come back. So
 * only the first attempt counts, and the client may never know what became of its write.
 */
export const mayWrite = ({ attempt }: Request, ctx: ItemCtx): boolean => attempt === 1 || !givesGuarantees(ctx.options);

/** What the session learns from an answer. */
export function learned({ f, key }: Request, item: Item | undefined, ctx: ItemCtx): { readonly token?: Value } {
  if (item === undefined || !givesGuarantees(ctx.options)) return {};
  const { readYourWrites, monotonicReads, monotonicWrites, writesFollowReads } = ctx.options as SessionGuarantees;
  const own: Stamps = { [key]: { stamp: item.stamp, node: item.node } };
  const isRead = f === "read";
  const must = joined((isRead ? monotonicReads : readYourWrites) ? own : {}, isRead ? item.past : {});
  const past = (isRead ? writesFollowReads : monotonicWrites) ? joined(own, item.past) : {};
  const isCovered = isRead ? monotonicReads || writesFollowReads : readYourWrites || monotonicWrites;
  return { token: { must, past, ...(!isCovered && { seen: own }) } as unknown as Value };
}

export const client: ClientSide = {
  target: "any",
  onReply(token: Value, _: Request, { token: news }: Extract<Reply, { readonly token?: Value }>): Value {
    if (news === undefined) return token;
    const [before, now] = [tokenOf(token), tokenOf(news)];
    const seen = (before.seen ?? now.seen) && { seen: joined(before.seen, now.seen) };
    return { must: joined(before.must, now.must), past: joined(before.past, now.past), ...seen } as unknown as Value;
  },
};
