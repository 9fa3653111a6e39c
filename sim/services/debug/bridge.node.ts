/**
 * Connects a port on this machine's loopback interface to a debugging server inside an instance.
 *
 * The run advances only while the debugger lets the program run. A paused program still needs time to reply, because
 * its threads sleep and poll. So that program's clocks move ahead of the run (`aheadNs`), up to a timeout per request.
 *
 * A `Conversation` follows the debugging protocol on one socket, to learn whether the program is paused. The inbox
 * queues the debugger's input, and `target.act` runs each item as an event of the instance.
 */
import { once } from "node:events";
import { createServer, type AddressInfo, type Server, type Socket } from "node:net";
import { formatInstant } from "../../explain/index.ts";
import type { Boot } from "../../guests/programs/boot.ts";
import type { ProgramProcess } from "../../guests/programs/process.ts";
import type { Connection } from "../../guests/tcp/connection.ts";
import { seconds } from "../../protocol.ts";
import { UsageError } from "../../input/usage-error.ts";
import { nextTurn } from "../../platform/next-turn.ts";
import { Conversation } from "./conversation.ts";
import { Inbox } from "./inbox.ts";
import { writePythonScript } from "./python.node.ts";
import { endingText, SLICE_STEPS } from "./rerun.ts";
import type { DebugServer } from "./servers.ts";
import type { DebugConsole, DebugOptions } from "./session.ts";
import type { Target } from "./target.node.ts";

const LOOPBACK = "127.0.0.1";
/** The timeout for one request, and for the debugging server to start, in the program's virtual time. */
const TIMEOUT_NS = seconds(10);
/** A debugger sends its first breakpoints one after another. The run starts once it has been silent for this long. */
const SILENCE_MS = 300;

async function listen(port: number): Promise<Server> {
  const server = createServer({ pauseOnConnect: true, noDelay: true }).listen(port, LOOPBACK);
  try {
    await once(server, "listening");
    return server;
  } catch (error) {
    const why = (error as NodeJS.ErrnoException).code === "EADDRINUSE" ? "is in use" : "cannot be used";
    throw new UsageError(`port ${port} of ${LOOPBACK} ${why}`, "Choose another one with --port, or pass --port 0.");
  }
}

export class Bridge {
  /** The runtime's debugging server: its port, and the signal or script that starts it. */
  readonly #kind: DebugServer;
  readonly #server: Server;
  readonly #options: DebugOptions;
  readonly #terminal: DebugConsole;
  readonly #inbox = new Inbox<(boot: Boot) => void>();
  readonly #conversations = new Map<Socket, Conversation>();
  #target!: Target;
  #program!: ProgramProcess;
  #isOver = false;
  /** The debugger has set its first breakpoints, and the run has resumed. */
  #hasStarted = false;
  /** The real time of the debugger's last input. */
  #lastInputMs = 0;
  /** How far the program's clocks may move ahead of the run while a reply is awaited. */
  #maxAheadNs = 0;

  static async open(kind: DebugServer, options: DebugOptions, terminal: DebugConsole): Promise<Bridge> {
    return new Bridge(kind, await listen(options.port ?? kind.port), options, terminal);
  }

