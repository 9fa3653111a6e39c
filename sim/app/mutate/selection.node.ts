/** Which mutants to hunt: `--file` and `--sample`. */
import { posix } from "node:path";
import { shuffled, type Mutation } from "../../campaign/mutation/mutation.ts";
import { countOf } from "../../explain/index.ts";
import { didYouMean, oneOf } from "../../scenario/reading/diagnostics.ts";
import { UsageError } from "../../input/usage-error.ts";

/** Positions in the shuffled list of mutants, from 1 and inclusive. */
export interface Sample {
  readonly first: number;
  readonly last: number;
}

export function parseSample(text: string | undefined): Sample {
  if (text === undefined) return { first: 1, last: Infinity };
  const [, first = "1", last = "0"] = /^(?:(\d+)\.\.)?(\d+)$/.exec(text) ?? [];
  if (Number(first) >= 1 && Number(first) <= Number(last)) return { first: Number(first), last: Number(last) };
  throw new UsageError(`--sample takes a number of mutants, such as 100, or a range, such as 101..200, not '${text}'`);
}

/** A path may leave out leading folders of the file's name, or add some, as a shell's completion does. */
function isIn(file: string, path: string): boolean {
  const name = `/${file.replace(/^(\.\.\/)+/, "")}`;
  return `${name}/`.includes(`/${path}/`) || `/${path}`.endsWith(name);
}

/** `filter` is a path, optionally followed by `:LINE`, `:FROM-TO`, `:FROM..TO` or `:LINE:COLUMN`. */
function matching(mutations: readonly Mutation[], filter: string): Mutation[] {
  const [, written = "", from, to = from, at] = /^(.*?)(?::(\d+)(?:(?:-|\.\.)(\d+)|:(\d+))?)?$/s.exec(filter) ?? [];
  const path = posix.normalize(written.replaceAll("\\", "/")).replace(/\/$/, "");
  const files = [...new Set(mutations.map(({ file }) => file))];
  const named = files.includes(path) ? [path] : files.filter((file) => isIn(file, path));
  if (named.length === 0) {
    throw new UsageError(
      `--file: there are no mutants in '${written}'${didYouMean(path, files)}`,
      `There are mutants in ${oneOf(files, "and")}.`,
    );
  }
  const isOnLines = (line: number): boolean => from === undefined || (line >= Number(from) && line <= Number(to));
  const found = mutations.filter(
    ({ file, line, column }) => named.includes(file) && isOnLines(line) && (at === undefined || column === Number(at)),
  );
  if (found.length === 0) {
    throw new UsageError(`--file: there are no mutants in ${filter}`, "--list shows the line of each mutant.");
  }
  return found;
}

export function filtered(mutations: readonly Mutation[], filters: readonly string[]): readonly Mutation[] {
  const chosen = new Set(filters.flatMap((filter) => matching(mutations, filter)));
  return filters.length === 0 ? mutations : mutations.filter((mutation) => chosen.has(mutation));
}

export function sampled(mutations: readonly Mutation[], { first, last }: Sample, seed: number): Mutation[] {
  if (first > mutations.length) {
    throw new UsageError(
      `--sample starts at mutant ${first}, but the protocol has only ${countOf(mutations.length, "mutant")}`,
    );
  }
  return shuffled(mutations, seed).slice(first - 1, last);
}
