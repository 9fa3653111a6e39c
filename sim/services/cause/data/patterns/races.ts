/** Patterns of two requests or jobs that run at the same time. */
import { readsOf, writesOf, type Exchange, type Work } from "../../../../explain/data/exchange.ts";
import type { PatternName } from "../../../../explain/data/story.ts";
import { replyValues, type Focus } from "../focus.ts";
import { tokensIn } from "../tokens.ts";
import { applied, appliedAt, isBefore, isEmpty, isRange, meet, readAt, selects, type Match } from "./match.ts";

/** The last read before `write` of what `other` wrote, if it came too early to see that. */
function staleRead(write: Exchange, other: Exchange): Exchange | undefined {
  const read = write.work.exchanges.findLast(
    (one) =>
      (one.received?.event ?? Infinity) < write.sent.event &&
      one.reply?.type !== "error" &&
      !/^(fsync|lock)$/.test(one.shape) &&
      selects(one, other),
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

const assignedBy = ({ shape }: Exchange): string[] =>
  /^update .*? set (.*?)(?: where | returning |$)/.exec(shape)?.[1]?.match(/(?<=^|, )\S+(?= =)/g) ?? [];

/** Two writes that may overlap need not: they may select by different columns, or assign different ones. */
function isSameField(write: Exchange, other: Exchange): boolean {
  if (write.protocol !== "sql") return true;
  const intersect = (a: string[], b: string[]): boolean =>
    a.length === 0 || b.length === 0 || a.some((one) => b.includes(one));
  const keysOf = (one: Exchange): string[] => Object.keys(writesOf(one)[0]?.where ?? {});
  return intersect(keysOf(write), keysOf(other)) && intersect(assignedBy(write), assignedBy(other));
}

function raceName(
  read: Exchange,
  write: Exchange,
  otherRead: Exchange | undefined,
  other: Exchange,
  focus: Focus,
): PatternName | undefined {
  const isSameRow = meet(writesOf(write), writesOf(other));
  const isInsert = [write, other].every((one) => writesOf(one)[0]?.verb === "insert");
  if (isSameRow && !isInsert && !isSameField(write, other)) return undefined;
  // Text need not look computed, but the assertion may name the value that was overwritten.
  const isMissed = applied(write.work).length === 1 && focus.namesOnly(other, write) && !focus.namesOnly(write, other);
  const isUpdate = isComputed(write) ? !(isEmpty(read) && isFlag(write)) : isMissed;
  if (isSameRow && overwrites(write, read) && isUpdate) return "lost-update";
  if (otherRead === undefined) return undefined;
  if (isEmpty(read) && isEmpty(otherRead) && (isInsert || isSameRow))
    return isRange(read) ? "write-skew" : "check-then-insert";
  if (isInsert ? write.protocol === "sql" : !isSameRow) return "write-skew";
  return "check-then-act";
}

/** A marker such as `SET seen:7 1`, which guards another write. */
const isFlag = (write: Exchange): boolean =>
  write.protocol === "redis" && write.values[1] === "1" && applied(write.work).length > 1;

/** A WATCH protects only the reads that follow it. */
const lateWatch = (read: Exchange, write: Exchange): Exchange | undefined =>
  write.work.exchanges.findLast(
    ({ shape, values, order }) =>
      shape.startsWith("WATCH ") &&
      read.order < order &&
      order < write.order &&
      read.accesses.some(({ name }) => values.includes(name)),
  );

/** `late` wrote after `early`, on the strength of a read from before that. */
export function* races(late: Work, early: Work, focus: Focus): Generator<Match> {
  // A race that begins after the last write to the assertion's data cannot have affected that.
  const lastOrder = applied(late).findLast((one) => focus.writes(one))?.order ?? Infinity;
  for (const write of applied(late))
    for (const otherWrite of applied(early).filter((one) => isBefore(one, write))) {
      const read = staleRead(write, otherWrite);
      if (read === undefined || read.order > lastOrder) continue;
      const otherRead = staleRead(otherWrite, write);
      const isOwnRead = meet(readsOf(read), writesOf(write)) || otherRead !== undefined;
      const name = isOwnRead ? raceName(read, write, otherRead, otherWrite, focus) : undefined;
      const watch = lateWatch(read, write);
      const roles = { read, write, otherWrite, ...(otherRead && { otherRead }), ...(watch && { watch }) };
      if (name !== undefined) yield { name, works: [late, early], roles };
    }
}

/** An HTTP server reads at some time before it responds, so the response must show that it came before the write. */
function predates(read: Exchange, write: Exchange): boolean {
  if (readAt(read) < appliedAt(write)) return true;
  const seen = tokensIn([...read.values, ...replyValues(read)]);
  const isConcurrent = read.protocol === "http" && (read.arrived?.event ?? Infinity) < appliedAt(write);
  return isConcurrent && tokensIn(write.values).some((token) => !seen.includes(token));
}

/** `late` put what it had read into Redis, after `early` had changed both the source and that key. */
export function* staleFills(late: Work, early: Work): Generator<Match> {
  for (const write of applied(late).filter((one) => one.protocol === "redis" && writesOf(one)[0]?.verb === "set")) {
    const invalidation = early.exchanges.find(
      (one) => meet(writesOf(one), writesOf(write)) && readAt(one) < readAt(write),
    );
    if (invalidation === undefined) continue;
    const cached = tokensIn(write.values.slice(1));
    for (const otherWrite of applied(early).filter((one) => one.protocol !== "redis" && isBefore(one, write))) {
      const read = late.exchanges.findLast(
        (one) => (one.received?.event ?? Infinity) < write.sent.event && selects(one, otherWrite),
      );
      if (read === undefined || !predates(read, otherWrite)) continue;
      if (isEmpty(read) || tokensIn(replyValues(read)).some((token) => cached.includes(token)))
        yield { name: "stale-cache", works: [late, early], roles: { read, write, otherWrite, invalidation } };
    }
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
