/**
 * The input for a filter (`node:n1`) or a jump target (`#412`, `7.3s`). It suggests completions and reports errors as
 * the user types. A filter applies at once, and a jump happens on Enter.
 */
import { h, iconButton, setAttribute } from "../dom.ts";
import type { View } from "../view.ts";
import { suggestionsFor, type Suggestion } from "./suggest.ts";
import { targetOf } from "./target.ts";

export class FindField {
  readonly element: HTMLElement;
  readonly #view: View;
  readonly #list = h("div", {
    class: "find-list",
    id: `find-list-${++fieldCount}`,
    role: "listbox",
    "aria-label": "Filter suggestions",
    hidden: true,
  });
  readonly #input: HTMLInputElement;
  readonly #clear = iconButton("cross", "Clear the filter", "", () => this.#clearInput());
  #suggestions: readonly Suggestion[] = [];
  /** The index of the highlighted suggestion, or -1. */
  #chosen = -1;
  /** The filter to restore if the input turns out to be a jump target. */
  #filterBeforeTarget = "";

  constructor(view: View) {
    this.#view = view;
    this.#input = h("input", {
      type: "text",
      class: "find-input",
      placeholder: "Filter, or go to #412, 7.3s",
      title: "Filter events, or go to one (/)",
      "aria-label": "Filter events, or go to one",
      spellcheck: "false",
      autocomplete: "off",
      role: "combobox",
      "aria-expanded": "false",
      "aria-controls": this.#list.id,
      "aria-autocomplete": "list",
      input: () => this.#onInput(),
      focus: () => this.#onFocus(),
      blur: () => this.#close(),
      keydown: (event: KeyboardEvent) => this.#onKey(event),
    });
    this.element = h("div", { class: "find-field" }, this.#input, this.#clear, this.#list);
  }

  /** Synchronizes the input with the filter, which other controls can change. */
  update(): void {
    const { filter } = this.#view.find;
    // Text that the user is typing, or a jump target, must not be overwritten.
    const holdsFilter = document.activeElement !== this.#input && targetOf(this.#input.value) === undefined;
    if (holdsFilter && this.#input.value !== filter.text) this.#input.value = filter.text;
    this.#clear.hidden = this.#input.value === "";
    setAttribute(this.#input, "aria-invalid", filter.problem === undefined ? undefined : "true");
  }

  #onFocus(): void {
    const { filter } = this.#view.find;
    this.#filterBeforeTarget = beginsLikeTarget(filter.text) ? "" : filter.text;
    // This loads the run's words, for completions.
    filter.learn();
    this.#suggest();
  }

  #onInput(): void {
    const { value } = this.#input;
    const { filter } = this.#view.find;
    if (!beginsLikeTarget(value)) this.#filterBeforeTarget = value;

    // `7.3` is a filter, but only until it becomes `7.3s`.
    filter.write(isJump(value) ? this.#filterBeforeTarget : value);
    this.#suggest();
  }

  /** Updates the suggestions. After a word and a space they would hide the results, so they then need `isRequested`. */
  #suggest(isRequested = false): void {
    const { value } = this.#input;
    this.#chosen = -1;
    const isSuppressed = value.startsWith("#") || (!isRequested && /\S\s+$/.test(value));
    const caret = this.#input.selectionStart ?? value.length;
    this.#suggestions = isSuppressed ? [] : suggestionsFor(value, caret, this.#view.find.filter.vocabulary);
    this.#list.replaceChildren(...this.#suggestions.map((suggestion, at) => this.#option(suggestion, at)));
    this.#show(this.#suggestions.length > 0);
  }

  #option(suggestion: Suggestion, at: number): HTMLElement {
    const take = (event: Event): void => {
      // The field keeps the focus.
      event.preventDefault();
      this.#accept(suggestion);
    };
    return h(
      "div",
      {
        class: "find-option",
        role: "option",
        id: `${this.#list.id}-${at}`,
        "aria-selected": "false",
        pointerdown: take,
      },
      h("strong", {}, suggestion.word),
      h("span", {}, suggestion.about),
    );
  }

  #show(isOpen: boolean): void {
    this.#list.hidden = !isOpen;
    setAttribute(this.#input, "aria-expanded", String(isOpen));
    setAttribute(this.#input, "aria-activedescendant", undefined);
  }

  #close(): void {
    this.#suggestions = [];
    this.#chosen = -1;
    this.#show(false);
  }

  #accept({ text, caret }: Suggestion): void {
    this.#input.value = text;
    this.#input.setSelectionRange(caret, caret);
    this.#onInput();
  }

  /** Moves the highlight, wrapping around. If none is highlighted, Up goes to the last suggestion. */
  #choose(by: 1 | -1): void {
    // An arrow key on a closed list requests the suggestions.
    if (this.#suggestions.length === 0) return this.#suggest(true);

    const count = this.#suggestions.length;
    const from = this.#chosen < 0 && by < 0 ? 0 : this.#chosen;
    this.#chosen = (from + by + count) % count;
    [...this.#list.children].forEach((option, at) =>
      setAttribute(option, "aria-selected", String(at === this.#chosen)),
    );
    this.#list.children[this.#chosen]?.scrollIntoView({ block: "nearest" });
    setAttribute(this.#input, "aria-activedescendant", `${this.#list.id}-${this.#chosen}`);
  }

  #onKey(event: KeyboardEvent): void {
    const action = this.#keyHandlers[event.key];
    const hasModifier = event.ctrlKey || event.metaKey || event.altKey;
    if (action === undefined || hasModifier || event.isComposing) return;
    if (action(event) !== false) event.preventDefault();
  }

  /** A handler returns false to leave the key to the browser. */
  readonly #keyHandlers: { readonly [key: string]: (event: KeyboardEvent) => void | false } = {
    ArrowDown: () => this.#choose(1),
    ArrowUp: () => this.#choose(-1),
    Tab: ({ shiftKey }) => {
      const completion = this.#completion;
      if (completion === undefined || shiftKey) return false;
      this.#accept(completion);
    },
    Enter: ({ shiftKey }) => this.#enter(shiftKey ? -1 : 1),
    Escape: () => (this.#list.hidden ? this.#input.blur() : this.#close()),
  };

  #clearInput(): void {
    this.#input.value = "";
    this.#onInput();
    this.#input.blur();
    this.#close();
  }

  /** The highlighted suggestion, or else the first for an incomplete word. */
  get #completion(): Suggestion | undefined {
    return this.#suggestions[this.#chosen] ?? (this.#view.find.filter.isUnfinished ? this.#suggestions[0] : undefined);
  }

  /** Accepts a suggestion, or jumps to the typed target, or else to the next match. */
  #enter(by: 1 | -1): void {
    const completion = this.#completion;
    if (completion !== undefined) return this.#accept(completion);

    const { value } = this.#input;
    const { find } = this.#view;
    if (!isJump(value)) {
      this.#close();
      return find.goToMatch(by);
    }

    const problem = find.goToTarget(value);
    find.filter.problem = problem;
    this.#view.session.onChange();
    if (problem !== undefined) return;
    this.#input.value = find.filter.text;
    this.#input.blur();
  }
}

/** Whether the text may still become a jump target, such as `#4` or `7.` on the way to `7.3s`. */
const beginsLikeTarget = (text: string): boolean => /^\s*[#@.\d]/.test(text);

const isJump = (text: string): boolean => targetOf(text) !== undefined || text.startsWith("#");

let fieldCount = 0;
