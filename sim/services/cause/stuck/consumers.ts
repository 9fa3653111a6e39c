/**
 * What the workers were doing while a job waited for them, judging by the last poll (request for work) of each:
 *
 * - halfOpen: a worker still waits for a reply from a server process that has ended.
 * - asking: a worker waits for a reply, or has polled in the second half of the job's wait.
 * - stopped: no worker polls any more.
 */
import type { Exchange, Fault } from "../../../explain/data/exchange.ts";
import type { Consumers } from "../../../explain/data/stuck.ts";
import { isReceive } from "../../../wire/operation.ts";
import type { Focus } from "../data/focus.ts";
import { serviceOf } from "../data/recorder.ts";
import { affects, endOfSender, executedAt, kindOf } from "./steps.ts";
import type { Unfinished } from "./unfinished.ts";

export interface Polling {
  readonly state: Consumers["state"];
  /** The last poll of each worker that is in that state. */
  readonly requests: readonly Exchange[];
  readonly fault?: Fault | undefined;
}

const isSubscription = ({ protocol, text }: Exchange): boolean =>
  /^(nats|amqp)$/.test(protocol) && /^(SUB|basic\.consume) /i.test(text);

const lastOfEach = (steps: readonly Exchange[]): Exchange[] =>
  [...new Map(steps.map((step) => [step.client, step])).values()].sort((a, b) => a.order - b.order);

/** The requests for work of the service that took the finished job. */
function pollsOf({ finished: { takes }, steps }: Unfinished, { recording: { names } }: Focus): Exchange[] {
  const linkOf = ({ client, server }: Exchange): string => `${serviceOf(client, names)} ${serviceOf(server, names)}`;
  const links = new Set(takes.map(linkOf));
  const kinds = new Set(takes.map(kindOf));
  const isPoll = (step: Exchange): boolean => isReceive(step) || isSubscription(step) || kinds.has(kindOf(step));
  return steps.filter((step) => step.isPushed !== true && isPoll(step) && links.has(linkOf(step)));
}

export function pollingFor(job: Unfinished, focus: Focus): Polling | undefined {
  const { recording, failure } = focus;
  const polls = pollsOf(job, focus);
  const isClosed = ({ connection = -1 }: Exchange): boolean => recording.closes?.has(connection) === true;
  const isWaiting = (step: Exchange): boolean =>
    step.received === undefined && !endOfSender(step, recording) && !isClosed(step);
  const lossOf = ({ server, sent }: Exchange): Fault | undefined =>
    recording.processEnds?.find(({ node, event }) => node === server && event > sent.event)?.fault;

  const last = lastOfEach(polls);
  const newest = last.at(-1);
  if (newest === undefined) return undefined;

  // These wait on a connection to a server process that has ended.
  const halfOpen = last.filter((step) => isWaiting(step) && lossOf(step) !== undefined);
  if (halfOpen.length > 0) return { state: "halfOpen", requests: halfOpen, fault: lossOf(halfOpen.at(-1) as Exchange) };

  const halfwayNs = (executedAt(job.trail.enqueue).timeNs + failure.atNs) / 2;
  const asking = last.filter((step) => isWaiting(step) || step.sent.timeNs > halfwayNs);
  if (asking.length > 0) return { state: "asking", requests: asking };

  const fault = recording.faults.find(
    (candidate) =>
      candidate.from.event > newest.sent.event && affects(candidate, [newest.client, newest.server], recording),
  );
  return { state: "stopped", requests: last, fault };
}
