/** Checks what a user's functions return. */
import { Log, SortedMap, type Value } from "../../../sim/protocol.ts";

function requirePlain(value: unknown, source: string): void {
  const isObject = typeof value === "object" && value !== null;
  const kind: string = isObject ? (Object.getPrototypeOf(value)?.constructor?.name ?? "Object") : typeof value;
  const isPlain = isObject ? kind === "Object" || kind === "Array" : !["function", "bigint", "symbol"].includes(kind);
  if (isPlain) return;

  const hint =
    source === "value" || source === "spec" || source === "encode"
      ? ""
      : ", or define the type with `create` and `encode`";
  throw new TypeError(`\`${source}\` gave a ${kind}, which is not plain data; use arrays and objects${hint}`);
}

/** Unlike the runtime's freezing, this names the function that returned the state. */
export function freezeState(state: unknown, source: string): void {
  if (typeof state === "number" || typeof state === "string" || state instanceof SortedMap || state instanceof Log) {
    return;
  }
  if (typeof state === "object" && Object.isFrozen(state)) return;
  requirePlain(state, source);
  if (typeof state === "object") for (const item of Object.values(Object.freeze(state!))) freezeState(item, source);
}

/** A copy that shares nothing with a document. As in JSON, undefined becomes null, or is left out of a record. */
export function plainCopy(value: unknown, source: string): Value {
  if (typeof value === "number" || typeof value === "string") return value;
  if (Array.isArray(value)) return Array.from(value, (item) => plainCopy(item, source));
  requirePlain(value, source);
  if (typeof value !== "object" || value === null) return (value ?? null) as Value;
  const entries = Object.entries(value).filter(([, item]) => item !== undefined);
  return Object.fromEntries(entries.map(([key, item]) => [key, plainCopy(item, source)]));
}
