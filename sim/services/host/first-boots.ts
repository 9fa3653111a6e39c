/**
 * Runs the first boot of a database's image in a separate simulation, and caches its files. That simulation has a
 * fixed seed, and every run starts from its result, so a run is the same whether or not the cache had it.
 */
import { seconds } from "../../kernel/time.ts";
import type { AnyProtocol } from "../../protocol.ts";
import type { Run } from "../../run/run.ts";
import { SIGTERM } from "../../runtime/process.ts";
import { isSuccess } from "../../runtime/program-error.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Deployment, DeploymentOptions, ServiceConfig } from "../../scenario/services/config.ts";
import { hostNamesOf } from "../../scenario/services/replication.ts";
import { VERSION } from "../../version.ts";
import { builtin } from "../../platform/machine.ts";
import { saveFirstBoot } from "../images/first-boot.ts";
import { buildFolder } from "../../guests/programs/build.ts";
import { existingHost, type Host } from "../../guests/programs/host.ts";
import { interruptibly } from "../../guests/programs/interrupts.ts";
import { findJobResult, storeJobResult, type JobResult } from "../../guests/programs/job-cache.ts";
import { isBelow } from "../../guests/programs/search-path.ts";
import type { JobSetUp } from "./jobs.ts";
import type { Member, RunningServices } from "./run.ts";
import { probe } from "../../run/probe.ts";
import { loadFor } from "../../scenario/load.ts";
import { OBSERVERS } from "../../observe/index.ts";

const LIMIT_NS = seconds(600);
/** A server listens shortly before it is ready. */
const SETTLING_NS = seconds(1);

/** Its clock is an hour behind, so that no time in its files is later than the start of a run. */
function scenarioOf(service: ServiceConfig, { folder, date }: Deployment, protocol: AnyProtocol): Scenario {
  const file = { version: 1, name: "first boot", folder, duration: `${LIMIT_NS}ns`, clocks: { offset: "-1h" } };
  // The placeholder command only makes the text load. The real service replaces it below.
  const text = JSON.stringify({ ...file, date, services: { [service.name]: { command: "true" } } });
  const scenario = loadFor(protocol, text, "first boot");
  const deployment = { ...(scenario.deployment as Deployment), services: [service] };
  const options = { ...(scenario.world.options as unknown as DeploymentOptions), deployment };
  return { ...scenario, deployment, world: { ...scenario.world, options } };
}

/** Whether it has listened, and then exited with 0 when it was stopped. */
function startAndStop(run: Run, { members, orchestrator }: RunningServices, name: string): boolean {
  const { process } = members.get(name) as Member;
  // One step at a time, because an exit is followed by a restart.
  const step = (): boolean => process?.crash === undefined && run.advance(1, orchestrator.now + SETTLING_NS);
  while (process?.isListening !== true) if (!step()) return false;
  const stopNs = orchestrator.now + SETTLING_NS;
  orchestrator.setTimer(name, SIGTERM, SETTLING_NS);
  while (step());
  return process.crash !== undefined && orchestrator.now >= stopNs && isSuccess(process.crash.ending);
}

/**
 * Returns the folder with the files that the first boot left, for `afterFirstBoot`. It is empty if the boot failed or
 * looked up another service. The first boot is then part of every run, whose report shows what went wrong.
 * `fingerprint` covers the image and the environment.
 */
export function resultOfFirstBoot(
  { options: { deployment }, workspace }: RunningServices,
  service: ServiceConfig,
  fingerprint: string,
  protocolFor: (setUp: JobSetUp) => AnyProtocol,
): string {
  const { name, container, args } = service;
  const others = deployment.services.flatMap((other) => (other.name === name ? [] : hostNamesOf(other)));
  const mounts = (container?.mounts ?? []).map(({ from }) => builtin("fs").realpathSync(workspace.resolve(from)));
  const key = JSON.stringify([
    VERSION,
    buildFolder(),
    fingerprint,
    name,
    container,
    args,
    mounts,
    others,
    deployment.date,
  ]);
  const boot = (): JobResult => {
    const setUp: JobSetUp = { inputs: new Set(), hosts: new Set() };
    const alone = { ...service, after: [], conditions: {}, healthcheck: false } as const;
    return probe(scenarioOf(alone, deployment, protocolFor(setUp)), OBSERVERS, { purpose: "search" }, (run) => {
      const services = setUp.run as RunningServices;
      const hasStopped = interruptibly(() => startAndStop(run, services, name));
      const isUsable = hasStopped && !others.some((host) => setUp.hosts.has(host.toLowerCase()));
      const inputs = [...setUp.inputs].filter((path) => mounts.some((mount) => isBelow(path, mount)));
      return storeJobResult(key, "/", inputs, {}, (folder) => {
        if (isUsable) saveFirstBoot((existingHost(services, name) as Host).sandbox, folder);
      });
    });
  };
  return (findJobResult(key, "/") ?? boot()).folder;
}
