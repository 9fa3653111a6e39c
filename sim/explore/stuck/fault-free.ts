/**
 * The steps that remain when faults have ended: syncs, deliveries, timers, and the clients' retries and invocations.
 * The search for stuck states uses them to look for a *continuation*, a path on which a state still makes progress.
 * The bounds on timeouts and retries do not apply to them, and nodes that are down stay down.
 *
 * - A *process* is a node or a client program, and a `Local` is one state of one process. The processes are the first
 *   endpoints, and plain clients come after them.
 * - *Picks* are the results of a handler's calls of `ctx.pick`, so one step may have several successor states.
 * - `history` is the clients' operations so far.
 * - `enabled`, `immediate` and `delayed` return steps as functions, so that a step is computed only if it is taken.
 */
import type { Cluster } from "../cluster/cluster.ts";
import type { History, Invocation } from "../cluster/histories.ts";
import { FIRST_PROCESS, HISTORY, NEXT_OPERATION, NO_FOCUS } from "../cluster/layout.ts";
import type { Message } from "../cluster/messages.ts";
import { isDown, type Local, type Outcome } from "../cluster/processes.ts";
import { StateHash } from "../cluster/state-hash.ts";
import type { LocalInput } from "../cluster/step-host.ts";

/** A state of the cluster as objects. Unlike one of the main search, it has no fault budget and no invariant memory. */
export interface ClusterState {
  readonly locals: readonly Local[];
  /** In the order that `layout.ts` describes. */
  readonly messages: readonly Message[];
  readonly history: History;
  readonly nextOperation: number;
}

/** Returns one state for each combination of picks. */
export type Step = () => ClusterState[];

/**
 * A node that resends for ever would fill the network, so the network is approximated in one of two ways.
 *
 * - `capped` keeps few messages on a link. Each of its paths is real, but it may lack some.
 * - `persistent` can deliver every message that was ever sent, any number of times. It has every real path, and more.
 */
export type Network = "capped" | "persistent";

/** In a capped network: how many copies of a message an unordered link holds, and how many messages an ordered one. */
const MAX_COPIES = 2;
const MAX_QUEUED = 16;

export class FaultFreeSteps {
  /** Whether a step was left out, because the network was full or a handler threw. */
  isIncomplete = false;
  hasThrown = false;
  /** Whether the clients could have invoked another operation, but for the bound. */
  isOutOfOperations = false;
  readonly #cluster: Cluster;
  readonly #operations: number;
  readonly #isPersistent: boolean;
  readonly #hash: StateHash;

  /** `operations`: how many the clients may have invoked in total. */
  constructor(cluster: Cluster, operations: number, network: Network) {
    this.#cluster = cluster;
    this.#operations = operations;
    this.#isPersistent = network === "persistent";
    this.#hash = new StateHash(cluster);
  }

  /** Decodes a state of the main search: a header, then the id of each process's state, then those of the messages. */
  stateOf(words: Int32Array, length: number): ClusterState {
    const { processes, messages, histories, setup } = this.#cluster;
    const ids = [...words.subarray(FIRST_PROCESS, length)];
    const inFlight = ids.slice(setup.processes).map((id) => messages.byId[id] as Message);
    return {
      locals: ids.slice(0, setup.processes).map((id) => processes.byId[id] as Local),
      messages: this.#isPersistent ? [...new Set(inFlight)].sort((a, b) => a.link - b.link || a.id - b.id) : inFlight,
      history: histories.byId[words[HISTORY] as number] as History,
      nextOperation: words[NEXT_OPERATION] as number,
    };
  }

