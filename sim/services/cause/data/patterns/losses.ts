/**
 * Patterns in which a confirmed write is missing afterwards.
 *
 * - unsynced-write, unsynced-rename, unsynced-response: a crash lost a change to a file that was not synced.
 * - overwrite: a crash came between the truncation of a file and the sync of its new contents.
 * - memory-only: the change was only in the memory of a process that died.
 * - lost-write, failover-loss, replica-lag: a read missed the write after its server crashed, or on another server.
 *
 * Each generator yields the matches for one `Work`: a request or a job. Its `interruption` is the crash or kill of its
 * process, and `applied` gives its writes that took effect. For a step on a file, `shape` is the operation, such as
 * `write` or `fsync`, and `values` begins with the path, which a rename follows with the new path.
 *
 * Only a real program's steps have a `mark`. `focus.touches(step)` says that the failed assertion read what the step
 * accessed. A request is `applied` once its service has confirmed it.
 */
import type { LostFile } from "../../../../trace/lost-files.ts";
import { endpointName } from "../../../../explain/names.ts";
import { writesOf, type Exchange, type Work } from "../../../../explain/data/exchange.ts";
import { shortPath } from "../files.ts";
import { replyValues, type Focus } from "../focus.ts";
import { tokensIn } from "../tokens.ts";
import { MAX_ELEMENTS } from "../../../../wire/redis/decoder.ts";
import {
  applied,
  appliedAt,
  isEmpty,
  isRange,
  mayHaveWrittenUnseen,
  meet,
  readAt,
  selects,
  type Match,
} from "./match.ts";

/** All file operations of this node. */
const filesOn = (node: number, { recording }: Focus): Exchange[] =>
  recording.works
    .flatMap(({ exchanges }) => exchanges)
    .filter((step) => step.protocol === "file" && step.client === node);

/** Tests whether a change was durable at `event`. An fsync covers its file's data, and all earlier changes of names. */
function syncedBefore(event: number, steps: readonly Exchange[]): (change: Exchange) => boolean {
  const syncs = steps.filter(({ shape, sent }) => shape === "fsync" && sent.event <= event);
  return ({ shape, values: [path], order }) =>
    syncs.some((sync) => sync.order > order && (shape !== "write" || sync.values[0] === path));
}

/**
 * A file was changed and not synced before a crash that lost such changes. The match is `overwrite` if a real program
 * had truncated the file and not responded yet, and `unsynced-rename` if it had responded after a rename. Otherwise it
 * is `unsynced-write`.
 */
export function* unsyncedWrites(work: Work, focus: Focus): Generator<Match> {
  const crash = focus.recording.faults.findLast(({ from }) => from.event <= (work.interruption?.event ?? -1));
  if (crash?.losesData !== true) return;

  const isSynced = syncedBefore(crash.from.event, filesOn(work.node, focus));
  const files = applied(work).filter((step) => step.protocol === "file" && focus.touches(step));
  const renamed = new Set(files.filter(({ shape }) => shape === "rename").map(({ values }) => values[0]));

  // For a real program, the files that the crash changed are known, possibly under the name that a rename gave them.
  const lostPaths = crash.lostFiles?.map(({ path }) => shortPath(path));
  const namesOf = ({ values: [path], order }: Exchange): (string | undefined)[] => [
    path,
    files.find((step) => step.shape === "rename" && step.order >= order && step.values[0] === path)?.values[1],
  ];
  const isLost = (step: Exchange): boolean =>
    lostPaths === undefined || lostPaths.some((path) => namesOf(step).includes(path));
  const unsynced = files.filter((step) => !isSynced(step) && isLost(step));
  const write = unsynced.findLast(({ shape }) => shape === "write") ?? unsynced.at(-1);
  const truncation = files.findLast(({ shape, values: [path], order }) => {
    // A file that is renamed afterwards is a temporary one.
    if (shape !== "truncate" || renamed.has(path)) return false;
    return unsynced.some((step) => step.values[0] === path && step.order >= order);
  });

  // Only a real program's steps have marks.
  const hasResponded = work.request?.replied !== undefined;
  if (truncation?.mark !== undefined && !hasResponded) {
    yield { name: "overwrite", works: [work], roles: { write: truncation } };
    return;
  }

  if (write === undefined) return;
  const isMarkedRename = write.shape === "rename" && write.mark !== undefined;
  if (isMarkedRename && hasResponded) yield { name: "unsynced-rename", works: [work], roles: { write } };
  else if (hasResponded || work.kind === "job" || renamed.size > 0) yield withLastSync(write, focus);
}

