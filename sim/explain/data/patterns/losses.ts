/** Patterns in which a confirmed write is missing afterwards. */
import { endpointName } from "../../names.ts";
import { readsOf, writesOf, type Exchange, type Work } from "../exchange.ts";
import { replyValues, tokensIn, type Focus } from "../focus.ts";
import { applied, appliedAt, isEmpty, meet, readAt, type Match } from "./match.ts";

/** A file was written and never synced before a crash that lost such writes. */
export function* unsyncedWrites(work: Work, focus: Focus): Generator<Match> {
  const crash = focus.recording.faults.findLast(({ from }) => from.event <= (work.interruption?.event ?? -1));
  if (crash?.losesData !== true) return;
  const syncs = focus.recording.works
    .flatMap(({ exchanges }) => exchanges)
    .filter(({ shape, client, sent }) => shape === "fsync" && client === work.node && sent.event < crash.from.event);
  const files = applied(work).filter((one) => one.protocol === "file" && focus.touches(one));
  const renamed = new Set(files.filter(({ shape }) => shape === "rename").map(({ values }) => values[0]));
  // An fsync makes that file's data durable, and all earlier changes of names.
  const isSynced = ({ shape, values: [path], sent }: Exchange): boolean =>
    syncs.some((one) => one.sent.event > sent.event && (shape !== "write" || one.values[0] === path));
  const unsynced = files.filter((one) => !isSynced(one));
  const write = unsynced.findLast(({ shape }) => shape === "write") ?? unsynced.at(-1);
  if (write !== undefined && (work.request?.replied !== undefined || work.kind === "job" || renamed.size > 0))
    yield { name: "unsynced-write", works: [work], roles: { write } };
}

/** It confirmed a change that had reached no disk or server when its process died. */
export function* memoryOnly(work: Work, focus: Focus): Generator<Match> {
  const { request, interruption } = work;
  if (request?.applied === undefined || interruption === undefined) return;
  if (interruption.timeNs > focus.failure.atNs || applied(work).length > 0 || !focus.touches(request)) return;
  // A real program's file writes are not in the trace, but its syncs are.
  if (request.replyOrigin === undefined) {
    const { faults, syncs } = focus.recording;
    const isSynced = syncs.some(
      ({ node, event }) => node === work.node && event > work.start.event && event < interruption.event,
    );
    const crash = faults.findLast(({ from }) => from.event <= interruption.event);
    if (!isSynced && crash?.losesData === true) yield { name: "unsynced-response", works: [work], roles: {} };
    return;
  }
  const isStored = (one: Exchange): boolean =>
    one.client === work.node && appliedAt(one) > appliedAt(request) && appliedAt(one) < interruption.event;
  const isFlushed = focus.works.some((other) => other.kind === "job" && other.exchanges.some(isStored));
  if (!isFlushed) yield { name: "memory-only", works: [work], roles: {} };
}

/** Whether a read's result shows none of the write's distinctive values. */
function misses(read: Exchange, write: Exchange): boolean {
  const seen = new Set(tokensIn(replyValues(read)));
  const asked = new Set(tokensIn([...read.values, ...write.accesses.map(({ name }) => name)]));
  const written = tokensIn(write.values).filter((token) => !asked.has(token));
  const isListing =
    read.reply?.type === "rows"
      ? read.reply.count === read.reply.rows.length && !/\b(count|sum) \(/.test(read.shape)
      : true;
  const isAddition = writesOf(write).every(({ verb }) => verb === "insert" || verb === "set");
  return (
    isAddition && (isEmpty(read) || (isListing && written.length > 0 && !written.some((token) => seen.has(token))))
  );
}

/** The assertion's read came after a confirmed write and lacks it, because of a crash or because it asked a replica. */
export function* missedWrites(work: Work, focus: Focus): Generator<Match> {
  const { faults, names } = focus.recording;
  for (const write of applied(work).filter((one) => one.received !== undefined && /^(sql|redis)$/.test(one.protocol))) {
    const read = focus.reads.findLast(
      (one) => one.sent.event > appliedAt(write) && meet(readsOf(one), writesOf(write)),
    );
    if (read?.reply === undefined || read.reply.type === "error" || !misses(read, write)) continue;
    const isRemoved = focus.writers.flatMap(applied).some(
      (one) =>
        appliedAt(one) > appliedAt(write) &&
        meet(
          writesOf(one).filter(({ verb }) => verb !== "insert"),
          writesOf(write),
        ),
    );
    const hasCrashed = faults.some(
      ({ nodes, from, losesData }) =>
        losesData !== undefined &&
        nodes.includes(endpointName(write.server, names)) &&
        from.event > appliedAt(write) &&
        from.event < readAt(read),
    );
    if (isRemoved) continue;
    if (hasCrashed) yield { name: "lost-write", works: [work], roles: { write } };
    else if (read.server !== write.server)
      yield { name: "replica-lag", works: [...new Set([read.work, work])], roles: { read, otherWrite: write } };
  }
}
