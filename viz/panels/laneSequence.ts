/**
 * The sequence of a failure of services, as a grid with two tracks for each lifeline. A label wraps between its
 * sender's lifeline and the next one, and a note within its own column.
 */
import { formatStepTimes } from "../../sim/text/times.ts";
import { h, setAttribute } from "../dom.ts";
import { currentRow } from "../model/narrative/rows.ts";
import type { Lifeline, SequenceRow } from "../model/narrative/story.ts";
import type { Panel, View } from "../view.ts";

/** The grid line of a lifeline. The first track is the gutter. */
const lineOf = (column: number): number => 3 + 2 * column;

const spanning = (a: number, b: number): string => `grid-column: ${Math.min(a, b)} / ${Math.max(a, b)}`;

export function laneSequencePanel(view: View, head: HTMLElement, lifelines: readonly Lifeline[]): Panel {
  const rows = view.run.story.sequence ?? [];
  const times = formatStepTimes(rows.map(({ timeNs }) => timeNs));
  const buttons = rows.map((row, at) => rowButton(view, row, at, times[at] === times[at - 1] ? "" : times[at]!));
  const names = h("div", { class: "flow-names" }, ...lifelines.map(heading));
  const lines = lifelines.map((_, at) => h("span", { style: `grid-column: ${lineOf(at)}` }));
  const grid = h(
    "div",
    { class: "flow", style: `--tracks: ${2 * lifelines.length}` },
    h("div", { class: "flow-lines" }, ...lines),
    names,
    ...buttons,
  );
  const box = h("div", { class: "sequence-box", role: "group", "aria-label": "Diagram" }, grid);
  let shown = -1;
  const reveal = (): void => {
    const button = buttons[shown];
    if (button === undefined) return;
    const [highest, lowest] = [button.offsetTop - names.offsetHeight, button.offsetTop + button.offsetHeight];
    box.scrollTop = Math.min(highest, Math.max(box.scrollTop, lowest - box.clientHeight));
  };
  return {
    element: h("section", { class: "panel sequence has-lanes", "aria-label": "Sequence" }, head, box),
    resize: reveal,
    update() {
      const current = currentRow(view.session);
      if (current === shown) return;
      shown = current;
      buttons.forEach((button, at) => setAttribute(button, "aria-current", at === current ? "step" : undefined));
      reveal();
    },
  };
}

function heading({ name, detail }: Lifeline, at: number): HTMLElement {
  return h(
    "span",
    { class: "flow-name", title: detail || undefined, style: spanning(lineOf(at) - 1, lineOf(at) + 1) },
    h("strong", {}, name),
    h("span", {}, detail),
  );
}

function rowButton({ run, session }: View, row: SequenceRow, at: number, time: string): HTMLElement {
  const { type, from, to, label, change, place, step = -1 } = row;
  const kind = run.story.summary?.steps[step]?.kind;
  const badge = kind !== undefined && h("span", { class: `step-number step-badge is-${kind}` }, String(step + 1));
  const sender = run.story.lifelines?.[from]?.name;
  const title = [sender && `${sender}:`, label, change, place].filter(Boolean).join(" ");
  const text = h("span", { class: "flow-label" }, label);
  const below = h("span", { class: "flow-remarks" }, change, place && h("span", { class: "flow-place" }, place));
  const parts = from === to ? [note(from, text, below)] : arrow(from, to, text, below);
  return h(
    "button",
    {
      type: "button",
      class: `flow-row is-${type}${kind === "harm" ? " is-harm" : ""}`,
      title,
      click: () => session.showRow(at),
    },
    h("span", { class: "flow-gutter" }, h("span", { class: "flow-time" }, time), badge),
    ...parts,
  );
}

function note(column: number, ...texts: HTMLElement[]): HTMLElement {
  const style = column < 0 ? "grid-column: 2 / -1" : spanning(lineOf(column) - 1, lineOf(column) + 1);
  return h("span", { class: "flow-note", style }, ...texts);
}

function arrow(from: number, to: number, label: HTMLElement, remarks: HTMLElement): HTMLElement[] {
  for (const text of [label, remarks])
    setAttribute(text, "style", spanning(lineOf(from), lineOf(from + Math.sign(to - from))));
  const style = spanning(lineOf(from), lineOf(to));
  return [label, h("span", { class: `flow-arrow ${to < from ? "to-left" : "to-right"}`, style }), remarks];
}
