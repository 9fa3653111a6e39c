/**
 * Presents a scenario's services and test to the runtime as one protocol. The scenario arrives as its options.
 * `scenario/services` reads the services, and `world/node/supervisor.ts` restarts, stops and deploys them.
 *
 * Each instance is a node whose handlers forward to its `ServiceProcess`, and the test is the client program. Processes
 * are not part of a node's state, so they are found through the WeakMaps below. A `Member` is one instance's record
 * across its boots. The orchestrator is the simulator's side of all services in one run, and takes notes for the
 * report.
 */
import { markAsync, type Crash, type GuestCtx, type GuestState } from "../../guests/common/guest.ts";
import { ms } from "../../kernel/time.ts";
import type { AnyMessage, AnyProtocol, ClientProgram, Operation, Value } from "../../protocol.ts";
import { withMachine } from "../../platform/guard.ts";
import { SUBJECT } from "../../run/subject.ts";
import { forAnyMessage } from "../../runtime/any-message.ts";
import { ACTION, SIGTERM, SOCKETS, type Orchestrator, type SocketLayer } from "../../runtime/process.ts";
import { isSuccess } from "../../runtime/program-error.ts";
import { ProcessExit } from "../../runtime/thrown.ts";
import { CALL, ELECTED, LOADER, OBSERVED, SERVICES, type DeploymentOptions } from "../../scenario/services/config.ts";
import { commandsOf } from "../../scenario/services/test-commands.ts";
import { socketWords } from "../../guests/async/protocol.ts";
import { refuseSegment } from "../../guests/common/sockets.ts";
import { servicesSubject } from "../subject.ts";
import { CommandDriver } from "./commands/driver.ts";
import { resultOfFirstBoot } from "./first-boots.ts";
import { emptyBootOf, INSPECT, inspect } from "./inspection.ts";
import { resultOfJobs, type JobSetUp } from "./jobs.ts";
import type { ServiceProcess } from "../../guests/contract/kind.ts";
import { ROLE, type Role } from "./leader.ts";
import type { Loader } from "./loader.ts";
import type { Reporting } from "./reported-state.ts";
import { RunningServices, type Member } from "./run.ts";
import { FinishedJob, Waiting } from "./stand-ins.ts";
import { TestDriver } from "./test-driver.ts";
import type { ClientCtx } from "./test-process.ts";
import { CPU_LIMIT } from "../../runtime/program-settings.ts";

/** The runtime discards the effects of a handler that throws. To keep a process's last output, a timer ends it. */
const EXIT = "(exit)";
/** The timer with which an instance polls whether the services in its `after` are ready. */
const AFTER = { timer: "(after)", intervalNs: ms(10) };

const runs = new WeakMap<Orchestrator, RunningServices>();
const tests = new WeakMap<RunningServices, TestDriver | CommandDriver>();
const members = new WeakMap<object, Member>();

export const runningServicesOf = (orchestrator: Orchestrator): RunningServices | undefined => runs.get(orchestrator);

/** `jobSetUp` is set for the separate simulation that runs early jobs or a first boot (see jobs.ts). */
export function servicesProtocol(loader: Loader, jobSetUp?: JobSetUp): AnyProtocol {
  const protocol = {
    name: SERVICES,
    timeline: {},
    words: socketWords,
    boot: (): GuestState => ({ shown: {}, syncs: 0 }),
    onStart: (state: GuestState, ctx: GuestCtx) => startProcess(loader, state, ctx, jobSetUp),
    durable: ["syncs"],
    inspect({ shown, role, reported, log }: WithRole) {
      const hasExtraFields = (role ?? reported ?? log) !== undefined;
      return hasExtraFields ? { ...shown, ...(role && { role }), ...reported, ...(log && { log }) } : shown;
    },
    onMessage: forAnyMessage(onMessage),
    onRequest: {},
    onTimer: new Proxy({}, { get: (_, name) => timerHandler(loader, name) }),
    onSynced: (state: GuestState, token: Value, ctx: GuestCtx) =>
      enter(state, ctx, (process) => process.onSynced(token)),
    client: clientProgram(loader),
    [SOCKETS]: sockets,
    [LOADER]: loader,
    [SUBJECT]: servicesSubject,
  };
  return markAsync(protocol as AnyProtocol);
}

/** The services of the current run, which are created at first use. `jobSetUp` is set in a run that fills a cache. */
function runOf(loader: Loader, ctx: GuestCtx, jobSetUp?: JobSetUp): RunningServices {
  const orchestrator = ctx.machine.orchestrator as Orchestrator;
  if (!runs.has(orchestrator)) {
    const options = ctx.options as DeploymentOptions;
    const run = new RunningServices(options, orchestrator, loader.workspace(options.deployment.folder));
    runs.set(orchestrator, run);
    if (jobSetUp === undefined) useCaches(loader, run);
    else {
      run.jobSetUp = jobSetUp;
      jobSetUp.run = run;
    }
  }
  return runs.get(orchestrator) as RunningServices;
}

