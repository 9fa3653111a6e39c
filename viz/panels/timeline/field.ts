/**
 * The drawing area of the timeline. It has plots of the operations at the top, and below them a horizontal lane for each
 * node. The gutter on its left has the lanes' labels. There are two canvases:
 *
 * - the ground has the figure and the messages, and `paint` redraws it when the visible range changes;
 * - the overlay has the current event and the selection, and `update` redraws it whenever the page updates.
 */
import { laneOf, LEADER_BAR, sharedLanes } from "../../../sim/explain/figure/lanes.ts";
import type { RunFigure } from "../../../sim/explain/figure/model.ts";
import { drawPlot, fittedLayout, layoutOf, type PlotLayout } from "../../../sim/explain/figure/plot.ts";
import { pointAt, type Point } from "../../../sim/explain/figure/rows.ts";
import { shortNames } from "../../cluster/names.ts";
import { h, setAttribute, setText } from "../../dom.ts";
import { termToken } from "../../model/layout/palette.ts";
import type { Session } from "../../model/navigation/session.ts";
import type { View } from "../../view.ts";
import { laneWords } from "../cluster/clusterWords.ts";
import { panAndZoom } from "../drag.ts";
import { Picture } from "./brush.ts";
import { eventAt } from "./hit.ts";
import { lanesIn, type Lanes } from "./lanes.ts";
import { paintNow, paintTroubles } from "./paintNow.ts";
import { frameOf } from "./ruler.ts";
import { Surface } from "./surface.ts";
import { Tooltip } from "./tooltip.ts";
import type { Frame } from "../../../sim/explain/figure/frame.ts";
import { drawMessages } from "../../../sim/explain/figure/mechanism/arrows.ts";
import { LabelSpace } from "../../../sim/explain/figure/shapes.ts";
import { laneY } from "./paintEvents.ts";

const MIN_WIDTH = 50;
const SELECTION_RADIUS = 7;

export class Field {
  readonly element: HTMLElement;
  readonly gutter = h("div", { class: "timeline-gutter" });

  // Settings, which the owner may replace.
  figure: RunFigure;
  /** Finds the event at a pixel. That is what a click selects, besides an operation. */
  eventAt = eventAt;
  /** Nodes share a lane, and plots are left out, if they would not fit its height. */
  isFitted = false;

  // Set by `resize`.
  width = 0;
  lanes!: Lanes;
  #layout!: PlotLayout;
  #gutterWidth = 0;

  readonly #view: View;
  /** The session whose range of time is visible. In a comparison of two runs, it is the longer run's. */
  readonly #leadSession: Session;
  readonly #ground = new Surface("timeline-ground");
  readonly #overlay = new Surface("timeline-top");
  readonly #tooltip: Tooltip;
  readonly #nodeLabels: readonly HTMLElement[];
  /** Where the operations were last plotted. */
  #operationPoints: readonly Point[] = [];
  #hoveredEvent: number | undefined;

