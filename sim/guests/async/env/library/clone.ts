/** `structuredClone`. */
import { setField } from "../../../../data/copy.ts";
import { DOMException } from "./event-target.ts";

const errorKinds = [EvalError, RangeError, ReferenceError, SyntaxError, TypeError, URIError];
const uncloneable = /^\[object (Promise|WeakMap|WeakSet|Symbol)\]$/;

export const structuredClone = (value: unknown): unknown => clone(value, new Map());

function emptyContainerLike(value: object): object {
  if (Array.isArray(value)) return new Array(value.length);
  if (value instanceof Map) return new Map();
  return value instanceof Set ? new Set() : {};
}

function clone(value: any, seen: Map<object, unknown>): any {
  if (typeof value === "function" || typeof value === "symbol") throw cloneError(value);
  if (typeof value !== "object" || value === null) return value;
  if (seen.has(value)) return seen.get(value);

  const leaf = cloneLeaf(value, seen);
  const copy: any = leaf ?? emptyContainerLike(value);
  seen.set(value, copy);
  if (leaf !== undefined) return leaf;

  if (copy instanceof Map) for (const [key, item] of value) copy.set(clone(key, seen), clone(item, seen));
  else if (copy instanceof Set) for (const item of value) copy.add(clone(item, seen));
  else for (const key of Object.keys(value)) setField(copy, key, clone(value[key], seen));
  return copy;
}

/** Undefined for a container. */
function cloneLeaf(value: any, seen: Map<object, unknown>): object | undefined {
  if (value instanceof Date) return new Date(value.getTime());
  if (value instanceof RegExp) return new RegExp(value);
  if (value instanceof ArrayBuffer) return value.slice(0);
  if (value instanceof DataView) return new DataView(clone(value.buffer, seen), value.byteOffset, value.byteLength);
  if (ArrayBuffer.isView(value)) {
    const view = value as Uint8Array;
    return new (Reflect.get(globalThis, view[Symbol.toStringTag]))(
      clone(view.buffer, seen),
      view.byteOffset,
      view.length,
    );
  }
  if (value instanceof Error) {
    const Kind = errorKinds.find(({ name }) => name === value.name) ?? Error;
    return Object.defineProperty(new Kind(value.message), "stack", { value: value.stack });
  }
  if ([Number, String, Boolean, BigInt].some((Kind) => value instanceof Kind)) return Object(value.valueOf());
  if (uncloneable.test(Object.prototype.toString.call(value))) throw cloneError("#<Object>");
  return undefined;
}

const cloneError = (value: unknown): Error =>
  new DOMException(`${String(value)} could not be cloned.`, "DataCloneError");
