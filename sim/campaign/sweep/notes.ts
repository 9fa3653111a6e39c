/**
 * The notes under a sweep's table: the warnings, lower bounds and caveats of its runs. Notes with the same key (their
 * kind and topic) are merged and counted, first within a cell and then across cells. Each becomes one sentence, such
 * as "Only a lower bound is known for latency.p99 in 3 of 20 runs".
 *
 * - A *cell* is one combination of the sweep's settings.
 * - A *slice* is a metric for a part of the run or of its operations, such as `latency.p99@europe`.
 * - A run's *qualifiers* say which metrics are only lower bounds, which have caveats, and which checks were
 *   skipped.
 * - A *remark* is any other note on a run. Its severity "harm" means damage, such as lost writes, that no
 *   expectation covers.
 */
import { sumBy } from "../../data/sum.ts";
import { countOf, formatCount, listOf } from "../../explain/index.ts";
import { bySeriousness, remarkKey } from "../../explain/remarks/remark.ts";
import { MOST_REMARKS } from "../../explain/remarks/words.ts";
import { uncheckedText } from "../../explain/unchecked.ts";
import { metricInfo } from "../../metrics/index.ts";
import { splitSlice } from "../../metrics/slices.ts";
import type { Outcome } from "../jobs/job.ts";
import type { RemarkOfRuns } from "../tally/tally.ts";
import { emptyPeriodText, setupNotes } from "./setup-words.ts";
import { shownMetrics } from "./shown.ts";
import type { SweepPlan, SweptCell } from "./sweep.ts";
import { phaseWarnings } from "./phases.ts";
import { groupBy } from "../../data/group-by.ts";

export interface Note {
  /**
   * "outdated": an earlier release recorded the run, without qualifiers. "redefined": another release recorded it,
   * and may have defined the metrics differently.
   */
  readonly kind: "warning" | "lowerBound" | "caveat" | "skipped" | "aborted" | "outdated" | "redefined";
  /** The metrics or skipped checks that it is about, if any. */
  readonly metrics: readonly string[];
  readonly runs: number;
  /** The seed of the first of those runs, and its text. */
  readonly seed: number;
  readonly text: string;
}

/** By key. Notes with the same key are merged. */
export type Notes = Map<string, Note>;

/** Whether the run ended early. A failed run has a `message` only if it went on to reach the event limit. */
export const isAborted = ({ kind, message }: Outcome): boolean =>
  kind === "endless" || kind === "died" || kind === "error" || (kind === "fail" && message !== undefined);

/** Merges a note into the one with its key. The first note keeps its seed and text. */
export function addNote<AnyNote extends Note>(notes: Map<string, AnyNote>, key: string, note: AnyNote): void {
  const known = notes.get(key) ?? { ...note, runs: 0 };
  notes.set(key, {
    ...known,
    runs: known.runs + note.runs,
    metrics: [...new Set([...known.metrics, ...note.metrics])],
  });
}

/** The notes of one run. Its remarks are not among them; see `remarkNotes`. */
export function notesOf(outcome: Outcome): Notes {
  const { seed, qualifiers } = outcome;
  const notes: Notes = new Map();
  const add = (kind: Note["kind"], topic = "", text = "", metrics: string[] = []): void => {
    const key = `${kind} ${topic}`;
    // The run counts once for a key, however many metrics share it.
    addNote(notes, key, { kind, metrics, runs: notes.has(key) ? 0 : 1, seed, text });
  };

  if (isAborted(outcome)) add("aborted");
  else if (qualifiers === undefined) add("outdated");
  if (outcome.hasOtherMetrics) add("redefined");

  const { lowerBounds = {}, caveats = {}, skipped = [] } = qualifiers ?? {};
  for (const [name, text] of Object.entries(lowerBounds)) add("lowerBound", splitSlice(name).metric, text, [name]);
  for (const [name, text] of Object.entries(caveats)) add("caveat", splitSlice(name).metric, text, [name]);
  for (const { name, reason } of skipped) add("skipped", reason, reason.replace(/\.$/, ""), [name]);
  return notes;
}

