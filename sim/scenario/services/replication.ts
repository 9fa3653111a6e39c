/**
 * Expands and validates a built-in server with `replicas`, `sentinels` or `cluster`. For example, the Redis service
 * `cache` with 1 replica and 3 Sentinels has the instances `cache-1` and `cache-2`, and a second service,
 * `cache-sentinel`, with three instances.
 *
 * `cluster` is the number of shards of a Redis Cluster, and `replicas` the number of replicas of each primary.
 */
import type { Selector } from "../../world/config.ts";
import type { ScenarioFile } from "../file.ts";
import type { Reader } from "../reading/reader.ts";
import type { Replication, ServiceConfig } from "./config.ts";
import { isServer } from "./kinds.ts";
import { SENTINEL_SETTINGS, type PostgresSpec, type RedisSpec } from "./servers.ts";

type Spec = PostgresSpec & RedisSpec;

const numbered = (name: string, count: number): string[] =>
  Array.from({ length: count }, (_, at) => `${name}-${at + 1}`);

/** Reports the keys that contradict each other, or that need `replicas`. */
function checkKeys({ name, kind, instances }: ServiceConfig, spec: Spec, reader: Reader): void {
  const { replicas = 0, sentinels = 0, cluster, replicaLag, failoverAfter } = spec;
  const reportAt = (key: string, message: string, hint?: string): void =>
    reader.report(reader.spotOf(`services.${name}.${key}`), message, hint);

  const key = cluster === undefined ? "replicas" : "cluster";
  const isReplicated = replicas > 0 || cluster !== undefined;
  if (isReplicated && instances.length > 1) {
    reportAt("count", `\`count\` and \`${key}\` cannot be used together`, "`count` makes independent servers");
  }
  if (isReplicated && replicaLag !== undefined) {
    reportAt(
      `${kind}.replicaLag`,
      `\`replicaLag\` and \`${key}\` cannot be used together`,
      "to make real replicas lag, use a `slow` fault",
    );
  }

  if (sentinels > 0 && cluster !== undefined) {
    reportAt(
      `${kind}.sentinels`,
      "`sentinels` and `cluster` cannot be used together",
      "a cluster fails over by itself",
    );
  } else if (sentinels > 0 && replicas === 0) reportAt(`${kind}.sentinels`, "`sentinels` requires `replicas`");
  if (failoverAfter !== undefined && replicas === 0) {
    reportAt(`${kind}.failoverAfter`, "`failoverAfter` requires `replicas`");
  }
}

/** The service with the instances that replication gives it, followed by its Sentinels as a separate service. */
export function withReplicas(service: ServiceConfig, reader: Reader): ServiceConfig[] {
  if (!isServer(service)) return [service];
  const spec = (service.spec ?? {}) as Spec;
  const { replicas = 0, sentinels = 0, cluster } = spec;
  checkKeys(service, spec, reader);
  if (replicas === 0 && cluster === undefined) return [service];

  const { name } = service;
  const replication: Replication = {
    name,
    servers: numbered(name, (cluster ?? 1) * (1 + replicas)),
    sentinels: numbered(`${name}-sentinel`, sentinels),
    shards: cluster,
    replicaHost: cluster === undefined ? `${name}-replica` : undefined,
  };

  const servers = { ...service, instances: replication.servers, replication };
  if (sentinels === 0) return [servers];
  return [servers, { ...servers, name: `${name}-sentinel`, instances: replication.sentinels, hosts: [] }];
}

/**
 * Both services share one `replication`, which has the servers' name. Only the Sentinels' service is named
 * otherwise.
 */
export const isSentinel = ({ name, replication }: ServiceConfig): boolean =>
  replication !== undefined && replication.name !== name;

/** Whether the service is a replicated server, and not its Sentinels. */
export const hasPrimary = (service: ServiceConfig): boolean =>
  service.replication !== undefined && !isSentinel(service);

export function hostNamesOf(service: ServiceConfig): string[] {
  const replicaHost = hasPrimary(service) ? service.replication?.replicaHost : undefined;
  return [service.name, ...service.instances, ...service.hosts, ...(replicaHost === undefined ? [] : [replicaHost])];
}

/** Whether every instance starts from the same data, which one server can then prepare. */
export const startsFromOneCopy = (service: ServiceConfig): boolean =>
  hasPrimary(service) && service.replication?.shards === undefined;

/**
 * A standalone version of a replicated service, on which setup jobs prepare the data that all instances start from.
 * Its settings keep writes from waiting for replicas, since it has none.
 */
export function withoutReplicas(service: ServiceConfig): ServiceConfig {
  const { replication: _, ...rest } = service;
  const standalone = service.kind === "postgres" ? { synchronous_commit: "local" } : { "min-replicas-to-write": "0" };

  const serverSettings = Object.entries((service.spec as Spec).settings ?? {}).filter(
    ([name]) => !SENTINEL_SETTINGS.includes(name),
  );
  const settings = { ...Object.fromEntries(serverSettings), ...standalone };
  const unset = { replicas: undefined, sentinels: undefined, failoverAfter: undefined };
  return { ...rest, instances: [service.name], spec: { ...(service.spec as Spec), ...unset, settings } };
}

/** Checks that each `promote` fault targets a replicated PostgreSQL service. */
export function checkPromotions(
  { faults = [] }: ScenarioFile,
  services: readonly ServiceConfig[],
  reader: Reader,
): void {
  const names = services
    .filter((service) => service.kind === "postgres" && hasPrimary(service))
    .flatMap((service) => service.instances);
  for (const [at, fault] of faults.entries()) {
    const selector = fault?.kind === "promote" ? (fault.params.value as Selector | undefined) : undefined;
    if (selector === undefined) continue;

    const spot = reader.spotOf(`faults.${at}.promote`);
    const isValidTarget = selector.type === "follower" || (selector.type === "node" && names.includes(selector.node));
    if (names.length === 0) {
      reader.report(spot, "`promote` requires a `postgres` service with `replicas`", "Redis fails over by `sentinels`");
    } else if (!isValidTarget) {
      reader.report(spot, "`promote` takes one PostgreSQL instance, or `follower`", `instances: ${names.join(", ")}`);
    }
  }
}
