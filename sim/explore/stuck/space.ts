/**
 * The state space of `explore --stuck`. It has the same states as `ClusterSpace`, but before it expands one, it
 * looks for a continuation: a fault-free path from there that reaches the goal, or completes the open operations.
 *
 * A state's prospect is "done" if it needs none, "live" if it has one, and "stuck" if it provably has none. Any
 * other prospect means that the search for one was inconclusive. The first state that is neither done nor live ends
 * the search.
 */
import type { Cluster } from "../cluster/cluster.ts";
import { FIRST_PROCESS } from "../cluster/layout.ts";
import type { ClusterSpace, Move } from "../cluster/space.ts";
import type { StateSpace, Successors } from "../search/search.ts";
import { Continuations } from "./continuations.ts";

/** The last move of a path to a stuck state. */
const FINISH: Move = { cost: 0, message: undefined, invocation: undefined, outcome: undefined, isFinish: true };

export interface StuckFailure {
  /** The state. */
  readonly words: Int32Array;
  /** False if no continuation was found, but one may exist. */
  readonly isProven: boolean;
  /** Whether it is the state right after the boots. */
  readonly isInitial: boolean;
  /** Whether a continuation was cut short by a handler that threw, or by the bound on operations. */
  readonly hasThrown: boolean;
  readonly isOutOfOperations: boolean;
}

export class StuckSpace implements StateSpace<Move> {
  readonly initial: Int32Array;
  readonly continuations: Continuations;
  /** How many states were not done, and had a continuation. */
  continued = 0;
  /** The first state without a known continuation. It ends the search. */
  failure: StuckFailure | undefined;
  #isInitial = true;
  readonly #space: ClusterSpace;
  readonly #lastProcess: number;

  constructor(cluster: Cluster, space: ClusterSpace, operations: number) {
    this.initial = space.initial;
    this.continuations = new Continuations(cluster, operations);
    this.#space = space;
    this.#lastProcess = cluster.setup.processes - 1;
  }

  fingerprint(state: Int32Array, length: number, into: Int32Array): void {
    this.#space.fingerprint(state, length, into);
  }

  expand(state: Int32Array, length: number, successors: Successors<Move>): void {
    if (this.#fails(state, length)) successors.fail(FINISH);
    else this.#space.expand(state, length, successors);
  }

  #fails(state: Int32Array, length: number): boolean {
    // Processes boot in order, and until then the number of a process's state is its own index.
    const hasBooted = state[FIRST_PROCESS + this.#lastProcess] !== this.#lastProcess;
    if (!hasBooted) return false;
    // The search rebuilds its counterexample by expanding the states on the path again.
    if (this.failure !== undefined) {
      return this.failure.words.length === length && this.failure.words.every((word, at) => word === state[at]);
    }
    const prospect = this.continuations.prospectOf(state, length);
    const isInitial = this.#isInitial;
    this.#isInitial = false;
    if (prospect === "live") this.continued += 1;
    if (prospect === "live" || prospect === "done") return false;
    const { hasThrown, isOutOfOperations } = this.continuations.limits;
    const isProven = prospect === "stuck";
    this.failure = { words: state.slice(0, length), isProven, isInitial, hasThrown, isOutOfOperations };
    return true;
  }
}