  private constructor(kind: DebugServer, server: Server, options: DebugOptions, terminal: DebugConsole) {
    this.#kind = kind;
    this.#server = server;
    this.#options = options;
    this.#terminal = terminal;
    server.on("connection", (socket) => this.#onConnection(socket));
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#conversations.keys()) socket.destroySoon();
  }

  async run(target: Target): Promise<void> {
    this.#target = target;
    this.#program = target.requireProgram();
    this.#startServer();

    const { port } = this.#server.address() as AddressInfo;
    this.#terminal.say(`${this.#kind.title} of ${target.name} is listening on ${LOOPBACK}:${port}.`);
    const { workingFolder } = this.#program;
    const place = workingFolder === "/" ? "" : ` under ${workingFolder}`;
    this.#terminal.say(`Attach, and set a breakpoint${place}. The run then continues. Press Ctrl-C to stop.`);

    const release = this.#terminal.onInterrupt(() => this.#end());
    try {
      while (!this.#isOver && target.process === this.#program) await this.#turn();
    } finally {
      release();
    }
    if (!this.#isOver) this.#terminal.say(`${target.name} has ended at ${formatInstant(target.rerun.world.now)}.`);
  }

  #end(): void {
    this.#isOver = true;
    // Wakes the loop, if it is waiting for the inbox.
    this.#inbox.add(() => undefined);
  }

  /** Makes the program start its debugging server, unless that is listening already. */
  #startServer(): void {
    const target = this.#target;
    const kind = this.#kind;
    const boot = this.#program.currentBoot;
    const chosen = target.choose(this.#options.process, kind.runtime);
    const isUp = (): boolean => boot.streams.ports.includes(kind.port);
    if (isUp()) return;

    const previousLine = boot.tail.lines.at(-1);
    this.#maxAheadNs = boot.aheadNs + TIMEOUT_NS;
    if (kind.script !== undefined) writePythonScript(chosen, this.#program.sandbox.folder, kind.script);
    target.act(() => boot.request({ kind: "signal", id: kind.signal, values: [false, chosen.id] }));

    // The program prints `lastLine` when its server has started, or has failed to.
    const hasFinished = (): boolean => boot.tail.lines.some((line) => kind.lastLine.test(line));
    while (!hasFinished() && target.process === this.#program) {
      if (!this.#runAlone()) break;
    }
    if (isUp()) return;

    const last = boot.tail.lines.at(-1);
    throw new UsageError(
      `${kind.title} did not start in ${target.name}${last === previousLine ? "" : `: ${last}`}`,
      kind.hint,
    );
  }

  /** Advances only this program's clocks, to its next deadline. Returns false if that would exceed the timeout. */
  #runAlone(): boolean {
    const boot = this.#program.currentBoot;
    const waitNs = Math.max(0, boot.deadlineNs - this.#target.node.steadyNow);
    if (boot.aheadNs + waitNs > this.#maxAheadNs) return false;
    boot.aheadNs += waitNs;
    boot.deadlineNs -= waitNs;
    // An empty event lets the program notice the new time.
    this.#target.act(() => undefined);
    return true;
  }

  /** Does one thing: forwards the debugger's input, advances the run, lets the paused program reply, or waits. */
  async #turn(): Promise<void> {
    const conversations = [...this.#conversations.values()];
    const action = this.#inbox.take();
    if (action !== undefined) {
      this.#maxAheadNs = this.#program.currentBoot.aheadNs + TIMEOUT_NS;
      this.#lastInputMs = performance.now();
      return this.#target.act(action);
    }

    const isRunSuspended = !this.#hasStarted || conversations.some(({ isPaused }) => isPaused);
    if (!isRunSuspended) return this.#advance();

    const isAwaitingReply = conversations.some((conversation) => conversation.isAwaitingReply);
    if (isAwaitingReply && this.#runAlone()) return nextTurn();

    const isAboutToStart = !this.#hasStarted && conversations.some(({ isReady }) => isReady);
    if (!isAboutToStart) return this.#inbox.wait();
    this.#hasStarted = performance.now() - this.#lastInputMs >= SILENCE_MS;
    if (!this.#hasStarted) await this.#inbox.wait(SILENCE_MS);
  }

  /** Runs a slice of events, and stops early if the program pauses or ends. */
  async #advance(): Promise<void> {
    const { rerun } = this.#target;
    const isPaused = (): boolean => [...this.#conversations.values()].some((other) => other.isPaused);
    for (let steps = 0; steps < SLICE_STEPS; steps += 1) {
      if (isPaused() || this.#target.process !== this.#program) break;
      if (rerun.run.advance(1)) continue;
      this.#isOver = true;
      return this.#terminal.say(endingText(rerun.finish()));
    }
    await nextTurn();
  }

  /** Relays a socket. Everything that enters the instance goes through the inbox, so that it happens in an event. */
  #onConnection(socket: Socket): void {
    const conversation = new Conversation();
    let connection: Connection;
    const endpoint = {
      onConnect: () => void socket.resume(),
      onData: (bytes: Buffer): boolean => {
        conversation.onReplyBytes(bytes);
        socket.write(bytes);
        return true;
      },
      onEnd: () => void socket.end(),
      onError: () => void socket.destroy(),
    };

    this.#conversations.set(socket, conversation);
    this.#inbox.add((boot) => {
      connection = boot.streams.connectLocally(this.#kind.port, endpoint);
    });
    socket.on("data", (bytes: Buffer) =>
      this.#inbox.add(() => {
        conversation.onRequestBytes(bytes);
        connection.write(bytes, () => undefined);
      }),
    );
    socket.on("error", () => undefined);
    socket.on("close", () => {
      this.#conversations.delete(socket);
      this.#inbox.add(() => connection.close());
      const hasOtherDebugger = [...this.#conversations.values()].some(({ isDebugger }) => isDebugger);
      if (conversation.isDebugger && !hasOtherDebugger) this.#end();
    });
  }
}
