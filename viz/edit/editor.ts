/** A text field for a scenario, with line numbers, syntax colours and error marks. */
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
  readonly #names: Completion;
  #mistakes: readonly Diagnostic[] = [];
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
      this.#keepMistakes();
      this.#read();
      onInput();
      if (event instanceof InputEvent && event.inputType === "insertText") this.#names.ask();
    });
    this.field.addEventListener("scroll", () => this.draw());
    this.field.addEventListener("keydown", (event) => this.#key(event));
    this.#names = new Completion(
      this.field,
      complete,
      (from, to, words) => this.replace(from, to, words),
      (list, at) => this.#placeBelow(list, at),
    );
    this.element = h(
      "div",
      { class: "editor" },
      this.#gutter,
      h("div", { class: "editor-pane" }, this.#lines, this.field, this.#names.element),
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
    this.#mistakes = [];
    this.#read();
  }

  show(mistakes: readonly Diagnostic[]): void {
    this.#mistakes = mistakes;
    this.field.setAttribute("aria-invalid", String(mistakes.length > 0));
    this.draw();
  }

  /** Moves the cursor to an error. */
  goTo(mistake: Diagnostic): void {
    this.field.focus();
    this.field.setSelectionRange(...this.#rangeOf(mistake));
    this.field.scrollTop = Math.max(0, (mistake.line - 1) * LINE_HEIGHT - this.field.clientHeight / 2);
  }

  /** Applies an error's suggested replacement. */
  correct(mistake: Diagnostic, meant: string): void {
    this.replace(...this.#rangeOf(mistake), meant);
  }

  #rangeOf({ line, column, length = 1 }: Diagnostic): [from: number, to: number] {
    const from = this.#text.slice(0, line - 1).reduce((sum, one) => sum + one.length + 1, 0) + column - 1;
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

  /** Keeps the error marks of the other lines until the text has been validated again. */
  #keepMistakes(): void {
    const { selectionStart, value } = this.field;
    const lines = value.split("\n").length;
    const current = value.slice(0, selectionStart).split("\n").length;
    this.#mistakes = lines === this.#text.length ? this.#mistakes.filter(({ line }) => line !== current) : [];
  }

  #read(): void {
    this.#text = this.field.value.split("\n");
    this.draw();
  }

  /** Enter keeps the current line's indentation. */
  #key(event: KeyboardEvent): void {
    if (this.#names.key(event)) return event.preventDefault();
    if (event.key !== "Enter" || event.ctrlKey || event.metaKey || event.isComposing) return;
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
    const [top, column] = [before.length * LINE_HEIGHT - this.field.scrollTop, before.at(-1)?.length ?? 0];
    const isAbove = top + list.offsetHeight + MARGIN > this.field.clientHeight && top > list.offsetHeight + LINE_HEIGHT;
    list.style.top = `${MARGIN + (isAbove ? top - LINE_HEIGHT - list.offsetHeight : top)}px`;
    list.style.left = `calc(${-this.field.scrollLeft}px + ${column}ch)`;
  }

  draw(): void {
    const { scrollTop, scrollLeft, clientHeight } = this.field;
    const first = Math.floor(scrollTop / LINE_HEIGHT);
    const lines = this.#text.slice(first, first + Math.ceil(clientHeight / LINE_HEIGHT) + 1);
    const ofLine = (at: number): readonly Diagnostic[] => this.#mistakes.filter(({ line }) => line === first + at + 1);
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

function drawnLine(line: string, mistakes: readonly Diagnostic[]): HTMLElement {
  const marks = mistakes.map(({ column, length = 1 }) =>
    h("i", { class: "editor-wrong", style: `left:${column - 1}ch;width:${Math.max(1, length)}ch` }),
  );
  const [first] = mistakes;
  const errorLabel = first !== undefined && h("span", { class: "editor-told" }, ...withCode(first.message));
  return h(
    "div",
    { class: "editor-line" },
    ...piecesOf(line).map(({ kind, words }) => h("span", { class: `yaml-${kind}` }, words)),
    ...marks,
    errorLabel,
  );
}
