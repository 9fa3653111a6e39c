/** Tries other seeds, and shows which of them failed, and how. */
import { likelyShares } from "../../sim/explain/chances.ts";
import { remarkLines } from "../../sim/explain/remarks/words.ts";
import { countOf, formatCount, formatRatio } from "../../sim/text/units.ts";
import type { Outcome } from "../../sim/campaign/jobs/job.ts";
import { h, setText } from "../dom.ts";
import type { ScenarioText } from "../model/wire.ts";
import { remarkElements } from "../panels/verdict/remarks.ts";
import { Found } from "./found.ts";
import { Hunt } from "./hunt.ts";
import type { Workshop } from "./pool.ts";

const MOST_SEEDS = 10_000;

export interface HuntActions {
  /** The scenario as it is now. If it has input errors, they are shown, and the result is undefined. */
  current(): Promise<ScenarioText | undefined>;
  /** Opens the replay of one seed. */
  open(scenario: ScenarioText, seed: number): void;
}

export class HuntPanel {
  readonly element: HTMLElement;
  readonly #shop: Workshop;
  readonly #actions: HuntActions;
  readonly #runs = h("input", {
    type: "number",
    min: 1,
    max: MOST_SEEDS,
    step: 1,
    value: 40,
    "aria-label": "Number of seeds",
  });
  readonly #first = h("input", { type: "number", min: 0, step: 1, value: 1, "aria-label": "First seed" });
  readonly #storm = h("input", { type: "checkbox" });
  readonly #button = h(
    "button",
    { type: "button", class: "primary-button", click: () => (this.#isAsWished ? this.stop() : void this.start()) },
    "Run seeds",
  );
  readonly #statusLine = h("p", { class: "hunt-told", role: "status" });
  readonly #squares = h("div", { class: "hunt-squares", "aria-hidden": "true" });
  readonly #remarks = h("div", {});
  readonly #found: Found;
  #hunt: Hunt | undefined;
  /** The inputs with which the hunt was started. */
  #started = "";
  /** The scenario's text when the hunt was started, and now. */
  #huntedText = "";
  #text = "";
  readonly #outdatedNote = h(
    "p",
    { class: "hunt-outdated", hidden: true },
    "These results are for the text before your edit. Run the seeds again.",
  );
  #frame = 0;

  constructor(shop: Workshop, actions: HuntActions) {
    this.#shop = shop;
    this.#actions = actions;
    this.#found = new Found((seed) => this.#open(seed));
    this.element = h(
      "section",
      { class: "hunt", "aria-label": "Other seeds" },
      h("h3", {}, "Other seeds"),
      h(
        "div",
        { class: "hunt-asked" },
        h("label", {}, this.#runs, "seeds"),
        h("label", {}, "from", this.#first),
        h(
          "label",
          { title: "Generate a fault schedule from each seed, as splitbrain hunt does" },
          this.#storm,
          "add random faults",
        ),
        this.#button,
      ),
      this.#outdatedNote,
      this.#statusLine,
      this.#squares,
      this.#found.element,
      this.#remarks,
    );
    this.element.addEventListener("input", () => this.#nameButton());
  }

  get #wishes(): string {
    return `${this.#runs.value} ${this.#first.value} ${this.#storm.checked} ${this.#text}`;
  }

  /** Whether a hunt with the current inputs is running. */
  get #isAsWished(): boolean {
    return this.#hunt?.isOver === false && this.#wishes === this.#started;
  }

  async start(): Promise<void> {
    const scenario = await this.#actions.current();
    if (scenario === undefined) return;
    this.stop();
    const [runs, first] = [
      whole(this.#runs, 1, MOST_SEEDS),
      whole(this.#first, 0, Number.MAX_SAFE_INTEGER - MOST_SEEDS),
    ];
    this.#huntedText = scenario.source;
    this.followText(scenario.source);
    this.#started = this.#wishes;
    this.#found.clear();
    this.#hunt = new Hunt(scenario, { firstSeed: first, runs, isStorm: this.#storm.checked }, this.#shop, () =>
      this.#drawSoon(),
    );
    this.#squares.replaceChildren(
      ...this.#hunt.outcomes.map((_, place) => h("i", { click: () => this.#open(first + place) })),
    );
    this.#drawSoon();
  }

  /** Marks the results as outdated while the text differs from the one that they describe. */
  followText(text: string): void {
    this.#text = text;
    this.#outdatedNote.hidden = this.#hunt === undefined || text === this.#huntedText;
    this.#nameButton();
  }

  #open(seed: number): void {
    if (this.#hunt !== undefined) this.#actions.open(this.#hunt.scenarioOf(seed), seed);
  }

  /** Stops the hunt, and keeps its results. */
  stop(): void {
    this.#hunt?.stop();
  }

  clear(): void {
    this.stop();
    this.#hunt = undefined;
    this.#outdatedNote.hidden = true;
    this.#squares.replaceChildren();
    this.#remarks.replaceChildren();
    this.#found.clear();
    setText(this.#statusLine, "");
  }

  /** Redraws at most once per frame, because hundreds of short runs can end in a second. */
  #drawSoon(): void {
    if (this.#frame !== 0) return;
    this.#frame = requestAnimationFrame(() => {
      this.#frame = 0;
      this.#draw();
    });
  }

  #nameButton(): void {
    setText(this.#button, this.#isAsWished ? "Stop" : "Run seeds");
  }

  #draw(): void {
    const hunt = this.#hunt;
    if (hunt === undefined) return;
    this.#nameButton();
    hunt.outcomes.forEach((outcome, place) => {
      const square = this.#squares.children[place] as HTMLElement;
      if (outcome === undefined || square.className !== "") return;
      const isHarm = hunt.expectsHarm && outcome.kind === "pass";
      square.className = isHarm ? "is-expected" : `is-${verdictOf(outcome)}`;
      square.title = `seed ${outcome.seed}: ${isHarm ? "expected violation" : (outcome.failures[0]?.name ?? outcome.kind)}`;
    });
    // Screen readers announce only the final result.
    this.#statusLine.setAttribute("aria-busy", String(!hunt.isOver));
    setText(this.#statusLine, hunt.problem ?? statusTextOf(hunt));
    this.#found.show(hunt.kinds);
    const missing = hunt.missingEvidence.map((text) => ({ label: "warning", text }) as const);
    this.#remarks.replaceChildren(...remarkElements([...missing, ...remarkLines(hunt.tally.remarks)]));
  }
}

