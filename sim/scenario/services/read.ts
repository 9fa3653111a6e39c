/**
 * Reads `services` and `test`. `withServices` turns them into a deployment, validates it, and makes each instance of a
 * service a node. `withDeployment` later applies that deployment to the configuration of the run.
 *
 * - A *deployment* is the validated form of those keys: the services, their instances, and the test.
 * - `protocol` is the internal one that runs services, and is undefined where there are no files to read. It carries
 *   the *loader* of the project's files (`loaderOf`), and a description of what the test exports (`interfaceOf`).
 * - A *release* is what a `deploy` fault installs.
 * - `CodeFacts` are found in the services' source, such as their `faultPoint` calls.
 * - Errors are reported to `reader`, not thrown. If the services cannot be read, `nodes` is left undefined, so that no
 *   further errors follow from it.
 */
import { NS_PER_MS } from "../../kernel/time.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { EXEC_SUCCEEDED } from "../../runtime/process.ts";
import type { FaultConfig, WorldConfig } from "../../world/config.ts";
import type { ScenarioFile } from "../file.ts";
import { misspelt } from "../reading/diagnostics.ts";
import type { Reader } from "../reading/reader.ts";
import { nameProblem } from "../values/node-name.ts";
import { quote } from "../values/quantities.ts";
import {
  jobsOf,
  ELECTED,
  interfaceOf,
  loaderOf,
  folderHint,
  reportsState,
  RESERVED_NAMES,
  TEST_MACHINE,
  type CodeFacts,
  type Deployment,
  type DeploymentLoader,
} from "./config.ts";
import type { DeploymentOptions, ServiceConfig } from "./config.ts";
import { containerOf, healthCheckOf, volumesOf, withHostname, type ContainerFile } from "./container.ts";
import { checkDate } from "./date.ts";
import { checkDeploys, releasesOf } from "./deploys.ts";
import { checkActions, checkLoads, checkServiceFaults, programsIn, SERVICE_FAULTS } from "./faults.ts";
import { isImagePath } from "./image-names.ts";
import { afterOf, checkJobs, namedTargets, type After } from "./jobs.ts";
import { serviceKinds } from "./kinds.ts";
import { portsOf } from "./ports.ts";
import { checkPromotions, hasPrimary, hostNamesOf, withReplicas } from "./replication.ts";
import type { PostgresSpec } from "./servers.ts";
import { checkState, stateEvents } from "./state.ts";
import { parseStep, problemWithStep } from "./steps.ts";
import { commandsOf, readTest, workloadFileOf, workloadOfTest } from "./test-commands.ts";
import { parseTrigger, problemWithTrigger } from "./triggers.ts";

export interface ServiceFile extends ContainerFile {
  readonly count?: number;
  readonly args?: readonly string[];
  readonly env?: { readonly [name: string]: string };
  readonly envFile?: readonly string[];
  readonly files?: readonly string[];
  readonly hosts?: readonly string[];
  readonly state?: readonly string[];
  readonly ports?: readonly string[];
  readonly peers?: string;
  readonly testOnly?: boolean;
  readonly reliable?: boolean;
  readonly resets?: boolean;
  readonly once?: boolean;
  readonly after?: After;
  readonly restart?: boolean | string;
  readonly [kind: string]: unknown;
}

/** Calls per second, unless the workload sets `rate`, `think` or `script`. */
const DEFAULT_RATE = 10;

/** Added to the values that clients write. With six digits, they can be recognized in the messages between replicas. */
const VALUE_OFFSET = 100_000;

/** Keys that do not apply to services. Those in `keysOfOperations` do if the test has `operations`. */
const unusedKeys = ["protocol", "nodes", "roles", "model", "options", "explore", "schedule"];
const unusedWorkloadKeys = ["keys", "values", "txn", "crossShard", "final", "retry", "hedge", "target"];
const keysOfOperations = ["model", "keys", "values", "txn", "final", "target", "retry"];

