/**
 * Where the message of a job came from: its receive, its publish, and the earlier jobs that got it too. For a
 * broker whose deliveries are decoded, the message ledger knows the publish. For any other queue it is found by the
 * message's content.
 *
 * A job gets its message in one of three ways: as one of a batch (`work.message`), from a broker that started the job
 * with it (`work.delivery`), or by one of its steps, such as a pop (`receiveOf`).
 *
 * A job is a `Work`: the handling of one message, or one round of a background loop. Its steps are `Exchange`s, each a
 * request with its reply. A token is a word or number in their data.
 */
import { writesOf, type Exchange, type Work } from "../../../explain/data/exchange.ts";
import { isReceive, type Delivery } from "../../../wire/operation.ts";
import { closestTo, payloadOf } from "./batches.ts";
import { replyValues, type Focus } from "./focus.ts";
import { isIdentifier, tokensIn } from "./tokens.ts";

export interface Source {
  readonly publish: Exchange;
  /** Which delivery of the message the job got. It counts from 1. */
  readonly attempt: number;
  /** The earlier jobs that got the same message. */
  readonly earlier: readonly Work[];
}

export function isEmptyPoll(step: Exchange): boolean {
  if (!isReceive(step)) return false;
  const returnedNull = step.reply?.type === "value" && step.reply.value === null;
  return returnedNull || step.deliveries?.length === 0;
}

export const receiveOf = ({ exchanges, message }: Work): Exchange | undefined =>
  message?.receive ?? exchanges.find((step) => isReceive(step) && !isEmptyPoll(step));

/** The words and numbers in its message. */
export function tokensOfMessage(work: Work): string[] {
  if (work.message !== undefined) return [...payloadOf(work.message.delivery)];
  const receive = receiveOf(work);
  return tokensIn(work.delivery?.values ?? (receive === undefined ? [] : replyValues(receive)));
}

const deliveriesOf = (work: Work): readonly Delivery[] | undefined =>
  work.message ? [work.message.delivery] : (work.delivery?.deliveries ?? receiveOf(work)?.deliveries);

const earlierJobs = (work: Work, { works }: Focus): Work[] =>
  works.filter(({ kind, start }) => kind === "job" && start.event < work.start.event);

/**
 * For a queue without message ids, such as a Redis list. The publish is a write by another node to the same server,
 * whose last value has an identifier, and only tokens that the job received. Example: `LPUSH jobs order-7`.
 */
function sourceByContent(work: Work, receive: Exchange, focus: Focus): Source | undefined {
  const contentOf = ({ values }: Exchange): string[] => tokensIn(values.slice(-1));
  const hasPayload = (job: Work, payload: readonly string[]): boolean => {
    const tokens = tokensOfMessage(job);
    return payload.some(isIdentifier) && payload.every((token) => tokens.includes(token));
  };
  const mayBePublish = (step: Exchange): boolean => {
    const isFromOtherNode = step.server === receive.server && step.client !== work.node;
    if (!isFromOtherNode || writesOf(step).length === 0 || isReceive(step)) return false;
    return step.sent.event < (receive.replied?.event ?? -1) && hasPayload(work, contentOf(step));
  };

  // The longest payload wins, and then the latest.
  const publish = focus.recording.works
    .flatMap(({ exchanges }) => exchanges)
    .filter(mayBePublish)
    .sort((a, b) => contentOf(a).length - contentOf(b).length || a.order - b.order)
    .at(-1);
  if (publish === undefined) return undefined;

  const isRepeat = (job: Work): boolean =>
    (receiveOf(job)?.replied?.event ?? -1) > publish.sent.event && hasPayload(job, contentOf(publish));
  const earlier = earlierJobs(work, focus).filter((job) => job.node === work.node && isRepeat(job));
  return { publish, attempt: earlier.length + 1, earlier };
}

/**
 * The messages that a step's node had received before it sent the step. All its jobs count, because one thread may
 * receive the messages that others handle.
 */
const deliveriesBefore = ({ client, sent }: Exchange, { works }: Focus): Delivery[] =>
  works
    .flatMap(({ exchanges, node }) => (node === client ? exchanges : []))
    .filter(({ received }) => received !== undefined && received.event <= sent.event)
    .sort((a, b) => a.order - b.order)
    .flatMap(({ deliveries = [] }) => deliveries);

/** The last delivery of the message that has the write's values. Undefined if several messages fit equally well. */
function deliveryBehind(write: Exchange, candidates: readonly Delivery[], { recording }: Focus): Delivery | undefined {
  const tokens = tokensIn(write.values);
  const related = candidates.filter((delivery) =>
    tokens.some((token) => /\d/.test(token) && payloadOf(delivery).has(token)),
  );
  const closest = closestTo(tokens, related);
  const messages = new Set(closest.map((delivery) => recording.messages?.historyOf(delivery)?.message));
  return messages.size === 1 ? closest.at(-1) : undefined;
}

/**
 * Finds the publish of the job's message. Undefined if that was not seen. If the job has several messages or none,
 * the values of `write` select one.
 */
export function sourceOf(work: Work, focus: Focus, write?: Exchange): Source | undefined {
  if (work.kind !== "job") return undefined;
  const deliveries = deliveriesOf(work);
  const receive = receiveOf(work);
  if (deliveries === undefined && receive !== undefined) {
    // The job wrote before it received, so this message is for the next round of its loop.
    if (write !== undefined && write.order < receive.order) return undefined;
    return sourceByContent(work, receive, focus);
  }

  let delivery: Delivery | undefined;
  if (deliveries?.length === 1) delivery = deliveries[0];
  else if (write !== undefined) delivery = deliveryBehind(write, deliveries ?? deliveriesBefore(write, focus), focus);

  const { messages } = focus.recording;
  const history = delivery && messages?.historyOf(delivery);
  if (history?.message.publish === undefined) return undefined;

  const isSame = (other: Delivery): boolean =>
    other.group === delivery?.group && messages?.historyOf(other)?.message === history.message;
  const earlier = earlierJobs(work, focus).filter((job) => deliveriesOf(job)?.some(isSame));
  return { publish: history.message.publish.operation as Exchange, attempt: history.attempt, earlier };
}
