/**
 * Patterns in which a write takes effect twice.
 *
 * - retry: one work sends a write again because the first attempt was not confirmed, and both take effect.
 * - duplicate: two jobs or requests handle the same item, as after a redelivery, and each makes the write.
 *
 * A repeat counts only if it adds something (an insert, an increment, a new key) to what the assertion read.
 *
 * A work is a call of the test, a request or a job. A step's `shape` is its text without the values, and a token is a
 * word or number in those. A token's author is the work that sent it before any other had it. In a match, `otherWrite`
 * is the first write and `write` is the repeat.
 * `focus.writes` says that a step writes data that the assertion read, and `focus.mentions` that a value is in the
 * assertion's message. A step's `handler` is the work that served it.
 */
import { addTo } from "../../../../data/maps.ts";
import { writesOf, type Exchange, type Work } from "../../../../explain/data/exchange.ts";
import { shortPath } from "../files.ts";
import { ancestryOf, treeOf, type Focus } from "../focus.ts";
import { tokensIn } from "../tokens.ts";
import { isReceive } from "../../../../wire/operation.ts";
import { hasChanged } from "../../../../wire/sql/transaction.ts";
import { applied, isBefore, meet, type Match } from "./match.ts";
import { missingStep } from "./partial.ts";

/** A server that dies before it replies may have made the write. */
function mayHaveApplied(step: Exchange): boolean {
  if (step.applied !== undefined) return true;
  const isUnanswered = step.arrived !== undefined && !step.replied;
  return isUnanswered && !step.commit && /^(sql|redis|mongodb)$/.test(step.protocol);
}

/** An assignment such as `attempts = jobs.attempts + 1`. */
const INCREMENT = /\b(\w+)"? ?= ?\(? ?(?:"?\w+"?\.)*"?\1"? ?[-+]/g;

/** Whether the assertion could see a repeat. An increment changes only its column, which the test may not have read. */
function isVisible(write: Exchange, focus: Focus): boolean {
  if (!focus.writes(write)) return false;
  if (write.protocol !== "sql" || writesOf(write).some(({ verb }) => verb !== "change")) return true;

  const counters = [...write.text.toLowerCase().matchAll(INCREMENT)].map(([, column = ""]) => column);
  const readsCounter = ({ protocol, shape }: Exchange): boolean =>
    protocol === "sql" && ["*", "json", ...counters].some((word) => shape.toLowerCase().includes(word));
  return counters.length === 0 || focus.reads.some(readsCounter);
}

/** The writes that this step caused, itself or through its handler, which the assertion could see. */
function effectsOf(exchange: Exchange, focus: Focus): Exchange[] {
  const inner = exchange.handler === undefined ? [] : treeOf(exchange.handler).flatMap(({ exchanges }) => exchanges);
  return [exchange, ...inner].filter((step) => mayHaveApplied(step) && isVisible(step, focus));
}

/** Repeating a `set` or a `delete` changes nothing. */
const accumulates = (step: Exchange): boolean =>
  writesOf(step).some(({ verb }) => verb === "insert" || verb === "change");

/** Whether two writes differ at most in values that their senders generated, such as a new UUID for each attempt. */
function isSameWrite(first: Exchange, second: Exchange, focus: Focus): boolean {
  const firstTokens = tokensIn(first.values);
  const secondTokens = tokensIn(second.values);
  const isGenerated = (token: string, { work }: Exchange): boolean => {
    const author = focus.authorOf(token);
    const isOwn = author === work || (author?.kind === "request" && ancestryOf(work).includes(author));
    return isOwn && token.length >= MIN_KEY_LENGTH;
  };

  const agree = (token: string, index: number): boolean =>
    token === secondTokens[index] || (isGenerated(token, first) && isGenerated(secondTokens[index] as string, second));
  return first.shape === second.shape && firstTokens.length === secondTokens.length && firstTokens.every(agree);
}

