/**
 * The panel "What happened". From top to bottom it has the outcome in a sentence, the numbered steps that led to it, and
 * notes and tables about the run. A click on a step jumps to its event, and as the replay moves, the current step is
 * marked and scrolled into view. summaryNotes.ts builds the notes.
 */
import type { Step } from "../../../sim/explain/steps/index.ts";
import { skippedText } from "../../../sim/explain/steps/text.ts";
import { formatStepTimes } from "../../../sim/text/times.ts";
import { h, setAttribute, setText, withCode } from "../../dom.ts";
import { openingStep } from "../../model/narrative/opening.ts";
import { isNeutral } from "../../model/narrative/outcome.ts";
import { currentRow } from "../../model/narrative/rows.ts";
import type { RunSummary } from "../../model/narrative/story.ts";
import { firstClause } from "../../panes/heading.ts";
import type { Panel, View } from "../../view.ts";
import { rowList } from "./failureRows.ts";
import { hideCutLine } from "../fitting.ts";
import { impactTables } from "../plot/impact.ts";
import { remarkElements } from "./remarks.ts";
import { settingsTable } from "../settings.ts";
import {
  bottleneckNote,
  laterViolationsNote,
  note,
  openingNotes,
  scenarioNotes,
  staleReadsNote,
} from "./summaryNotes.ts";

/** Undefined for a run without a result, such as a truncated trace. */
export function summaryPanel(view: View, title = "What happened"): Panel | undefined {
  const { summary } = view.run.story;
  if (summary === undefined) return undefined;
  const { steps } = summary;

  const buttons = stepButtons(view, summary);
  const items = buttons.map((button, index) => stepItem(button, steps[index]!));
  // A failure may be summarized in a few rows, each of which unfolds into its steps.
  const rows = summary.rows?.length ? rowList(view, summary, items) : undefined;
  const stepList = steps.length === 0 ? undefined : (rows?.element ?? h("ol", { class: "steps" }, ...items));

  const body = panelBody(view, summary, stepList);
  const head = h("div", { class: "panel-head" }, h("h2", {}, title), hideButton(body));
  const element = h("section", { class: "panel summary", "aria-label": title }, head, body);
  hideCutLine(body, element);

  const failureStep = summary.verdict === "fail" ? summary.focus : undefined;
  let markedStep = -1;
  // The replay opens on a late step. Until another is chosen, the list scrolls only as far as that step's row. The
  // failure itself is in no row.
  let staysAtTop = rows !== undefined || (summary.sides?.length ?? 0) > 0;
  function scrollToMarkedStep(): void {
    const isFailure = markedStep === failureStep;
    if (!staysAtTop || isFailure) return scrollToStep(buttons[markedStep], body, isFailure);

    const markedRow = rows?.element.querySelector<HTMLElement>(".row-heading[aria-current]");
    if (markedRow) scrollToStep(markedRow, body);
  }
  new ResizeObserver(scrollToMarkedStep).observe(body);

  return {
    element,
    update() {
      const current = currentStep(view);
      buttons.forEach((button, index) => setAttribute(button, "aria-current", index === current ? "step" : undefined));
      if (current === markedStep) return;

      if (staysAtTop) staysAtTop = markedStep === -1 && steps[current]?.event === steps[openingStep(summary)]?.event;
      markedStep = current;
      rows?.select(current, !staysAtTop);
      scrollToMarkedStep();
    },
  };
}

function panelBody(view: View, summary: RunSummary, stepList: HTMLElement | undefined): HTMLElement {
  const { kind, verdict, remarks, facts } = summary;
  // A violation stands whatever the remarks say, so none of them starts open.
  const isViolation = verdict === "fail" && (kind === "violation" || kind === "level");
  const otherFacts = facts?.rest ?? [];

  return h(
    "div",
    { class: "summary-body", tabindex: 0, role: "group", "aria-label": "Steps" },
    headlineOf(view, summary),
    ...openingNotes(view, summary),
    stepList,
    laterViolationsNote(view, summary),
    ...remarkElements(remarks, isViolation ? 0 : undefined),
    ...otherFacts.map((text) => note(...withCode(`${text}.`))),
    staleReadsNote(view),
    impactTables(view),
    settingsTable(view),
    bottleneckNote(view),
    scenarioNotes(summary),
  );
}

/** The step that is playing, or that of the sequence diagram's row at this event, or the one that the replay is at. */
function currentStep({ run, session }: View): number {
  const row = run.story.sequence?.[currentRow(session)];
  const stepOfRow = row?.event === session.event ? row.step : undefined;
  return session.playedStep ?? stepOfRow ?? session.currentStep;
}

function headlineOf(view: View, summary: RunSummary): HTMLElement {
  const contents = [...headlineContents(summary), distantFailure(summary)];
  return h("p", { class: `summary-headline is-${toneOf(view, summary)}` }, ...contents);
}

