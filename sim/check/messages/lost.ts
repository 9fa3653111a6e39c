/**
 * Counts the acknowledged messages that a run lost, for a message log such as Kafka. The evidence is either the
 * polls of a final reader (a client named `final-…`, which reads after the workload), or the brokers' logs. Both
 * counting functions return null if they cannot tell, and add the lost sends to `lostSends`, if it is given.
 *
 * `inSteps` converts a plain send or poll to the list of steps that `sentBy` and `polledBy` read.
 */
import type { Operation } from "../history.ts";
import { valueText } from "../models/model.ts";
import { polledBy, sentBy } from "./partitions.ts";
import { inSteps } from "./plain.ts";

interface KeyedValue {
  readonly key: string;
  readonly value: unknown;
}

const messageId = ({ key, value }: KeyedValue): string => `${key} ${valueText(value)}`;

/**
 * Counts the messages that the final reader never got. That needs proof that it reached the end: an empty poll of
 * all logs (the key ""). Only sends that were acknowledged before that poll count.
 */
export function lostMessages(operations: readonly Operation[], lostSends?: Set<Operation>): number | null {
  const finalPolls = operations.filter(
    ({ f, client, outcome }) => f === "poll" && outcome === "ok" && client.startsWith("final-"),
  );
  const emptyPoll = finalPolls.findLast((poll) => poll.key === "" && polledBy(poll).length === 0);
  if (emptyPoll === undefined) return null;

  const found = new Set<string>();
  for (const poll of finalPolls) for (const message of polledBy(inSteps(poll))) found.add(messageId(message));

  const acknowledgedBefore = operations.filter(
    ({ outcome, returned }) => outcome === "ok" && returned < emptyPoll.invoked,
  );
  // An operation appears once for each of its lost messages.
  const lost: Operation[] = [];
  for (const operation of acknowledgedBefore) {
    for (const message of sentBy(inSteps(operation))) if (!found.has(messageId(message))) lost.push(operation);
  }
  for (const send of lost) lostSends?.add(send);
  return lost.length;
}

/** Counts the acknowledged messages that are in no broker's log. It needs the logs, and an offset for every send. */
export function unloggedMessages(
  operations: readonly Operation[],
  logs: readonly (readonly KeyedValue[])[] | undefined,
  lostSends?: Set<Operation>,
): number | null {
  const sends = operations.filter(({ f, outcome }) => f === "send" && outcome === "ok");
  // With acks=0 a send has no offset, and its record may still be in flight.
  const hasOffset = ({ output }: Operation): boolean => typeof output === "number" && output >= 0;
  if (logs === undefined || sends.length === 0 || !sends.every(hasOffset)) return null;

  const found = new Set(logs.flat().map(messageId));
  const lost = sends.filter(({ key, input }) => !found.has(messageId({ key, value: input })));
  for (const send of lost) lostSends?.add(send);
  return lost.length;
}

/** The sends whose message some poll returned. */
export function polledSends(operations: readonly Operation[], sends: readonly Operation[]): Operation[] {
  const polls = sends.length === 0 ? [] : operations.filter(({ f, outcome }) => f !== "send" && outcome === "ok");
  const polled = new Set(polls.flatMap((poll) => polledBy(inSteps(poll)).map(messageId)));
  return sends.filter(({ f, key, input }) => f === "send" && polled.has(messageId({ key, value: input })));
}