  fingerprint({ locals, messages, history, nextOperation }: ClusterState, into: Int32Array): void {
    // Laid out as a state of the main search, with no budget and with the invariants' initial memories.
    const words = [0, this.#cluster.monitor.initial, history.id, nextOperation, NO_FOCUS];
    for (const { id } of locals) words.push(id);
    for (const { id } of messages) words.push(id);
    this.#hash.write(Int32Array.from(words), words.length, into);
  }

  /**
   * The steps that a search has to try. If a node has a disk sync in progress that no handler waits for, completing
   * it is the only step. Without crashes, such a sync only releases the messages that were held for it, so its order
   * does not matter. If timers could go first, they could queue messages behind it for ever.
   */
  enabled(state: ClusterState): Step[] {
    // `syncing` is negative without a sync in progress, and `tokens` are the syncs that a handler waits for.
    const syncingNode = state.locals.find(({ state: { disk, tokens } }) => disk.syncing >= 0 && tokens.length === 0);
    if (syncingNode === undefined) return [...this.immediate(state), ...this.delayed(state)];
    return this.#localSteps(state, "sync", [syncingNode]);
  }

  /** Syncs and deliveries, which a healthy cluster gets to without waiting. */
  immediate(state: ClusterState): Step[] {
    const steps = this.#localSteps(state, "sync");
    for (const [at, message] of state.messages.entries()) {
      const previous = state.messages[at - 1];
      if (this.#isPersistent) {
        steps.push(() => this.#deliver(state, message));
        continue;
      }

      // A second copy has the same steps as the first, and an ordered link delivers only its oldest message.
      const isBlocked = message === previous || (message.isOrdered && message.link === previous?.link);
      if (isBlocked) continue;
      steps.push(() => this.#deliver({ ...state, messages: state.messages.toSpliced(at, 1) }, message));
    }
    return steps;
  }

  /**
   * Timers and the clients' steps. Clients invoke a new operation only when none is pending, and otherwise only
   * retry: a new operation might unblock a stuck one, and so hide the bug.
   */
  delayed(state: ClusterState): Step[] {
    const { histories } = this.#cluster;
    const { history, nextOperation } = state;
    const isIdle = history.pending === 0;
    const mayInvoke = isIdle && history.invoked < this.#operations;
    const isHeldByBound = isIdle && !mayInvoke && histories.invocations(history, nextOperation).length > 0;
    if (isHeldByBound) this.isOutOfOperations = true;

    const invocations = mayInvoke ? histories.invocations(history, nextOperation) : histories.resends(history);
    const clientSteps = invocations.map((invocation) => () => this.#invoke(state, invocation));
    return [...this.#localSteps(state, "timer"), ...clientSteps];
  }

  #localSteps(state: ClusterState, type: "sync" | "timer", locals = state.locals): Step[] {
    const steps: Step[] = [];
    for (const { endpoint, inputs } of locals) {
      for (const input of inputs) if (input.type === type) steps.push(() => this.#run(state, endpoint, input));
    }
    return steps;
  }

  /** Runs the receiver's handler. A plain client has none, so a reply to it changes only the history. */
  #deliver(state: ClusterState, message: Message): ClusterState[] {
    if (message.to < state.locals.length) return this.#run(state, message.to, message);
    return [{ ...state, history: this.#cluster.histories.afterReply(state.history, message) }];
  }

  #invoke(state: ClusterState, { type, client, input, next }: Invocation): ClusterState[] {
    const invoked = { ...state, history: next, nextOperation: state.nextOperation + (type === "invoke" ? 1 : 0) };
    return input.type === "message" ? this.#post(invoked, [input]) : this.#run(invoked, client, input);
  }

  #run(state: ClusterState, endpoint: number, input: LocalInput): ClusterState[] {
    const outcomes = this.#cluster.processes.outcomes(state.locals[endpoint] as Local, input, state.nextOperation);
    return outcomes.flatMap((outcome) => {
      if (!outcome.hasThrown) return this.#post(this.#after(state, outcome), outcome.sends);
      this.hasThrown = true;
      this.isIncomplete = true;
      return [];
    });
  }

  #after({ locals, messages, history, nextOperation }: ClusterState, outcome: Outcome): ClusterState {
    return {
      locals: locals.with(outcome.next.endpoint, outcome.next),
      messages,
      history: outcome.clientEvents.length === 0 ? history : this.#cluster.histories.afterProgram(history, outcome),
      nextOperation: nextOperation + outcome.operations,
    };
  }

  /**
   * Puts messages in flight, in sorted order. Returns no state if an ordered link overflows, because skipping a message
   * there is not a real path.
   */
  #post(state: ClusterState, sends: readonly Message[]): ClusterState[] {
    let { messages } = state;
    for (const message of sends) {
      const { id, link, to } = message;
      // `isIgnored`: a redirect to a client, which is never delivered, because a retry may go to any node anyway.
      if (message.isIgnored || isDown(state.locals[to])) continue;
      if (this.#isPersistent && messages.includes(message)) continue;

      const isQueued = message.isOrdered && !this.#isPersistent;
      const occupancy = messages.filter((other) => (isQueued ? other.link === link : other === message)).length;
      if (occupancy >= (isQueued ? MAX_QUEUED : MAX_COPIES)) {
        this.isIncomplete = true;
        if (isQueued) return [];
        continue;
      }

      const staysBefore = (other: Message): boolean =>
        other.link < link || (other.link === link && (isQueued || other.id <= id));
      messages = messages.toSpliced(messages.findLastIndex(staysBefore) + 1, 0, message);
    }
    return [{ ...state, messages }];
  }
}
