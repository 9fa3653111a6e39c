/** Tabs whose pages lie on top of each other, so that choosing one moves nothing. */
import { h, setAttribute } from "../dom.ts";

export class Tabs<Name extends string> {
  readonly bar: HTMLElement;
  readonly pages = h("div", { class: "tab-pages" });
  current: Name;
  readonly #tabs = new Map<Name, { button: HTMLElement; page: HTMLElement }>();
  readonly #onChoice: (name: Name) => void;

  constructor(label: string, first: Name, onChoice: (name: Name) => void) {
    this.bar = h("div", { class: "tabs", role: "tablist", "aria-label": label });
    this.current = first;
    this.#onChoice = onChoice;
  }

  add(name: Name, label: string, ...contents: readonly (HTMLElement | undefined)[]): void {
    const click = (): void => {
      this.current = name;
      this.#onChoice(name);
    };
    const button = h("button", { type: "button", role: "tab", class: `tab of-${name}`, click }, label);
    const page = h("div", { class: `tab-page of-${name}`, role: "tabpanel", "aria-label": label }, ...contents);
    this.#tabs.set(name, { button, page });
    this.bar.append(button);
    this.pages.append(page);
  }

  has(name: Name): boolean {
    return this.#tabs.has(name);
  }

  update(): void {
    for (const [name, { button, page }] of this.#tabs) {
      setAttribute(button, "aria-selected", String(name === this.current));
      page.classList.toggle("is-closed", name !== this.current);
    }
  }
}
