/** What a match of a pattern is, and the terms in which patterns state their conditions. */
import { overlaps, type Access, type Exchange, type Work } from "../exchange.ts";

export type PatternName =
  | "expired-lock"
  | "shared-transaction"
  | "retry"
  | "lost-update"
  | "check-then-insert"
  | "check-then-act"
  | "write-skew"
  | "stale-cache"
  | "duplicate"
  | "partial-write"
  | "unsynced-write"
  | "memory-only"
  | "unsynced-response"
  | "lost-write"
  | "replica-lag";

export interface Match {
  readonly name: PatternName;
  readonly works: readonly Work[];
  /** The exchanges that meet its conditions, by their part in it. */
  readonly roles: { readonly [role in Role]?: Exchange };
  /** A step that the first work never took, as other work took it. */
  readonly missing?: Exchange;
}

/** `read` and `write` are those of the work that is at fault. */
export type Role =
  | "read"
  | "write"
  | "otherRead"
  | "otherWrite"
  | "lock"
  | "otherLock"
  | "invalidation"
  | "failed"
  | "end";

export const applied = (work: Work): Exchange[] => work.exchanges.filter((one) => one.applied !== undefined);
export const appliedAt = (one: Exchange): number => one.applied?.event ?? Infinity;
/** One segment can carry the replies to several requests. */
export const isBefore = (a: Exchange, b: Exchange): boolean => (appliedAt(a) - appliedAt(b) || a.order - b.order) < 0;
export const readAt = (one: Exchange): number => one.replied?.event ?? Infinity;
export const meet = (a: readonly Access[], b: readonly Access[]): boolean =>
  a.some((one) => b.some((two) => overlaps(one, two)));
export function isEmpty({ reply, shape }: Exchange): boolean {
  const isCount = /^select (count|exists) /.test(shape);
  if (reply?.type === "rows") return reply.count === 0 || (isCount && /^[0f]$/.test(reply.rows.join()));
  if (reply?.type === "status") return reply.status === 404;
  return reply?.type === "value" && (reply.value === null || reply.value === "0" || reply.value === "[]");
}
