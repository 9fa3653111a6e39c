/** The verdict on the clients' history, for the Operations tab: a chip, buttons for the counterexample, and a caption. */
import { formatInstant } from "../../../sim/text/times.ts";
import { h, iconButton, setAttribute, setText } from "../../dom.ts";
import type { HistoryData, OperationData } from "../../history/data.ts";
import { nameOf } from "../../history/refutation.ts";
import type { View } from "../../view.ts";
import { BROKEN_AS_EXPECTED } from "./verdicts.ts";

export class HistoryVerdict {
  readonly element: HTMLElement;
  readonly #view: View;
  readonly #chip = h("span", { class: "chip" });
  readonly #caption = h("p", { class: "panel-caption", role: "status" }, "Checking the history…");
  readonly #counterexampleButtons: HTMLElement;

  constructor(view: View) {
    const { find } = view;
    this.#view = view;
    this.#counterexampleButtons = h(
      "div",
      { class: "jump", hidden: true },
      iconButton("left", "Previous operation of the counterexample", "⇧R", () => find.goToRefuting(-1)),
      h("span", { class: "jump-title" }, "Counterexample"),
      iconButton("right", "Next operation of the counterexample", "r", () => find.goToRefuting(1)),
    );
    const parts = [this.#chip, this.#counterexampleButtons, this.#caption];
    this.element = h("div", { class: "seen-verdict", hidden: true }, ...parts);
  }

  /** Says why the history could not be checked. */
  showProblem(text: string): void {
    setText(this.#caption, text);
  }

  show({ verdict, facts, refutation, leftOut }: HistoryData): void {
    const { troubles, result } = this.#view.run.story;
    const [level] = facts;
    const hasFailed = verdict === "fail";
    const isExpected = hasFailed && troubles.some(({ expected, title }) => expected && facts.includes(title));

    // Without a level in the scenario, the picture shows the natural one of the model.
    const isRequired = result?.expectations.some(({ name }) => name === level) ?? true;
    const isTolerated = hasFailed && !isRequired;
    const verdictText = isTolerated ? "violated, but not required" : verdict;

    this.#counterexampleButtons.hidden = refutation.length === 0;
    setAttribute(this.#chip, "class", `chip is-${isExpected || isTolerated ? "expected" : verdict}`);
    setText(this.#chip, isExpected ? BROKEN_AS_EXPECTED : `${level}: ${verdictText}`);
    this.#chip.title = [...facts, leftOut ?? ""].filter((fact) => fact !== "").join(" · ");
  }

  /** Describes the operation under the pointer, or else the verdict, unless the run's summary states that already. */
  updateCaption(history: HistoryData, hovered: number | undefined): void {
    if (hovered !== undefined) return setText(this.#caption, describeOperation(history, hovered));

    const { kind, verdict } = this.#view.run.story.summary ?? {};
    const isInSummary = kind === "level" && verdict === "fail" && history.refutation.length > 0;
    setText(this.#caption, isInSummary ? "" : history.detail);
  }
}

/** Its client, what it did, and its times. If it is in a cycle of dependencies, each edge from it follows. */
function describeOperation({ clients, cycle, operations }: HistoryData, index: number): string {
  const { row, what, outcome, invokedNs, returnedNs } = operations[index]!;
  // Each time gets enough digits to differ from the other.
  const start = formatInstant(invokedNs, [returnedNs ?? invokedNs]);
  const end = returnedNs === null ? "…" : formatInstant(returnedNs, [invokedNs]);

  const parts = [`${nameOf(clients[row]!)}: ${what}${outcomeSuffix(outcome)}`, `${start} to ${end}`];
  for (const edge of cycle) {
    if (edge.from === index) parts.push(edge.what === "" ? edge.why : `${edge.what}: ${edge.why}`);
  }
  return parts.join(" · ");
}

function outcomeSuffix(outcome: OperationData["outcome"]): string {
  if (outcome === "info") return ", outcome unknown";
  return outcome === "mismatch" ? ", compare-and-set failed" : "";
}
