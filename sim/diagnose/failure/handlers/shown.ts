/**
 * A field has one name: the one that an invariant reads. A handler sees the state itself, and an invariant sees what
 * the protocol's `inspect` returns. That may rename a field, as Raft's `currentTerm` becomes `term`, derive a field
 * from it, or hide it. A part's fields are read as `part/field`.
 */
import { equal, type AnyProtocol } from "../../../protocol.ts";
import { outside } from "../../../protocol/parts.ts";
import { shownBy, type State } from "../../../runtime/snapshot.ts";
import { codeOf, type Call } from "./calls.ts";
import { contains, withEntry, type Entry } from "./entries.ts";
import { writesBetween, type Write } from "./writes.ts";

/** What an invariant sees of a node's state. Undefined if `inspect` throws, as it may on a made-up state. */
export function shownState(protocol: AnyProtocol, call: Call, state: State): State | undefined {
  if (call.isClient) return state;
  try {
    return shownBy(codeOf(protocol, call), state);
  } catch {
    return undefined;
  }
}

/** The name under which `inspect` returns the field, if it does. An equal value may be chance, so another is tried. */
export function shownName(protocol: AnyProtocol, call: Call, field: string): string | undefined {
  const state = call.after;
  const shown = shownState(protocol, call, state) ?? {};
  if (field in shown) return field;

  const value = state[field];
  const candidates = Object.keys(shown).filter((name) => shown[name] === value);
  if (candidates.length === 0) return undefined;

  const otherValue = differentFrom(value);
  const shownWithOther = shownState(protocol, call, { ...state, [field]: otherValue });
  return candidates.find((name) => shownWithOther?.[name] === otherValue);
}

function differentFrom(value: unknown): unknown {
  if (typeof value === "number") return value === 1 ? 2 : 1;
  if (typeof value === "boolean") return !value;
  if (typeof value === "object" && value !== null) return new Proxy(value, {});
  return `not ${String(value)}`;
}

export const withPart = ({ part }: Call, field: string): string => (part === undefined ? field : outside(part, field));

/** The same entry or write, under the name that an invariant reads. A hidden field keeps its name. */
export function renamed<Named extends Entry>(protocol: AnyProtocol, call: Call, entry: Named): Named {
  return { ...entry, field: withPart(call, shownName(protocol, call, entry.field) ?? entry.field) };
}

/** What an invariant sees of a write: the changes that undoing it would take back. None if `inspect` hides it. */
export function shownWrites(protocol: AnyProtocol, call: Call, write: Write): Write[] {
  const before = shownState(protocol, call, call.before);
  const after = shownState(protocol, call, call.after);
  if (before === undefined || after === undefined || after === call.after) return [write];

  const keys = new Set(write.segments.filter(({ isKey }) => isKey).map(({ name }) => name));
  const changes = writesBetween(before, after, keys);
  const overlapping = (entry: Entry): Write[] =>
    changes.filter((change) => contains(change, entry) || contains(entry, change));
  if (write.field in after || write.field in before) return overlapping(write);

  const undone = shownState(protocol, call, withEntry(call.after, write, write.before)) ?? after;
  const derived = writesBetween(undone, after, keys).flatMap(overlapping);
  // A field that the handler changed itself is shown by its own write.
  return derived.filter(({ field }) => equal(call.before[field], call.after[field]));
}