/** Lets a run start from the cached results of first boots and early jobs. */
function useCaches(loader: Loader, run: RunningServices): void {
  const { deployment } = run.options;
  const limit = { [CPU_LIMIT]: run.orchestrator.programs?.cpuLimitMs };
  const protocolFor = (setUp: JobSetUp): AnyProtocol => ({ ...servicesProtocol(loader, setUp), ...limit });
  run.firstBootOf = (service, fingerprint) => resultOfFirstBoot(run, service, fingerprint, protocolFor);
  if (deployment.services.some(({ isJob }) => isJob)) {
    run.jobResult = withMachine(() => resultOfJobs(deployment, loader, protocolFor));
  }
}

/**
 * The process for this boot. The real one is replaced by a stand-in for an inspection, for a job that has finished
 * already, and for a service whose dependencies (`after`) are not ready.
 */
function processOf(loader: Loader, run: RunningServices, state: GuestState, ctx: GuestCtx): ServiceProcess {
  const member = run.members.get(ctx.self) as Member;
  const { service } = member;
  const empty = emptyBootOf(member, { service, ctx, state, run });
  if (empty !== undefined) return empty;

  const output = member.job === "finished" ? [] : run.jobResult?.output[ctx.self];
  if (output !== undefined) return new FinishedJob(ctx, output);

  if (member.startedNs === undefined && !run.mayStart(member)) {
    ctx.setTimer(AFTER.timer, AFTER.intervalNs);
    return new Waiting(ctx);
  }
  member.startedNs ??= run.orchestrator.now;
  return loader.open(service, run.workspace).start({ service, ctx, state, run });
}

function startProcess(loader: Loader, state: GuestState, ctx: GuestCtx, jobSetUp?: JobSetUp): void {
  const run = runOf(loader, ctx, jobSetUp);
  const member = run.members.get(ctx.self) as Member;
  members.set(state, member);
  run.requests.onBoot(ctx.self);
  run.steps.onBoot(ctx.self);
  run.states.onBoot(ctx.self, state as WithRole);

  member.process = processOf(loader, run, state, ctx);
  member.bootedNs = run.orchestrator.now;
  member.activeNs = run.orchestrator.now;
  member.isTerminating = false;
  member.hasExitedForGood = false;
  enter(state, ctx, (process) => process.boot());
}

function onMessage(state: GuestState, message: AnyMessage, from: string, ctx: GuestCtx): void {
  const orchestrator = ctx.machine.orchestrator as Orchestrator;
  (members.get(state) as Member).activeNs = orchestrator.now;
  runs.get(orchestrator)?.requests.onReceive(ctx.self, from, message);
  enter(state, ctx, (process) => process.onMessage(message, from));
}

/** Finds a timer's handler by its name. Names that are not ours belong to the process. */
function timerHandler(loader: Loader, name: string | symbol): unknown {
  if (typeof name === "symbol") return undefined;
  if (name === EXIT) return onExit;
  if (name === ROLE) return showRole;
  if (name === INSPECT) {
    return (state: GuestState, ctx: GuestCtx) => enter(state, ctx, () => inspect(members.get(state) as Member));
  }
  if (name === ACTION) return onAction;
  if (name === AFTER.timer) return (state: GuestState, ctx: GuestCtx) => startProcess(loader, state, ctx);
  return (state: GuestState, ctx: GuestCtx, key: string): void => {
    if (name === SIGTERM) (members.get(state) as Member).isTerminating = true;
    enter(state, ctx, (process) => (name === SIGTERM ? process.terminate() : process.onTimer(name, key)));
  };
}

function onAction(state: GuestState, ctx: GuestCtx, key: string): void {
  enter(state, ctx, (process) => process.onAction?.((ctx.machine.orchestrator as Orchestrator).actionOf(key)));
}

/** A node's state, with what its instance has reported and the role that polling has found. */
type WithRole = GuestState & Reporting & { role?: Role | undefined };

/** Shows the role that polling has found, unless the instance reports its role itself. */
function showRole(state: WithRole, ctx: GuestCtx): void {
  const run = runs.get(ctx.machine.orchestrator as Orchestrator) as RunningServices;
  if (run.states.withRole.has(ctx.self)) return;
  const previousRole = state.role;
  const leadership = tests.get(run)?.leadership;
  state.role = leadership?.roleOf(ctx.self);
  if (state.role === previousRole) return;
  if (state.role === "leader") ctx.emit(ELECTED, OBSERVED);
  else if (previousRole === "leader" && leadership?.leader === undefined) ctx.emit("leader.stepped-down", OBSERVED);
}

