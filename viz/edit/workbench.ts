/** The scenario editor's dialog: the text, its errors, and a hunt over its seeds. */
import type { Diagnostic } from "../../sim/scenario/reading/diagnostics.ts";
import { countOf } from "../../sim/text/units.ts";
import { h, icon, setText, withCode } from "../dom.ts";
import type { ScenarioText } from "../model/wire.ts";
import { draftOf, keepDraft } from "./drafts.ts";
import { Editor } from "./editor.ts";
import { HuntPanel } from "./huntPanel.ts";
import { Pool, type Workshop } from "./pool.ts";
import type { Read } from "./tasks.ts";

/** The delay between the last keystroke and validation. */
const PAUSE_MS = 150;

export interface BenchActions {
  /** Runs a scenario and shows it beside the others. */
  open(scenario: ScenarioText, seed?: number): void;
  save(scenario: ScenarioText): void;
}

export class Workbench {
  readonly element: HTMLDialogElement;
  readonly #shop: Workshop;
  readonly #actions: BenchActions;
  readonly #editor: Editor;
  readonly #hunt: HuntPanel;
  readonly #title = h("h2", {});
  readonly #statusLine = h("p", { class: "bench-told", role: "status" });
  readonly #mistakes = h("ol", { class: "bench-mistakes" });
  readonly #restart = h(
    "button",
    {
      type: "button",
      class: "text-button",
      title: "Discard your changes",
      click: () => this.#startOver(),
    },
    "Revert",
  );
  #original: ScenarioText = { name: "", source: "" };
  /** The worker that validates the text. It exists only while the dialog is open. */
  #reader: Pool | undefined;
  #timer = 0;

  constructor(shop: Workshop, actions: BenchActions) {
    this.#shop = shop;
    this.#actions = actions;
    this.#editor = new Editor(
      () => this.#typed(),
      async (at) => this.#reader?.do({ type: "complete", scenario: this.#typedText, at }),
    );
    this.#hunt = new HuntPanel(shop, {
      current: () => this.#current(),
      open: (scenario, seed) => this.#open(scenario, seed),
    });
    const body = h("div", { class: "bench-body" }, this.#textPane(), this.#hunt.element);
    this.element = h("dialog", { class: "bench", "aria-label": "Scenario editor" }, this.#head(), body);
    this.element.addEventListener("close", () => this.#closed());
    this.element.addEventListener("keydown", (event) => this.#key(event));
    // The browser's Back button switches to another run, which the dialog would hide.
    window.addEventListener("popstate", () => this.element.close());
  }

  #head(): HTMLElement {
    const button = (title: string, click: () => void, tip: string): HTMLElement =>
      h("button", { type: "button", class: "text-button", title: tip, click }, title);
    return h(
      "div",
      { class: "bench-head" },
      this.#title,
      this.#restart,
      button("Save", () => void this.#save(), "Save as a file for splitbrain run (Ctrl S)"),
      button("Close", () => this.element.close(), "Close the editor and keep your changes (Esc)"),
    );
  }

  #textPane(): HTMLElement {
    const title = "Run the scenario in a new tab (Ctrl Enter)";
    const click = (): void => void this.#run();
    const run = h("button", { type: "button", class: "primary-button", title, click }, icon("play"), "Run");
    const foot = h("div", { class: "bench-foot" }, this.#statusLine, run);
    return h("div", { class: "bench-text" }, this.#editor.element, this.#mistakes, foot);
  }

  /** Opens the dialog. With `seeds`, a hunt starts at once. */
  show({ name, source }: ScenarioText, seeds = false): void {
    // A text area normalizes line ends.
    const scenario = { name, source: source.replace(/\r\n?/g, "\n") };
    if (scenario.source !== this.#original.source) {
      this.#hunt.clear();
      this.#original = scenario;
      this.#editor.text = draftOf(scenario.source) ?? scenario.source;
    }
    setText(this.#title, scenario.name);
    this.#reader = new Pool(this.#shop, 1);
    this.element.showModal();
    this.#editor.draw();
    void this.#read();
    if (seeds) void this.#hunt.start();
    else this.#editor.field.focus();
  }

  #closed(): void {
    clearTimeout(this.#timer);
    this.#reader?.close();
    this.#hunt.stop();
  }

  #typed(): void {
    keepDraft(this.#original.source, this.#editor.text);
    this.#hunt.followText(this.#editor.text);
    this.#restart.hidden = this.#editor.text === this.#original.source;
    clearTimeout(this.#timer);
    this.#timer = window.setTimeout(() => void this.#read(), PAUSE_MS);
  }

  #startOver(): void {
    const { field } = this.#editor;
    // Replace the text as if it were typed, so that the user can undo it.
    this.#editor.replace(0, field.value.length, this.#original.source);
  }

  get #typedText(): ScenarioText {
    return { name: this.#original.name, source: this.#editor.text };
  }

  /** Validates the text as the command line would. Undefined if the text changed or the dialog closed meanwhile. */
  async #read(): Promise<Read | undefined> {
    const { text } = this.#editor;
    this.#restart.hidden = text === this.#original.source;
    const read = await this.#reader?.do({ type: "read", scenario: this.#typedText });
    if (read === undefined || text !== this.#editor.text) return undefined;
    this.#editor.show(read.mistakes);
    setText(this.#statusLine, read.mistakes.length === 0 ? "No errors" : countOf(read.mistakes.length, "error"));
    this.#mistakes.replaceChildren(...read.mistakes.map((mistake) => this.#mistake(mistake)));
    return read;
  }

  #mistake(mistake: Diagnostic): HTMLElement {
    const { line, column, message, hint, replacement: meant } = mistake;
    return h(
      "li",
      {},
      h(
        "button",
        { type: "button", click: () => this.#editor.goTo(mistake) },
        h("code", {}, `${line}:${column}`),
        h("span", {}, ...withCode(message), hint !== undefined && h("small", {}, ...withCode(hint))),
      ),
      meant !== undefined &&
        h(
          "button",
          { type: "button", class: "text-button", click: () => this.#editor.correct(mistake, meant) },
          meant.length > 40 ? "Apply the suggestion" : `Change to ${meant}`,
        ),
    );
  }

  /** The edited scenario, if it is valid. Otherwise the cursor moves to the first error. */
  async #current(): Promise<ScenarioText | undefined> {
    const { text } = this.#editor;
    const read = await this.#read();
    if (read?.name !== undefined) return { name: read.name, source: text };
    const [first] = read?.mistakes ?? [];
    if (first !== undefined) this.#editor.goTo(first);
    return undefined;
  }

  async #run(): Promise<void> {
    const scenario = await this.#current();
    if (scenario !== undefined) this.#open(scenario);
  }

  #open(scenario: ScenarioText, seed?: number): void {
    this.element.close();
    this.#actions.open(scenario, seed);
  }

  /** Saves the text even if it has errors, so that it can be finished elsewhere. */
  async #save(): Promise<void> {
    const { text } = this.#editor;
    this.#actions.save({ name: (await this.#read())?.name ?? this.#original.name, source: text });
  }

  #key(event: KeyboardEvent): void {
    event.stopPropagation();
    if (!event.ctrlKey && !event.metaKey) return;
    const does = { Enter: () => this.#run(), s: () => this.#save() }[event.key];
    if (does === undefined) return;
    event.preventDefault();
    void does();
  }
}
