/**
 * What the services of one run share: their instances, host names, readiness and restart delays.
 *
 * A `Member` is one instance over all its boots. A job is a service that runs once, and a server is an installed
 * PostgreSQL, Redis or MariaDB. A `run` service is a Node.js program in a simulated context, and a `command` is a real
 * process. A note is a record for the run's report.
 *
 * Restart delays and name resolution resemble Docker's. Omitted: a limit on the number of restarts, and separate
 * networks, so every host name resolves on every machine. Without a health check, readiness is inferred from listening
 * and traffic.
 */
import { ms, seconds } from "../../kernel/time.ts";
import type { Orchestrator } from "../../runtime/process.ts";
import {
  startupLimitOf,
  TEST_MACHINE,
  type Condition,
  type DeploymentOptions,
  type ServiceConfig,
} from "../../scenario/services/config.ts";
import { isServer } from "../../scenario/services/kinds.ts";
import { publishedBy, type Published } from "../../scenario/services/ports.ts";
import { hasPrimary } from "../../scenario/services/replication.ts";
import { RAFT } from "../../scenario/services/state.ts";
import type { JobResult } from "../../guests/programs/job-cache.ts";
import { AssertionLog } from "./assertion-log.ts";
import { ReportedStates } from "./reported-state.ts";
import { factsOf, type Marks } from "./code-facts.ts";
import { declaredIn, runsCommands } from "./declared.ts";
import type { JobSetUp } from "./jobs.ts";
import type { ServiceProcess, ServicesRun } from "../../guests/contract/kind.ts";
import { RequestWatch } from "./requests.ts";
import { SilentClients } from "./silent-clients.ts";
import { StepWatch } from "./steps.ts";
import type { Workspace } from "./workspace.ts";

/** As in Docker, the delay doubles with each exit, and is reset once a process has run for a while. */
const RESTART = { firstNs: ms(100), maxNs: seconds(5), resetAfterNs: seconds(10) };
/** A process that does not listen is idle once it has received nothing for this long. */
const QUIET_NS = ms(200);
/** The longest wait for readiness: for a process that may listen, one in an image that may, and one that cannot. */
const MAX_WAIT_NS = { server: seconds(10), image: seconds(30), other: seconds(1) };

/** One node, over all its boots. */
export class Member {
  readonly service: ServiceConfig;
  process: ServiceProcess | undefined;
  bootedNs = 0;
  /** When it last booted or received a message. */
  activeNs = 0;
  /** It has been sent SIGTERM in this boot. */
  isTerminating = false;
  /** It has exited and will not be restarted. */
  hasExitedForGood = false;
  /** When the services in its `after` were first ready. */
  startedNs: number | undefined;
  /** For a job, how it ended. Undefined while it runs, and for other services. */
  job: "finished" | "failed" | undefined;
  /** Set once a boot has had a health check. */
  #hasHealthCheck = false;
  #delayNs = RESTART.firstNs;

  /** It is absent until a `join` fault adds it, so nothing waits for it. */
  readonly isLate: boolean;

  constructor(service: ServiceConfig, isLate = false) {
    this.service = service;
    this.isLate = isLate;
  }

  nextRestartDelay(nowNs: number): number {
    const delayNs = nowNs - this.bootedNs >= RESTART.resetAfterNs ? RESTART.firstNs : this.#delayNs;
    this.#delayNs = Math.min(RESTART.maxNs, 2 * delayNs);
    return delayNs;
  }

  /** Whether a `command` listens on none of its declared ports. One is enough: projects also declare unused ports. */
  get #lacksDeclaredPort(): boolean {
    const { kind, ports } = this.service;
    if (kind !== "command" || ports === undefined || this.hasExitedForGood) return false;
    return !ports.some(({ target }) => this.process?.ports?.includes(target));
  }

  /** Whether it is expected to listen and does not yet. This includes being down, but not having a health check. */
  get isAwaited(): boolean {
    if (this.isLate || this.process?.health !== undefined) return false;
    if (this.hasExitedForGood) return false;
    return this.process?.isListening !== true && this.process?.mayListen !== false;
  }

  /**
   * Whether others may stop waiting for this instance. A job must have finished, and a health check must have a result.
   * Any other process is ready once it listens, or cannot listen and is idle, or has been waited for long enough
   * (MAX_WAIT_NS). `startupLimitNs` shortens that wait, except for a `command`.
   */
  isReady(nowNs: number, startupLimitNs: number): boolean {
    const { process } = this;
    if (this.isLate) return true;
    if (this.service.isJob || this.startedNs === undefined) return this.job === "finished";
    if (process?.health !== undefined) return process.health.state !== "starting";

    if (this.#lacksDeclaredPort) return nowNs - this.startedNs >= MAX_WAIT_NS.image;
    if (this.hasExitedForGood || process?.isListening === true) return true;
    const mayListen = process?.mayListen !== false;
    if (!mayListen && nowNs - this.activeNs >= QUIET_NS) return true;

    let limitNs = MAX_WAIT_NS.other;
    if (mayListen) limitNs = this.service.container ? MAX_WAIT_NS.image : MAX_WAIT_NS.server;
    if (this.service.kind !== "command") limitNs = Math.min(startupLimitNs, limitNs);
    return nowNs - this.startedNs >= limitNs;
  }

  /**
   * Whether it meets another service's condition in `after`. Without a condition or a health check, it must be
   * ready.
   */
  hasReached(condition: Condition | undefined, nowNs: number): boolean {
    if (this.isLate) return true;
    if (condition === "started") return this.startedNs !== undefined;
    this.#hasHealthCheck ||= this.process?.health !== undefined;
    const usesHealthCheck = condition === "healthy" && this.#hasHealthCheck && !this.service.isJob;
    return usesHealthCheck ? this.process?.health?.state === "healthy" : this.isReady(nowNs, Infinity);
  }
}