/** The file with its deployment, and with a node for each instance of its services. */
export function withServices(file: ScenarioFile, protocol: AnyProtocol | undefined, reader: Reader): ScenarioFile {
  if (reader.keyAt("services") === undefined) {
    refuseWithoutServices(file, reader);
    return file;
  }

  refuseUnusedKeys(file, protocol, reader);
  const loader = loaderOf(protocol);
  if (protocol === undefined) {
    refuseKey(
      reader,
      "services",
      "`services` need the files of their programs, which are not available here",
      "use `npx splitbrain run`, or `verify` in a test",
    );
  }
  if (loader === undefined || file.services === undefined) return { ...file, nodes: undefined as never };

  const allServices = Object.entries(file.services).flatMap(([name, service = {}]) =>
    withReplicas(serviceOf(name, service, reader), reader),
  );
  const deployment = deploymentOf(file, allServices, protocol, reader);
  const { services } = deployment;

  checkDate(file.date, reader);
  checkJobs(file, services, reader);
  checkNames(services, reader);
  checkPaths(file, { ...deployment, services: allServices }, loader, reader);
  checkDeploys(file, services, reader);
  checkServiceFaults(file, services, reader);
  checkLoads(file, interfaceOf(protocol)?.operations !== undefined, reader);
  checkActions(file, interfaceOf(protocol)?.actions ?? [], reader);
  checkState(file, services, reader);
  checkPromotions(file, services, reader);
  checkUnmodelled(file, services, reader);

  const codeFacts = reader.diagnostics.length === 0 ? loader.load(deployment) : undefined;
  const events = eventsOf(deployment, protocol, reader);
  if (codeFacts !== undefined) checkEvents(file, codeFacts, events, programsIn(services), reader);

  return {
    ...file,
    deployment,
    codeFacts,
    nodes: services.flatMap(({ instances }) => instances),
    roleOf: services.flatMap(({ name, instances }) => instances.map(() => name)),
    workload: { rate: DEFAULT_RATE, ...file.workload, ...workloadFileOf(file, reader) },
  };
}

/** The events that these services emit, besides their fault points and the built-in events. */
function eventsOf(deployment: Deployment, protocol: AnyProtocol | undefined, reader: Reader): string[] {
  const { services, requests } = deployment;
  const events = services.flatMap(({ kind }) => serviceKinds[kind]?.events ?? []);
  const infersLeader = requests !== undefined || reader.keyAt("workload.retry") !== undefined;
  if (interfaceOf(protocol)?.hasLeader === true || infersLeader || services.some(hasPrimary)) events.push(ELECTED);
  if (reportsState(deployment)) events.push(...Object.values(stateEvents));
  return events;
}

/** `allServices` includes the services that are only for the test. */
function deploymentOf(
  file: ScenarioFile,
  allServices: readonly ServiceConfig[],
  protocol: AnyProtocol | undefined,
  reader: Reader,
): Deployment {
  const services = allServices.filter(({ name }) => file.services?.[name]?.testOnly !== true);
  if (services.length === 0 && allServices.length > 0) {
    refuseKey(reader, "services", "no service starts, besides the test");
  }

  const releases = releasesOf(file, services, "run");
  const commandReleases = releasesOf(file, services, "command");
  const imageReleases = releasesOf(file, services, "image");
  const { actions, usesActions } = interfaceOf(protocol) ?? {};
  // If the test uses its exported `actions` itself, that may be an unrelated table with the same name. It then counts
  // only if the scenario has `invariants`, a service with `state`, or an `action` fault.
  const hasState = file.invariants?.[0] !== undefined || services.some(({ state }) => state !== undefined);
  const meansActions = !usesActions || hasState || file.faults?.some((fault) => fault?.kind === "action");

  return {
    folder: file.folder ?? ".",
    services,
    ...readTest(file, allServices, placeOf(reader, "test"), protocol, reader),
    releases,
    commandReleases,
    imageReleases,
    ...(file.invariants?.[0] !== undefined && { invariants: file.invariants as readonly string[] }),
    ...(actions !== undefined && meansActions && { actions }),
    ...(file.date && { date: file.date }),
    ...(file.imageDigests && { imageDigests: file.imageDigests }),
  };
}

