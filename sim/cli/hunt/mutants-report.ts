/** The table of known mistakes: what caught each of them, and when. For people, and for services that run it. */
import type { AuditedMutant } from "../../campaign/audit/audit.ts";
import { countOf, formatCount, timesOf } from "../../explain/index.ts";
import { command, tableCell } from "../output/github.ts";
import { testSuites, type TestCase } from "../output/junit.ts";
import type { MutantsResult } from "./mutants-result.ts";
import type { ReportStyle } from "../run/report.ts";
import { fitRows, paragraph } from "../output/terminal.ts";

export function formatMutants(result: MutantsResult, style: ReportStyle): string {
  const { scenarios, firstSeed, most, mutants, caught, missed, interrupted } = result;
  const { paint, columns } = style;
  const limit = most === null ? "" : ` · at most ${countOf(most, "run")} each`;
  const head = [paint.bold("Mutants"), paint.dim(paragraph(`${scenarios.join(", ")} · from seed ${firstSeed}${limit}`, columns))].join("\n");
  const tried = caught + missed.length;
  const cut = interrupted === true ? paint.yellow("INTERRUPTED: ") : "";
  const found = tried === 0 ? paint.yellow("UNKNOWN: no mutant was hunted") : paint.green(`CAUGHT: ${tried === 1 ? "the only mutant" : `all ${formatCount(tried)} mutants`}`);
  const verdict = missed.length > 0 ? paint.red(`MISSED: ${formatCount(missed.length)} of ${countOf(tried, "mutant")}`) : found;
  return [head, paint.bold(cut + verdict), holes(mutants, style), mutantTable(mutants, style), mutantsLine(result)].filter((section) => section !== "").join("\n\n");
}

/** One line for scripts. Its keys stay, and stay in this order; new ones come at its end. */
export function mutantsLine({ verdict, caught, missed, runs, events, firstSeed, interrupted }: MutantsResult): string {
  return `mutants: verdict=${verdict} caught=${caught} missed=${missed.length} runs=${runs} events=${events} first-seed=${firstSeed} ended=${interrupted === true ? "interrupted" : "all"}`;
}

/** A row for each mutant. Events and times are left to the other reporters, so that the table fits the terminal. */
export function mutantTable(mutants: readonly AuditedMutant[], { paint, columns }: ReportStyle): string {
  const rows = mutants.filter(({ caught }) => caught !== null).map((mutant) => row(mutant, paint));
  return rows.length === 0 ? "" : fitRows([["  mutant", "runs", "caught by"].map((cell) => paint.dim(cell)), ...rows], columns).join("\n");
}

function row({ name, by, runs }: AuditedMutant, { green, red }: ReportStyle["paint"]): string[] {
  if (by === undefined) return [`${red("✗")} ${name}`, formatCount(runs), red("not caught")];
  return [`${green("✓")} ${name}`, formatCount(runs), `${by.kind} ${by.name} (seed ${by.seed})`];
}

/** Why each mutant was missed or skipped. */
export function holes(mutants: readonly AuditedMutant[], { paint, columns }: ReportStyle): string {
  const missed = mutants.filter(({ caught }) => caught === false).flatMap((mutant) => {
    const { name, summary, withoutVerdict } = mutant;
    const open = withoutVerdict > 0 ? ` ${countOf(withoutVerdict, "run")} had no verdict.` : "";
    return [`  ${paint.red(name)}`, paragraph(summary, columns, "    "), paragraph(`${why(mutant)}${open}`, columns, "    ")];
  });
  const skipped = mutants.filter(({ caught }) => caught === null).map((mutant) => paragraph(`${mutant.name} ${notTriedText(mutant)}`, columns, "  ", "    "));
  const section = (title: string, lines: readonly string[]): string[] => (lines.length === 0 ? [] : [[paint.bold(paint.cyan(title)), ...lines].join("\n")]);
  return [...section("Missed mutants", missed), ...section("Skipped mutants", skipped)].join("\n\n");
}

/** Which link is missing: the mutated code never ran, it never behaved differently, or no check noticed the result. */
function why({ reached, acted, runs }: Pick<AuditedMutant, "reached" | "acted" | "runs">): string {
  const count = countOf(runs, "run");
  if (reached === false) return `The mutated code never ran in ${count}. Change the options, the workload or the faults so that it does.`;
  if (acted === undefined) return `No check noticed it in ${count}. Try more runs, other faults or another expectation.`;
  if (acted.times === 0) return `The bug never triggered in ${count}: the mutant always behaved like the correct code. It needs a different workload or different faults.`;
  return `The bug ${actedText(acted, runs)}, but no check noticed. Either it rarely does harm under these faults, or no expectation covers that harm.`;
}

