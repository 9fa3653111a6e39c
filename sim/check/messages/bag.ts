/**
 * Checks queues that deliver at least once and in any order, such as work queues, like Jepsen's total-queue. Every
 * acknowledged message must be delivered, and every delivered message must have been enqueued. Duplicates are allowed,
 * and counted.
 *
 * An undelivered message is lost only if the queue was drained. The evidence is a later dequeue that finds the queue
 * empty. A dequeue without a response may hide a message until its redelivery, so after one, the evidence must come
 * from a session that began later. Many test harnesses do not record empty results, and are assumed to have drained
 * the queue.
 *
 * total-queue assumes that a message is redelivered if its dequeue did not complete. That is false for a dequeue that
 * also acknowledges its message, which the history marks with `mayConsume`. Each such dequeue with an unknown outcome
 * can explain one missing message of its queue.
 *
 * "Bag" is the name of this model. An operation's `key` names its queue, and the outcome `info` means no response.
 */
import { groupBy } from "../../data/group-by.ts";
import { getOrAdd } from "../../data/maps.ts";
import { minOf, sumBy } from "../../data/sum.ts";
import { UNKNOWN } from "../beginnings.ts";
import { CheckError } from "../check-error.ts";
import { mustFit, type Operation } from "../history.ts";
import { isOfDrain } from "../import/drains.ts";
import { valueText } from "../models/model.ts";
import { failureAt, type Verdict } from "../verdict.ts";
import { count, shown, Words } from "../words.ts";
import { BAG_FUNCTIONS } from "./functions.ts";
import { say } from "../sentence.ts";
import { worded } from "../worded.ts";

/** The operations on one value in one queue. */
interface Message {
  /** The enqueues, including unacknowledged ones that may have taken effect. */
  readonly puts: Operation[];
  readonly deliveries: Operation[];
  /** The number of copies in the initial state. */
  readonly initialCopies: number;
}

/** Checks a history. Throws a `HistoryError` that lists every malformed operation. */
export function judgeBag(operations: readonly Operation[], lines?: readonly number[], initial?: unknown): Verdict {
  mustFit(operations, misfit, lines);
  const messages = messagesOf(operations, initialMessages(initial));
  const base = {
    consistency: "delivered",
    model: "bag",
    algorithm: "counting deliveries",
    operations: operations.length,
    explored: operations.length,
    ...(initial !== undefined && { initial: [{ value: initial }] }),
  };

  const words = new Words(operations);
  // With an unknown initial state, any delivered message may have been in the queue from the start.
  const unexpectedDelivery = initial === UNKNOWN ? undefined : firstUnexpected(messages);
  if (unexpectedDelivery !== undefined) {
    return {
      ...base,
      verdict: "fail",
      ...worded(say`unexpected: ${words.did(unexpectedDelivery)}, which had not been enqueued`),
      anomalies: ["unexpected"],
      failure: failureAt([unexpectedDelivery]),
    };
  }

  const missing = messages.flatMap(undelivered);
  if (missing.length === 0) return { ...base, ...summary(messages) };
  const shortfalls = shortfallsOf(missing, operations);
  if (shortfalls.length === 0) {
    return {
      ...base,
      verdict: "unknown",
      detail: `${count(missing.length, "acknowledged message")} had not been delivered when the history ended, and may still be queued or in flight: no later consumer found the queue empty`,
    };
  }

  const shortfall = shortfalls.find((candidate) => lostIn(candidate) > 0);
  if (shortfall === undefined) return { ...base, verdict: "unknown", detail: ambiguityText(shortfalls) };

  const lost = shortfall.puts[0]!;
  const { last } = shortfall.drain;
  const evidence = last === undefined ? "" : say`, although ${words.did(last)}`;
  const detail = say`lost: ${words.hadDone(lost)}, but ${shown(lost.input)} was never delivered${evidence}`;
  return {
    ...base,
    verdict: "fail",
    ...worded(say`${detail}${unexplainedText(shortfall)}`),
    anomalies: ["lost"],
    failure: failureAt(last === undefined ? [lost] : [lost, last]),
    ...(last === undefined && { hint: ASSUMED_DRAINED_HINT }),
  };
}

/** How many acknowledged messages were certainly never delivered, and how many more may not have been. */
export function lostFromBag(operations: readonly Operation[]): { readonly lost: number; readonly uncertain: number } {
  const shortfalls = shortfallsOf(messagesOf(operations, []).flatMap(undelivered), operations);
  const lost = sumBy(shortfalls, (shortfall) => lostIn(shortfall));
  return { lost, uncertain: shortfalls.flatMap(({ puts }) => puts).length - lost };
}

