/** Faults that wait for a missed `persist()`: `when: unpersisted`. */
import type { AnyProtocol } from "../../protocol.ts";
import type { Asked } from "../../runtime/context.ts";
import type { Input } from "../../runtime/host.ts";
import { handlerOf } from "../../runtime/runtime.ts";
import type { FaultConfig } from "../config.ts";

export const UNPERSISTED = "unpersisted";

/** A protocol that declares an event of that name keeps it. */
export const waitsForUnpersisted = ({ start }: FaultConfig, { events = {} }: AnyProtocol): boolean =>
  start.type === "when" && start.event === UNPERSISTED && !Object.hasOwn(events, UNPERSISTED);

export const hasDurableFields = (protocol: AnyProtocol): boolean =>
  [protocol, ...Object.values(protocol.parts ?? {})].some(({ durable = [] }) => durable.length > 0);

/** Many protocols leave a field unpersisted all the time on purpose. A limit leaves triggers for the rare cases. */
const MAX_OCCURRENCES = 3;

/** Notices a handler that changes a durable field and sends a message, but does not persist. */
export class UnpersistedChanges {
  /** By node: the fields that were unsaved after its last handler. */
  readonly #unsaved: Map<number, readonly string[]>;
  /** By handler and field. */
  readonly #counts: Map<string, number>;

  constructor(original?: UnpersistedChanges) {
    this.#unsaved = new Map(original && original.#unsaved);
    this.#counts = new Map(original && original.#counts);
  }

  /** Call it after every handler, with the node's unsaved fields. Returns whether the event occurs. */
  observe(node: number, unsaved: readonly string[], input: Input, effects: Asked): boolean {
    const before = this.#unsaved.get(node) ?? unsaved;
    this.#unsaved.set(node, unsaved);
    if (before === unsaved) return false;
    if (![effects].flat().some((effect) => effect?.type === "message" || effect?.type === "reply")) return false;
    const handler = handlerOf(input);
    const fields = unsaved.filter((field) => !before.includes(field) && this.#count(`${handler} ${field}`));
    return fields.length > 0;
  }

  #count(pair: string): boolean {
    const count = (this.#counts.get(pair) ?? 0) + 1;
    this.#counts.set(pair, count);
    return count <= MAX_OCCURRENCES;
  }
}
