/**
 * Splits a round of a consumer's loop that received several messages into one job for each. A step belongs to the
 * message with which it shares the most tokens. Ties are broken by assuming that messages are handled in order.
 *
 * A round is one iteration of the loop, a step is a request that it sent, and a token is a word or number. The round
 * `receive [job-1, job-2], INSERT job-1, ack, INSERT job-2, ack` becomes `receive, INSERT job-1, ack` and
 * `INSERT job-2, ack`.
 */
import type { Exchange, Work } from "../../../explain/data/exchange.ts";
import type { Delivery } from "../../../wire/operation.ts";
import { isIdentifier, tokensIn } from "./tokens.ts";

const payloads = new WeakMap<Delivery, ReadonlySet<string>>();

/** The words and numbers in a message, and its id. */
export function payloadOf(delivery: Delivery): ReadonlySet<string> {
  const { body, values, id = "", offset } = delivery;
  // An acknowledgement names an entry of a stream by its id. An offset could be mistaken for a value.
  let texts = values ?? [body];
  if (values !== undefined && offset === undefined) texts = [...values, id];

  if (!payloads.has(delivery)) payloads.set(delivery, new Set(tokensIn(texts)));
  return payloads.get(delivery) as ReadonlySet<string>;
}

/** The messages that have the most of these tokens. */
export function closestTo(tokens: readonly string[], messages: readonly Delivery[]): Delivery[] {
  const counts = messages.map((message) => tokens.filter((token) => payloadOf(message).has(token)).length);
  const highest = counts.reduce((a, b) => Math.max(a, b), 0);
  return messages.filter((_, index) => counts[index] === highest);
}

/**
 * The message that each step handles. Undefined if a step or a transaction covers several messages, as a bulk insert
 * or a joint acknowledgement does.
 */
function ownersOf(steps: readonly Exchange[], batch: readonly Delivery[]): Map<object, Delivery> | undefined {
  const owners = new Map<object, Delivery>();
  const acksFirst = steps[0]?.acks !== undefined;
  // The message that is in progress if they are handled in order.
  let expected = batch[0] as Delivery;

  for (const step of steps) {
    // A small number may be a computed value that only happens to be in another message.
    const tokens = tokensIn(step.values).filter((token) => !/^\d{1,3}$/.test(token));
    const closest = closestTo(tokens, batch);
    const notYetPassed = closest.find((message) => batch.indexOf(message) >= batch.indexOf(expected));
    const owner = notYetPassed ?? (closest.at(-1) as Delivery);

    const isOfOtherMessage = (id: string): boolean =>
      !payloadOf(owner).has(id) && batch.some((message) => payloadOf(message).has(id));
    if (tokens.filter(isIdentifier).some(isOfOtherMessage)) return undefined;
    // `begin` is the first statement of the step's transaction.
    if (step.begin && owners.get(step.begin) !== owner) return undefined;
    owners.set(step, owner);

    // After an acknowledgement the next message begins, unless the consumer acknowledges each message before
    // handling it.
    const endsMessage = step.acks !== undefined && !acksFirst;
    expected = endsMessage ? (batch[batch.indexOf(owner) + 1] ?? owner) : owner;
  }
  return owners;
}

/** Returns one job for each message, and moves the round's steps and waits to them; or else the unsplit round. */
export function jobsOfBatch(round: Work): Work[] {
  const [receive, ...steps] = round.exchanges;
  const batch = receive?.deliveries ?? [];
  const owners = batch.length > 1 && steps.length > 0 ? ownersOf(steps, batch) : undefined;
  if (receive === undefined || owners === undefined) return [round];

  const jobs = [...new Set(owners.values())].map((delivery, index): Work => {
    const exchanges = [...(index === 0 ? [receive] : []), ...steps.filter((step) => owners.get(step) === delivery)];
    const last = exchanges.at(-1) as Exchange;
    // An acknowledged job that others follow has ended, so it does not inherit the round's end or interruption.
    const isOver = last !== steps.at(-1) && exchanges.some(({ acks }) => acks !== undefined);
    const base = isOver ? { kind: round.kind, node: round.node, end: last.received ?? last.sent } : round;
    const start = (exchanges[0] as Exchange).sent;
    return { ...base, loop: round.loop ?? round, start, message: { receive, delivery }, exchanges, waits: [] };
  });

  for (const job of jobs) for (const step of job.exchanges) step.work = job;
  for (const wait of round.waits) {
    // A wait belongs to the job whose step was sent as it ended, or else to the last job that had begun.
    const resumed = steps.find(({ sent }) => sent.timeNs === wait.until.timeNs)?.work;
    const job = resumed ?? jobs.findLast(({ start }) => start.event <= wait.until.event);
    job?.waits.push(wait);
  }
  return jobs;
}
