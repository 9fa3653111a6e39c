/** Faults that wait for a missed `persist()`: `when: unpersisted`. */
import type { Asked } from "../../runtime/context.ts";
import type { Input } from "../../runtime/host.ts";
import { handlerOf } from "../../runtime/runtime.ts";

export const UNPERSISTED = "unpersisted";

/**
 * Notices a handler that changes a durable field and sends a message, but does not persist. Many protocols do that all
 * the time on purpose, so each pair of a handler and a field counts once in a run. That leaves triggers for the rare ones.
 */
export class UnpersistedChanges {
  /** By node: the fields that were unsaved after its last handler. */
  readonly #unsaved: Map<number, readonly string[]>;
  readonly #seen: Set<string>;

  constructor(original?: UnpersistedChanges) {
    this.#unsaved = new Map(original && original.#unsaved);
    this.#seen = new Set(original && original.#seen);
  }

  /** Call it after every handler. */
  isNew(node: number, unsaved: readonly string[], input: Input, effects: Asked): boolean {
    const before = this.#unsaved.get(node);
    if (before === unsaved) return false;
    this.#unsaved.set(node, unsaved);
    if (![effects].flat().some((effect) => effect?.type === "message" || effect?.type === "reply")) return false;
    const known = this.#seen.size;
    for (const field of unsaved) if (before?.includes(field) === false) this.#seen.add(`${handlerOf(input)} ${field}`);
    return this.#seen.size > known;
  }
}
