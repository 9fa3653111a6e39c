import { getOrAdd } from "../../data/maps.ts";

/** The versions of keys as transactions commit them, for the verifier: of a list what was appended up to then, of a register the last that was written. */
interface Key {
  /** Of each version its writer's place in the order of commits. */
  readonly ranks: number[];
  readonly list: unknown[];
  /** By length of the list, or by value: the version. */
  readonly versions: Map<unknown, number>;
}

export class Versions {
  readonly isList: boolean;
  readonly #keys = new Map<string, Key>();

  constructor(isList: boolean) {
    this.isList = isList;
  }

  /** Which version of others a transaction read, -1 for what was there at first; `own` where it read what it had written; undefined where none is so. */
  find(name: string, value: unknown, own: readonly unknown[]): number | "own" | undefined {
    if (!this.isList && own.length > 0) return value === own.at(-1) ? "own" : undefined;
    if (!this.isList) return value === null ? -1 : this.#key(name).versions.get(value);
    const whole = (value ?? []) as readonly unknown[];
    const others = whole.length - own.length;
    if (others < 0 || own.some((one, i) => whole[others + i] !== one)) return undefined;
    const { list, versions } = this.#key(name);
    for (let i = 0; i < others; i++) if (whole[i] !== list[i]) return undefined;
    return others === 0 ? -1 : versions.get(others);
  }

  write(name: string, values: readonly unknown[], rank: number): void {
    const { ranks, list, versions } = this.#key(name);
    if (this.isList) list.push(...values);
    versions.set(this.isList ? list.length : values.at(-1), ranks.push(rank) - 1);
  }

  ranks(name: string): readonly number[] {
    return this.#key(name).ranks;
  }

  #key(name: string): Key {
    return getOrAdd(this.#keys, name, () => ({ ranks: [], list: [], versions: new Map<unknown, number>() }));
  }
}
