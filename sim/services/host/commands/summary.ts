/**
 * Reads the summary that a test runner prints, such as `3 passed, 1 failed in 0.2s`, because a pipe or a wrapper script
 * can hide its exit code. A summary shows that tests passed, that one failed, or that all were skipped.
 */
import type { Doubt } from "../../../runtime/assertions.ts";
import { plainText } from "../../../scenario/services/describe.ts";

const MAX_LINE_LENGTH = 200;

/**
 * Lines with counts, in the order of the alternatives:
 *
 * - pytest: `=== 3 passed, 1 failed in 0.2s ===`
 * - Jest and Vitest: `Tests: 3 passed, 3 total`
 * - Cargo: `test result: ok. 3 passed; 0 failed`
 * - RSpec and Minitest: `3 examples, 0 failures`
 * - Mocha: `  3 passing`
 */
const COUNTS =
  /^=* ?(\d+ (x?failed|x?passed|skipped|deselected|errors?|warnings?)(, \d+ \w+)*|no tests ran) in [\d.]+s\b|^\s*Tests:? +\d+ |^test result: |^\d+ (examples?|runs|tests?), \d|^\s+\d+ (passing|failing)\b/;

/** For a script without a runner: the AssertionError of Python, Node.js or Java, or TAP's unexpected `not ok 1`. */
const FAILED_ASSERTION = /^(Exception in thread ".*" java\.lang\.)?AssertionError\b|^not ok \d(?!.*# *todo)/i;

/** A step of a script that could not run, or a script that prints `FAIL:` itself. */
const FAILED_STEP =
  /^\S+: (line )?\d+: \S+: (command )?not found$|^(ModuleNotFound|Import|Syntax|Name|Reference)Error: |^\S+: can't open file |^Error: Cannot find module |^FAIL(ED)?: /;

/**
 * Jest and Vitest print a count of files just above the count of tests: `Test Suites: 1 failed`. A file that cannot
 * load fails only in that first line, because none of its tests ran.
 */
const FAILED_FILES = /^\s*Test (Suites:|Files) .*\b[1-9]\d* failed\b/;
/** These follow the count of passed tests: `node --test`'s cancelled tests, and Vitest's unhandled errors. */
const FAILED_OUTSIDE_TESTS = /^[#ℹ] cancelled [1-9]|^\s+Errors +[1-9]\d* errors?$/;

type SuiteResult = "passed" | "failed" | "skipped";

function resultOfCounts(line: string): SuiteResult {
  // The non-zero number before one of these words, or else 0.
  const count = (words: string): number => Number(new RegExp(`\\b([1-9]\\d*) (${words})\\b`).exec(line)?.[1] ?? 0);
  if (count("failed|failing|failures?|errors?") > 0) return "failed";
  // Some runners print the number that passed, and others a total that includes skipped tests.
  const passed = count("passed|passing|x(?:failed|passed)");
  const ran = passed || count("examples?|runs|tests?") - count("pending|skip\\w+");
  return ran > 0 ? "passed" : "skipped";
}

/** What one line shows, if it is a summary. */
function resultAt(lines: readonly string[], at: number): SuiteResult | undefined {
  const line = lines[at] as string;
  if (FAILED_FILES.test(line) || FAILED_OUTSIDE_TESTS.test(line)) return "failed";
  if (COUNTS.test(line)) {
    const result = resultOfCounts(line);
    // Passed tests must not override the failed file on the line above.
    const followsFailedFiles = FAILED_FILES.test(lines[at - 1] ?? "");
    return result !== "failed" && followsFailedFiles ? undefined : result;
  }

  // unittest prints `FAILED (failures=1)`, `go test` prints `FAIL` or `ok  pkg`, and `node --test` prints `# pass 3`.
  if (/^FAILED \((failures|errors)=\d|^FAIL(\t|$)|^[#ℹ] fail [1-9]/.test(line)) return "failed";
  if (/^ok .*\[no tests to run\]$|^NO TESTS RAN|^[#ℹ] pass 0$/.test(line)) return "skipped";
  if (/^ok +\t|^[#ℹ] pass [1-9]/.test(line)) return "passed";

  // unittest prints `Ran 3 tests in 0.1s`, and then `OK` or `OK (skipped=3)`.
  if (!/^OK\b/.test(line)) return undefined;
  const ran = /^Ran (\d+) tests? in /.exec(lines[at - 1] ?? "");
  if (ran === null) return undefined;
  const skipped = Number(/skipped=(\d+)/.exec(line)?.[1] ?? 0);
  return Number(ran[1]) > skipped ? "passed" : "skipped";
}

/**
 * Returns "passed", or the line that shows a failure or skipped tests, or undefined. A script may retry its suite, so
 * the last summary in which tests ran counts. Without a summary, a traceback or a failed step counts as a failure.
 */
export function summaryIn(output: readonly string[]): Doubt | "passed" | undefined {
  const lines = output.map((line) => plainText(line.slice(0, MAX_LINE_LENGTH)).trimEnd()).filter(Boolean);
  // `type` is what the line shows. Lines that are no summary are dropped.
  const found = lines.map((line, at) => ({ line, type: resultAt(lines, at) })).filter(({ type }) => type);
  const decisive = found.findLast(({ type }) => type !== "skipped") ?? found.at(-1);
  if (decisive?.type === undefined) {
    const failure = lines.find((line) => FAILED_ASSERTION.test(line) || FAILED_STEP.test(line));
    return failure === undefined ? undefined : { type: "failed", line: failure };
  }

  if (decisive.type === "passed") return "passed";
  return { type: decisive.type, line: decisive.line.replace(/^[= ]+|[= ]+$/g, "") };
}
