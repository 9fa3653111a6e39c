/** One figure over time, below the lanes and on their axis: a metric of the protocol's own, or what clients saw. */
import { formatMetric } from "../../../sim/text/units.ts";
import { h, setText } from "../../dom.ts";
import { figuresOf, partText, valueAt, type Figure } from "../../model/narrative/figures.ts";
import type { View } from "../../view.ts";
import { Picture } from "./brush.ts";
import type { Lanes } from "./lanes.ts";
import { paintFigure } from "./paintFigure.ts";

const HEIGHT = 44;
/** The chart's height if the run is about a metric. The style sheet has both heights too. */
const LARGE = 64;
const NO_LANES: Lanes = { faults: { height: 0, lineOf: [] }, nodes: [], clients: new Map(), top: 0, height: HEIGHT };

export class FigureStrip {
  /** Undefined where a run has nothing to show. */
  readonly element: HTMLElement | undefined;
  readonly #view: View;
  readonly #figures: readonly Figure[];
  readonly #canvas = h("canvas", { role: "img" });
  /** Where the moment is. */
  readonly #now = h("i", { class: "figure-now" });
  readonly #field = h("div", { class: "figure-field" }, this.#canvas, this.#now);
  readonly #value = h("span", { class: "figure-value" });
  /** Which part of the run the value is of. */
  readonly #part = h("span", { class: "figure-value" });
  #figure: Figure | undefined;
  readonly #height: number;
  #width = 0;
  /** What the course was painted for. */
  #painted = "";

  constructor(view: View) {
    this.#view = view;
    const { kind, verdict } = view.run.story.summary ?? {};
    // Latency has no bearing on a violation of safety.
    this.#figures = verdict === "fail" && (kind === "violation" || kind === "level") ? [] : figuresOf(view.run);
    this.#figure = this.#figures[0];
    const isLarge = view.run.story.summary?.kind === "metric" && this.#figure?.course !== undefined;
    this.#height = isLarge ? LARGE : HEIGHT;
    if (this.#figure === undefined) return;
    const choice = h(
      "select",
      {
        "aria-label": "Metric over time",
        title: "Metric over time",
        change: (event: Event) => this.#choose(event.target as HTMLSelectElement),
      },
      ...this.#figures.map(({ name }) => h("option", {}, name)),
    );
    this.element = h(
      "div",
      { class: `timeline-figure-row${isLarge ? " is-large" : ""}` },
      h("div", { class: "figure-choice" }, choice, this.#value, this.#part),
      this.#field,
    );
  }

  #choose(choice: HTMLSelectElement): void {
    this.#figure = this.#figures[choice.selectedIndex];
    // After a choice with the mouse, release the focus so that the page's keyboard shortcuts work again.
    if (!choice.matches(":focus-visible")) choice.blur();
    this.#view.session.onChange();
  }

  resize(): void {
    if (this.element === undefined) return;
    this.#width = Math.max(50, this.#field.clientWidth);
    this.#canvas.width = Math.round(this.#width * devicePixelRatio);
    this.#canvas.height = Math.round(this.#height * devicePixelRatio);
    this.#painted = "";
  }

  update(): void {
    if (this.#figure === undefined || this.#width === 0) return;
    const { run, session } = this.#view;
    const [from, to] = session.window;
    const shown = `${session.axis.kind} ${from} ${to} ${this.#figure.name}`;
    if (shown !== this.#painted) this.#paint(this.#figure);
    this.#painted = shown;
    const x = ((session.position - from) / (to - from)) * this.#width;
    this.#now.hidden = x < 0 || x > this.#width;
    this.#now.style.transform = `translateX(${x - 0.75}px)`;
    const value = valueAt(this.#figure, session.timeNs);
    setText(
      this.#value,
      value === null ? "–" : `${this.#figure.isPeak ? "up to " : ""}${formatMetric(value, this.#figure.unit)}`,
    );
    setText(this.#part, partText(this.#figure, session.timeNs, run.endNs));
  }

  #paint(figure: Figure): void {
    const context = this.#canvas.getContext("2d");
    if (context === null) return;
    const { name, unit, greatest } = figure;
    context.setTransform(devicePixelRatio, 0, 0, devicePixelRatio, 0, 0);
    context.clearRect(0, 0, this.#width, this.#height);
    const picture = new Picture(context, this.#view, NO_LANES, this.#width);
    paintFigure(picture, figure, this.#height);
    const limit = figure.course?.limit === undefined ? "" : `, expected ${figure.course.limit.text}`;
    this.#canvas.setAttribute("aria-label", `${name} over time, at most ${formatMetric(greatest, unit)}${limit}`);
  }
}
