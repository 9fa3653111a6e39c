/**
 * Freezes the elements of a state's records and arrays after a handler returns. Invariants, the disk and copies of the
 * world would all miss a change in place, so a handler that makes one throws at that line.
 */
import { isLongArray } from "../data/array-version.ts";
import { Immutable } from "../data/immutable.ts";
import { largeRecords, notedIfLarge, versionOf } from "../data/noted-record.ts";
import { isRecord } from "../trace/value.ts";

/** The amortized number of elements that are scanned per handler call. */
const FEW = 4;
/** While scans find nothing to freeze, the interval between them doubles, up to this factor. */
const MOST_PATIENT = 32;

const NO_FIELDS: readonly string[] = [];

interface Scan {
  readonly elements: number;
  readonly frozen: number;
  readonly longArrays: readonly string[];
}

type Plain = { readonly [key: string]: unknown };

/** Freezes one node's state, from one boot on. */
export class StateFreezer {
  /** The number of handler calls until the next scan. It grows with the state, so the cost per call stays constant. */
  #rest = 0;
  #patience = 1;
  #largeRecords = largeRecords();
  /** The fields that were long arrays at the last scan. */
  #longArrays = NO_FIELDS;

  /** Called after each handler returns. */
  onHandled(state: { [field: string]: unknown }): void {
    if (this.#largeRecords !== largeRecords()) {
      this.#largeRecords = largeRecords();
      noteLarge(state);
    }
    for (const field of this.#longArrays) freezeAppended(state[field]);

    this.#rest -= 1;
    if (this.#rest > 0) return;
    const { elements, frozen, longArrays } = freezeElements(state);
    this.#longArrays = longArrays;
    this.#patience = frozen > 0 ? 1 : Math.min(MOST_PATIENT, 2 * this.#patience);
    this.#rest = Math.ceil(elements / FEW) * this.#patience;
  }

  copy(): StateFreezer {
    const copy = new StateFreezer();
    copy.#rest = this.#rest;
    copy.#patience = this.#patience;
    copy.#largeRecords = this.#largeRecords;
    copy.#longArrays = this.#longArrays;
    return copy;
  }
}

/** Freezes the elements of a state's records and arrays, but not the containers themselves. */
function freezeElements(state: { [field: string]: unknown }): Scan {
  let elements = 0;
  let frozen = 0;
  let longArrays = NO_FIELDS;
  for (const field in state) {
    const value = state[field];
    if (typeof value !== "object" || value === null || versionOf(value) instanceof Immutable) continue;
    if (isLongArray(value)) longArrays = [...longArrays, field];
    for (const key in value) {
      frozen += freezePlain((value as Plain)[key]);
      elements += 1;
    }
  }
  return { elements, frozen, longArrays };
}

/** A trace must write an element again with each change of its array until it is frozen, so this cannot wait for a scan. */
function freezeAppended(array: unknown): void {
  if (!Array.isArray(array)) return;
  let index = array.length - 1;
  while (index >= 0 && freezePlain(array[index]) > 0) index -= 1;
}

/** Replaces large records with ones that track their own changes. */
function noteLarge(state: { [field: string]: unknown }): void {
  for (const field in state) {
    const value = state[field];
    if (typeof value !== "object" || value === null || Array.isArray(value) || value instanceof Immutable) continue;
    const noted = notedIfLarge(value as { [key: string]: unknown });
    if (noted !== value) state[field] = noted;
  }
}

/**
 * Freezes plain data deeply, and returns how many objects it froze. Other data is rejected when it is sent, saved or
 * shown.
 */
function freezePlain(value: unknown): number {
  if (typeof value !== "object" || value === null || Object.isFrozen(value)) return 0;
  if (!Array.isArray(value) && !isRecord(value)) return 0;
  Object.freeze(value);
  let frozen = 1;
  for (const key in value) frozen += freezePlain((value as Plain)[key]);
  return frozen;
}
