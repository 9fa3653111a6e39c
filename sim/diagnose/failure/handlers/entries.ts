/**
 * An entry is a place in a node's state: a top-level field, and the segments of a path inside it. The entry
 * `accepted[k1].ballot` has the field `accepted`, the key `k1` and the name `ballot`.
 */
import { SortedMap } from "../../../protocol.ts";
import type { State } from "../../../runtime/snapshot.ts";
import { isRecord } from "../../../trace/value.ts";

export interface Segment {
  readonly name: string;
  /** True for a key that is data, such as `k1` or a node. False for the name of a record's field. */
  readonly isKey: boolean;
}

export interface Entry {
  readonly field: string;
  readonly segments: readonly Segment[];
}

/** Whether a value is a plain record. */
export const isTable = (value: unknown): value is State =>
  typeof value === "object" && value !== null && isRecord(value);

/** `accepted[k1].ballot`, or `accepted[…].ballot` with a placeholder for its keys. */
export const pathOf = ({ field, segments }: Entry, placeholder?: string): string =>
  field + segments.map(({ name, isKey }) => (isKey ? `[${placeholder ?? name}]` : `.${name}`)).join("");

/** The innermost name that is not a key: `ballot` for `accepted[k1].ballot`, and `accepted` for `accepted[k1]`. */
export const nameOf = ({ field, segments }: Entry): string => segments.findLast(({ isKey }) => !isKey)?.name ?? field;

/** Whether `inner` is `outer`, or lies inside it. */
export const contains = (outer: Entry, inner: Entry): boolean =>
  outer.field === inner.field && outer.segments.every(({ name }, depth) => name === inner.segments[depth]?.name);

/** The entry's value, or undefined if the state lacks it. */
export function entryAt(state: State, { field, segments }: Entry): unknown {
  let value: unknown = state[field];
  for (const segment of segments) value = childOf(value, segment);
  return value;
}

/**
 * A copy of the state in which the entry has that value, or is removed if the value is undefined. Nothing changes if
 * the entry's parent no longer exists.
 */
export function withEntry(state: State, { field, segments }: Entry, value: unknown): State {
  return { ...state, [field]: withValueAt(state[field], segments, value) };
}

function withValueAt(parent: unknown, [segment, ...rest]: readonly Segment[], value: unknown): unknown {
  if (segment === undefined) return value;
  const { name } = segment;
  const child = withValueAt(childOf(parent, segment), rest, value);

  if (parent instanceof SortedMap) {
    const key = keyIn(parent, name);
    return child === undefined ? parent.delete(key) : parent.set(key, child);
  }
  if (Array.isArray(parent)) return name in parent ? parent.with(Number(name), child) : parent;
  if (!isTable(parent)) return parent;

  const copy = { ...parent, [name]: child };
  if (child === undefined) delete copy[name];
  return copy;
}

function childOf(parent: unknown, { name }: Segment): unknown {
  if (parent instanceof SortedMap) {
    const key = keyIn(parent, name);
    return Number.isNaN(key) ? undefined : parent.get(key);
  }

  const hasChild = typeof parent === "object" && parent !== null && Object.hasOwn(parent, name);
  return hasChild ? (parent as State)[name] : undefined;
}

const keyIn = (map: SortedMap<any, unknown>, name: string) => (map.hasNumericKeys ? Number(name) : name);