  constructor(view: View, figure: RunFigure, ariaLabel: string, leadSession = view.session) {
    this.#view = view;
    this.figure = figure;
    this.#leadSession = leadSession;
    this.#tooltip = new Tooltip(view);

    const layers = [this.#ground.element, this.#overlay.element, this.#tooltip.element];
    this.element = h("div", { class: "timeline-field", role: "img", "aria-label": ariaLabel }, ...layers);
    this.#nodeLabels = shortNames(view.run.nodes).map((name, node) => nodeLabel(view, node, name));

    panAndZoom(this.element, leadSession, {
      click: (event) => this.#onClick(event),
      point: (event) => this.#onHover(event),
    });
  }

  /** `roomBelow` is for the caller's own painting. */
  resize(height: number, roomBelow = 0): void {
    this.#layout = this.#computeLayout(height, roomBelow);
    this.lanes = lanesIn(this.#layout, this.#view.run);

    const totalHeight = this.lanes.height + roomBelow;
    this.gutter.style.height = `${totalHeight}px`;
    this.element.style.height = `${totalHeight}px`;
    this.width = Math.max(MIN_WIDTH, this.element.clientWidth);
    this.#gutterWidth = this.gutter.clientWidth;

    this.#ground.resize(this.width, totalHeight, this.#gutterWidth);
    this.#overlay.resize(this.width, this.lanes.height);
    this.#fillGutter();
  }

  /** `paintEvents` paints below the figure, so that no arrow crosses a label. Returns the picture, to paint over it. */
  paint(paintEvents: (picture: Picture) => void, operationsIn = (_: Picture) => this.figure.operations): Picture {
    const picture = this.#pictureOn(this.#ground);
    const { context } = picture;
    // The ground also extends under the gutter, where only the figure may draw.
    const clipOutGutter = (): void => context.clip(new Path2D(`M0 0H${this.width}V1e5H0z`));
    const frame = frameOf(this.#leadSession, this.width, this.#gutterWidth);
    this.#ground.clear();

    context.save();
    clipOutGutter();
    paintTroubles(picture, frame);
    paintEvents(picture);
    this.#paintSelectedMessages(picture, frame);
    context.restore();

    const figure = { ...this.figure, operations: operationsIn(picture) };
    this.#operationPoints = drawPlot(this.#ground, frame, figure, this.#layout);
    clipOutGutter();
    return picture;
  }

  /** Paints what changes with the current event. Returns the overlay's picture. */
  update(): Picture {
    const picture = this.#pictureOn(this.#overlay);
    this.#overlay.clear();
    paintNow(picture, this.#hoveredEvent);

    for (const point of this.#operationPoints) {
      const isSelected = point.operation.id === this.#view.session.operation;
      if (isSelected) this.#overlay.path(outlineAround(point), { stroke: "ink", width: 1.5 });
    }
    this.#nodeLabels.forEach((label, node) => this.#updateNodeLabel(label, node));
    return picture;
  }

  #computeLayout(height: number, roomBelow: number): PlotLayout {
    const { figure } = this;
    const names = this.#endpointsWithLanes();
    const preferred = this.#nodesByImportance();
    const lanesFor = (maxLanes: number) =>
      sharedLanes(names, preferred, maxLanes).map((nodes) => laneOf(figure, nodes));

    const width = Math.max(MIN_WIDTH, this.element.clientWidth);
    const wholeRun = frameOf(this.#leadSession, width, 0, [0, this.#leadSession.axis.length]);
    if (this.isFitted) return fittedLayout(wholeRun, figure, lanesFor, height);
    return layoutOf(wholeRun, figure, lanesFor(Infinity), height - roomBelow);
  }

  /**
   * The clients, and then the nodes. With `isCalm`, the view hides most messages, and also clients with nothing to
   * show.
   */
  #endpointsWithLanes(): string[] {
    const { run, isCalm } = this.#view;
    const clients = run.clientLanes.filter(
      ({ spans }) => !isCalm || spans.some(({ label, status }) => label || status !== "up"),
    );
    const endpoints = [...clients.map(({ endpoint }) => endpoint), ...run.nodeOrder];
    return endpoints.map((endpoint) => run.endpoints[endpoint]!);
  }

  /** The nodes that keep a separate lane if there are too few lanes for all. */
  #nodesByImportance(): string[] {
    const { run, session } = this.#view;
    const selected = run.nodes[session.selectedNode ?? -1] ?? "";
    const leaders = this.figure.spans.filter(({ type }) => type === "leads").map(({ node }) => node);
    const faulty = this.figure.faults.flatMap(({ look }) => look?.at ?? []);
    return [selected, ...leaders, ...faulty];
  }

  #fillGutter(): void {
    const { lanes, lane: laneHeight, lanesTop } = this.#layout;
    const labels = lanes.map(({ label: name }, index) => {
      const node = this.#view.run.nodes.indexOf(name);
      return this.#nodeLabels[node] ?? plainLabel(name, lanesTop + index * laneHeight, laneHeight);
    });

    // A label that stays in the page keeps the focus, so only the differences are applied.
    for (const child of Array.from(this.gutter.children)) {
      if (!labels.includes(child as HTMLElement)) child.remove();
    }
    this.gutter.append(...labels.filter(({ parentNode }) => parentNode === null));
  }

  /** Shows the node's role and term at the current event. */
  #updateNodeLabel(label: HTMLElement, node: number): void {
    const { run, session } = this.#view;
    const span = run.roleAt(node, session.event);
    const isDown = span === undefined || span.status === "down";
    const role = isDown ? "down" : span.role || "none";
    const isSelected = session.selectedNode === node;
    const { top, height } = this.lanes.nodes[node]!;

    setAttribute(label, "style", `top:${top}px;height:${height}px;--term:var(${termToken(span?.term ?? -1)})`);
    setAttribute(label, "class", `lane-label role-${role}${isSelected ? " is-selected" : ""}`);
    setAttribute(label, "aria-pressed", String(isSelected));
    setText(label.lastElementChild!, laneWords(span, run.nodes[node]));
  }

