/** A scenario's `services` and `test`, checked and with defaults filled in. */
import type { AnyProtocol } from "../../protocol.ts";
import { TEST_MACHINE } from "../../trace/service-names.ts";
import type { Composed, ComposeRequest } from "./composed.ts";
import type { Limits } from "./limits.ts";
import type { Port } from "./ports.ts";
import type { RequestTemplates } from "./requests.ts";
import type { TestCommands } from "./test-commands.ts";

export { CALL, DEQUEUED, ELECTED, LEADER_TIMER, OBSERVED, SERVICES, TEST_MACHINE } from "../../trace/service-names.ts";

/** No service may have one of these names. */
export const RESERVED_NAMES: readonly string[] = [TEST_MACHINE, "localhost", "operator", "emitter"];

/** A string is run by `sh -c`, and a list is executed directly. */
export type Command = string | readonly string[];

/** A file or folder of the project in an image. */
export interface Mount {
  readonly from: string;
  readonly to: string;
  readonly readOnly: boolean;
}

export interface Build {
  readonly context: string;
  /** It starts at `context`. */
  readonly dockerfile: string;
  readonly args: { readonly [name: string]: string };
  readonly target?: string | undefined;
  /** Another tool builds it. */
  readonly external?: boolean | undefined;
}

/** What runs in an image. Where a setting is undefined, the image's own applies. */
export interface Container {
  /** A name or a path. Only with `build` can it be missing. */
  readonly image?: string | undefined;
  readonly build?: Build | undefined;
  readonly command?: readonly string[] | undefined;
  readonly entrypoint?: readonly string[] | undefined;
  readonly user?: string | undefined;
  readonly workdir?: string | undefined;
  readonly hostname?: string | undefined;
  readonly stopSignal?: number | undefined;
  readonly init?: boolean | undefined;
  readonly stdinOpen?: boolean | undefined;
  readonly ulimits?: Limits | undefined;
  readonly mounts: readonly Mount[];
  readonly volumes: readonly string[];
}

/** Times are in nanoseconds. Where a setting is undefined or 0, the image's applies, and then Docker's default. */
export interface HealthCheck {
  readonly test?: Command | undefined;
  readonly interval?: number | undefined;
  readonly timeout?: number | undefined;
  readonly retries?: number | undefined;
  readonly startPeriod?: number | undefined;
  readonly startInterval?: number | undefined;
}

/** What a service in `after` must have reached. */
export type Condition = "started" | "healthy" | "completed";

export interface ServiceConfig {
  readonly name: string;
  /** The key that selects its kind, such as `run`. */
  readonly kind: string;
  /** The value of that key, read by the kind's shape. */
  readonly spec: unknown;
  /** The names of its nodes: `db`, or `api-1` and `api-2`. */
  readonly instances: readonly string[];
  readonly hosts: readonly string[];
  readonly ports?: readonly Port[];
  readonly env: { readonly [name: string]: string };
  readonly envFile: readonly string[];
  readonly files: readonly string[];
  readonly args: readonly string[];
  readonly restart: boolean;
  /** `restart: on-failure`: an exit with 0 is final. */
  readonly mayFinish?: boolean;
  /** Set for a service with `image` or `build`. Its kind is `command`. */
  readonly container?: Container;
  readonly healthcheck?: HealthCheck | false;
  /** Further writable folders of a `command` without an image. */
  readonly volumes?: readonly string[];
  /** `once`: it must exit with 0 before the test starts. */
  readonly isJob: boolean;
  /** The services that must listen, or have finished, before it starts. */
  readonly after: readonly string[];
  /** Set if `after` is a map. */
  readonly conditions?: { readonly [service: string]: Condition };
  /** Where the scenario names its kind, for errors that arise in a run. */
  readonly place?: { readonly file: string; readonly line: number; readonly column: number; readonly excerpt?: string };
  /** Random schedules do not make it lose its memory or its data. */
  readonly isReliable: boolean;
  /** `resets: false`: a hunt does not reset the connections to this `reliable` service either. */
  readonly keepsConnections?: true;
  /** Set if it has `peers`, or is one of a cluster's several services. `formatted` has a text for each instance. */
  readonly peers?: { readonly instances: readonly string[]; readonly formatted?: readonly string[] };
  /** The patterns that read its state from its output. */
  readonly state?: readonly string[];
  /** Set for a replicated server, and for its Sentinels. */
  readonly replication?: Replication;
}

