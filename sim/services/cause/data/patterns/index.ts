/**
 * Searches a run for known kinds of bugs, such as a lost update. A match is a set of steps that meet all conditions of
 * one pattern. The report names it only if a rerun supports it, which is decided later. Matches about other data than
 * the failed assertion's are dropped, and the rest are ranked.
 *
 * A `Work` is a call of the test, a request or a job. Its `exchanges` are the requests that it sent, and `applied`
 * returns those that took effect as writes. `ancestryOf` returns a work and its callers. The `Focus` has what the
 * assertion read. A work's relevance is higher the more ids, numbers and words it shares with the assertion's message.
 */
import type { Exchange, Work } from "../../../../explain/data/exchange.ts";
import type { PatternName } from "../../../../explain/data/story.ts";
import { ancestryOf, type Focus } from "../focus.ts";
import { earlyAcks, staleMessages } from "./consumers.ts";
import { memoryOnly, missedWrites, unsyncedResponses, unsyncedWrites } from "./losses.ts";
import { applied, appliedAt, type Match } from "./match.ts";
import { partialWrites } from "./partial.ts";
import { expiredLocks, races, staleFills } from "./races.ts";
import { duplicates, retries } from "./repeats.ts";
import { outsideTransactions, sharedTransactions, skippedRows } from "./transactions.ts";

/** The event at which its last write took effect, or its start if it has none. */
const endOf = (work: Work): number => Math.max(work.start.event, ...applied(work).map(appliedAt));

/** Breaks ties between matches that fit the assertion equally well. A pattern precedes those that it explains. */
const PRECEDENCE: readonly PatternName[] = [
  "expired-lock",
  "shared-transaction",
  "outside-transaction",
  "skipped-row",
  "retry",
  "stale-cache",
  "check-then-insert",
  "lost-update",
  "write-skew",
  "check-then-act",
  "stale-message",
  "duplicate",
  "overwrite",
  "unsynced-write",
  "unsynced-rename",
  "lost-write",
  "failover-loss",
  "replica-lag",
  "early-ack",
  "partial-write",
  "memory-only",
  "unsynced-response",
];
/** Work is compared in pairs, at quadratic cost, so only this much of a long run is searched. */
const MAX_WORKS = 600;

/** The `MAX_WORKS` that fit the assertion best, in that order. */
const mostRelevant = (works: readonly Work[], focus: Focus): Work[] =>
  works
    .map((work) => ({ work, relevance: focus.relevanceOf(work) }))
    .sort((a, b) => b.relevance - a.relevance)
    .slice(0, MAX_WORKS)
    .map(({ work }) => work);

/** The matches of every pattern, unfiltered. */
function candidatesIn(focus: Focus): Match[] {
  const writersAndCallers = [...new Set(focus.writers.flatMap(ancestryOf))].filter(
    ({ exchanges }) => exchanges.length > 0,
  );
  const senders = mostRelevant(writersAndCallers, focus);
  const writers = mostRelevant(
    writersAndCallers.filter((work) => applied(work).length > 0),
    focus,
  );
  const requestsAndJobs = focus.works.filter(
    ({ kind, exchanges, request }) => kind !== "call" && (exchanges.length > 0 || request),
  );

  const ends = new Map(writers.map((work) => [work, endOf(work)]));
  const overlap = (a: Work, b: Work): boolean => a.start.event < ends.get(b)! && b.start.event < ends.get(a)!;
  // Each overlapping pair is tried in both orders. The patterns check that `late` is the one that wrote last.
  const concurrentWriters = (late: Work): Work[] => writers.filter((other) => other !== late && overlap(other, late));

  return [
    ...writers.flatMap((late) =>
      concurrentWriters(late).flatMap((early) => [
        ...expiredLocks(late, early, focus),
        ...races(late, early, focus),
        ...staleFills(late, early),
      ]),
    ),
    ...senders.flatMap((work) => [...retries(work, focus)]),
    ...senders.flatMap((work) => [...sharedTransactions(work, focus), ...outsideTransactions(work, focus)]),
    ...skippedRows(focus),
    ...staleMessages(writers, focus),
    ...duplicates(writers, focus),
    ...writers.flatMap((work) => [...missedWrites(work, focus)]),
    ...mostRelevant(requestsAndJobs, focus).flatMap((work) => [
      ...earlyAcks(work, focus),
      ...partialWrites(work, focus),
      ...unsyncedWrites(work, focus),
      ...unsyncedResponses(work, focus),
      ...memoryOnly(work, focus),
    ]),
  ];
}

/** Whether its steps came before the failure, and may be about the data that the assertion names. */
function mayExplainFailure({ works, roles }: Match, focus: Focus): boolean {
  // `roles` has the pattern's steps by their part in it, such as `read` and `write`.
  const steps = Object.values(roles);
  if (steps.length > 0 && steps.every((step) => focus.isAboutOthers(step))) return false;

  const isInTime = ({ sent, arrived, replied }: Exchange): boolean =>
    (replied ?? arrived ?? sent).timeNs <= focus.failure.atNs;
  return focus.mayConcern(...works) && steps.every(isInTime) && !focus.areOtherRows(steps);
}

/**
 * Ranks a match. For scale, sharing an identifier with the assertion's message is worth more than 4 in relevance, and
 * each place in `PRECEDENCE` is worth 0.25.
 */
function scoreOf({ name, works, roles }: Match, focus: Focus): number {
  // `failed` is the work that was running the assertion.
  const { failed } = focus;
  const servesFailedWork = failed !== undefined && works.some((work) => ancestryOf(work).includes(failed));
  const writesReadItem = roles.write !== undefined && focus.touches(roles.write);
  return (
    focus.relevanceOf(...works) +
    (servesFailedWork ? 2 : 0) +
    (writesReadItem ? 0.05 : 0) -
    PRECEDENCE.indexOf(name) / 4
  );
}

/** All matches that may explain the failure, the likeliest first. */
export function matchesIn(focus: Focus): Match[] {
  const matches = candidatesIn(focus).filter((match) => mayExplainFailure(match, focus));
  const scores = new Map(matches.map((match) => [match, scoreOf(match, focus)]));
  return matches.sort((a, b) => scores.get(b)! - scores.get(a)!);
}
