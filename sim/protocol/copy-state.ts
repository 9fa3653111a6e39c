import { copyOfRecord } from "../data/copy.ts";
import { Immutable } from "../data/immutable.ts";
import { copyOfNoted } from "../data/noted-record.ts";

/** A copy of a protocol's state that shares nothing that may change: one level deep, by the rules for states. */
export function copyState<State extends object>(state: State): State {
  const copy = { ...state };
  for (const field in copy) {
    const value: unknown = copy[field];
    if (typeof value !== "object" || value === null || value instanceof Immutable) continue;
    copy[field] = (
      Array.isArray(value) ? value.slice() : (copyOfNoted(value) ?? copyOfRecord(value))
    ) as (typeof copy)[typeof field];
  }
  return copy;
}