export interface Replication {
  /** The service whose instances are the `servers`. */
  readonly name: string;
  readonly servers: readonly string[];
  readonly sentinels: readonly string[];
  /** The number of primaries of a Redis Cluster. */
  readonly shards: number | undefined;
  /** The host name of the replicas. A Redis Cluster has none. */
  readonly replicaHost: string | undefined;
}

/** The expectation that calls succeed again after the last fault. */
export const RECOVERS = "recovers";

/** The metric that counts fatal signals, failed assertions and the like inside programs. */
export const DEFECTS = "process.defects";

export interface Deployment {
  /** Where paths start, relative to the scenario's folder. */
  readonly folder: string;
  readonly services: readonly ServiceConfig[];
  /** Such as `2026-06-01`. */
  readonly date?: string | undefined;
  /** The path of a module, or commands. */
  readonly test: string | TestCommands | undefined;
  /** Set if the test is made of request templates. `test` is then `REQUESTS_MODULE`. */
  readonly requests?: RequestTemplates;
  /** The entry files that `deploy` faults install. */
  readonly releases: readonly string[];
  readonly cluster?: Cluster | undefined;
  /** `raft`, a module's path, or both. They check the state that instances report. */
  readonly invariants?: readonly string[];
  /** The test's `actions` that a hunt may call. */
  readonly actions?: readonly string[];
  /** The limit of `expect.recovers`. */
  readonly recoversWithinNs?: number | undefined;
  /** `recovers` also fails if an instance never starts again. */
  readonly mustRestart?: boolean;
  /** The commands that they install. */
  readonly commandReleases?: readonly string[];
  /** The images that they install. */
  readonly imageReleases?: readonly string[];
  /** What a failure file has recorded, by the image's name. */
  readonly imageDigests?: { readonly [image: string]: string } | undefined;
}

/** Whether the scenario says that its instances report their state. */
export const reportsState = (deployment: Deployment | undefined): boolean =>
  deployment !== undefined &&
  (deployment.invariants !== undefined || deployment.services.some(({ state }) => state !== undefined));

/** For a path that does not exist. */
export const folderHint = (folder: string): string | undefined =>
  folder === "." ? undefined : `paths start at \`folder\`, which is ${folder}; change that if you have moved this file`;

/** The instances that no fault targets. */
export const jobsOf = (deployment: Deployment | undefined): string[] =>
  deployment?.services.flatMap(({ isJob, instances }) => (isJob ? instances : [])) ?? [];

/** The instances that have real processes. */
export const realInstances = (deployment: Deployment | undefined): string[] =>
  deployment?.services.flatMap(({ kind, instances }) => (kind === "run" ? [] : instances)) ?? [];

/** How the client behaves with request templates, or with `workload.retry`. */
export interface ClientPolicy {
  /** After a refusal, it tries the other instances. */
  readonly retries: boolean;
  /** A final read must come from the instance that it was sent to. */
  readonly comparesReplicas: boolean;
  /** It has `read` and `write`, so it can find out when the cluster serves. */
  readonly probes: boolean;
  /** The request that only the leader accepts. Undefined if the test's code or the instances' output name the leader. */
  readonly leaderFrom: "write" | "leader" | undefined;
}

/** The services that `workload.service` names, which the test's `operations` and `leader` are about. */
export interface Cluster {
  readonly instances: readonly string[];
  readonly hasLeader: boolean;
  readonly hasOperations: boolean;
  readonly client?: ClientPolicy;
  /** It needs no `leader` from the test: it is a replicated server, or its instances report their roles. */
  readonly hasPrimary?: boolean;
  /** As in `TestInterface`. */
  readonly isGuessed?: boolean;
}

