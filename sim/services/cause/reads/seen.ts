/** Adds to each read of a story the write that it saw, where the values and the order of the steps show that. */
import { writesOf, type Exchange } from "../../../explain/data/exchange.ts";
import type { DataStep, DataStory, SeenWrite } from "../../../explain/data/story.ts";
import { ancestryOf } from "../data/focus.ts";
import type { Recording } from "../data/recorder.ts";
import { affects, executedAt, stepFact } from "../stuck/steps.ts";
import type { ReadMatcher } from "./fit.ts";
import { redisMatcher } from "./redis.ts";
import { sqlMatcher } from "./sql.ts";

const matcherOf = (read: Exchange): ReadMatcher | undefined =>
  read.protocol === "redis" ? redisMatcher(read) : read.protocol === "sql" ? sqlMatcher(read) : undefined;

const isOwn = (write: Exchange, read: Exchange): boolean => read.begin !== undefined && write.begin === read.begin;

/** Those that may have been visible to the read, the latest first. One without a reply may have been executed. */
function writesBefore(read: Exchange, all: readonly Exchange[]): Exchange[] {
  const { timeNs } = executedAt(read);
  const visibleNs = (write: Exchange): number =>
    isOwn(write, read) ? timeNs : ((write.applied ?? (write.replied ? undefined : write.arrived))?.timeNs ?? Infinity);
  const isLater = (write: Exchange): boolean =>
    write.order >= read.order && (isOwn(write, read) || write.connection === read.connection);
  return all
    .filter((one) => one.protocol === read.protocol && writesOf(one).length > 0 && !isLater(one))
    .filter((one) => visibleNs(one) <= timeNs && (one.isRolledBack !== true || isOwn(one, read)))
    .sort((a, b) => visibleNs(b) - visibleNs(a) || executedAt(b).event - executedAt(a).event || b.order - a.order);
}

/** No snapshot, replica or restart can have hidden the write from the read. */
function isCertainlyVisible(write: Exchange, read: Exchange, recording: Recording): boolean {
  if (isOwn(write, read)) return true;
  const snapshotNs = ((read.begin as Exchange | undefined)?.sent ?? read.sent).timeNs;
  const appliedNs = write.applied?.timeNs ?? Infinity;
  const hasRestarted = recording.processEnds?.some(
    ({ timeNs, fault }) => appliedNs <= timeNs && timeNs <= snapshotNs && affects(fault, [read.server], recording),
  );
  return write.server === read.server && appliedNs <= snapshotNs && hasRestarted !== true;
}

export function writeSeenBy(read: Exchange, all: readonly Exchange[], recording: Recording): Exchange | undefined {
  const matcher = matcherOf(read);
  if (matcher === undefined) return undefined;
  const related = writesBefore(read, all)
    .map((write) => ({ write, fit: matcher.fitOf(write) }))
    .filter(({ fit }) => fit !== "unrelated");
  const [last] = related;
  const isInsert = last?.write.protocol === "sql" && writesOf(last.write).some(({ verb }) => verb === "insert");
  if (last && !matcher.isCollection && isCertainlyVisible(last.write, read, recording)) {
    const isHidden = (one: Exchange): boolean =>
      one.isUndecoded === true && one.server === read.server && last.write.order < one.order && one.order < read.order;
    if (last.fit === "same" && !isInsert) return last.write;
    if (last.fit === "computed") return all.some(isHidden) ? undefined : last.write;
  }
  // The read may be stale, so its value must be that of one write only. No value may also be the lack of any write.
  const [only, second] = related.filter(({ fit }) => fit !== "other");
  const { reply } = read;
  const isEmpty =
    reply?.type === "rows" ? reply.count === 0 : reply?.type === "value" && /^0?$/.test(reply.value ?? "");
  return only?.fit === "same" && second === undefined && !(isEmpty && only !== last) ? only.write : undefined;
}

function factOf(write: Exchange, recording: Recording): SeenWrite {
  const { client, server, text, atNs } = stepFact(write, recording);
  const isOfSetup = ancestryOf(write.work).some(({ kind }) => kind === "setup");
  const place = write.origin?.frames[0];
  return { client, server, text, atNs, order: write.order, ...(isOfSetup && { isOfSetup }), ...(place && { place }) };
}

export function withSeenWrites(story: DataStory, recording: Recording): DataStory {
  const all = recording.works.flatMap(({ exchanges }) => exchanges);
  const byOrder = new Map(all.map((one) => [one.order, one]));
  const withWrite = (step: DataStep): DataStep => {
    const read = step.type === "exchange" && step.reply !== undefined ? byOrder.get(step.order) : undefined;
    const write = read && writeSeenBy(read, all, recording);
    return write === undefined ? step : ({ ...step, saw: factOf(write, recording) } as DataStep);
  };
  return { ...story, steps: story.steps.map(withWrite) };
}
