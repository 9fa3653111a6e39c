/**
 * The clients' history in the timeline: a row for each client, with a bar for each operation, and the counterexample
 * outlined. A click jumps to an operation's end. The operation that the current event belongs to is selected.
 *
 * The worker checks the history on first use. An operation is identified by its index in that history. Its `begun` is
 * the event that invoked it, and its `event` the one that ended it. The two are equal if it never ended.
 */
import { h } from "../dom.ts";
import type { HistoryData, OperationData } from "../history/data.ts";
import { layoutOn, operationAt, type Layout, type Plan } from "../history/layout.ts";
import { paint } from "../history/paint.ts";
import { nameOf } from "../history/refutation.ts";
import { firstAtLeast } from "../model/indexing/columns.ts";
import { NEVER } from "../model/indexing/intervals.ts";
import type { Run } from "../model/run.ts";
import { color } from "../theme.ts";
import type { Panel, View } from "../view.ts";
import { panAndZoom } from "./drag.ts";
import { HistoryVerdict } from "./verdict/historyVerdict.ts";

// Sizes are in pixels.
/** Kept small, so that all clients fit. */
const BAR_HEIGHT = 13;
/** Bars become lines if they would need more than `MAX_SCREENS` times the panel's height. */
const LINE_HEIGHT = 4;
const MAX_SCREENS = 2;
const GAP = 6;
const GAP_WITH_CYCLE = 22;
const MIN_OUTLINE_WIDTH = 3;
const POINTER_TOLERANCE = 3;

/** The opacity of operations outside the counterexample. */
const FAINT_OPACITY = 0.5;

const CHART_LABEL =
  "Operations by client over time. The buttons under Operations step through the counterexample, and the transcript describes each operation.";

export class ClientsPanel implements Panel {
  readonly element: HTMLElement;
  /** The verdict, which the Operations tab shows. */
  readonly verdict: HTMLElement;
  readonly #view: View;
  readonly #wantsVerdict: () => boolean;
  readonly #historyVerdict: HistoryVerdict;

