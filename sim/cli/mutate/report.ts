/**
 * The text report of `splitbrain mutate`, which makes small changes to a protocol's code (mutants) and hunts each.
 * A mutant is caught if a check fails, and otherwise it survives. A run is "infected" if the changed code computed
 * another value, and "diverged" if its events then differed from the original's.
 */
import { increment } from "../../data/maps.ts";
import { countOf, formatCount } from "../../explain/index.ts";
import { fitRows, paragraph, type Terminal } from "../output/terminal.ts";
import type { HuntedMutant, ListedMutant, MutateResult } from "../../app/mutate/result.ts";

type Style = Pick<Terminal, "paint" | "columns">;

const LONGEST_CODE = 100;

/** Rounds down, so that 99.6% is not shown as 100%. The small term keeps 0.29 from becoming 28%. */
const percent = (share: number): string => `${Math.floor(share * 100 + 1e-9)}%`;

/** Source on one line, without control characters. */
function excerpt(code: string): string {
  const line = code.replace(/[\s\p{Cc}]+/gu, " ");
  return line.length <= LONGEST_CODE ? line : `${line.slice(0, LONGEST_CODE / 2)}…${line.slice(-LONGEST_CODE / 2)}`;
}

function changeOf({ operator, original, replacement }: ListedMutant): string {
  if (operator === "DurableField") return `${excerpt(original)} is not durable`;
  return replacement === "" ? `drop ${excerpt(original)}` : `${excerpt(original)} → ${excerpt(replacement)}`;
}

export function mutantRows<Mutant extends ListedMutant>(
  mutants: readonly Mutant[],
  columns: number,
  note?: (mutant: Mutant) => string,
): string[] {
  const rows = mutants.map((mutant) => [
    `  ${mutant.file}:${mutant.line}:${mutant.column}`,
    ...(note ? [note(mutant)] : []),
    changeOf(mutant),
  ]);
  return fitRows(rows, columns);
}

function section(
  title: string,
  mutants: readonly HuntedMutant[],
  advice: string,
  { paint, columns }: Style,
  note?: (mutant: HuntedMutant) => string,
): string {
  if (mutants.length === 0) return "";
  const heading = paint.bold(paint.cyan(`${title} (${formatCount(mutants.length)})`));
  return [heading, paint.dim(paragraph(advice, columns, "  ")), ...mutantRows(mutants, columns, note)].join("\n");
}

function survivorSections({ mutants }: MutateResult, style: Style): string[] {
  const survivors = mutants.filter(({ status }) => status === "survived");
  return [
    section(
      "Executed, and nothing noticed",
      survivors.filter(({ infectedRuns }) => infectedRuns > 0),
      "Each is harmless, needs more runs, or breaks a guarantee that no invariant checks. 3/40 means that it changed the events of 3 of its 40 runs.",
      style,
      ({ divergedRuns, runs }) => `${divergedRuns}/${runs}`,
    ),
    section(
      "Executed, but never with a different result",
      survivors.filter(({ infectedRuns }) => infectedRuns === 0),
      "The original and the mutated condition always agreed. Either they are equivalent, or no run reached the case that separates them.",
      style,
    ),
    section(
      "Never executed",
      mutants.filter(({ status }) => status === "not-executed"),
      "No run reached this code. It needs other options, operations or faults, or it is dead.",
      style,
    ),
  ];
}

function caughtSection({ mutants }: MutateResult, { paint, columns }: Style): string {
  const counts = new Map<string, number>();
  for (const { caught } of mutants) if (caught) increment(counts, caught.by);
  const rows = [...counts].sort((a, b) => b[1] - a[1]).map(([check, count]) => [formatCount(count).padStart(5), check]);
  return rows.length === 0 ? "" : [paint.bold(paint.cyan("Caught by")), ...fitRows(rows, columns)].join("\n");
}

function originalFailure({ original: { failed, runs } }: MutateResult, { paint, columns }: Style): string {
  const [first] = failed;
  if (first === undefined) return "";
  const heading = `FAIL: the original protocol failed ${formatCount(failed.length)} of ${countOf(runs, "run")}`;
  const advice = "No mutant was hunted in those runs. `splitbrain hunt` finds and shrinks the failure; fix it first.";
  return [
    paint.bold(paint.red(heading)),
    paragraph(`seed ${first.seed}: ${first.message}`, columns, "  "),
    paragraph(advice, columns, "  "),
  ].join("\n");
}

function scoreLines(
  { score, caught, mutants, interval, generated, minScore = 0, ended }: MutateResult,
  { paint, columns }: Style,
): string {
  // oxlint-disable-next-line id-denylist -- The keys are the values of `ended` in the JSON result.
  const stopped = { all: "", time: " before the time limit", interrupted: " before the interruption" }[ended];
  if (score === null) return paint.bold(paint.yellow(`UNKNOWN: no mutant was hunted${stopped}`));
  const lines = [
    paint.bold(`Caught ${formatCount(caught)} of ${countOf(mutants.length, "mutant")} (${percent(score)})${stopped}`),
  ];
  if (interval !== undefined) {
    lines.push(
      paragraph(
        `This is a random sample. The score for all ${formatCount(generated)} is ${percent(interval[0])} to ${Math.ceil(interval[1] * 100)}%, at 95% confidence.`,
        columns,
      ),
    );
  }
  if (score < minScore) {
    lines.push(paint.bold(paint.red(`FAIL: the score is below ${Number((minScore * 100).toFixed(4))}%`)));
  }
  return lines.join("\n");
}

export function formatMutate(result: MutateResult, style: Style): string {
  const { protocol, original, firstSeed, runsPerMutant, cpuMs } = result;
  const budget = `${countOf(original.runs, "run")} from seed ${firstSeed} · at most ${formatCount(runsPerMutant)} per mutant · ${(cpuMs / 1000).toFixed(1)} s of CPU`;
  const heading = [style.paint.bold(`Mutants of ${protocol}`), style.paint.dim(paragraph(budget, style.columns))].join(
    "\n",
  );
  const sections = [
    heading,
    ...survivorSections(result, style),
    caughtSection(result, style),
    originalFailure(result, style),
    scoreLines(result, style),
  ];
  return [...sections, mutateLine(result)].filter((text) => text !== "").join("\n\n");
}

/** One line for scripts. New keys are added at the end. */
export function mutateLine({
  caught,
  survived,
  notExecuted,
  generated,
  original,
  firstSeed,
  ended,
}: MutateResult): string {
  const counts = `caught=${caught} survived=${survived} not-executed=${notExecuted} generated=${generated}`;
  return `mutate: ${counts} original-failed=${original.failed.length} first-seed=${firstSeed} ended=${ended}`;
}
