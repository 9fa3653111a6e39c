/**
 * Runs the jobs that need only servers in a separate simulation, and caches the servers' data afterwards. Every run
 * starts from that data, until a file that a job looked at changes.
 *
 * A job is a service that runs once, such as a migration. A server is a built-in kind of service, such as `postgres`.
 * An early job waits only for servers and other early jobs.
 */
import { seconds } from "../../kernel/time.ts";
import type { AnyProtocol } from "../../protocol.ts";
import type { Run } from "../../run/run.ts";
import { SIGTERM } from "../../runtime/process.ts";
import type { Deployment, ServiceConfig } from "../../scenario/services/config.ts";
import { isServer } from "../../scenario/services/kinds.ts";
import { hostNamesOf, startsFromOneCopy, withoutReplicas } from "../../scenario/services/replication.ts";
import type { Annotation } from "../../trace/event.ts";
import { builtin } from "../../platform/machine.ts";
import { interruptibly } from "../../guests/programs/interrupts.ts";
import { findJobResult, storeJobResult, type JobResult } from "../../guests/programs/job-cache.ts";
import type { Loader } from "./loader.ts";
import type { RunningServices } from "./run.ts";
import { probe } from "../../run/probe.ts";
import { loadFor } from "../../scenario/load.ts";
import { OBSERVERS } from "../../observe/index.ts";

/** What the simulation of the jobs reports back. */
export interface JobSetUp {
  /** The real files that the jobs looked at. A change to one invalidates the cached result. */
  readonly inputs: Set<string>;
  /** The host names that were looked up, in lower case. */
  readonly hosts: Set<string>;
  run?: RunningServices;
}

const JOB_LIMIT_NS = seconds(600);
const STEPS_BETWEEN_CHECKS = 50;
const KEPT_LINES = 100;

/** The early jobs. A job in an image is never one, and so is part of every run. */
function earlyJobs({ services }: Deployment): ServiceConfig[] {
  const isEarly = (service: ServiceConfig): boolean => {
    if (isServer(service)) return true;
    if (!service.isJob || service.container !== undefined) return false;
    const dependencies = services.filter(({ name }) => service.after.includes(name));
    return dependencies.every(isEarly);
  };
  return services.filter((service) => service.isJob && isEarly(service));
}

/** A service as a scenario file writes it, without empty lists and maps. */
function scenarioKeysOf(service: ServiceConfig): object {
  const { kind, spec, instances, isJob, env, after, args, envFile, files, hosts, volumes = [] } = service;
  const lists = Object.entries({ env, after, args, envFile, files, hosts, volumes }).filter(
    ([, list]) => Object.keys(list).length > 0,
  );
  // `replicaLag` has been converted, and only matters in a crash.
  const value = kind === "redis" ? { ...(spec as object), replicaLag: undefined } : spec;
  return { [kind]: value, count: instances.length, ...Object.fromEntries(lists), ...(isJob && { once: true }) };
}

/** Returns false if the run ends first. */
function advanceUntil(run: Run, steps: number, isDone: () => boolean): boolean {
  while (!isDone()) if (!run.advance(steps)) return false;
  return true;
}

/** Stops each server cleanly, and copies its data before it restarts. */
function copyServers(run: Run, { members, orchestrator }: RunningServices, folder: string): void {
  for (const [name, { service, process }] of members) {
    if (!isServer(service)) continue;
    orchestrator.setTimer(name, SIGTERM, 0);
    // `crash` is also set by a clean exit, as after this SIGTERM.
    advanceUntil(run, 1, () => process?.crash !== undefined);
    builtin("fs").cpSync(process?.dataFolder as string, `${folder}/${name}`, { recursive: true });
  }
}

