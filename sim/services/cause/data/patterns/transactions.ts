/**
 * Patterns that come from where a SQL transaction begins and ends.
 *
 * - shared-transaction: two requests use one connection, and one commits or rolls back the other's write.
 * - outside-transaction: a write goes through another connection, and stays when its transaction is lost.
 * - skipped-row: a poller's cursor moves past a row whose insert was not yet committed.
 *
 * In a skipped-row, row 7 is inserted but commits after row 8. A poll for `id > 6` returns only row 8, and the next
 * asks for `id > 8`. A `Work` is a request or a job. A statement's `origin` is the code that sent it, if that is
 * known. Its `begin` and `commit` are the statements that began and ended its transaction, so `commit` may be a
 * ROLLBACK.
 */
import { writesOf, type Exchange, type Work } from "../../../../explain/data/exchange.ts";
import type { Focus } from "../focus.ts";
import { hasChanged } from "../../../../wire/sql/transaction.ts";
import { applied, appliedAt, isRange, readAt, selects, type Match } from "./match.ts";

/**
 * Matches a write whose transaction another request ended. The write must have an `origin`, because without one it is
 * only a guess which work sent it. `focus.writes`: the step writes data that the assertion read.
 */
export function* sharedTransactions(work: Work, focus: Focus): Generator<Match> {
  for (const write of work.exchanges.filter((step) => step.origin !== undefined && focus.writes(step))) {
    const end = write.commit as Exchange | undefined;
    if (end === undefined || end.work === work) continue;
    if (end.work.kind === "request" && /^(commit|rollback)/.test(end.shape)) {
      yield { name: "shared-transaction", works: [work, end.work], roles: { write, end } };
    }
  }
}

/**
 * Matches a work that had a transaction open, and meanwhile wrote to the same server on another connection. The
 * transaction's changes were lost, and only that autocommitted write stayed.
 */
export function* outsideTransactions(work: Work, focus: Focus): Generator<Match> {
  const statements = work.exchanges.filter(({ protocol, origin }) => protocol === "sql" && origin !== undefined);
  const transactional = statements.filter(({ begin }) => begin !== undefined);
  const lost = transactional.filter((step) => step.applied === undefined && hasChanged(step));
  const autocommitted = statements.filter((step) => step.applied && step.begin === undefined && focus.writes(step));

  for (const write of autocommitted) {
    // The lost statements of the transactions that were open at the write.
    const lostWhileOpen = lost.filter((step) => {
      const begin = step.begin as Exchange;
      const beganEarlier = begin.work === work && begin.order < write.order;
      if (!beganEarlier || step.server !== write.server) return false;

      const end = step.commit as Exchange | undefined;
      if (end) return write.order < end.order;

      // A transaction that was given up ends with its connection, some time after its last statement.
      const last = statements.findLast((other) => other.begin === begin) as Exchange;
      return write.order < last.order || isNext(last, write);
    });
    const failed = lostWhileOpen.findLast((step) => focus.writes(step)) ?? lostWhileOpen.at(-1);
    if (failed !== undefined) yield { name: "outside-transaction", works: [work], roles: { write, failed } };
  }
}

/** Whether the work went straight on to `write` from a statement that succeeded. */
function isNext({ work, order, received, reply }: Exchange, write: Exchange): boolean {
  const returnedBeforeWrite = (received?.event ?? Infinity) < write.sent.event;
  if (!returnedBeforeWrite || reply?.type === "error") return false;
  return work.exchanges.find((step) => step.order > order) === write;
}

/** Whether a result has an inserted row: by the columns that both name, or else by its first value. */
function returnsRow({ reply }: Exchange, write: Exchange): boolean {
  if (reply?.type !== "rows") return false;

  const inserted = Object.entries(writesOf(write)[0]?.where ?? {});
  const comparable = inserted.filter(([column]) => reply.columns.includes(column));
  if (comparable.length === 0) return reply.rows.some((row) => row.includes(write.values[0] ?? ""));

  return reply.rows.some((row) => comparable.every(([column, value]) => row[reply.columns.indexOf(column)] === value));
}

const countOf = ({ reply }: Exchange): number => (reply?.type === "rows" ? reply.count : 0);
const isTruncated = (read: Exchange): boolean => read.reply?.type === "rows" && read.reply.rows.length < countOf(read);

/**
 * Matches the example at the top of this file. A poll (`read`) ran while an insert (`otherWrite`) was uncommitted. The
 * next poll began after a row that the first had returned, and no later poll returned the inserted row.
 */
export function* skippedRows(focus: Focus): Generator<Match> {
  const exchanges = focus.works.flatMap((work) => work.exchanges).sort((a, b) => a.order - b.order);
  const polls = exchanges.filter((step) => isRange(step) && step.reply?.type === "rows");
  const inserts = exchanges.filter((step) => step.applied !== undefined && writesOf(step)[0]?.verb === "insert");
  const feedsAssertion = (poll: Exchange): boolean =>
    countOf(poll) > 0 && applied(poll.work).some((write) => focus.writes(write));

  for (const read of polls.filter(feedsAssertion)) {
    for (const otherWrite of inserts) {
      const ranEarlier = readAt(otherWrite) < readAt(read);
      const committedLater = (read.arrived?.event ?? Infinity) < appliedAt(otherWrite);
      if (!ranEarlier || !committedLater) continue;
      if (otherWrite.work === read.work || !selects(read, otherWrite)) continue;

      // The cursor's position is a value that this poll returned, and that the first poll after the commit sends.
      const series = polls.filter((poll) => poll.shape === read.shape && poll.order >= read.order);
      const next = series.find((poll) => poll.sent.event > appliedAt(otherWrite));
      const returned = read.reply?.type === "rows" ? read.reply.rows.flat() : [];
      const position = next?.values.find((value, index) => value !== read.values[index] && returned.includes(value));
      if (position === undefined) continue;

      // The row's absence means something only if such rows can be recognized in a result.
      const isRecognizable = inserts.some((insert) => insert.shape === otherWrite.shape && returnsRow(read, insert));
      if (!isRecognizable) continue;
      const mayHaveBeenReturned = series.some((poll) => isTruncated(poll) || returnsRow(poll, otherWrite));
      if (mayHaveBeenReturned) continue;

      const cursor = applied(read.work).findLast((step) => step.order > read.order && step.values.includes(position));
      const roles = { read, otherWrite, ...(cursor && { cursor }) };
      yield { name: "skipped-row", works: [read.work, otherWrite.work], roles };
    }
  }
}
