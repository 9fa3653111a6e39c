/**
 * The state space of the exhaustive search: `expand` lists every step that a cluster can take from one state.
 *
 * A *process* is a node or a client program, and an *endpoint* is its index. A state is a short list of numbers
 * (`layout.ts` has their positions). Most are ids of interned values: the clients' history, the invariants'
 * memories, each process's state (a `Local`), and each message in flight. One is the *budget*: what is left of the
 * bounds, such as two timeouts and one crash. A timeout or a crash subtracts its cost from that.
 *
 * `expand` looks up each step's outcomes in a table. Only for a new pair of process state and input does
 * `StepHost.run` call the handler. `Stepper` later replays a counterexample in the simulator.
 *
 * Partial-order reduction leaves out three kinds of path. Each has an equivalent path that is no longer, so the verdict
 * and the length of the shortest counterexample stay the same:
 *
 * - A drop on an unordered link: the message can simply stay in flight.
 * - A step that changes nothing but the budget or the messages in flight, for the same reason.
 * - Steps of other processes right after a *silent* step, which is one that no other process, invariant or client
 *   can notice. It commutes with their steps, so it can be postponed until just before its process's next step
 *   (Lipton, "Reduction", CACM 1975).
 *
 * A search for stuck states (`setup.stuck`) looks for states from which the cluster cannot make progress. It does
 * not use this reduction, because a message that stays in flight, or a postponed step, could still allow progress.
 */
import type { Bounds } from "../../protocol.ts";
import type { StateSpace, Successors } from "../search/search.ts";
import { withRoom } from "../values/tuples.ts";
import type { Cluster } from "./cluster.ts";
import type { History, Invocation } from "./histories.ts";
import {
  BUDGET,
  budgetOf,
  canAfford,
  costs,
  FIRST_PROCESS,
  FOCUS,
  HISTORY,
  MEMORIES,
  NEXT_OPERATION,
  NO_FOCUS,
} from "./layout.ts";
import type { Message } from "./messages.ts";
import { VIOLATED } from "./monitor.ts";
import { ObsoleteMessages } from "./obsolete.ts";
import { isDown, type Local, type Outcome } from "./processes.ts";
import { StateHash } from "./state-hash.ts";
import type { LocalInput } from "./step-host.ts";

/** One step from a state to a successor. */
export interface Move {
  /** What it subtracts from the budget, which also tells a delivery from a duplicate or a drop. */
  readonly cost: number;
  readonly message: Message | undefined;
  readonly invocation: Invocation | undefined;
  /** Undefined if no handler runs. */
  readonly outcome: Outcome | undefined;
  /** The node that crashes and stays down. */
  readonly down?: number;
  /** Marks the end of a path to a stuck state. */
  readonly isFinish?: true;
}

/** In place of the position of the message that a step removes from the network. */
const NO_MESSAGE = -1;

export class ClusterSpace implements StateSpace<Move> {
  readonly initial: Int32Array;
  /** The names of the events that the steps so far have emitted. */
  readonly emitted = new Set<string>();
  /** The most operations that have succeeded in one state. */
  mostSucceeded = 0;
  /** The names of the operations that have succeeded in any state. */
  readonly succeeded = new Set<string>();
  /** The most operations in progress in one state. */
  mostPending = 0;
  /**
   * For the coverage report: the timers that the budget kept from firing, those that fired, and the delivered
   * messages.
   */
  readonly timersHeld = new Set<string>();
  readonly timersFired = new Set<string>();
  readonly arrived = new Set<string>();
  /** A bit for each consistency level that some history has satisfied. */
  satisfied = 0;
  /** The bounds that the search ran into: the union of the `costs` that some state could not afford. */
  exhausted = 0;
  readonly #cluster: Cluster;
  readonly #operations: number;
  /** Whether partial-order reduction is on. */
  readonly #reduces: boolean;
  readonly #hash: StateHash;
  readonly #obsolete: ObsoleteMessages | undefined;
  /** The position in a state at which the messages in flight start. */
  readonly #firstMessage: number;
  // The state that is being expanded, and the successor that is being built.
  #state: Int32Array;
  #length = 0;
  #successors: Successors<Move> | undefined;
  #next = new Int32Array(64);
  #nextLength = 0;

