/** The hint for a `protocol` that names a real system without a bundled model. */

/** A short list of protocols is more help than a command that prints it. */
const MOST_LISTED = 8;

const RAFT = "`protocol: raft`";

/** By a name without separators: the nearest model, and what it stands for. */
const NEAREST_MODELS: ReadonlyMap<string, string> = new Map([
  ["rabbitmq", `${RAFT} for the replication of a quorum queue, or \`protocol: work-queue\` for redelivery`],
  ["rediscluster", "`protocol: redis-sentinel` for one shard, although Sentinels decide its failover"],
  ["zookeeper", `${RAFT}, which also needs a majority and elects one leader`],
  ["nats", `${RAFT} for the replication of a JetStream stream`],
  ["redpanda", `${RAFT} for one partition, or \`protocol: kafka\` for producers and consumers`],
]);

/** `isMisspelt`: the message already suggests a bundled protocol. */
export function unknownProtocolHint(name: string, bundled: readonly string[], isMisspelt: boolean): string {
  const customHint = "for your own, give its path: ./my-protocol.ts";
  if (bundled.length <= MOST_LISTED) return `bundled protocols: ${bundled.join(", ")}; ${customHint}`;
  const list = `\`splitbrain list protocols\` lists the models; ${customHint}`;
  if (isMisspelt) return list;
  const nearest = NEAREST_MODELS.get(name.toLowerCase().replace(/[^a-z]/g, ""));
  const service = /[a-z][a-z\d]*/.exec(name.toLowerCase())?.[0] ?? "db";
  const real =
    `to run the real program, replace \`protocol\` with \`services: { ${service}: { count: 3, command: COMMAND } }\` ` +
    "and add a `test` (see scenarios/manual/programs/stores.md in the package)";
  return nearest === undefined ? `${real}; ${list}` : `the nearest model is ${nearest}; ${real}`;
}