/** The messages that are missing from one queue, although it was drained. */
interface Shortfall {
  readonly puts: readonly Operation[];
  readonly drain: Drain;
}

/** The shortfalls of the drained queues, in the order of their first messages in `missing`. */
function shortfallsOf(missing: readonly Operation[], operations: readonly Operation[]): Shortfall[] {
  const byKey = groupBy(operations, ({ key }) => key);
  // In reverse, so that each client's first operation is the entry that stays.
  const sessionStarts = new Map(operations.toReversed().map(({ client, invoked }) => [client, invoked]));
  const keys = new Set(missing.map(({ key }) => key));
  const drains = new Map([...keys].map((key) => [key, drainOf(byKey.get(key)!, sessionStarts)]));

  const shortfalls = new Map<string, Shortfall & { readonly puts: Operation[] }>();
  for (const enqueue of missing) {
    const shortfall = shortfalls.get(enqueue.key) ?? { puts: [], drain: drains.get(enqueue.key)! };
    if (!isDrained(enqueue, shortfall.drain)) continue;
    shortfall.puts.push(enqueue);
    shortfalls.set(enqueue.key, shortfall);
  }
  return [...shortfalls.values()];
}

/** How many of the missing messages cannot be explained by dequeues with an unknown outcome. */
const lostIn = ({ puts, drain }: Shortfall): number => Math.max(0, puts.length - drain.unknown);

function ambiguityText(shortfalls: readonly Shortfall[]): string {
  const puts = shortfalls.flatMap((shortfall) => shortfall.puts);
  const unknown = sumBy(shortfalls, ({ drain }) => drain.unknown);
  const isSingle = puts.length === 1;
  const messages = isSingle
    ? `the acknowledged message ${shown(puts[0]!.input)} was`
    : `${count(puts.length, "acknowledged message")} were`;
  const them = isSingle ? "it" : "them";
  return `${messages} never delivered, but ${count(unknown, "dequeue")} with an unknown outcome may have removed ${them}. To decide that, let \`dequeue\` return a message even if its acknowledgement fails, and \`fail()\` if it removed none`;
}

function unexplainedText({ puts, drain: { unknown } }: Shortfall): string {
  if (unknown === 0) return "";
  return `; ${count(puts.length, "message")} are missing, and ${count(unknown, "dequeue")} with an unknown outcome cannot have removed them all`;
}

const ASSUMED_DRAINED_HINT =
  "This assumes that the queue was drained. To be sure, dequeue until the queue is empty and record the empty result.";

function initialMessages(initial: unknown): readonly unknown[] {
  if (initial === undefined || initial === null || initial === UNKNOWN) return [];
  if (Array.isArray(initial)) return initial as readonly unknown[];
  throw new CheckError(
    `the initial state of the bag model must be a list of messages or unknown, not ${shown(initial)}`,
  );
}

function messagesOf(operations: readonly Operation[], initialValues: readonly unknown[]): Message[] {
  const messages = new Map<string, Message>();
  const messageFor = (key: string, value: unknown): Message => {
    const text = valueText(value);
    const name = `${text} ${key}`;
    return getOrAdd(messages, name, () => ({
      puts: [],
      deliveries: [],
      initialCopies: initialValues.filter((item) => valueText(item) === text).length,
    }));
  };

  for (const operation of operations) {
    if (operation.f === "enqueue") messageFor(operation.key, operation.input).puts.push(operation);
    else if (isDelivery(operation)) messageFor(operation.key, operation.output).deliveries.push(operation);
    else if (isLateDelivery(operation)) messageFor(operation.key, operation.notes?.consumed).deliveries.push(operation);
  }
  return [...messages.values()];
}

const isDelivery = ({ f, outcome, output }: Operation): boolean =>
  f === "dequeue" && outcome === "ok" && (output ?? null) !== null;

/** A dequeue can time out and still consume a message, which the history then notes. */
const isLateDelivery = ({ f, notes }: Operation): boolean => f === "dequeue" && (notes?.consumed ?? null) !== null;

/** The first delivery that completed before its message was enqueued. */
function firstUnexpected(messages: readonly Message[]): Operation | undefined {
  const strays = messages
    .filter(({ initialCopies }) => initialCopies === 0)
    .flatMap(({ puts, deliveries }) => {
      const first = minOf(puts, ({ invoked }) => invoked);
      return deliveries.filter(({ returned }) => returned < first);
    });
  return strays.sort((a, b) => a.returned - b.returned)[0];
}