/** The first part of a metric's name, such as `latency` for `latency.p99`. `unavailable` counts as `availability`. */
const familyOf = (metric: string): string => metric.split(/[.@]/)[0]!.replace("unavailable", "availability");

/** Harm needs no warning if the sweep measures it. Faults that did not happen have a separate warning. */
const needsNoWarning = (harm: string, measured: readonly string[]): boolean =>
  harm === "faults" || measured.some((metric) => familyOf(metric) === familyOf(harm));

/** A warning for each remark, except for harm that the table already shows. */
export function remarkNotes(remarks: readonly RemarkOfRuns[], measured: readonly string[]): Notes {
  const notes: Notes = new Map();
  for (const remark of remarks) {
    const { severity, subject, runs, seed } = remark;
    if (severity === "harm" && needsNoWarning(subject, measured)) continue;
    const text = severity === "harm" ? uncheckedText([{ name: subject, text: remark.text }]) : remark.text;
    notes.set(remarkKey(remark), { kind: "warning", metrics: [], runs, seed, text });
  }
  return notes;
}

/** How a sentence names a note's metrics, which are all one metric or its slices. */
function subjectOf(metrics: readonly string[]): string {
  const { metric } = splitSlice(metrics[0]!);
  if (metrics.length === 1) return metrics[0]!;
  return metrics.includes(metric) ? `${metric} or its slices` : `some slices of ${metric}`;
}

export interface NoteText {
  readonly text: string;
  /** Whether it is only background and no warning, such as a caveat for a metric that the user did not ask for. */
  readonly isRoutine: boolean;
}

export const noteTexts = (...args: Parameters<typeof sweepNotes>): string[] =>
  sweepNotes(...args).map(({ text }) => text);

/** One sentence for each kind of note in any cell, and for each requested metric without a value. */
export function sweepNotes(plan: SweepPlan, cells: readonly SweptCell[], mostRemarks = MOST_REMARKS): NoteText[] {
  const { measure, cells: planned } = plan;
  const optional = [...(plan.optional ?? []), ...(plan.added ?? [])];

  // Merge the notes of all cells. The warnings are ordered with the most serious first.
  const merged = new Map<string, Note & { readonly key: string }>();
  for (const { samples } of cells) for (const [key, note] of samples.notes) addNote(merged, key, { ...note, key });
  const ranked = cells.flatMap(({ samples }) => samples.tally.remarks).sort(bySeriousness);
  const remarks = [...new Set(ranked.map(remarkKey))].flatMap((key) => merged.get(key) ?? []);

  const total = sumBy(cells, (cell) => cell.runs);
  // The warning about mixed definitions is pointless if another release recorded every run.
  const isRedefinedInAll = ({ kind, runs }: Note): boolean => kind === "redefined" && runs === total;
  const shown = shownMetrics(plan, cells);
  // A lower bound or a caveat needs no note if the table does not show its metric.
  const isHidden = ({ kind, metrics }: Note): boolean =>
    (kind === "lowerBound" || kind === "caveat") && !metrics.some((metric) => shown.includes(metric));
  const figureNotes = [...merged.values()].filter(
    (note) => note.kind !== "warning" && !isRedefinedInAll(note) && !isHidden(note),
  );

  const labelOf = ({ settings }: SweptCell): string =>
    planned.find((cell) => cell.settings === settings)?.label ?? Object.values(settings).join(", ");
  const unmeasured = measure.filter((name) => !optional.includes(name) && cells.every(({ metrics }) => !metrics[name]));

  const background = new Set(ranked.filter(({ severity }) => severity === "note").map(remarkKey));
  const isRoutine = ({ kind, key, metrics }: Note & { readonly key: string }): boolean =>
    kind === "caveat" ? metrics.every((metric) => optional.includes(metric)) : background.has(key);

  const omitted = remarks.length - mostRemarks;
  const omittedText = `The JSON result lists ${countOf(omitted, "more warning")}.`;

  return [
    ...(plan.settingsRemarks ?? []).map(({ text }) => ({ text, isRoutine: false })),
    ...phaseWarnings(cells).map((text) => ({ text, isRoutine: false })),
    ...[...setupNotes(plan), ...(plan.design ? [] : identicalNotes(cells, labelOf))].map((text) => ({
      text,
      isRoutine: true,
    })),
    ...unmeasured.map((name) => ({
      text: `${name} has no value in any run. ${metricInfo(name)?.ifUnmeasured ?? ""}`.trim(),
      isRoutine: false,
    })),
    ...emptyPeriodNotes(plan, cells).map((text) => ({ text, isRoutine: false })),
    ...[...remarks.slice(0, mostRemarks), ...figureNotes].map((note) => ({
      text: noteText(note, note.key, cells, labelOf),
      isRoutine: isRoutine(note),
    })),
    ...(omitted > 0 ? [{ text: omittedText, isRoutine: remarks.slice(mostRemarks).every(isRoutine) }] : []),
  ];
}

