/** Finds the traffic that may have changed a job without our seeing it. */
import type { Exchange } from "../../../explain/data/exchange.ts";
import { isRead } from "../../../wire/operation.ts";
import { tokensOf } from "../data/focus.ts";
import { kindOf } from "./steps.ts";
import { peersOf } from "./trail.ts";
import type { Unfinished } from "./unfinished.ts";

/** The requests after `lastWrite` that may be writes, and whose data is at least partly undecoded. */
export function undecodedAfter(lastWrite: Exchange, { trail, all }: Unfinished): Exchange[] {
  const later = all.filter((one) => one.isUndecoded === true && one.order > lastWrite.order && !isRead(one));
  if (later.length === 0) return [];
  // If a statement shows some job's id, it would show this one's too. In an unknown protocol, we see no writes at all.
  const ids = new Set([trail.id, ...peersOf(trail, all)]);
  const named = all.filter((one) => one.protocol !== "tcp" && tokensOf(one).some((token) => ids.has(token)));
  const legible = new Set(named.map(kindOf));
  return later.filter((one) => !legible.has(kindOf(one)));
}
