/**
 * Spreads the settings of generated runs over the seeds, so that every pair of values occurs early, and then every
 * triple. The terms are those of combinatorial testing:
 *
 * - a factor is a setting that varies, such as the number of clients, and its levels are its distinct values;
 * - a design is a table (`covering.ts`) with a column for each factor and a row for each run:
 *
 *       run   nodes   clients   retry
 *        0      3        2      never
 *        1      5        2      hedge
 *
 * Generators do not see the table. They call `choose(factor)`, which always gives the same value within one run.
 */
import { Stream } from "../../kernel/stream.ts";
import { Dice } from "../../scenario/random/dice.ts";
import { CoveringArray, type Column } from "./covering.ts";

export interface Factor<Value = unknown> {
  readonly name: string;
  /** A value that is listed twice is twice as frequent. */
  readonly values: readonly Value[];
  /** For an option that is a number or a duration, the index of its smallest value above zero. */
  readonly smallest?: number | undefined;
  /** Restricts the values by the value of another factor, which must not have a gate itself. */
  readonly gate?: { readonly factor: Factor; allows(value: Value, gateValue: unknown): boolean };
}

/** A factor's value in one run. Factors are identified by name, and one that the design lacks is sampled at random. */
export type Choose = <Value>(factor: Factor<Value>) => Value;

export const factor = <const Value>(name: string, values: readonly Value[]): Factor<Value> => ({ name, values });

/** `[[a, 2], [b, 1]]` as `[a, a, b]`. */
export const weighted = <const Value>(entries: readonly (readonly [Value, number])[]): Value[] =>
  entries.flatMap(([value, weight]) => Array.from({ length: weight }, () => value));

/** Chooses the value that `preferred` has under a factor's name, if that is one of the factor's values. */
export function preferring(choose: Choose, preferred: { readonly [factor: string]: unknown }): Choose {
  return (factor) =>
    factor.values.find((value) => value !== undefined && value === preferred[factor.name]) ?? choose(factor);
}

/** Later runs use the rows again, with some values sampled at random so that they reach any combination. */
const ROWS = 512;
const RESAMPLED_SHARE = 1 / 3;
/** The row's combination may be invalid, so each further attempt keeps less of it. */
const RESAMPLED_PER_ATTEMPT = 0.25;

export class Design {
  /** By a factor's name. A factor with a single level has no column. */
  readonly #columnIndexes: ReadonlyMap<string, number>;
  /** By column. A row holds indexes into these lists. */
  readonly #levels: readonly (readonly unknown[])[];
  readonly #table: CoveringArray;

  constructor(name: string, factors: readonly Factor[]) {
    const varying = factors.filter((candidate) => levelsOf(candidate).values.length > 1);
    const levels = varying.map(levelsOf);
    this.#columnIndexes = new Map(varying.map((varied, index) => [varied.name, index]));
    this.#levels = levels.map(({ values }) => values);

    const gateNames = new Set(varying.map(({ gate }) => gate?.factor.name));
    const columns = varying.map((varied, index): Column => ({
      weights: levels[index]!.weights,
      isGate: gateNames.has(varied.name),
      allows: this.#gateRule(varied, index),
    }));
    this.#table = new CoveringArray(columns, new Dice(new Stream(`design/${name}`)));
  }

  /** The settings of the run with this index. `root` names its random streams. */
  settings(index: number, attempt: number, root: string): Choose {
    const row = this.#table.row(index % ROWS);
    const resampledShare = (index < ROWS ? 0 : RESAMPLED_SHARE) + attempt * RESAMPLED_PER_ATTEMPT;

    const choose = <Value>(setting: Factor<Value>): Value => {
      if (setting.values.length === 1) return setting.values[0]!;
      const column = this.#columnIndexes.get(setting.name);
      if (column !== undefined && resampledShare === 0) return this.#valueIn(row, column) as Value;

      const dice = diceFor(setting, root);
      if (column !== undefined && !dice.chance(resampledShare)) return this.#valueIn(row, column) as Value;
      return sample(setting, dice, choose);
    };
    return choose;
  }

  #valueIn(row: ArrayLike<number>, column: number): unknown {
    return this.#levels[column]![row[column]!];
  }

  /** A factor's gate in terms of the table: whether a row may have this level in the factor's column. */
  #gateRule({ gate }: Factor, column: number): Column["allows"] {
    if (gate === undefined) return undefined;
    const gateColumn = this.#columnIndexes.get(gate.factor.name);
    if (gateColumn === undefined) return undefined;

    return (level, row) => gate.allows(this.#levels[column]![level], this.#valueIn(row, gateColumn));
  }
}

/** Samples every factor at random, which costs no rows of a design. `root` names the random streams. */
export function randomSettings(root: string): Choose {
  const choose: Choose = (setting) => {
    if (setting.values.length === 1) return setting.values[0]!;
    return sample(setting, diceFor(setting, root), choose);
  };
  return choose;
}

const diceFor = ({ name }: { readonly name: string }, root: string): Dice => new Dice(new Stream(`${root}/${name}`));

/** One of the values that the factor's gate allows in this run. */
function sample<Value>({ values, gate }: Factor<Value>, dice: Dice, choose: Choose): Value {
  if (gate === undefined) return dice.pick(values);

  const gateValue = choose(gate.factor);
  return dice.pick(values.filter((value) => gate.allows(value, gateValue)));
}

/** The distinct values, and the share of the list that each has. Objects are compared by their contents. */
function levelsOf({ values }: Factor): { readonly values: unknown[]; readonly weights: number[] } {
  const keys = values.map((value) => (typeof value === "object" && value !== null ? JSON.stringify(value) : value));
  const distinctKeys = [...new Set(keys)];
  return {
    values: distinctKeys.map((key) => values[keys.indexOf(key)]),
    weights: distinctKeys.map((key) => keys.filter((other) => other === key).length / keys.length),
  };
}