/** `triggered 12 times in 3 of 40 runs`: how often the mutant behaved differently from the correct code. */
export const actedText = ({ times, runs: some }: NonNullable<AuditedMutant["acted"]>, runs: number): string => `triggered ${timesOf(times)} in ${formatCount(some)} of ${countOf(runs, "run")}`;

const notTriedText = (mutant: AuditedMutant): string => `requires ${mutant.requires ?? needsText(mutant)}`;

/** `preVote: true, cas operations`. */
export function needsText({ needs = {}, asks = [] }: Pick<AuditedMutant, "needs" | "asks">): string {
  return [...Object.entries(needs).map(([name, value]) => `${name}: ${value}`), ...(asks.length > 0 ? [`${asks.join(" and ")} operations`] : [])].join(", ");
}

export function mutantsJunit({ mutants, scenarios, wallTimeMs, ...rest }: MutantsResult): string {
  const cases = mutants.map((mutant): TestCase => {
    const failure = mutant.caught === false ? { type: "missed", message: missedSentence(mutant), text: missedText(mutant) } : undefined;
    return { className: "splitbrain.mutants", name: mutant.name, seconds: mutant.wallTimeMs / 1000, failure, skipped: mutant.caught === null ? notTriedText(mutant) : undefined };
  });
  const properties: [string, string | number][] = [["verdict", rest.verdict], ["firstSeed", rest.firstSeed], ["runs", rest.runs], ["events", rest.events], ["caught", rest.caught]];
  return testSuites("splitbrain mutants", scenarios.join(", "), cases, properties, wallTimeMs / 1000);
}

export function mutantsGithub(result: MutantsResult): string {
  const missed = result.mutants.filter(({ caught }) => caught === false);
  const errors = missed.map((mutant) => command("error", undefined, `${mutant.name} was not caught`, missedText(mutant)));
  return [...errors, command("notice", undefined, "splitbrain hunt --mutant all", sentence(result))].join("\n");
}

/** Of one that nothing caught. */
const missedSentence = ({ runs, summary }: AuditedMutant): string => `not caught in ${countOf(runs, "run")}: ${summary}`;
const missedText = (mutant: AuditedMutant): string => `${missedSentence(mutant)}\n${why(mutant)}`;

/** A case a mutant beside a campaign's own. One that was missed is no failure, as it leaves the campaign's verdict as it is. */
export function auditCases(audit: readonly AuditedMutant[]): TestCase[] {
  return audit.map((mutant) => {
    const skipped = mutant.caught === true ? undefined : mutant.caught === false ? missedText(mutant) : notTriedText(mutant);
    return { className: "splitbrain.mutants", name: mutant.name, seconds: mutant.wallTimeMs / 1000, skipped };
  });
}

/** A line a mutant that the same runs missed: a warning, because it leaves the campaign's verdict as it is. */
export function auditWarnings(audit: readonly AuditedMutant[]): string[] {
  return audit.filter(({ caught }) => caught === false).map((mutant) => command("warning", undefined, `${mutant.name} was not caught`, missedText(mutant)));
}

function sentence({ scenarios, caught, missed, runs, events }: MutantsResult): string {
  return `${scenarios.join(", ")}: ${formatCount(caught)} of ${countOf(caught + missed.length, "mutant")} caught in ${countOf(runs, "run")} (${countOf(events, "event")})`;
}

export function mutantsMarkdown(result: MutantsResult): string {
  return ["### splitbrain hunt --mutant all", "", sentence(result), "", markdownTable(result.mutants)].join("\n");
}

export function markdownTable(mutants: readonly AuditedMutant[]): string {
  const rows = mutants.map(({ name, by, caught, runs, events, acted }) => {
    const missed = acted === undefined ? "**not caught**" : `**not caught**; ${actedText(acted, runs)}`;
    const what = caught === null ? "skipped" : by === undefined ? missed : tableCell(`${by.kind} ${by.name}`);
    return `| ${tableCell(name)} | ${what} | ${by?.seed ?? ""} | ${runs} | ${events} |`;
  });
  return ["| mutant | caught by | seed | runs | events |", "| --- | --- | --- | --- | --- |", ...rows].join("\n");
}