/** Runs `action` on a live process. If that ends the process, it logs the exit and sets the EXIT timer. */
function enter(state: GuestState, ctx: GuestCtx, action: (process: ServiceProcess) => void): void {
  const process = members.get(state)?.process as ServiceProcess;
  if (process.crash !== undefined) return;
  action(process);

  const crash = process.crash as Crash | undefined;
  if (crash === undefined) return;
  ctx.log(isClean(crash) ? "info" : "error", `${ctx.self} ${crash.message}\n${crash.stack}`.trimEnd());
  ctx.emit("process.exited", { reason: crash.reason, ending: crash.ending });
  ctx.setTimer(EXIT, 0);
}

function isClean({ ending, isRequested }: Crash): boolean {
  const isSigterm = ending.type === "signal" && ending.signal === "SIGTERM";
  return isSuccess(ending) || isRequested === true || isSigterm;
}

/** Records a process's exit, and throws the ProcessExit that tells the runtime when to restart it. */
function onExit(state: GuestState, ctx: GuestCtx): never {
  const member = members.get(state) as Member;
  const { service, isTerminating } = member;
  const crash = member.process?.crash as Crash;
  const orchestrator = ctx.machine.orchestrator as Orchestrator;

  const hasFinished = service.mayFinish === true && isSuccess(crash.ending);
  const restarts = service.restart && !hasFinished;
  // A clean exit is normal after SIGTERM, and for a service that does not restart, such as a job.
  const isCrash = !isClean(crash) || (!isTerminating && restarts);
  const { ending, message, stack, gist, place } = crash;
  orchestrator.note({ type: "exit", node: ctx.self, ending, message, stack, gist, place, isCrash });

  if (service.isJob && !isTerminating) member.job = isSuccess(ending) ? "finished" : "failed";
  if (member.job === "failed") orchestrator.note({ type: "failedJob", node: ctx.self, message, stack });
  member.hasExitedForGood = !isTerminating && !restarts;

  // The delay before the restart, in nanoseconds.
  let restart: number | "never" = "never";
  if (isTerminating) restart = 0;
  else if (restarts) restart = member.nextRestartDelay(orchestrator.now);
  throw new ProcessExit(crash.reason, crash.message, restart);
}

const sockets: SocketLayer = {
  close(state) {
    const member = members.get(state);
    const packets = member?.process?.close() ?? [];
    if (member !== undefined) member.process = undefined;
    return packets;
  },
  refuse: refuseSegment,
  answerPaused: (state, message, from) => members.get(state)?.process?.answerPaused?.(message, from) ?? [],
};

/** The test as the runtime's client program. All client machines of a run share one driver. */
function clientProgram(loader: Loader): ClientProgram {
  const testOf = (ctx: ClientCtx): TestDriver | CommandDriver => {
    const run = runOf(loader, ctx);
    const commands = commandsOf(run.options.deployment);
    let driver = tests.get(run);
    driver ??= commands ? new CommandDriver(run, commands, loader, ctx.machine) : new TestDriver(run, loader);
    tests.set(run, driver);
    return driver;
  };

  // The test handles its timers, except for the fault action `silentClient`, which is not the test's code.
  const onTimer = (name: string) => [
    name,
    (_: object, ctx: ClientCtx, key: string) => {
      const run = runOf(loader, ctx);
      const action = name === ACTION ? run.orchestrator.actionOf(key) : undefined;
      if (action?.type !== "silentClient") return testOf(ctx).onTimer(ctx, name, key);
      run.silentClients.connect(ctx, action.node, run.members.get(action.node)?.process?.ports);
    },
  ];

  return {
    boot(ctx: ClientCtx) {
      testOf(ctx).onBoot(ctx);
      return {};
    },
    onOperation: {
      [CALL]: (_: object, operation: Operation, ctx: ClientCtx) => testOf(ctx).onOperation(ctx, operation),
    },
    onMessage: forAnyMessage((_: object, message: AnyMessage, from: string, ctx: ClientCtx) => {
      if (!runOf(loader, ctx).silentClients.receive(ctx, message, from)) testOf(ctx).onMessage(ctx, message, from);
    }),
    onTimer: Object.fromEntries([...TestDriver.timers, ...CommandDriver.timers].map(onTimer)),
    generator: () => (operation: Operation) => ({ f: operation.f, key: "", value: null }),
  } as unknown as ClientProgram;
}
