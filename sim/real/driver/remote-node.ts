/**
 * A node whose protocol runs in another process. It turns faults into signals and deliveries into frames, and replays
 * the process's reports into the trace, the invariants and the network.
 */
import { Snapshot, type Observable } from "../../runtime/snapshot.ts";
import { lostMessages, type Disconnection } from "../../world/network/connection.ts";
import type { Flight } from "../../world/network/message.ts";
import { HALTED, Node, type Crash } from "../../world/node/node.ts";
import type { World } from "../../world/world.ts";
import { RealHostError } from "../error.ts";
import type { EventReport, Report } from "../wire.ts";
import type { NodeProcess } from "./node-process.ts";
import type { OperationNumbers } from "./operation-numbers.ts";
import { StateMirror, type EntryPool } from "./state-mirror.ts";

/** What the nodes of a run share. */
export interface Supervisor {
  readonly operations: OperationNumbers;
  readonly entries: EntryPool;
  /** Starts and boots a process, and passes it to `onReady`. */
  launch(index: number, incarnation: number, onReady: (process: NodeProcess) => void): void;
  /** Passes a process's frames and its end to the node, between the world's events. */
  follow(process: NodeProcess, onFrames: () => void, onEnded: (how: string) => void): void;
  /** Does I/O once the current events have run. During them, timers and promises are blocked. */
  defer(io: () => void): void;
  wipeDisk(index: number): void;
  warn(text: string): void;
}

/** What the driver knows about the running process. */
interface Session {
  readonly process: NodeProcess;
  /** The trace's id for each of the process's event numbers. */
  readonly events: number[];
  /** Sent to the process and not handled yet. */
  readonly inbox: Map<number, Flight>;
  readonly disconnections: Disconnection[];
  readonly boot: { readonly cause: number; readonly fault: number };
  /** Set once SIGKILL has been sent. */
  killedBy?: Crash;
}

export class RemoteNode extends Node {
  readonly #world: World;
  readonly #supervisor: Supervisor;
  /** A process that has booted and is waiting for `boot`. */
  #ready: NodeProcess | undefined;
  #isLaunching = false;
  #session: Session | undefined;
  readonly #mirror: StateMirror;
  #snapshot: Snapshot | undefined;

  constructor(world: World, index: number, supervisor: Supervisor, first: NodeProcess) {
    super(world, index);
    this.#world = world;
    this.#supervisor = supervisor;
    this.#mirror = new StateMirror(supervisor.entries);
    this.#ready = first;
  }

  get clockNow(): number {
    return this.#world.now;
  }

  protected get observed(): Observable {
    return (this.#snapshot ??= new Snapshot(this.#world.topology, this.index, this.#mirror.fields));
  }

  /** The driver's copy of the state is never modified, so there is nothing to freeze. */
  seal(): void {}

  // Starting and stopping

  boot(cause: number, fault: number): void {
    const process = this.#ready;
    if (process === undefined) return this.#launch(cause, fault);
    const session: Session = { process, events: [], inbox: new Map(), disconnections: [], boot: { cause, fault } };
    this.#ready = undefined;
    this.#session = session;
    this.#mirror.restart();
    this.#supervisor.follow(
      process,
      () => this.#read(session),
      (how) => this.#onEnded(session, how),
    );
    this.#read(session);
  }

