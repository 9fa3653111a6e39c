/**
 * Adds to each read of a story the write that it saw, where the values and the order of the steps show that. A matcher
 * for the read's protocol says how each earlier write fits the result. The read saw the last related write if that was
 * certainly visible and fits. Otherwise it saw the only write that can have produced the result, if there is just one.
 *
 * A story is the diagram that explains a failure. For a read that returned 5, a write of 5 fits as `same`, a write of 6
 * as `other`, and `SET n = n + 1` as `computed`. A write to other data is `unrelated`, and any other is `unknown`.
 */
import { writesOf, type Exchange } from "../../../explain/data/exchange.ts";
import type { DataStep, DataStory, SeenWrite } from "../../../explain/data/story.ts";
import { ancestryOf } from "../data/focus.ts";
import type { Recording } from "../data/recorder.ts";
import { affects, executedAt, stepFact } from "../stuck/steps.ts";
import type { ReadMatcher } from "./fit.ts";
import { redisMatcher } from "./redis.ts";
import { sqlMatcher } from "./sql.ts";

function matcherOf(read: Exchange): ReadMatcher | undefined {
  if (read.protocol === "redis") return redisMatcher(read);
  return read.protocol === "sql" ? sqlMatcher(read) : undefined;
}

/** `begin` is the statement that opened an exchange's transaction. */
const isInSameTransaction = (write: Exchange, read: Exchange): boolean =>
  read.begin !== undefined && write.begin === read.begin;

/** The writes that may have been visible to the read, the latest first. */
function writesBefore(read: Exchange, exchanges: readonly Exchange[]): Exchange[] {
  const { timeNs } = executedAt(read);
  const visibleNs = (write: Exchange): number => {
    if (isInSameTransaction(write, read)) return timeNs;
    if (write.applied !== undefined) return write.applied.timeNs;
    // A write without a reply may have been executed when it arrived.
    return write.replied ? Infinity : (write.arrived?.timeNs ?? Infinity);
  };
  const isLater = (write: Exchange): boolean =>
    write.order >= read.order && (isInSameTransaction(write, read) || write.connection === read.connection);

  const isEarlierWrite = (write: Exchange): boolean =>
    write.protocol === read.protocol && writesOf(write).length > 0 && !isLater(write);
  // A write that was rolled back was visible only within its own transaction.
  const isDiscarded = (write: Exchange): boolean => write.isRolledBack === true && !isInSameTransaction(write, read);

  return exchanges
    .filter(isEarlierWrite)
    .filter((write) => visibleNs(write) <= timeNs && !isDiscarded(write))
    .sort((a, b) => visibleNs(b) - visibleNs(a) || executedAt(b).event - executedAt(a).event || b.order - a.order);
}

/** Whether the read must have seen the write: no snapshot, replica or restart can have hidden it. */
function isCertainlyVisible(write: Exchange, read: Exchange, recording: Recording): boolean {
  if (isInSameTransaction(write, read)) return true;

  const snapshotNs = ((read.begin as Exchange | undefined)?.sent ?? read.sent).timeNs;
  const appliedNs = write.applied?.timeNs ?? Infinity;
  const hasRestarted = recording.processEnds?.some(
    ({ timeNs, fault }) => appliedNs <= timeNs && timeNs <= snapshotNs && affects(fault, [read.server], recording),
  );
  return write.server === read.server && appliedNs <= snapshotNs && hasRestarted !== true;
}

/** The write whose data the read returned. Undefined if the traffic does not show which one it was. */
export function writeSeenBy(
  read: Exchange,
  exchanges: readonly Exchange[],
  recording: Recording,
): Exchange | undefined {
  const matcher = matcherOf(read);
  if (matcher === undefined) return undefined;

  const related = writesBefore(read, exchanges)
    .map((write) => ({ write, fit: matcher.fitOf(write) }))
    .filter(({ fit }) => fit !== "unrelated");
  const [last] = related;
  if (last && !matcher.isCollection && isCertainlyVisible(last.write, read, recording)) {
    const isInsert = last.write.protocol === "sql" && writesOf(last.write).some(({ verb }) => verb === "insert");
    if (last.fit === "same" && !isInsert) return last.write;

    // A computed value cannot be compared with the result, so an undecoded request in between may be the real source.
    const mayHideWrite = ({ isUndecoded, server, order }: Exchange): boolean => {
      const isBetween = last.write.order < order && order < read.order;
      return isUndecoded === true && server === read.server && isBetween;
    };
    if (last.fit === "computed") return exchanges.some(mayHideWrite) ? undefined : last.write;
  }

  // The read may be stale, so its value must be that of one write only.
  const [only, second] = related.filter(({ fit }) => fit !== "other");
  if (only?.fit !== "same" || second !== undefined) return undefined;

  // An empty result, or 0, may also be from before any write. So the matching write must be the latest one.
  const { reply } = read;
  const hasNoRows = reply?.type === "rows" && reply.count === 0;
  const hasNoValue = reply?.type === "value" && /^0?$/.test(reply.value ?? "");
  if (hasNoRows || hasNoValue) return only === last ? only.write : undefined;
  return only.write;
}

function factOf(write: Exchange, recording: Recording): SeenWrite {
  const { client, server, text, atNs } = stepFact(write, recording);
  const isOfSetup = ancestryOf(write.work).some(({ kind }) => kind === "setup");
  const place = write.origin?.frames[0];
  return { client, server, text, atNs, order: write.order, ...(isOfSetup && { isOfSetup }), ...(place && { place }) };
}

export function withSeenWrites(story: DataStory, recording: Recording): DataStory {
  const exchanges = recording.works.flatMap(({ exchanges }) => exchanges);
  const byOrder = new Map(exchanges.map((exchange) => [exchange.order, exchange]));
  const withWrite = (step: DataStep): DataStep => {
    const read = step.type === "exchange" && step.reply !== undefined ? byOrder.get(step.order) : undefined;
    const write = read && writeSeenBy(read, exchanges, recording);
    return write === undefined ? step : ({ ...step, saw: factOf(write, recording) } as DataStep);
  };
  return { ...story, steps: story.steps.map(withWrite) };
}