/** Runs the scenario in `text` and caches its result. Undefined if a job did not finish, or looked up `otherHosts`. */
function runJobs(
  key: string,
  text: string,
  protocol: AnyProtocol,
  setUp: JobSetUp,
  otherHosts: readonly string[],
): JobResult | undefined {
  const scenario = loadFor(protocol, text, "jobs");
  const output: { [instance: string]: string[] } = {};
  const collectLog = (entry: Annotation): void => {
    if (entry.type !== "log" || entry.level === "debug") return;
    const instance = scenario.world.nodes[entry.node] as string;
    output[instance] ??= [];
    output[instance].push(entry.text);
  };

  return probe(scenario, OBSERVERS, { purpose: "control", sinks: [{ event() {}, annotation: collectLog }] }, (run) => {
    const services = setUp.run as RunningServices;
    const jobs = [...services.members].filter(([, { service }]) => service.isJob);
    const isOver = (): boolean =>
      jobs.every(([, { job }]) => job === "finished") || jobs.some(([, { job }]) => job === "failed");
    interruptibly(() => advanceUntil(run, STEPS_BETWEEN_CHECKS, isOver));

    const hasUnfinishedJob = jobs.some(([, { job }]) => job !== "finished");
    const usesOtherService = otherHosts.some((host) => setUp.hosts.has(host));
    if (hasUnfinishedJob || usesOtherService) return undefined;

    // The last line says that the job has exited.
    const lines = Object.fromEntries(jobs.map(([name]) => [name, output[name]?.slice(-KEPT_LINES - 1, -1) ?? []]));
    return storeJobResult(key, services.workspace.folder, [...setUp.inputs], lines, (folder) =>
      copyServers(run, services, folder),
    );
  });
}

/**
 * The servers' data after the early jobs. Undefined if there is no such job, or if one fails or looks up another
 * service. The jobs are then part of every run, whose report shows what went wrong.
 */
export function resultOfJobs(
  deployment: Deployment,
  loader: Loader,
  protocolFor: (setUp: JobSetUp) => AnyProtocol,
): JobResult | undefined {
  const jobs = earlyJobs(deployment);
  // Replicas that all start from the same data are replaced by one server. Other replicated servers are left out.
  const included = deployment.services
    .map((service) => (startsFromOneCopy(service) ? withoutReplicas(service) : service))
    .filter((service) => (isServer(service) && service.replication === undefined) || jobs.includes(service));
  if (jobs.length === 0) return undefined;
  // Give up if a server waits for another service, or if a job waits for one that was left out.
  const hasWaitingServer = included.some((service) => isServer(service) && service.after.length > 0);
  if (hasWaitingServer) return undefined;
  const isExcluded = (name: string): boolean => !included.some((service) => service.name === name);
  if (jobs.some(({ after }) => after.some(isExcluded))) return undefined;

  const services = Object.fromEntries(included.map((service) => [service.name, scenarioKeysOf(service)]));
  const text = JSON.stringify({
    version: 1,
    name: "jobs",
    date: deployment.date,
    folder: deployment.folder,
    duration: `${JOB_LIMIT_NS}ns`,
    services,
  });

  const includedHosts = included.flatMap(hostNamesOf);
  const otherHosts = deployment.services
    .flatMap(hostNamesOf)
    .filter((host) => !includedHosts.includes(host))
    .map((host) => host.toLowerCase());

  const workspace = loader.workspace(deployment.folder);
  // `memoKey` is for the cache in this process. The key on disk adds each service's fingerprint.
  const memoKey = JSON.stringify([workspace.folder, text, otherHosts]);
  if (!loader.jobResults.has(memoKey)) {
    const key = memoKey + included.map((service) => loader.open(service, workspace).fingerprint()).join();
    const setUp: JobSetUp = { inputs: new Set(), hosts: new Set() };
    const result = findJobResult(key, workspace.folder) ?? runJobs(key, text, protocolFor(setUp), setUp, otherHosts);
    loader.jobResults.set(memoKey, result);
  }
  return loader.jobResults.get(memoKey);
}