  readonly #local: (endpoint: number) => Local = (endpoint) =>
    this.#cluster.processes.byId[this.#state[FIRST_PROCESS + endpoint] as number] as Local;

  constructor(cluster: Cluster, bounds: Bounds, reducesOrders: boolean) {
    const unbootedStates = Array.from({ length: cluster.setup.processes }, (_, endpoint) => endpoint);
    // In the order of `layout.ts`. History 0 is the empty one, and the first operation has the number 0.
    this.initial = Int32Array.of(budgetOf(bounds), cluster.monitor.initial, 0, 0, NO_FOCUS, ...unbootedStates);
    this.#cluster = cluster;
    this.#operations = bounds.operations;
    this.#reduces = reducesOrders && cluster.setup.stuck === undefined;
    this.#hash = new StateHash(cluster);
    const { isObsolete } = cluster.setup.topology.protocol.explore ?? {};
    this.#obsolete = reducesOrders && isObsolete !== undefined ? new ObsoleteMessages(isObsolete) : undefined;
    this.#firstMessage = this.initial.length;
    this.#state = this.initial;
  }

  fingerprint(state: Int32Array, length: number, into: Int32Array): void {
    this.#hash.write(state, length, into);
  }

  expand(state: Int32Array, length: number, successors: Successors<Move>): void {
    this.#state = state;
    this.#length = length;
    this.#successors = successors;
    const { processes } = this.#cluster.setup;

    // The processes boot in order, before anything else happens. An unbooted process's state id equals its
    // endpoint.
    for (let endpoint = 0; endpoint < processes; endpoint += 1) {
      if (state[FIRST_PROCESS + endpoint] === endpoint) return this.#expandProcess(endpoint);
    }

    this.#expandMessages();
    for (let endpoint = 0; endpoint < processes; endpoint += 1) {
      if (this.#mayStep(endpoint)) this.#expandProcess(endpoint);
    }
    this.#expandClients();
    this.#expandDown();
  }

  /** In a search for stuck states: one successor for each node that may still crash and stay down. */
  #expandDown(): void {
    const { setup, processes } = this.#cluster;
    if (setup.stuck === undefined) return;
    const up = setup.stuck.among.filter((node) => !isDown(this.#local(node)));
    if (setup.stuck.among.length - up.length >= setup.stuck.down) return;

    for (const node of up) {
      this.#begin(0, NO_MESSAGE, this.#history);
      this.#next[FIRST_PROCESS + node] = processes.down(node).id;
      this.#removeMessages(({ to }) => to === node);
      this.#finish({ cost: 0, message: undefined, invocation: undefined, outcome: undefined, down: node });
    }
  }

  /** After a silent step, its process is the state's focus, and only it may take the next step. */
  #mayStep(endpoint: number): boolean {
    return this.#state[FOCUS] === NO_FOCUS || this.#state[FOCUS] === endpoint;
  }

  #canAfford(cost: number): boolean {
    if (canAfford(this.#state[BUDGET] as number, cost)) return true;
    this.exhausted |= cost;
    return false;
  }

  get #history(): History {
    return this.#cluster.histories.byId[this.#state[HISTORY] as number] as History;
  }

  #expandProcess(endpoint: number): void {
    for (const input of this.#local(endpoint).inputs) {
      let cost = 0;
      if (input.type === "timer") cost = costs.timeouts;
      else if (input.type === "crash") cost = costs.crashes;

      const isAffordable = this.#canAfford(cost);
      if (input.type === "timer") {
        const timers = isAffordable ? this.timersFired : this.timersHeld;
        timers.add(input.name);
      }
      if (isAffordable) this.#step(endpoint, input, cost, NO_MESSAGE, undefined);
    }
  }

