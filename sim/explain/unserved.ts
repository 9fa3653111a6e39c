/**
 * Wording for a disruption in which operations failed, timed out or were slow. Its sentence has up to two parts:
 *
 * - the counts: "12 of 80 operations time out and 9 are slow (worst 210ms)";
 * - the outage, if there was a time in which no operation of some kind succeeded.
 */
import { sum } from "../data/sum.ts";
import { HARMS, type Disruption, type Harm } from "../metrics/disruptions/disruption.ts";
import { lengthOf, type OutageFloors } from "../metrics/outages/outage.ts";
import { formatInstant } from "../text/times.ts";
import { byCount, countOf, formatCount, formatDuration } from "../text/units.ts";
import type { Fact } from "./facts/kinds.ts";
import { outageFactIn, silenceText, withStatedLength } from "./outages.ts";
import { listOf } from "./value.ts";

export type Unserved = Extract<Disruption, { type: "unserved" }>;

const MAX_LISTED_ERRORS = 2;
/** The names of operations that are English nouns. */
const NOUN = /^(read|write|send|add|remove|increment|decrement|append|delete|poll|transfer|operation)$/;

export function unservedText(
  disruption: Unserved,
  floors: OutageFloors,
  hasDetails = false,
  facts: readonly Fact[] = [],
): string {
  const { fromNs, untilNs, outages } = disruption;
  const isLong = untilNs - fromNs >= floors.partialNs;
  const harms = harmsText(disruption, false);
  const counts = isLong ? `until ${formatInstant(untilNs)}, ${harmsText(disruption, true)}` : harms;

  // The counts already describe a partial outage. One client's outage is a detail.
  const listed = outages.find(({ scope }) => scope !== "some" && (hasDetails || scope !== "client"));
  if (listed === undefined) {
    const isStated = disruption.silence && outageFactIn(disruption.silence, "all", facts)?.count === 1;
    const silenceNs = isStated && !hasDetails ? undefined : silenceNsOf(disruption, facts);
    return silenceNs ? `${counts}; no operation succeeds for ${formatDuration(silenceNs)}` : counts;
  }
  const outage = withStatedLength(listed, facts);
  const outageText = silenceText(outage);
  const datedOutageText = `from ${formatInstant(outage.fromNs)}, ${outageText}`;
  const startDelayNs = outage.fromNs - fromNs;

  // An outage that lasts beyond the next fault's start has its other operations on the next line.
  const toleranceNs = Math.max(floors.totalNs, 8 * (outage.resolutionNs ?? 0));
  const outlastsLine = startDelayNs <= 0 && outage.untilNs - untilNs > toleranceNs;
  if (outlastsLine) return `${outageText}; ${harms}, counting those sent until ${formatInstant(untilNs)}`;

  const startsTogether = startDelayNs < Math.min(floors.partialNs, lengthOf(outage));
  const endsTogether = untilNs - outage.untilNs < floors.partialNs;

  // The headline has stated the run's only outage, and the line's time is its start.
  const isOnlyOutage = outageFactIn(outage, outage.scope, facts)?.count === 1 && outage.silenceNs === undefined;
  if (isOnlyOutage && startsTogether && !hasDetails) return endsTogether ? harmsText(disruption, false, true) : counts;
  if (!startsTogether || !endsTogether) return `${counts}; ${datedOutageText}`;

  // The line bears the time of the first harmed operation, and others may have succeeded after that.
  const startsNoticeablyLater = startDelayNs > 0.05 * lengthOf(outage);
  return `${startsNoticeablyLater ? datedOutageText : outageText}: ${harms}`;
}

/** The longest time without any success within a partial outage, if there was one. */
function silenceNsOf({ silence, outages }: Unserved, facts: readonly Fact[]): number | undefined {
  if (silence) return lengthOf(outageFactIn(silence, "all", facts) ?? silence);
  const ofClients = outages.find(({ scope }) => scope === "client");
  return ofClients && withStatedLength(ofClients, facts).silenceNs;
}

/** The counts. Each operation is counted once. `showsTotal` adds the "of 80". In an outage, the slow ones "wait". */
function harmsText(disruption: Unserved, showsTotal: boolean, isInOutage = false): string {
  // If only one kind of operation was harmed, the sentence names it.
  const harmedKinds = disruption.counts.filter((counts) => HARMS.some((harm) => counts[harm] > 0));
  const allKinds = { operation: "operation", sent: totalOf(disruption, "sent") };
  const { operation, sent } = harmedKinds.length === 1 ? harmedKinds[0]! : allKinds;

  const phrases = predicatesOf(disruption, isInOutage).map(({ count, predicate }, position) => {
    if (position > 0) return `${formatCount(count)} ${predicate}`;
    if (showsTotal && count < sent) return `${formatCount(count)} of ${operations(sent, operation)} ${predicate}`;
    return `${operations(count, operation)} ${predicate}`;
  });
  return listOf(phrases);
}

/** What happened to how many operations, for each outcome that occurred. */
function predicatesOf(disruption: Unserved, isInOutage: boolean): { count: number; predicate: string }[] {
  const { failed, timedOut, unknown, pending, slow } = countOutcomes(disruption);
  const worst = formatDuration(disruption.slowestNs);
  // The errors are listed once: with the failures, or else with the unknown outcomes.
  const errors = errorsText(disruption.errors);
  const errorsOfUnknown = failed > 0 ? "" : errors;

  const predicates = [
    { count: failed, predicate: byCount(failed, "fails", "fail") + errors },
    { count: timedOut, predicate: byCount(timedOut, "times out", "time out") },
    { count: unknown, predicate: `${byCount(unknown, "has", "have")} an unknown outcome${errorsOfUnknown}` },
    { count: pending, predicate: `${byCount(pending, "is", "are")} pending at the end` },
    {
      count: slow,
      predicate: byCount(slow, `takes ${worst}`, isInOutage ? `wait, up to ${worst}` : `are slow (worst ${worst})`),
    },
  ];
  return predicates.filter(({ count }) => count > 0);
}

function countOutcomes(disruption: Unserved) {
  const { outcomes, errors } = disruption;
  if (outcomes) {
    const { failed, timedOut, unknown, pending, ok, mismatch, refused } = outcomes;
    return { failed, timedOut, unknown, pending, slow: ok + mismatch + refused };
  }

  // Traces of 0.15 have no `outcomes`. There an unknown outcome without an error counts as a timeout.
  const unknownOrTimedOut = totalOf(disruption, "unknown");
  const timedOut = errors.length === 0 ? unknownOrTimedOut : 0;
  return {
    failed: totalOf(disruption, "failed"),
    timedOut,
    unknown: unknownOrTimedOut - timedOut,
    pending: totalOf(disruption, "pending"),
    slow: totalOf(disruption, "slow"),
  };
}

const totalOf = ({ counts }: Unserved, column: Harm | "sent"): number => sum(counts.map((row) => row[column]));

export const harmedIn = (disruption: Unserved): number => sum(HARMS.map((harm) => totalOf(disruption, harm)));

/** `3 writes`, or `3 cas calls`. */
export const operations = (count: number, name: string): string =>
  countOf(count, NOUN.test(name) ? name : `${name} call`);

/** Such as ` (no leader, timeout, …)`. Empty without errors. */
export function errorsText(errors: readonly string[]): string {
  if (errors.length === 0) return "";
  const listed = errors.slice(0, MAX_LISTED_ERRORS);
  if (errors.length > MAX_LISTED_ERRORS) listed.push("…");
  return ` (${listed.join(", ")})`;
}
