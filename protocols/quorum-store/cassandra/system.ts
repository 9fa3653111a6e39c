/**
 * What `assess` knows of real Cassandra: how to find its nodes and data centres in Compose files and manifests, and
 * how to describe a configuration.
 */
import type { ClusterLayout, DeployedFiles, RealSystem } from "../../../sim/protocol.ts";
import { countIn, serversBy, versionOf } from "../../presets/index.ts";
import { silenceLimit } from "./constants.ts";
import type { Settings } from "./settings.ts";

const servers = serversBy({
  image: /^cassandra$/,
  program: /(^|[\s/])cassandra -f($| -)/,
  file: /^cassandra\.yaml$/,
  tools: /cqlsh|nodetool|stress/,
});

/** Makes a zone name from a data centre's name. It has no dash, because a dash separates a data centre from a rack. */
const zoneName = (name: string): string => name.replace(/\W/g, "_").replace(/^(?![a-z])/i, "dc");

/** Counts the nodes of each data centre, from the containers and from an operator's manifest. */
function layout({ containers, entries, nodes: listed }: DeployedFiles): ClusterLayout {
  const members = servers(containers);
  const sizes = entries.filter(({ name }) => /^spec\.cassandra\.datacenters\.\d+\.size$/.test(name));
  const centres = new Map<string, number>();
  const add = (name: string, count: number) => centres.set(zoneName(name), (centres.get(zoneName(name)) ?? 0) + count);
  for (const { environment } of members) {
    // The default snitch ignores the name of the data centre.
    const isPlaced = environment["CASSANDRA_ENDPOINT_SNITCH"]?.includes("Gossiping");
    add((isPlaced && (environment["CASSANDRA_DC"] ?? environment["CASSANDRA_DATACENTER"])) || "dc1", 1);
  }
  for (const { name, text, beside } of sizes) {
    add(beside(name.replace(/size$/, "metadata.name")) ?? name, countIn(text) ?? 1);
  }

  const hasSeveral = (variable: string) => new Set(members.map(({ environment }) => environment[variable])).size > 1;
  const smallest = Math.min(listed ?? Infinity, ...centres.values());
  return {
    source: members[0] ?? sizes[0],
    nodes: centres.size > 1 ? Object.fromEntries(centres) : [...centres.values()][0],
    covers: ["datacenters"],
    version: versionOf(members[0]),
    defaults: smallest < 3 ? { replication: smallest } : {},
    approximation:
      centres.size === 1 && hasSeveral("CASSANDRA_DC")
        ? "CASSANDRA_DC needs GossipingPropertyFileSnitch, so one data centre is simulated"
        : hasSeveral("CASSANDRA_RACK") && "the racks were not read",
  };
}

export const system: RealSystem<Settings> = {
  version: "Cassandra 5.0",
  facts({ replication, consistency, read_consistency: reads, write_consistency: writes }) {
    const level = (override = "default"): string => (override === "default" ? consistency : override);
    const factors = Object.entries(replication).map(([centre, factor]) => `${factor} in ${centre}`);
    return {
      replication: [`factor ${typeof replication === "number" ? replication : factors.join(", ")}`, "replication"],
      "write concern": [level(writes), writes === "default" ? "consistency" : "write_consistency"],
      client: [`the Java driver, reads at ${level(reads)}`, "consistency"],
    };
  },
  ownKeys: /^(cluster_name|endpoint_snitch|partitioner|(seed_provider|datastax-java-driver)\..*)$/,
  servers,
  layout,
  weakening: ["durable_writes", "commit_failure_policy", "disk_failure_policy"],
  clientTimeout: (given) => silenceLimit(given) + given.driver_timeout,
  lostDisk: { procedure: "start the empty node with `replace_address_first_boot`, and then repair it" },
  notModelled: () => ({ "lost-disk": "the replacement of a node" }),
  notes: [
    "a real node takes longer to restart, because it replays its commit log and waits for gossip",
    "a slow disk delays neither reads nor a coordinator's own commit log here",
  ],
};
