/** What Kafka's brokers and controllers show, as far as its metrics need it. */
import type { Member } from "./exporter.ts";

type Table<Item> = { readonly [name: string]: Item };

export interface Partition {
  readonly replicas: readonly string[];
  /** Empty if the partition is offline. */
  readonly leader: string;
  readonly isr: readonly string[];
}

/** The metadata that the controllers replicate. */
export interface Image {
  readonly version: number;
  readonly brokers: Table<{ readonly fenced: boolean }>;
  readonly partitions: Table<Partition>;
}

interface Shown {
  readonly image: Image;
  readonly "metadata/role": string;
  readonly partitions: Table<{ readonly role: string; readonly isr: readonly string[] }>;
  readonly starts: Table<number>;
  readonly highWatermarks: Table<number>;
  readonly groups: Table<{ readonly members: Table<unknown> }>;
  /** By group and partition. */
  readonly offsets: Table<Table<number>>;
}

export type Server = Member<Shown>;

export const OFFSETS = "__consumer_offsets-0";

/** `orders-0` is partition 0 of the topic `orders`. */
export function partitionLabels(name: string): { topic: string; partition: string } {
  const at = name.lastIndexOf("-");
  return { topic: name.slice(0, at), partition: name.slice(at + 1) };
}

export const leads = ({ shown }: Server, partition: string): boolean =>
  shown.partitions?.[partition]?.role === "leader";
