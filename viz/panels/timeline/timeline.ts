/**
 * The timeline panel, which is the run's one drawing. It zooms from the whole run, through operations as bars, to single
 * messages. It has two modes:
 *
 * - linear: a ruler, strips for alerts and for a metric, and a `Field` with the plots and the nodes' lanes;
 * - folded: only the messages behind the selected step or operation (its "mechanism"), on an axis that skips the time
 *   between them.
 *
 * The panel also builds the controls of the View menu.
 */
import { figureSvg, type SvgOptions } from "../../../sim/explain/figure/svg.ts";
import { spreadSvg } from "../../../sim/explain/spread/draw.ts";
import { termName } from "../../../sim/explain/names.ts";
import { countOf } from "../../../sim/text/units.ts";
import { h, icon, setAttribute, setText } from "../../dom.ts";
import { bookmarkAt, paintFound } from "../../find/paintFound.ts";
import { MatchPainter } from "../../find/paintMatches.ts";
import { axisKinds, axisTitles } from "../../model/layout/axis.ts";
import type { Panel, View } from "../../view.ts";
import { hasTerms } from "../cluster.ts";
import { laneLegend, legendButton, timelineLegend } from "../legend.ts";
import type { OperationCard } from "../plot/card.ts";
import { figureIn, operationsBetween, withAllLanes } from "../plot/outline.ts";
import { saveButton } from "../plot/save.ts";
import { AlertStrip } from "./alertStrip.ts";
import type { Picture } from "./brush.ts";
import { Field } from "./field.ts";
import { FigureStrip } from "./figureStrip.ts";
import { eventAt } from "./hit.ts";
import { paintEvents, type Drawn } from "./paintEvents.ts";
import { routineToggle } from "./routineToggle.ts";
import { frameOf, Ruler } from "./ruler.ts";
import { mechanismSvg } from "../../../sim/explain/figure/mechanism/draw.ts";
import type { Mechanism } from "../../../sim/explain/figure/mechanism/model.ts";
import type { RunFigure } from "../../../sim/explain/figure/model.ts";
import { valuesOf } from "../../../sim/explain/figure/values.ts";
import type { ValueSpan } from "../../drawing/laneValues.ts";
import { Latest } from "../../model/latest.ts";
import { FoldedTimeline } from "./folded.ts";

const AXIS_LABELS = { time: "Time", order: "Order", squeezed: "Compressed" };

export class TimelinePanel implements Panel {
  readonly element: HTMLElement;
  /** The contents of the View menu. */
  readonly controls: HTMLElement;
  readonly #view: View;

  // The rows, from top to bottom.
  readonly #folded: FoldedTimeline;
  readonly #ruler: Ruler;
  readonly #clientsToggle: HTMLElement;
  readonly #clientRows: HTMLElement;
  readonly #alerts: AlertStrip;
  readonly #metric: FigureStrip;
  readonly #scroller = h("div", { class: "timeline-scroll" });
  readonly #field: Field;

  /** Paints the events that match the filter. */
  readonly #matches: MatchPainter;
  readonly #caption = h("p", { class: "panel-caption" });
  readonly #axisButtons: HTMLButtonElement[];

  /** The lanes show the value that each node had for one data key. This fetches those values from the worker. */
  readonly #laneValues: Latest<string, readonly ValueSpan[]>;
  #dataKey: string | undefined;
  /** With the values of `#dataKey` in its lanes. */
  #figure: RunFigure;

  // What is on the screen now, to avoid drawing it again.
  #drawnMechanism: Mechanism | undefined;
  /** The `#paintKey` of the last paint. The empty string forces a repaint. */
  #paintedKey = "";
  /** The last paint lacked events that had not arrived from the worker. */
  #isMissingEvents = false;
  /** The node that was selected at the last layout. It gets a separate lane. */
  #selectedNode: number | undefined;

  /** `clientRows`: the rows into which the operations expand. */
  constructor(view: View, card: OperationCard, clientRows: HTMLElement) {
    const { run, session } = view;
    this.#view = view;
    this.#alerts = new AlertStrip(view);
    this.#metric = new FigureStrip(view);
    this.#matches = new MatchPainter(view);
    this.#ruler = new Ruler(session, figureIn(run));
    this.#folded = new FoldedTimeline(view);
    this.#clientRows = clientRows;

    this.#figure = withAllLanes(run);
    this.#laneValues = new Latest(
      (key) => view.link.values(key),
      (values) => this.#showLaneValues(values),
    );

