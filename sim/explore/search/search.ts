/**
 * Breadth-first search over states that are lists of integers. It knows nothing about protocols.
 *
 * The caller calls `advance` until it returns false, and then `counterexample`. States are numbered in the order in
 * which they are found. Once a state is expanded, only its fingerprint, its parent and its ordinal are kept. The
 * ordinal is the position, among the parent's steps, of the step that led to it. A path is rebuilt by taking those
 * steps again.
 */
import { hashWords } from "./fingerprint.ts";
import { VisitedSet } from "./visited.ts";
import { WordList } from "./word-list.ts";

export interface Successors<Step> {
  /** The step leads to the first `length` words of `state`, which the caller may reuse afterwards. */
  add(state: Int32Array, length: number, step: Step): void;
  /** The step violates a property. */
  fail(step: Step): void;
}

export interface StateSpace<Step> {
  readonly initial: Int32Array;
  /** Reports the steps of a state, in the same order every time. */
  expand(state: Int32Array, length: number, successors: Successors<Step>): void;
  /** Writes 64 bits to `into`. States with the same fingerprint count as one. Default: a hash of the words. */
  fingerprint?(state: Int32Array, length: number, into: Int32Array): void;
}

export class Search<Step> {
  /** The distinct states found, including the initial one. */
  states = 0;
  /** The steps taken, including those that led to a known state. */
  transitions = 0;
  /** The states whose steps have been taken. */
  expanded = 0;
  /** Every path of at most this many steps has been checked. */
  depth = 0;
  /** The most memory that the search's own tables have used. */
  peakBytes = 0;
  readonly #space: StateSpace<Step>;
  readonly #visited = new VisitedSet();
  /** The states that wait to be expanded, each preceded by its length. */
  readonly #queue = new WordList();
  /** Two words per state: its parent, and which of the parent's steps led to it. Paths are rebuilt from these. */
  readonly #parents = new WordList();
  readonly #fingerprint = new Int32Array(2);
  /** The state that is being expanded, whose number is `expanded`, and the ordinal of its next step. */
  #current = new Int32Array(64);
  #ordinal = 0;
  /** The number of the first state at the next depth. */
  #levelEnd = 1;
  #failure: { readonly state: number; readonly ordinal: number } | undefined;

  readonly #successors: Successors<Step> = {
    add: (state, length) => {
      this.transitions += 1;
      this.#visit(state, length);
    },
    fail: () => {
      this.transitions += 1;
      this.#failure ??= { state: this.expanded, ordinal: this.#ordinal };
      this.#ordinal += 1;
    },
  };

  constructor(space: StateSpace<Step>) {
    this.#space = space;
    this.#visit(space.initial, space.initial.length);
  }

  get hasFailed(): boolean {
    return this.#failure !== undefined;
  }

  get isDone(): boolean {
    return this.hasFailed || this.expanded === this.states;
  }

  /** The memory that the search may allocate at once within the next so many states. */
  growthBytes(states: number): number {
    return this.#visited.growthBytes(states);
  }

  /** Expands at most `count` states. Returns true while there is more to do. */
  advance(count: number): boolean {
    for (let left = count; left > 0 && !this.isDone; left -= 1) {
      const length = this.#queue.shift();
      if (length > this.#current.length) this.#current = new Int32Array(2 * length);
      for (let at = 0; at < length; at += 1) this.#current[at] = this.#queue.shift();
      this.#ordinal = 0;
      this.#space.expand(this.#current, length, this.#successors);
      this.expanded += 1;
      if (this.expanded === this.#levelEnd) this.#endLevel();
    }
    return !this.isDone;
  }

  /** A shortest path from the initial state to a violation, if one was found. */
  counterexample(): Step[] | undefined {
    if (this.#failure === undefined) return undefined;
    const ordinals = [this.#failure.ordinal];
    for (let state = this.#failure.state; state > 0; state = this.#parents.at(2 * state)) {
      ordinals.unshift(this.#parents.at(2 * state + 1));
    }
    // Expand each state of the path again, and follow the step with the recorded ordinal.
    let state = this.#space.initial;
    return ordinals.map((ordinal) => {
      const found: [Step, Int32Array][] = [];
      this.#space.expand(state, state.length, {
        add: (next, length, step) => found.push([step, next.slice(0, length)]),
        fail: (step) => found.push([step, state]),
      });
      const [step, next] = found[ordinal] as [Step, Int32Array];
      state = next;
      return step;
    });
  }

  #visit(state: Int32Array, length: number): void {
    const ordinal = this.#ordinal++;
    const fingerprint = this.#fingerprint;
    if (this.#space.fingerprint === undefined) hashWords(state, length, fingerprint);
    else this.#space.fingerprint(state, length, fingerprint);
    if (!this.#visited.add(fingerprint[0] as number, fingerprint[1] as number)) return;
    this.states += 1;
    this.#parents.push(this.expanded);
    this.#parents.push(ordinal);
    this.#queue.push(length);
    for (let at = 0; at < length; at += 1) this.#queue.push(state[at] as number);
  }

  #endLevel(): void {
    // The last level adds no state, so it makes no path longer.
    if (this.states > this.#levelEnd && !this.hasFailed) this.depth += 1;
    this.#levelEnd = this.states;
    this.peakBytes = Math.max(this.peakBytes, this.#visited.bytes + this.#parents.bytes + this.#queue.bytes);
  }
}
