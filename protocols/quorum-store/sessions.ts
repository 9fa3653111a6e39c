/**
 * The four session guarantees of Terry et al., “Session guarantees for weakly consistent replicated data”, PDIS 1994.
 *
 * The client carries a token with two maps from key to version:
 *
 * - `must`: the oldest version that it may read. A coordinator keeps reading until it finds one that recent. The
 *   session's writes go here for read-your-writes, and its reads for monotonic reads.
 * - `past`: the dependencies of its next write. Its writes go here for monotonic writes, and its reads for
 *   writes-follow-reads. A write stores them, and they enter the `must` of every session that reads it.
 */
import { givesGuarantees, type Reply, type Request, type Value } from "../../sim/protocol.ts";
import type { Item, OkReply, PendingRead, StoreCtx } from "./state.ts";

/** The value is part of a version, because it breaks ties between equal timestamps. */
export type Version = Pick<Item, "stamp" | "value">;
export type Versions = { readonly [key: string]: Version };

/** On equal timestamps a tombstone wins, and otherwise the greater value, so the order of arrival does not matter. */
export function isLater(a: Version, b: Version): boolean {
  if (a.stamp !== b.stamp) return a.stamp > b.stamp;
  if (a.value === null || b.value === null) return b.value !== null;
  return a.value !== b.value && JSON.stringify(a.value) > JSON.stringify(b.value);
}

export interface Token {
  /** The oldest versions that the session may read. */
  readonly must: Versions;
  /** The dependencies of the session's next write. */
  readonly past: Versions;
  /** The session's last write. It is recorded only with `measure`. */
  readonly last?: Value;
}

const EMPTY_TOKEN: Token = { must: {}, past: {} };

const tokenOf = ({ token }: Request): Token => (token as Token | null) ?? EMPTY_TOKEN;

/** The later version of each key. Returns `a` itself if `b` adds nothing. */
function latestOf(a: Versions = {}, b: Versions = {}): Versions {
  let latest: Record<string, Version> | undefined;
  for (const key in b) {
    const isNewer = !Object.hasOwn(a, key) || isLater(b[key]!, a[key]!);
    if (!isNewer) continue;
    latest ??= Object.assign({}, a);
    latest[key] = b[key]!;
  }
  return latest ?? a;
}

const versionIn = (versions: Versions | undefined, key: string): Version | undefined =>
  versions !== undefined && Object.hasOwn(versions, key) ? versions[key] : undefined;

/**
 * The oldest version that a request may read. A compare-and-set also writes, so it must see the write's dependencies.
 */
export function requiredVersion(request: Request): Version | undefined {
  const { must, past } = tokenOf(request);
  return versionIn(request.f === "cas" ? latestOf(must, past) : must, request.key);
}

/** Whether the version that a read found is recent enough for the session. */
export function suffices(item: Item | undefined, request: Request): boolean {
  const required = requiredVersion(request);
  if (required === undefined) return true;
  return item !== undefined && !isLater(required, item);
}

/**
 * Returns a tombstone if the version that the session needs has been deleted and purged, so that the read stops
 * waiting. The evidence is a replica that has purged a tombstone at least that recent, which assumes that replicas
 * catch up within `grace`. Slow replicas first get one round to respond.
 */
export function purgedTombstone({ request, responses, replicas, round }: PendingRead): Item | undefined {
  const required = requiredVersion(request);
  const awaitsSlowReplicas = round === 1 && responses.length < replicas.length;
  if (required === undefined || awaitsSlowReplicas) return undefined;
  const isPurged = responses.some(({ purgedThrough = -Infinity }) => purgedThrough >= required.stamp);
  return isPurged ? { value: null, stamp: required.stamp } : undefined;
}

/** A write's timestamp. It exceeds every version of the key that the session has seen, even if the clock is behind. */
export function stampFor(request: Request, ctx: StoreCtx): number {
  const { must, past } = tokenOf(request);
  const after = (versions: Versions): number => (versionIn(versions, request.key)?.stamp ?? -1) + 1;
  return Math.max(ctx.now, after(must), after(past));
}

/**
 * A second coordinator would give a retried write a new timestamp, and a session that had seen the value overwritten
 * would see it return. So with session guarantees retries are ignored, and the write's outcome may remain unknown.
 */
export const mayWriteAgain = ({ attempt }: Request, { options }: StoreCtx): boolean =>
  attempt === 1 || !givesGuarantees(options);

/** The dependencies to store with a write. */
export function pastOf(request: Request, { options }: StoreCtx): Pick<Item, "past"> {
  const { past } = tokenOf(request);
  const tracksDependencies = options.monotonicWrites || options.writesFollowReads;
  return tracksDependencies && Object.keys(past).length > 0 ? { past } : {};
}

/** A failed compare-and-set shows the session that the value has changed, so it counts as a read. */
export const tokenOfMismatch = (item: Item | undefined, request: Request, ctx: StoreCtx): Pick<OkReply, "token"> =>
  tokenUpdate({ ...request, f: "read" }, item, ctx);

/** What a reply adds to the session's token. `item` is the version that the request read or wrote. */
export function tokenUpdate(request: Request, item: Item | undefined, ctx: StoreCtx): Pick<OkReply, "token"> {
  const { f, key } = request;
  const { options } = ctx;
  if (item === undefined || !givesGuarantees(options)) return {};

  const thisVersion = { [key]: { stamp: item.stamp, value: item.value } };
  const isRead = f === "read";

  const constrainsLaterReads = isRead ? options.monotonicReads : options.readYourWrites;
  const dependenciesRead = isRead ? item.past : {};
  const must = latestOf(constrainsLaterReads ? thisVersion : {}, dependenciesRead);

  const constrainsLaterWrites = isRead ? options.writesFollowReads : options.monotonicWrites;
  const past = constrainsLaterWrites ? latestOf(thisVersion, item.past) : {};

  // The coordinator of a compare-and-set has added the version that it read to the request's token.
  const casRead = f === "cas" ? tokenOf(request) : EMPTY_TOKEN;
  return { token: { must: latestOf(must, casRead.must), past: latestOf(past, casRead.past) } };
}

/** The client's side: merges a reply's update into the session's token. */
export function onReply(token: Value, _request: Request, reply: Reply): Value {
  if (reply.type === "redirect" || reply.token === undefined) return token;
  const update = reply.token as unknown as Token;
  const known = (token as Token | null) ?? EMPTY_TOKEN;
  const last = update.last ?? known.last;
  return {
    must: latestOf(known.must, update.must),
    past: latestOf(known.past, update.past),
    ...(last !== undefined && { last }),
  };
}
