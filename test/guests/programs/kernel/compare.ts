/** Runs sequences on the real kernel and in the simulator, and shrinks those whose results differ. */
import { execFileSync } from "node:child_process";
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ROOT } from "../../../house/source.ts";
import { compileC, runCommand } from "../support.ts";
import type { Sequence } from "./families.ts";

/** One line for each step. */
type Results = readonly string[];

/** The last step is the first whose results differ. */
export interface Difference {
  readonly steps: Sequence;
  readonly linux: Results;
  readonly simulated: string;
}

const SOURCES = join(ROOT, "test/guests/programs/kernel");
const NOBODY = 65534;
const NATIVE_REPEATS = 4;
const MAX_REPORTED = 8;

export function buildInterpreter(folder: string): void {
  compileC(join(SOURCES, "conductor.c"), folder, "interpreter", join(SOURCES, "calls.c"), join(SOURCES, "words.c"));
  chmodSync(folder, 0o755);
}

function writeSequences(folder: string, sequences: readonly Sequence[]): void {
  writeFileSync(join(folder, "sequences"), sequences.map((steps) => [...steps, "", ""].join("\n")).join(""));
}

function resultsIn(lines: readonly string[]): Results[] {
  const results: string[][] = [[]];
  for (const line of lines) {
    if (line === "> end") results.push([]);
    else if (line.startsWith("> ")) results.at(-1)!.push(line.slice(2).trim());
  }
  return results.slice(0, -1);
}

export function runOnLinux(folder: string, sequences: readonly Sequence[]): Results[] {
  writeSequences(folder, sequences);
  const scratch = mkdtempSync(join(tmpdir(), "splitbrain-sequences-"));
  try {
    chmodSync(scratch, 0o777);
    const user = process.getuid!() === 0 ? { uid: NOBODY, gid: NOBODY } : {};
    const options = { ...user, cwd: folder, env: {}, encoding: "utf8", maxBuffer: Infinity } as const;
    return resultsIn(execFileSync("./interpreter", ["sequences", scratch], options).split("\n"));
  } finally {
    execFileSync("chmod", ["-R", "u+rwx", scratch]);
    rmSync(scratch, { recursive: true });
  }
}

/** All in one boot. Returns the reason if the run ended early. */
function simulate(folder: string, sequences: readonly Sequence[]): Results[] | string {
  writeSequences(folder, sequences);
  try {
    const duration = `${10 + sequences.flat().length}s`;
    const { output, exit } = runCommand(folder, ["./interpreter", "sequences", "/tmp"], { duration });
    const results = resultsIn(output);
    return results.length === sequences.length ? results : `${output.at(-1)} ${exit}`;
  } catch (error) {
    return (error as Error).message;
  }
}

/** The shortest prefix that fails, by bisection. */
function failingPrefix<T>(items: readonly T[], fails: (prefix: T[]) => boolean): T[] {
  let [passing, failing] = [0, items.length];
  while (failing - passing > 1) {
    const middle = (passing + failing) >> 1;
    if (fails(items.slice(0, middle))) failing = middle;
    else passing = middle;
  }
  return items.slice(0, failing);
}

export function runSimulated(folder: string, sequences: readonly Sequence[]): Results[] {
  const results = simulate(folder, sequences);
  if (typeof results !== "string") return results;
  const ends = (some: readonly Sequence[]): boolean => typeof simulate(folder, some) === "string";
  const steps = failingPrefix(failingPrefix(sequences, ends).at(-1)!, (prefix) => ends([prefix]));
  throw new Error(`the last of these steps ended the run: ${results}\n\n${steps.join("\n")}`);
}

function differences(folder: string, sequences: readonly Sequence[]): (Difference | undefined)[] {
  if (sequences.length === 0) return [];
  const [linux, simulated] = [runOnLinux(folder, sequences), runSimulated(folder, sequences)];
  return sequences.map((steps, index) => {
    const [expected, actual] = [linux[index]!, simulated[index]!];
    const end = expected.findIndex((line, at) => line !== actual[at]) + 1;
    if (end === 0) return undefined;
    return { steps: steps.slice(0, end), linux: expected.slice(0, end), simulated: actual[end - 1]! };
  });
}

/** Where Linux itself varies, any of its results would be right. */
function withStableResults(folder: string, found: readonly Difference[]): Difference[] {
  if (found.length === 0) return [];
  const repeats = runOnLinux(
    folder,
    found.flatMap(({ steps }) => Array.from({ length: NATIVE_REPEATS }, () => steps)),
  );
  return found.filter(({ linux }, at) =>
    repeats.slice(at * NATIVE_REPEATS, (at + 1) * NATIVE_REPEATS).every((again) => again.join() === linux.join()),
  );
}

/** The last call, and the words that only one of its two results has. */
function kindOf({ steps, linux, simulated }: Difference): string {
  const words = (result: string): string[] => result.replaceAll(/#\w+|\b[a-z]:|\d+/g, "").split(" ");
  const [expected, actual] = [words(linux.at(-1)!), words(simulated)];
  const onlyIn = (some: string[], others: string[]) => [...new Set(some)].filter((word) => !others.includes(word));
  return JSON.stringify([steps.at(-1)!.split(" ")[1], onlyIn(expected, actual), onlyIn(actual, expected)]);
}

/** Without a run of steps, the longest runs first, and with all steps in one process. */
function simplifications({ steps }: Difference): Sequence[] {
  const sizes = new Set([steps.length >> 1, steps.length >> 2, 2, 1].filter((size) => size > 0));
  const shorter = [...sizes].flatMap((size) =>
    Array.from({ length: Math.floor(steps.length / size) }, (_, at) => steps.toSpliced(at * size, size)),
  );
  const alone = steps.filter((step) => !step.includes(" fork ")).map((step) => `p0${step.slice(2)}`);
  return [...shorter, alone].filter(({ length }) => length > 0 && length < steps.length);
}

/** Each round tries the simplifications of all differences in one boot. */
function shrink(folder: string, found: readonly Difference[]): Difference[] {
  if (found.length === 0) return [];
  const candidates = found.map(simplifications);
  const results = differences(folder, candidates.flat());
  const smaller = found.map((difference, at) =>
    results
      .splice(0, candidates[at]!.length)
      .filter((result) => result !== undefined && kindOf(result) === kindOf(difference))
      .toSorted((a, b) => a!.steps.length - b!.steps.length)
      .at(0),
  );
  const shrunk = smaller.filter((difference) => difference !== undefined);
  return [...found.filter((_, at) => smaller[at] === undefined), ...shrink(folder, shrunk)];
}

export function describeDifference({ steps, linux, simulated }: Difference): string {
  const width = Math.max(...steps.map(({ length }) => length));
  const lines = steps.map((step, at) => `${step.padEnd(width)}  = ${linux[at]}`);
  return [...lines, `${"but simulated".padStart(width)}  = ${simulated}`].join("\n");
}

/** `count` is the number of sequences that differ, and `examples` has a short one for each of the first kinds. */
export function compare(folder: string, sequences: readonly Sequence[], isKnown: (found: Difference) => boolean) {
  const unknown = differences(folder, sequences).filter((found) => found !== undefined && !isKnown(found));
  const stable = withStableResults(folder, unknown as Difference[]);
  const longestFirst = stable.toSorted((a, b) => b.steps.length - a.steps.length);
  const kinds = [...new Map(longestFirst.map((found) => [kindOf(found), found])).values()];
  const examples = withStableResults(folder, shrink(folder, kinds.slice(-MAX_REPORTED)));
  return { count: stable.length, kinds: kinds.length, examples: examples.filter((found) => !isKnown(found)) };
}