function refuseUnusedKeys(file: ScenarioFile, protocol: AnyProtocol | undefined, reader: Reader): void {
  const { operations } = interfaceOf(protocol) ?? {};
  const isUnused = (key: string): boolean => operations === undefined || !keysOfOperations.includes(key);
  const isUnusedAtTop = (key: string): boolean => isUnused(key) && !(key === "model" && typeof file.test === "object");
  for (const key of unusedKeys.filter(isUnusedAtTop)) {
    refuseKey(reader, key, `\`${key}\` and \`services\` cannot be used together`);
  }

  if (loaderOf(protocol) === undefined || file.services === undefined) return;
  for (const key of unusedWorkloadKeys.filter(isUnused)) {
    refuseKey(reader, `workload.${key}`, `\`${key}\` has no effect: the test makes the requests`);
  }
  if (reader.keyAt("test") === undefined) refuseKey(reader, "workload", "`workload` requires a `test` to call");
}

/** Reports the keys and faults that need `services`, in a scenario that has none. */
function refuseWithoutServices(file: ScenarioFile, reader: Reader): void {
  for (const key of ["test", "date", "folder", "bootFiles", "bootSeed", "restartSeed", "savedBoots", "imageDigests"]) {
    refuseKey(reader, key, `\`${key}\` requires \`services\``);
  }

  for (const [at, item] of (file.faults ?? []).entries()) {
    if (item === undefined || item.isCommand === true) continue;

    if (item.kind === "deploy" && reader.format?.preset !== undefined) {
      for (const key of ["to", "address", "keep"]) {
        refuseKey(reader, `faults.${at}.${key}`, `\`${key}\` requires \`services\``, "a preset's nodes only restart");
      }
    } else if (item.kind === "deploy") {
      refuseKey(reader, `faults.${at}.deploy`, "`deploy` requires `services`", "a protocol has `upgrade` instead");
    } else if (item.kind === "promote") {
      refuseKey(reader, `faults.${at}.promote`, "`promote` requires a `postgres` service with `replicas`");
    } else if (SERVICE_FAULTS.includes(item.kind)) {
      refuseKey(reader, `faults.${at}.${item.kind}`, `\`${item.kind}\` requires \`services\``);
    }
  }
}

/** Reports an error at a key, if the file has that key. */
function refuseKey(reader: Reader, path: string, message: string, hint?: string): void {
  const key = reader.keyAt(path);
  if (key !== undefined) reader.report(key, message, hint);
}

/** Where a key is in the file, for errors that are found later. */
function placeOf(reader: Reader, path: string): ServiceConfig["place"] {
  const { node, source } = reader.keyAt(path) ?? {};
  const from = node?.range?.[0];
  if (source === undefined || from === undefined) return undefined;
  const { file, line, column, excerpt } = source.diagnostic(from, from + 1, "");
  return { file, line, column, ...(excerpt !== undefined && { excerpt }) };
}

function serviceOf(name: string, file: ServiceFile, reader: Reader): ServiceConfig {
  const { count = 1, hosts = [], env = {}, envFile = [], files = [], args = [], restart } = file;
  const container = containerOf(`services.${name}`, file, reader);
  const healthcheck = healthCheckOf(name, file, reader);

  const kinds = Object.keys(serviceKinds);
  // Take the first kind among the file's keys. A kind whose settings all have defaults is filled in even if unnamed.
  const namedKind = (Object.keys(file).find((key) => kinds.includes(key)) ?? kinds[0]) as string;
  const kind = container ? "command" : namedKind;
  const instances = count === 1 ? [name] : Array.from({ length: count }, (_, at) => `${name}-${at + 1}`);
  const restarts = restart !== false && restart !== "no" && file.once !== true;
  const imageKey = "build" in file ? "build" : "image";
  const place = placeOf(reader, `services.${name}.${container ? imageKey : kind}`);
  if (file.resets === false && file.reliable !== true) {
    refuseKey(reader, `services.${name}.resets`, "`resets: false` requires `reliable: true`");
  }

  return {
    name,
    kind,
    spec: file[kind],
    instances,
    hosts: withHostname(hosts, container, [name, ...instances]),
    env,
    envFile,
    files,
    args,
    restart: restarts,
    isJob: file.once === true,
    ...(file.ports && { ports: portsOf(`services.${name}`, file.ports, reader) }),
    ...afterOf(file.after),
    ...(restarts && restart === "on-failure" && { mayFinish: true }),
    ...(container ? { container } : file.volumes && { volumes: volumesOf(`services.${name}`, file, reader) }),
    ...(healthcheck !== undefined && { healthcheck }),
    ...(place && { place }),
    ...(file.state !== undefined && { state: file.state }),
    isReliable: file.reliable === true,
    ...(file.resets === false && { keepsConnections: true }),
  };
}