  /** The messages behind the selection (its "mechanism") stay visible on the linear axis. */
  #paintSelectedMessages(picture: Picture, frame: Frame): void {
    const { run, session } = this.#view;
    const { mechanism } = session;
    if (mechanism === undefined || !this.isFitted) return;

    const space = new LabelSpace({ left: 0, top: 0, right: this.width, bottom: this.lanes.height });
    const yOf = (name: string): number => laneY(picture, run.endpoints.indexOf(name))!;
    drawMessages({ canvas: this.#ground, frame, space, yOf, lane: this.#layout.lane, bar: LEADER_BAR / 2 }, mechanism);
  }

  #pictureOn({ context }: Surface): Picture {
    return new Picture(context, this.#view, this.lanes, this.width, this.#leadSession.window);
  }

  /** An operation, the number of an event, or undefined. */
  #targetUnder({ offsetX: x, offsetY: y }: MouseEvent) {
    const isInPlots = y < this.lanes.top;
    const point = isInPlots ? pointAt(this.#operationPoints, x, y) : undefined;
    return point?.operation ?? this.eventAt(this.#pictureOn(this.#overlay), x, y);
  }

  #onClick(event: MouseEvent): void {
    const target = this.#targetUnder(event);
    const [from, to] = this.#leadSession.window;
    this.#leadSession.playing = false;

    if (target === undefined) this.#leadSession.goToPosition(from + (event.offsetX / this.width) * (to - from));
    else if (typeof target === "number") this.#view.session.goTo(target);
    else this.#view.session.showOperation(target);
  }

  /** `event` is undefined when the pointer leaves. */
  #onHover(event: MouseEvent | undefined): void {
    const target = event && this.#targetUnder(event);
    this.#tooltip.show(target, event?.offsetX ?? 0, event?.offsetY ?? 0, this.width);
    this.element.classList.toggle("is-pointing", target !== undefined);

    const hoveredEvent = typeof target === "number" ? target : undefined;
    if (hoveredEvent !== this.#hoveredEvent) this.#view.session.onChange("window");
    this.#hoveredEvent = hoveredEvent;
  }
}

/** A button that selects the node, or deselects it. */
function nodeLabel({ run, session }: View, node: number, shortName: string): HTMLElement {
  const click = (): void => session.select(session.selectedNode === node ? undefined : node);
  return h(
    "button",
    { type: "button", click },
    h("i", { class: "lane-dot" }),
    h("span", { class: "lane-name", title: run.nodes[node] }, shortName),
    h("span", { class: "lane-role" }),
  );
}

/** For a client's lane, or one that several nodes share. */
function plainLabel(name: string, top: number, height: number): HTMLElement {
  const style = `top:${top}px;height:${height}px`;
  return h("span", { class: "lane-label is-client", style }, h("span", { class: "lane-name" }, name));
}

/** The SVG path of a circle around an operation's dot, or of a pill around its bar. */
function outlineAround({ x, y, right = x }: Point): string {
  const r = SELECTION_RADIUS;
  return `M${x} ${y + r}a${r} ${r} 0 0 1 0-${2 * r}H${right}a${r} ${r} 0 0 1 0 ${2 * r}z`;
}