/** An fsync this long before a write may have been taken to cover it. */
const RECENT_SYNC_NS = 100e6;

/** The match for an unsynced write. It includes the file's last fsync, if that came shortly before. */
function withLastSync(write: Exchange, focus: Focus): Match {
  const { work, values, order, sent } = write;
  const sync = filesOn(work.node, focus)
    .filter((step) => step.shape === "fsync" && step.values[0] === values[0] && step.order < order)
    .sort((a, b) => a.order - b.order)
    .at(-1);

  // An fsync before the first request does not count: a service may sync at startup and never again.
  const followsRequest = (step: Exchange): boolean =>
    focus.works.some(
      (other) => other.kind === "request" && other.node === work.node && other.start.event <= step.sent.event,
    );
  const isRecent = sync !== undefined && sent.timeNs - sync.sent.timeNs <= RECENT_SYNC_NS;
  if (!isRecent || !followsRequest(sync)) return { name: "unsynced-write", works: [work], roles: { write } };
  return { name: "unsynced-write", works: [...new Set([work, sync.work])], roles: { write, sync } };
}

/**
 * A real program confirmed a change, and a crash then changed its files. This match is only a candidate: a later
 * experiment shows whether the loss mattered.
 */
export function* unsyncedResponses(work: Work, focus: Focus): Generator<Match> {
  const { request, interruption } = work;
  if (request?.applied === undefined || interruption === undefined || !focus.touches(request)) return;
  const { lostFiles = [] } = focus.recording.faults.findLast(({ from }) => from.event <= interruption.event) ?? {};
  if (lostFiles.length === 0 || interruption.timeNs > focus.failure.atNs) return;

  // The crash may have undone only a later request's changes. A file without recorded changes stays suspect, because
  // writes through `mmap` are not recorded.
  const steps = filesOn(work.node, focus);
  const isSynced = syncedBefore(interruption.event, steps);
  const mayHoldChange = ({ path }: LostFile): boolean => {
    const changes = steps.filter((step) => step.applied && step.values.includes(shortPath(path)));
    if (changes.length === 0) return true;
    return changes.some((change) => appliedAt(change) <= appliedAt(request) && !isSynced(change));
  };

  const isDurable = applied(work).some(({ protocol }) => protocol === "file") && !lostFiles.some(mayHoldChange);
  if (isDurable) return;
  const isRename = lostFiles[0]?.lost === "replacement";
  yield { name: isRename ? "unsynced-rename" : "unsynced-response", works: [work], roles: {} };
}

/** The request confirmed a change that had reached no disk or server when its process died. */
export function* memoryOnly(work: Work, focus: Focus): Generator<Match> {
  const { request, interruption } = work;
  if (request?.applied === undefined || interruption === undefined) return;
  if (interruption.timeNs > focus.failure.atNs) return;
  if (applied(work).length > 0 || !focus.touches(request)) return;

  // It may have stored the change by a protocol whose effects are not known, or have found it stored already.
  const mayWrite = (step: Exchange): boolean => writesOf(step).length > 0 || mayHaveWrittenUnseen(step);
  const isAnswered = (step: Exchange): boolean => (step.received?.event ?? Infinity) < appliedAt(request);
  if (work.exchanges.some((step) => mayWrite(step) && isAnswered(step))) return;
  if (request.replyOrigin === undefined && request.replyMark === undefined) return;

  // Another thread may have written the change.
  const sinceOf = ({ mark }: Exchange): number => (mark === undefined ? appliedAt(request) : work.start.event - 1);
  const isStored = (step: Exchange): boolean =>
    step.client === work.node && appliedAt(step) > sinceOf(step) && appliedAt(step) < interruption.event;
  const isFlushed = focus.works.some(({ kind, exchanges }) =>
    exchanges.some((step) => isStored(step) && (kind === "job" || step.protocol === "file")),
  );
  if (!isFlushed) yield { name: "memory-only", works: [work], roles: {} };
}

