/** The configuration files with which Redis instances find each other. Redis rewrites them as roles change. */
import type { Replication } from "../../../scenario/services/config.ts";
import { builtin } from "../../../platform/machine.ts";
import type { Instance } from "../../../guests/contract/kind.ts";
import { addressFor } from "../../../guests/tcp/addresses.ts";
import type { Settings } from "../engine.ts";

export const PORT = 6379;
export const CONFIG_FILE = "redis.conf";
const SENTINEL_PORT = 26379;
const BUS_PORT = 16379;
const SLOTS = 16_384;

/** Stock Redis waits 30 and 180 seconds, which is longer than most runs. */
const sentinelDefaults: Settings = {
  "down-after-milliseconds": 3_000,
  "failover-timeout": 6_000,
  "parallel-syncs": 1,
};

const idOf = (name: string): string => builtin("crypto").createHash("sha1").update(name).digest("hex");

function sentinelLines({ ctx }: Instance, { name, servers, sentinels }: Replication, settings: Settings): string[] {
  const [primary, ...replicas] = servers.map((server) => `${addressFor(server, ctx.nodes)} ${PORT}`);
  const others = sentinels.filter((sentinel) => sentinel !== ctx.self);
  const { quorum = (sentinels.length >> 1) + 1, requirepass } = settings;
  const directives = [
    `myid ${idOf(ctx.self)}`,
    `monitor ${name} ${primary} ${quorum}`,
    ...Object.entries(sentinelDefaults).map(([key, value]) => `${key} ${name} ${settings[key] ?? value}`),
    ...(requirepass === undefined ? [] : [`auth-pass ${name} ${JSON.stringify(String(requirepass))}`]),
    ...replicas.map((replica) => `known-replica ${name} ${replica}`),
    ...others.map(
      (sentinel) => `known-sentinel ${name} ${addressFor(sentinel, ctx.nodes)} ${SENTINEL_PORT} ${idOf(sentinel)}`,
    ),
  ];
  return [
    `port ${SENTINEL_PORT}`,
    "dir /data",
    "protected-mode no",
    ...directives.map((directive) => `sentinel ${directive}`),
  ];
}

/** The first instances are the primaries, and the slots are divided as by `redis-cli --cluster create`. */
function clusterLines({ ctx }: Instance, servers: readonly string[], shards: number): string[] {
  const firstSlot = (shard: number): number => Math.round((shard * SLOTS) / shards);
  const nodes = servers.map((name, at) => {
    const shard = at % shards;
    const role = at < shards ? "master -" : `slave ${idOf(servers[shard] as string)}`;
    const slots = at < shards ? ` ${firstSlot(shard)}-${firstSlot(shard + 1) - 1}` : "";
    const address = `${addressFor(name, ctx.nodes)}:${PORT}@${BUS_PORT}`;
    return `${idOf(name)} ${address} ${name === ctx.self ? "myself," : ""}${role} 0 0 ${shard + 1} connected${slots}`;
  });
  return [...nodes, `vars currentEpoch ${shards} lastVoteEpoch 0`];
}

/** Does nothing unless the instance's disk is new. */
export function writeTopology(instance: Instance, data: string, settings: Settings): void {
  const { existsSync, writeFileSync } = builtin("fs");
  const { ctx, service } = instance;
  const replication = service.replication as Replication;
  const { servers, sentinels, shards } = replication;
  const write = (file: string, lines: readonly string[]): void =>
    writeFileSync(`${data}/${file}`, lines.map((line) => `${line}\n`).join(""));
  if (existsSync(`${data}/${CONFIG_FILE}`)) return;
  if (sentinels.includes(ctx.self)) return write(CONFIG_FILE, sentinelLines(instance, replication, settings));
  if (shards !== undefined) write("nodes.conf", clusterLines(instance, servers, shards));
  const isReplica = shards === undefined && ctx.self !== servers[0];
  write(CONFIG_FILE, isReplica ? [`replicaof ${addressFor(servers[0] as string, ctx.nodes)} ${PORT}`] : []);
}