    this.#field = new Field(view, this.#figure, "The run over time. The steps and the transcript have it as text.");
    this.#field.isFitted = true;
    this.#field.eventAt = (picture, x, y) => this.#eventAt(picture, x, y);
    this.#scroller.append(this.#field.gutter, this.#field.element);

    this.#axisButtons = axisButtons(view);
    this.controls = this.#viewControls();

    this.#clientsToggle = clientsToggle(view);
    const operationsRow = h("div", { class: "operations-row" }, this.#clientsToggle, card.categoryButtons());
    if (run.operations.start.length === 0) operationsRow.style.visibility = "hidden";

    this.element = h(
      "section",
      { class: "panel timeline", "aria-label": "Timeline" },
      this.#folded.element,
      this.#ruler.element,
      operationsRow,
      clientRows,
      this.#alerts.element,
      this.#metric.element,
      this.#scroller,
    );
  }

  resize(): void {
    const { find, session } = this.#view;
    // The clients' rows take the place of the plots.
    const withoutPlots = { rows: [], work: undefined, values: undefined, leaderGaps: [] };
    this.#field.figure = { ...this.#figure, ...(find.showsClients && withoutPlots) };
    this.#selectedNode = session.selectedNode;
    this.#drawnMechanism = undefined;

    this.#field.resize(this.#scroller.clientHeight - 1);
    this.#ruler.resize(this.#field.width);
    this.#metric.resize();
    this.#paintedKey = "";
  }

