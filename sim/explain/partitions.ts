/** The events of a partitioned log and its consumer groups, for the timeline. */
import type { TraceEvent } from "../trace/event.ts";
import { countOf, formatDuration } from "./units.ts";
import { listOf } from "./value.ts";

export interface PartitionLine {
  readonly kind: "leader" | "node";
  readonly text: string;
  /** The text of an earlier line at the same time, which this one extends by a partition. */
  readonly replaces: string | undefined;
}

type Fields = { readonly [field: string]: unknown };
type Phrase = (fields: Fields, source: string) => (partitions: string) => string;

const changesTo = (verb: string, isr: unknown): string =>
  Array.isArray(isr) && isr.length > 0 ? `${verb} to ${isr.map(String).sort().join(", ")}` : "becomes empty";

/** Each with a field that it must have, because a custom protocol may use the same name for another event. */
const steps: { readonly [event: string]: readonly [needs: string, kind: PartitionLine["kind"], Phrase] } = {
  "broker.fenced": [
    "broker",
    "leader",
    ({ broker }) =>
      () =>
        `the controller fences ${String(broker)}`,
  ],
  "broker.unfenced": [
    "broker",
    "leader",
    ({ broker }) =>
      () =>
        `the controller unfences ${String(broker)}`,
  ],
  "leader.elected": [
    "leaderEpoch",
    "leader",
    ({ leader }) =>
      (of) =>
        `${String(leader)} becomes leader of ${of}`,
  ],
  "leader.unclean": ["partition", "leader", () => (of) => `the election for ${of} is unclean and can lose records`],
  "partition.offline": ["partition", "leader", () => (of) => `no replica can lead ${of}`],
  "isr.shrunk": [
    "isr",
    "node",
    ({ isr }) =>
      (of) =>
        `the ISR of ${of} ${changesTo("shrinks", isr)}`,
  ],
  "isr.expanded": [
    "isr",
    "node",
    ({ isr }) =>
      (of) =>
        `the ISR of ${of} ${changesTo("grows", isr)}`,
  ],
  "member.expired": [
    "consumer",
    "leader",
    ({ consumer, group }) =>
      () =>
        `${String(consumer)} is evicted from ${String(group)}: its session expired`,
  ],
  "poll.timeout": [
    "group",
    "leader",
    ({ group }, source) =>
      () =>
        `${source} is evicted from ${String(group)}: it exceeded maxPollInterval`,
  ],
  "rebalance.started": [
    "reason",
    "node",
    ({ group, reason }) =>
      () =>
        `${String(group)} starts to rebalance: ${String(reason)}`,
  ],
  "rebalance.completed": [
    "generation",
    "leader",
    ({ group, members, time }) =>
      () =>
        `${String(group)} has ${countOf(Number(members), "member")} after a rebalance of ${formatDuration(Number(time))}`,
  ],
  "offsets.expired": [
    "group",
    "leader",
    ({ group }) =>
      () =>
        `the committed offsets of ${String(group)} expire`,
  ],
  "offset.reset": ["to", "node", (_, source) => (of) => `${source} has no valid offset for ${of} and resets it`],
  "consumer.failed": [
    "error",
    "leader",
    ({ error }, source) =>
      (of) =>
        `${source} stops with ${String(error)} on ${of}`,
  ],
  "transaction.expired": [
    "id",
    "node",
    ({ id }) =>
      () =>
        `the transaction of ${String(id)} times out and is aborted`,
  ],
};

const MOST_NAMED = 3;

const partitionList = (partitions: readonly string[]): string =>
  partitions.length <= MOST_NAMED
    ? listOf(partitions)
    : `${partitions[0]} and ${countOf(partitions.length - 1, "other partition")}`;

/** A fenced broker changes all its partitions at once. Those that change in the same way share a line. */
export class PartitionLines {
  #timeNs = -1;
  /** At that time, by the text without partitions. */
  readonly #partitions = new Map<string, readonly string[]>();

  lineFor({ name, data, time }: TraceEvent, source: () => string): PartitionLine | undefined {
    if (!Object.hasOwn(steps, name)) return undefined;
    const [[needs, kind, phrase], fields] = [steps[name]!, (data ?? {}) as Fields];
    if (fields[needs] === undefined) return undefined;
    const text = phrase(fields, source());
    if (time !== this.#timeNs) this.#partitions.clear();
    this.#timeNs = time;
    const before = this.#partitions.get(text(""));
    const partitions = [...(before ?? []), String(fields["partition"])];
    this.#partitions.set(text(""), partitions);
    return { kind, text: text(partitionList(partitions)), replaces: before && text(partitionList(before)) };
  }
}
