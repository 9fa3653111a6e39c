/**
 * The timeline while it shows a selection's mechanism: the messages that caused the selected event. Its time axis is
 * folded: long waits are compressed. If the mechanism has a `spread`, it shows how a write reached the replicas.
 *
 * It changes only with the selection, so it is SVG rather than a canvas. Call `draw` for a new selection, before
 * `update` moves the playhead.
 */
import { drawMechanism, type MechanismArea } from "../../../sim/explain/figure/mechanism/draw.ts";
import type { Mechanism } from "../../../sim/explain/figure/mechanism/model.ts";
import { roundsOf } from "../../../sim/explain/figure/mechanism/words.ts";
import type { RunFigure } from "../../../sim/explain/figure/model.ts";
import { pointAt } from "../../../sim/explain/figure/rows.ts";
import { drawSpread } from "../../../sim/explain/spread/draw.ts";
import { shortNames } from "../../cluster/names.ts";
import { h, s } from "../../dom.ts";
import { toSegment } from "../../model/layout/geometry.ts";
import type { View } from "../../view.ts";
import { panAndZoom } from "../drag.ts";
import { Tooltip } from "./tooltip.ts";
import { MeasuredCanvas } from "./surface.ts";

/** A pointer within this many pixels of a line or a lane points at it. */
const REACH = 8;

export class FoldedTimeline {
  readonly element = h("div", { class: "folded" });
  readonly #view: View;
  readonly #svg = s("svg", { role: "img" });
  readonly #playhead = h("i", { class: "folded-playhead" });
  readonly #tooltip: Tooltip;
  #drawn!: ReturnType<typeof drawMechanism>;

  constructor(view: View) {
    this.#view = view;
    this.#tooltip = new Tooltip(view);
    this.element.append(this.#playhead, this.#svg, this.#tooltip.element);
    panAndZoom(this.element, view.session, {
      click: (event) => this.#click(event),
      point: (event) => this.#point(event),
    });
  }

  draw(figure: RunFigure, mechanism: Mechanism, area: MechanismArea): void {
    const { nodes } = this.#view.run;
    const canvas = new MeasuredCanvas(true);
    const nameOf = (name: string): string => shortNames(nodes)[nodes.indexOf(name)] ?? name;
    const drawOn = mechanism.spread ? drawSpread : drawMechanism;
    this.#drawn = drawOn(canvas, figure, mechanism, { ...area, nameOf });

    // `canvas` builds SVG markup, and escapes every text in it.
    this.#svg.innerHTML = canvas.markup;
    const rounds = roundsOf(mechanism).map(({ text }) => text);
    this.#svg.ariaLabel = `The selection's messages: ${rounds.join(", ") || "none"}`;
    this.#point(undefined);
  }

  update(): void {
    const { frame } = this.#drawn;
    const { timeNs } = this.#view.session;
    this.#playhead.hidden = !frame.shows(timeNs);
    this.#playhead.style.transform = `translateX(${frame.x(timeNs)}px)`;
  }

  /** The operation under the pointer, or else the event at the nearer end of the closest message. */
  #targetAt({ offsetX: x, offsetY: y }: MouseEvent) {
    const { points, lines } = this.#drawn;
    const [nearest] = lines
      .map(({ from, to, events }) => ({ events, ...toSegment(x, y, from.x, from.y, to.x, to.y) }))
      .filter(({ distance }) => distance < REACH)
      .sort((a, b) => a.distance - b.distance);
    // `share` is the pointer's position along the message's line, from 0 at its start to 1 at its end.
    return pointAt(points, x, y)?.operation ?? nearest?.events[nearest.share < 0.5 ? 0 : 1];
  }

  /** Selects what was clicked: a step's number, a lane's name, an event or an operation, or else a time. */
  #click(event: MouseEvent): void {
    const { session, run } = this.#view;
    const { frame, steps, lanes } = this.#drawn;
    const { offsetX: x, offsetY: y } = event;
    const step = steps.find((badge) => Math.hypot(badge.x - x, badge.y - y) < 2 * REACH);
    const lane = lanes.find((candidate) => candidate.nodes.length === 1 && Math.abs(candidate.y - y) <= REACH);
    const node = run.nodes.indexOf(lane?.nodes[0] ?? "");
    const target = this.#targetAt(event);

    session.playing = false;
    if (step !== undefined) session.showStep(step.at);
    // Left of the frame are the lanes' names. A click there selects that node, or deselects it.
    else if (x < frame.left) session.select(node < 0 || node === session.selectedNode ? undefined : node);
    else if (typeof target === "number") session.goTo(target);
    else if (target !== undefined) session.showOperation(target);
    else session.goToPosition(session.positionAtShare((x - frame.left) / (frame.right - frame.left)));
  }

  /** Shows the tooltip for what is under the pointer. */
  #point(event: MouseEvent | undefined): void {
    const target = event && this.#targetAt(event);
    this.#tooltip.show(
      target,
      event?.offsetX ?? 0,
      Math.min(event?.offsetY ?? 0, this.element.clientHeight - 90),
      this.#drawn.frame.right,
    );
    this.element.classList.toggle("is-pointing", target !== undefined);
  }
}
