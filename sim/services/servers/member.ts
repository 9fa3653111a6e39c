/**
 * One boot of an instance of a replicated server, together with its agent. The agent is our code beside the server: it
 * configures the server's role before the boot, and then polls the server on a timer over a loopback connection.
 *
 * The agent is not a separate process, so it cannot fail on its own. The agents of a service share one `ReplicaSet` in
 * memory, so they always agree on the primary.
 */
import { ms } from "../../protocol.ts";
import { ELECTED, type Replication } from "../../scenario/services/config.ts";
import type { Boot } from "../../guests/programs/boot.ts";
import type { Host } from "../../guests/programs/host.ts";
import { ProgramProcess, type Behaviour, type Observed } from "../../guests/programs/process.ts";
import type { Observer } from "../../guests/programs/surroundings.ts";
import type { Instance } from "../../guests/contract/kind.ts";
import type { Connection } from "../../guests/tcp/connection.ts";
import type { ReplicaSet } from "./replica-set.ts";

export type ServerBehaviour = Required<Pick<Behaviour, "launch" | "observe">>;

const TICK = "agent";
/** The polling interval while the agent waits for its server. */
export const BUSY_TICK_NS = ms(50);

/** Hides the connections of replicas and sentinels from an observer, so that it reports only clients' statements. */
function ofClientsOnly(observer: Observer, isPeer: (address: string) => boolean): Observer {
  const clients = new Set<number>();
  return {
    onOpen(connection, address) {
      if (isPeer(address)) return;
      clients.add(connection);
      observer.onOpen(connection, address);
    },
    onInput(connection, bytes) {
      if (clients.has(connection)) observer.onInput(connection, bytes);
    },
    onOutput(connection, bytes) {
      if (clients.has(connection)) observer.onOutput(connection, bytes);
    },
    onClose(connection) {
      if (clients.delete(connection)) observer.onClose(connection);
    },
    onSync: (process) => observer.onSync(process),
    onIdle: () => observer.onIdle(),
    get lastRequest() {
      return observer.lastRequest;
    },
  };
}

export abstract class MemberProcess extends ProgramProcess {
  protected readonly instance: Instance;
  protected readonly self: string;
  protected readonly set: ReplicaSet;
  protected server!: Boot;
  #connection: Connection | undefined;
  /** The agent's request in flight. There is at most one. */
  #pending: { received: Buffer[]; onReply: (bytes: Buffer) => boolean; isLast: boolean } | undefined;

  constructor(instance: Instance, host: Host, { launch, observe }: ServerBehaviour, set: ReplicaSet) {
    super(instance, host, { launch, observe: (observed) => this.#beforeStart(observed, observe) });
    this.instance = instance;
    this.self = instance.ctx.self;
    this.set = set;
  }

  /** Writes the files that give the server its role. The previous boot's processes are gone. */
  protected abstract configure(): void;
  /** One step of the agent. Returns the time until the next. */
  protected abstract tick(): number;

  protected get isReady(): boolean {
    return this.set.ready.has(this.self);
  }

  override get isListening(): boolean {
    return this.isReady && super.isListening;
  }

  override boot(): void {
    super.boot();
    this.showRole();
    this.tickAfter(BUSY_TICK_NS);
  }

  override onTimer(name: string): void {
    if (name !== TICK) return super.onTimer(name);
    const waitNs = this.tick();
    this.settle();
    this.showRole();
    this.tickAfter(this.isReady ? waitNs : BUSY_TICK_NS);
  }

  protected tickAfter(waitNs: number): void {
    this.instance.ctx.setTimer(TICK, waitNs);
  }

  /** Lets the server act on what the agent has sent. */
  protected settle(): void {
    super.onTimer(TICK);
  }

  /**
   * Sends a request over a loopback connection, unless one is in flight. `onReply` gets all bytes received so far, and
   * returns whether the reply is complete. The connection is reused, unless `isLast` is set.
   */
  protected ask(port: number, request: Buffer, onReply: (bytes: Buffer) => boolean, isLast = false): void {
    if (this.#pending !== undefined) return;
    if (this.#connection === undefined && !this.server.streams.isListening) return;

    this.#pending = { received: [], onReply, isLast };
    this.#connection ??= this.#connect(port);
    this.#connection.write(request, () => undefined);
  }

  #connect(port: number): Connection {
    const close = (): void => {
      if (this.#connection !== connection) return;
      this.#connection = undefined;
      this.#pending = undefined;
      connection.close();
    };
    const onData = (bytes: Buffer): boolean => {
      const pending = this.#pending;
      if (pending === undefined) return true;
      pending.received.push(bytes);
      const isComplete = pending.onReply(Buffer.concat(pending.received));
      if (!isComplete) return true;

      this.#pending = undefined;
      if (pending.isLast) close();
      return true;
    };
    const endpoint = { onConnect() {}, onData, onEnd: close, onError: close };
    const connection = this.server.streams.connectLocally(port, endpoint);
    return connection;
  }

  /** Shows the role in the node's state. Only one service's primary is called `leader`, which that selector matches. */
  protected showRole(extraFields: { readonly [name: string]: boolean } = {}): void {
    const { ctx, state, run } = this.instance;
    const { set, self } = this;
    const [primary, replica] = run.showsLeader(self) ? ["leader", "follower"] : ["primary", "replica"];
    let role = replica;
    if (set.isPrimary(self)) role = primary;
    else if (set.acceptsWrites(self)) role = "former primary";

    const shown = state.shown as { role?: string };
    if (role === "leader" && shown.role !== role) ctx.emit(ELECTED);
    Object.assign(shown, { role }, extraFields);
  }

  #beforeStart(observed: Observed, observe: ServerBehaviour["observe"]): Observer {
    const { servers, sentinels } = this.instance.service.replication as Replication;
    const peers = new Set([...servers, ...sentinels]);
    this.server = observed.boot;
    this.configure();
    return ofClientsOnly(observe(observed), (address) => peers.has(observed.nameOf(address)));
  }
}
