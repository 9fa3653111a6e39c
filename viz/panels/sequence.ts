/**
 * A failure as a sequence diagram. A lifeline is the vertical line of one participant. The diagram is a CSS grid with
 * two tracks (columns) for each lifeline, and the lifeline is the grid line between them. A fold is a row that sums up
 * omitted messages.
 *
 * Services have long labels, which wrap between two lifelines so that none crosses them. A protocol's labels may cross.
 */
import { formatStepTimes } from "../../sim/text/times.ts";
import { SERVICES } from "../../sim/trace/service-names.ts";
import { h, setAttribute } from "../dom.ts";
import { violatedStates } from "../model/narrative/evidence.ts";
import { currentRow } from "../model/narrative/rows.ts";
import type { Lifeline, SequenceRow } from "../model/narrative/story.ts";
import type { Panes } from "../panes/panes.ts";
import type { Panel, View } from "../view.ts";
import { sequenceSvg } from "../worker/sequence/svg.ts";
import { figureIn } from "./plot/outline.ts";
import { saveButton } from "./plot/save.ts";

/** The CSS grid line of a lifeline. Lines count from 1, and the first track is the gutter with the times. */
const lineOf = (column: number): number => 3 + 2 * column;

const spanning = (a: number, b: number): string => `grid-column: ${Math.min(a, b)} / ${Math.max(a, b)}`;

/** Undefined if the run has no diagram. */
export function sequencePanel(view: View, panes: Panes): Panel | undefined {
  const { sequence: rows, lifelines } = view.run.story;
  if (rows === undefined || lifelines === undefined) return undefined;

  const close = h(
    "button",
    { type: "button", class: "link", click: () => panes.toggleSequence() },
    "Show the timeline",
  );
  const save = saveButton(`${view.run.story.header.scenario} sequence`, (options) =>
    sequenceSvg(figureIn(view.run), view.run.story, options),
  );
  const caption = isOfServices(view) ? "What touched the data" : "In order of arrival";
  const parts = [h("h2", {}, "Sequence"), h("p", { class: "panel-caption" }, caption), save, close];
  const head = h("div", { class: "panel-head" }, ...parts);

  // A row shows its time only if that differs from the previous row's.
  const times = formatStepTimes(rows.map(({ timeNs }) => timeNs)).map((time, at) => (isFold(rows[at]!) ? "" : time));
  const buttons = rows.map((row, at) => rowButton(view, row, at, times[at] === times[at - 1] ? "" : times[at]!));
  const violated = violatedStates(view.run.story).map(({ node }) => node);
  const names = h("div", { class: "flow-names" }, ...lifelines.map((lifeline, at) => heading(lifeline, at, violated)));
  const lines = lifelines.map((_, at) => h("span", { style: `grid-column: ${lineOf(at)}` }));
  const grid = h(
    "div",
    { class: isOfServices(view) ? "flow" : "flow is-wide", style: `--tracks: ${2 * lifelines.length}` },
    h("div", { class: "flow-lines" }, ...lines),
    names,
    ...buttons,
  );
  grid.style.setProperty("--longest-time", String(Math.max(...times.map(({ length }) => length))));
  const box = h("div", { class: "sequence-box", role: "group", "aria-label": "Diagram" }, grid);

  let currentIndex = -1;
  const scrollToCurrent = (): void => {
    const button = buttons[currentIndex];
    if (button === undefined) return;
    const maxScrollTop = button.offsetTop - names.offsetHeight;
    const rowBottom = button.offsetTop + button.offsetHeight;
    box.scrollTop = Math.min(maxScrollTop, Math.max(box.scrollTop, rowBottom - box.clientHeight));
  };
  // A long caption below the diagram takes some of its height.
  new ResizeObserver(scrollToCurrent).observe(box);

  return {
    element: h("section", { class: "panel sequence has-lanes", "aria-label": "Sequence" }, head, box),
    resize: scrollToCurrent,
    update() {
      const current = currentRow(view.session);
      if (current === currentIndex) return;
      currentIndex = current;
      buttons.forEach((button, at) => setAttribute(button, "aria-current", at === current ? "step" : undefined));
      scrollToCurrent();
    },
  };
}

