/** Patterns that come from where a SQL transaction begins and ends. */
import { writesOf, type Exchange, type Work } from "../../../../explain/data/exchange.ts";
import type { Focus } from "../focus.ts";
import { hasChanged } from "../../../../wire/sql/transaction.ts";
import { applied, appliedAt, isRange, readAt, selects, type Match } from "./match.ts";

/** Its statement ran in a transaction that other work ended. Without origins, that may only be a wrong guess of the work. */
export function* sharedTransactions(work: Work, focus: Focus): Generator<Match> {
  for (const write of work.exchanges.filter((one) => one.origin !== undefined && focus.writes(one))) {
    const end = write.commit as Exchange | undefined;
    if (end !== undefined && end.work !== work && end.work.kind === "request" && /^(commit|rollback)/.test(end.shape))
      yield { name: "shared-transaction", works: [work, end.work], roles: { write, end } };
  }
}

/** While its transaction was open, it wrote to the same server on another connection, and only that write stayed. */
export function* outsideTransactions(work: Work, focus: Focus): Generator<Match> {
  const statements = work.exchanges.filter(({ protocol, origin }) => protocol === "sql" && origin !== undefined);
  const lost = statements.filter((one) => one.begin !== undefined && one.applied === undefined && hasChanged(one));
  for (const write of statements.filter((one) => one.applied && one.begin === undefined && focus.writes(one))) {
    const around = lost.filter((one) => {
      const [begin, end] = [one.begin as Exchange, one.commit as Exchange | undefined];
      // A transaction that was given up ends with its connection, some time after its last statement.
      const last = statements.findLast((other) => other.begin === begin) as Exchange;
      const isOpen = end ? write.order < end.order : write.order < last.order || isNext(last, write);
      return begin.work === work && one.server === write.server && begin.order < write.order && isOpen;
    });
    const failed = around.findLast((one) => focus.writes(one)) ?? around.at(-1);
    if (failed !== undefined) yield { name: "outside-transaction", works: [work], roles: { write, failed } };
  }
}

/** Whether the work went straight on from a statement that succeeded. */
const isNext = ({ work, order, received, reply }: Exchange, write: Exchange): boolean =>
  reply?.type !== "error" &&
  (received?.event ?? Infinity) < write.sent.event &&
  work.exchanges.find((one) => one.order > order) === write;

/** Whether a result has an inserted row: by the columns that both name, or else by its first value. */
function shows({ reply }: Exchange, write: Exchange): boolean {
  if (reply?.type !== "rows") return false;
  const known = Object.entries(writesOf(write)[0]?.where ?? {}).filter(([column]) => reply.columns.includes(column));
  return reply.rows.some((row) =>
    known.length > 0
      ? known.every(([column, value]) => row[reply.columns.indexOf(column)] === value)
      : row.includes(write.values[0] ?? ""),
  );
}

const countOf = ({ reply }: Exchange): number => (reply?.type === "rows" ? reply.count : 0);
const isPartial = (read: Exchange): boolean => read.reply?.type === "rows" && read.reply.rows.length < countOf(read);

/** A poll of a range ran while an insert was uncommitted, the next began further on, and none ever returned the row. */
export function* skippedRows(focus: Focus): Generator<Match> {
  const exchanges = focus.works.flatMap((work) => work.exchanges).sort((a, b) => a.order - b.order);
  const polls = exchanges.filter((one) => isRange(one) && one.reply?.type === "rows");
  const inserts = exchanges.filter((one) => one.applied !== undefined && writesOf(one)[0]?.verb === "insert");
  for (const read of polls.filter((one) => countOf(one) > 0 && applied(one.work).some((two) => focus.writes(two))))
    for (const otherWrite of inserts) {
      const isHidden = readAt(otherWrite) < readAt(read) && (read.arrived?.event ?? Infinity) < appliedAt(otherWrite);
      if (!isHidden || otherWrite.work === read.work || !selects(read, otherWrite)) continue;
      const series = polls.filter((one) => one.shape === read.shape && one.order >= read.order);
      const next = series.find((one) => one.sent.event > appliedAt(otherWrite));
      const returned = read.reply?.type === "rows" ? read.reply.rows.flat() : [];
      const position = next?.values.find((value, at) => value !== read.values[at] && returned.includes(value));
      // Only if such rows can be recognized in a result does this one's absence mean anything.
      const isLegible = inserts.some((one) => one.shape === otherWrite.shape && shows(read, one));
      if (position === undefined || !isLegible || series.some((one) => isPartial(one) || shows(one, otherWrite)))
        continue;
      const cursor = applied(read.work).findLast((one) => one.order > read.order && one.values.includes(position));
      const roles = { read, otherWrite, ...(cursor && { cursor }) };
      yield { name: "skipped-row", works: [read.work, otherWrite.work], roles };
    }
}