/** Labels joined by dots, with at least one letter, and not `localhost`. */
const HOST_NAME = /^(?!localhost$)(?=.*[a-z])[a-z\d_-]+(\.[a-z\d_-]+)*$/i;

/** Reports invalid service and host names, and host names that two services share. Host names ignore case. */
function checkNames(services: readonly ServiceConfig[], reader: Reader): void {
  const taken = new Set<string>();
  for (const service of services) {
    const { name, hosts, replication } = service;
    const path = `services.${replication?.name ?? name}`;
    const problem = nameProblem(name, [])?.replace("node name", "service name");
    if (problem !== undefined) refuseKey(reader, path, problem);
    else if (RESERVED_NAMES.includes(name.toLowerCase())) {
      refuseKey(reader, path, `${quote(name)} is not a valid service name: it is reserved`);
    }

    for (const host of hosts.filter((candidate) => candidate !== undefined && !HOST_NAME.test(candidate))) {
      reader.report(
        reader.spotOf(`${path}.hosts`),
        `${quote(host)} is not a host name`,
        "leave out the scheme and port",
      );
    }

    for (const host of new Set(hostNamesOf(service).map((hostName) => String(hostName).toLowerCase()))) {
      if (taken.has(host)) refuseKey(reader, path, `two services have the host name ${quote(host)}`);
      taken.add(host);
    }
  }
}

/** Checks each path to a file or folder of the project. */
function checkPaths(file: ScenarioFile, deployment: Deployment, loader: DeploymentLoader, reader: Reader): void {
  // The error is reported at the first of `keyPaths` that the file has.
  const check = (path: unknown, mayBeFolder: boolean, ...keyPaths: string[]): void => {
    const problem = typeof path === "string" ? loader.problemWith(deployment.folder, path, mayBeFolder) : undefined;
    if (problem !== undefined) reader.report(reader.spotOf(...keyPaths), problem, folderHint(deployment.folder));
  };

  if (deployment.requests === undefined) check(deployment.test, false, "test");
  for (const { name, kind, spec, envFile, files, container } of deployment.services) {
    const path = `services.${name}`;
    if (kind === "run") check(spec, false, `${path}.run`);
    if (kind === "postgres" || kind === "mariadb") {
      (spec as PostgresSpec | undefined)?.init?.forEach((script) => check(script, true, `${path}.${kind}.init`));
    }
    envFile.forEach((entry, at) => check(entry, false, `${path}.envFile.${at}`, `${path}.envFile`));
    files.forEach((entry, at) => check(entry, true, `${path}.files.${at}`, `${path}.files`));
    container?.mounts.forEach(({ from }, at) => check(from, true, `${path}.mounts.${at}.from`, path));
    if (isImagePath(container?.image ?? "")) check(container?.image, true, `${path}.image`);
  }

  for (const [at, item] of (file.faults ?? []).entries()) {
    const to = item?.kind === "deploy" ? (item.params["to"] as string) : "";
    if (deployment.releases.includes(to)) check(to, false, `faults.${at}.to`);
    if (deployment.imageReleases?.includes(to) === true && isImagePath(to)) check(to, true, `faults.${at}.to`);
  }
}