  update(): void {
    const hasLayout = this.#field.width !== 0;
    if (!hasLayout) return;

    const { session, find, shown } = this.#view;
    const dataKey = shown?.drawing?.key;
    if (dataKey !== undefined && dataKey !== this.#dataKey) {
      this.#dataKey = dataKey;
      this.#laneValues.want(dataKey);
    }
    if (session.selectedNode !== this.#selectedNode) this.resize();

    // The causal path and the filter's matches are drawn on the linear axis. Any zoom returns to it.
    const needsLinearAxis = find.way.isLit || find.filter.search !== 0;
    if (session.folded && needsLinearAxis) session.zoom(1);

    const { folded } = session;
    this.element.classList.toggle("is-folded", folded !== undefined);
    this.element.classList.toggle("is-spread", folded?.spread !== undefined);
    setAttribute(this.#clientsToggle, "aria-expanded", String(find.showsClients));
    for (const [index, kind] of axisKinds.entries()) {
      setAttribute(this.#axisButtons[index]!, "aria-pressed", String(kind === session.axis.kind));
    }

    if (folded === undefined) this.#updateLinear();
    else this.#updateFolded(folded);
  }

  #updateFolded(mechanism: Mechanism): void {
    if (mechanism !== this.#drawnMechanism) {
      const left = this.#field.gutter.clientWidth;
      const right = left + this.#field.width;
      const area = { left, right, height: this.element.clientHeight, gap: this.#clientRows.offsetHeight };

      this.#drawnMechanism = mechanism;
      this.#folded.draw(this.#figure, mechanism, area);
      setText(this.#caption, `${countOf(mechanism.messages.length, "message")} of the selection in view`);
    }
    this.#folded.update();
  }

  #updateLinear(): void {
    if (this.#paintKey() !== this.#paintedKey) {
      // Events come from the worker in pages. Reading one that has not arrived counts as a miss.
      const { pages } = this.#view.run;
      const missesBefore = pages.misses;
      this.#field.paint(
        (picture) => this.#paintEvents(picture),
        (picture) => this.#visibleOperations(picture),
      );
      this.#isMissingEvents = pages.misses > missesBefore;
      this.#paintedKey = this.#paintKey();
    }

    this.#ruler.update();
    const overlay = this.#field.update();
    paintFound(overlay);
    this.#alerts.update();
    this.#metric.update();
  }

  /** Changes whenever the figure and the messages must be painted again. */
  #paintKey(): string {
    const { find, run, session, isCalm } = this.#view;
    const ofSession = [session.axis.kind, session.window, session.selectedNode, session.mechanism?.event];
    const ofFilter = [find.filter.search, find.filter.shownCount];
    const arrivals = [this.#isMissingEvents && run.pages.arrivals, this.#matches.arrivals];
    return [...ofSession, isCalm, ...ofFilter, arrivals].join(" ");
  }

  /** With a filter, only its matches are painted. */
  #paintEvents(picture: Picture): void {
    const isFiltered = this.#matches.paint(picture) !== undefined;
    if (isFiltered) {
      this.#matches.paintDots(picture);
      setText(this.#caption, this.#matches.caption);
      return;
    }

    const { run, session } = this.#view;
    const painted = paintEvents(picture);
    setText(this.#caption, captionOf(painted, run.nodes[session.selectedNode ?? -1]));
  }

  /** With `isCalm`, the view hides most messages, and also the operations that are not part of the workload. */
  #visibleOperations({ firstEvent, lastEvent }: Picture) {
    const { run, find, isCalm } = this.#view;
    return operationsBetween(run, firstEvent, lastEvent).filter(({ id, endEvent, row }) => {
      if (isCalm && row < 0) return false;
      return find.filter.shows(id) || find.filter.shows(endEvent);
    });
  }

  /** Bookmarks and matches come first. An event that the filter hides cannot be clicked. */
  #eventAt(picture: Picture, x: number, y: number): number | undefined {
    const marked = bookmarkAt(picture, x, y) ?? this.#matches.at(x, y);
    if (marked !== undefined) return marked;

    const event = eventAt(picture, x, y);
    return event !== undefined && this.#view.find.filter.shows(event) ? event : undefined;
  }

  #showLaneValues(values: readonly ValueSpan[]): void {
    const figure = withAllLanes(this.#view.run, values);
    // The plot of values shows the same key as the lanes.
    this.#figure = { ...figure, values: figure.values && valuesOf(figure, figure.unsampled, this.#dataKey) };
    this.resize();
    this.#view.session.onChange();
  }

  #viewControls(): HTMLElement {
    const view = this.#view;
    const axes = h("div", { class: "segmented", role: "group", "aria-label": "Axis" }, ...this.#axisButtons);
    const routine = routineToggle(view, () => {
      this.#paintedKey = "";
    });
    const save = saveButton(
      this.#figure.scenario,
      (options) => this.#asSvg(options),
      () => frameOf(view.session, 1).range,
    );

    const controls = [axes, allMessagesToggle(view), routine, legendOf(view), save];
    return h("div", { class: "view-controls" }, ...controls, this.#caption, caveatOf(this.#figure));
  }

  /** Without a range, the user has asked for the whole run, which is never folded. */
  #asSvg(options: SvgOptions): string {
    const { folded, caption } = this.#view.session;
    const figure = figureIn(this.#view.run);
    if (folded === undefined || options.range === undefined) return figureSvg(figure, options);

    // A spread shows how one write reached the replicas.
    if (folded.spread !== undefined) return spreadSvg(this.#figure, folded, options);

    const title = caption ?? folded.operations[0]?.text ?? figure.scenario;
    return mechanismSvg(this.#figure, folded, title, options);
  }
}

function axisButtons({ session }: View): HTMLButtonElement[] {
  return axisKinds.map((kind) => {
    const click = (): void => session.setAxis(kind);
    return h("button", { type: "button", title: `${axisTitles[kind]} (x)`, click }, AXIS_LABELS[kind]);
  });
}

function clientsToggle({ find }: View): HTMLElement {
  const click = (): void => find.toggleClients();
  const attributes = { type: "button", class: "expander", title: "A row for each client (h)", click };
  return h("button", attributes, icon("right"), "operations");
}

function allMessagesToggle(view: View): HTMLElement {
  const change = (): void => {
    view.showsAllMessages = checkbox.checked;
    if (checkbox.checked) view.session.zoom(1); // Returns to the linear axis.
    view.session.onChange();
  };
  const checkbox = h("input", { type: "checkbox", change });
  return h("label", {}, checkbox, " All messages, and metrics");
}

function legendOf({ run }: View): HTMLElement {
  const { header, partLeaders } = run.story;
  return legendButton("Timeline legend", () => [
    ...laneLegend(run),
    ...timelineLegend(termName(header), hasTerms(run) || partLeaders.length > 0),
  ]);
}

/** Says what the figure cannot show. */
function caveatOf({ isOutline, lostWrites, counts }: RunFigure): HTMLElement | undefined {
  const hint = (text: string): HTMLElement => h("p", { class: "hint" }, text);
  if (isOutline) return hint("The run is too long to mark stale reads or to show attempts.");
  if (lostWrites > counts.lost) return hint("The trace does not identify every lost write.");
  return undefined;
}

function captionOf({ events, messages, isBinned }: Drawn, selectedNode: string | undefined): string {
  const inView = `${countOf(events, "event")}, ${countOf(messages, "message")} in view`;
  if (isBinned) return `${inView}: zoom in for arrows`;
  return selectedNode === undefined ? inView : `${inView}, showing only those of ${selectedNode}`;
}
