/**
 * Session guarantees: Terry et al., “Session guarantees for weakly consistent replicated data”, PDIS 1994. A client
 * sends, for each key, the timestamp of the oldest write that it may read. A node that is behind redirects the client
 * to the node that accepted that write.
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

/**
 * A session token. `must` holds the writes that its reads must reflect, and `past` the dependencies of its next write.
 */
interface Token {
  readonly must: Stamps;
  readonly past: Stamps;
  /**
   * The session's other reads and writes. Without them, its next write could lose to one on a node with a slow clock.
   */
  readonly seen?: Stamps;
}

const tokenOf = (token: Value | undefined): Token =>
  (token as unknown as Token | null | undefined) ?? { must: {}, past: {} };

function mergeStamps(a: Stamps = {}, b: Stamps = {}): Stamps {
  const merged: Record<string, Stamps[string]> = { ...a };
  for (const [key, stamp] of Object.entries(b)) if (isNewer(stamp, merged[key])) merged[key] = stamp;
  return merged;
}

/** The write that this read must reflect but the node lacks, if there is one. */
export function missingWrite({ key, token }: Request, item: Item | undefined): Stamps[string] | undefined {
  const required = tokenOf(token).must[key];
  return required !== undefined && isNewer(required, item) ? required : undefined;
}

/**
 * The highest timestamp that the session has seen for the key. Its next write must exceed it, whatever the clock says.
 */
export function sessionTimestamp({ key, token }: Request): number {
  const { must, past, seen = {} } = tokenOf(token);
  return Math.max(...[must, past, seen].map((stamps) => stamps[key]?.stamp ?? -1));
}

/** The dependencies to store with a write. A session that reads the write must then see them too. */
export function pastOf({ token }: Request): Pick<Item, "past"> {
  const { past } = tokenOf(token);
  return Object.keys(past).length > 0 ? { past } : {};
}

/**
 * With session guarantees, only the first attempt of a write is applied. A retry would get a new timestamp, and could
 * bring back a value that other clients have seen overwritten. The client may therefore never learn the outcome.
 */
export const mayWrite = ({ attempt }: Request, ctx: ItemCtx): boolean => attempt === 1 || !givesGuarantees(ctx.options);

/**
 * The token for a reply, which the client merges into its session. With read-your-writes, for example, a write to k1
 * puts its timestamp into `must.k1`, so that later reads must reflect it.
 */
export function replyToken({ f, key }: Request, item: Item | undefined, ctx: ItemCtx): { readonly token?: Value } {
  if (item === undefined || !givesGuarantees(ctx.options)) return {};
  const { readYourWrites, monotonicReads, monotonicWrites, writesFollowReads } = ctx.options as SessionGuarantees;

  const itemStamps: Stamps = { [key]: { stamp: item.stamp, node: item.node } };
  const isRead = f === "read";
  const must = mergeStamps((isRead ? monotonicReads : readYourWrites) ? itemStamps : {}, isRead ? item.past : {});
  const past = (isRead ? writesFollowReads : monotonicWrites) ? mergeStamps(itemStamps, item.past) : {};
  const isCovered = isRead ? monotonicReads || writesFollowReads : readYourWrites || monotonicWrites;
  return { token: { must, past, ...(!isCovered && { seen: itemStamps }) } as unknown as Value };
}

export const client: ClientSide = {
  target: "any",
  onReply(token: Value, _: Request, { token: received }: Extract<Reply, { readonly token?: Value }>): Value {
    if (received === undefined) return token;
    const before = tokenOf(token);
    const incoming = tokenOf(received);
    const seen = (before.seen ?? incoming.seen) && { seen: mergeStamps(before.seen, incoming.seen) };
    return {
      must: mergeStamps(before.must, incoming.must),
      past: mergeStamps(before.past, incoming.past),
      ...seen,
    } as unknown as Value;
  },
};
