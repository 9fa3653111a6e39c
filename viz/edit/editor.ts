/**
 * A text field for a scenario, with line numbers, syntax colours and error marks. A plain `<textarea>` handles the
 * editing. The colours and marks are drawn on a copy behind it, for the visible lines only.
 */
import type { Diagnostic } from "../../sim/scenario/reading/diagnostics.ts";
import { h, withCode } from "../dom.ts";
import { Completion } from "./completion.ts";
import type { Completions } from "./tasks.ts";
import { piecesOf } from "./yaml.ts";

/** These sizes must match the style sheet. */
const LINE_HEIGHT = 20;
const MARGIN = 10;

export class Editor {
  readonly element: HTMLElement;
  readonly field: HTMLTextAreaElement;
  readonly #gutter = h("div", { class: "editor-gutter", "aria-hidden": "true" });
  /** The coloured copy of the visible lines. It lies behind the field, whose own text is transparent. */
  readonly #lines = h("div", { class: "editor-lines", "aria-hidden": "true" });
  readonly #completion: Completion;
  #errors: readonly Diagnostic[] = [];
  /** The text, split into lines. */
  #text: readonly string[] = [""];

  /** `complete` returns the completions at an offset. */
  constructor(onInput: () => void, complete: (at: number) => Promise<Completions | undefined>) {
    this.field = h("textarea", {
      class: "editor-field",
      spellcheck: "false",
      autocapitalize: "off",
      autocomplete: "off",
      autocorrect: "off",
      wrap: "off",
      "aria-label": "Scenario text",
    });

    this.field.addEventListener("input", (event) => {
      this.#keepOtherErrors();
      this.#splitLines();
      onInput();
      if (event instanceof InputEvent && event.inputType === "insertText") this.#completion.ask();
    });
    this.field.addEventListener("scroll", () => this.draw());
    this.field.addEventListener("keydown", (event) => this.#onKey(event));

    this.#completion = new Completion(
      this.field,
      complete,
      (from, to, words) => this.replace(from, to, words),
      (list, at) => this.#placeBelow(list, at),
    );

    this.element = h(
      "div",
      { class: "editor" },
      this.#gutter,
      h("div", { class: "editor-pane" }, this.#lines, this.field, this.#completion.element),
    );
    new ResizeObserver(() => this.draw()).observe(this.field);
  }

  get text(): string {
    return this.field.value;
  }

  /** Replaces the text, and resets the undo history. */
  set text(text: string) {
    this.field.value = text;
    this.field.setSelectionRange(0, 0);
    this.field.scrollTo(0, 0);
    this.#errors = [];
    this.#splitLines();
  }

  show(errors: readonly Diagnostic[]): void {
    this.#errors = errors;
    this.field.setAttribute("aria-invalid", String(errors.length > 0));
    this.draw();
  }

  /** Moves the cursor to an error. */
  goTo(error: Diagnostic): void {
    this.field.focus();
    this.field.setSelectionRange(...this.#rangeOf(error));
    this.field.scrollTop = Math.max(0, (error.line - 1) * LINE_HEIGHT - this.field.clientHeight / 2);
  }

  /** Applies an error's suggested replacement. */
  correct(error: Diagnostic, replacement: string): void {
    this.replace(...this.#rangeOf(error), replacement);
  }

  /** An error's offsets in the text. Its line and column count from 1. */
  #rangeOf({ line, column, length = 1 }: Diagnostic): [from: number, to: number] {
    const from = this.#text.slice(0, line - 1).reduce((sum, text) => sum + text.length + 1, 0) + column - 1;
    return [from, from + length];
  }

  /** Replaces a range as if it were typed, so that it can be undone. */
  replace(from: number, to: number, words: string): void {
    this.field.focus();
    this.field.setSelectionRange(from, to);
    if (!document.execCommand("insertText", false, words)) {
      this.field.setRangeText(words, from, to, "end");
      this.field.dispatchEvent(new Event("input"));
    }
  }

  /** After an edit, drops the error marks of the edited line. The others stay until the text is validated again. */
  #keepOtherErrors(): void {
    const { selectionStart, value } = this.field;
    const lines = value.split("\n").length;
    const current = value.slice(0, selectionStart).split("\n").length;
    // If the number of lines has changed, the errors' line numbers may be wrong, so all marks go.
    this.#errors = lines === this.#text.length ? this.#errors.filter(({ line }) => line !== current) : [];
  }

  #splitLines(): void {
    this.#text = this.field.value.split("\n");
    this.draw();
  }

  /** Enter keeps the current line's indentation. */
  #onKey(event: KeyboardEvent): void {
    if (this.#completion.key(event)) return event.preventDefault();
    if (event.key !== "Enter" || event.isComposing) return;
    if (event.ctrlKey || event.metaKey) return;

    const { selectionStart, selectionEnd, value } = this.field;
    const line = value.slice(value.lastIndexOf("\n", selectionStart - 1) + 1, selectionStart);
    const [indent = ""] = /^ */.exec(line) ?? [];
    if (indent === "") return;
    event.preventDefault();
    this.replace(selectionStart, selectionEnd, `\n${indent}`);
  }

  /** Places the completion list below the cursor, or above it if there is no room. */
  #placeBelow(list: HTMLElement, at: number): void {
    const before = this.field.value.slice(0, at).split("\n");
    const top = before.length * LINE_HEIGHT - this.field.scrollTop;
    const column = before.at(-1)?.length ?? 0;
    const isAbove = top + list.offsetHeight + MARGIN > this.field.clientHeight && top > list.offsetHeight + LINE_HEIGHT;
    list.style.top = `${MARGIN + (isAbove ? top - LINE_HEIGHT - list.offsetHeight : top)}px`;
    list.style.left = `calc(${-this.field.scrollLeft}px + ${column}ch)`;
  }

  /** Redraws the line numbers and the coloured copy, for the lines that are scrolled into view. */
  draw(): void {
    const { scrollTop, scrollLeft, clientHeight } = this.field;
    const first = Math.floor(scrollTop / LINE_HEIGHT);
    const lines = this.#text.slice(first, first + Math.ceil(clientHeight / LINE_HEIGHT) + 1);
    const ofLine = (at: number): readonly Diagnostic[] => this.#errors.filter(({ line }) => line === first + at + 1);
    const shift = `translate(0, ${first * LINE_HEIGHT - scrollTop}px)`;

    this.#gutter.replaceChildren(
      h(
        "div",
        { style: `transform:${shift}` },
        ...lines.map((_, at) => h("div", { class: ofLine(at).length > 0 ? "is-wrong" : "" }, String(first + at + 1))),
      ),
    );

    this.#lines.replaceChildren(
      h(
        "div",
        { style: `transform:translate(${-scrollLeft}px, ${first * LINE_HEIGHT - scrollTop}px)` },
        ...lines.map((line, at) => drawnLine(line, ofLine(at))),
      ),
    );
    this.#gutter.style.width = `${String(this.#text.length).length + 3}ch`;
  }
}

function drawnLine(line: string, errors: readonly Diagnostic[]): HTMLElement {
  const marks = errors.map(({ column, length = 1 }) =>
    h("i", { class: "editor-wrong", style: `left:${column - 1}ch;width:${Math.max(1, length)}ch` }),
  );
  const [first] = errors;
  const errorLabel = first !== undefined && h("span", { class: "editor-told" }, ...withCode(first.message));
  return h(
    "div",
    { class: "editor-line" },
    ...piecesOf(line).map(({ kind, words }) => h("span", { class: `yaml-${kind}` }, words)),
    ...marks,
    errorLabel,
  );
}
