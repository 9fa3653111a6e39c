/**
 * The settings that operators change after lost records or a stalled partition. A remedy has the `options` that
 * simulate it, the `lines` to write into the real configuration, the `place` where they go, and its `cost`.
 */
import type { Remedy, RemedyCluster } from "../../sim/protocol.ts";
import type { Options } from "./options.ts";
import { upperCase } from "../presets/index.ts";
import { brokerNameOf } from "./properties.ts";

const CONFIGS = "kafka-configs.sh --bootstrap-server HOST:PORT --alter --entity-type brokers --entity-default";

/**
 * Builds a remedy that changes broker settings. Its procedure also sets the value for the whole cluster, because such a
 * value overrides server.properties, and Kafka 4.1 stores one for min.insync.replicas by itself.
 */
function ofBrokers(
  name: string,
  options: Partial<Options>,
  { procedure, ...rest }: Remedy,
  { servers = [] }: RemedyCluster,
): Remedy {
  const edits = Object.entries(options).map(
    ([option, value]) => [brokerNameOf(option as keyof Options)!, JSON.stringify(value)] as const,
  );
  // If the brokers are configured by variables, use their prefix: `KAFKA_CFG_` for `KAFKA_CFG_LISTENERS`.
  const [prefix] = servers.flatMap(({ environment }) =>
    Object.keys(environment).flatMap(
      (variableName) => /^KAFKA_(CFG_)?(?=(ADVERTISED_)?LISTENERS$)/.exec(variableName)?.[0] ?? [],
    ),
  );
  const variable = (property: string): string => prefix + upperCase(property.replaceAll(".", "_"));
  const command = `Run \`${CONFIGS} --add-config ${edits.at(-1)!.join("=")}\`. A topic's own value overrides it.`;
  return {
    name,
    options,
    ...rest,
    procedure: [procedure, command].filter(Boolean).join(" "),
    lines: edits.map(([property, value]) => `${prefix ? variable(property) : property}=${value}`),
    place: prefix ? "in every broker's environment" : "in server.properties",
  };
}

const FEWER_COPIES = { cost: "a record may be acknowledged with one copy fewer" };
const STAYS_OFFLINE = { cost: "a partition stays offline until a replica with all its records returns" };
const MORE_REPLICAS: Remedy = {
  cost: "every record is stored three times",
  procedure:
    "The default factor needs a restart, and applies only to new topics. First give every existing topic three " +
    "replicas in sync, also __consumer_offsets " +
    "(https://kafka.apache.org/documentation/#basic_ops_increase_replication_factor).",
};

/** Each is named after its properties, which users know better than the options. */
export function remedies(given: Options, cluster: RemedyCluster): Remedy[] {
  const { acks, replicationFactor: factor, minInsyncReplicas: minIsr } = given;
  const remedy = (name: string, options: Partial<Options>, advice: Remedy) => ofBrokers(name, options, advice, cluster);
  const candidates: (Remedy | false)[] = [
    acks !== "all" && {
      name: "acks=all",
      options: { acks: "all" },
      lines: ["acks=all"],
      place: "in the producer's properties",
      cost: "every send waits for the whole ISR",
    },
    factor < 3 &&
      cluster.nodes.length >= 3 &&
      remedy(
        "default.replication.factor=3, min.insync.replicas=2",
        { replicationFactor: 3, minInsyncReplicas: 2 },
        MORE_REPLICAS,
      ),
    factor >= 3 &&
      minIsr < 2 &&
      remedy(
        "min.insync.replicas=2",
        { minInsyncReplicas: 2 },
        {
          cost: "writes stop while a partition has only one in-sync replica",
          procedure: "Check that every partition has three in-sync replicas.",
        },
      ),
    factor >= 3 &&
      minIsr >= factor &&
      remedy(`min.insync.replicas=${factor - 1}`, { minInsyncReplicas: factor - 1 }, FEWER_COPIES),
    given.uncleanLeaderElectionEnable &&
      remedy("unclean.leader.election.enable=false", { uncleanLeaderElectionEnable: false }, STAYS_OFFLINE),
    given.flushMessages !== 1 &&
      remedy(
        "flush.messages=1",
        { flushMessages: 1 },
        {
          cost: "every send waits for disks",
          ...(factor > 2 && { rows: ["slow-disk", "quorum", "zone", "power-cut"] }),
          caution: "Kafka's manual advises against this setting, and relies on replication for durability.",
        },
      ),
  ];
  return candidates.filter((candidate) => candidate !== false);
}
