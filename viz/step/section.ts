/** Renders an explained step: the state that changed, the effects, and the source. */
import { h } from "../dom.ts";
import { tree } from "../panels/tree.ts";
import type { Excerpt, ExplainedStep } from "./wire.ts";

/**
 * Functions are shown unfolded until they total this many lines. A wrapper is short, so the handler inside it is
 * open too.
 */
const OPEN_LINES = 16;

export const sentenceLine = ({ sentence }: ExplainedStep): HTMLElement =>
  h("p", { class: "handler-sentence" }, sentence);

export const fieldsOf = (message: unknown, open = false): HTMLElement[] =>
  message ? [h("details", { open }, h("summary", {}, "Fields of the message"), tree(message))] : [];

export function stepParts(step: ExplainedStep, message: unknown): HTMLElement[] {
  if (step.handlers.length === 0) return [sentenceLine(step), ...fieldsOf(message, true)];
  const title = h("h3", {}, `Source of ${step.handlers.join(", ")}`);
  return [sentenceLine(step), ...fieldsOf(message), changesOf(step), title, sourceOf(step)];
}

function changesOf({ changes, omittedChanges, effects }: ExplainedStep): HTMLElement {
  const rows = changes.flatMap(({ path, before, after }) => [
    h("dt", {}, path),
    h(
      "dd",
      {},
      before !== undefined && h("del", {}, before),
      before !== undefined && " → ",
      h("ins", {}, after ?? "removed"),
    ),
  ]);
  return h(
    "div",
    { class: "handler-changes" },
    rows.length === 0 ? h("p", { class: "hint" }, "The state does not change.") : h("dl", {}, ...rows),
    omittedChanges > 0 && h("p", { class: "hint" }, `and ${omittedChanges} more`),
    effects.length > 0 && h("ul", { "aria-label": "Effects" }, ...effects.map((text) => h("li", {}, text))),
  );
}

function sourceOf({ source = [] }: ExplainedStep): HTMLElement {
  if (source.length === 0) {
    return h("p", { class: "hint" }, "This page lacks the source, or the handler used neither its state nor ctx.");
  }
  let shown = 0;
  const functions = source.map((excerpt) => {
    const open = shown < OPEN_LINES;
    shown += excerpt.lines.length;
    return h("details", { open }, h("summary", {}, `${excerpt.file}:${excerpt.marked[0]}`), listing(excerpt));
  });
  const legend = h("p", { class: "hint" }, "Highlighted lines used the state or ctx in this step.");
  return h("div", { class: "handler-source" }, legend, ...functions);
}

function listing({ start, lines, marked }: Excerpt): HTMLElement {
  const rows = lines.map((text, at) =>
    h(marked.includes(start + at) ? "mark" : "span", { "data-line": start + at }, text),
  );
  return h("pre", {}, ...rows);
}
