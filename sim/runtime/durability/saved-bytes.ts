import { firstDifference, isLongArray } from "../../data/array-version.ts";
import { Log } from "../../data/log.ts";
import { diffShown } from "../../trace/change.ts";
import { lengthSize, numberSize, sizeOf } from "../../trace/value.ts";
import type { Capture } from "./capture.ts";

/** The number of entries whose sizes are cached. It must be a power of two. */
const RECENT = 256;
/** The size of a change of one log, without its position and its entries. */
const FRAME_BYTES = sizeOf({ field: { type: "log", from: 0, entries: [] } }) - numberSize(0) - lengthSize(0);

/**
 * Measures the bytes that a `persist()` writes, as the size of the change between two captures. Usually one log has
 * grown, by entries that another node has just saved. That change is not built, and its entries' sizes are cached.
 */
export class SavedBytes {
  /** The cached entries and their sizes, by position in the log modulo {@link RECENT}. */
  readonly #entries: unknown[] = [];
  readonly #sizes: number[] = [];
  /** For each long array that was measured, the total size of its elements. */
  readonly #elementBytes = new WeakMap<readonly unknown[], number>();

  /** The bytes written to go from one capture, which is a snapshot of a node's durable fields, to the next. */
  between(before: Capture, after: Capture): number {
    return this.#ofOneLog(before, after) ?? this.#ofAnyChange(before, after);
  }

  /** A changed array counts whole, but of a long one only the elements after the common prefix are measured. */
  #ofAnyChange(before: Capture, after: Capture): number {
    let change = diffShown(before, after);
    let arrayBytes = 0;
    for (const field in change) {
      const now = after[field];
      if (!isLongArray(now)) continue;
      // Count the elements separately, and leave an empty array in their place.
      arrayBytes += this.#ofElements(before[field], now) + lengthSize(now.length) - lengthSize(0);
      change = { ...change, [field]: { type: "set", value: [] } };
    }
    return arrayBytes + sizeOf(change ?? null);
  }

  /** The total size of the elements of `now`. If `old` was measured, its total is corrected by what differs. */
  #ofElements(old: unknown, now: readonly unknown[]): number {
    const measured: readonly unknown[] = Array.isArray(old) && this.#elementBytes.has(old) ? old : [];
    const common = firstDifference(measured, now, 0, Math.min(measured.length, now.length));

    let bytes = this.#elementBytes.get(measured) ?? 0;
    for (let index = common; index < measured.length; index += 1) bytes -= sizeOf(measured[index]);
    for (let index = common; index < now.length; index += 1) bytes += sizeOf(now[index]);
    this.#elementBytes.set(now, bytes);
    return bytes;
  }

  /** The size of the change if only one log has grown. Otherwise undefined. */
  #ofOneLog(before: Capture, after: Capture): number | undefined {
    let bytes: number | undefined;
    // The fields that `after` has, less those that `before` has. It must come to 0.
    let fieldsAdded = 0;
    // With `for…in`, Node.js 26 assumes that both captures have one shape, and recompiles each time that they differ.
    for (const field of Object.keys(after)) {
      const now = after[field];
      const old = before[field];
      if (now !== undefined) fieldsAdded += 1;
      if (old === now) continue;

      const isSecondChange = bytes !== undefined;
      if (isSecondChange || !(old instanceof Log && now instanceof Log)) return undefined;
      if (now.length <= old.length || old.base !== now.base) return undefined;
      // The change of a compacted log also has its `base`.
      bytes = this.#ofEntries(now, old.commonPrefix(now)) + (now.base > 0 ? 1 + numberSize(now.base) : 0);
    }

    for (const field in before) if (before[field] !== undefined) fieldsAdded -= 1;
    return fieldsAdded === 0 ? bytes : undefined;
  }

  #ofEntries(log: Log<unknown>, from: number): number {
    let bytes = FRAME_BYTES + numberSize(from) + lengthSize(log.length - from);
    for (let position = from; position < log.length; position += 1) {
      const entry = log.at(position);
      const slot = position & (RECENT - 1);
      // Only objects are known by their identity: 0 and -0 are equal, and differ in size.
      if (typeof entry !== "object" || this.#entries[slot] !== entry) {
        this.#sizes[slot] = sizeOf(entry);
        this.#entries[slot] = entry;
      }
      bytes += this.#sizes[slot] as number;
    }
    return bytes;
  }
}