/** The failed lookups after which a host name is reported. One attempt to connect can make several. */
const MANY_LOOKUPS = 6;

export class RunningServices implements ServicesRun {
  readonly options: DeploymentOptions;
  readonly orchestrator: Orchestrator;
  readonly workspace: Workspace;
  readonly epochMs: number | undefined;
  readonly published: Published | undefined;
  readonly requests: RequestWatch;
  readonly steps: StepWatch;
  readonly assertions: AssertionLog;
  readonly states: ReportedStates;
  readonly silentClients = new SilentClients();
  readonly members = new Map<string, Member>();
  /** The instances of each host name, which is in lower case. */
  readonly #hosts = new Map<string, readonly string[]>();
  /** The test's machines, as they boot. */
  readonly #clients = new Set<string>();
  /** The instances that were listening when the test stopped waiting for the services. */
  readonly #firstListeners = new Set<string>();
  readonly #failedLookups = new Map<string, number>();

  /** Set if the jobs that need only servers have already run. */
  jobResult: JobResult | undefined;
  /** Set if this is the run in which they do. */
  jobSetUp: JobSetUp | undefined;
  firstBootOf: ServicesRun["firstBootOf"];

  constructor(options: DeploymentOptions, orchestrator: Orchestrator, workspace: Workspace) {
    this.options = options;
    this.orchestrator = orchestrator;
    this.workspace = workspace;
    this.epochMs = options.deployment.date === undefined ? undefined : Date.parse(options.deployment.date);
    this.published = publishedBy(options.deployment.services);
    this.steps = new StepWatch(orchestrator, options.deployment.services);
    this.requests = new RequestWatch(orchestrator, options.deployment.services, this.steps);
    this.assertions = new AssertionLog(orchestrator);
    this.states = new ReportedStates(orchestrator, options.deployment);

    for (const service of options.deployment.services) {
      for (const name of service.instances) this.members.set(name, new Member(service, orchestrator.isAway(name)));
      // With `onlyInstance`, its service's host names resolve to that instance alone.
      const onlyInstances = service.instances.filter((name) => name === options.onlyInstance);
      for (const host of [service.name, ...service.hosts]) {
        this.pointHost(host, onlyInstances[0] ? onlyInstances : service.instances);
      }
    }

    orchestrator.onEnd(() => this.#noteClosedPorts());
    orchestrator.onEnd(() => this.members.forEach(({ process }) => process?.onRunEnd?.()));
    orchestrator.onEnd(() => this.#noteUnfinishedJobs());
    orchestrator.onEnd(() => this.#noteBlockedServices());
    orchestrator.onEnd(() => this.assertions.finish(this.#declared));
  }

  get releases(): readonly string[] {
    return this.options.deployment.commandReleases ?? [];
  }

  /** Whether the run may end once the leader is stable, because only Raft's properties can fail it after `check`. */
  get endsAtRest(): boolean {
    return String(this.options.deployment.invariants) === RAFT && !this.assertions.isInUse && !this.#hasAlways;
  }

  /** Whether a service can fail the run at any time, through an `always` assertion or the state that it reports. */
  get callsAlways(): boolean {
    if (this.states.isInUse || this.assertions.isInUse) return true;
    const mayAssert = runsCommands(this.options.deployment) && declaredIn(this.workspace).usesChannel;
    return mayAssert || this.#hasAlways;
  }

  /** Whether a `run` service calls `always`. If `deploy` faults install other code (`releases`), that is assumed. */
  get #hasAlways(): boolean {
    const { services, releases } = this.options.deployment;
    return services.some(
      ({ kind, spec, files }) =>
        kind === "run" && (releases.length > 0 || factsOf(this.workspace.program(spec as string, files)).callsAlways),
    );
  }

  /** The assertions and marks that the source files declare. */
  get #declared(): Marks[] {
    const { workspace, options } = this;
    const { services, test } = options.deployment;
    const programs = [
      ...services.flatMap(({ kind, spec, files }) => (kind === "run" ? workspace.program(spec as string, files) : [])),
      ...(typeof test === "string" ? [workspace.testProgram(test)] : []),
    ];
    return [...programs.map(factsOf), ...(runsCommands(options.deployment) ? [declaredIn(workspace)] : [])];
  }

  dataAfterJobs(instance: string): string | undefined {
    return this.jobResult && `${this.jobResult.folder}/${instance}`;
  }

  /** In a run that fills a cache: a callback that records the files that the instance reads. Undefined for a server. */
  inputsOf(instance: string): ((path: string) => void) | undefined {
    const service = this.members.get(instance)?.service;
    const inputs = service === undefined || isServer(service) ? undefined : this.jobSetUp?.inputs;
    return inputs && ((path) => void inputs.add(path));
  }

  /** Whether the services in its `after` are ready. A job also waits for the servers that have no `after`. */
  mayStart({ service }: Member): boolean {
    const isNeeded = (other: ServiceConfig): boolean => {
      const isIndependentServer = isServer(other) && other.after.length === 0;
      return service.after.includes(other.name) || (service.isJob && isIndependentServer);
    };
    const { now } = this.orchestrator;
    return [...this.members.values()].every(
      (member) => !isNeeded(member.service) || member.hasReached(service.conditions?.[member.service.name], now),
    );
  }

  /** True until the workload has started, and every instance is past the wait for its `after`. */
  get isStarting(): boolean {
    const isWaiting = ({ startedNs, isLate }: Member): boolean => startedNs === undefined && !isLate;
    return !this.orchestrator.hasStarted || [...this.members.values()].some(isWaiting);
  }

  /** Notes each instance that blocks other services because it is not healthy. */
  #noteBlockedServices(): void {
    const waiting = [...this.members.values()].flatMap(({ service, startedNs }) =>
      startedNs === undefined ? service : [],
    );
    for (const [node, member] of this.members) {
      const blocked = waiting.filter(({ conditions }) => conditions?.[member.service.name] === "healthy");
      if (blocked.length === 0 || member.startedNs === undefined) continue;
      if (member.hasReached("healthy", this.orchestrator.now)) continue;
      const services = [...new Set(blocked.map(({ name }) => name))];
      this.orchestrator.note({ type: "neverHealthy", node, services, failure: member.process?.health?.failure });
    }
  }

  /** At the end of the run, notes each instance that is not listening. */
  #noteClosedPorts(): void {
    for (const [node, { process, service }] of this.members) {
      const haveAllListened = service.instances.every((name) => this.#firstListeners.has(name));
      if (process?.isListening !== true) this.orchestrator.note({ type: "notListening", node, haveAllListened });
    }
  }

  /** Notes a host name that repeatedly fails to resolve. One with a domain is external, such as for telemetry. */
  #onFailedLookup(host: string): void {
    const isServiceName = /^[a-z][\w-]*$/.test(host) && host !== "localhost";
    if (!isServiceName || this.hasMachine(host) || this.isStarting) return;

    const count = (this.#failedLookups.get(host) ?? 0) + 1;
    this.#failedLookups.set(host, count);
    if (count === MANY_LOOKUPS) this.orchestrator.note({ type: "unknownHost", node: "", host });
  }

  #noteUnfinishedJobs(): void {
    for (const [node, { service, startedNs, job }] of this.members) {
      if (service.isJob && startedNs !== undefined && job === undefined) {
        this.orchestrator.note({ type: "unfinishedJob", node });
      }
    }
  }

  addClient(name: string): void {
    this.#clients.add(name);
  }

  hasMachine(name: string): boolean {
    return this.members.has(name) || this.#clients.has(name) || (name === TEST_MACHINE && this.#clients.size > 0);
  }

  /** As in Docker's DNS, instances that are down are left out, unless all are. */
  resolve(host: string): readonly string[] {
    this.jobSetUp?.hosts.add(host.toLowerCase());
    const instances = this.#hosts.get(host.toLowerCase().replace(/\.$/, "")) ?? [];
    if (instances.length === 0 && !this.#hosts.has(host.toLowerCase())) this.#onFailedLookup(host.toLowerCase());
    const running = instances.filter((name) => this.orchestrator.isUp(name));
    return running.length > 0 ? running : instances;
  }

  pointHost(host: string, instances: readonly string[]): void {
    this.#hosts.set(host.toLowerCase(), instances);
  }

  /** Whether the instance belongs to the replicated server whose primary is shown as `leader`. There is at most one. */
  showsLeader(instance: string): boolean {
    const { cluster, services } = this.options.deployment;
    const leading = cluster?.hasPrimary === true ? cluster : services.find(hasPrimary);
    return cluster?.hasLeader !== true && leading?.instances.includes(instance) === true;
  }

  onEnd(dispose: () => void): void {
    this.orchestrator.onEnd(dispose);
  }

  /** Called when the test stops waiting for the services, or when the run ends before that. */
  noteUnready(): void {
    for (const [node, { process }] of this.members) if (process?.isListening) this.#firstListeners.add(node);
    for (const [node, { isAwaited }] of this.members) if (isAwaited) this.orchestrator.note({ type: "unready", node });
  }

  /** Whether each service is listening or idle. The wait for a `run` service takes at most a third of the run. */
  get isReady(): boolean {
    const { now } = this.orchestrator;
    return [...this.members.values()].every((member) => member.isReady(now, startupLimitOf(this.options)));
  }
}
