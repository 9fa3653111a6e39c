/** Bitnami's values for Kafka, as the containers and the properties that the chart makes of them. */
import type { FileEntry } from "../../protocol.ts";
import { normalizedText, readableEntries } from "../../configuration/files.ts";
import type { Manifest } from "../../scenario/presets/manifests.ts";
import type { LocatedContainer } from "./containers.ts";

/** Many charts have a `controller` or a `replicaCount`, so it takes one of these to identify this one. */
const MARKER =
  /^(kafka\.)?(image\.repository \S*bitnami\w*\/kafka$|kraft\.\w+ |controller\.controllerOnly |listeners\.(client|interbroker)\.protocol |externalZookeeper\.servers |(default|offsetsTopic)ReplicationFactor )|^kafka\.(controller|broker)\.replicaCount /;

const markerIn = (entries: readonly FileEntry[]): FileEntry | undefined =>
  entries.find(({ syntax, name, text }) => syntax === "key" && MARKER.test(`${name} ${text}`));

export const isKafkaChart = (text: string): boolean => markerIn(readableEntries(normalizedText(text))) !== undefined;

/** The values that the chart had for properties until its version 24. */
const RENAMED =
  /(?<=^ {0,4}|[{,] *)(defaultReplicationFactor|offsetsTopicReplicationFactor|transactionStateLog(?:ReplicationFactor|MinIsr)|numPartitions|logFlushInterval(?:Messages|Ms)|logRetention(?:Hours|CheckIntervalMs))( *: *["']?)_?/gm;

/** Without a list or a quoted key, YAML is also a valid properties file, and would be read as one. */
const ONLY_YAML = '\n---\n"chart": kafka\n';

/** Every line keeps its number. An underscore before a number only keeps Helm from making it a float. */
export const withPropertyNames = (text: string): string =>
  text.replace(RENAMED, (_, key: string, colon: string) => {
    const property = key.replace(/[A-Z]/g, (letter) => `.${letter.toLowerCase()}`);
    return `extraConfigYaml.${property}${colon}`;
  }) + ONLY_YAML;

const MOST_PODS = 10_001;

export interface KafkaChart {
  readonly containers: readonly LocatedContainer[];
  /** In place of the file's own. */
  readonly entries: readonly FileEntry[];
}

/** Undefined if the values have no number of brokers or controllers. */
export function kafkaChartOf(manifest: Manifest): KafkaChart | undefined {
  const { entries } = manifest;
  const prefix = entries.some(({ name }) => /^kafka\.(\w+\.)?replicaCount$/.test(name)) ? "kafka." : "";
  const entryOf = (key: string) => entries.find(({ name, text }) => name === prefix + key && text !== "");
  const source = ["replicaCount", "controller.replicaCount", "broker.replicaCount"].map(entryOf).find(Boolean);
  if (source === undefined) return undefined;
  const value = (key: string): string | undefined => entryOf(key)?.text;
  const tag = value("image.tag") ?? "";
  const isOld = value("replicaCount") !== undefined;
  const external = value("externalZookeeper.servers");
  // KRaft became the default in the chart's version 22, which has Kafka 3.4.
  const hasZooKeeper =
    value("kraft.enabled") !== "true" &&
    (value("kraft.enabled") === "false" ||
      value("zookeeper.enabled") === "true" ||
      external !== undefined ||
      (isOld && !/^(3\.[4-9]|4)/.test(tag)));
  const pods = (name: string, key: string, usual: number, roles?: string): LocatedContainer[] => {
    const count = /^\d+$/.test(value(key) ?? "") ? Math.min(Number(value(key)), MOST_PODS) : usual;
    return Array.from({ length: count }, (_, nth) => ({
      name,
      image: roles ? "bitnami/kafka" : "bitnami/zookeeper",
      tag,
      command: "",
      environment: { ...(roles && { KAFKA_CFG_PROCESS_ROLES: roles }) },
      machine: `${name} ${nth}`,
      place: manifest.placeOf(entryOf(key) ?? source),
      volumes: [],
    }));
  };
  const combined = hasZooKeeper ? "broker" : "broker,controller";
  const roles = value("controller.controllerOnly") === "true" ? "controller" : combined;
  const connect = { ...source, syntax: "line", name: "zookeeper.connect", text: external ?? "zookeeper" } as const;
  return {
    containers: [
      ...pods("kafka", "replicaCount", 0, combined),
      ...pods("broker", "broker.replicaCount", 0, "broker"),
      ...(hasZooKeeper || isOld ? [] : pods("controller", "controller.replicaCount", 3, roles)),
      ...(hasZooKeeper && !external ? pods("zookeeper", "zookeeper.replicaCount", 1) : []),
    ],
    entries: hasZooKeeper ? [connect] : [],
  };
}
