import { firstDifference } from "../../data/array-version.ts";
import { copyOfRecord } from "../../data/copy.ts";
import { freeze } from "../../data/freeze.ts";
import { Immutable } from "../../data/immutable.ts";
import { Log } from "../../data/log.ts";
import { RecordVersion, revived, versionOf, walked } from "../../data/noted-record.ts";
import { copyState } from "../../protocol.ts";

/** The durable fields of a protocol's state, as one `persist()` captured them. Never changed afterwards. */
export type Capture = { readonly [field: string]: unknown };

/**
 * A copy of the durable fields as they are now, or undefined where they are as they were saved last. `isStrict`: what stands
 * in their records and arrays is frozen. Changed in place it would change on the disk too, and be durable without a sync.
 */
export function captureOf(fields: readonly string[], state: Capture, last: Capture | undefined, isStrict: boolean): Capture | undefined {
  if (fields.length === 0) return undefined;
  if (last !== undefined && isAsSaved(fields, state, last)) return undefined;
  const part: { [field: string]: unknown } = {};
  for (const field of fields) {
    const value = versionOf(state[field]);
    const isFixed = typeof value !== "object" || value === null || value instanceof Immutable;
    if (isStrict && !isFixed) freezeWithin(value, last?.[field]);
    part[field] = isFixed ? value : copyOf(value);
  }
  return part;
}

function isAsSaved(fields: readonly string[], state: Capture, last: Capture): boolean {
  for (let nth = fields.length - 1; nth >= 0; nth -= 1) {
    const now = state[fields[nth] as string];
    const saved = last[fields[nth] as string];
    if (now !== saved && (now instanceof Log || !isSame(saved, versionOf(now)))) return false;
  }
  return true;
}

const NONE: readonly string[] = [];

/** The durable fields that differ from what was saved last. */
export function unsavedFields(fields: readonly string[], state: Capture, last: Capture): readonly string[] {
  return isAsSaved(fields, state, last) ? NONE : fields.filter((field) => !isSame(last[field], versionOf(state[field])));
}

function copyOf(value: object): unknown {
  return Array.isArray(value) ? value.slice() : copyOfRecord(value);
}

/** The fields as a state may have them that begins with what was saved. */
export function restored(capture: Capture): Capture {
  const state = copyState(capture) as { [field: string]: unknown };
  for (const field in state) {
    const value = state[field];
    if (value instanceof RecordVersion) state[field] = revived(value);
  }
  return state;
}

/** A durable field that a fresh state does not have is a misspelt one: what was meant would be lost in a crash, without a word. */
export function mustHold(state: object, durable: readonly string[]): void {
  const missing = durable.find((field) => !(field in state));
  if (missing !== undefined) throw new Error(`durable names ${missing}, but the state that boot() returns has no such field; its fields are ${Object.keys(state).join(", ")}`);
}

/** Freezes what a record or an array holds; what was saved in its place before is frozen already. */
function freezeWithin(now: object, saved: unknown): void {
  if (Array.isArray(now)) return freezeElements(now, Array.isArray(saved) ? saved : []);
  let count = 0;
  for (const key in now) {
    const item = (now as Capture)[key];
    if (typeof item === "object" && item !== (saved as Capture | undefined)?.[key]) freeze(item, key);
    count += 1;
  }
  walked(now, count);
}

/** By index, because `for…in` makes a string of each. */
function freezeElements(now: readonly unknown[], saved: readonly unknown[]): void {
  const common = firstDifference(saved, now, 0, Math.min(saved.length, now.length));
  for (let index = common; index < now.length; index += 1) {
    const item = now[index];
    if (typeof item === "object" && item !== saved[index]) freeze(item, String(index));
  }
}

function hasSameElements(saved: readonly unknown[], now: readonly unknown[]): boolean {
  return saved.length === now.length && firstDifference(saved, now, 0, now.length) === now.length;
}

/** Whether a durable field is as it was saved: equal scalars and logs, and records and arrays with the same contents. */
function isSame(saved: unknown, now: unknown): boolean {
  if (Object.is(saved, now)) return true;
  if (saved instanceof RecordVersion && now instanceof RecordVersion) return now.changes(saved).every(({ before, after }) => Object.is(before, after));
  if (saved instanceof RecordVersion) return isSame(saved.toJSON(), now);
  if (now instanceof RecordVersion) return isSame(saved, now.toJSON());
  if (typeof saved !== "object" || typeof now !== "object" || saved === null || now === null) return false;
  if (saved instanceof Immutable || now instanceof Immutable || Array.isArray(saved) !== Array.isArray(now)) return false;
  if (Array.isArray(saved) && Array.isArray(now)) return hasSameElements(saved, now);
  const before = saved as Capture;
  const after = now as Capture;
  let count = 0;
  for (const key in after) {
    if (!Object.is(before[key], after[key]) || !Object.hasOwn(before, key)) return false;
    count += 1;
  }
  return count === Object.keys(before).length;
}
