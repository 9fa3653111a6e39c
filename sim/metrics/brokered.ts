/** The metrics of the messages that services pass through a broker. They come from the decoded traffic. */
import { sumBy } from "../data/sum.ts";
import { Sample } from "./bounds.ts";
import type { MetricInfo, MetricValues } from "./metric.ts";

/** One message, for one consumer group. */
export interface BrokeredMessage {
  /** For a message whose publish was not seen: its first delivery. */
  readonly publishedNs: number;
  readonly deliveries: number;
  readonly acknowledgedNs?: number | undefined;
}

const ifUnmeasured = "It needs services that use SQS, JetStream, RabbitMQ, Kafka or Redis streams, without TLS.";
const metric = (unit: MetricInfo["unit"], summary: string): MetricInfo => ({ unit, summary, ifUnmeasured });
const UNTIL_ACK = "time from a message's publish to its acknowledgement";

export const brokeredMetrics = {
  "brokered.messages": metric("count", "Messages that services' brokers accepted, once for each consumer group."),
  "brokered.redeliveries": metric("count", "Deliveries of a message to a consumer group after the first."),
  "brokered.backlog.max": metric("count", "The most messages that were published and not yet acknowledged."),
  "brokered.backlog.last": metric("count", "Messages that were not acknowledged when the run ended."),
  "brokered.ackTime.p50": metric("duration", `The median ${UNTIL_ACK}.`),
  "brokered.ackTime.p99": metric("duration", `The 99th percentile of the ${UNTIL_ACK}.`),
  "brokered.ackTime.max": metric("duration", `The longest ${UNTIL_ACK}.`),
};

function largestBacklog(messages: readonly BrokeredMessage[]): number {
  const changes = messages.flatMap(({ publishedNs, acknowledgedNs = Infinity }) => [
    { atNs: publishedNs, by: 1 },
    { atNs: acknowledgedNs, by: -1 },
  ]);
  // At equal times, publishes come before acknowledgements.
  changes.sort((a, b) => a.atNs - b.atNs || b.by - a.by);

  let backlog = 0;
  let largest = 0;
  for (const { by } of changes) {
    backlog += by;
    largest = Math.max(largest, backlog);
  }
  return largest;
}

export interface Measured {
  readonly values: MetricValues;
  /** By metric: why its value is only a lower bound. */
  readonly lowerBounds?: { readonly [name: string]: string };
}

/** A run without such messages measures nothing. A message that is still open counts with its age. */
export function measureBrokered(messages: readonly BrokeredMessage[], endNs: number): Required<Measured> {
  if (messages.length === 0) return { values: {}, lowerBounds: {} };

  const times = new Sample();
  for (const { publishedNs, acknowledgedNs } of messages) {
    if (acknowledgedNs === undefined) times.unfinished.add(endNs - publishedNs);
    else times.finished.add(acknowledgedNs - publishedNs);
  }

  const values: MetricValues = {
    "brokered.messages": messages.length,
    "brokered.redeliveries": sumBy(messages, ({ deliveries }) => Math.max(0, deliveries - 1)),
    "brokered.backlog.max": largestBacklog(messages),
    "brokered.backlog.last": times.unfinished.count,
  };

  const lowerBounds: Record<string, string> = {};
  for (const statistic of ["p50", "p99", "max"] as const) {
    const { value = null, isLowerBound } = times.statistic(statistic) ?? {};
    values[`brokered.ackTime.${statistic}`] = value;
    if (isLowerBound === true) lowerBounds[`brokered.ackTime.${statistic}`] = "not every message was acknowledged";
  }
  return { values, lowerBounds };
}
