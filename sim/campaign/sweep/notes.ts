/** What qualifies a sweep's figures: the warnings, lower bounds and caveats of its runs, each kind counted once. */
import { templateOf } from "../../explain/free-text.ts";
import { countOf, formatCount } from "../../explain/index.ts";
import { metricInfo } from "../../metrics/index.ts";
import { splitSlice } from "../../metrics/slices.ts";
import type { Outcome } from "../jobs/job.ts";
import type { SweepPlan, SweptCell } from "./sweep.ts";

export interface Note {
  readonly kind: "warning" | "lowerBound" | "caveat" | "aborted" | "outdated";
  /** The metrics that it is about, if any. */
  readonly metrics: readonly string[];
  readonly runs: number;
  /** The first of those runs, and what it said. */
  readonly seed: number;
  readonly text: string;
}

/** By what makes two notes the same. */
export type Notes = Map<string, Note>;

/** A run that reached the event limit has a message, even if it failed before that. */
export const isAborted = ({ kind, message }: Outcome): boolean =>
  kind === "endless" || kind === "died" || kind === "error" || (kind === "fail" && message !== undefined);

export function addNote<One extends Note>(notes: Map<string, One>, key: string, note: One): void {
  const known = notes.get(key) ?? { ...note, runs: 0 };
  notes.set(key, {
    ...known,
    runs: known.runs + note.runs,
    metrics: [...new Set([...known.metrics, ...note.metrics])],
  });
}

/** The same for 292 and 5,021. */
const topicOf = (text: string): string => templateOf(text.replace(/,(?=\d)/g, ""));

export function notesOf(outcome: Outcome): Notes {
  const { seed, qualifiers } = outcome;
  const notes: Notes = new Map();
  const add = (kind: Note["kind"], topic = "", text = "", metrics: string[] = []): void => {
    const key = `${kind} ${topic}`;
    addNote(notes, key, { kind, metrics, runs: notes.has(key) ? 0 : 1, seed, text });
  };
  if (isAborted(outcome)) add("aborted");
  else if (qualifiers === undefined) add("outdated");
  const { warnings = [], lowerBounds = {}, caveats = {} } = qualifiers ?? {};
  for (const text of warnings) add("warning", topicOf(text), text);
  for (const [name, text] of Object.entries(lowerBounds)) add("lowerBound", splitSlice(name).metric, text, [name]);
  for (const [name, text] of Object.entries(caveats))
    add("caveat", `${splitSlice(name).metric} ${topicOf(text)}`, text, [name]);
  return notes;
}

const MOST_WARNINGS = 12;

/** A note's metrics are slices of one metric. */
function subjectOf(metrics: readonly string[]): string {
  const { metric } = splitSlice(metrics[0]!);
  if (metrics.length === 1) return metrics[0]!;
  return metrics.includes(metric) ? `${metric} or its slices` : `some slices of ${metric}`;
}

/** One sentence for each kind of note in any cell, and for each requested metric without a value. */
export function noteTexts({ measure, optional = [] }: SweepPlan, cells: readonly SweptCell[]): string[] {
  const all = new Map<string, Note & { readonly key: string }>();
  for (const { samples } of cells) for (const [key, note] of samples.notes) addNote(all, key, { ...note, key });
  const omitted = new Set([...all.values()].filter(({ kind }) => kind === "warning").slice(MOST_WARNINGS));
  const unmeasured = measure.filter((name) => !optional.includes(name) && cells.every(({ metrics }) => !metrics[name]));
  return [
    ...unmeasured.map((name) => `${name} has no value in any run. ${metricInfo(name)?.ifUnmeasured ?? ""}`.trim()),
    ...[...all.values()].filter((note) => !omitted.has(note)).map((note) => noteText(note, note.key, cells)),
    ...(omitted.size > 0 ? [`The JSON result lists ${countOf(omitted.size, "more warning")}.`] : []),
  ];
}

function noteText({ kind, metrics, runs, seed, text }: Note, key: string, cells: readonly SweptCell[]): string {
  const affected = cells.filter(({ samples }) => samples.notes.has(key));
  const total = affected.reduce((sum, cell) => sum + cell.runs, 0);
  const [first, isOne] = [`\`${Object.values(affected[0]!.settings).join(", ")}\``, affected.length === 1];
  const where = affected.length === cells.length ? "" : ` of ${isOne ? first : countOf(affected.length, "cell")}`;
  const share = `${formatCount(runs)} of ${countOf(total, "run")}${where}`;
  const example = `${text} (seed ${seed}${isOne ? "" : ` of ${first}`})`;
  switch (kind) {
    case "aborted":
      return `The figures leave out ${share}, which did not reach the end.`;
    case "outdated":
      return `An earlier release recorded ${share}, without lower bounds or warnings. For those, start a new sweep.`;
    case "warning":
      return `In ${share}: ${example}.`;
    case "lowerBound":
      return `Only a lower bound is known for ${subjectOf(metrics)} in ${share}: ${example}.`;
    case "caveat": {
      const isPooled = affected[0]!.metrics[metrics[0]!]?.pooled !== undefined;
      return `Caveat for ${subjectOf(metrics)}${isPooled ? ", before pooling," : ""} in ${share}: ${example}.`;
    }
  }
}