/** A shorter value is more likely a loop's counter or a computed amount. */
const MIN_KEY_LENGTH = 6;
/** How many earlier writes each is compared with. */
const MAX_EARLIER = 20;

/** Whether the write fills a file that its work also truncates or renames, and so replaces the old contents. */
const isRewrite = ({ protocol, values: [path], work }: Exchange): boolean =>
  protocol === "file" &&
  work.exchanges.some(({ shape, values }) => /^(truncate|rename)$/.test(shape) && values[0] === path);

/** Whether the second write adds to the first. Even a `set` does if its key is new. */
const addsTo = (first: Exchange, second: Exchange): boolean =>
  !isRewrite(second) && (accumulates(second) || !meet(writesOf(first), writesOf(second)));

/**
 * Whether both writes persist. Only writes to files may not: they must be on the same machine, and no crash or
 * replacement of the file may undo the first before the second.
 */
function areBothKept(first: Exchange, second: Exchange, { recording }: Focus): boolean {
  if (first.protocol !== "file") return true;
  if (first.client !== second.client) return false;

  const [path] = first.values;
  const isBetween = (event: number): boolean => first.sent.event <= event && event <= second.sent.event;
  const isLost = recording.faults.some(
    ({ from, lostFiles = [] }) => isBetween(from.event) && lostFiles.some((file) => shortPath(file.path) === path),
  );
  if (isLost) return false;

  const replacesFile = ({ client, shape, values, order }: Exchange): boolean => {
    const isBetweenWrites = client === first.client && first.order < order && order < second.order;
    return isBetweenWrites && /^(truncate|rename|remove)$/.test(shape) && values.includes(path as string);
  };
  return !recording.works.some((work) => work.exchanges.some(replacesFile));
}

const hasFailed = ({ reply }: Exchange): boolean => reply?.type === "status" && reply.status >= 500;

/**
 * Whether this is replication and no retry: one process sends the request to several servers, and the first
 * confirms.
 */
function isReplication(first: Exchange, write: Exchange): boolean {
  const goesToOtherServer = first.client === write.client && first.server !== write.server;
  const { received } = (first.commit ?? first) as Exchange;
  return goesToOtherServer && received !== undefined && !hasFailed(first);
}

/**
 * Whether `write` was sent without a confirmation of the first attempt: its reply had not arrived, or was a 5xx. For a
 * statement in a transaction, the commit's reply counts.
 */
function isUnconfirmed(first: Exchange, write: Exchange): boolean {
  const { sent, received } = (first.commit ?? first) as Exchange;
  if (isReplication(first, write) || sent.timeNs >= write.sent.timeNs) return false;
  return (received?.event ?? Infinity) > write.sent.event || hasFailed(first);
}

/** The work sent the same write twice from one line of code, and both attempts took effect. */
export function* retries(work: Work, focus: Focus): Generator<Match> {
  const writes = work.exchanges.filter((step) => effectsOf(step, focus).length > 0);
  for (const [index, write] of writes.entries()) {
    const first = writes
      .slice(Math.max(0, index - MAX_EARLIER), index)
      .findLast((step) => step.origin?.frames[0] === write.origin?.frames[0] && isSameWrite(step, write, focus));
    if (first === undefined || !isUnconfirmed(first, write)) continue;

    const earlier = effectsOf(first, focus);
    const isRepeated = (effect: Exchange): boolean =>
      earlier.some((step) => step.shape === effect.shape && addsTo(step, effect) && areBothKept(step, effect, focus));
    if (!effectsOf(write, focus).some(isRepeated)) continue;

    const handlers = [first, write].flatMap(({ handler }) => (handler?.exchanges.length ? [handler] : []));
    yield { name: "retry", works: [work, ...handlers], roles: { otherWrite: first, write } };
  }
}