  readonly #canvas = h("canvas", { class: "seen-canvas" });
  readonly #nowMarker = h("i", { class: "seen-now" });
  readonly #clientNames = h("div", { class: "seen-gutter" });
  readonly #chart = h(
    "div",
    { class: "seen-field", role: "img", "aria-label": CHART_LABEL },
    this.#canvas,
    this.#nowMarker,
  );
  readonly #scroller = h(
    "div",
    { class: "seen-body", tabindex: 0, role: "group", "aria-label": "Operations by client" },
    this.#clientNames,
    this.#chart,
  );

  #hasRequestedHistory = false;
  #history: HistoryData | undefined;
  #counterexample: ReadonlySet<number> = new Set();
  #hovered: number | undefined;
  #selected: number | undefined;

  #layout: Layout | undefined;
  /** The axis for which the layout was computed. */
  #layoutAxis: unknown;
  #width = 0;
  #height = 0;
  /** What the canvas was last painted from. The empty string forces a repaint. */
  #paintedKey = "";

  constructor(view: View, wantsVerdict: () => boolean) {
    this.#view = view;
    this.#wantsVerdict = wantsVerdict;
    this.#historyVerdict = new HistoryVerdict(view);
    this.verdict = this.#historyVerdict.element;
    this.element = h("section", { class: "panel seen", "aria-label": "Client history", hidden: true }, this.#scroller);

    panAndZoom(this.#chart, view.session, {
      click: (event) => this.#onClick(event),
      point: (event) => this.#onHover(event),
    });
    this.#scroller.addEventListener("scroll", () => view.session.onChange(), { passive: true });
  }

  resize(): void {
    this.#width = this.#chart.clientWidth;
    this.#height = this.#scroller.clientHeight;
    this.#paintedKey = "";
    this.#canvas.width = Math.round(this.#width * devicePixelRatio);
    this.#canvas.height = Math.round(this.#height * devicePixelRatio);
    this.#canvas.style.height = `${this.#height}px`;
  }

  update(): void {
    const { find, session } = this.#view;
    const isHidden = !find.showsClients;
    if (this.element.hidden !== isHidden) this.element.hidden = isHidden;
    if (!this.#hasRequestedHistory && (find.showsClients || this.#wantsVerdict())) void this.#loadHistory();

    const history = this.#history;
    if (history === undefined) return;
    this.#historyVerdict.updateCaption(history, this.#hovered);
    if (isHidden || this.#width === 0) return;

    this.#selectCurrentOperation(history);
    if (this.#layoutAxis !== session.axis) this.#layOut(history);
    this.#nowMarker.style.transform = `translateX(${this.#xOf(session.position).toFixed(1)}px)`;

    const paintKey = this.#paintKey();
    if (paintKey !== this.#paintedKey) this.#paint(history, this.#layout as Layout);
    this.#paintedKey = paintKey;
  }

  async #loadHistory(): Promise<void> {
    const { find, link, run, session } = this.#view;
    this.#hasRequestedHistory = true;
    this.verdict.hidden = false;

    const history = await link.history();
    if (typeof history === "string") return this.#historyVerdict.showProblem(history);

    this.#history = { ...history, operations: history.operations.map((operation) => withEnd(operation, run)) };
    this.#counterexample = new Set(history.refutation.map(({ at }) => at));
    find.refuting = [...this.#counterexample].map((index) => history.operations[index]!.event).sort((a, b) => a - b);
    this.#historyVerdict.show(history);
    session.onChange();
  }

  #selectCurrentOperation({ operations }: HistoryData): void {
    const { details, session } = this.#view;
    // The details arrive from the worker, and may still be those of another event.
    if (details?.event.id !== session.event) return;

    const invokeEvent = details.operation?.begin.event;
    const index = invokeEvent === undefined ? -1 : operations.findIndex(({ begun }) => begun === invokeEvent);
    const selected = index < 0 ? undefined : index;
    if (selected === this.#selected) return;

    this.#selected = selected;
    if (selected !== undefined) this.#scrollIntoView(selected);
  }

  #scrollIntoView(operation: number): void {
    const top = this.#layout?.tops[operation];
    if (top === undefined) return;

    const { scrollTop } = this.#scroller;
    const isOutOfView = top < scrollTop || top + this.#layout!.bar > scrollTop + this.#height;
    if (isOutOfView) this.#scroller.scrollTop = top - this.#height / 2;
  }

  /** Lays the operations out on the timeline's axis. */
  #layOut(history: HistoryData): void {
    const { run, session } = this.#view;
    const { axis } = session;
    const positionOf = (event: number): number => axis.ofMoment(event, run.timeOf(event));
    this.#layoutAxis = axis;

    const plan: Plan = {
      begin: 0,
      length: axis.length,
      bar: BAR_HEIGHT,
      gap: history.cycle.length > 0 ? GAP_WITH_CYCLE : GAP,
      // An abandoned operation is drawn until its client gave up, although it may take effect later.
      extentOf: ({ begun, event }) => {
        const isOpen = event === begun;
        return { from: positionOf(begun), to: isOpen ? axis.length : positionOf(event), isOpen };
      },
      spanOf: ({ begun, event }) => [begun, event === begun ? Infinity : event],
    };
    let layout = layoutOn(history, plan);
    if (layout.height > MAX_SCREENS * this.#height) layout = layoutOn(history, { ...plan, bar: LINE_HEIGHT });
    this.#layout = layout;

    const names = layout.rows.map(({ client, height }) =>
      h("div", { class: "seen-name", style: `height:${height}px` }, h("span", {}, nameOf(client))),
    );
    this.#clientNames.replaceChildren(...names);
    this.#chart.style.height = `${Math.max(layout.height, this.#height)}px`;
    this.#paintedKey = "";
  }

  /** Changes whenever the canvas must be painted again. */
  #paintKey(): string {
    const { find, session } = this.#view;
    const viewport = [...session.window, this.#width, this.#scroller.scrollTop];
    return [...viewport, this.#selected, this.#hovered, find.filter.search, find.filter.shownCount].join(" ");
  }

  #paint(history: HistoryData, layout: Layout): void {
    const { find, run } = this.#view;
    const { operations } = history;
    const counterexample = this.#counterexample;
    const context = this.#canvas.getContext("2d") as CanvasRenderingContext2D;
    context.setTransform(devicePixelRatio, 0, 0, devicePixelRatio, 0, 0);

    paint(context, {
      data: history,
      layout,
      x: (position) => this.#xOf(position),
      width: this.#width,
      height: this.#height,
      scroll: this.#scroller.scrollTop,
      selected: this.#selected,
      hovered: this.#hovered,
      refuting: counterexample,
      faint: FAINT_OPACITY,
      isFaint: (index) => counterexample.size > 0 && !counterexample.has(index),
      isHidden: (index) => !find.filter.shows(operations[index]!.begun) && !find.filter.shows(operations[index]!.event),
      isStale: (index) => run.story.staleReads?.has(operations[index]!.event) === true,
      culprit: history.cycle.length > 0 ? undefined : history.refutation.at(-1)?.at,
    });
    this.#outlineCounterexample(context, layout);
  }

  #outlineCounterexample(context: CanvasRenderingContext2D, layout: Layout): void {
    const { scrollTop } = this.#scroller;
    context.strokeStyle = color("--bad");
    context.lineWidth = 2;
    for (const index of this.#counterexample) {
      const { from, to } = layout.extents[index]!;
      const left = this.#xOf(from);
      const width = Math.max(MIN_OUTLINE_WIDTH, this.#xOf(to) - left);
      const top = layout.tops[index]! - scrollTop;
      context.strokeRect(left - 1, top - 1, width + 2, layout.bar + 2);
    }
  }

  /** A click on an operation jumps to its end, and a second click to its start. Any other click jumps to that time. */
  #onClick(event: MouseEvent): void {
    const { find, run, session } = this.#view;
    const index = this.#operationUnder(event);
    if (index === undefined) {
      session.playing = false;
      session.goToPosition(this.#positionAt(event.clientX));
      return;
    }

    const { begun, event: endEvent } = this.#history!.operations[index]!;
    if (session.event === endEvent) find.goTo(begun);
    else session.showOperation({ id: begun, endEvent, sentNs: run.timeOf(begun) });
  }

  /** `event` is undefined when the pointer leaves. */
  #onHover(event: MouseEvent | undefined): void {
    const hovered = event === undefined ? undefined : this.#operationUnder(event);
    if (hovered === this.#hovered) return;

    this.#hovered = hovered;
    this.#chart.classList.toggle("is-pointing", hovered !== undefined);
    this.#view.session.onChange();
  }

  #operationUnder({ clientX, clientY }: MouseEvent): number | undefined {
    if (this.#layout === undefined) return undefined;

    const position = this.#positionAt(clientX);
    const tolerance = this.#positionAt(clientX + POINTER_TOLERANCE) - position;
    return operationAt(this.#layout, position, clientY - this.#chart.getBoundingClientRect().top, tolerance);
  }

  /** From a position on the timeline's axis to a pixel of the chart. */
  #xOf(position: number): number {
    return this.#view.session.shareOf(position) * this.#width;
  }

  /** From a pixel of the browser's window to a position on the timeline's axis. */
  #positionAt(clientX: number): number {
    const x = clientX - this.#chart.getBoundingClientRect().left;
    return this.#view.session.positionAtShare(x / this.#width);
  }
}

/** Gives an operation without a response the event at which its client gave up, if the run has one. */
function withEnd(operation: OperationData, { operations }: Run): OperationData {
  const hasResponse = operation.event !== operation.begun;
  if (hasResponse) return operation;

  const endEvent = operations.end[firstAtLeast(operations.start, operation.begun)];
  return endEvent === undefined || endEvent === NEVER ? operation : { ...operation, event: endEvent };
}
