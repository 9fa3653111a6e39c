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

/** All in one boot. If that fails, halves are run until the sequence that ends the run is alone. */
export function runSimulated(folder: string, sequences: readonly Sequence[]): Results[] {
  writeSequences(folder, sequences);
  let failure: string;
  try {
    const duration = `${10 + sequences.flat().length}s`;
    const { output, exit } = runCommand(folder, ["./interpreter", "sequences", "/tmp"], { duration });
    const results = resultsIn(output);
    if (results.length === sequences.length) return results;
    failure = `${output.at(-1)} ${exit}`;
  } catch (error) {
    failure = (error as Error).message;
  }
  if (sequences.length === 1) return [[`the run ended: ${failure}`]];
  const half = sequences.length >> 1;
  return [sequences.slice(0, half), sequences.slice(half)].flatMap((part) => runSimulated(folder, part));
}

function differences(folder: string, sequences: readonly Sequence[]): (Difference | undefined)[] {
  if (sequences.length === 0) return [];
  const [linux, simulated] = [runOnLinux(folder, sequences), runSimulated(folder, sequences)];
  return sequences.map((steps, index) => {
    const [expected, actual] = [linux[index]!, simulated[index]!];
    if (actual[0]!.startsWith("the run ended")) return { steps, linux: expected, simulated: actual[0]! };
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

export const callOf = ({ steps }: Difference): string => steps.at(-1)!.split(" ")[1]!;

function kindOf(difference: Difference): string {
  if (difference.simulated.startsWith("the run ended")) return "the run ended";
  const results = `${difference.linux.at(-1)} ${difference.simulated}`;
  return `${callOf(difference)} ${results.replaceAll(/#\w+|\b[a-z]:|\d+/g, "")}`;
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
