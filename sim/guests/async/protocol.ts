/**
 * Presents an async node (a JavaScript program written with `defineNode`) to the runtime as an ordinary protocol. Each
 * boot creates a `Guest`, which runs that program, and every handler of the protocol forwards its event to that guest.
 */
import { describeHttp } from "../../wire/segments.ts";
import type { AnyMessage, AnyProtocol, Request } from "../../protocol.ts";
import { forAnyMessage } from "../../runtime/any-message.ts";
import { SIGTERM, SOCKETS, type SocketLayer } from "../../runtime/process.ts";
import { ProcessExit } from "../../runtime/thrown.ts";
import { asModel } from "../../scenario/protocol/own-model.ts";
import { InputError } from "../../scenario/reading/diagnostics.ts";
import { markAsync, type Crash, type GuestCtx, type GuestState } from "../common/guest.ts";
import { asMaelstromGuest } from "../maelstrom/guest.ts";
import { workloads } from "../maelstrom/workloads/index.ts";
import { timerKinds } from "./bridge.ts";
import type { NodeBundle } from "./bundle.ts";
import { Guest, Program } from "./guest.ts";
import { builtin } from "../../platform/machine.ts";
import { handlerParts, type NodeDeclaration } from "./node.ts";
import { probe } from "./probe.ts";
import { refuseSegment } from "../common/sockets.ts";

/**
 * The runtime discards the effects of a handler that throws, but a process's last output must count. So the handler in
 * which the process ends returns normally, and sets this timer, whose handler throws.
 */
const EXIT = "exit";
const MAX_FRAMES = 4;

const guests = new WeakMap<GuestState, Guest>();

const sockets: SocketLayer = {
  close(state) {
    const guest = guests.get(state as GuestState);
    guests.delete(state as GuestState);
    return guest?.sockets.close() ?? [];
  },
  refuse: refuseSegment,
};

/** `name` selects one of a module's several nodes. Throws an InputError. */
export function protocolOfNode(bundle: NodeBundle, name?: string): { protocol: AnyProtocol; program: Program } {
  const program = new Program(bundle);
  // `probe` boots the module once, to learn what it declares and which operations it handles.
  const { declaration, operations } = probe(program, name);
  const handlerPart = handlerParts.find((part) => part in declaration);
  if (handlerPart !== undefined) {
    const hint = "It belongs to defineProtocol. An async node has its main function, and `node.show` for its state.";
    throw new InputError([program.sources.diagnostic("", `an async node cannot declare \`${handlerPart}\``, hint)]);
  }

  const boot = { name, isProbe: false, diskErrors: declaration["diskErrors"] === true };
  const parts = { ...declaredParts(declaration, bundle), ...handlers(program, boot, operations), [SOCKETS]: sockets };
  const protocol = markAsync(parts as AnyProtocol);

  const { maelstrom } = declaration as NodeDeclaration;
  if (maelstrom === undefined) return { protocol, program };
  if (Object.hasOwn(workloads, maelstrom)) {
    return { protocol: asMaelstromGuest(protocol, maelstrom, "it must start when it is imported"), program };
  }
  const hint = `The workloads are ${Object.keys(workloads).join(", ")}.`;
  throw new InputError([program.sources.diagnostic("", `Maelstrom has no workload \`${maelstrom}\``, hint)]);
}

/**
 * The parts of the protocol that the node declares. Its callbacks see the fields of `node.show` as the state.
 *
 * - `replicated` returns the data that must be equal on all nodes in the end.
 * - `holds` says whether this node should store a key, if each node stores only some.
 * - `words` has a function for each type of message, which describes such a message as text.
 */
function declaredParts(declaration: NodeDeclaration, { path }: NodeBundle): Partial<AnyProtocol> {
  const { operations: _, maelstrom: __, diskErrors: ___, model, replicated, holds, words, ...others } = declaration;
  return {
    name: builtin("path").parse(path).name,
    ...others,
    words: { ...socketWords, ...words },
    ...(model !== undefined && { model: typeof model === "object" ? asModel(model) : model }),
    ...(replicated && { replicated: ({ shown }: GuestState) => replicated(shown) }),
    ...(holds && { holds: ({ shown }: GuestState, key: string) => holds(shown, key) }),
  };
}