/** What a test exports that changes how its scenario is read. */
export interface TestInterface {
  readonly operations: readonly string[] | undefined;
  readonly model: string | undefined;
  readonly hasLeader: boolean;
  readonly actions?: readonly string[] | undefined;
  /** The test refers to its `actions` itself, so they may be an unrelated table. */
  readonly usesActions?: boolean;
  /** An export that looks meant as `actions`, but has another name or shape. */
  readonly misspeltActions?: string | undefined;
  /** Nothing but the name of its `leader` suggests a cluster, so that may be an unrelated helper. */
  readonly isGuessed?: boolean;
}

export const TEST_INTERFACE = Symbol.for("splitbrain.testInterface");

export const interfaceOf = (protocol: AnyProtocol | undefined): TestInterface | undefined =>
  protocol && Reflect.get(protocol, TEST_INTERFACE);

/** What the protocol receives as its options. Times are in nanoseconds. */
export interface DeploymentOptions {
  readonly deployment: Deployment;
  /** When the workload has ended and the last fault has started. */
  readonly checkFromNs: number;
  readonly durationNs: number;
  readonly timeoutNs: number;
  /** In a control, its service's host names resolve to this instance alone. */
  readonly onlyInstance?: string;
  /** In a control, a template's last commands start this much later. */
  readonly endingDelayNs?: number;
  /** In a rerun that looks for a slow recovery: `durationNs` of the run that failed. */
  readonly originalDurationNs?: number;
  /** In a lengthened rerun: the original's limit, because a later start would make it another run. */
  readonly startupLimitNs?: number;
}

/** How long the test waits for services that are neither listening nor idle, and for a first leader. */
export const startupLimitOf = ({ startupLimitNs, durationNs }: DeploymentOptions): number =>
  startupLimitNs ?? durationNs / 3;

export const lengthenedBy = (options: DeploymentOptions, addedNs: number): DeploymentOptions => ({
  ...options,
  durationNs: options.durationNs + addedNs,
  startupLimitNs: startupLimitOf(options),
});

/** What the services' own source files show, without their packages. */
export interface CodeFacts {
  /** The string literals that are passed to `faultPoint` and `sometimes`. */
  readonly faultPoints: readonly string[];
  readonly sometimes: readonly string[];
  /** By service: the fault points that it may reach. */
  readonly faultPointsOf?: { readonly [service: string]: readonly string[] };
  readonly usesDisk: boolean;
  /** A real program may reach fault points that no source file shows. */
  readonly hasHiddenFaultPoints?: boolean;
}

/** Access to a deployment's files, which only Node.js has. */
export interface DeploymentLoader {
  /** The real date in UTC, a day after the loader was made. */
  readonly tomorrow: string;
  /** Why a path cannot be used; undefined if it can. */
  problemWith(folder: string, path: string, mayBeFolder: boolean): string | undefined;
  /**
   * Undefined if the test is missing, or exports neither `operations` nor `leader`. Throws an InputError.
   * `isAsked`: the scenario uses a key or a selector that needs one of them.
   */
  interfaceOf(folder: string, test: string, isAsked: boolean): TestInterface | undefined;
  /** Reads a Compose project. Throws an InputError. */
  compose(folder: string, request: ComposeRequest): Composed;
  /** Why a folder is not a test template; undefined if it is one. */
  problemWithTemplate(folder: string, path: string): string | undefined;
  /** The values in the environment files of the services and the test, and the Compose secrets. */
  secretsOf(deployment: Deployment): readonly string[];
  /** Bundles the programs. Throws an InputError. */
  load(deployment: Deployment): CodeFacts;
  /** The lines of a file that was bundled for a `run` service or the test, by its name in stacks. */
  sourceOf(deployment: Deployment, file: string): readonly string[] | undefined;
}

export const LOADER = Symbol.for("splitbrain.deploymentLoader");

/** Undefined unless the protocol is the one that runs services. */
export const loaderOf = (protocol: AnyProtocol | undefined): DeploymentLoader | undefined =>
  protocol && Reflect.get(protocol, LOADER);
