/** The figures of several runs side by side. */
import { h } from "../../dom.ts";

export interface Cell {
  readonly text: string;
  /** A short remark after the value. */
  readonly note?: string | undefined;
  readonly tone?: "good" | "bad" | "warn" | undefined;
}

export interface Figure {
  readonly name: string;
  /** One for each run. */
  readonly cells: readonly Cell[];
}

/** The table has a row for each figure. On a wide screen the style sheet transposes it, to save height. */
export function figureTable(label: string, runs: readonly string[], figures: readonly Figure[]): HTMLElement {
  const row = (...cells: HTMLElement[]): HTMLElement => h("div", { role: "row" }, ...cells);
  const cell = ({ text, note, tone }: Cell): HTMLElement =>
    h("span", { role: "cell", class: tone && `is-${tone}` }, text, note !== undefined && h("small", {}, ` ${note}`));
  return h(
    "div",
    { class: "figure-table", role: "table", "aria-label": label, style: `--runs: ${runs.length}` },
    row(...["run", ...runs].map((name) => h("span", { role: "columnheader" }, name))),
    ...figures.map(({ name, cells }) => row(h("span", { role: "rowheader" }, name), ...cells.map(cell))),
  );
}