export const socketWords = { HTTP: describeHttp, HTTPResponse: describeHttp };

/** Which of the module's nodes a guest runs, whether it is only probed, and whether disk faults reach its code. */
type BootOptions = ConstructorParameters<typeof Guest>[3];

function handlers(program: Program, boot: BootOptions, operations: readonly string[]): Partial<AnyProtocol> {
  const onMessage = (state: GuestState, message: AnyMessage, from: string, ctx: GuestCtx): void =>
    enter(state, ctx, (guest) => guest.onMessage(message, from));
  const onRequest = (state: GuestState, request: Request, ctx: GuestCtx): void =>
    enter(state, ctx, (guest) => guest.onRequest(request));
  const onTimer = (state: GuestState, ctx: GuestCtx): void => enter(state, ctx, (guest) => guest.onTimer());
  const handlerTable = <Handler>(names: readonly string[], handler: Handler): { [name: string]: Handler } =>
    Object.fromEntries(names.map((name) => [name, handler]));
  return {
    boot: (): GuestState => ({ shown: {}, syncs: 0 }),
    onStart(state: GuestState, ctx: GuestCtx) {
      guests.set(state, new Guest(program, ctx, state, boot));
      ctx.machine.orchestrator?.onEnd(() => noteUnserved(state, ctx));
      enter(state, ctx, (guest) => guest.boot());
    },
    // The state's fields that `persist()` saves. Each `fsyncSync` increments `syncs`, so there is something to save.
    durable: ["syncs"],
    inspect: ({ shown }: GuestState) => shown,
    onMessage: forAnyMessage(onMessage),
    onRequest: handlerTable(operations, onRequest),
    onTimer: { ...handlerTable(timerKinds, onTimer), [EXIT]: exit, [SIGTERM]: terminate },
    onSynced: (state: GuestState, token, ctx: GuestCtx) =>
      enter(state, ctx, (guest) => guest.onSynced(token as number)),
  };
}

/** Notes the operations that were requested, but for which the node never registered a handler. */
function noteUnserved(state: GuestState, { self: node, machine }: GuestCtx): void {
  for (const operation of guests.get(state)?.unservedOperations ?? []) {
    machine.orchestrator?.note({ type: "unserved", node, operation });
  }
}

/** Delivers one event to a guest that is still running. If its process ends, schedules the `EXIT` timer. */
function enter(state: GuestState, ctx: GuestCtx, act: (guest: Guest) => void): void {
  const guest = guests.get(state) as Guest;
  if (guest.crash !== undefined) return;
  act(guest);

  const crash = guest.crash as Crash | undefined;
  if (crash === undefined) return;
  ctx.log("error", `${ctx.self} ${crash.message}\n${crash.stack}`.trimEnd());
  ctx.setTimer(EXIT, 0);
}

const terminate = (state: GuestState, ctx: GuestCtx): void => enter(state, ctx, (guest) => guest.terminate());

/** Reports the end of the process to the runtime. After SIGTERM, any ending but an error counts as exit code 0. */
function exit(state: GuestState): never {
  const guest = guests.get(state) as Guest;
  const { ending, reason, message, stack } = guest.crash as Crash;
  const wasRequested = guest.isTerminating && ending.type !== "error";

  const frames = stack
    .split("\n")
    .map((frame) => frame.trim())
    .filter((frame) => frame !== "");
  // `file:line` of the first frame, such as `node.ts:12` in `at main (node.ts:12:5)`.
  const place = /([^\s(]+?:\d+)(?::\d+)?\)?$/.exec(frames[0] ?? "")?.[1];
  const details = [message, ...frames.slice(0, MAX_FRAMES)].join(", ");
  throw new ProcessExit(reason, details, wasRequested ? 0 : undefined, place);
}