/** Rejects a fault on a service whose kind does not model it. The fault would do nothing, and the run would pass. */
function checkUnmodelled({ faults = [] }: ScenarioFile, services: readonly ServiceConfig[], reader: Reader): void {
  for (const [at, item] of faults.entries()) {
    if (item === undefined || item.kind === "deploy") continue;
    const named = namedTargets(item.params);
    for (const { name, kind, instances } of services) {
      const isUnmodelled = serviceKinds[kind]?.omits?.includes(item.kind);
      if (!isUnmodelled || ![name, ...instances].some((target) => named.has(target))) continue;

      const message = `\`${item.kind}\` cannot affect ${name}, because such damage to a real program's files is not simulated`;
      reader.report(reader.spotOf(`faults.${at}.${item.kind}`), message, "use `crash` or `bitrot`");
    }
  }
}

/** The events of every deployment. Each fault point is one too. */
const builtInEvents = ["acknowledgement", "process.exited", "test.setup"];

/** Checks that each fault's `when` is a known event, or a valid trigger for a request or a step. */
function checkEvents(
  { faults = [] }: ScenarioFile,
  code: CodeFacts,
  events: readonly string[],
  programs: readonly string[],
  reader: Reader,
): void {
  const execEvents = faults.some((item) => item?.kind === "exec") ? [EXEC_SUCCEEDED] : [];
  const known = [...new Set([...code.faultPoints, ...events, ...builtInEvents, ...execEvents])];

  for (const [at, item] of faults.entries()) {
    const event = item?.common["when"];
    if (typeof event !== "string" || known.includes(event)) continue;

    const place = reader.spotOf(`faults.${at}.when`);
    const request = parseTrigger(event);
    const step = parseStep(event);
    const problem = request ? problemWithTrigger(request) : step && problemWithStep(step, programs.length > 0);
    if (problem !== undefined) reader.report(place, ...problem);
    // With hidden fault points, the list is incomplete, so an unknown name may be valid.
    if (request !== undefined || step !== undefined || code.hasHiddenFaultPoints === true) continue;

    const message = misspelt(`no service calls faultPoint(${JSON.stringify(event)})`, event, known);
    reader.report(
      place,
      message,
      `events: ${known.join(", ")}, sent(TYPE), received(TYPE), logged(TEXT), synced(PATH), renamed(PATH)`,
    );
  }
}

/** The last third of a run is left for the test's `check`, unless the workload sets `until`. */
export const timeForCheck = ({ test, duration = 0 }: ScenarioFile): number =>
  test === undefined ? 0 : Math.floor(duration / 3 / NS_PER_MS) * NS_PER_MS;

function lastStartOf({ start }: FaultConfig): number {
  return start.type === "at" ? start.at[1] : (start.between?.[1] ?? 0);
}

/** The run's configuration, with the deployment as the protocol's options and the test as its workload. */
export function withDeployment(world: WorldConfig, deployment: Deployment, reader: Reader): WorldConfig {
  const { duration, workload, faults } = world;
  const servers = deployment.cluster?.hasOperations === true ? deployment.cluster.instances : undefined;
  // By default, a call of the test's `client` never times out. Only the test's own code gives up on it.
  const hasTimeout = reader.at("workload.timeout") !== undefined || servers !== undefined;
  const timeout = hasTimeout ? workload.timeout : duration + 1;

  // The test's `check` waits for the workload, the final reads and the start of the last fault.
  const checkFromNs = Math.max(workload.until, workload.final?.at ?? 0, ...faults.map(lastStartOf));
  const options = { deployment, checkFromNs, durationNs: duration, timeoutNs: timeout } satisfies DeploymentOptions;
  const lateNodes = faults.flatMap(({ kind, params }) => (kind === "join" ? (params.value as readonly string[]) : []));
  const hasTest = deployment.test !== undefined;
  const services = hasTest ? [TEST_MACHINE] : [];
  return {
    ...world,
    options,
    waitsForSetup: hasTest,
    jobs: jobsOf(deployment),
    programs: programsIn(deployment.services),
    ...(lateNodes.length > 0 && { lateNodes: [...new Set(lateNodes)] }),
    workload: {
      ...workloadOfTest(workload, commandsOf(deployment)),
      timeout,
      services,
      servers,
      ...(deployment.cluster?.client && { valueOffset: VALUE_OFFSET }),
      ...(deployment.requests && { casNeedsValue: true }),
    },
  };
}
