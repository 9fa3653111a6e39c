/** Which instance of a replicated server is the primary in one run. Host names and the selector `leader` follow it. */
import { getOrAdd } from "../../data/maps.ts";
import type { Replication, ServiceConfig } from "../../scenario/services/config.ts";
import type { ServicesRun } from "../../guests/contract/kind.ts";

export class ReplicaSet {
  /** Counts the primaries, from 1. */
  term = 1;
  /** The instances whose replication has worked. The test's `setup` waits for all. */
  readonly ready = new Set<string>();
  readonly #run: ServicesRun;
  readonly #service: ServiceConfig;
  readonly #replication: Replication;
  /** The instances that accept writes, the most recently promoted last. */
  #writers: readonly string[];
  #primary: string;

  constructor(run: ServicesRun, service: ServiceConfig) {
    this.#run = run;
    this.#service = service;
    this.#replication = service.replication as Replication;
    this.#writers = service.instances.slice(0, this.#replication.shards ?? 1);
    this.#primary = service.instances[0] as string;
    this.#updateHosts();
  }

  get primary(): string {
    return this.#primary;
  }

  /** True of a former primary too, until it has become a replica. */
  acceptsWrites(instance: string): boolean {
    return this.#writers.includes(instance);
  }

  /** Redis Cluster has one for each shard. */
  isPrimary(instance: string): boolean {
    return this.acceptsWrites(instance) && (instance === this.#primary || this.#replication.shards !== undefined);
  }

  setAcceptsWrites(instance: string, accepts: boolean): void {
    if (accepts === this.acceptsWrites(instance)) return;
    this.#writers = accepts ? [...this.#writers, instance] : this.#writers.filter((writer) => writer !== instance);
    const primary = this.#writers.at(-1) ?? this.#primary;
    if (primary !== this.#primary) this.term += 1;
    this.#primary = primary;
    this.#updateHosts();
  }

  #updateHosts(): void {
    const { name, hosts, instances } = this.#service;
    const { replicaHost } = this.#replication;
    if (replicaHost === undefined) return;
    for (const host of [name, ...hosts]) this.#run.pointHost(host, [this.#primary]);
    const replicas = instances.filter((instance) => !this.acceptsWrites(instance));
    this.#run.pointHost(replicaHost, replicas.length > 0 ? replicas : [this.#primary]);
  }
}

/** Returns a function that finds what the instances of a service share in a run, and creates it for the first. */
export function perService<Shared>(
  create: (run: ServicesRun, service: ServiceConfig) => Shared,
): (run: ServicesRun, service: ServiceConfig) => Shared {
  const runs = new WeakMap<ServicesRun, Map<string, Shared>>();
  return (run, service) => {
    const byName = getOrAdd(runs, run, () => new Map<string, Shared>());
    if (!byName.has(service.name)) byName.set(service.name, create(run, service));
    return byName.get(service.name) as Shared;
  };
}
