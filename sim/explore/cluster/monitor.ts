/**
 * Evaluates the invariants for the exhaustive search, and caches the results.
 *
 * An invariant's *memory* is what it keeps between steps, such as the leader of each term. Memories are part of the
 * explored state, so each distinct one is interned and has an id. A *combination* is an id for all of them
 * together: it stands for a list with one memory id per invariant.
 *
 * A process is a node or a client program, and `endpoint` is its index. What it *shows* is the view of its state
 * that invariants get, and its `incarnation` counts its boots. The search calls `observedOf` once for each distinct
 * step of a process, and `after` each time it takes that step.
 *
 * Caching is sound only if an invariant depends on nothing but its memory and what processes show. So each new
 * evaluation is repeated under other conditions, to detect a dependence on the identity of objects (`a === b`), on
 * a node being down, or on outside data. The first two are noted in `doubts`, which can make the verdict unknown,
 * and the last is an error. The audit later repeats evaluations with another copy of the protocol.
 */
import type { Invariant } from "../../protocol.ts";
import { copyMemory } from "../../runtime/invariants/memory.ts";
import type { State } from "../../runtime/snapshot.ts";
import { declared } from "../refusal.ts";
import type { Setup } from "../setup.ts";
import { aliasesOf } from "../values/aliases.ts";
import { Tuples } from "../values/tuples.ts";
import { outsideState } from "./audit.ts";
import { evaluate, type Conditions, type Observation } from "./evaluation.ts";
import type { Tables } from "./processes.ts";

/** What invariants see of one step. Steps that look the same share it, and with it the memoised results. */
export interface Observed {
  readonly endpoint: number;
  readonly incarnation: number;
  readonly observations: readonly Observation[];
  /** The cache for this step: from the combination before it to the combination after it. */
  readonly results: Map<number, number>;
  /** The same for one invariant, by memory id. If it reads other processes, a string key adds what those show. */
  readonly byMemory: Map<number | string, number>;
}

/** What an invariant may look up about another process. */
export type Lookup = (endpoint: number) => {
  readonly shown: State | undefined;
  readonly state: { readonly incarnation: number };
};

/** One state of one invariant's memory. */
interface Memory {
  readonly id: number;
  readonly invariant: number;
  /** Never modified: an evaluation gets a copy. */
  readonly value: unknown;
  /** Its row in `Fingerprints.table`. */
  readonly hashes: number;
}

/** In place of a combination or a memory's id: an invariant was violated. */
export const VIOLATED = -1;
/** In `byMemory`, in place of a result: the invariant reads other processes, so look it up under the string key. */
const READS_OTHERS = -2;

const nameOf = ({ name }: Invariant): string => `the memory of “${name}”`;

export class Monitor {
  readonly memories: Memory[] = [];
  /** The combination before the first step. */
  readonly initial: number;
  /** By combination of memories: the row with the sum of their hashes. */
  readonly hashes: number[] = [];
  /** How many evaluations were run rather than looked up. */
  computed = 0;
  readonly #setup: Setup;
  readonly #tables: Omit<Tables, "messages" | "monitor">;
  readonly #combinations = new Tuples();
  readonly #byKey = new Map<number, Memory>();
  readonly #observed = new Map<number, Observed>();
  /** Whether the last `#evaluate` looked at other processes. */
  #readsOthers = false;

  constructor(setup: Setup, tables: Omit<Tables, "messages" | "monitor">) {
    this.#setup = setup;
    this.#tables = tables;
    const { founders } = setup.topology;
    const initialMemories = setup.invariants.map((invariant, index) =>
      declared(nameOf(invariant), () => {
        const memory = invariant.begin?.(founders);
        // What two calls of `begin` share is a constant of the module.
        tables.constants.learn(memory, invariant.begin?.(founders));
        return this.#memoryOf(index, memory);
      }),
    );
    this.initial = this.#combine(initialMemories.map(({ id }) => id));
  }

  /** Interns what a step showed. Undefined if there is nothing for an invariant to check. */
  observedOf(endpoint: number, incarnation: number, observations: readonly Observation[]): Observed | undefined {
    if (observations.length === 0) return undefined;
    const value = this.#tables.interner.idOf([endpoint, incarnation, observations]);
    let observed = this.#observed.get(value);
    if (observed === undefined) {
      const interned = this.#tables.interner.intern(observations);
      observed = { endpoint, incarnation, observations: interned, results: new Map(), byMemory: new Map() };
      this.#observed.set(value, observed);
    }
    return observed;
  }

