/**
 * Patterns in which a consumer loses a message, or applies messages out of order.
 *
 * - early-ack: it acknowledges a message before its write is confirmed, and the write never takes effect.
 * - stale-message: the write for an older message overwrites the write for a newer one.
 *
 * In an early-ack, the consumer receives `order-7`, acknowledges it, and crashes before its INSERT. In a stale-message,
 * `price=1` is published before `price=2`, but is redelivered and written last. A job is the handling of one message,
 * and its steps are the requests that it sends. `focus.writes` tests whether a step writes what the assertion read.
 */
import { writesOf, type Exchange, type Work } from "../../../../explain/data/exchange.ts";
import { isOpaque } from "../../../../wire/opaque.ts";
import type { Focus } from "../focus.ts";
import { serviceOf } from "../recorder.ts";
import { receiveOf, sourceOf, tokensOfMessage } from "../sources.ts";
import { isIdentifier, tokensIn } from "../tokens.ts";
import { applied, isBefore, isOfBroker, mayHaveWrittenUnseen, meet, type Match } from "./match.ts";
import { hasFailed, missingStep } from "./partial.ts";

/** A client that buffers its acknowledgements may send one this long after the program's next request. */
const FLUSH_NS = 5e6;
/** How many overwrites are examined. Each needs a search for its publish. */
const MAX_OVERWRITES = 20;

/**
 * Whether the consumer's service may have stored the message after all. A step of another job counts if it has one of
 * the message's ids, because steps can be attributed to the wrong job.
 */
function mayBeStored(work: Work, focus: Focus): boolean {
  const { names } = focus.recording;
  const ids = tokensOfMessage(work).filter(isIdentifier);
  const isAboutMessage = (step: Exchange): boolean =>
    step.work === work || tokensIn(step.values).some((id) => ids.includes(id));
  const stores = (step: Exchange): boolean => {
    const isKnownWrite = step.applied !== undefined && !isOfBroker(step) && focus.writes(step);
    return isKnownWrite || mayHaveWrittenUnseen(step);
  };

  return focus.works
    .filter(({ kind, node }) => kind === "job" && serviceOf(node, names) === serviceOf(work.node, names))
    .flatMap(({ exchanges }) => exchanges)
    .some((step) => step.sent.event >= work.start.event && stores(step) && isAboutMessage(step));
}

/** The broker got the acknowledgement of a message whose write had no reply yet, and that write never took effect. */
export function* earlyAcks(work: Work, focus: Focus): Generator<Match> {
  // One commit of Kafka covers many records, which `partialWrites` compares with other batches.
  const ack = work.exchanges.find(({ acks = [], arrived, protocol }) => acks[0] && arrived && protocol !== "kafka");
  if (work.kind !== "job" || ack === undefined) return;
  if ((work.delivery ?? receiveOf(work)) === undefined) return;

  const usesData = (step: Exchange): boolean => step.accesses.length > 0 || isOpaque(step);
  const steps = work.exchanges.filter((step) => !isOfBroker(step) && usesData(step));
  // The step had no reply when the acknowledgement was sent, and was not sent long before it.
  const isUnconfirmedAtAckTime = ({ sent, received }: Exchange): boolean => {
    const isUnconfirmedAtAck = (received?.event ?? Infinity) > ack.sent.event;
    return isUnconfirmedAtAck && ack.sent.timeNs - sent.timeNs < FLUSH_NS;
  };
  const failed = steps.find((step) => isUnconfirmedAtAckTime(step) && hasFailed(step) && focus.writes(step));
  // A consumer that looks something up first may have decided that the message needs no write.
  if (failed === undefined && !steps.every(isUnconfirmedAtAckTime)) return;
  if (mayBeStored(work, focus)) return;

  // The evidence is a write that failed, a write that other jobs made, or the message's id in the assertion.
  const next = failed === undefined ? missingStep(work, undefined, focus) : undefined;
  const isLostWrite = next !== undefined && !isOfBroker(next) && focus.writes(next);
  const missing = isLostWrite ? next : undefined;
  const hasLostWrite = failed !== undefined || isLostWrite;
  if (!hasLostWrite && !focus.mentions(tokensOfMessage(work).filter(isIdentifier))) return;

  const roles = { end: ack, ...(failed && { failed }) };
  yield { name: "early-ack", works: [work], roles, ...(missing && { missing }) };
}

/** An item's last write came from an older message than the write that it replaced. */
export function* staleMessages(works: readonly Work[], focus: Focus): Generator<Match> {
  const writes = works
    .filter((work) => work.kind === "job" && focus.mayConcern(work))
    .flatMap(applied)
    .filter((step) => !isOfBroker(step) && focus.writes(step))
    .filter((step) => writesOf(step).every(({ verb }) => verb === "set" || verb === "delete"))
    .sort((a, b) => (isBefore(a, b) ? -1 : 1));

  // Each item's last write, with the last different write that it replaced.
  const pairs = writes.flatMap((write) => {
    const sameItem = writes.filter((step) => meet(writesOf(step), writesOf(write)));
    const otherWrite = sameItem.findLast((step) => step.work !== write.work && step.text !== write.text);
    return sameItem.at(-1) === write && otherWrite !== undefined ? [{ write, otherWrite }] : [];
  });
  pairs.sort((a, b) => focus.relevanceOf(b.write.work) - focus.relevanceOf(a.write.work));

  for (const { write, otherWrite } of pairs.slice(0, MAX_OVERWRITES)) {
    const older = sourceOf(write.work, focus, write);
    const newer = older && sourceOf(otherWrite.work, focus, otherWrite);
    if (older === undefined || newer === undefined) continue;
    if (older.publish.order >= newer.publish.order) continue;

    // If the older message was redelivered, its first delivery is shown too.
    const firstAttempt = older.earlier.filter((work) => work !== otherWrite.work).slice(0, 1);
    const involved = [write.work, otherWrite.work, ...firstAttempt];
    yield { name: "stale-message", works: involved, roles: { write, otherWrite } };
  }
}
