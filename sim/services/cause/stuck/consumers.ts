/** What the workers were doing while a job waited for them. */
import type { Exchange, Fault } from "../../../explain/data/exchange.ts";
import type { Consumers } from "../../../explain/data/stuck.ts";
import { isReceive } from "../../../wire/operation.ts";
import type { Focus } from "../data/focus.ts";
import { serviceOf } from "../data/recorder.ts";
import { affects, endOfSender, executedAt, kindOf } from "./steps.ts";
import type { Unfinished } from "./unfinished.ts";

export interface Polling {
  readonly state: Consumers["state"];
  /** The last one of each worker. */
  readonly requests: readonly Exchange[];
  readonly fault?: Fault | undefined;
}

const isSubscription = ({ protocol, text }: Exchange): boolean =>
  /^(nats|amqp)$/.test(protocol) && /^(SUB|basic\.consume) /i.test(text);

const lastOfEach = (steps: readonly Exchange[]): Exchange[] =>
  [...new Map(steps.map((one) => [one.client, one])).values()].sort((a, b) => a.order - b.order);

/** The requests for work of the service that took the finished job. */
function pollsOf({ finished: { takes }, all }: Unfinished, { recording: { names } }: Focus): Exchange[] {
  const linkOf = ({ client, server }: Exchange): string => `${serviceOf(client, names)} ${serviceOf(server, names)}`;
  const links = new Set(takes.map(linkOf));
  const kinds = new Set(takes.map(kindOf));
  const isPoll = (one: Exchange): boolean => isReceive(one) || isSubscription(one) || kinds.has(kindOf(one));
  return all.filter((one) => one.isPushed !== true && isPoll(one) && links.has(linkOf(one)));
}

export function pollingFor(job: Unfinished, focus: Focus): Polling | undefined {
  const { recording, failure } = focus;
  const polls = pollsOf(job, focus);
  const isWaiting = (one: Exchange): boolean =>
    one.received === undefined && !endOfSender(one, recording) && !recording.closes?.has(one.connection ?? -1);
  const lossOf = ({ server, sent }: Exchange): Fault | undefined =>
    recording.processEnds?.find(({ node, event }) => node === server && event > sent.event)?.fault;
  const last = lastOfEach(polls);
  const newest = last.at(-1);
  if (newest === undefined) return undefined;
  const deaf = last.filter((one) => isWaiting(one) && lossOf(one) !== undefined);
  if (deaf.length > 0) return { state: "halfOpen", requests: deaf, fault: lossOf(deaf.at(-1) as Exchange) };
  const halfwayNs = (executedAt(job.trail.enqueue).timeNs + failure.atNs) / 2;
  const asking = last.filter((one) => isWaiting(one) || one.sent.timeNs > halfwayNs);
  if (asking.length > 0) return { state: "asking", requests: asking };
  const fault = recording.faults.find(
    (one) => one.from.event > newest.sent.event && affects(one, [newest.client, newest.server], recording),
  );
  return { state: "stopped", requests: last, fault };
}
