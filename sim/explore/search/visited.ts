/** The fingerprints of the visited states, in an open-addressing table with 8 bytes per slot. */

const MAX_LOAD = 0.7;

export class VisitedSet {
  #size = 0;
  /** Each slot is two 32-bit words. Two zeros mark an empty slot. */
  #slots = new Int32Array(2048);

  get bytes(): number {
    return this.#slots.byteLength;
  }

  /** The bytes that the table will allocate if `states` more states are added. */
  growthBytes(states: number): number {
    return this.#size + states > (MAX_LOAD * this.#slots.length) / 2 ? 2 * this.bytes : 0;
  }

  has(high: number, low: number): boolean {
    // Two zeros mark an empty slot, so that fingerprint is stored as (0, 1), here and in `add`.
    const at = slotOf(this.#slots, high, high === 0 && low === 0 ? 1 : low);
    return this.#slots[at] !== 0 || this.#slots[at + 1] !== 0;
  }

  /** Adds a fingerprint. Returns false if it was already present. */
  add(high: number, low: number): boolean {
    if (!insert(this.#slots, high, high === 0 && low === 0 ? 1 : low)) return false;
    this.#size += 1;
    if (this.growthBytes(0) > 0) this.#grow();
    return true;
  }

  #grow(): void {
    const old = this.#slots;
    this.#slots = new Int32Array(2 * old.length);
    for (let at = 0; at < old.length; at += 2) {
      if (old[at] !== 0 || old[at + 1] !== 0) insert(this.#slots, old[at] as number, old[at + 1] as number);
    }
  }
}

/** The slot that has the fingerprint, or else the empty one where it belongs. */
function slotOf(slots: Int32Array, high: number, low: number): number {
  const mask = slots.length - 1;
  for (let at = (low << 1) & mask; ; at = (at + 2) & mask) {
    if (slots[at] === high && slots[at + 1] === low) return at;
    if (slots[at] === 0 && slots[at + 1] === 0) return at;
  }
}

function insert(slots: Int32Array, high: number, low: number): boolean {
  const at = slotOf(slots, high, low);
  if (slots[at] !== 0 || slots[at + 1] !== 0) return false;
  slots[at] = high;
  slots[at + 1] = low;
  return true;
}
