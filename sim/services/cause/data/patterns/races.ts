/**
 * Patterns of two requests or jobs that run at the same time. `late` is the one whose write took effect last, and
 * `early` the other. A read is stale if it was answered before the other's write took effect. A lost update is:
 *
 *     late:   read x=1                write x=2
 *     early:            write x=5
 *
 * If both read before the other wrote, it may also be:
 *
 * - check-then-insert: both found nothing, and both inserted or wrote the same row.
 * - write-skew: they wrote different rows, or both found a range empty.
 * - check-then-act: any other case, as when both saw a seat as free and both took it.
 *
 * The file also has stale-cache (`staleFills`) and expired-lock (`expiredLocks`). `applied` gives a work's writes that
 * took effect, `readAt` and `appliedAt` are event ids, and `meet` tests whether accesses may touch the same data.
 */
import { readsOf, writesOf, type Exchange, type Work } from "../../../../explain/data/exchange.ts";
import type { PatternName } from "../../../../explain/data/story.ts";
import { replyValues, type Focus } from "../focus.ts";
import { tokensIn } from "../tokens.ts";
import { applied, appliedAt, isBefore, isEmpty, isRange, meet, readAt, selects, type Match } from "./match.ts";

/** Whether the sender had the reply to `step` when it sent `write`. */
const returnedBefore = (step: Exchange, write: Exchange): boolean =>
  (step.received?.event ?? Infinity) < write.sent.event;

/**
 * The stale read on which `write` was based: the last read before it, in the same work, of the data that `other` wrote.
 * Undefined if there is none, or if it ran after `other` took effect.
 */
function staleRead(write: Exchange, other: Exchange): Exchange | undefined {
  const read = write.work.exchanges.findLast((step) => {
    if (!returnedBefore(step, write) || step.reply?.type === "error") return false;
    return !/^(fsync|lock)$/.test(step.shape) && selects(step, other);
  });
  return read !== undefined && readAt(read) < appliedAt(other) ? read : undefined;
}

/** Whether it stores a value in a column that the read returned. */
function overwrites(write: Exchange, { reply }: Exchange): boolean {
  const [access] = writesOf(write);
  if (access?.verb !== "set") return false;
  if (reply?.type !== "rows") return true;

  const assignedColumns = Object.keys(access.values ?? {});
  return assignedColumns.some((column) => reply.columns.includes(column));
}

/**
 * Whether the write stores a number or a JSON document. Such a value is probably computed from the read, as in
 * `balance = 70`. A status such as `'paid'` is not: the read only decides whether it is written.
 */
