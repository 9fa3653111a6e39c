/** What was tried for each kept failure, in words. */
import type { Finding } from "../../campaign/jobs/job.ts";
import type { VerdictKind } from "../../check/verdict.ts";
import { countOf, formatDuration } from "../../explain/index.ts";
import { uncheckedText } from "../../explain/unchecked.ts";
import type { RunResult } from "../../scenario/outcome/result.ts";
import { plainText } from "../../scenario/services/describe.ts";
import { paragraph, type Terminal } from "../output/terminal.ts";
import { programName, shellQuoted } from "../program.ts";

export interface Attempt {
  readonly seed: number;
  /** How much later its faults started than those of the kept file. */
  readonly shiftNs: number;
  readonly verdict: VerdictKind;
  /** Why it did not pass. */
  readonly detail?: string;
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

const MARKS = { pass: "✓", fail: "✗", unknown: "?" };

function triedText(others: readonly Attempt[]): string {
  const passed = others.filter(({ verdict }) => verdict === "pass");
  if (others.length === 0) return "It passes as it was kept. No variation was tried.";
  const mostNs = Math.max(0, ...passed.map(({ shiftNs }) => Math.abs(shiftNs)));
  const moved = mostNs === 0 ? "" : `, and faults moved by up to ${formatDuration(mostNs)}`;
  const undecided = others.length - passed.length;
  const rest = undecided === 0 ? "" : ` ${countOf(undecided, "variation")} had no verdict.`;
  return `It passes as it was kept, and with ${countOf(passed.length, "other seed")}${moved}.${rest}`;
}

function sentencesOf({ verdict, attempts }: Kept): string[] {
  const [first, ...others] = attempts as [Attempt, ...Attempt[]];
  const qualified = attempts.find(({ unchecked }) => unchecked !== undefined);
  const where = qualified === first ? "" : `with seed ${qualified?.seed}, `;
  if (verdict === "pass")
    return [triedText(others), ...(qualified?.unchecked ? [`But ${where}${uncheckedText(qualified.unchecked)}`] : [])];
  if (verdict === "unknown" || others.length === 0) return [first.detail ?? ""];
  const { seed, shiftNs, detail = "" } = others.at(-1) as Attempt;
  const moved = ` and its faults ${formatDuration(Math.abs(shiftNs))} ${shiftNs < 0 ? "earlier" : "later"}`;
  return [`It does not fail as it was kept, but fails with seed ${seed}${shiftNs === 0 ? "" : moved}.`, detail];
}

function warningsOf({ attempts }: Kept): string[] {
  const all = attempts.flatMap(({ warnings = [] }) => warnings);
  return [...new Set(all.map(({ key }) => key))].map((key) => {
    const alike = all.filter((one) => one.key === key);
    return `warning: in ${alike.length} of ${countOf(attempts.length, "run")}, ${alike[0]?.text}`;
  });
}

export function keptLines(kept: Kept, { paint, columns }: Terminal): string[] {
  const colour = { pass: paint.green, fail: paint.red, unknown: paint.yellow }[kept.verdict];
  return [
    `${colour(MARKS[kept.verdict])} ${kept.file}`,
    ...[...sentencesOf(kept), ...warningsOf(kept)].map((text) => paragraph(plainText(text), columns, "    ")),
    ...(kept.verdict === "pass" ? [] : [`    rerun  ${programName()} run ${shellQuoted(kept.rerun)}`]),
  ];
}

export function summaryLine(all: readonly Kept[]): string {
  const [failed, unknown] = ["fail", "unknown"].map((kind) => all.filter(({ verdict }) => verdict === kind).length);
  const total = countOf(all.length, "kept failure");
  if (failed !== 0) return `FAIL: ${failed} of ${total} occurred again`;
  if (unknown !== 0) return `UNKNOWN: ${unknown} of ${total} had no verdict`;
  const qualified = all.filter(({ attempts }) => attempts.some(({ unchecked }) => unchecked)).length;
  const runs = countOf(all.flatMap(({ attempts }) => attempts).length, "run");
  return `PASS${qualified === 0 ? "" : `, but ${qualified} qualified`}: no failure in ${runs} of ${total}`;
}
