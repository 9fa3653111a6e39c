/**
 * What the nodes, and clients that are programs, say to each other. Clients' requests and replies are not counted, where nothing else is said: the
 * figures are those by which protocols are compared, such as two messages for each follower and operation in Raft.
 * Heartbeats, elections and gossip are.
 */
import type { TraceEvent } from "../trace/event.ts";
import type { MetricInfo, MetricValues } from "./metric.ts";
import { ratio } from "./metric.ts";
import type { Usage } from "./window.ts";

/** Why messages are lost, in the trace's words. */
const reasons = {
  loss: "by random packet loss",
  cut: "because a fault blocked the link",
  down: "because the receiver was down",
  queue: "because the link's queue was full",
  checksum: "because they were corrupted and failed their checksum",
  reset: "because their connection was reset",
  inbox: "because the receiver's inbox was full",
  unknown: "because the receiver's version of the protocol has no handler for them",
} as const;
type Reason = keyof typeof reasons;

const byReason: Readonly<Record<string, MetricInfo>> = Object.fromEntries(
  Object.entries(reasons).map(([reason, why]) => [`messages.dropped.${reason}`, { unit: "count", summary: `Messages dropped ${why}.` }]),
);

export const messageMetrics: Readonly<Record<string, MetricInfo>> = {
  "messages.sent": { unit: "count", summary: "Messages that nodes and client programs sent. Like the other message metrics, it excludes ordinary clients' requests and their replies." },
  "messages.delivered": { unit: "count", summary: "Messages delivered, including duplicates." },
  "messages.dropped": { unit: "count", summary: "Messages dropped for any reason. Over TCP, each lost packet of data counts." },
  ...byReason,
  "messages.shed": { unit: "count", isHarmful: true, summary: "Load shedding: messages and client requests that a node dropped because its inbox was full." },
  "messages.duplicated": { unit: "count", summary: "Messages that the network duplicated." },
  "messages.perOperation": { unit: "number", summary: "Messages sent per completed operation, including heartbeats." },
  "bytes.sent": { unit: "bytes", summary: "The total size of the messages counted by messages.sent." },
  "bytes.perOperation": { unit: "bytes", summary: "Bytes sent per completed operation." },
};

export class Messages {
  sent = 0;
  delivered = 0;
  duplicated = 0;
  bytes = 0;
  #shed = 0;
  #dropped: { [reason in Reason]: number } = { loss: 0, cut: 0, down: 0, queue: 0, checksum: 0, reset: 0, inbox: 0, unknown: 0 };
  #droppedInAll = 0;

  drop(event: TraceEvent, isBetweenNodes: boolean): void {
    const reason = event.reason as Reason;
    if (reason === "inbox") this.#shed += 1;
    if (!isBetweenNodes) return;
    this.#droppedInAll += 1;
    if (Object.hasOwn(this.#dropped, reason)) this.#dropped[reason] += 1;
  }

  report(values: MetricValues, used: Usage): void {
    values["messages.sent"] = this.sent;
    values["messages.delivered"] = this.delivered;
    values["messages.dropped"] = this.#droppedInAll;
    for (const reason in this.#dropped) values[`messages.dropped.${reason}`] = this.#dropped[reason as Reason];
    values["messages.shed"] = this.#shed;
    values["messages.duplicated"] = this.duplicated;
    values["messages.perOperation"] = ratio(used.messages, used.completed);
    values["bytes.sent"] = this.bytes;
    values["bytes.perOperation"] = ratio(used.bytesSent, used.completed);
  }
}
