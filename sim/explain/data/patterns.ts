/** Known kinds of bugs. Each is claimed only if the trace has all its conditions. */
import { endpointName } from "../names.ts";
import { overlaps, readsOf, writesOf, type Access, type Exchange, type Work } from "./exchange.ts";
import { ancestryOf, replyValues, tokensIn, treeOf, type Focus } from "./focus.ts";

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

const applied = (work: Work): Exchange[] => work.exchanges.filter((one) => one.applied !== undefined);
const appliedAt = (one: Exchange): number => one.applied?.event ?? Infinity;
/** One segment can carry the replies to several requests. */
const isBefore = (a: Exchange, b: Exchange): boolean => (appliedAt(a) - appliedAt(b) || a.order - b.order) < 0;
const readAt = (one: Exchange): number => one.replied?.event ?? Infinity;
const meet = (a: readonly Access[], b: readonly Access[]): boolean =>
  a.some((one) => b.some((two) => overlaps(one, two)));
const endOf = (work: Work): number => Math.max(work.start.event, ...applied(work).map(appliedAt));

function isEmpty({ reply, shape }: Exchange): boolean {
  const isCount = /^select (count|exists) /.test(shape);
  if (reply?.type === "rows") return reply.count === 0 || (isCount && /^[0f]$/.test(reply.rows.join()));
  if (reply?.type === "status") return reply.status === 404;
  return reply?.type === "value" && (reply.value === null || reply.value === "0" || reply.value === "[]");
}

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
function* races(late: Work, early: Work): Generator<Match> {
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

function* expiredLocks(late: Work, early: Work, focus: Focus): Generator<Match> {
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
function* sharedTransactions(work: Work, focus: Focus): Generator<Match> {
  for (const write of work.exchanges.filter((one) => one.origin !== undefined && focus.writes(one))) {
    const end = write.commit as Exchange | undefined;
    if (end !== undefined && end.work !== work && end.work.kind === "request" && /^(commit|rollback)/.test(end.shape))
      yield { name: "shared-transaction", works: [work, end.work], roles: { write, end } };
  }
}

/** A server that dies before it replies may have made the write. */
const mayHaveApplied = ({ applied, arrived, replied, protocol, commit }: Exchange): boolean =>
  applied !== undefined || (/^(sql|redis)$/.test(protocol) && arrived !== undefined && !replied && !commit);

/** What took effect because of it, among the data that the assertion read. */
function effectsOf(exchange: Exchange, focus: Focus): Exchange[] {
  const inner = exchange.handler === undefined ? [] : treeOf(exchange.handler).flatMap(applied);
  return [exchange, ...inner].filter((one) => mayHaveApplied(one) && focus.writes(one));
}

/** Repeating a `set` or a `delete` changes nothing. */
const accumulates = (one: Exchange): boolean =>
  writesOf(one).some(({ verb }) => verb === "insert" || verb === "change");
/** A retry may carry a new idempotency key, which is the bug then. */
const contentOf = ({ shape, values }: Exchange): string => `${shape} ${values.join()}`;

function* retries(work: Work, focus: Focus): Generator<Match> {
  const firsts = new Map<string, Exchange>();
  for (const write of work.exchanges.filter((one) => effectsOf(one, focus).some(accumulates))) {
    const step = write.origin === undefined ? contentOf(write) : `${write.shape} ${write.origin.frames.join()}`;
    const first = firsts.get(step);
    firsts.set(step, write);
    if (first === undefined || first.sent.timeNs === write.sent.timeNs) continue;
    const { received, reply } = (first.commit ?? first) as Exchange;
    const isUnconfirmed =
      (received?.event ?? Infinity) > write.sent.event || (reply?.type === "status" && reply.status >= 500);
    const handlers = [first, write].flatMap(({ handler }) => (handler?.exchanges.length ? [handler] : []));
    if (isUnconfirmed) yield { name: "retry", works: [work, ...handlers], roles: { otherWrite: first, write } };
  }
}

/** The same write from two jobs or requests that share an identifier which few others have. */
function* duplicates(works: readonly Work[], focus: Focus): Generator<Match> {
  const writes = works.flatMap(applied).filter((one) => focus.writes(one) && accumulates(one));
  writes.sort((a, b) => (isBefore(a, b) ? -1 : 1));
  const counts = new Map<string, number>();
  for (const work of new Set(writes.map((one) => one.work)))
    for (const token of focus.identifiersOf(work)) counts.set(token, (counts.get(token) ?? 0) + 1);
  const firsts = new Map<string, Exchange>();
  for (const write of writes)
    for (const token of focus.identifiersOf(write.work)) {
      const key = `${token} ${contentOf(write)}`;
      const first = firsts.get(key) ?? write;
      firsts.set(key, first);
      const isRare = (counts.get(token) as number) <= Math.max(2, writes.length / 4) || focus.mentions([token]);
      // Separate calls of the test may well ask for the same thing, unless the assertion says otherwise.
      const [one, other] = [first, write].map(({ work }) => ancestryOf(work).at(-1));
      const isRepeat = one === other || one?.kind === "job" || (focus.isMentioned(write) && /\D/.test(token));
      if (first.work === write.work || !isRare || !isRepeat) continue;
      const missing = first.work.kind === "job" ? missingStep(first.work, first, focus) : undefined;
      const roles = { otherWrite: first, write };
      yield { name: "duplicate", works: [first.work, write.work], roles, ...(missing && { missing }) };
    }
}

/** The write that follows `done` in other work, and that this work never completed. */
function missingStep(work: Work, done: Exchange | undefined, focus: Focus): Exchange | undefined {
  const isPeer = (other: Work): boolean =>
    other !== work && other.kind === work.kind && other.request?.shape === work.request?.shape;
  const hasTaken = ({ shape }: Exchange): boolean =>
    work.exchanges.some((one) => one.shape === shape && one.replied && one.reply?.type !== "error" && !isLost(one));
  for (const other of focus.recording.works.filter(isPeer)) {
    const steps = applied(other);
    const at = steps.findIndex(({ shape }) => shape === done?.shape);
    const rest = done !== undefined && at < 0 ? [] : steps.slice(at + 1).filter((one) => !hasTaken(one));
    const next = rest.find((one) => focus.writes(one)) ?? rest[0];
    if (next !== undefined) return next;
  }
  return undefined;
}

/** A write that was refused, or whose transaction never committed. */
const isLost = (one: Exchange): boolean =>
  one.applied === undefined &&
  (one.reply?.type === "status" ? one.reply.status >= 500 : one.reply?.type === "done" && (one.reply.count ?? 0) > 0);

const hasFailed = (one: Exchange): boolean =>
  writesOf(one).length > 0 && one.applied === undefined && (!one.replied || one.reply?.type === "error" || isLost(one));

/** It made one write, or responded with success, and then died or failed before its next write. */
function* partialWrites(work: Work, focus: Focus): Generator<Match> {
  const { request } = work;
  const status = request?.reply?.type === "status" ? request.reply.status : undefined;
  const write = applied(work).findLast(({ lockNs }) => lockNs === undefined);
  if (write === undefined && !(status !== undefined && status < 300)) return;
  const isRepaired = (one: Exchange): boolean =>
    applied(work).some(({ shape, sent }) => shape === one.shape && sent.event > one.sent.event);
  const failed = work.exchanges.find(
    (one) => hasFailed(one) && !isRepaired(one) && one.sent.event >= (write?.sent.event ?? 0),
  );
  const isUnconfirmed = write !== undefined && ((write.commit ?? write) as Exchange).received === undefined;
  const missing = failed === undefined ? missingStep(work, write, focus) : undefined;
  const isCutShort = isUnconfirmed || (status ?? 0) >= 500 || (missing !== undefined && wasKept(work, missing, focus));
  if (failed === undefined && !isCutShort) return;
  const second = failed ?? missing;
  if (second === undefined || ![write, second].some((one) => one !== undefined && isAbout(one, focus))) return;
  const roles = { ...(write && { write }), ...(failed && { failed }) };
  yield { name: "partial-write", works: [work], roles, ...(missing && { missing }) };
}

/** Whether a fault kept the work from a step that other work took: its process died first, or the server was down. */
function wasKept(work: Work, step: Exchange, { recording: { faults, names } }: Focus): boolean {
  const { start, end, interruption } = work;
  const dueNs = start.timeNs + step.sent.timeNs - step.work.start.timeNs;
  const isAfterResponse = step.sent.event > (step.work.request?.replied?.event ?? Infinity);
  if (interruption !== undefined && (end === undefined || (isAfterResponse && interruption.timeNs < dueNs + SLACK_NS)))
    return true;
  const server = endpointName(step.server, names);
  return faults.some(
    ({ nodes, from, until, losesData }) =>
      losesData !== undefined && nodes.includes(server) && from.timeNs <= dueNs && dueNs <= (until?.timeNs ?? Infinity),
  );
}

/** How much longer than in other work a step may take to come up. */
const SLACK_NS = 1e8;

/** Also true for a queue from which the writers of the assertion's data take their work. */
function isAbout(write: Exchange, focus: Focus): boolean {
  const feeds = (work: Work): boolean => work.exchanges.some((one) => meet(one.accesses, writesOf(write)));
  return focus.writes(write) || focus.writers.some((work) => work.kind === "job" && feeds(work));
}

/** A file was written and never synced before a crash that lost such writes. */
function* unsyncedWrites(work: Work, focus: Focus): Generator<Match> {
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
function* memoryOnly(work: Work, focus: Focus): Generator<Match> {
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
function* missedWrites(work: Work, focus: Focus): Generator<Match> {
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

/** Of two matches that fit the assertion equally well, the one that explains the other comes first. */
const PRECEDENCE: readonly PatternName[] = [
  "expired-lock",
  "shared-transaction",
  "retry",
  "stale-cache",
  "check-then-insert",
  "lost-update",
  "write-skew",
  "check-then-act",
  "duplicate",
  "unsynced-write",
  "lost-write",
  "replica-lag",
  "partial-write",
  "memory-only",
  "unsynced-response",
];
/** Pairs are compared, so a long run is searched only in the work that fits the assertion best. */
const MAX_WORKS = 600;

export function bestMatch(focus: Focus): Match | undefined {
  const ranked = (works: readonly Work[]): Work[] =>
    works
      .map((work) => ({ work, relevance: focus.relevanceOf(work) }))
      .sort((a, b) => b.relevance - a.relevance)
      .slice(0, MAX_WORKS)
      .map(({ work }) => work);
  const family = [...new Set(focus.writers.flatMap(ancestryOf))].filter(({ exchanges }) => exchanges.length > 0);
  const writers = ranked(family.filter((work) => applied(work).length > 0));
  const ends = new Map(writers.map((work) => [work, endOf(work)]));
  const rivals = (late: Work): Work[] =>
    writers.filter((one) => one !== late && one.start.event < ends.get(late)! && late.start.event < ends.get(one)!);
  const matches = [
    ...writers.flatMap((late) =>
      rivals(late).flatMap((early) => [...expiredLocks(late, early, focus), ...races(late, early)]),
    ),
    ...ranked(family).flatMap((work) => [...retries(work, focus)]),
    ...ranked(family).flatMap((work) => [...sharedTransactions(work, focus)]),
    ...duplicates(writers, focus),
    ...writers.flatMap((work) => [...missedWrites(work, focus)]),
    ...ranked(
      focus.works.filter(({ kind, exchanges, request }) => kind !== "call" && (exchanges.length > 0 || request)),
    ).flatMap((work) => [...partialWrites(work, focus), ...unsyncedWrites(work, focus), ...memoryOnly(work, focus)]),
  ].filter(({ works }) => focus.mayConcern(...works));
  const scoreOf = ({ name, works, roles }: Match): number =>
    focus.relevanceOf(...works) +
    (works.some((work) => focus.failed !== undefined && ancestryOf(work).includes(focus.failed)) ? 2 : 0) +
    (roles.write !== undefined && focus.touches(roles.write) ? 0.05 : 0) -
    PRECEDENCE.indexOf(name) / 4;
  return matches.map((match) => ({ match, score: scoreOf(match) })).sort((a, b) => b.score - a.score)[0]?.match;
}
