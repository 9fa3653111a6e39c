/** A node of the world that is a Maelstrom executable. Faults become signals, and messages become lines. */
import { freeze } from "../../data/freeze.ts";
import { formatDuration } from "../../explain/index.ts";
import { NodeLink } from "../../guests/maelstrom/link.ts";
import { ProtocolError, type Body } from "../../guests/maelstrom/messages.ts";
import type { Shown } from "../../guests/maelstrom/protocol.ts";
import type { Options, Workload } from "../../guests/maelstrom/workloads/workload.ts";
import type { MessageBody } from "../../runtime/body.ts";
import { Snapshot, type Observable } from "../../runtime/snapshot.ts";
import type { Flight } from "../../world/network/message.ts";
import { HALTED, Node, type Crash } from "../../world/node/node.ts";
import type { World } from "../../world/world.ts";
import type { Pacer } from "../driver/pacer.ts";
import type { Executable, ExecutableListener } from "./executable.ts";

/** What the nodes of a run share. */
export interface Launcher {
  readonly pacer: Pacer;
  readonly workload: Workload;
  readonly initTimeoutMs: number;
  launch(index: number, listener: ExecutableListener): Executable;
  warn(node: string, text: string): void;
}

/** One boot of the node. */
interface Session {
  readonly link: NodeLink;
  /** Undefined until the deferred start. */
  process?: Executable;
  /** When the node must have answered its setup requests, on the clock of `performance.now`. */
  deadlineMs: number;
}

export class ExecutableNode extends Node {
  /** How it broke Maelstrom's protocol. It stays down after that. */
  failure: string | undefined;
  readonly #world: World;
  readonly #launcher: Launcher;
  #session: Session | undefined;
  /** Messages that arrived during a pause. */
  #waiting: Flight[] = [];
  /** The process does not say why it sends a message, so its latest input counts as the cause. */
  #lastEvent = -1;
  /** The latest request of each client, so that a reply can be linked to its operation. */
  readonly #requests = new Map<number, { readonly flight: Flight; readonly event: number }>();

  constructor(world: World, index: number, launcher: Launcher) {
    super(world, index);
    this.#world = world;
    this.#launcher = launcher;
  }

  get clockNow(): number {
    return this.#world.now;
  }

  protected get observed(): Observable {
    const shown: Shown = this.failure === undefined ? {} : { failure: this.failure };
    return new Snapshot(this.#world.topology, this.index, shown);
  }

  /** Whether the process is still starting, and has not needed the network yet. */
  get isStarting(): boolean {
    return this.#session?.link.isActive === false;
  }

  seal(): void {}

  onDisconnect(): void {}

  boot(cause: number, fault: number): void {
    const { pacer, workload } = this.#launcher;
    const { founders: nodes, options } = this.#world.topology;
    const link = new NodeLink(
      { self: this.id, nodes, workload, options: options as unknown as Options },
      {
        write: (line) => pacer.defer(() => session.process?.write(line)),
        send: (to, message) => this.#send(to, message),
        warn: (text) => this.#launcher.warn(this.id, text),
      },
    );
    const session: Session = (this.#session = { link, deadlineMs: Infinity });
    this.#lastEvent = this.onBooted(cause, fault);
    this.#show();
    pacer.defer(() => this.#launch(session));
    link.start();
  }

  #launch(session: Session): void {
    const whileCurrent = (work: () => void): void =>
      this.#launcher.pacer.enqueue(() => this.#session === session && work());
    session.deadlineMs = performance.now() + this.#launcher.initTimeoutMs;
    session.process = this.#launcher.launch(this.index, {
      onLines: (lines) => whileCurrent(() => this.#read(session, lines)),
      onFailure: (text) => whileCurrent(() => this.#fail(text)),
    });
  }

  /** Fails the node if its setup is overdue. Time spent paused does not count. */
  checkDeadline(): void {
    const session = this.#session;
    const request = session?.link.awaited;
    if (session === undefined || request === undefined) return;
    const { initTimeoutMs } = this.#launcher;
    if (this.isPaused) session.deadlineMs = performance.now() + initTimeoutMs;
    if (performance.now() <= session.deadlineMs) return;
    const hint = "each message must end with a newline, and stdout must be flushed";
    this.#fail(`did not answer \`${request}\` within ${formatDuration(initTimeoutMs * 1e6)} (${hint})`);
  }

  protected crash(crash: Crash): void {
    const session = this.#session;
    this.#session = undefined;
    this.#launcher.pacer.defer(() => session?.process?.kill());
    const event = this.onCrashed(crash);
    for (const flight of this.#waiting.splice(0)) this.#world.post.drop(flight, "down", crash.fault);
    this.#world.onRunningChanged(this, event);
  }

  protected pause(): void {
    this.#signal("SIGSTOP");
  }

  protected resume(): void {
    this.#signal("SIGCONT");
    for (const flight of this.#waiting.splice(0)) this.deliver(flight);
  }

  #signal(signal: "SIGSTOP" | "SIGCONT"): void {
    const session = this.#session;
    this.#launcher.pacer.defer(() => session?.process?.signal(signal));
  }

  deliver(flight: Flight): void {
    if (this.isPaused) return void this.#waiting.push(flight);
    const event = (this.#lastEvent = this.diary.delivered(flight));
    if (this.#world.isClient(flight.from)) this.#requests.set(flight.from, { flight, event });
    this.#session?.link.deliver(this.#world.nameOf(flight.from), bodyOf(flight));
  }

  #read({ link }: Session, lines: readonly string[]): void {
    try {
      for (const line of lines) link.receive(line);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.#fail(error.message);
    }
  }

  #send(name: string, message: Body): boolean {
    const to = this.#world.topology.find(name);
    if (to === undefined) return false;
    const last = this.#requests.get(to);
    const isReply =
      last !== undefined && "in_reply_to" in message && bodyOf(last.flight)["msg_id"] === message["in_reply_to"];
    const { operation, attempt } = isReply ? last.flight : { operation: -1, attempt: 0 };
    if (isReply) {
      this.#requests.delete(to);
      this.#session?.process?.flood.onAnswer();
    }
    const body = { type: "message", message: freeze(message) } as const;
    this.send(to, message.type, body, isReply ? last.event : this.#lastEvent, operation, attempt);
    return true;
  }

  #fail(text: string): void {
    this.failure = text;
    // A change of state belongs to the newest event, so the failure gets a separate event.
    const origin = { event: this.#lastEvent, operation: -1, attempt: 0 };
    this.#lastEvent = this.diary.emitted({ type: "emit", event: "node.failed", fields: null }, origin);
    this.#show();
    this.keepDown(HALTED);
    this.crash({ lose: "unsynced", fault: -1, reason: "it broke the Maelstrom protocol", cause: this.#lastEvent });
  }

  #show(): void {
    this.#world.onChanged(this, this.#lastEvent);
    this.#world.onHandled(this, this.#lastEvent);
  }
}

const bodyOf = ({ body }: Flight): Body => (body as MessageBody).message as Body;
