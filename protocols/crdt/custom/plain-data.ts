/**
 * Checks that the functions of a user's CRDT return plain data: arrays, plain objects and JSON's scalars. In each
 * function here, `source` names the user's function that returned the value, for the error message.
 */
import { Log, SortedMap, type Value } from "../../../sim/protocol.ts";

/** Throws unless the value itself is plain. Its contents are not checked. */
function requirePlain(value: unknown, source: string): void {
  let kind: string = typeof value;
  if (typeof value === "object" && value !== null) {
    kind = Object.getPrototypeOf(value)?.constructor?.name ?? "Object";
    if (kind === "Object" || kind === "Array") return;
  } else if (!["function", "bigint", "symbol"].includes(kind)) {
    return;
  }

  // With `create` and `encode`, a type's state may be any object. These three functions must still return plain data.
  const mustAlwaysBePlain = source === "value" || source === "spec" || source === "encode";
  const hint = mustAlwaysBePlain ? "" : ", or define the type with `create` and `encode`";
  throw new TypeError(`\`${source}\` gave a ${kind}, which is not plain data; use arrays and objects${hint}`);
}

/** Freezes a state deeply. Unlike the runtime's freezing, its error names the function that returned the state. */
export function freezeState(state: unknown, source: string): void {
  if (typeof state === "number" || typeof state === "string") return;
  if (state instanceof SortedMap || state instanceof Log) return;
  // Assume that a frozen object was checked before, so the unchanged parts of a state are not visited again.
  if (typeof state === "object" && Object.isFrozen(state)) return;

  requirePlain(state, source);
  if (typeof state !== "object") return;

  Object.freeze(state);
  for (const item of Object.values(state!)) freezeState(item, source);
}

/** A deep copy, checked to be plain. As in JSON, undefined becomes null, or is left out of a record. */
export function plainCopy(value: unknown, source: string): Value {
  if (typeof value === "number" || typeof value === "string") return value;
  if (Array.isArray(value)) return Array.from(value, (item) => plainCopy(item, source));

  requirePlain(value, source);
  if (typeof value !== "object" || value === null) return (value ?? null) as Value;

  const entries = Object.entries(value).filter(([, item]) => item !== undefined);
  return Object.fromEntries(entries.map(([key, item]) => [key, plainCopy(item, source)]));
}
