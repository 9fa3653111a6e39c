/**
 * Who saw which write. Where values leave it open it is chosen: of what will do, what obliges least, so that it is seldom wrong. By then
 * it is known what obliges the reader.
 */
import { getOrAdd } from "../../data/maps.ts";
import { maxOf } from "../../data/sum.ts";
import { FIRST, type Sights } from "../order/sights.ts";
import type { Duty } from "./duties.ts";
import { bisect } from "../../data/bisect.ts";

/** Somebody who saw a write. */
export type Sight = readonly [reader: number, write: number];

/** In place of a write: nobody has asked yet. */
const UNKNOWN = -2;

export class Seen {
  readonly #sights: Sights;
  readonly #isTimed: boolean;
  readonly #keepsSessionOrder: boolean;
  readonly #seen: Int32Array;
  /** By write: when it probably took place, within its time. */
  readonly moments: Float64Array;
  /** By reader: the writes that it is taken not to have seen. */
  #leftOut: ReadonlyMap<number, ReadonlySet<number>> = new Map();
  readonly #ordered = new Map<readonly number[], readonly number[]>();

  /** `isTimed`: what had been replaced when something else began is older than that. */
  constructor(sights: Sights, isTimed: boolean, keepsSessionOrder: boolean) {
    this.#keepsSessionOrder = keepsSessionOrder;
    [this.#sights, this.#isTimed] = [sights, isTimed];
    this.#seen = new Int32Array(sights.operations.length).fill(UNKNOWN);
    this.moments = this.#probably();
  }

  /** When the first who surely saw a write returned, or the last of those began if that was before: what is linearizable has that order (see search/zones.ts). */
  #probably(): Float64Array {
    const { operations } = this.#sights;
    const lastBegun = Float64Array.from(operations, ({ invoked }) => invoked);
    const moments = Float64Array.from(operations, ({ returned }) => returned);
    for (let reader = 0; reader < operations.length; reader++) {
      const write = this.#sights.isReader(reader) ? this.#sights.surelyOf(reader) : FIRST;
      if (write === FIRST) continue;
      moments[write] = Math.min(moments[write]!, operations[reader]!.returned);
      lastBegun[write] = Math.max(lastBegun[write]!, operations[reader]!.invoked);
    }
    return moments.map((moment, write) => Math.max(operations[write]!.invoked, Math.min(moment, lastBegun[write]!)));
  }

  /** `leftOut`: by reader the writes that it is taken not to have seen. */
  forget(leftOut: ReadonlyMap<number, ReadonlySet<number>>): void {
    this.#leftOut = leftOut;
    this.#seen.fill(UNKNOWN);
  }

  /** By all who saw a write, and not what was there at first. */
  *all(): Generator<Sight> {
    for (let reader = 0; reader < this.#seen.length; reader++) if (this.#seen[reader]! >= 0) yield [reader, this.#seen[reader]!];
  }

  /** The write that somebody is taken to have seen; {@link FIRST} for what was there at first. */
  by(reader: number): number {
    return this.chosenFor(reader) ?? this.choose(reader, []) ?? FIRST;
  }

  /** Undefined where nobody has asked before. */
  chosenFor(reader: number): number | undefined {
    return this.#seen[reader] === UNKNOWN ? undefined : this.#seen[reader];
  }

  /** What a reader saw, who is obliged; undefined where whatever it may have seen is too old. */
  choose(reader: number, duties: readonly Duty[]): number | undefined {
    const seen = this.chosenFor(reader);
    const fits = (write: number): boolean => !duties.some((duty) => this.isBehind(write, duty));
    if (seen !== undefined) return fits(seen) ? seen : undefined;
    const write = this.#likeliest(reader, duties, fits);
    if (write !== undefined) this.#seen[reader] = write;
    return write;
  }

  /** The first that took place no earlier than what obliges already; or else the last before that. */
  #likeliest(reader: number, duties: readonly Duty[], fits: (write: number) => boolean): number | undefined {
    if (this.#maySee(reader, FIRST) && fits(FIRST)) return FIRST;
    const writes = this.#inOrder(this.#sights.writesLike(reader));
    const least = maxOf(duties, ({ write }) => this.moments[write]!);
    const isIt = (write: number): boolean => this.#maySee(reader, write) && fits(write);
    const at = bisect(0, writes.length, (place) => this.moments[writes[place]!]! < least);
    for (let next = at; next < writes.length; next++) if (isIt(writes[next]!)) return writes[next];
    for (let next = at - 1; next >= 0; next--) if (isIt(writes[next]!)) return writes[next];
    return undefined;
  }

  #maySee(reader: number, write: number): boolean {
    return this.#sights.maySee(reader, write) && this.#leftOut.get(reader)?.has(write) !== true;
  }

  /** Writes as they probably took place. */
  #inOrder(writes: readonly number[]): readonly number[] {
    if (writes.length < 2) return writes;
    return getOrAdd(this.#ordered, writes, () => writes.toSorted((a, b) => this.moments[a]! - this.moments[b]!));
  }

  /** All whose write somebody may have seen. */
  writesFor(reader: number): readonly number[] {
    return this.#sights.sourcesOf(reader).filter((write) => this.#maySee(reader, write));
  }

  /** What somebody is taken not to have seen. */
  leftOut(reader: number): readonly Sight[] {
    return [...(this.#leftOut.get(reader) ?? [])].map((write) => [reader, write]);
  }

  /** Whether a write stands before one that obliges, in every order. */
  isBehind(write: number, duty: Duty): boolean {
    if (write === duty.write) return false;
    if (write === FIRST) return true;
    if (!this.#keepsSessionOrder) return false;
    const { operations, sessionOf } = this.#sights;
    return operations[write]!.returned < operations[duty.write]!.invoked && (this.#isTimed || sessionOf[write] === sessionOf[duty.write]);
  }

  isProbable(first: number, second: number): boolean {
    return this.moments[first]! < this.moments[second]!;
  }
}