function isComputed(write: Exchange): boolean {
  const [access] = writesOf(write);
  const storedValues = Object.values(access?.values ?? {});
  return storedValues.some((value) => /^(-?\d+(\.\d+)?$|[[{])/.test(value));
}

/** The columns that an UPDATE assigns: `a` and `b` for `update t set a = ? , b = ? where …`. */
function assignedBy({ shape }: Exchange): string[] {
  const setClause = /^update .*? set (.*?)(?: where | returning |$)/.exec(shape)?.[1];
  return setClause?.match(/(?<=^|, )\S+(?= =)/g) ?? [];
}

/** Whether two writes to what may be one row collide. They do not if they select by or assign different columns. */
function isSameField(write: Exchange, other: Exchange): boolean {
  if (write.protocol !== "sql") return true;
  // An empty list is unknown, and may have any column.
  const intersect = (a: string[], b: string[]): boolean =>
    a.length === 0 || b.length === 0 || a.some((column) => b.includes(column));
  const keyColumnsOf = (step: Exchange): string[] => Object.keys(writesOf(step)[0]?.where ?? {});
  return intersect(keyColumnsOf(write), keyColumnsOf(other)) && intersect(assignedBy(write), assignedBy(other));
}

/** Whether `write` looks like an update of what `read` returned, rather than a decision that is based on it. */
function isUpdate(read: Exchange, write: Exchange, other: Exchange, focus: Focus): boolean {
  if (isComputed(write)) {
    const setsNewFlag = isEmpty(read) && isFlag(write);
    return !setsNewFlag;
  }

  // Text may be computed too. It counts if the assertion names an id of the overwritten write, and none of this one.
  const isOnlyWrite = applied(write.work).length === 1;
  return isOnlyWrite && focus.namesOnly(other, write) && !focus.namesOnly(write, other);
}

/** Classifies a race. `read` missed `other`, and `otherRead`, if there is one, missed `write`. */
function raceName(
  read: Exchange,
  write: Exchange,
  otherRead: Exchange | undefined,
  other: Exchange,
  focus: Focus,
): PatternName | undefined {
  const isSameRow = meet(writesOf(write), writesOf(other));
  const isInsert = [write, other].every((step) => writesOf(step)[0]?.verb === "insert");
  if (isSameRow && !isInsert && !isSameField(write, other)) return undefined;

  if (isSameRow && overwrites(write, read) && isUpdate(read, write, other, focus)) return "lost-update";

  // The other patterns need a stale read on both sides.
  if (otherRead === undefined) return undefined;
  const bothFoundNothing = isEmpty(read) && isEmpty(otherRead);
  if (bothFoundNothing && (isInsert || isSameRow)) return isRange(read) ? "write-skew" : "check-then-insert";

  const writeDifferentRows = isInsert ? write.protocol === "sql" : !isSameRow;
  return writeDifferentRows ? "write-skew" : "check-then-act";
}

/** A marker such as `SET seen:7 1`, which guards another write. */
const isFlag = (write: Exchange): boolean =>
  write.protocol === "redis" && write.values[1] === "1" && applied(write.work).length > 1;

/** A WATCH of the read's key that came between the read and the write. It protects only the reads that follow it. */
const lateWatch = (read: Exchange, write: Exchange): Exchange | undefined =>
  write.work.exchanges.findLast(({ shape, values, order }) => {
    const isBetween = read.order < order && order < write.order;
    return isBetween && shape.startsWith("WATCH ") && read.accesses.some(({ name }) => values.includes(name));
  });

/** Matches each write that `late` made after one of `early`, and based on a read from before that. */
export function* races(late: Work, early: Work, focus: Focus): Generator<Match> {
  // A race that begins after the last write to the assertion's data cannot have affected that.
  const lastOrder = applied(late).findLast((step) => focus.writes(step))?.order ?? Infinity;

  for (const write of applied(late)) {
    for (const otherWrite of applied(early).filter((step) => isBefore(step, write))) {
      const read = staleRead(write, otherWrite);
      if (read === undefined || read.order > lastOrder) continue;

      const otherRead = staleRead(otherWrite, write);
      const writesWhatItRead = meet(readsOf(read), writesOf(write));
      if (!writesWhatItRead && otherRead === undefined) continue;
      const name = raceName(read, write, otherRead, otherWrite, focus);
      if (name === undefined) continue;

      const watch = lateWatch(read, write);
      const roles = { read, write, otherWrite, ...(otherRead && { otherRead }), ...(watch && { watch }) };
      yield { name, works: [late, early], roles };
    }
  }
}

/**
 * Whether the read came too early to see the write. An HTTP server reads at some time before it responds, so a request
 * that arrived earlier counts if its response lacks a value of the write.
 */
function predates(read: Exchange, write: Exchange): boolean {
  if (readAt(read) < appliedAt(write)) return true;
  const seen = tokensIn([...read.values, ...replyValues(read)]);
  const isConcurrent = read.protocol === "http" && (read.arrived?.event ?? Infinity) < appliedAt(write);
  return isConcurrent && tokensIn(write.values).some((token) => !seen.includes(token));
}

/** `late` put what it had read into Redis, after `early` had changed both the source and that key. */
export function* staleFills(late: Work, early: Work): Generator<Match> {
  const fills = applied(late).filter((step) => step.protocol === "redis" && writesOf(step)[0]?.verb === "set");
  for (const write of fills) {
    const invalidation = early.exchanges.find(
      (step) => meet(writesOf(step), writesOf(write)) && readAt(step) < readAt(write),
    );
    if (invalidation === undefined) continue;

    const cachedTokens = tokensIn(write.values.slice(1));
    const sourceWrites = applied(early).filter((step) => step.protocol !== "redis" && isBefore(step, write));
    for (const otherWrite of sourceWrites) {
      const read = late.exchanges.findLast((step) => returnedBefore(step, write) && selects(step, otherWrite));
      if (read === undefined || !predates(read, otherWrite)) continue;

      const cachesThatRead = isEmpty(read) || tokensIn(replyValues(read)).some((token) => cachedTokens.includes(token));
      if (cachesThatRead) {
        yield { name: "stale-cache", works: [late, early], roles: { read, write, otherWrite, invalidation } };
      }
    }
  }
}

/** `late` took a lock with a time limit, and wrote after that had expired and `early` had taken the lock. */
export function* expiredLocks(late: Work, early: Work, focus: Focus): Generator<Match> {
  for (const lock of applied(late).filter(({ lockNs }) => lockNs !== undefined)) {
    const expiryNs = (lock.applied?.timeNs ?? 0) + (lock.lockNs ?? 0);
    const isLock = (step: Exchange): boolean => meet(step.accesses, lock.accesses);
    const takesLockLater = (step: Exchange): boolean =>
      step.lockNs !== undefined && isLock(step) && appliedAt(step) > appliedAt(lock);
    const otherLock = applied(early).find(takesLockLater);
    if (otherLock === undefined) continue;

    // Any other write of `late` to the lock, before `early` took it, counts as its release.
    const isRelease = (step: Exchange): boolean =>
      step !== lock && isLock(step) && appliedAt(step) < appliedAt(otherLock);
    if (applied(late).some(isRelease)) continue;

    const guardedWrites = (work: Work): Exchange[] =>
      applied(work).filter((step) => !isLock(step) && focus.writes(step));
    const isUnprotected = (step: Exchange): boolean =>
      appliedAt(step) > appliedAt(otherLock) && (step.applied?.timeNs ?? 0) > expiryNs;
    const write = guardedWrites(late).find(isUnprotected);
    if (write === undefined) continue;

    const [otherWrite] = guardedWrites(early);
    const read = otherWrite && staleRead(write, otherWrite);
    const roles = { lock, otherLock, write, ...(otherWrite && { otherWrite }), ...(read && { read }) };
    yield { name: "expired-lock", works: [late, early], roles };
  }
}