const isOfServices = ({ run }: View): boolean => run.story.header.protocol === SERVICES;

const isFold = ({ type }: SequenceRow): boolean => type === "fold";

function heading({ name, detail, node }: Lifeline, at: number, violated: readonly string[]): HTMLElement {
  const kind = violated.includes(node ?? name) ? "flow-name is-violated" : "flow-name";
  return h(
    "span",
    { class: kind, title: detail || node, style: spanning(lineOf(at) - 1, lineOf(at) + 1) },
    h("strong", {}, name),
    h("span", {}, detail),
  );
}

function rowButton(view: View, row: SequenceRow, at: number, time: string): HTMLElement {
  const { run, session } = view;
  const { type, from, to, label, change, place, step = -1 } = row;
  const kind = run.story.summary?.steps[step]?.kind;
  const badge = kind !== undefined && h("span", { class: `step-number step-badge is-${kind}` }, String(step + 1));
  const sender = run.story.lifelines?.[from]?.name;
  const title = [sender && `${sender}:`, label, change, place].filter(Boolean).join(" ");

  const text = h("span", { class: "flow-label" }, label);
  const below = h("span", { class: "flow-remarks" }, change, place && h("span", { class: "flow-place" }, place));
  const suspect = run.story.summary?.suspect;
  const isSuspect = suspect?.step === step;
  if (isSuspect) below.append(h("strong", { class: "suspect-tag" }, "suspect"));

  const parts = from === to ? [noteElement(view, row, text, below)] : arrowElements(view, row, text, below);
  return h(
    "button",
    {
      type: "button",
      class: `flow-row is-${type}${kind === "harm" ? " is-harm" : ""}${isSuspect ? " is-suspect" : ""}`,
      title,
      click: () => session.showRow(at),
    },
    h("span", { class: "flow-gutter" }, h("span", { class: "flow-time" }, time), badge),
    ...parts,
  );
}

/** The `grid-column` style from a row's one lifeline to its other, and `reach` tracks further on both sides. */
function tracksAround({ run }: View, { from, to }: SequenceRow, reach: number): string {
  const end = lineOf(run.story.lifelines!.length) - 1;
  return spanning(Math.max(2, lineOf(Math.min(from, to)) - reach), Math.min(end, lineOf(Math.max(from, to)) + reach));
}

/** In characters. A note up to this length stays in its column, where it is centred even on an outer lifeline. */
const LONG_NOTE = 24;

/** A row that stays on one lifeline, or that has none and spans them all. */
function noteElement(view: View, row: SequenceRow, ...texts: HTMLElement[]): HTMLElement {
  const isWide = !isOfServices(view) && row.label.length + row.change.length > LONG_NOTE;
  const style = row.from < 0 ? "grid-column: 2 / -1" : tracksAround(view, row, isWide ? 2 : 1);
  // A wide note covers other lifelines too, so it starts with the name of the lifeline that it belongs to.
  const owner = isWide && row.type !== "fault" ? view.run.story.lifelines?.[row.from]?.name : undefined;
  if (owner !== undefined && !row.label.startsWith(owner)) {
    texts[0]!.prepend(h("strong", {}, owner), row.type === "note" ? " " : " to itself: ");
  }
  return h("span", { class: "flow-note", style }, ...texts);
}

/** A message between two lifelines: its label, its arrow, and the remarks below it. */
function arrowElements(view: View, row: SequenceRow, label: HTMLElement, remarks: HTMLElement): HTMLElement[] {
  const { from, to } = row;
  const firstGapStyle = spanning(lineOf(from), lineOf(from + Math.sign(to - from)));
  for (const text of [label, remarks]) {
    setAttribute(text, "style", isOfServices(view) ? firstGapStyle : tracksAround(view, row, 1));
  }
  const style = spanning(lineOf(from), lineOf(to));
  return [label, h("span", { class: `flow-arrow ${to < from ? "to-left" : "to-right"}`, style }), remarks];
}
