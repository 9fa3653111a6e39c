/**
 * The report of a hunt without a failure, in about ten lines: what was checked, and what was not tested.
 * Text that is too long is shortened by naming fewer items, as in "faults (crash, pause and 3 more)".
 *
 * `briefReport` puts together the verdict, what was simulated, "Checked", "Partly checked", "Not tested" and the
 * summary. The three in quotes come from the hunt's ledger.
 *
 * - Walks are short random schedules, and additional runs are those besides each seed's usual one.
 * - The bare search tests a CRDT's updates and merges without a network.
 * - `acted` counts how often a mutant's code took effect.
 * - `protocol === SERVICES` marks a test of real services.
 */
import type { Operations } from "../../campaign/jobs/job.ts";
import { wasAlwaysDropped } from "../../campaign/ledger/gaps.ts";
import { entriesIn } from "../../campaign/ledger/ledger.ts";
import { partlyCheckedTexts, untestedClauses } from "../../campaign/ledger/words.ts";
import { countOf, formatCount, formatDuration, formatRatio } from "../../explain/index.ts";
import { RECOVERS, SERVICES } from "../../scenario/services/config.ts";
import { paragraph } from "../output/terminal.ts";
import type { ReportStyle } from "../run/report.ts";
import { actedText } from "./mutants-report.ts";
import type { HuntResult } from "../../app/hunt/result.ts";
import { cpuText } from "../../platform/cpu-time.node.ts";

const MAX_LINES = 10;
/** "Not tested" gets at least this many lines, even if the text above it has used up `MAX_LINES`. */
const MIN_UNTESTED_LINES = 3;
const MAX_PARTLY_LINES = 3;

/** `conclusion` and `summary` are the first and last lines, as the full report has them. */
export function briefReport(result: HuntResult, conclusion: string, summary: string, style: ReportStyle): string {
  const { paint, columns } = style;
  const lines = [workloadText(result), ...checkLines(result)].map((text) => paragraph(text, columns, "", "  "));
  const top = [conclusion, ...lines, ...partlyChecked(result, columns)].join("\n");
  const room = Math.max(MIN_UNTESTED_LINES, MAX_LINES - lineCount(top) - 1);
  return [top, notTested(result, room, style), paint.dim(summary)].join("\n");
}

/** Checks that some runs dropped or relaxed: as many as fit, and a count of the rest. */
function partlyChecked({ ledger }: HuntResult, columns: number): string[] {
  const gaps = partlyCheckedTexts(ledger);
  // The candidates omit 0, 1, 2… items from the end.
  const texts = gaps.map((_, omitted) => {
    const shown = [
      ...gaps.slice(0, gaps.length - omitted),
      ...(omitted > 0 ? [countOf(omitted, "more limitation")] : []),
    ];
    return paragraph(`Partly checked: ${shown.join("; ")}.`, columns, "", "  ");
  });
  const fitting = texts.find((text) => lineCount(text) <= MAX_PARTLY_LINES);
  return fitting === undefined ? texts.slice(-1) : [fitting];
}

const lineCount = (text: string): number => text.split("\n").length;

function workloadText(result: HuntResult): string {
  const { protocol, operations, faults, wallTimeMs, cpuTimeMs, savedBootRuns, longestFaultNs } = result;
  const injected = Object.entries(faults).reduce((sum, [kind, { times }]) => sum + (kind === "heal" ? 0 : times), 0);
  const { invoked = 0, answered = 0 } = operations ?? {};
  const share = `${formatRatio(answered / Math.max(1, invoked))} ${protocol === SERVICES ? "succeeded" : "got a response"}`;
  const invocations = invoked === 0 ? "no operations" : `${countOf(invoked, "operation")} (${share})`;
  const simulated = `Simulated ${invocations} and ${countOf(injected, "fault")} in ${(wallTimeMs / 1000).toFixed(1)} s${cpuText(cpuTimeMs)}.`;

  const saved = savedBootRuns ? [`${countOf(savedBootRuns, "run")} restarted services from saved boots.`] : [];
  const longest = longestFaultNs ? [`The longest outage lasted ${formatDuration(longestFaultNs)}.`] : [];
  return [simulated, ...testEvidence(operations, additionalRunsIn(result)), ...longest, ...saved].join(" ");
}