/** Whether the read would return the written values, and not just a count, a page or other columns. */
function wouldList(read: Exchange, write: Exchange): boolean {
  const { reply, shape } = read;
  // Redis commands such as LLEN, SCARD and SISMEMBER return a number and not the values.
  if (reply?.type !== "rows") return !/^\w*(LEN|CARD|COUNT|EXISTS|MEMBER|TTL|TYPE|SCORE|RANK) /.test(shape);

  const columns = writesOf(write).flatMap(({ where, values }) => Object.keys({ ...where, ...values }));
  const hasColumn = columns.length === 0 || columns.some((column) => reply.columns.includes(column));
  const hasAllRows = reply.count === reply.rows.length;
  return hasColumn && hasAllRows && !/\b(count|sum) \(| limit /.test(shape);
}

/** Whether a read's result shows none of the write's distinctive values. */
function misses(read: Exchange, write: Exchange): boolean {
  const seen = new Set(tokensIn(replyValues(read)));
  const queried = new Set(tokensIn([...read.values, ...write.accesses.map(({ name }) => name)]));
  const written = tokensIn(write.values).filter((token) => !queried.has(token));

  // The tokens of a member such as `1/9` may all occur in other members, so a complete list is searched as text.
  const [member = "", ...more] = /^(SADD|[LR]PUSH) /.test(write.shape) ? write.values.slice(1) : [];
  const addsSingleMember = member !== "" && more.length === 0;
  const listsAllMembers = /^SMEMBERS |^LRANGE \S+ 0 -1$/.test(read.text);
  const [list = ""] = replyValues(read);
  if (addsSingleMember && listsAllMembers) {
    const isUnabridged = list.split(", ").length < MAX_ELEMENTS && member.length < 100;
    // The reply is text such as `[1/9, 2/9]`. Without its brackets, each member is between two separators.
    if (isUnabridged) return !`, ${list.slice(1, -1)}, `.includes(`, ${member}, `);
  }

  const isAddition = writesOf(write).every(({ verb }) => verb === "insert" || verb === "set");
  if (!isAddition) return false;
  if (isEmpty(read)) return true;
  return wouldList(read, write) && written.length > 0 && !written.some((token) => seen.has(token));
}

/** The assertion's read came after a confirmed write and lacks it, because of a crash or because it asked a replica. */
export function* missedWrites(work: Work, focus: Focus): Generator<Match> {
  const { faults, names, links, elections } = focus.recording;
  const isConfirmedByDatabase = ({ received, protocol }: Exchange): boolean =>
    received !== undefined && /^(sql|redis|mongodb)$/.test(protocol);

  for (const write of applied(work).filter(isConfirmedByDatabase)) {
    const read = focus.reads.findLast((step) => step.sent.event > appliedAt(write) && selects(step, write));
    if (read?.reply === undefined || read.reply.type === "error") continue;
    if (isRange(read) || !misses(read, write)) continue;

    // A later update or delete explains the absence.
    const laterWrites = focus.writers.flatMap(applied).filter((step) => appliedAt(step) > appliedAt(write));
    const isRemoved = laterWrites.some((step) => {
      const changes = writesOf(step).filter(({ verb }) => verb !== "insert");
      return meet(changes, writesOf(write));
    });
    if (isRemoved) continue;

    const hasCrashed = faults.some(({ nodes, from, losesData }) => {
      // `losesData` is set, to true or false, only for a fault that ends a process.
      const isCrashOfServer = losesData !== undefined && nodes.includes(endpointName(write.server, names));
      return isCrashOfServer && from.event > appliedAt(write) && from.event < readAt(read);
    });
    if (hasCrashed) {
      yield { name: "lost-write", works: [work], roles: { write } };
      continue;
    }

    // The write's server has sent something to the read's server.
    const mayBeReplica = links.has(`${write.server} ${read.server}`);
    if (!mayBeReplica) continue;
    // A server that takes writes is no replica any more.
    const leader = elections.findLast(({ event }) => event < readAt(read))?.node;
    const isPromoted =
      leader === read.server ||
      laterWrites.some((step) => step.server === read.server && appliedAt(step) < readAt(read));
    const works = [...new Set([read.work, work])];
    yield { name: isPromoted ? "failover-loss" : "replica-lag", works, roles: { read, otherWrite: write } };
  }
}