/** If the replay opens on a suspect, the failure's step may be far down the list. So the headline states it. */
function distantFailure(summary: RunSummary): HTMLElement | undefined {
  const { steps, focus, verdict, headline, facts } = summary;
  const text = steps[focus]?.text;
  if (text === undefined || verdict !== "fail" || openingStep(summary) === focus) return undefined;
  return (facts?.text || headline).includes(text) ? undefined : h("small", {}, text);
}

function headlineContents({ facts, headline, kind, verdict, absentBug }: RunSummary): ReturnType<typeof withCode> {
  // The scenario is meant to catch a bug, which this run does not have.
  if (absentBug) {
    const bug = h("small", {}, h("strong", {}, "The bug: "), ...withCode(absentBug.summary));
    return [...withCode(headline), bug];
  }
  if (!facts?.text) return withCode(headline);

  // The report's headline, `facts.text`, starts with a failure. The header already shows a pass.
  const isUndecided = kind === "none" && verdict === "unknown";
  return [...withCode(facts.text), isUndecided && h("small", {}, ...withCode(headline))];
}

/** A pass is green only if nothing bad happened on the way. */
function toneOf({ run: { outcome, story } }: View, { verdict, steps }: RunSummary): string {
  if (verdict !== "pass") return verdict;

  const hasBadFact = story.result?.facts?.some(({ kind }) => kind !== "completed");
  const hasHarmfulStep = steps.some(({ kind }) => kind === "harm");
  const hasNeutralCheck = outcome.checks.some((check) => isNeutral(outcome, check));
  return hasBadFact || hasHarmfulStep || hasNeutralCheck ? "neutral" : "pass";
}

function hideButton(body: HTMLElement): HTMLElement {
  const button = h("button", { type: "button", class: "link", "aria-expanded": "true" }, "Hide");
  button.addEventListener("click", () => {
    body.hidden = !body.hidden;
    button.setAttribute("aria-expanded", String(!body.hidden));
    setText(button, body.hidden ? "Show" : "Hide");
  });
  return button;
}

function stepButtons({ run, session }: View, { steps, suspect }: RunSummary): HTMLElement[] {
  const times = formatStepTimes(steps.map(({ timeNs }) => timeNs));

  return steps.map(({ kind, text, handler }, index) => {
    const isSuspect = suspect?.step === index;
    const sourceLine = (isSuspect && suspect.place) || run.story.places?.[index];
    const [clause, rest] = firstClause(text);
    const description = h(
      "span",
      { class: "step-text" },
      clause,
      h("span", { class: "step-rest" }, rest),
      handlerLabel(handler, sourceLine),
      isSuspect && h("strong", { class: "suspect-tag" }, "suspect"),
    );

    return h(
      "button",
      { type: "button", class: `step is-${kind}`, click: () => session.showStep(index) },
      h("span", { class: "step-number" }, String(index + 1)),
      description,
      h("span", { class: "step-time" }, times[index]),
    );
  });
}

/** The handler's name, and its line in the source if that is known. A restart is labelled only with a line. */
function handlerLabel(handler: string | undefined, sourceLine: string | undefined): HTMLElement | undefined {
  if (handler === undefined) return undefined;
  if (handler === "restart" && sourceLine === undefined) return undefined;

  const line = sourceLine && h("span", { class: "step-line" }, `, ${sourceLine}`);
  return h("span", { class: "step-place" }, ` ${handler}`, line);
}

function stepItem(button: HTMLElement, step: Step): HTMLElement {
  const skipped = skippedText(step);
  const details = step.details?.map((line) => h("p", { class: "step-detail" }, line)) ?? [];
  return h("li", {}, skipped && h("p", { class: "step-skipped" }, skipped), button, ...details);
}

/**
 * The headline stays in view, so nothing scrolls if there is no room for it and two such steps. Only a failure does.
 */
function scrollToStep(button: HTMLElement | undefined, body: HTMLElement, isFailure = false): void {
  if (button === undefined) return;
  const itemBox = button.parentElement!.getBoundingClientRect();
  const bodyBox = body.getBoundingClientRect();
  const headline = body.firstElementChild!;

  const hasRoom = headline.clientHeight + 2 * button.clientHeight <= bodyBox.height;
  body.classList.toggle("has-fixed-headline", hasRoom);
  if (!hasRoom && !isFailure) return;

  // It scrolls down until the step's end is visible, but keeps its start below the headline, which may mean scrolling up.
  const spaceBelowHeadline = itemBox.top - (hasRoom ? headline.getBoundingClientRect().bottom : bodyBox.top);
  const overflowAtBottom = Math.max(0, itemBox.bottom - bodyBox.bottom);
  body.scrollTop += Math.min(spaceBelowHeadline, overflowAtBottom);
}
