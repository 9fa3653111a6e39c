/** What instrumented source calls while it runs: it activates one mutation, and records which ones a run reaches. */
import type { AnyProtocol, Invariant } from "../../protocol.ts";

/** The global variable through which instrumented source finds the switchboard. */
export const SWITCHBOARD = "splitbrainMutation";

/**
 * How far a run gets with a mutation. It is `infected` if the mutation would have changed a value or dropped a
 * statement. In any other run the mutant behaves exactly like the original, so that run cannot catch it.
 */
export const reach = { none: 0, executed: 1, infected: 2 } as const;

/** A loop that a mutant repeats more often than this in one go counts as endless. */
const MAX_ITERATIONS = 100_000;

const NO_MUTATION = -1;

export class Switchboard {
  #active = NO_MUTATION;
  #reached = new Uint8Array();
  #isSuspended = false;

  /** Starts a run of the original, or of one mutant. */
  reset(mutations: number, active = NO_MUTATION): void {
    this.#reached = new Uint8Array(mutations);
    this.#active = active;
    this.#isSuspended = false;
  }

  /** One digit of {@link reach} for each mutation. */
  get reached(): string {
    return this.#reached.join("");
  }

  value<Value>(value: Value): Value {
    return value;
  }

  isActive(id: number): boolean {
    return this.#changes(id, true);
  }

  constant(id: number, constant: boolean, value: unknown): unknown {
    return this.#changes(id, value !== constant) ? constant : value;
  }

  compare(id: number, operator: "<" | "<=" | ">" | ">=", left: number, right: number): boolean {
    const isStrictlyTrue = operator[0] === "<" ? left < right : left > right;
    const isOnBoundary = left <= right && !(left < right);
    const original = isStrictlyTrue || (isOnBoundary && operator.length === 2);
    return this.#changes(id, isOnBoundary) ? !original : original;
  }

  iterate(iterations: number): void {
    if (iterations > MAX_ITERATIONS && this.#active !== NO_MUTATION) throw new Error("endless loop");
  }

  #changes(id: number, differs: boolean): boolean {
    if (this.#isSuspended) return false;
    if (differs) this.#reached[id] = reach.infected;
    else this.#reached[id] ||= reach.executed;
    return differs && id === this.#active;
  }

  /**
   * The protocol with checks that always run the original code. Otherwise a helper that handlers and invariants share
   * would be mutated for both, and hide its own bug.
   */
  withOriginalChecks(protocol: AnyProtocol): AnyProtocol {
    const checks = ["inspect", "replicated", "holds", "isTombstone", "validate", "promisesWith"] as const;
    const original = (invariant: Invariant): Invariant =>
      this.#suspendedIn(invariant, ["begin", "onChange", "onReply", "onEnd"]);
    const { invariants, swarm } = protocol;
    return {
      ...this.#suspendedIn(protocol, checks),
      ...(invariants && { invariants: invariants.map(original) }),
      ...(swarm && { swarm: this.#suspendedIn(swarm, ["plan", "tolerates"]) }),
    };
  }

  #suspendedIn<Owner extends object>(owner: Owner, methods: readonly (keyof Owner)[]): Owner {
    const copy = { ...owner };
    for (const name of methods) {
      const method = owner[name];
      if (typeof method !== "function") continue;
      copy[name] = ((...args: unknown[]): unknown => {
        const wasSuspended = this.#isSuspended;
        this.#isSuspended = true;
        try {
          return method.apply(owner, args);
        } finally {
          this.#isSuspended = wasSuspended;
        }
      }) as Owner[keyof Owner];
    }
    return copy;
  }
}