  #launch(cause: number, fault: number): void {
    if (this.#isLaunching) return;
    this.#isLaunching = true;
    this.#supervisor.launch(this.index, this.incarnation + 1, (process) => {
      this.#isLaunching = false;
      // Another fault may have begun while the process was starting.
      if (!this.mayStart) return this.#supervisor.defer(() => process.signal("SIGKILL"));
      this.#ready = process;
      this.#world.relaunchedNs = this.#world.now;
      this.boot(cause, fault);
    });
  }

  /** The crash is recorded when the process has exited, after everything that it reported. */
  protected crash(crash: Crash): void {
    const session = this.#session as Session;
    if (session.killedBy?.lose !== "disk") session.killedBy = crash;
    this.#signal("SIGKILL");
  }

  protected pause(): void {
    this.#signal("SIGSTOP");
  }

  protected resume(): void {
    this.#signal("SIGCONT");
  }

  #signal(signal: "SIGKILL" | "SIGSTOP" | "SIGCONT"): void {
    const process = this.#session?.process;
    this.#supervisor.defer(() => process?.signal(signal));
  }

  #onEnded(session: Session, how: string): void {
    this.#read(session);
    if (this.#session !== session) return;
    if (session.killedBy === undefined) {
      this.keepDown(HALTED);
      this.#supervisor.warn(`the process of ${this.id} ended (${how}), and no fault in the scenario caused that`);
    }
    const crash = session.killedBy ?? { lose: "unsynced", fault: -1, reason: `its process ended (${how})`, cause: -1 };
    const event = this.#goDown(session, crash);
    if (crash.lose === "disk") this.#supervisor.wipeDisk(this.index);
    if (this.mayStart) this.boot(event, crash.fault);
  }

  #goDown(session: Session, crash: Crash): number {
    this.#signal("SIGKILL");
    this.#session = undefined;
    const event = this.onCrashed(crash);
    for (const flight of session.inbox.values()) this.#world.post.drop(flight, "down", crash.fault);
    this.#world.onRunningChanged(this, event);
    return event;
  }

  // To the process

  deliver(flight: Flight): void {
    const { process, inbox } = this.#session as Session;
    const { id, from, name, body, attempt } = flight;
    const envelope = { from, name, body, attempt, operation: this.#supervisor.operations.forProcess(flight.operation) };
    inbox.set(id, flight);
    this.#supervisor.defer(() => process.send({ type: "deliver", id, envelope }));
  }

  onDisconnect(news: Disconnection): void {
    const session = this.#session;
    if (session === undefined) return;
    const command = { type: "disconnect", peer: this.#world.nameOf(news.peer), lost: lostMessages(news) } as const;
    session.disconnections.push(news);
    this.#supervisor.defer(() => session.process.send(command));
  }

  // From the process

  #read(session: Session): void {
    for (const report of session.process.frames.splice(0).flat()) {
      if (this.#session === session) this.#apply(session, report);
    }
  }

  #apply(session: Session, report: Report): void {
    const id = (event: number): number => session.events[event] as number;
    switch (report.type) {
      case "event":
        return void session.events.push(this.#record(session, report.event));
      case "changed":
        this.#mirror.apply(report.delta);
        this.#snapshot = undefined;
        return this.#world.onChanged(this, id(report.event));
      case "handled":
        return this.#world.onHandled(this, id(report.event));
      case "effect": {
        const { event, operation, attempt } = report.origin;
        return this.report(report.effect, { event: id(event), operation: this.#traced(operation), attempt });
      }
      case "replied":
        return this.onReplied(report.request, report.reply, id(report.event));
      case "unknown":
        return this.#world.post.drop(take(session.inbox, report.id), "unknown", -1);
      case "failed":
        return this.halt(report, id(report.event), (crash) => this.#goDown(session, crash));
      case "fatal":
        throw new RealHostError(`${this.id} cannot continue: ${report.message}`);
    }
  }

  #record(session: Session, report: EventReport): number {
    const cause = "cause" in report ? (session.events[report.cause] as number) : -1;
    switch (report.type) {
      case "boot": {
        const event = this.onBooted(session.boot.cause, session.boot.fault);
        const text = `process ${session.process.pid} is listening on 127.0.0.1:${session.process.port}`;
        this.diary.log({ type: "log", level: "debug", text, fields: null }, event);
        return event;
      }
      case "deliver":
        return this.diary.delivered(take(session.inbox, report.id));
      case "disconnect":
        return this.diary.disconnected(session.disconnections.shift() as Disconnection);
      case "timer":
        return this.diary.fired({ name: report.name, key: report.key, setBy: cause });
      case "saved":
        return this.diary.saved(report.bytes, cause);
      case "written":
        return this.diary.written(report, cause);
      case "synced":
        return this.diary.synced(cause);
      case "send":
        return this.send(report.to, report.name, report.body, cause, this.#traced(report.operation), report.attempt);
    }
  }

  #traced(operation: number): number {
    return this.#supervisor.operations.forTrace(operation, () => this.#world.nextOperation());
  }
}

function take(inbox: Map<number, Flight>, id: number): Flight {
  const flight = inbox.get(id) as Flight;
  inbox.delete(id);
  return flight;
}
