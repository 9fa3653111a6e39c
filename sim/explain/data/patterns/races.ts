/** Patterns of two requests or jobs that run at the same time. */
import { readsOf, writesOf, type Exchange, type Work } from "../exchange.ts";
import type { Focus } from "../focus.ts";
import { applied, appliedAt, isBefore, isEmpty, meet, readAt, type Match, type PatternName } from "./match.ts";

/** The last read before `write` of what `other` wrote, if it came too early to see that. */
function staleRead(write: Exchange, other: Exchange): Exchange | undefined {
  const read = write.work.exchanges.findLast(
    (one) =>
      (one.received?.event ?? Infinity) < write.sent.event &&
      one.reply?.type !== "error" &&
      meet(readsOf(one), writesOf(other)),
  );
  return read !== undefined && readAt(read) < appliedAt(other) ? read : undefined;
}

/** Whether it stores a value in a column that the read returned. */
function overwrites(write: Exchange, { reply }: Exchange): boolean {
  const [access] = writesOf(write);
  if (access?.verb !== "set") return false;
  return reply?.type !== "rows" || Object.keys(access.values ?? {}).some((column) => reply.columns.includes(column));
}

/** A flag or a status is decided by the read, and a number or a document is computed from it. */
const isComputed = (write: Exchange): boolean =>
  Object.values(writesOf(write)[0]?.values ?? {}).some((value) => /^(-?\d+(\.\d+)?$|[[{])/.test(value));

function raceName(
  read: Exchange,
  write: Exchange,
  otherRead: Exchange | undefined,
  other: Exchange,
): PatternName | undefined {
  const isSameRow = meet(writesOf(write), writesOf(other));
  const isInsert = [write, other].every((one) => writesOf(one)[0]?.verb === "insert");
  if (isSameRow && overwrites(write, read) && isComputed(write) && !(isEmpty(read) && isFlag(write)))
    return "lost-update";
  if (otherRead === undefined) return undefined;
  if (isEmpty(read) && isEmpty(otherRead) && (isInsert || isSameRow)) return "check-then-insert";
  if (isInsert ? write.protocol === "sql" : !isSameRow) return "write-skew";
  return "check-then-act";
}

/** A marker such as `SET seen:7 1`, which guards another write. */
const isFlag = (write: Exchange): boolean =>
  write.protocol === "redis" && write.values[1] === "1" && applied(write.work).length > 1;

/** `late` wrote after `early`, on the strength of a read from before that. */
export function* races(late: Work, early: Work): Generator<Match> {
  for (const write of applied(late))
    for (const otherWrite of applied(early).filter((one) => isBefore(one, write))) {
      const read = staleRead(write, otherWrite);
      if (read === undefined) continue;
      const otherRead = staleRead(otherWrite, write);
      const isOwnRead = meet(readsOf(read), writesOf(write)) || otherRead !== undefined;
      const name = isOwnRead ? raceName(read, write, otherRead, otherWrite) : undefined;
      const roles = { read, write, otherWrite, ...(otherRead && { otherRead }) };
      if (name !== undefined) yield { name, works: [late, early], roles };
      const invalidation = early.exchanges.find(
        (one) => meet(writesOf(one), writesOf(write)) && readAt(one) < readAt(write),
      );
      if (write.protocol === "redis" && read.protocol !== "redis" && writesOf(write)[0]?.verb === "set" && invalidation)
        yield {
          name: "stale-cache",
          works: [late, early],
          roles: { read, write, otherWrite, invalidation },
        };
    }
}

export function* expiredLocks(late: Work, early: Work, focus: Focus): Generator<Match> {
  for (const lock of applied(late).filter(({ lockNs }) => lockNs !== undefined)) {
    const expiryNs = (lock.applied?.timeNs ?? 0) + (lock.lockNs ?? 0);
    const isLock = (one: Exchange): boolean => meet(one.accesses, lock.accesses);
    const otherLock = applied(early).find(
      (one) => one.lockNs !== undefined && isLock(one) && appliedAt(one) > appliedAt(lock),
    );
    if (otherLock === undefined) continue;
    const isReleased = applied(late).some(
      (one) => one !== lock && isLock(one) && appliedAt(one) < appliedAt(otherLock),
    );
    const guarded = (work: Work): Exchange[] => applied(work).filter((one) => !isLock(one) && focus.writes(one));
    const write = guarded(late).find(
      (one) => appliedAt(one) > appliedAt(otherLock) && (one.applied?.timeNs ?? 0) > expiryNs,
    );
    const [otherWrite] = guarded(early);
    if (isReleased || write === undefined) continue;
    const read = otherWrite && staleRead(write, otherWrite);
    const roles = { lock, otherLock, write, ...(otherWrite && { otherWrite }), ...(read && { read }) };
    yield { name: "expired-lock", works: [late, early], roles };
  }
}

/** Its statement ran in a transaction that other work ended. Without origins, that may only be a wrong guess of the work. */
export function* sharedTransactions(work: Work, focus: Focus): Generator<Match> {
  for (const write of work.exchanges.filter((one) => one.origin !== undefined && focus.writes(one))) {
    const end = write.commit as Exchange | undefined;
    if (end !== undefined && end.work !== work && end.work.kind === "request" && /^(commit|rollback)/.test(end.shape))
      yield { name: "shared-transaction", works: [work, end.work], roles: { write, end } };
  }
}
