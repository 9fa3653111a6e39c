/**
 * Saves and restores what a handler can notice about the fields of its state besides their values.
 *
 * The explorer stores a state by value. That loses two facts: which fields are frozen, and which hold the same
 * object. After `state.b = state.a`, a push to `a` also changes `b`. `sharingOf` records that as `[["b", "a"]]`,
 * and a frozen field as `[["c"]]`. `restoredFields` recreates both.
 */
import { Immutable } from "../../data/immutable.ts";
import { copyState } from "../../protocol.ts";
import type { State } from "../../runtime/snapshot.ts";
import { ExploreError } from "../refusal.ts";

/** The fields that are frozen, as after a send, and those that hold the same object as an earlier field. */
export type Sharing = readonly (readonly [field: string, earlier?: string])[];

/** Throws an ExploreError if a field is not plain data, because its copies would share what handlers modify. */
export function sharingOf(fields: State, owner: string): Sharing {
  const first = new Map<unknown, string>();
  const sharing: Sharing[number][] = [];
  for (const [field, value] of Object.entries(fields)) {
    const kind = nonPlainKindIn(value, 0);
    if (kind !== undefined) {
      throw new ExploreError(
        `the state of ${owner} must be plain data, but \`${field}\` holds ${kind}`,
        "Use arrays, records, `Log` and `SortedMap`.",
      );
    }
    if (typeof value !== "object" || value === null || value instanceof Immutable) continue;
    const earlier = first.get(value);
    if (Object.isFrozen(value)) sharing.push([field]);
    else if (earlier === undefined) first.set(value, field);
    else sharing.push([field, earlier]);
  }
  return sharing;
}

/** `fields` is frozen. Returns a state that handlers can modify as they could the original. */
export function restoredFields(fields: State, sharing: Sharing): State {
  const copy = copyState(fields);
  for (const [field, earlier] of sharing) copy[field] = earlier === undefined ? fields[field] : copy[earlier];
  return copy;
}

/** Data that is nested deeper than this is taken to be cyclic. */
const MAX_DEPTH = 200;

/** Describes the first item that is not plain data, such as "a function" or "a Map". Undefined if there is none. */
function nonPlainKindIn(value: unknown, depth: number): string | undefined {
  if (typeof value === "function" || typeof value === "symbol") return `a ${typeof value}`;
  if (typeof value !== "object" || value === null || value instanceof Immutable) return undefined;
  if (depth === MAX_DEPTH) return "a cycle";
  const prototype: unknown = Object.getPrototypeOf(value);
  if (!Array.isArray(value) && prototype !== Object.prototype && prototype !== null) {
    return `a ${value.constructor?.name ?? "class instance"}`;
  }
  for (const item of Object.values(value)) {
    const kind = nonPlainKindIn(item, depth + 1);
    if (kind !== undefined) return kind;
  }
  return undefined;
}