const WALKS = ["walks", "aimedWalks"];

/** The runs of all searches other than walks. */
export const additionalRunsIn = ({ searches = {} }: Pick<HuntResult, "searches">): number =>
  Object.entries(searches).reduce((sum, [name, count]) => sum + (WALKS.includes(name) ? 0 : count), 0);

/** What the test of `services`, the bare search of a CRDT, or the other searches examined. */
export function testEvidence(operations: Partial<Operations> = {}, additionalRuns = 0): string[] {
  const { invoked = 0, assertions = 0, faultsDuringCalls, bareUpdates, bareMerges = 0, walks } = operations;
  const extraRuns = [
    ...(walks === undefined ? [] : [countOf(walks, "walk")]),
    ...(additionalRuns === 0 ? [] : [countOf(additionalRuns, "additional run")]),
  ];
  const hasCalls = invoked > 0 && faultsDuringCalls !== undefined;

  const sentences: string[] = [];
  if (bareUpdates !== undefined) {
    sentences.push(`Checked ${countOf(bareUpdates, "update")} and ${countOf(bareMerges, "merge")} without a network.`);
  }
  if (hasCalls) sentences.push(`${countOf(faultsDuringCalls, "fault")} coincided with a call.`);
  if (assertions !== 0) sentences.push(`${countOf(assertions, "assertion")} held.`);
  if (extraRuns.length > 0) sentences.push(`Took ${extraRuns.join(" and ")}.`);
  return sentences;
}

/** The expectations, each with its number of runs unless all runs checked it. */
export function checkedText({ expected = [], checked, runs, ledger }: HuntResult): string {
  const withRuns = (name: string, count = runs): string => {
    if (count === runs) return name;
    if (name !== RECOVERS) return `${name} (skipped in ${countOf(runs - count, "run")})`;
    return `${name} (in ${formatCount(count)} of ${countOf(runs, "run")}; the rest had no fault, or could not show a recovery)`;
  };

  const names = expected.filter((name) => !wasAlwaysDropped(ledger, name));
  return names.map((name) => withRuns(name, checked?.[name])).join(", ");
}

function checkLines(result: HuntResult): string[] {
  const { mutant, acted, outages, runs } = result;
  const checked = checkedText(result);
  const exemptions = entriesIn(result.ledger, "exemptions", "skipped");
  const graded = outages && `; ${countOf(outages.caught + outages.missed, "outage")} graded`;

  const lines: string[] = [];
  if (checked !== "") lines.push(`Checked: ${checked}${graded ?? ""}.`);
  if (exemptions.length > 0) lines.push(`Exempt: ${exemptions.map(({ reason }) => reason).join("; ")}.`);
  if (acted !== undefined) {
    lines.push(`The mutant ${mutant} ${acted.times === 0 ? "never triggered" : actedText(acted, runs)}.`);
  }
  return lines;
}

/** Names as many items of each list as fit into `room` lines. */
function notTested({ ledger, protocol }: HuntResult, room: number, { paint, columns }: ReportStyle): string {
  if (untestedClauses(ledger).length === 0) return "Add --verbose for the coverage.";

  const maxNamedTimers = protocol === SERVICES ? 2 : Infinity;
  const textWith = (maxNamed: number): string => {
    const list = untestedClauses(ledger, maxNamed, maxNamedTimers).join("; ");
    return paragraph(`${paint.yellow("Not tested:")} ${list}. Add --verbose for details.`, columns, "", "  ");
  };
  return [Infinity, 8, 6, 5, 4, 3, 2, 1].map(textWith).find((text) => lineCount(text) <= room) ?? textWith(0);
}
