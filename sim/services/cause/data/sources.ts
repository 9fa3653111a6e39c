/** Where the message of a job came from: its receive, its publish, and the earlier jobs that got it too. */
import { writesOf, type Exchange, type Work } from "../../../explain/data/exchange.ts";
import { isReceive, type Delivery } from "../../../wire/operation.ts";
import { replyValues, type Focus } from "./focus.ts";
import { isIdentifier, tokensIn } from "./tokens.ts";

export interface Source {
  readonly publish: Exchange;
  /** Which delivery of the message the job got. It counts from 1. */
  readonly attempt: number;
  readonly earlier: readonly Work[];
}

export const receiveOf = ({ exchanges }: Work): Exchange | undefined => exchanges.find(isReceive);

/** The words and numbers in its message. */
export function tokensOfMessage(work: Work): string[] {
  const receive = receiveOf(work);
  return tokensIn(work.delivery?.values ?? (receive === undefined ? [] : replyValues(receive)));
}

const deliveriesOf = (work: Work): readonly Delivery[] | undefined =>
  work.delivery?.deliveries ?? receiveOf(work)?.deliveries;

const earlierJobs = (work: Work, { works }: Focus): Work[] =>
  works.filter(({ kind, start }) => kind === "job" && start.event < work.start.event);

/** Without ids of messages, the publish is the last write to the same server whose whole payload the job received. */
function sourceByContent(work: Work, focus: Focus): Source | undefined {
  const receive = receiveOf(work);
  if (receive === undefined) return undefined;
  const payloadOf = ({ values }: Exchange): string[] => tokensIn(values.slice(-1));
  const has = (job: Work, payload: readonly string[]): boolean => {
    const tokens = tokensOfMessage(job);
    return payload.some(isIdentifier) && payload.every((token) => tokens.includes(token));
  };
  const publish = focus.recording.works
    .flatMap(({ exchanges }) => exchanges)
    .filter((one) => one.server === receive.server && one.client !== work.node && writesOf(one).length > 0)
    .filter((one) => one.sent.event < (receive.replied?.event ?? -1) && !isReceive(one) && has(work, payloadOf(one)))
    .sort((a, b) => payloadOf(a).length - payloadOf(b).length || a.order - b.order)
    .at(-1);
  if (publish === undefined) return undefined;
  const isRepeat = (job: Work): boolean =>
    (receiveOf(job)?.replied?.event ?? -1) > publish.sent.event && has(job, payloadOf(publish));
  const earlier = earlierJobs(work, focus).filter((job) => job.node === work.node && isRepeat(job));
  return { publish, attempt: earlier.length + 1, earlier };
}

/** Undefined if the work has no message or several, or if the publish was not seen. */
export function sourceOf(work: Work, focus: Focus): Source | undefined {
  if (work.kind !== "job") return undefined;
  const deliveries = deliveriesOf(work);
  if (deliveries === undefined) return sourceByContent(work, focus);
  const { messages } = focus.recording;
  const history = deliveries.length === 1 ? messages?.historyOf(deliveries[0] as Delivery) : undefined;
  if (history?.message.publish === undefined) return undefined;
  const isSame = (one: Delivery): boolean =>
    one.group === deliveries[0]?.group && messages?.historyOf(one)?.message === history.message;
  const earlier = earlierJobs(work, focus).filter((job) => deliveriesOf(job)?.some(isSame));
  return { publish: history.message.publish.operation as Exchange, attempt: history.attempt, earlier };
}
