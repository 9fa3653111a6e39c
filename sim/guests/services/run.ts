/** What the services of one run share: their names, their processes, and the delays of their restarts. */
import { ms, seconds } from "../../kernel/time.ts";
import type { Orchestrator } from "../../runtime/process.ts";
import { TEST_MACHINE, type DeploymentOptions, type ServiceConfig } from "../../scenario/services/config.ts";
import type { ServiceProcess, ServicesRun } from "./kind.ts";
import type { Workspace } from "./workspace.ts";

/** As Docker's: the delay doubles with each exit, and is reset once a process has run for a while. */
const RESTART = { firstNs: ms(100), maxNs: seconds(5), resetAfterNs: seconds(10) };
/** A process that does not listen is idle once it has received nothing for this long. */
const QUIET_NS = ms(200);
/** The longest that a test waits for a process that looks like a server, and for a busy one that does not. */
const MAX_WAIT_NS = { server: seconds(10), other: seconds(1) };

/** One node, over all its boots. */
export class Member {
  readonly service: ServiceConfig;
  process: ServiceProcess | undefined;
  bootedNs = 0;
  activeNs = 0;
  isTerminating = false;
  hasExitedForGood = false;
  #delayNs = RESTART.firstNs;

  constructor(service: ServiceConfig) {
    this.service = service;
  }

  nextRestartDelay(nowNs: number): number {
    const delayNs = nowNs - this.bootedNs >= RESTART.resetAfterNs ? RESTART.firstNs : this.#delayNs;
    this.#delayNs = Math.min(RESTART.maxNs, 2 * delayNs);
    return delayNs;
  }

  /** It looks like a server, or is down, and does not listen. */
  get isAwaited(): boolean {
    return !this.hasExitedForGood && this.process?.isListening !== true && this.process?.mayListen !== false;
  }

  isReady(nowNs: number, patienceNs: number): boolean {
    const { process } = this;
    if (this.hasExitedForGood || process?.isListening === true) return true;
    const isServer = process?.mayListen !== false;
    if (!isServer && nowNs - this.activeNs >= QUIET_NS) return true;
    return nowNs >= Math.min(patienceNs, MAX_WAIT_NS[isServer ? "server" : "other"]);
  }
}

export class RunningServices implements ServicesRun {
  readonly options: DeploymentOptions;
  readonly orchestrator: Orchestrator;
  readonly workspace: Workspace;
  readonly members = new Map<string, Member>();
  readonly #hosts = new Map<string, readonly string[]>();
  /** The test's machines, as they boot. */
  readonly #clients = new Set<string>();

  constructor(options: DeploymentOptions, orchestrator: Orchestrator, workspace: Workspace) {
    this.options = options;
    this.orchestrator = orchestrator;
    this.workspace = workspace;
    for (const service of options.deployment.services) {
      for (const name of service.instances) this.members.set(name, new Member(service));
      for (const host of [service.name, ...service.hosts]) this.#hosts.set(host.toLowerCase(), service.instances);
    }
    orchestrator.onEnd(() => this.members.forEach(({ process }) => process?.onRunEnd?.()));
  }

  addClient(name: string): void {
    this.#clients.add(name);
  }

  hasMachine(name: string): boolean {
    return this.members.has(name) || this.#clients.has(name) || (name === TEST_MACHINE && this.#clients.size > 0);
  }

  /** As in Docker's DNS, instances that are down are left out, unless all are. */
  resolve(host: string): readonly string[] {
    const instances = this.#hosts.get(host.toLowerCase().replace(/\.$/, "")) ?? [];
    const running = instances.filter((name) => this.orchestrator.isUp(name));
    return running.length > 0 ? running : instances;
  }

  onEnd(dispose: () => void): void {
    this.orchestrator.onEnd(dispose);
  }

  /** Whether each service is listening or idle. The wait takes at most a third of the run. */
  get isReady(): boolean {
    const { now } = this.orchestrator;
    return [...this.members.values()].every((member) => member.isReady(now, this.options.durationNs / 3));
  }
}
