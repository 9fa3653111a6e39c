/** The steps and the axis above the drawing. A click on a number selects its step, and a drag scrubs. */
import { Frame, MARGIN } from "../../../sim/explain/figure/frame.ts";
import type { RunFigure } from "../../../sim/explain/figure/model.ts";
import { drawStepNumbers, STEP_WIDTH, type StepTarget } from "../../../sim/explain/figure/steps.ts";
import { tickText } from "../../../sim/text/times.ts";
import { formatCount } from "../../../sim/text/units.ts";
import { h } from "../../dom.ts";
import type { Session } from "../../model/navigation/session.ts";
import { onScrub } from "../drag.ts";
import { Surface } from "./surface.ts";

/**
 * The mapping from time to pixels for a window of the session's axis. On an axis that is not linear in time, the frame
 * also gets each event's position, and the `order` axis is labelled with event numbers.
 */
export function frameOf(
  { axis, run, window: sessionWindow }: Session,
  width: number,
  gutter = 0,
  window = sessionWindow,
): Frame {
  const range = { fromNs: axis.timeAt(window[0]), untilNs: axis.timeAt(window[1]) };
  const edges = [MARGIN - gutter, 0, width] as const;
  if (axis.kind === "time") return new Frame(edges, range);
  const timeText = (at: number, step: number) =>
    tickText(axis.timeAt(at), Math.max(1, axis.timeAt(at) - axis.timeAt(at - step)));
  return new Frame(edges, range, {
    window,
    positionOf: (timeNs, event = run.eventAt(timeNs)) => axis.ofMoment(Math.min(event, run.count - 1), timeNs),
    tickText: axis.kind === "order" ? (at) => `#${formatCount(Math.round(at))}` : timeText,
  });
}

export class Ruler {
  readonly #surface = new Surface("timeline-axis");
  readonly element = h("div", { class: "timeline-axis-row" }, this.#surface.element);
  readonly #session: Session;
  readonly #figure: RunFigure | undefined;
  #steps: readonly StepTarget[] = [];
  #width = 0;
  #drawn: Session["window"] | undefined;

  constructor(session: Session, figure?: RunFigure) {
    this.#session = session;
    this.#figure = figure?.steps.length ? figure : undefined;
    this.resize(0);
    let pressed: StepTarget | undefined;
    onScrub(this.#surface.element, (x, { type, offsetY }) => {
      const [from, to] = session.window;
      if (type === "pointerdown") {
        pressed = this.#steps.find((step) => Math.hypot(step.x - x, step.y - offsetY) < STEP_WIDTH / 2);
      }
      session.playing = false;
      if (pressed) session.showStep(pressed.at);
      else session.goToPosition(from + (x / this.#width) * (to - from));
    });
  }

  resize(width: number): void {
    this.#width = width;
    this.#drawn = undefined;
    this.#surface.resize(width, this.#figure ? 37 : 16);
  }

  update(): void {
    if (this.#drawn === this.#session.window) return;
    this.#drawn = this.#session.window;
    const frame = frameOf(this.#session, this.#width);
    this.#surface.clear();
    frame.drawAxis(this.#surface);
    if (this.#figure) this.#steps = drawStepNumbers(this.#surface, frame, this.#figure);
  }
}
