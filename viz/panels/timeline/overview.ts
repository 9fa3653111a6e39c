/**
 * A strip of the whole run, with its faults, operations, outages and failures, and the range that the timeline shows.
 * Dragging on it moves the current time.
 */
import { box, type Colour } from "../../../sim/explain/figure/canvas.ts";
import { Frame } from "../../../sim/explain/figure/frame.ts";
import { categoriesOf, colourOf } from "../../../sim/explain/figure/rows.ts";
import { STEP_COLOURS } from "../../../sim/explain/figure/steps.ts";
import { formatDuration } from "../../../sim/text/units.ts";
import { h } from "../../dom.ts";
import type { Panel, View } from "../../view.ts";
import { onScrub } from "../drag.ts";
import { figureIn } from "../plot/outline.ts";
import { Surface } from "./surface.ts";

export function overviewPanel(view: View): Panel {
  const { run, session, find } = view;
  const surface = new Surface("overview-ground");
  const range = h("i", { class: "overview-range" });
  const playhead = h("i", { class: "plot-playhead" });
  const strip = h("div", { class: "overview-strip" }, surface.element, range, playhead);
  const click = (): void => session.setWindow(0, session.axis.length);
  const whole = h(
    "button",
    { type: "button", class: "link", title: "Show the whole run (0)", click },
    `All ${formatDuration(run.endNs)}`,
  );
  let frame: Frame;
  let drawn: string | undefined;
  onScrub(strip, (x) => {
    session.playing = false;
    session.goToTime((run.endNs * x) / frame.right);
    session.keepInView();
  });
  return {
    element: h("div", { class: "overview" }, strip, whole),
    resize() {
      frame = new Frame([0, 0, strip.clientWidth], { fromNs: 0, untilNs: run.endNs || 1 });
      surface.resize(frame.right, 18);
      drawn = undefined;
    },
    update() {
      // The background is redrawn only after a resize, or when the marked events have changed.
      if (drawn !== find.marked) draw(surface, frame, view);
      drawn = find.marked;
      const [from = 0, to = 0] = session.window.map((position) => frame.x(session.axis.timeAt(position)));
      range.style.cssText = `left: ${from}px; width: ${to - from}px`;
      playhead.style.transform = `translateX(${frame.x(session.timeNs)}px)`;
    },
  };
}

/** Paints the strip's background, which is 18 pixels high. Each `tick` call marks times in one horizontal band. */
function draw(surface: Surface, frame: Frame, { run, find }: View): void {
  const figure = figureIn(run);
  const tick = (timesNs: readonly number[], fill: Colour, top: number, height: number): void =>
    surface.path(
      [...new Set(timesNs.map((ns) => Math.round(frame.x(ns))))].map((x) => box(x - 1, top, x, height)).join(""),
      { fill },
    );
  surface.clear();
  surface.path(frame.boxes(figure.faults, 0, 18), { fill: "fault", opacity: 0.2 });
  for (const { mark, operations } of categoriesOf(figure).reverse()) {
    tick(
      operations.map(({ sentNs }) => sentNs),
      colourOf(mark),
      mark === "served" ? 14 : 8,
      mark === "served" ? 2 : 5,
    );
  }
  surface.path(frame.boxes(figure.outages, 13, 4), { fill: "bad" });
  for (const { timeNs, kind } of figure.steps) tick([timeNs], STEP_COLOURS[kind], 1, 5);
  tick(
    run.story.troubles.map(({ event }) => run.timeOf(event)),
    "bad",
    0,
    18,
  );
  tick(
    [...find.way.steps, ...find.bookmarks.list].map(({ event }) => run.timeOf(event)),
    "accent",
    0,
    8,
  );
}