const verdictOf = ({ kind }: Outcome): string => (kind === "pass" || kind === "fail" ? kind : "unknown");

function statusTextOf({ done, tally, outcomes, isOver, expectsHarm }: Hunt): string {
  const { pass, fail } = tally.outcomes;
  const parts = [
    [expectsHarm ? "with the expected violation" : "passed", pass],
    [expectsHarm ? "not as expected" : "failed", fail],
    ["without a verdict", tally.runs - pass - fail],
  ] as const;
  const verdicts = parts
    .filter(([, number]) => number > 0)
    .map(([words, number]) => `${formatCount(number)} ${words}`)
    .join(", ");
  const how =
    done.length === outcomes.length
      ? countOf(done.length, "run")
      : `${formatCount(done.length)} of ${countOf(outcomes.length, "run")}${isOver ? ", stopped" : ""}`;
  return verdicts === "" ? how : `${how}: ${verdicts}${isOver && !expectsHarm ? rateOf(fail, pass) : ""}`;
}

/** Estimates the failure rate over all seeds from these runs. */
function rateOf(failed: number, passed: number): string {
  if (failed === 0 || passed === 0) return "";
  const [least, most] = likelyShares({ fromNs: 0, runs: failed + passed, same: failed });
  const [from, to] = [least, most].map((share) => formatRatio(Math.round(share * 100) / 100));
  return `. Estimated failure rate: ${from} to ${to} (95% confidence)`;
}

/** Reads an input as an integer, and clamps it to the range. */
function whole(input: HTMLInputElement, least: number, most: number): number {
  const number = Math.min(most, Math.max(least, Math.floor(input.valueAsNumber) || least));
  input.value = String(number);
  return number;
}
