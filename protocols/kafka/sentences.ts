/** The brokers' and the controller's steps in words, for the viewer. */
import type { Handled, Sentences } from "../../sim/protocol.ts";
import type { Message } from "./messages.ts";
import type { State } from "./state.ts";
import type { Table } from "./topics.ts";

type KafkaStep = Handled<State, Message>;

/** What happened to the broker's logs, as further sentences. */
function logChanges({ before, after }: KafkaStep): string {
  const changes = Object.entries(after.ends).flatMap(([partition, end]) => {
    const old = before.ends[partition] ?? 0;
    const mark = after.highWatermarks[partition] ?? 0;
    return [
      end < old && ` It truncates ${partition} from offset ${old} to ${end}.`,
      end > old && ` Its log of ${partition} now ends at offset ${end}.`,
      mark > (before.highWatermarks[partition] ?? 0) && ` The high watermark of ${partition} rises to ${mark}.`,
    ];
  });
  return changes.filter(Boolean).join("");
}

const positions = ({ list }: KafkaStep, offsets: Table<number>): string =>
  list(Object.entries(offsets).map(([partition, offset]) => `${partition} at offset ${offset}`));

const fetchEnding = (isAnswered: unknown): string => (isAnswered ? "It responds." : "It does not respond yet.");

export const sentences: Sentences<State, Message> = {
  onMessage: {
    Produce(step, { batches }, from) {
      const records = batches.map((batch) => `${step.count(batch.records.length, "record")} for ${batch.partition}`);
      const response = step.sent("ProduceResponse");
      const ending = response && (response.error ? ` It responds with ${response.error}.` : " It acknowledges them.");
      return `${step.self} receives ${step.list(records)} from ${from}.${logChanges(step)}${ending ?? ""}`;
    },
    ReplicaFetch(step, { partitions }, from) {
      const offsets = Object.fromEntries(Object.entries(partitions).map(([name, { offset }]) => [name, offset]));
      const ending = fetchEnding(step.to("ReplicaFetchResponse").includes(from));
      return `${step.self} receives a fetch from the follower ${from}, for ${positions(step, offsets)}.${logChanges(step)} ${ending}`;
    },
    ReplicaFetchResponse: (step, _, from) =>
      !step.isIgnored &&
      `${step.self} receives a fetch response from ${from}.${logChanges(step) || " Its logs stay as they are."}`,
    Fetch: (step, { offsets }, from) =>
      `${step.self} receives a fetch from ${from}, for ${positions(step, offsets)}. ${fetchEnding(step.sent("FetchResponse"))}`,
    MetadataUpdate: (step, { image }, from) =>
      !step.isIgnored &&
      `${step.self} applies version ${image.version} of the metadata from ${from}.${logChanges(step)}`,
    Metadata: ({ self, sent }, _, from) => sent("MetadataResponse") && `${self} sends ${from} the partitions' leaders.`,
    MeasureLag: ({ self }, { group }) => `${self} measures the lag of ${group}.`,
    OffsetCommit(step, { group, offsets }, from) {
      const error = step.sent("OffsetCommitResponse")?.error;
      const ending = error ? ` It responds with ${error}.` : logChanges(step);
      return `${step.self} receives ${from}'s commit of ${positions(step, offsets)} for ${group}.${ending}`;
    },
  },
  onTimer: {
    heartbeat: ({ self, to }) => to("BrokerHeartbeat") && `${self} sends a heartbeat to ${to("BrokerHeartbeat")}.`,
    fetchWait({ self, to }) {
      const receiver = to("ReplicaFetchResponse") || to("FetchResponse");
      return receiver && `${self} stops waiting for more records, and responds to the fetch of ${receiver}.`;
    },
  },
};
