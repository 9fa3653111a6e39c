/**
 * Runs a node written for Maelstrom (Jepsen's workbench) on virtual time. It is a simulated Node.js program or a real
 * one. Its stdin and stdout are connected to a `NodeLink`, which speaks Maelstrom's protocol of JSON lines.
 *
 * This wraps the protocol of the process. Network messages become lines of its stdin, and lines of its stdout become
 * network messages. A node that violates Maelstrom's protocol is marked as failed, and gets no further events.
 */
import { seconds, type AnyProtocol, type Ctx } from "../../protocol.ts";
import { forEveryType } from "./client.ts";
import { NodeLink } from "./link.ts";
import { ProtocolError, type Body } from "./messages.ts";
import { maelstromProtocol, type Shown } from "./protocol.ts";
import { workloads, type WorkloadName } from "./workloads/index.ts";
import type { Options } from "./workloads/workload.ts";

type Context = Ctx<any, string, Options>;
/** The part of the async node's state that invariants see. */
type State = { shown: Shown };

const INIT_TIMER = "init";
export const INIT_SECONDS = 10;
/** The most output in one event. */
const MAX_OUTPUT_CHARS = 16 * 1024 * 1024;
/** The most lines in one second of virtual time. */
const MAX_LINES = 50_000;

/**
 * One node's streams. The wrapped protocol receives stdin as messages, and its `send` of `stdout` is intercepted
 * here.
 */
class Pipes {
  readonly link: NodeLink;
  /** What the async node gets in place of the runtime's context. */
  readonly inner: Context;
  readonly stdin: string[] = [];
  #stdout = "";
  #rateWindow = { untilNs: 0, lines: 0 };

  constructor(ctx: Context, name: WorkloadName) {
    const onStdout = (_: string, { type, text }: { readonly type: string; readonly text: string }): void => {
      if (type === "stdout" && this.#stdout.length <= MAX_OUTPUT_CHARS) this.#stdout += text;
    };
    this.inner = new Proxy(ctx, {
      get(target, field) {
        const value: unknown = field === "send" ? onStdout : Reflect.get(target, field);
        return typeof value === "function" ? value.bind(target) : value;
      },
    });

    this.link = new NodeLink(
      { self: ctx.self, nodes: ctx.nodes, workload: workloads[name], options: ctx.options },
      {
        write: (line) => this.stdin.push(`${line}\n`),
        send: (to, message) => trySend(ctx, to, message),
        warn: (text) => ctx.log("warn", `${ctx.self} ${text}`),
      },
    );
  }

  /** Passes the complete lines of stdout to the link. Throws a ProtocolError. */
  flush(): void {
    if (this.#stdout.length > MAX_OUTPUT_CHARS) throw new ProtocolError("flooded stdout with more than 16 MiB at once");
    const lines = this.#stdout.split("\n");
    this.#stdout = lines.pop() as string;

    if (this.inner.now >= this.#rateWindow.untilNs) {
      this.#rateWindow = { untilNs: this.inner.now + seconds(1), lines: 0 };
    }
    this.#rateWindow.lines += lines.length;
    if (this.#rateWindow.lines > MAX_LINES) {
      throw new ProtocolError("flooded stdout with more than 50,000 messages in one second");
    }

    for (const line of lines) this.link.receive(line);
  }
}

/** Returns false if there is no such endpoint. */
function trySend(ctx: Context, to: string, message: Body): boolean {
  try {
    ctx.send(to, message);
    return true;
  } catch (error) {
    if (error instanceof RangeError) return false;
    throw error;
  }
}

const pipesOf = new WeakMap<State, Pipes>();

/** `node` is the protocol of the process. `advice` is added to the error if it does not answer `init` in time. */
export function asMaelstromGuest(node: AnyProtocol, name: WorkloadName, advice: string): AnyProtocol {
  /** Runs one event, and then moves data through the pipes until both are empty. */
  function step(state: State, act: (pipes: Pipes) => void): void {
    const pipes = pipesOf.get(state) as Pipes;
    if (state.shown.failure !== undefined) return;
    try {
      act(pipes);
      pipes.flush();
      while (pipes.stdin.length > 0) {
        node.onMessage["stdin"]?.(state, { type: "stdin", text: pipes.stdin.shift() }, pipes.inner.self, pipes.inner);
        pipes.flush();
      }
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      state.shown = { failure: error.message };
    }
  }

  const timers = Object.entries(node.onTimer ?? {}).map(([timer, handler]) => [
    timer,
    (state: State, _: Context, key: string) => step(state, ({ inner }) => handler(state, inner, key)),
  ]);

  const maelstrom = maelstromProtocol(name);
  return {
    ...node,
    ...maelstrom,
    boot: node.boot,
    onStart(state: State, ctx: Context) {
      pipesOf.set(state, new Pipes(ctx, name));
      ctx.setTimer(INIT_TIMER, seconds(INIT_SECONDS));
      step(state, ({ inner, link }) => {
        node.onStart?.(state, inner);
        link.start();
      });
    },
    onMessage: forEveryType((state: State, body: Body, from: string) =>
      step(state, ({ link }) => link.deliver(from, body)),
    ),
    onTimer: {
      ...Object.fromEntries(timers),
      [INIT_TIMER]: (state: State) => step(state, (pipes) => requireReady(pipes, advice)),
    },
    onSynced: (state: State, token) => step(state, ({ inner }) => node.onSynced?.(state, token, inner)),
  };
}

function requireReady({ link: { awaited } }: Pipes, advice: string): void {
  if (awaited === undefined) return;
  throw new ProtocolError(`did not answer \`${awaited}\` within ${INIT_SECONDS}s (${advice})`);
}