  /** Delivers, duplicates or drops each message in flight. */
  #expandMessages(): void {
    let previous: Message | undefined;
    for (let at = this.#firstMessage; at < this.#length; at += 1) {
      const message = this.#cluster.messages.byId[this.#state[at] as number] as Message;
      // A second copy has the same steps as the first, and an ordered link delivers only its oldest message.
      const isBlocked = message === previous || (message.isOrdered && message.link === previous?.link);
      previous = message;
      if (isBlocked || !this.#mayStep(message.to)) continue;

      this.#deliver(message, 0, at);
      if (message.from === message.to) continue; // It does not cross the network.

      if (!message.isOrdered && this.#canAfford(costs.duplicates)) this.#deliver(message, costs.duplicates, NO_MESSAGE);
      const mayDrop = message.isOrdered || !this.#reduces;
      if (mayDrop && this.#canAfford(costs.drops)) {
        this.#begin(costs.drops, at, this.#history);
        this.#next[FOCUS] = this.#state[FOCUS] as number;
        this.#finish({ cost: costs.drops, message, invocation: undefined, outcome: undefined });
      }
    }
  }

  /**
   * `removed` is the message's position in the state. It is `NO_MESSAGE` for a duplicate, which leaves it in
   * flight.
   */
  #deliver(message: Message, cost: number, removed: number): void {
    if (message.body.type === "message") this.arrived.add(message.name);
    if (message.to < this.#cluster.setup.processes) return this.#step(message.to, message, cost, removed, undefined);

    // A reply to a client without a program changes only the history.
    const history = this.#cluster.histories.afterReply(this.#history, message);
    const changesNothing = history === this.#history && !message.isOrdered;
    if (this.#reduces && changesNothing) return;

    const move = { cost, message, invocation: undefined, outcome: undefined };
    if (history.isViolation) return this.#successors?.fail(move);
    this.#begin(cost, removed, history);
    this.#finish(move);
  }

  #expandClients(): void {
    const { histories } = this.#cluster;
    const history = this.#history;
    if (history.invoked < this.#operations) {
      for (const invocation of histories.invocations(history, this.#state[NEXT_OPERATION] as number)) {
        this.#invoke(invocation, 0);
      }
    }
    if (this.#canAfford(costs.retries)) {
      for (const retry of histories.retries(history)) this.#invoke(retry, costs.retries);
    }
  }

  /** Gives the operation to the client's program, or sends its request. */
  #invoke(invocation: Invocation, cost: number): void {
    const { client, input, next } = invocation;
    if (!this.#mayStep(client)) return;
    if (input.type !== "message") return this.#step(client, input, cost, NO_MESSAGE, invocation);

    this.#begin(cost, NO_MESSAGE, next);
    if (invocation.type === "invoke") this.#next[NEXT_OPERATION]! += 1;
    this.#post(input);
    this.#finish({ cost, message: undefined, invocation, outcome: undefined });
  }

  /** Runs an input on a process. There is one successor for each combination of the handler's random choices. */
  #step(endpoint: number, input: LocalInput, cost: number, removed: number, invocation: Invocation | undefined): void {
    const { processes, monitor, histories } = this.#cluster;
    const message = input.type === "message" ? input : undefined;
    const operation = (this.#state[NEXT_OPERATION] as number) + (invocation === undefined ? 0 : 1);
    const reduces = this.#reduces && invocation === undefined && input.type !== "boot";

    for (const outcome of processes.outcomes(this.#local(endpoint), input, operation)) {
      for (const event of outcome.emitted) this.emitted.add(event);
      const changesNothing = outcome.isNoOp && message?.isOrdered !== true;
      if (reduces && changesNothing) continue;

      const move = { cost, message, invocation, outcome };
      let history = invocation?.next ?? this.#history;
      let memories = this.#state[MEMORIES] as number;
      if (outcome.clientEvents.length > 0) history = histories.afterProgram(history, outcome);
      if (outcome.observed !== undefined) memories = monitor.after(memories, outcome.observed, this.#local);
      if (outcome.hasThrown || history.isViolation || memories === VIOLATED) {
        this.#successors?.fail(move);
        continue;
      }

      this.#begin(cost, removed, history);
      const next = this.#next;
      next[MEMORIES] = memories;
      next[NEXT_OPERATION] = operation + outcome.operations;
      next[FIRST_PROCESS + endpoint] = outcome.next.id;
      if (reduces && outcome.isSilent && !outcome.isNoOp) next[FOCUS] = endpoint;

      // A message that a node sends to itself is only in its memory, so a crash loses it.
      if (input.type === "crash") this.#removeMessages(({ from, to }) => from === endpoint && to === endpoint);
      for (const sent of outcome.sends) if (!sent.isIgnored) this.#post(sent);
      if (this.#obsolete !== undefined) this.#removeObsolete(endpoint, this.#obsolete);
      this.#finish(move);
    }
  }

  /** Starts a successor as a copy of the state, without the message at `removed`. */
  #begin(cost: number, removed: number, history: History): void {
    const state = this.#state;
    this.#next = withRoom(this.#next, this.#length);
    const next = this.#next;
    let length = 0;
    for (let at = 0; at < this.#length; at += 1) if (at !== removed) next[length++] = state[at] as number;
    this.#nextLength = length;

    next[BUDGET]! -= cost;
    if (history.id !== state[HISTORY]) this.#noteReached(history);
    next[HISTORY] = history.id;
    next[FOCUS] = NO_FOCUS;
  }

  #noteReached({ succeeded, pending, satisfies }: History): void {
    this.mostPending = Math.max(this.mostPending, pending);
    this.mostSucceeded = Math.max(this.mostSucceeded, succeeded.length);
    for (const name of succeeded) this.succeeded.add(name);
    this.satisfied |= satisfies;
  }

  /** Inserts a message into the successor. Messages are sorted by link, then by age if it is ordered, or else by id. */
  #post({ id, link, to, isOrdered }: Message): void {
    const { stuck, processes } = this.#cluster.setup;
    const isReceiverDown = stuck !== undefined && to < processes && isDown(this.#local(to));
    if (isReceiverDown) return;

    this.#next = withRoom(this.#next, this.#nextLength + 1);
    const next = this.#next;
    let at = this.#nextLength++;
    for (; at > this.#firstMessage; at -= 1) {
      const other = this.#cluster.messages.byId[next[at - 1] as number] as Message;
      const staysBefore = other.link < link || (other.link === link && (isOrdered || other.id <= id));
      if (staysBefore) break;
      next[at] = other.id;
    }
    next[at] = id;
  }

  #removeMessages(isRemoved: (message: Message) => boolean): void {
    let length = this.#firstMessage;
    for (let at = length; at < this.#nextLength; at += 1) {
      const message = this.#cluster.messages.byId[this.#next[at] as number] as Message;
      if (!isRemoved(message)) this.#next[length++] = message.id;
    }
    this.#nextLength = length;
  }

  /** Removes the messages to or from the changed process that the protocol declares obsolete (`explore.isObsolete`). */
  #removeObsolete(endpoint: number, obsolete: ObsoleteMessages): void {
    const { messages, processes } = this.#cluster;
    const next = this.#next;
    const local = (endpoint: number): Local => processes.byId[next[FIRST_PROCESS + endpoint] as number] as Local;
    let length = this.#firstMessage;
    for (let at = length; at < this.#nextLength; at += 1) {
      const message = messages.byId[next[at] as number] as Message;
      const isAffected = message.body.type === "message" && (message.from === endpoint || message.to === endpoint);
      const isKept = !isAffected || isDown(local(message.from));
      if (isKept || !obsolete.has(message, local(message.from), local(message.to))) next[length++] = message.id;
    }
    this.#nextLength = length;
  }

  #finish(move: Move): void {
    this.#successors?.add(this.#next, this.#nextLength, move);
  }
}
