/** The names of partitions and groups, and the cluster's metadata. The workload sends to the input topic, `orders`. */
import type { NodeId } from "../../sim/protocol.ts";
import { usesTransactions, type Options } from "./options.ts";

/** The leader of this partition is the group coordinator. */
export const OFFSETS = "__consumer_offsets-0";
/** The leader of this partition is the transaction coordinator. */
export const TRANSACTIONS = "__transaction_state-0";
/** Where consumers write their output under `commit: transaction`. */
export const RESULTS = "results-0";

export const isInternal = (partition: string): boolean => partition.startsWith("__");
export const isInput = (partition: string): boolean => partition.startsWith("orders-");

/** A cache: a string that was just built is slow to use as a key. */
const inputNames: string[] = [];
const inputName = (index: number): string => (inputNames[index] ??= `orders-${index}`);

export const inputPartitions = (count: number): string[] =>
  Array.from({ length: count }, (_, index) => inputName(index));

/** The number of partitions of `orders` in a broker's or client's metadata. New ones are created all at once. */
export function partitionCount(known: Table<unknown>, { partitions }: Options): number {
  let count = partitions;
  while (inputName(count) in known) count += 1;
  return count;
}

export function allPartitions(options: Options): string[] {
  return [
    ...inputPartitions(options.partitions),
    OFFSETS,
    ...(usesTransactions(options) ? [TRANSACTIONS] : []),
    ...(options.commit === "transaction" ? [RESULTS] : []),
  ];
}

/** The workload's keys are spread in turn, so that a scenario can predict their partitions. Other keys are hashed. */
export function partitionOf(key: string, partitions: number): string {
  if (/^k[1-9]\d{0,8}$/.test(key)) return inputName((Number(key.slice(1)) - 1) % partitions);
  let hash = 0;
  for (let at = 0; at < key.length; at += 1) hash = (hash * 31 + key.charCodeAt(at)) % 1_000_003;
  return inputName(hash % partitions);
}

/** `consumer-2.3` is the third session of `consumer-2`. */
export const clientOf = (session: string): string => session.replace(/\.\d+$/, "");

export function groupOf(session: string, { groups }: Options): string {
  const number = Number(/\d+$/.exec(clientOf(session))?.[0] ?? 1);
  return `group-${((number - 1) % groups) + 1}`;
}

export type Table<Item> = { readonly [name: string]: Item };
export type MutableTable<Item> = { [name: string]: Item };

export const NO_LEADER = "";

export type Registration = {
  /** Rises with each registration. */
  readonly epoch: number;
  /** Chosen at random at each start of the broker. */
  readonly incarnation: number;
  readonly fenced: boolean;
};

export type PartitionInfo = {
  /** The first is the preferred leader. */
  readonly replicas: readonly NodeId[];
  readonly leader: NodeId;
  readonly leaderEpoch: number;
  /** Rises with every change. */
  readonly partitionEpoch: number;
  /** The in-sync replicas. */
  readonly isr: readonly NodeId[];
  /** The eligible leader replicas: those outside the ISR that may still be elected (KIP-966). */
  readonly elr: readonly NodeId[];
  readonly lastKnownLeader: NodeId;
};

/** The metadata that the controllers replicate. */
export type Image = {
  readonly version: number;
  readonly brokers: Table<Registration>;
  readonly partitions: Table<PartitionInfo>;
};

export const EMPTY_IMAGE: Image = { version: 0, brokers: {}, partitions: {} };

export function replicationFactorOf(partition: string, options: Options): number {
  if (partition === OFFSETS) return options.offsetsTopicReplicationFactor ?? options.replicationFactor;
  if (partition === TRANSACTIONS) return options.transactionStateLogReplicationFactor ?? options.replicationFactor;
  return options.replicationFactor;
}

export function minIsr(partition: string, options: Options): number {
  const override = partition === TRANSACTIONS ? options.transactionStateLogMinIsr : undefined;
  return Math.min(override ?? options.minInsyncReplicas, replicationFactorOf(partition, options));
}

/** `{ ...table, [name]: item }`, which V8 takes several times as long for. */
export function withItem<Item>(table: Table<Item> | undefined, name: string, item: Item): Table<Item> {
  const copy: MutableTable<Item> = {};
  for (const other in table) copy[other] = table[other]!;
  copy[name] = item;
  return copy;
}

export function omit<Item>(table: Table<Item>, name: string): Table<Item> {
  return Object.fromEntries(Object.entries(table).filter(([other]) => other !== name));
}
