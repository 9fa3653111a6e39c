/**
 * Kafka's partitions in words: their leaders, their records, and how far each consumer has read. A broker's state has
 * its view of each partition under `partitions`, and each partition's log under that partition's name.
 */
import { PARTITIONS_TAB } from "../drawing/partitions.ts";
import { listText, plainText } from "../model/layout/plainText.ts";
import {
  entriesOf,
  keysOf,
  leaderCaption,
  nameOf,
  type Data,
  type Display,
  type Snapshot,
  type Table,
} from "./display.ts";

const LAST_RECORDS = 4;

/** Kafka's internal topics, such as `__consumer_offsets`, start with an underscore. */
const isInternal = (partition: string): boolean => partition.startsWith("_");
const recordText = ({ key, value }: Data): string => `${key}\u00a0=\u00a0${plainText(value, "", 24)}`;

/** A batch of a log has a transaction's marker, an entry of an internal topic, or ordinary records. */
function batchText({ records, marker, entry }: Data): string {
  if (marker) return `${marker.outcome} marker`;
  if (entry) return entry.offsets ? `offsets of ${entry.group}` : plainText(entry, "", 40);
  return listText(records.map(recordText), ", ", 2);
}

/** The last few records of a log of batches, one on each line with its offset. */
function lastRecords(log: Data | undefined): string {
  if (log === undefined) return "–";
  const lines = log["slice"](Math.max(0, log["length"] - LAST_RECORDS)).flatMap((batch: Data) => {
    const texts: string[] = batch["marker"] ? [batchText(batch)] : batch["records"].map(recordText);
    return texts.map((text, at) => `${batch["offset"] + at}: ${text}`);
  });
  return lines.slice(-LAST_RECORDS).join("\n") || "empty";
}

function tablesOf({ nodes, clients }: Snapshot): Table[] {
  const brokers = nodes.filter(({ state }) => "partitions" in state);
  const partitions = keysOf(Object.assign({}, ...brokers.map(({ state }) => state["partitions"]))).filter(
    (name) => !isInternal(name) && brokers.some(({ state }) => state[name]?.length > 0),
  );
  const consumers = clients.filter(({ state }) => "positions" in state);
  return [
    {
      title: "Latest records, by offset",
      columns: ["partition", ...brokers.map(nameOf)],
      rows: partitions.map((name) => [name, ...brokers.map(({ state }) => lastRecords(state[name]))]),
      empty: "No broker has a record.",
    },
    {
      title: "Consumers",
      columns: ["consumer", "position (next offset to read)"],
      rows: consumers.map((consumer) => [nameOf(consumer), plainText(consumer.state["positions"])]),
    },
  ];
}

/** Summarizes an update in the controllers' metadata log. */
function metadataText({ brokers, partitions }: Data): string {
  const changes = [
    ...entriesOf(brokers).map(([name, { fenced }]) => `${name} ${fenced ? "fenced" : "active"}`),
    ...keysOf(partitions).map((name) => `update ${name}`),
  ];
  return listText(changes, " ", 1);
}

export const kafka: Display = {
  tables: { tab: PARTITIONS_TAB, of: tablesOf },
  notes: { [PARTITIONS_TAB]: "ISR: the in-sync replicas. Consumers can read only below the high watermark." },
  // The text for one entry of a log in the state. Undefined if it is neither a metadata update nor a batch.
  entry(entry, field) {
    if (field === "metadata/log") return entry.command?.f === "update" ? metadataText(entry.command.value) : undefined;
    return entry.offset === undefined ? undefined : batchText(entry);
  },
  // The label beside a node: the partitions that it believes it leads, or else just "broker".
  caption({ name, state }, nodes) {
    const claimed = keysOf(state["partitions"]).filter(
      (partition) => state["partitions"][partition].leader === name && !isInternal(partition),
    );
    // A leader is replaced if some node knows a later epoch with another leader. A node without `partitions` may have
    // them in its metadata `image`.
    const isReplaced = (partition: string): boolean =>
      nodes.some((other) => {
        const view = (other.state["partitions"] ?? other.state["image"]?.partitions)?.[partition];
        return view?.leaderEpoch > state["partitions"][partition].leaderEpoch && view.leader !== name;
      });

    if (claimed.length > 0) return leaderCaption(claimed, isReplaced);
    return "partitions" in state ? { role: "broker", isLeading: false } : {};
  },
};
