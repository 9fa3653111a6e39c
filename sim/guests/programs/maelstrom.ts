/** A Maelstrom node in any language on virtual time: a real program whose stdin and stdout are connected to a link. */
import { getOrAdd } from "../../data/maps.ts";
import type { AnyMessage, AnyProtocol, Value } from "../../protocol.ts";
import { COMMAND, SIGTERM, SOCKETS, type Orchestrator, type SocketLayer } from "../../runtime/process.ts";
import { ProcessExit } from "../../runtime/thrown.ts";
import type { ServiceConfig } from "../../scenario/services/config.ts";
import { markAsync, type Crash, type GuestCtx, type GuestState } from "../common/guest.ts";
import { asMaelstromGuest } from "../maelstrom/guest.ts";
import type { WorkloadName } from "../maelstrom/workloads/index.ts";
import type { ServicesRun } from "../contract/kind.ts";
import { programStarter } from "./command.ts";
import { timers, type ProgramProcess } from "./process.ts";

export interface MaelstromProgram {
  readonly maelstrom: WorkloadName;
  readonly command: readonly string[];
  /** What the program sees as its working directory. */
  readonly folder: string;
  readonly env: { readonly [name: string]: string };
}

/** The runtime discards the effects of a handler that throws. A process's last output counts, so a timer ends it. */
const EXIT = "(exit)";

const processes = new WeakMap<object, ProgramProcess>();
const exitsAsked = new WeakSet<object>();
const runs = new WeakMap<Orchestrator, ServicesRun>();

/** Such nodes talk only through their streams, so no host name resolves. */
function runOf({ machine }: GuestCtx): ServicesRun {
  const orchestrator = machine.orchestrator as Orchestrator;
  return getOrAdd(runs, orchestrator, () => ({
    requests: { onSend: () => true },
    resolve: () => [],
    pointHost: () => undefined,
    showsLeader: () => false,
    hasMachine: () => false,
    releases: [],
    dataAfterJobs: () => undefined,
    inputsOf: () => undefined,
    onEnd: (dispose) => orchestrator.onEnd(dispose),
  }));
}

function enter(state: GuestState, ctx: GuestCtx, act: (process: ProgramProcess) => void): void {
  const process = processes.get(state) as ProgramProcess;
  if (process.crash !== undefined) return;
  act(process);
  if (process.crash !== undefined) ctx.setTimer(EXIT, 0);
}

function exit(state: GuestState): never {
  const { reason } = processes.get(state)?.crash as Crash;
  throw new ProcessExit(reason, reason, exitsAsked.has(state) ? 0 : undefined);
}

const sockets: SocketLayer = {
  close(state) {
    processes.get(state)?.close();
    processes.delete(state);
    return [];
  },
  refuse: () => undefined,
};

function serviceOf({ maelstrom, command, env }: MaelstromProgram, file: string): ServiceConfig {
  return {
    name: maelstrom,
    kind: "command",
    spec: command,
    instances: [],
    hosts: [],
    env,
    envFile: [],
    files: [],
    args: [],
    restart: false,
    isJob: false,
    after: [],
    place: { file, line: 1, column: 1 },
    isReliable: false,
  };
}

/** `file` is the module that declares it, for errors. */
export function maelstromProgram(program: MaelstromProgram, file: string): AnyProtocol {
  const { maelstrom, command, folder, env } = program;
  const service = serviceOf(program, file);
  const start = programStarter(service, folder, env);
  const onTimer = (name: string) => [
    name,
    (state: GuestState, ctx: GuestCtx) => enter(state, ctx, (process) => process.onTimer(name)),
  ];
  const node = {
    boot: (): GuestState => ({ shown: {}, syncs: 0 }),
    onStart(state: GuestState, ctx: GuestCtx) {
      const onStdout = (text: string): void => ctx.send(ctx.self, { type: "stdout", text } as AnyMessage);
      processes.set(state, start({ service, ctx, state, run: runOf(ctx) }, onStdout));
      enter(state, ctx, (process) => process.boot());
    },
    durable: ["syncs"],
    inspect: ({ shown }: GuestState) => shown,
    onMessage: {
      stdin: (state: GuestState, { text }: { readonly text: string }, _: string, ctx: GuestCtx) =>
        enter(state, ctx, (process) => process.write(text)),
    },
    onTimer: {
      ...Object.fromEntries(Object.values(timers).map(onTimer)),
      [EXIT]: exit,
      [SIGTERM](state: GuestState, ctx: GuestCtx) {
        exitsAsked.add(state);
        enter(state, ctx, (process) => process.terminate());
      },
    },
    onSynced: (state: GuestState, token: Value, ctx: GuestCtx) =>
      enter(state, ctx, (process) => process.onSynced(token)),
    [SOCKETS]: sockets,
    [COMMAND]: command,
  };
  return asMaelstromGuest(
    markAsync(node as unknown as AnyProtocol),
    maelstrom,
    "it must flush stdout after each message",
  );
}
