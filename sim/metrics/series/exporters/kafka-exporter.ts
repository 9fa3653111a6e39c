/**
 * Models kafka_exporter: a client that reads the cluster's metadata (an `Image`), and gets offsets from partition leaders
 * and the group coordinator. Every scrape builds its series again, so one disappears while its source does not respond.
 */
import type { Family } from "../families.ts";
import { Target, type OwnLabels } from "../target.ts";
import { gauge } from "./exporter.ts";
import { leads, OFFSETS, partitionLabels, type Image, type Partition, type Server } from "./kafka-state.ts";

const TOPIC = "kafka_topic_partition";
const GROUP = "kafka_consumergroup";

export const exporterFamilies = {
  brokers: gauge("kafka_brokers", "Brokers that are not fenced."),
  partitions: gauge("kafka_topic_partitions", "Partitions of the topic."),
  leader: gauge(`${TOPIC}_leader`, "The id of the partition's leader. Absent while it has none."),
  isPreferred: gauge(`${TOPIC}_leader_is_preferred`, "1 if the preferred replica leads."),
  replicas: gauge(`${TOPIC}_replicas`, "Replicas of the partition."),
  inSync: gauge(`${TOPIC}_in_sync_replica`, "The size of the ISR."),
  underReplicated: gauge(`${TOPIC}_under_replicated_partition`, "1 if a replica is outside the ISR."),
  newest: gauge(`${TOPIC}_current_offset`, "The high watermark. Absent while the leader does not respond."),
  oldest: gauge(`${TOPIC}_oldest_offset`, "The log start offset."),
  members: gauge(`${GROUP}_members`, "Members of the group. Absent while the coordinator does not respond."),
  committed: gauge(`${GROUP}_current_offset`, "The committed offset."),
  committedSum: gauge(`${GROUP}_current_offset_sum`, "The sum of the committed offsets in a topic."),
  lag: gauge(`${GROUP}_lag`, "The high watermark minus the committed offset."),
  lagSum: gauge(`${GROUP}_lag_sum`, "The sum of the lags in a topic."),
};

type Name = keyof typeof exporterFamilies;

export class KafkaExporter {
  readonly target: Target;
  readonly #servers: readonly Server[];
  /** The samples of the current scrape, by family and label values. */
  readonly #rows = new Map<Family, Map<string, [OwnLabels, number]>>();
  /** The metadata that it last got from a broker. */
  #cached: Image | undefined;

  constructor(servers: readonly Server[], labels: OwnLabels) {
    this.#servers = servers;
    this.target = new Target({ instance: "kafka-exporter", ...labels });
    this.target.status = "up";
  }

  /** One scrape. `newest` is the current metadata, which the exporter gets only while some broker is running. */
  collect(newest: Image): void {
    const isAnyBrokerRunning = this.#servers.some(
      ({ status, shown }) => status === "running" && shown.partitions !== undefined,
    );
    if (isAnyBrokerRunning) this.#cached = newest;
    const image = this.#cached;
    if (image === undefined) return;

    this.#rows.clear();
    for (const { fenced } of Object.values(image.brokers)) this.#add("brokers", {}, Number(!fenced));
    for (const [name, partition] of Object.entries(image.partitions)) this.#collectPartition(name, partition, image);

    // The group coordinator is the leader of the offsets partition.
    // `shown` is the state that a broker exposes.
    const { groups = {}, offsets = {} } = this.#leaderOf(OFFSETS, image)?.shown ?? {};
    for (const [consumergroup, { members }] of Object.entries(groups)) {
      this.#add("members", { consumergroup }, Object.keys(members).length);
    }
    for (const [group, committed] of Object.entries(offsets)) {
      for (const [name, offset] of Object.entries(committed)) this.#collectLag(group, name, offset, image);
    }

    for (const family of Object.values(exporterFamilies)) {
      this.target.replace(family, [...(this.#rows.get(family)?.values() ?? [])]);
    }
  }

  #collectPartition(name: string, { leader, replicas, isr }: Partition, image: Image): void {
    const labels = partitionLabels(name);
    this.#add("partitions", { topic: labels.topic }, 1);
    const leaderId = this.#servers.findIndex((server) => server.name === leader);
    if (leader !== "") this.#add("leader", labels, leaderId);
    this.#add("isPreferred", labels, Number(leader === replicas[0]));
    this.#add("replicas", labels, replicas.length);
    this.#add("inSync", labels, isr.length);
    this.#add("underReplicated", labels, Number(isr.length < replicas.length));

    const shown = this.#leaderOf(name, image)?.shown;
    if (shown === undefined) return;
    this.#add("newest", labels, shown.highWatermarks?.[name] ?? 0);
    this.#add("oldest", labels, shown.starts?.[name] ?? 0);
  }

  #collectLag(consumergroup: string, name: string, offset: number, image: Image): void {
    const labels = { consumergroup, ...partitionLabels(name) };
    const end = this.#leaderOf(name, image)?.shown.highWatermarks?.[name];
    this.#add("committed", labels, offset);
    this.#add("committedSum", { consumergroup, topic: labels.topic }, offset);
    this.#add("lagSum", { consumergroup, topic: labels.topic }, end === undefined ? 0 : end - offset);
    if (end !== undefined) this.#add("lag", labels, end - offset);
  }

  /** The leader in the metadata, if it responds as the leader. */
  #leaderOf(partition: string, image: Image): Server | undefined {
    const server = this.#servers.find(({ name }) => name === image.partitions[partition]?.leader);
    return server?.status === "running" && leads(server, partition) ? server : undefined;
  }

  /** Adds to the sample with these labels, which starts at 0 in each scrape. */
  #add(name: Name, labels: OwnLabels, amount: number): void {
    const family = exporterFamilies[name];
    const rows = this.#rows.get(family) ?? new Map<string, [OwnLabels, number]>();
    const key = Object.values(labels).join("\0");
    const previous = rows.get(key)?.[1] ?? 0;
    rows.set(key, [labels, previous + amount]);
    this.#rows.set(family, rows);
  }
}
