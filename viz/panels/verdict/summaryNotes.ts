/** The one-line notes above and below the steps in the summary panel. Each is undefined if it does not apply to the run. */
import { answerRows } from "../../../sim/explain/steps/text.ts";
import { h, withCode } from "../../dom.ts";
import { measurementOf, metricText } from "../../model/narrative/outcome.ts";
import type { RunSummary } from "../../model/narrative/story.ts";
import { openStepButton } from "../../step/replay.ts";
import type { View } from "../../view.ts";
import { figureIn } from "../plot/outline.ts";

/** The notes between the headline and the steps. */
export function openingNotes(view: View, summary: RunSummary): (HTMLElement | undefined)[] {
  const { repeatedEffect } = summary;
  return [
    missedWriteNote(view, summary),
    repeatedEffect === undefined ? undefined : note(`${repeatedEffect}.`),
    ...sideNotes(view, summary),
    suspectNote(view, summary),
  ];
}

function missedWriteNote({ session }: View, { missedWrite, focus }: RunSummary): HTMLElement | undefined {
  if (missedWrite === undefined) return undefined;
  const link = linkButton("Follow the write", () => session.showStep(focus));
  return note(`${missedWrite} `, link);
}

/** One note for each side of the violation, with a link to its step. */
function sideNotes({ session }: View, { rows, sides = [], steps }: RunSummary): HTMLElement[] {
  return answerRows({ rows, sides }).map(([label, text], side) => {
    const link = linkButton(label, () => session.showEvent(steps[sides[side]!.step]!.event));
    return note(link, ` ${text}`);
  });
}

/** The suspect is the step that probably has the bug. */
function suspectNote(view: View, { suspect, steps, rows = [] }: RunSummary): HTMLElement | undefined {
  if (suspect === undefined) return undefined;
  const step = steps[suspect.step];
  if (step === undefined) return undefined;

  // The full text cites the step's number, which a folded row hides.
  const text = rows.length > 0 ? (suspect.brief?.replace("\n", ". ") ?? suspect.text) : suspect.text;
  const contents = [h("strong", {}, "Suspect: "), ...withCode(text), " ", openStepButton(view, step.event)];
  return h("p", { class: "summary-note is-suspect" }, ...contents);
}

/** The steps end at the first violation, but a hunt's title may name a later one. */
export function laterViolationsNote({ run, session }: View, { kind }: RunSummary): HTMLElement | undefined {
  if (kind !== "violation") return undefined;

  const firstEventByInvariant = new Map<string, number>();
  for (const { type, title, event } of run.story.troubles) {
    if (type === "violation" && !firstEventByInvariant.has(title)) firstEventByInvariant.set(title, event);
  }
  const later = [...firstEventByInvariant].slice(1);
  if (later.length === 0) return undefined;

  const links = later.flatMap(([title, event], at) => [
    at === 0 ? "" : ", ",
    linkButton(title, () => session.showEvent(event)),
  ]);
  return note(h("strong", {}, "Also violated: "), ...links);
}

/** Stale reads are reported even if no expectation covers them. */
export function staleReadsNote(view: View): HTMLElement | undefined {
  const { run, session } = view;
  const { summary, staleReads = [] } = run.story;
  const isAboutConsistency = summary?.kind === "level" && summary.verdict === "fail";
  const hasStaleReads = Boolean(measurementOf(run.outcome, "staleness.share")?.value);
  if (isAboutConsistency || !hasStaleReads) return undefined;

  const events = [...staleReads];
  const goToNext = (): void => {
    const next = events.find((event) => event > session.event) ?? events[0]!;
    // The cluster must show this read's key, even if the user has chosen another.
    view.chosenKey = undefined;
    session.showOperation(figureIn(run).unsampled.find(({ endEvent }) => endEvent === next));
  };
  const shareText = `${metricText(run.outcome, "staleness.share")} of the reads were stale. `;
  return h(
    "p",
    { class: "summary-note is-stale" },
    summary?.facts === undefined && h("strong", {}, shareText),
    events.length > 0 && linkButton("Go to the next stale read", goToNext),
  );
}

export function bottleneckNote({ run: { outcome } }: View): HTMLElement | undefined {
  if (outcome.bottleneck === undefined) return undefined;
  return note(h("strong", {}, "Bottleneck: "), `${outcome.bottleneck}.`);
}

/** The scenario's description and the like. It starts open if the run failed. */
export function scenarioNotes({ notes, verdict }: RunSummary): HTMLElement | undefined {
  if (notes.length === 0) return undefined;

  const title = h("summary", {}, h("strong", {}, "Scenario and notes"));
  const paragraphs = notes.map(({ term, text }) => note(h("strong", {}, `${term}: `), ...withCode(text)));
  return h("details", { class: "disclosure", open: verdict === "fail" }, title, ...paragraphs);
}

export const note = (...contents: ReturnType<typeof withCode>): HTMLElement =>
  h("p", { class: "summary-note" }, ...contents);

const linkButton = (label: string | undefined, click: () => void): HTMLElement =>
  h("button", { type: "button", class: "link", click }, label);
