/** What a kind of service provides. A scenario selects the kind by a key: `run`, `command` or a server's. */
import type { AnyMessage, Value } from "../../protocol.ts";
import type { Packet, ProgramAction } from "../../runtime/process.ts";
import type { Command, Container, ServiceConfig } from "../../scenario/services/config.ts";
import type { Published } from "../../scenario/services/ports.ts";
import type { FileStep } from "../../scenario/services/steps.ts";
import type { Crash, GuestCtx, GuestState } from "../common/guest.ts";
import type { AssertionRecord, OperationRecord, StateRecord } from "./records.ts";

/** The folder where a scenario's paths start. Programs see it as /app. */
export interface ProjectFolder {
  readonly folder: string;
  resolve(path: string): string;
  /** Later files override earlier ones. */
  readEnv(paths: readonly string[]): { readonly [name: string]: string };
  /** Throws a ProgramError. */
  digestOf(source: Pick<Container, "image" | "build">): string;
}

/** Takes what programs write to the channel for assertions. */
export interface AssertionSink {
  add(record: AssertionRecord, ctx: Pick<GuestCtx, "self" | "log" | "sometimes">): void;
  onLifecycle(type: "sdk" | "setupComplete"): void;
  refuse(node: string, line: string, reason: string, isInterrupted?: boolean): void;
}

/** One boot of one instance. */
export interface Instance {
  readonly service: ServiceConfig;
  /** Valid during any call of the process except `close`. `ctx.self` is the instance's name. */
  readonly ctx: GuestCtx;
  readonly state: GuestState;
  /** Shared by all boots of all instances in one run. */
  readonly run: ServicesRun;
  /** Set for a command of the test. `ctx.self` is then the machine of a client. */
  readonly call?: TestCall;
}

export interface TestCall {
  /** The commands of one slot run one after another, in one sandbox. */
  readonly slot: string;
  /** It replaces the service's. */
  readonly command: Command;
  readonly env: { readonly [name: string]: string };
  /** If set, it gets the command's standard output without its standard error. */
  readonly copyStdout?: ((text: string) => void) | undefined;
  /** Returns why the record is wrong, if it is. */
  onOperation(record: OperationRecord): string | undefined;
  /** The command has opened the file at this real path for writing. */
  onXmlFile(path: string): void;
}

export interface ServicesRun {
  readonly workspace?: { readonly folder: string };
  /** The scenario's `date`, in milliseconds since 1970. */
  readonly epochMs?: number | undefined;
  readonly published?: Published | undefined;
  /** Without it, programs get no channel for assertions. */
  readonly assertions?: AssertionSink;
  /** Takes the state that programs report, on that channel or in their output. `add` says why a record is wrong. */
  readonly states?: {
    add(record: StateRecord, ctx: GuestCtx): string | undefined;
    onLine(line: string, ctx: GuestCtx): void;
  };
  /** A process reports each segment before it sends it, and discards the segment if this returns false. */
  readonly requests: { onSend(from: string, to: string, segment: AnyMessage): boolean };
  /** A process reports its lines, and its syncs and renames while they are watched. `onStep` says if a fault starts. */
  readonly steps?: {
    watchesFiles(node: string): boolean;
    onStep(node: string, kind: FileStep | "logged", subject: string): boolean;
  };
  /** The instances that a host name resolves to; none if the name is unknown. */
  resolve(host: string): readonly string[];
  /** From now on the host name resolves to these instances. */
  pointHost(host: string, instances: readonly string[]): void;
  /** Whether this instance is of the replicated server whose primary is the selector `leader`. */
  showsLeader(instance: string): boolean;
  /** Whether a node or one of the test's machines has this name. */
  hasMachine(name: string): boolean;
  /** Whether the test or a service has yet to start. */
  readonly isStarting?: boolean;
  /** What `deploy` faults install. */
  readonly releases: readonly string[];
  /** The folder with a server's data as the cached jobs left it. */
  dataAfterJobs(instance: string): string | undefined;
  /** The folder with the result of an image's cached first boot. Undefined during that boot. */
  readonly firstBootOf?: ((service: ServiceConfig, fingerprint: string) => string) | undefined;
  /** Set while a job's result is being cached. It is called with each real file that the job looks at. */
  inputsOf(instance: string): ((path: string) => void) | undefined;
  /** Calls `dispose` when the run has finished. */
  onEnd(dispose: () => void): void;
}

/** `failure` says how the last check failed. */
export interface Health {
  readonly state: "starting" | "healthy" | "unhealthy";
  readonly failure?: string;
}

/** A running process. It talks to other machines in the segments of `async/env/network/tcp.ts`. */
export interface ServiceProcess {
  /** Set once the process has ended by itself. It is then closed, reported and restarted. */
  readonly crash: Crash | undefined;
  /** True once it accepts connections. The test's `setup` waits for this. */
  readonly isListening: boolean;
  /** The TCP ports on which a real program listens. */
  readonly ports?: readonly number[];
  /** False if it may never listen, in which case `setup` waits only until it is idle. */
  readonly mayListen: boolean;
  /** Set if it has a health check, which then decides when it is ready. */
  readonly health?: Health | undefined;
  /** The real folder in which a server keeps its data. */
  readonly dataFolder?: string;
  boot(): void;
  /** `from` is an instance, a client such as `c1`, or `test`. `ctx.send` accepts each of them. */
  onMessage(message: AnyMessage, from: string): void;
  /** What its kernel replies while it is paused. `onMessage` follows when it resumes. No effect may be made here. */
  answerPaused?(message: AnyMessage, from: string): readonly Packet[];
  /** For timers of any name that does not start with a parenthesis. */
  onTimer(name: string, key: string): void;
  onSynced(token: Value): void;
  /** A fault acts inside a real program. */
  onAction?(action: ProgramAction): void;
  /** SIGTERM. The process ends by setting `crash`, or is killed after the grace period. */
  terminate(): void;
  /**
   * The process is gone, for any reason. Returns the segments with which the kernel closes its sockets; they are
   * discarded if the machine was lost as well. The next boot reads that from `ctx.machine.lostUnsynced`.
   */
  close(): readonly Packet[];
  /** The run has finished while the process is running. */
  onRunEnd?(): void;
}

export interface OpenService {
  /** Creates the process for one boot. */
  start(instance: Instance): ServiceProcess;
  /** Changes when something changes that the result of a job depends on, other than the files that a `command` reads. */
  fingerprint(): string;
}

export interface ServiceKind<Folder extends ProjectFolder = ProjectFolder> {
  /**
   * Checks a service and does its expensive set-up, outside any run. It is called once in each process for each distinct
   * service. Throws an InputError.
   */
  open(service: ServiceConfig, workspace: Folder): OpenService;
}
