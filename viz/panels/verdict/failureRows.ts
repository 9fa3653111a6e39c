/**
 * A failure's explanation as the rows that a hunt prints. A row sums up some of the summary's steps, and is a
 * `<details>` element that unfolds into them.
 */
import { formatStepTimes } from "../../../sim/text/times.ts";
import type { RowLine, StoryRow } from "../../../sim/explain/steps/index.ts";
import { lineLabel, rowText } from "../../../sim/explain/steps/rows.ts";
import { h, setAttribute } from "../../dom.ts";
import type { RunSummary } from "../../model/narrative/story.ts";
import type { View } from "../../view.ts";

export interface RowList {
  readonly element: HTMLElement;
  /** Marks the row that contains a step. With `unfolds`, it also opens that row. */
  select(step: number, unfolds: boolean): void;
}

const lineOf = (row: StoryRow, line: RowLine): HTMLElement =>
  h(
    "span",
    { class: "row-line" },
    h("strong", {}, lineLabel(row, line)),
    line.text,
    line.place && h("span", { class: "step-place" }, line.place),
  );

/** `items` has an element for each step. The last one states the failure, so it is never folded away. */
export function rowList({ session }: View, { rows = [], suspect }: RunSummary, items: readonly HTMLElement[]): RowList {
  const times = formatStepTimes(rows.map(({ timeNs }) => timeNs));
  const folds = rows.map((row, at) => {
    const { kind, event, text, lines, steps: allSteps } = row;
    const steps = allSteps.filter((step) => step < items.length - 1);
    const tag = steps.includes(suspect?.step ?? -1) && h("strong", { class: "suspect-tag" }, "suspect");
    const click = (): void => {
      // A click that only closes the row does not move the replay.
      if (steps.length === 0 || !fold.open) session.showEvent(event);
    };
    const heading = h(
      "summary",
      { class: `row-heading is-${kind}${steps.length === 0 ? " is-empty" : ""}`, click },
      h(
        "span",
        { class: "row-text" },
        row.isViolating ? rowText(row) : text,
        tag,
        ...lines.map((line) => lineOf(row, line)),
      ),
      h("span", { class: "step-time" }, times[at]),
    );
    const list = h("ol", { class: "steps" }, ...steps.map((step) => items[step]!));
    const fold: HTMLDetailsElement = h("details", { class: "story-row" }, heading, list);
    return fold;
  });
  return {
    element: h("div", { class: "story-rows" }, ...folds, h("ol", { class: "steps" }, items.at(-1))),
    select(step, unfolds) {
      for (const [at, fold] of folds.entries()) {
        const isCurrent = step < items.length - 1 && rows[at]!.steps.includes(step);
        setAttribute(fold.firstElementChild!, "aria-current", isCurrent ? "true" : undefined);
        if (isCurrent && unfolds) fold.toggleAttribute("open", true);
      }
    },
  };
}
