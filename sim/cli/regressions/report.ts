/**
 * The report of `splitbrain regressions`. A kept failure is a scenario that once failed, and that `keep` saved as a
 * test. Its first attempt is the file as it is. The others are variations, with another seed and with shifted
 * faults, which test whether the bug is fixed or has only moved.
 *
 * A *remark* is a note on a run besides its verdict, such as "this invariant examined nothing". A serious one is a
 * reservation, which qualifies a pass.
 */
import type { Finding } from "../../campaign/jobs/job.ts";
import { RunTally, type RemarkOfRuns } from "../../campaign/tally/tally.ts";
import type { VerdictKind } from "../../check/verdict.ts";
import { countOf, formatDuration } from "../../explain/index.ts";
import { remarkFields } from "../../explain/remarks/fields.ts";
import { remarkKey, type Remark } from "../../explain/remarks/remark.ts";
import { isInVerdictLine, linesBelowVerdict, reservationOf, shortened } from "../../explain/remarks/words.ts";
import type { RunResult } from "../../result/result.ts";
import { plainText } from "../../scenario/services/describe.ts";
import { paragraph, type Terminal } from "../output/terminal.ts";
import { programName, shellQuoted } from "../../platform/program.ts";
import { failureOf } from "./originals.ts";

export interface Attempt {
  readonly seed: number;
  /** How much later its faults started than those of the kept file. Negative if earlier. */
  readonly shiftNs: number;
  readonly verdict: VerdictKind;
  /** Why it did not pass. */
  readonly detail?: string;
  readonly remarks?: readonly Remark[];
  /** These two are derived from the remarks. */
  readonly unchecked?: RunResult["unchecked"];
  readonly warnings?: readonly Finding[];
}

export interface Kept {
  readonly file: string;
  readonly verdict: VerdictKind;
  /** The first is the file as it is. */
  readonly attempts: readonly Attempt[];
  /** The file that reproduces the verdict. */
  readonly rerun: string;
}

/** The fields of an attempt that come from its run's remarks. */
export function attemptRemarks(remarks: readonly Remark[] = []): Partial<Attempt> {
  const { unchecked } = remarkFields(remarks);
  const warnings = remarks
    .filter(({ severity }) => severity === "warning")
    .map((warning) => ({ key: remarkKey(warning), text: warning.text }));
  return {
    ...(remarks.length > 0 && { remarks }),
    ...(unchecked && { unchecked }),
    ...(warnings.length > 0 && { warnings }),
  };
}

/** The remarks of all attempts, counted. */
function remarksIn({ attempts }: Kept): RemarkOfRuns[] {
  const runs = attempts.map((attempt) => ({ ...attempt, kind: attempt.verdict }));
  const counted = new RunTally(runs).remarks;

  // The tally may drop a remark that other runs do not share. Variations do not report what an invariant examined,
  // so their silence proves nothing, and the first attempt's remarks are all kept.
  const known = new Set(counted.map(remarkKey));
  const originalOnly = new RunTally(runs.slice(0, 1)).remarks.filter((remark) => !known.has(remarkKey(remark)));
  return [...counted, ...originalOnly];
}

const VERDICT_MARKS = { pass: "✓", fail: "✗", unknown: "?" };

/** The sentence for a kept failure that passes. */
function triedText(variations: readonly Attempt[]): string {
  const passed = variations.filter(({ verdict }) => verdict === "pass");
  if (variations.length === 0) return "It passes as it was kept. No variation was tried.";
  const mostNs = Math.max(0, ...passed.map(({ shiftNs }) => Math.abs(shiftNs)));
  const moved = mostNs === 0 ? "" : `, and faults moved by up to ${formatDuration(mostNs)}`;
  const undecided = variations.length - passed.length;
  const rest = undecided === 0 ? "" : ` ${countOf(undecided, "variation")} had no verdict.`;
  return `It passes as it was kept, and with ${countOf(passed.length, "other seed")}${moved}.${rest}`;
}

function sentencesOf(kept: Kept): string[] {
  const { verdict, attempts } = kept;
  const [first, ...variations] = attempts as [Attempt, ...Attempt[]];
  const reservation = reservationOf(remarksIn(kept));
  if (verdict === "pass") return [triedText(variations), ...(reservation ? [`But ${reservation}`] : [])];
  if (verdict === "unknown" || variations.length === 0) return [first.detail ?? ""];
  // The attempts end at the first variation that fails.
  const { seed, shiftNs, detail = "" } = variations.at(-1) as Attempt;
  const moved = ` and its faults ${formatDuration(Math.abs(shiftNs))} ${shiftNs < 0 ? "earlier" : "later"}`;
  return [`It does not fail as it was kept, but fails with seed ${seed}${shiftNs === 0 ? "" : moved}.`, detail];
}

const warningsOf = (kept: Kept): string[] =>
  shortened(linesBelowVerdict(remarksIn(kept))).map(({ label, text }) => `${label}: ${text}`);

export function keptLines(kept: Kept, { paint, columns }: Terminal): string[] {
  const colour = { pass: paint.green, fail: paint.red, unknown: paint.yellow }[kept.verdict];
  return [
    `${colour(VERDICT_MARKS[kept.verdict])} ${kept.file}`,
    ...[...sentencesOf(kept), ...warningsOf(kept)].map((text) => paragraph(plainText(text), columns, "    ")),
    ...(kept.verdict === "pass" ? [] : [`    rerun  ${programName()} run ${shellQuoted(kept.rerun)}`]),
  ];
}

export const unusableLine = (file: string, { paint }: Terminal): string => `${paint.red("!")} ${file} cannot run`;

/** `notRun` are the files that cannot run. */
export function summaryLine(failures: readonly Kept[], notRun: readonly string[] = []): string {
  // A shrunk failure and its original count as one.
  const count = (files: readonly Kept[]): number => new Set(files.map(({ file }) => failureOf(file))).size;
  const failed = count(failures.filter(({ verdict }) => verdict === "fail"));
  const unknown = count(failures.filter(({ verdict }) => verdict === "unknown"));
  const total = countOf(count(failures), "kept failure");
  const errors = notRun.length === 0 ? "" : `${countOf(notRun.length, "file")} cannot run`;
  if (failed !== 0) return `FAIL: ${failed} of ${total} occurred again${errors && `, and ${errors}`}`;
  if (errors !== "") return `ERROR: ${errors}`;
  if (unknown !== 0) return `UNKNOWN: ${unknown} of ${total} had no verdict`;
  const withReservations = count(failures.filter((kept) => remarksIn(kept).some(isInVerdictLine)));
  const runs = countOf(failures.flatMap(({ attempts }) => attempts).length, "run");
  return `PASS${withReservations === 0 ? "" : `, but ${withReservations} qualified`}: no failure in ${runs} of ${total}`;
}