/** The acknowledged enqueues of a value that have no delivery. With three enqueues and one delivery, the last two. */
function undelivered({ puts, deliveries }: Message): Operation[] {
  const acknowledged = puts.filter(({ outcome }) => outcome === "ok");
  return acknowledged.slice(Math.min(deliveries.length, acknowledged.length));
}

/** The evidence that one queue was drained. */
interface Drain {
  /** The last dequeue that showed the queue to be empty. */
  readonly last?: Operation | undefined;
  /** Whether the queue is assumed to be drained, although no empty result was recorded. */
  readonly isAssumed: boolean;
  /** When the last dequeue ended. A message enqueued after that cannot have been drained. */
  readonly ended: number;
  /** How many dequeues may have removed a message without returning it. */
  readonly unknown: number;
}

/** `operations` are those of one queue. `sessionStarts` has the start of each client's session. */
function drainOf(operations: readonly Operation[], sessionStarts: ReadonlyMap<string, number>): Drain {
  const dequeues = operations.filter((operation) => operation.f === "dequeue");
  const findsNothing = (dequeue: Operation): boolean => dequeue.outcome === "ok" && !isDelivery(dequeue);
  const lastUnanswered = dequeues.findLast(({ outcome }) => outcome === "info");

  // An empty result with a `version` means only that nothing is available now: messages may be in flight or blocked.
  const showsEmpty = (dequeue: Operation): boolean => findsNothing(dequeue) && dequeue.version === undefined;
  // A dequeue without a response may hold a message until its redelivery. A session that began after that dequeue
  // is taken to show that the redelivery timeout has passed.
  const isConclusive = ({ client }: Operation): boolean =>
    lastUnanswered === undefined || (sessionStarts.get(client) as number) > lastUnanswered.invoked;
  const last = dequeues.findLast((dequeue) => showsEmpty(dequeue) && isConclusive(dequeue));

  const final = dequeues.at(-1);
  // The simulator's own runs record empty results, and end on time whether or not the queue is drained, so a drain
  // is never inferred from their lack. An imported operation has the `invokeEvent` -1, and `isOfDrain` if it came from
  // an explicit drain.
  const isSimulated = final !== undefined && final.invokeEvent >= 0;
  const omitsEmptyResults = !isSimulated && !dequeues.some(findsNothing);
  const isAssumed = final !== undefined && (isOfDrain(final) || (omitsEmptyResults && final !== lastUnanswered));

  // With a separate `ack`, a dequeue removes nothing.
  const hasAcks = operations.some((operation) => operation.f === "ack");
  return {
    last,
    // `consumed: null` marks a `mayConsume` dequeue whose message, if any, is unknown.
    unknown: hasAcks ? 0 : dequeues.filter(({ notes }) => notes?.consumed === null).length,
    ended: dequeues.reduce(
      (latest, { outcome, returned }) => (outcome === "ok" ? Math.max(latest, returned) : latest),
      -1,
    ),
    isAssumed,
  };
}

/** Whether the queue was drained after this enqueue completed. */
function isDrained(enqueue: Operation, { last, isAssumed, ended }: Drain): boolean {
  if (last !== undefined) return last.invoked > enqueue.returned;
  return isAssumed && enqueue.returned < ended;
}

function summary(messages: readonly Message[]): Pick<Verdict, "verdict" | "detail"> {
  const sum = (countIn: (message: Message) => number): number => sumBy(messages, (message) => countIn(message));
  const acknowledged = sum(({ puts }) => puts.filter(({ outcome }) => outcome === "ok").length);
  const duplicates = sum(({ puts, deliveries, initialCopies }) =>
    Math.max(0, deliveries.length - Math.max(1, puts.length + initialCopies)),
  );

  if (acknowledged === 0) {
    return { verdict: "unknown", detail: "no enqueue was acknowledged, so there is nothing to check" };
  }
  const repeated = duplicates === 0 ? "no duplicates" : count(duplicates, "duplicate delivery", "duplicate deliveries");
  return { verdict: "pass", detail: `${count(acknowledged, "message")} acknowledged and delivered; ${repeated}` };
}

/** What is wrong with the shape of an operation, or undefined if the model accepts it. */
function misfit({ f, input, outcome }: Operation): string | undefined {
  if (!BAG_FUNCTIONS.includes(f)) {
    return `the bag model does not support ${f}; its operations are ${BAG_FUNCTIONS.join(", ")}`;
  }
  if (outcome === "mismatch") return `only cas can fail with a mismatch, not ${f}`;
  return f === "enqueue" && (input ?? null) === null ? "enqueue needs a value" : undefined;
}
