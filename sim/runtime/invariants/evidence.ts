/** What a user's invariant examined. One that is never called, or reads a misspelt field, holds without testing anything. */
import type { Invariant, View } from "../../protocol.ts";
import { reportingReads } from "../../protocol/define-invariant.ts";

export interface InvariantEvidence {
  readonly name: string;
  readonly evaluations: number;
  /** The fields of nodes' states that it read. */
  readonly fields: readonly string[];
  /** Those that no node ever had. */
  readonly missingFields: readonly string[];
}

/** The invariants that scenarios have added to a protocol's. Only these pay for collecting evidence. */
export const addedInvariants = new WeakSet<Invariant>();

export class Evidence {
  #evaluations = 0;
  #read = new Set<string>();
  #present = new Set<string>();
  #last: { readonly view: View<any>; readonly reporting: View<any> } | undefined;

  /** Counts an evaluation, and returns the view for it. */
  begin<Shown>(view: View<Shown>): View<Shown> {
    this.#evaluations += 1;
    if (this.#last?.view !== view) this.#last = { view, reporting: reportingReads<any>(view, this.#onRead) };
    return this.#last.reporting;
  }

  readonly #onRead = (_: string, field: string, isPresent: boolean): void => {
    this.#read.add(field);
    if (isPresent) this.#present.add(field);
  };

  /** "Only a leader has `matchIndex`" reads that field only where it is absent, so every state counts. */
  observe(state: object | undefined): void {
    for (const field in state) this.#present.add(field);
  }

  continueFrom(original: Evidence): void {
    this.#evaluations = original.#evaluations;
    this.#read = new Set(original.#read);
    this.#present = new Set(original.#present);
  }

  of(name: string): InvariantEvidence {
    const fields = [...this.#read];
    const missingFields = fields.filter((field) => !this.#present.has(field));
    return { name, evaluations: this.#evaluations, fields, missingFields };
  }
}

export const evidenceFor = (invariant: Invariant): Evidence | undefined =>
  addedInvariants.has(invariant) ? new Evidence() : undefined;

/** Why it means nothing that the invariant held, as clauses. */
export function invariantGaps({ name, evaluations, missingFields }: Omit<InvariantEvidence, "fields">): string[] {
  if (evaluations === 0) return [`the invariant “${name}” was never evaluated, so it tested nothing`];
  return missingFields.map((field) => `the invariant “${name}” reads \`${field}\`, which was always undefined`);
}
