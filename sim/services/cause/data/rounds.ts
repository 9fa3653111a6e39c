/**
 * Splits a background loop into its rounds (iterations), so that each job is compared with the others. A round
 * starts at each request for messages, or else at the loop's head: the first step that recurs. The steps `connect,
 * poll, update, poll` become the rounds `connect`, `poll, update` and `poll`.
 */
import { increment } from "../../../data/maps.ts";
import type { Exchange, Work } from "../../../explain/data/exchange.ts";
import { isReceive } from "../../../wire/operation.ts";
import { jobsOfBatch } from "./batches.ts";

/**
 * Where a step was sent from: its stack. A real program's steps (those with a `mark`) have no stack yet, so its
 * operations on files are distinguished by their path instead.
 */
const placeOf = ({ origin, protocol, mark, values }: Exchange): string | undefined =>
  protocol === "file" && mark !== undefined ? values[0] : origin?.frames.join();

/**
 * Identifies a step across rounds, by its `shape` (its text without the values) and its place. A receive's place is
 * ignored, because a client library may send the first one from another stack, once it has connected.
 */
const keyOf = (step: Exchange): string => `${step.shape} ${isReceive(step) ? "" : (placeOf(step) ?? "")}`;

/** A step that accesses no data only prepares a connection, and cannot be the loop's head. */
const isSetUp = ({ accesses, protocol }: Exchange): boolean => accesses.length === 0 && protocol !== "sql";

/** The key of the loop's head: the first step that occurs at least `minCount` times. */
function headOf(exchanges: readonly Exchange[], minCount: number): string | undefined {
  const counts = new Map<string, number>();
  for (const step of exchanges) if (!isSetUp(step)) increment(counts, keyOf(step));
  return [...counts].find(([, count]) => count >= minCount)?.[0];
}

/** A round with a step this often has an inner loop, as a leader's does after it has taken its lock. */
const INNER_ROUNDS = 8;

/**
 * Returns the rounds of a background loop, and any other work unchanged. A consumer's round starts at each request for
 * messages, so that an empty poll is no part of the next job.
 */
export function roundsOf(work: Work): Work[] {
  if (work.kind !== "job" || work.delivery !== undefined) return [work];
  const hasMessages = ({ exchanges }: Work): boolean =>
    exchanges.some(({ deliveries }) => deliveries?.[0] !== undefined);
  if (!hasMessages(work)) return byHead(work, 2).flatMap((round) => byHead(round, INNER_ROUNDS));
  return split(work, startsRound(work)).flatMap((round) => (hasMessages(round) ? jobsOfBatch(round) : roundsOf(round)));
}

/**
 * Returns a test for the steps that start a consumer's round. Every poll does, except an empty one right after a poll
 * that returned messages: a consumer may poll several sources before it handles what the first returned.
 */
function startsRound({ exchanges }: Work): (step: Exchange) => boolean {
  const polls = new Set(exchanges.flatMap(({ deliveries, shape }) => (deliveries ? [shape] : [])));
  const isStart = (step: Exchange, index: number): boolean => {
    if (!polls.has(step.shape)) return false;
    const followsDelivery = exchanges[index - 1]?.deliveries?.[0] !== undefined;
    return step.deliveries?.[0] !== undefined || !followsDelivery;
  };
  const starts = new Set(exchanges.filter(isStart));
  return (step) => starts.has(step);
}

function byHead(work: Work, minCount: number): Work[] {
  const head = headOf(work.exchanges, minCount);
  return head === undefined ? [work] : split(work, (step) => keyOf(step) === head);
}

/** Moves the steps and waits of `work` into new rounds. Each ends where the next begins, and the last as `work` did. */
function split(work: Work, isHead: (step: Exchange) => boolean): Work[] {
  const rounds: Work[] = [];
  for (const exchange of work.exchanges) {
    if (rounds.length === 0 || isHead(exchange)) {
      const previous = rounds.at(-1);
      if (previous !== undefined) previous.end = exchange.sent;
      const loop = work.loop ?? work;
      rounds.push({ kind: "job", node: work.node, start: exchange.sent, loop, exchanges: [], waits: [] });
    }
    exchange.work = rounds.at(-1) as Work;
    exchange.work.exchanges.push(exchange);
  }

  let roundIndex = 0;
  for (const wait of work.waits) {
    while ((rounds[roundIndex]?.end?.event ?? Infinity) < wait.until.event) roundIndex += 1;
    rounds[roundIndex]?.waits.push(wait);
  }

  const lastRound = rounds.at(-1) as Work;
  if (work.interruption !== undefined) lastRound.interruption = work.interruption;
  if (work.end !== undefined) lastRound.end = work.end;
  lastRound.suspended = work.suspended;
  return rounds;
}
