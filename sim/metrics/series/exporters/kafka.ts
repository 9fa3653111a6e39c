/**
 * The JMX metrics of Kafka's brokers and controllers, under the names and labels that Strimzi gives them. Log, volume
 * and JVM metrics are not modelled.
 *
 * A server's `shown` is its visible state. A broker has `partitions` in it, and a controller an `image` of the
 * cluster's metadata. The ISR is a partition's set of in-sync replicas. A *family* is one metric, and a *target* is
 * one scraped endpoint. The scraper calls `event` during the run, and `collect` before each scrape.
 */
import type { TraceEvent } from "../../../trace/event.ts";
import type { OwnLabels, Target } from "../target.ts";
import { counter, gauge, type Collector, type Exporter, type Options } from "./exporter.ts";
import { exporterFamilies, KafkaExporter } from "./kafka-exporter.ts";
import { leads, partitionLabels, type Image, type Server } from "./kafka-state.ts";

const MANAGER = "kafka_server_replicamanager";
const PARTITION = "kafka_cluster_partition";
const CONTROLLER = "kafka_controller_kafkacontroller";

const families = {
  state: gauge("kafka_server_kafkaserver_brokerstate", "Always 3, which means running."),
  partitions: gauge(`${MANAGER}_partitioncount`, "Partitions on the broker."),
  leaders: gauge(`${MANAGER}_leadercount`, "Partitions that the broker leads."),
  underReplicated: gauge(`${MANAGER}_underreplicatedpartitions`, "Those with a replica outside the ISR."),
  underMinIsr: gauge(`${MANAGER}_underminisrpartitioncount`, "Those with fewer in-sync replicas than the minimum."),
  atMinIsr: gauge(`${MANAGER}_atminisrpartitioncount`, "Those with exactly the minimum."),
  shrinks: counter(`${MANAGER}_isrshrinks`, "Times that a leader removed a lagging follower from an ISR."),
  expands: counter(`${MANAGER}_isrexpands`, "Times that a leader added a follower to an ISR."),
  isUnderReplicated: gauge(`${PARTITION}_underreplicated`, "On the leader, 1 if a replica is outside the ISR."),
  isUnderMinIsr: gauge(`${PARTITION}_underminisr`, "On the leader, 1 if the ISR is below the minimum."),
  isAtMinIsr: gauge(`${PARTITION}_atminisr`, "On the leader, 1 if the ISR is at the minimum."),
  inSync: gauge(`${PARTITION}_insyncreplicascount`, "On the leader, the size of the ISR."),
  replicas: gauge(`${PARTITION}_replicascount`, "On the leader, the number of replicas."),
  isActive: gauge(`${CONTROLLER}_activecontrollercount`, "1 on the active controller."),
  offline: gauge(`${CONTROLLER}_offlinepartitionscount`, "Partitions without a leader."),
  imbalance: gauge(
    `${CONTROLLER}_preferredreplicaimbalancecount`,
    "Partitions that their preferred replica does not lead.",
  ),
  activeBrokers: gauge(`${CONTROLLER}_activebrokercount`, "Registered brokers that are not fenced."),
  fencedBrokers: gauge(`${CONTROLLER}_fencedbrokercount`, "Fenced brokers."),
  unclean: counter("kafka_controller_controllerstats_uncleanleaderelections", "Unclean leader elections."),
};

const RUNNING = 3;
const count = <Item>(items: readonly Item[], matches: (item: Item) => boolean): number => items.filter(matches).length;

class KafkaCollector implements Collector {
  readonly targets: readonly Target[];
  readonly #servers: readonly Server[];
  readonly #exporter: KafkaExporter;
  readonly #minIsr: number;
  /** The newest metadata that any controller has had. */
  #image: Image = { version: 0, brokers: {}, partitions: {} };
  /** The partitions whose leader has asked to remove a follower from the ISR. */
  readonly #lagging = new Set<string>();

