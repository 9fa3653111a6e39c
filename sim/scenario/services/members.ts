/**
 * Finds the services that form the cluster, and the list of peers that each instance is given. The cluster is the set
 * of instances that the test's `operations` and `leader` are about. It can be one service with a `count`, or several
 * services that run the same program.
 *
 * A service is an entry under `services`, and an instance is one of its running copies. `deployment.requests` is
 * set if the operations are given as request templates.
 */
import type { ScenarioFile } from "../file.ts";
import { misspelt } from "../reading/diagnostics.ts";
import type { Reader } from "../reading/reader.ts";
import { quote } from "../values/quantities.ts";
import type { ServiceConfig } from "./config.ts";
import { isServer } from "./kinds.ts";
import { isSentinel } from "./replication.ts";
import { fillIn, problemWithPlaceholders, type Placeholders } from "./request-template.ts";

/** A service's command, without leading variable assignments as in `ROLE=backup ./kv`. */
const commandOf = ({ spec, container }: ServiceConfig): string =>
  [container?.command ?? spec ?? []]
    .flat()
    .join(" ")
    .replace(/^(\w+=\S*\s+)+/, "");

/**
 * A key that is equal for services that run the same program. Replicas often differ in flags and digits, so those
 * are ignored: `python node1.py --id 1` and `python node2.py --id 2` have the same key.
 */
function programOf(service: ServiceConfig): string {
  const { kind, container } = service;
  const source = container?.build ? [container.build.context, container.build.dockerfile] : container?.image;
  return JSON.stringify([kind, source, commandOf(service).split(/\s-/)[0]?.replace(/\d/g, "")]);
}

/** If exactly one program is run by several services, returns those services. Otherwise returns none. */
function replicasIn(services: readonly ServiceConfig[]): readonly ServiceConfig[] {
  const repeated = services.filter((service) =>
    services.some((other) => other !== service && programOf(other) === programOf(service)),
  );
  return new Set(repeated.map(programOf)).size === 1 ? repeated : [];
}

/**
 * The services that may form the cluster: those in `workload.service`, or else the only service, or else those with
 * several instances.
 */
export function meantBy({ deployment, workload }: ScenarioFile): readonly ServiceConfig[] {
  const services = deployment?.services ?? [];
  const names = workload?.service;
  if (names !== undefined) {
    const distinctNames = [...new Set([names].flat())];
    return distinctNames.flatMap((name) => services.filter((service) => service.name === name));
  }
  if (services.length === 1) return services;

  // Redis Sentinels have several instances too, but they only monitor the cluster.
  const replicated = services.filter((service) => service.instances.length > 1 && !isSentinel(service));
  if (deployment?.requests === undefined) return replicated;

  // With request templates, separate services that run the same program count as replicas too.
  // `isServer` means a built-in kind of server, such as Redis.
  const userPrograms = services.filter((service) => !service.isJob && !isServer(service));
  if (replicated.length === 0) return replicasIn(userPrograms);
  const replicatedPrograms = replicated.map(programOf);
  const runsSameProgram = (service: ServiceConfig): boolean =>
    userPrograms.includes(service) && replicatedPrograms.includes(programOf(service));
  return services.filter((service) => replicated.includes(service) || runsSameProgram(service));
}

/**
 * Whether these services are clearly one cluster. If `kv` has `count: 2`, and another service runs the same program
 * with other flags, that one could be a primary or a proxy. The scenario must then set `workload.service`.
 */
function isOneCluster(candidates: readonly ServiceConfig[], { deployment }: ScenarioFile): boolean {
  if (candidates.length === 1 || candidates.every((service) => service.instances.length === 1)) return true;
  if (deployment?.requests === undefined) return false;
  const commands = new Set(candidates.map((service) => programOf(service) + commandOf(service)));
  return commands.size === 1;
}

/** The cluster's instances. Reports an error, and returns none, if the cluster is unknown or ambiguous. */
export function instancesOf(file: ScenarioFile, reader: Reader): readonly string[] {
  const candidates = meantBy(file);
  const statedServices = file.workload?.service;
  const names = file.deployment?.services.map((service) => service.name) ?? [];
  const unknown = [statedServices ?? []].flat().find((name) => !names.includes(name));
  const isClear = statedServices !== undefined || isOneCluster(candidates, file);
  if (unknown === undefined && candidates.length > 0 && isClear) {
    return candidates.flatMap(({ instances }) => instances);
  }

  const message =
    unknown === undefined
      ? "set `workload.service` to the service that the test's `operations` or `leader` are about, or list its replicas"
      : misspelt(`there is no service ${quote(unknown)}`, unknown, names);
  reader.report(reader.spotOf("workload.service", "workload", "test"), message, `services: ${names.join(", ")}`);
  return [];
}

/** What `{node}`, `{index}` and `{port}` stand for. */
export function placeholdersOf(
  node: string,
  peers: readonly string[],
  services: readonly ServiceConfig[],
): Placeholders {
  const port = services.find(({ instances }) => instances.includes(node))?.ports?.[0]?.target;
  return { node, index: String(peers.indexOf(node) + 1), port: port?.toString() };
}

/** Reports the first of the instances for which `{port}` has no value. */
export function requirePorts(
  peers: readonly string[],
  services: readonly ServiceConfig[],
  path: string,
  reader: Reader,
) {
  const serviceWithoutPorts = services.find(
    ({ instances, ports }) => peers.includes(instances[0]!) && ports?.[0] === undefined,
  );
  if (serviceWithoutPorts !== undefined) {
    reader.report(
      reader.spotOf(path),
      `\`{port}\` is the first of a service's \`ports\`, and ${serviceWithoutPorts.name} has none`,
    );
  }
}

/**
 * The services with their `peers` resolved. In a scenario, that key is the format of one peer, such as `{node}:7000`.
 * If the cluster consists of several services, each gets all of the cluster's instances as peers. One that has no
 * `peers` key then uses the first format that another member gives.
 */
export function withPeers(file: ScenarioFile, cluster: readonly string[], reader: Reader): ServiceConfig[] {
  const services = file.deployment?.services ?? [];
  const members = services.filter(({ instances }) => cluster.includes(instances[0]!));
  const formatOf = ({ name }: ServiceConfig): string | undefined => file.services?.[name]?.peers;
  return services.map((service) => {
    const spansServices = members.length > 1 && members.includes(service);
    const instances = spansServices ? cluster : service.instances;
    const ownFormat = formatOf(service);
    const sharedFormat = spansServices ? members.map(formatOf).find((candidate) => candidate !== undefined) : undefined;
    const format = ownFormat ?? sharedFormat;
    if (format === undefined) return spansServices ? { ...service, peers: { instances } } : service;

    const path = `services.${service.name}.peers`;
    const formatted = instances.map((node) => fillIn(format, placeholdersOf(node, instances, services)));
    const isConstant = !/\{(node|index|port)\}/.test(format);
    const problem =
      problemWithPlaceholders(format)?.message ??
      (isConstant ? '`peers` is the format of one peer, such as "{node}:7000"' : undefined);
    // An inherited format is checked only at the service that gives it.
    if (ownFormat !== undefined) {
      if (problem !== undefined) reader.report(reader.spotOf(path), problem);
      if (ownFormat.includes("{port}")) requirePorts(instances, services, path, reader);
    }
    return { ...service, peers: { instances, formatted } };
  });
}
