/**
 * Decides whether a test's command passed, and words its error. JUnit reports take precedence, and then the exit code.
 * A `Doubt` is a sign that a command failed although it exited with 0, such as output that mentions a failure or
 * skipped tests. It does not fail the command.
 */
import { sumBy } from "../../../data/sum.ts";
import { countOf } from "../../../text/units.ts";
import type { Doubt } from "../../../runtime/assertions.ts";
import type { UserError } from "../../../runtime/process.ts";
import type { Command } from "../../../scenario/services/config.ts";
import { builtin } from "../../../platform/machine.ts";
import { OutputTail } from "../../../guests/programs/output-tail.ts";
import { encodingOf } from "../../../input/decode.ts";
import { withColumn } from "../assertion-log.ts";
import { failureBlockIn } from "./failure-blocks.ts";
import { placeInText, readJunit, type FailedTest, type JunitReport } from "./junit.ts";
import type { Ending } from "./running-command.ts";
import { summaryIn } from "./summary.ts";

export interface Outcome {
  /** Undefined if it passed. */
  readonly error: UserError | undefined;
  /** How many tests its JUnit reports show to have run. Undefined if it wrote none. */
  readonly tests: number | undefined;
  readonly doubt?: Doubt | undefined;
}

const MAX_REPORT_BYTES = 50e6;
const MAX_COMMAND_LENGTH = 60;
const MAX_OTHER_NAMES = 3;
/** How pytest, unittest, `go test`, TAP, Cargo and RSpec name a failed test in their output. */
const FAILED_TEST = /^(FAILED |ERROR |FAIL: |ERROR: \w+ \(|\s*--- FAIL: |not ok \d|test .* \.\.\. FAILED$|rspec \.\/)/;

/** The message of a failure in pytest or unittest. */
const ASSERTION = /^(E {2,}\S|AssertionError\b)/;

export function commandText(command: Command): string {
  const text = (typeof command === "string" ? command : command.join(" ")).trim().replace(/\s+/g, " ");
  return text.length > MAX_COMMAND_LENGTH ? `${text.slice(0, MAX_COMMAND_LENGTH)}…` : text;
}

/** Empty unless `path` is a regular file of limited size. */
function textOf(path: string): string {
  const { lstatSync, readFileSync } = builtin("fs");
  const status = lstatSync(path, { throwIfNoEntry: false });
  if (status?.isFile() !== true || status.size > MAX_REPORT_BYTES) return "";
  const bytes = readFileSync(path);
  // A report quotes the output of tests, so an invalid byte must not hide its failures.
  return new TextDecoder(encodingOf(bytes)).decode(bytes);
}

/** A report may also be printed, as `node --test --test-reporter=junit` does. */
function reportsOf({ xmlFiles, output }: Pick<Ending, "xmlFiles" | "output">): JunitReport[] {
  const first = output.findIndex((line) => /^(<\?xml.*\?>)?<testsuites?\b/.test(line));
  const last = output.findLastIndex((line) => /<\/testsuites?>$/.test(line));
  const printed = first < 0 ? "" : output.slice(first, last + 1).join("\n");
  const written = xmlFiles.flatMap((path) => readJunit(textOf(path)) ?? []);
  return written.length > 0 ? written : [readJunit(printed)].filter((report) => report !== undefined);
}

const frameAt = (place: string | undefined): string => (place === undefined ? "" : `    at ${withColumn(place)}`);

/** An error with the first failed test's message, and the names of a few others. */
function errorOfTests([first, ...others]: readonly [FailedTest, ...FailedTest[]]): UserError {
  const names = others.slice(0, MAX_OTHER_NAMES).map(({ name }) => name);
  const rest = `${names.join(", ")}${others.length > names.length ? ", …" : ""}`;
  const more = others.length === 0 ? "" : `\n${countOf(others.length, "more test")} failed: ${rest}`;
  return {
    message: `${first.name} failed${first.message && ": "}${first.message}${more}`,
    quoted: first.message,
    stack: frameAt(first.place),
  };
}

/** The line that names a failed test, or else the one that most likely says why the command failed. */
function causeIn(output: readonly string[]): UserError {
  const block = failureBlockIn(output);
  if (block !== undefined) return errorOfTests([block]);

  const testAt = output.findIndex((line) => FAILED_TEST.test(line));
  if (testAt < 0) {
    const tail = new OutputTail();
    for (const line of output) tail.add(line);
    return { message: tail.likeliestCause, quoted: tail.likeliestCause, stack: "" };
  }

  // Go prints the test's message after its name.
  const hasGoMessage = /^\s+\S+\.go:\d+: /.test(output[testAt + 1] ?? "");
  const lines = output.slice(testAt, testAt + (hasGoMessage ? 2 : 1));
  const summary = lines.map((line) => line.trim()).join(" ");

  // pytest truncates its summary at the terminal's width, and unittest's has no message, so look for the assertion.
  const assertionAt = output.findIndex((line) => ASSERTION.test(line));
  // unittest puts the test's message after the diff.
  const afterDiff = output.slice(assertionAt + 1).find((line) => !/^([-+? ] |$)/.test(line));
  const suffix = afterDiff?.startsWith(" : ") ? afterDiff : "";
  const assertion = output[assertionAt]?.replace(/^E +/, "").concat(suffix);

  const lacksAssertion = assertion !== undefined && lines.length === 1 && !summary.includes(assertion);
  const message = lacksAssertion ? `${summary.replace(/ - .*/, "")}: ${assertion}` : summary;
  const place = placeInText(lines.join("\n")) ?? (assertionAt < 0 ? undefined : placeAround(output, assertionAt));
  return { message, quoted: assertion ?? summary, stack: frameAt(place) };
}

/** pytest prints the place after the assertion's message, and Python's traceback has it before. */
function placeAround(output: readonly string[], at: number): string | undefined {
  const isPytest = output[at]?.startsWith("E ") === true;
  if (isPytest) {
    const places = output.slice(at).map((line) => /^(?:\/app\/)?(\S+\.py:\d+): \w+$/.exec(line)?.[1]);
    return places.find(Boolean);
  }
  const frames = output.slice(0, at).map((line) => /^ +File "(?:\/app\/)?([^/"][^"]*)", line (\d+)/.exec(line));
  return frames.findLast(Boolean)?.slice(1).join(":");
}

/**
 * Judges a command that has ended. A failed test in a report counts even after an exit with 0, because a pipeline such
 * as `pytest | tee log` hides the exit code. `trafficDoubt` is used if the output says nothing either way.
 */
export function outcomeOf(command: Command, ending: Omit<Ending, "hasSent">, trafficDoubt?: Doubt): Outcome {
  const { exit, output } = ending;
  const name = `\`${commandText(command)}\``;
  if (exit === undefined) return { error: { message: `${name} was killed`, stack: "" }, tests: undefined };

  const reports = reportsOf(ending);
  const tests = reports.length === 0 ? undefined : sumBy(reports, (report) => report.tests);
  const isSuccess = exit.ending.type === "exit" && exit.ending.code === 0;
  const failed = reports.flatMap(({ failures }) => failures);
  // After an exit with 0, ignore a failure if a retry of the same test passed.
  const [first, ...others] = failed.filter(({ hasPassedLater }) => !(isSuccess && hasPassedLater));
  if (first !== undefined) return { error: errorOfTests([first, ...others]), tests };

  if (isSuccess) {
    // Do not search the output if there is a report or a recorded operation. A passing test may print an error that
    // it expects, and so may an operation that is recorded as failed.
    const summary = tests || ending.operations > 0 ? "passed" : summaryIn(output);
    return { error: undefined, tests, doubt: summary === "passed" ? undefined : (summary ?? trafficDoubt) };
  }

  const { message, ...rest } = causeIn(output);
  return { error: { message: `${name} ${exit.reason}${message && ": "}${message}`, ...rest }, tests };
}
