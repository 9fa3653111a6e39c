/**
 * Finds the services that form the cluster, and the list of peers that each instance is given. The cluster is the set
 * of instances that the test's `operations` and `leader` are about. It can be one service with a `count`, or several
 * services that run the same program.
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
 * Identifies a service's program. It ignores flags and digits, in which replicas differ, as `node1.py` and `node2.py`
 * do.
 */
function programOf(service: ServiceConfig): string {
  const { kind, container } = service;
  const source = container?.build ? [container.build.context, container.build.dockerfile] : container?.image;
  return JSON.stringify([kind, source, commandOf(service).split(/\s-/)[0]?.replace(/\d/g, "")]);
}

/** The services that run the same program, if exactly one program runs in several. */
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

  const replicated = services.filter((service) => service.instances.length > 1 && !isSentinel(service));
  if (deployment?.requests === undefined) return replicated;

  // With request templates, separate services that run the same program count as replicas too.
  const userPrograms = services.filter((service) => !service.isJob && !isServer(service));
  if (replicated.length === 0) return replicasIn(userPrograms);
  const replicatedPrograms = replicated.map(programOf);
  const runsSameProgram = (service: ServiceConfig): boolean =>
    userPrograms.includes(service) && replicatedPrograms.includes(programOf(service));
  return services.filter((service) => replicated.includes(service) || runsSameProgram(service));
}

/**
 * Whether these services are clearly one cluster. Beside a service with a `count`, one with other flags can be a
 * primary or a proxy, so the scenario must then say which it means.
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
  const given = file.workload?.service;
  const names = file.deployment?.services.map((service) => service.name) ?? [];
  const unknown = [given ?? []].flat().find((name) => !names.includes(name));
  const isClear = given !== undefined || isOneCluster(candidates, file);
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
  const lacking = services.find(({ instances, ports }) => peers.includes(instances[0]!) && ports?.[0] === undefined);
  if (lacking !== undefined) {
    reader.report(
      reader.spotOf(path),
      `\`{port}\` is the first of a service's \`ports\`, and ${lacking.name} has none`,
    );
  }
}

/**
 * The services with their `peers` resolved. In a scenario, that key is the format of one peer, such as `{node}:7000`.
 * The services of one cluster are each other's peers, and those that omit the key use the first one given.
 */
export function withPeers(file: ScenarioFile, cluster: readonly string[], reader: Reader): ServiceConfig[] {
  const services = file.deployment?.services ?? [];
  const members = services.filter(({ instances }) => cluster.includes(instances[0]!));
  const formatOf = ({ name }: ServiceConfig): string | undefined => file.services?.[name]?.peers;
  return services.map((service) => {
    const isShared = members.length > 1 && members.includes(service);
    const instances = isShared ? cluster : service.instances;
    const ownFormat = formatOf(service);
    const sharedFormat = isShared ? members.map(formatOf).find((candidate) => candidate !== undefined) : undefined;
    const format = ownFormat ?? sharedFormat;
    if (format === undefined) return isShared ? { ...service, peers: { instances } } : service;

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