/** One note, for the first cell and metric that lack their period. */
function emptyPeriodNotes({ setups = [], measure }: SweepPlan, cells: readonly SweptCell[]): string[] {
  const texts = setups.flatMap((setup, at) =>
    measure.flatMap((name) => emptyPeriodText(name, setup, cells[at]!) ?? []),
  );
  return texts.slice(0, 1);
}

/** Names the cells whose runs had the same digests and figures with every seed. */
function identicalNotes(cells: readonly SweptCell[], labelOf: (cell: SweptCell) => string): string[] {
  const withDigests = cells.filter(
    ({ runs, samples }) => runs > 0 && samples.outcomes.every(({ digest }) => digest !== ""),
  );
  const byRuns = groupBy(withDigests, ({ samples }) => samples.fingerprint);
  const [first, ...others] = [...byRuns.values()].filter(({ length }) => length > 1);
  if (first === undefined) return [];

  const labels = first.slice(0, 3).map((cell) => `\`${labelOf(cell)}\``);
  const named = listOf(first.length > 3 ? [...labels, countOf(first.length - 3, "other cell")] : labels);
  const more = others.length === 0 ? "" : ` So did the cells of ${countOf(others.length, "other group")}.`;
  return [`${named} ran identically with every seed: what differs between them had no effect on these runs.${more}`];
}

/** The sentence for a merged note: how many runs of which cells it affects, and an example from the first. */
function noteText(
  { kind, metrics, runs, seed, text }: Note,
  key: string,
  cells: readonly SweptCell[],
  labelOf: (cell: SweptCell) => string,
): string {
  const affected = cells.filter(({ samples }) => samples.notes.has(key));
  const total = sumBy(affected, (cell) => cell.runs);
  const firstLabel = `\`${labelOf(affected[0]!)}\``;
  const isSingleCell = affected.length === 1;

  const cellsText = isSingleCell ? firstLabel : countOf(affected.length, "cell");
  const where = affected.length === cells.length ? "" : ` of ${cellsText}`;
  const share = `${formatCount(runs)} of ${countOf(total, "run")}${where}`;
  const example = `${text} (seed ${seed}${isSingleCell ? "" : ` of ${firstLabel}`})`;

  switch (kind) {
    case "aborted":
      return `The figures leave out ${share}, which did not reach the end.`;
    case "outdated":
      return `An earlier release recorded ${share}, without lower bounds or warnings. For those, start a new sweep.`;
    case "redefined":
      return (
        `Another release recorded ${share}, and may have defined metrics such as availability differently. ` +
        "The figures mix both definitions. To avoid that, repeat the sweep without --resume."
      );
    case "warning":
      return `In ${share}: ${example}.`;
    case "skipped":
      return `Skipped ${listOf(metrics.map((name) => `\`${name}\``))} in ${share}: ${text}.`;
    case "lowerBound":
      return `Only a lower bound is known for ${subjectOf(metrics)} in ${share}: ${example}.`;
    case "caveat": {
      const isPooled = affected[0]!.metrics[metrics[0]!]?.pooled !== undefined;
      return `Caveat for ${subjectOf(metrics)}${isPooled ? ", before pooling," : ""} in ${share}: ${example}.`;
    }
  }
}