  /** The combination of memories after a step, or VIOLATED. */
  after(combination: number, observed: Observed, lookup: Lookup): number {
    const known = observed.results.get(combination);
    if (known !== undefined) return known;

    const memories = this.#combinations.get(combination);
    let othersKey: string | undefined;
    for (let index = 0; index < memories.length; index += 1) {
      const before = memories[index] as number;
      let after = observed.byMemory.get(before);
      if (after === undefined) {
        const result = this.#evaluate(before, observed, lookup);
        after = this.#readsOthers ? READS_OTHERS : result;
        observed.byMemory.set(before, after);
      }
      if (after === READS_OTHERS) {
        othersKey ??= this.#describeOthers(observed, lookup);
        const key = `${before} ${othersKey}`;
        after = observed.byMemory.get(key);
        if (after === undefined) {
          after = this.#evaluate(before, observed, lookup);
          observed.byMemory.set(key, after);
        }
      }
      if (after === VIOLATED) return VIOLATED;
      memories[index] = after;
    }

    const result = this.#combine(memories);
    // A result that depends on other processes is not valid for every state with this combination.
    if (othersKey === undefined) observed.results.set(combination, result);
    return result;
  }

  /** A memoisation key for what the other processes show. */
  #describeOthers({ endpoint }: Observed, lookup: Lookup): string {
    let text = "";
    for (let other = 0; other < this.#setup.processes; other += 1) {
      if (other !== endpoint) {
        text += `${this.#tables.interner.idOf(lookup(other).shown)}.${lookup(other).state.incarnation} `;
      }
    }
    return text;
  }

  /** Runs one invariant on one step. Returns the id of its next memory, or VIOLATED. */
  #evaluate(id: number, observed: Observed, lookup: Lookup): number {
    const { invariant: index, value } = this.memories[id] as Memory;
    const invariant = this.#setup.invariants[index] as Invariant;
    const processes = Array.from({ length: this.#setup.processes }, (_, endpoint) => lookup(endpoint));
    const call = { index, memory: value, observed, processes };
    const idOfMemory = (memory: unknown): number => declared(nameOf(invariant), () => this.#memoryOf(index, memory).id);

    const resultUnder = (conditions: Conditions, setup = this.#setup): number => {
      const repeated = evaluate(setup, call, conditions);
      if (repeated.isViolated) return VIOLATED;
      const result = idOfMemory(repeated.memory);
      if (conditions.separates === true) this.#tables.constants.learn(first.memory, repeated.memory);
      return result;
    };

    const first = evaluate(this.#setup, call, {});
    this.#readsOthers = first.readsOthers;
    this.computed += 1;
    if (first.isViolated) return VIOLATED;
    const result = idOfMemory(first.memory);

    const subject = `the invariant “${invariant.name}”`;
    this.#tables.audit.add(subject, (setup) => (resultUnder({}, setup) === result ? undefined : subject));
    const alternative = this.#alternativeResult(subject, result, resultUnder);

    // In the search, a crashed node restarts at once. Would the result differ if the nodes it asked about were down?
    const { askedIsUp } = first;
    // `askedIsUp` lists the nodes for which the invariant called `isUp`. They are tried one at a time, and then
    // together.
    if (askedIsUp.some((node) => resultUnder({ down: [node] }) !== result)) this.#tables.doubts.downtime ??= subject;
    if (askedIsUp.length > 1 && resultUnder({ down: askedIsUp }) !== result) this.#tables.doubts.downtime ??= subject;

    // If object identity changes the result, a speculating search follows the alternative, which the simulator may
    // have.
    return this.#tables.speculates ? alternative : result;
  }

  /**
   * Detects a dependence on object identity. Interning makes equal values one object, which they need not be in the
   * simulator. So the evaluation is repeated with equal values as separate objects, and then with the protocol
   * module's own constants in place of equal values. Returns the first result that differs, or else `result`.
   */
  #alternativeResult(subject: string, result: number, resultUnder: (conditions: Conditions) => number): number {
    const { constants, doubts } = this.#tables;
    let alternative = resultUnder({ separates: true });
    if (alternative === result && !constants.isEmpty) alternative = resultUnder({ constants });
    if (alternative === result) return result;

    // If a plain repetition differs too, the cause is data outside the memory, and not identity.
    if (resultUnder({}) !== result) throw outsideState(this.#setup, subject);
    doubts.identity ??= subject;
    return alternative;
  }

  /** Interns a memory. The first one with a given `memoryKey` represents all later ones. */
  #memoryOf(invariant: number, memory: unknown): Memory {
    const { interner, fingerprints } = this.#tables;
    const { memoryKey } = this.#setup.invariants[invariant] as Invariant;
    const keyValue = interner.idOf(
      memoryKey === undefined ? [invariant, memory, aliasesOf(memory)] : [invariant, memoryKey(memory)],
    );
    const key = fingerprints.memoryKey(keyValue, memoryKey !== undefined);

    let known = this.#byKey.get(key);
    if (known === undefined) {
      interner.idOf(memory); // Throws unless it is plain data.
      const value = copyMemory(memory, (leaf) => interner.intern(leaf));
      const hashes = fingerprints.ofMemory(keyValue, memoryKey !== undefined);
      known = { id: this.memories.length, invariant, value, hashes };
      this.memories.push(known);
      this.#byKey.set(key, known);
    }
    return known;
  }

  #combine(memories: readonly number[]): number {
    const combination = this.#combinations.idOf(memories);
    this.hashes[combination] ??= this.#tables.fingerprints.sumOf(
      memories.map((id) => (this.memories[id] as Memory).hashes),
    );
    return combination;
  }
}
