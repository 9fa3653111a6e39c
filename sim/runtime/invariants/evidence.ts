/** What a user's invariant examined. One that is never called, or reads a misspelt field, holds without testing anything. */
import type { Invariant, View } from "../../protocol.ts";
import { reportingReads } from "../../protocol/define-invariant.ts";

export interface InvariantEvidence {
  readonly name: string;
  readonly evaluations: number;
  /** The fields of nodes' states that it read. */
  readonly fields: readonly string[];
  /** Those that were absent every time that it read them. */
  readonly missingFields: readonly string[];
}

/** The invariants that scenarios have added to a protocol's. Only these pay for collecting evidence. */
export const addedInvariants = new WeakSet<Invariant>();

export class Evidence<Shown extends object> {
  readonly #view: View<Shown>;
  #evaluations = 0;
  #wasPresent = new Map<string, boolean>();

  constructor(view: View<Shown>) {
    this.#view = reportingReads(view, (_, field, isPresent) => {
      if (this.#wasPresent.get(field) !== true) this.#wasPresent.set(field, isPresent);
    });
  }

  /** Counts an evaluation, and returns the view for it. */
  begin(): View<Shown> {
    this.#evaluations += 1;
    return this.#view;
  }

  continueFrom(original: Evidence<Shown>): void {
    this.#evaluations = original.#evaluations;
    this.#wasPresent = new Map(original.#wasPresent);
  }

  of(name: string): InvariantEvidence {
    const fields = [...this.#wasPresent.keys()];
    const missingFields = fields.filter((field) => this.#wasPresent.get(field) === false);
    return { name, evaluations: this.#evaluations, fields, missingFields };
  }
}
