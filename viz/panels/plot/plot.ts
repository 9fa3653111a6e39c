/** The figure of the whole run, which is also the scrubber. It is drawn once; a frame only moves the playhead. */
import type { RunFigure } from "../../../sim/explain/figure/model.ts";
import { figureSvg, leadSentence, plotDrawing } from "../../../sim/explain/figure/svg.ts";
import { h, isNarrow } from "../../dom.ts";
import type { Panel, View } from "../../view.ts";
import { OperationCard } from "./card.ts";
import { FigureField, saveSvg } from "./field.ts";
import { figureIn } from "./outline.ts";

/** A failure with at most so many operations leaves the room to its sequence diagram. */
const SMALL_RUN = 20;
/** Below these heights of the page, the figure shrinks, and then becomes a strip. */
const DESK = { low: 660, veryLow: 560 };

export class RunPlot implements Panel {
  /** Its place above the playback controls. On a phone those are fixed to the screen, so the plot moves to the page. */
  readonly element = h("div");
  readonly #view: View;
  readonly #desk: HTMLElement;
  readonly #figure: RunFigure;
  readonly #field: FigureField;
  readonly #plot: HTMLElement;
  #space = { width: 0, maxHeight: 0 };
  #drawn = "";

  constructor(view: View, desk: HTMLElement) {
    const { count } = view.run.operations;
    const figure = (this.#figure = figureIn(view.run));
    const card = new OperationCard(view.session, (operation) => this.#field.ring(0, operation));
    this.#view = view;
    this.#desk = desk;
    this.#field = new FigureField([view.session], (_, operation) => card.show(operation));
    const button = (label: string, click: () => void) => h("button", { type: "button", class: "link", click }, label);
    const head = h(
      "div",
      { class: "plot-head" },
      h("p", {}, h("strong", {}, leadSentence(figure)), this.#caveat()),
      count > 0 && button("List operations", () => card.list()),
      button("Save SVG", () => saveSvg(figureSvg(figure), figure.scenario)),
    );
    // The style sheet sets this element's height to the most that the drawing may take.
    const space = h("div", { class: "plot-space" });
    const size = count <= SMALL_RUN ? " is-small" : "";
    this.#plot = h("div", { class: `run-plot${size}` }, space, head, this.#field.element, card.element);
    const observer = new ResizeObserver(([entry]) => {
      this.#space = { width: Math.floor(entry!.contentRect.width), maxHeight: Math.floor(entry!.contentRect.height) };
      // Drawing changes the layout, which an observer must not do in its own frame.
      requestAnimationFrame(() => this.update());
    });
    observer.observe(space);
    view.closed.addEventListener("abort", () => observer.disconnect(), { once: true });
    this.element.append(this.#plot);
  }

  #caveat(): string {
    const { result } = this.#view.run.story;
    if (this.#figure.isOutline) return " The run is too long to mark stale reads or to show attempts.";
    if (this.#figure.lostWrites > this.#figure.counts.lost) return " The trace does not identify every lost write.";
    return result?.impact === undefined ? " This trace has no record of replica lag." : "";
  }

  resize(): void {
    const height = this.#desk.clientHeight;
    this.#desk.classList.toggle("is-low", height < DESK.low);
    this.#desk.classList.toggle("is-very-low", height < DESK.veryLow);
    const parent = isNarrow() ? this.#desk : this.element;
    if (this.#plot.parentElement !== parent) parent.prepend(this.#plot);
  }

  update(): void {
    const { find, run } = this.#view;
    const key = `${this.#space.width} ${this.#space.maxHeight} ${find.marked}`;
    if (key !== this.#drawn && this.#space.width > 0)
      this.#field.draw(plotDrawing(this.#figure, this.#space), [
        ...run.story.troubles.map(({ event, expected }) => [expected ? "--warn" : "--bad", run.timeOf(event)] as const),
        ...find.way.steps.map(({ event }) => ["--lit", run.timeOf(event)] as const),
        ...find.bookmarks.list.map(({ event }) => ["--accent", run.timeOf(event)] as const),
      ]);
    this.#drawn = key;
    this.#field.update();
  }
}
