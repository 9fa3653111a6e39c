/** Who may have written what the operations of registers saw. Operations are numbers here: their places in the list. */
import type { Operation } from "../history.ts";
import { type Access, foundBy, type Model, writtenBy } from "../models/model.ts";
import { numberIn } from "../lists.ts";
import { addTo } from "../../data/maps.ts";

/** In place of a write: what was there at first. */
export const FIRST = -1;

export class Sights {
  readonly operations: readonly Operation[];
  readonly parts: readonly string[];
  readonly partOf: Int32Array;
  readonly sessionOf: Int32Array;
  /** By part: all writes, and the writes of each value. */
  readonly writes: readonly number[][];
  readonly #writers: readonly Map<string, number[]>[];
  readonly #access: readonly (Access | undefined)[];
  readonly #initial: string | undefined;
  readonly #isTimed: boolean;
  /** By reader of a value. */
  readonly #sources: (readonly number[] | undefined)[] = [];

  /** `isTimed`: what began when a read had returned was not seen by it. */
  constructor(operations: readonly Operation[], model: Model, isTimed: boolean) {
    this.#isTimed = isTimed;
    const [parts, sessions] = [new Map<string, number>(), new Map<string, number>()];
    this.operations = operations;
    this.#initial = model.initial;
    this.#access = operations.map((operation) => model.access?.(operation));
    this.partOf = Int32Array.from(operations, (operation) => numberIn(parts, model.part(operation)));
    this.sessionOf = Int32Array.from(operations, ({ client }) => numberIn(sessions, client));
    this.parts = [...parts.keys()];
    this.writes = this.parts.map(() => []);
    this.#writers = this.parts.map(() => new Map());
    for (let number = 0; number < operations.length; number++) {
      const value = this.#written(number);
      if (value === undefined) continue;
      this.writes[this.partOf[number]!]!.push(number);
      addTo(this.#writers[this.partOf[number]!]!, value, number);
    }
  }

  #written(number: number): string | undefined {
    return writtenBy(this.#access[number]);
  }

  isWrite(number: number): boolean {
    return this.#written(number) !== undefined;
  }

  isComparison(number: number): boolean {
    return this.#access[number]!.type === "cas";
  }

  /** Whether it is known to have found something: a read, or a comparison, true or false. */
  isReader(number: number): boolean {
    return this.operations[number]!.outcome !== "info" && this.#access[number] !== undefined && this.#access[number]!.type !== "write";
  }

  /** Whether somebody saw the value of a write, or may have. */
  fits(reader: number, write: number): boolean {
    const does = this.#access[reader]!;
    const value = write === FIRST ? this.#initial : this.#written(write);
    return does.type === "mismatch" ? value !== does.expected : value === foundBy(does);
  }

  /** Whether somebody may have seen a write of its part: the value is right, and it had begun, where time counts. */
  maySee(reader: number, write: number): boolean {
    const hadBegun = write === FIRST || !this.#isTimed || this.operations[write]!.invoked < this.operations[reader]!.returned;
    return write !== reader && hadBegun && this.fits(reader, write);
  }

  /** The only write that somebody may have seen; {@link FIRST} where there is none, or several. */
  surelyOf(reader: number): number {
    const value = foundBy(this.#access[reader]);
    if (value === undefined || value === this.#initial) return FIRST;
    let only = FIRST;
    for (const write of this.writesLike(reader)) {
      if (!this.maySee(reader, write)) continue;
      if (only !== FIRST) return FIRST;
      only = write;
    }
    return only;
  }

  /** The writes of what somebody saw; of all values where it is only known what that was not. */
  writesLike(reader: number): readonly number[] {
    const value = foundBy(this.#access[reader]);
    return value === undefined ? this.writes[this.partOf[reader]!]! : (this.#writers[this.partOf[reader]!]!.get(value) ?? []);
  }

  /** Whether values do not tell whose write somebody saw. */
  isOpen(reader: number): boolean {
    const value = foundBy(this.#access[reader]);
    return value === undefined || this.writesLike(reader).length > (value === this.#initial ? 0 : 1);
  }

  /** Whose write somebody may have seen: all that fit. */
  sourcesOf(reader: number): readonly number[] {
    const known = this.#sources[reader];
    if (known !== undefined) return known;
    const does = this.#access[reader]!;
    const part = this.partOf[reader]!;
    const returned = this.#isTimed ? this.operations[reader]!.returned : Infinity;
    const value = foundBy(does);
    const writers = value === undefined ? this.writes[part]! : (this.#writers[part]!.get(value) ?? []);
    // Of most values, who wrote them is the only one, and there already.
    if (value !== undefined && writers.length === 1 && value !== this.#initial && writers[0] !== reader && this.operations[writers[0]!]!.invoked < returned) return (this.#sources[reader] = writers);
    const sources = writers.filter((write) => write !== reader && this.operations[write]!.invoked < returned && this.fits(reader, write));
    if (this.fits(reader, FIRST)) sources.push(FIRST);
    // A comparison that was false may have found nearly all that was written: that is not worth keeping.
    if (value !== undefined) this.#sources[reader] = sources;
    return sources;
  }
}