/**
 * Whether `token`, which the works of both writes have, shows that they handled the same item. It might also be a
 * constant or an equal amount. A work's root is the call or job that it goes back to. The first rule that applies
 * decides, and `/\D/` tests for a token that is more than a number.
 */
function isSameItem(token: string, first: Exchange, write: Exchange, focus: Focus): boolean {
  // Separate calls of the test may well ask for the same thing, unless the assertion says otherwise.
  const [firstRoot, secondRoot] = [first, write].map(({ work }) => ancestryOf(work).at(-1));
  if (firstRoot === secondRoot) return true;
  if (firstRoot?.kind !== "job") return focus.isMentioned(write) && /\D/.test(token);
  if (focus.mentions([token])) return true;

  // A value that one of the two workers generated does not identify their input.
  const author = focus.authorOf(token);
  if (author?.kind === "job" && [first, write].some(({ client }) => client === author.node)) return false;
  if (/\D/.test(token) && tokensIn(write.values).includes(token)) return true;

  // They handled different items if each has an id from the test that the other lacks.
  const hasOwnInput = (a: Work, b: Work): boolean =>
    focus.identifiersOf(a).some((id) => focus.authorOf(id)?.kind === "call" && !focus.identifiersOf(b).includes(id));
  return !(hasOwnInput(first.work, write.work) && hasOwnInput(write.work, first.work));
}

/**
 * A guard whose result the work ignored: a statement before `write` that changed no row, although the same statement
 * changed one for the `other` work. An example is an `INSERT … ON CONFLICT DO NOTHING` that is meant to deduplicate.
 */
const ignoredGuard = (write: Exchange, other: Work): Exchange | undefined =>
  write.work.exchanges.findLast((step) => {
    const returnedBeforeWrite = (step.received?.event ?? Infinity) < write.sent.event;
    if (step.protocol !== "sql" || !returnedBeforeWrite) return false;
    const changedNothing = step.reply?.type !== "error" && !hasChanged(step);
    return changedNothing && applied(other).some(({ shape }) => shape === step.shape);
  });

/** The same write from two jobs or requests that share an identifier which few others have. */
export function* duplicates(works: readonly Work[], focus: Focus): Generator<Match> {
  const writes = works.flatMap(applied).filter((step) => isVisible(step, focus) && !isReceive(step));
  writes.sort((a, b) => (isBefore(a, b) ? -1 : 1));

  // By `TOKEN SHAPE`: the writes of that shape whose work has that identifier.
  const groups = new Map<string, Exchange[]>();
  for (const write of writes) {
    for (const token of focus.identifiersOf(write.work)) {
      const key = `${token} ${write.shape}`;
      addTo(groups, key, write);
    }
  }

  // A token that many writes share identifies no item, unless the assertion's message has it.
  const maxGroupSize = Math.max(2, writes.filter(accumulates).length / 4);
  for (const [key, group] of groups) {
    const token = key.slice(0, key.indexOf(" "));
    if (group.length > maxGroupSize && !focus.mentions([token])) continue;

    for (const [index, write] of group.entries()) {
      const first = group
        .slice(Math.max(0, index - MAX_EARLIER), index)
        .find((step) => step.work !== write.work && addsTo(step, write) && isSameWrite(step, write, focus));
      if (first === undefined || !isSameItem(token, first, write, focus)) continue;
      if (!areBothKept(first, write, focus) || isReplication(first, write)) continue;
      // If the two writes differ, only a shared identifier shows that they mean the same.
      if (first.values.join() !== write.values.join() && !tokensIn(write.values).includes(token)) continue;

      const missing = first.work.kind === "job" ? missingStep(first.work, first, focus) : undefined;
      const guard = ignoredGuard(write, first.work) ?? ignoredGuard(first, write.work);
      const roles = { otherWrite: first, write, ...(guard && { guard }) };
      yield { name: "duplicate", works: [first.work, write.work], roles, ...(missing && { missing }) };
    }
  }
}