  constructor(servers: readonly Server[], options: Options, labels: OwnLabels) {
    this.#servers = servers;
    this.#exporter = new KafkaExporter(servers, { namespace: "kafka", job: "kafka-exporter", ...labels });
    this.targets = [this.#exporter.target];
    this.#minIsr = Math.min(Number(options["minInsyncReplicas"]), Number(options["replicationFactor"]));
  }

  event({ kind, name, node, data }: TraceEvent): void {
    if (kind !== "emit") return;
    const { partition = "" } = (data ?? {}) as { readonly partition?: string };
    if (name === "leader.unclean") this.#servers[node]?.target.of(families.unclean).add(1);
    if (name === "follower.lagged") this.#lagging.add(partition);

    // A shrink counts only if the leader asked for it. The controller also shrinks an ISR when it fences a broker,
    // and Kafka's metric does not count that.
    const isShrink = name === "isr.shrunk" && this.#lagging.delete(partition);
    if (!isShrink && name !== "isr.expanded") return;

    const leader = this.#servers.find((server) => server.status === "running" && leads(server, partition));
    leader?.target.of(isShrink ? families.shrinks : families.expands).add(1);
  }

  collect(): void {
    for (const { shown } of this.#servers) {
      if (shown.image !== undefined && shown.image.version > this.#image.version) this.#image = { ...shown.image };
    }

    for (const server of this.#servers) {
      if (server.shown.partitions !== undefined) this.#collectBroker(server);
      if (server.shown.image !== undefined) collectController(server, server.shown.image);
    }
    this.#exporter.collect(this.#image);
  }

  #collectBroker(broker: Server): void {
    const { target, shown } = broker;
    const rows = Object.entries(shown.partitions ?? {}).map(([name, { isr }]) => ({
      labels: partitionLabels(name),
      isLeader: leads(broker, name),
      inSync: isr.length,
      replicas: this.#image.partitions[name]?.replicas.length ?? isr.length,
    }));
    type Row = (typeof rows)[number];

    // Each condition has a gauge that counts partitions, and a gauge for each partition. Only leaders report it.
    const conditions = [
      [families.underReplicated, families.isUnderReplicated, ({ inSync, replicas }: Row) => inSync < replicas],
      [families.underMinIsr, families.isUnderMinIsr, ({ inSync }: Row) => inSync < this.#minIsr],
      [families.atMinIsr, families.isAtMinIsr, ({ inSync }: Row) => inSync === this.#minIsr],
    ] as const;
    for (const [totalFamily, partitionFamily, applies] of conditions) {
      target.of(totalFamily).set(count(rows, (row) => row.isLeader && applies(row)));
      target.replace(
        partitionFamily,
        rows.map((row) => [row.labels, Number(row.isLeader && applies(row))]),
      );
    }
    for (const field of ["inSync", "replicas"] as const) {
      target.replace(
        families[field],
        rows.map((row) => [row.labels, row.isLeader ? row[field] : 0]),
      );
    }

    target.of(families.state).set(RUNNING);
    target.of(families.partitions).set(rows.length);
    target.of(families.leaders).set(count(rows, ({ isLeader }) => isLeader));
    // `of` creates a counter at 0, so these exist before their first event.
    target.of(families.shrinks);
    target.of(families.expands);
  }
}

function collectController({ target, shown }: Server, image: Image): void {
  const partitions = Object.values(image.partitions);
  const brokers = Object.values(image.brokers);
  target.of(families.isActive).set(Number(shown["metadata/role"] === "leader"));
  target.of(families.offline).set(count(partitions, ({ leader }) => leader === ""));
  target.of(families.imbalance).set(count(partitions, ({ leader, replicas }) => leader !== replicas[0]));
  target.of(families.activeBrokers).set(count(brokers, ({ fenced }) => !fenced));
  target.of(families.fencedBrokers).set(count(brokers, ({ fenced }) => fenced));
  // Creates the counter at 0.
  target.of(families.unclean);
}

export const kafka: Exporter = {
  protocol: "kafka",
  event: "isr.shrunk",
  names: /^kafka_/,
  storage: /^(kafka_log_|kubelet_volume_|jvm_memory_)/,
  families: [...Object.values(families), ...Object.values(exporterFamilies)],
  labelsOf: (_, node) => ({
    job: "kafka",
    namespace: "kafka",
    strimzi_io_name: "cluster-kafka",
    pod: `cluster-kafka-${node}`,
    kubernetes_pod_name: `cluster-kafka-${node}`,
  }),
  create: (servers, options, labels) => new KafkaCollector(servers, options, labels),
};
