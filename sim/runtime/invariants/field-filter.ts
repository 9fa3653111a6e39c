/**
 * Skips the invariants that a change of a node's state cannot concern. An invariant may name the `fields` that it
 * reads: one with `fields: ["log"]` need not run when only `term` has changed. A node *shows* the fields that its
 * `inspect` returns. A set of invariants is a bit mask, by their positions in the list, in which -1 means all.
 */
import type { Invariant } from "../../protocol.ts";
import { outside, partChecked } from "../../protocol/parts.ts";
import { sameArray } from "../../trace/change.ts";
import type { ShownTracker } from "../../trace/tracker.ts";

/** An invariant's bit in a mask. From the 33rd on they share the bits of earlier ones, and so just run more often. */
export const bitOf = (invariant: number): number => 1 << invariant;

interface NodeMasks {
  readonly fields: readonly string[];
  /** For each of `fields`: the mask of the invariants that name it. */
  readonly bits: readonly number[];
  /** A bit mask of all invariants except those of parts that the node does not run. */
  readonly applicable: number;
}

/** Which invariants a change concerns, by the `fields` that they name. */
export class FieldFilter {
  readonly #invariants: readonly Invariant[];
  /** The fields that any node has shown so far. */
  readonly #known = new Set<string>();
  /** The invariants that always run: they name no fields, or one that no node has shown, which may be a misspelling. */
  #always = -1;
  /** All invariants except those whose `onceShown` field has not appeared yet. */
  #active = -1;
  readonly #byNode: (NodeMasks | undefined)[];

  constructor(invariants: readonly Invariant[], nodes: number) {
    this.#invariants = invariants;
    this.#byNode = Array.from({ length: nodes });
  }

  /** A bit mask of the invariants that the node's last change concerns. */
  of(node: number, tracker: ShownTracker): number {
    const { fields } = tracker;
    let last = this.#byNode[node];
    if (last?.fields !== fields) {
      last = this.#masksOf(fields);
      this.#byNode[node] = last;
    }
    return (this.#always | tracker.changedOf(last.bits)) & this.#active & last.applicable;
  }

  /** False if no node has run the invariant's part, or shown its `onceShown`. `shown` are the nodes' current fields. */
  hasReached(invariant: Invariant, shown: readonly string[]): boolean {
    const { onceShown } = invariant;
    if (onceShown !== undefined) return this.#known.has(onceShown) || shown.includes(onceShown);
    const part = partChecked(invariant);
    return part === undefined || [...this.#known, ...shown].some((field) => field.startsWith(outside(part, "")));
  }

  /** Copies the known fields, for a copy of the world. */
  continueFrom(original: FieldFilter): void {
    for (const field of original.#known) this.#known.add(field);
  }

  /** Nodes mostly show the same fields as each other, and as before a restart or a walk's step back. */
  #masksOf(fields: readonly string[]): NodeMasks {
    const known = this.#byNode.find((masks) => masks !== undefined && sameArray(masks.fields, fields));
    if (known !== undefined) return { fields, bits: known.bits, applicable: known.applicable };
    return { fields, bits: this.#learn(fields), applicable: this.#applicableTo(fields) };
  }

  /**
   * Records a node's fields, and updates the masks. Returns, for each field, the mask of the invariants that name it.
   */
  #learn(shown: readonly string[]): number[] {
    for (const field of shown) this.#known.add(field);
    this.#always = this.#where(({ fields }) => !fields?.length || fields.some((field) => !this.#known.has(field)));
    this.#active = this.#where(({ onceShown }) => onceShown === undefined || this.#known.has(onceShown));
    return shown.map((field) => this.#where(({ fields }) => fields?.includes(field) === true));
  }

  #applicableTo(shown: readonly string[]): number {
    return this.#where((invariant) => {
      const part = partChecked(invariant);
      return part === undefined || shown.some((field) => field.startsWith(outside(part, "")));
    });
  }

  #where(fits: (invariant: Invariant) => boolean): number {
    return this.#invariants.reduce((bits, invariant, index) => (fits(invariant) ? bits | bitOf(index) : bits), 0);
  }
}
