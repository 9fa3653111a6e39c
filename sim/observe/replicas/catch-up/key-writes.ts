/**
 * For each data type: which of a key's acknowledged writes a replica's value reflects. A value reflects a write if it
 * includes the write's effect, or comes from a write that may have replaced it. The *source* of a value is the write
 * that produced it. Times are event ids.
 *
 * For example, after `write(1)` and then `write(2)`, a replica with 2 reflects both, and one with 1 only the first.
 * There is one `KeyWrites` for each key. The caller reports writes with `invoke` and `acknowledge`, and `read` turns a
 * replica's value into a test of whether it reflects a given write.
 */
import { identityOf } from "../../../metrics/staleness/history.ts";

export interface Write {
  readonly name: string;
  readonly argument: unknown;
  readonly invoked: number;
  acknowledged: number;
  /** The event at which it was acknowledged. Until then, the first event at which a replica was seen with it. */
  applied?: number;
  /** For a register whose protocol shows versions: its version, or an upper bound. */
  version?: number | undefined;
  /** For a counter, the sum of the increments that were acknowledged up to this one. */
  total?: number;
}

export type Reflects = (write: Write) => boolean;

export interface KeyWrites {
  invoke(write: Write): void;
  acknowledge?(write: Write): void;
  /**
   * Undefined if no writes explain the value. `oldest` is the earliest invocation that the caller will ask about, and
   * `version` is the value's.
   */
  read(value: unknown, now: number, oldest: number, version?: number): Reflects | undefined;
}

/**
 * The writes that `source` may have replaced: any that was invoked before `source` was applied. Without a source, none.
 * This also records `now` as the time at which `source` was applied, if none is known yet.
 */
function replacedBy(source: Write | undefined, now: number): Reflects {
  if (source !== undefined) source.applied ??= now;
  const applied = source?.applied ?? -1;
  return ({ invoked }) => invoked <= applied;
}

/** A `cas` or a `replace` has the new value as the second element of its argument. */
export function writtenValue({ name, argument }: Write): unknown {
  if (name === "delete") return null;
  return name !== "write" && Array.isArray(argument) ? argument[1] : argument;
}

const valueOf = (write: Write): unknown => identityOf(writtenValue(write));

class Register implements KeyWrites {
  readonly #sources = new Map<unknown, Write>();

  invoke(write: Write): void {
    this.#sources.set(valueOf(write), write);
  }

  read(value: unknown, now: number, _oldest: number, version = Infinity): Reflects | undefined {
    const source = this.#sources.get(identityOf(value));
    // A null that no delete explains is the initial value, which reflects no write.
    if (source === undefined) return value === null ? replacedBy(undefined, now) : undefined;

    const mayReplace = replacedBy(source, now);
    return (write) => {
      // A concurrent write with a higher version wins over the source, so the replica still lacks it.
      const isConcurrent = write !== source && source.invoked < write.acknowledged;
      const beatsSource = isConcurrent && (write.version ?? -Infinity) > version;
      return mayReplace(write) && !beatsSource;
    };
  }
}

/**
 * A multi-value register, whose value is a list of concurrent values (siblings). `replace([seen, new])` replaces only
 * the siblings in `seen`, and `write` replaces all of them.
 */
class Siblings implements KeyWrites {
  readonly #sources = new Map<unknown, Write>();

  invoke(write: Write): void {
    this.#sources.set(valueOf(write), write);
  }

  read(value: unknown, now: number, oldest: number): Reflects | undefined {
    if (value !== null && !Array.isArray(value)) return undefined;
    const writesOf = (list: unknown): Write[] =>
      Array.isArray(list) ? list.flatMap((sibling) => this.#sources.get(identityOf(sibling)) ?? []) : [];

    // Iteration also visits the writes that it adds, so this follows chains of replacements.
    const reflected = new Set(writesOf(value));
    for (const { name, argument, invoked } of reflected) {
      if (name === "replace" && invoked > oldest) for (const seen of writesOf(Object(argument)[0])) reflected.add(seen);
    }

    const resets = [...reflected].filter(({ name }) => name === "write").map((write) => replacedBy(write, now));
    return (write) => reflected.has(write) || resets.some((replaces) => replaces(write));
  }
}

/** A set. The source of an element's presence is its latest `add`, and that of its absence is its latest `remove`. */
class Elements implements KeyWrites {
  readonly #adds = new Map<unknown, Write>();
  readonly #removes = new Map<unknown, Write>();

  invoke(write: Write): void {
    (write.name === "add" ? this.#adds : this.#removes).set(identityOf(write.argument), write);
  }

  read(value: unknown, now: number): Reflects | undefined {
    if (value !== null && !Array.isArray(value)) return undefined;
    const present = new Set(value?.map(identityOf));
    return (write) => {
      const element = identityOf(write.argument);
      const sources = present.has(element) ? this.#adds : this.#removes;
      const isReflected = replacedBy(sources.get(element), now);
      return isReflected(write);
    };
  }
}

/**
 * A sum does not show which increments it lacks, so assume the latest: a sum of 3 reflects the first three of 1 each.
 */
class Counter implements KeyWrites {
  #total = 0;

  invoke(): void {}

  acknowledge(write: Write): void {
    this.#total += typeof write.argument === "number" ? write.argument : 1;
    write.total = this.#total;
  }

  read(value: unknown): Reflects | undefined {
    const sum = value ?? 0;
    return typeof sum === "number" ? ({ total = 0 }) => total <= sum : undefined;
  }
}

export interface DataType {
  readonly updates: readonly string[];
  readonly Writes: new () => KeyWrites;
}

const register = { updates: ["write", "cas", "delete"], Writes: Register };
const set = { updates: ["add", "remove"], Writes: Elements };

/** By the name of the model. */
export const dataTypes = new Map<unknown, DataType>([
  [undefined, register],
  ["kv", register],
  ["register", register],
  ["cas-register", register],
  ["mv-register", { updates: ["write", "replace"], Writes: Siblings }],
  ["set", set],
  ["counter", { updates: ["add", "increment"], Writes: Counter }],
]);
