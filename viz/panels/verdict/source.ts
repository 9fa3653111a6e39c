/**
 * For a failure of services: the user's code at the selected step, and that step's stack. The trace contains only
 * excerpts of the source. An "own" frame is in the user's code, and consecutive library frames are listed as one item.
 */
import { excerptsText, isOwnFrame, type Excerpt, type OwnFrame } from "../../../sim/explain/data/source.ts";
import type { LibraryFrames } from "../../../sim/explain/data/source.ts";
import { countOf } from "../../../sim/text/units.ts";
import { h, iconButton, setAttribute, setText, withCode } from "../../dom.ts";
import { currentRow } from "../../model/narrative/rows.ts";
import type { SequenceRow } from "../../model/narrative/story.ts";
import type { Panel, View } from "../../view.ts";

/** Undefined unless the trace has the stacks of a story. */
export function sourcePanel(view: View): Panel | undefined {
  const excerpts = view.run.story.summary?.story?.excerpts;
  return excerpts && new SourcePanel(view, excerpts);
}

class SourcePanel implements Panel {
  readonly element: HTMLElement;
  readonly #view: View;
  readonly #excerpts: readonly Excerpt[];
  /** The steps of the failure's explanation, in order. */
  readonly #rows: readonly SequenceRow[];
  readonly #caption = h("p", { class: "panel-caption" });
  readonly #code = h("div", { class: "source-code", tabindex: 0, role: "group", "aria-label": "Code" });
  readonly #stack = h("ol", { class: "source-stack", "aria-label": "Stack, the innermost frame first" });
  readonly #previous = iconButton("left", "Previous step", "", () => this.#move(-1));
  readonly #next = iconButton("right", "Next step", "", () => this.#move(1));
  /** The index of the row that is displayed. */
  #shown: number | undefined;

  constructor(view: View, excerpts: readonly Excerpt[]) {
    this.#view = view;
    this.#excerpts = excerpts;
    this.#rows = view.run.story.sequence ?? [];
    const buttons = h("div", { class: "head-buttons" }, this.#previous, this.#next);
    const extent = excerpts.length === 0 ? "no source code" : `only these excerpts: ${excerptsText(excerpts)}`;
    this.element = h(
      "section",
      { class: "panel source", "aria-label": "Source" },
      h("div", { class: "panel-head" }, h("h2", {}, "Source"), this.#caption, buttons),
      h("div", { class: "source-body" }, this.#code, this.#stack),
      h("p", { class: "source-extent" }, `This replay includes ${extent}.`),
    );
  }

  update(): void {
    const current = currentRow(this.#view.session);
    if (current === this.#shown) return;
    this.#shown = current;

    const row = this.#rows[current];
    const frames = row?.stack ?? [];
    setText(this.#caption, row?.label ?? "");
    setAttribute(this.#caption, "title", row?.label);
    this.#previous.disabled = current <= 0;
    this.#next.disabled = current >= this.#rows.length - 1;

    const items = frames.map((frame) => (isOwnFrame(frame) ? this.#frameItem(frame) : libraryItem(frame)));
    this.#stack.replaceChildren(...items);

    const ownFrames = frames.filter(isOwnFrame);
    // `site` is the index of the first of the user's frames that is not in a shared helper.
    const initialFrame = ownFrames[row?.site ?? 0] ?? ownFrames[0];
    if (initialFrame === undefined) this.#code.replaceChildren(h("p", { class: "hint" }, ...withCode(whyNoLine(row))));
    else this.#open(initialFrame, items[frames.indexOf(initialFrame)]!);
  }

  /** Centres the frame's line. */
  resize(): void {
    const line = this.#code.querySelector<HTMLElement>("[aria-current]");
    if (line !== null) this.#code.scrollTop = line.offsetTop - (this.#code.clientHeight - line.offsetHeight) / 2;
  }

  #move(by: 1 | -1): void {
    this.#view.session.showRow(currentRow(this.#view.session) + by);
  }

  #frameItem(frame: OwnFrame): HTMLElement {
    const { file, line, name } = frame;
    const button = h(
      "button",
      { type: "button", class: "source-frame", click: () => this.#open(frame, item) },
      h("code", {}, `${file}:${line}`),
      name !== undefined && h("span", {}, name),
    );
    const item: HTMLElement = h("li", {}, button);
    return item;
  }

  /** Shows a frame's excerpt, and marks its item in the stack. */
  #open({ file, line, excerpt: at = -1 }: OwnFrame, item: HTMLElement): void {
    for (const other of this.#stack.children) setAttribute(other, "aria-current", other === item ? "true" : undefined);

    const { firstLine = 1, lines } = this.#excerpts[at] ?? {};
    const shown = lines?.map((text, offset) =>
      h(
        "div",
        { class: "source-line", "aria-current": firstLine + offset === line && "true" },
        h("span", { class: "source-number" }, String(firstLine + offset)),
        h("code", {}, text),
      ),
    );
    this.#code.replaceChildren(...(shown ?? [h("p", { class: "hint" }, `The trace has no excerpt of ${file}.`)]));
    this.resize();
  }
}

function libraryItem({ count, name }: LibraryFrames): HTMLElement {
  return h("li", { class: "source-library" }, countOf(count, "library frame"), name !== "" && h("span", {}, name));
}

function whyNoLine(row: SequenceRow | undefined): string {
  if (row === undefined) return "Select a step to see its line.";
  if (row.noLine !== undefined) return `This step has no line: ${row.noLine}.`;
  return row.type === "fault" ? "A fault has no line in your code." : "No line was recorded for this step.";
}
