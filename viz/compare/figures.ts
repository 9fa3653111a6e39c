/** Both runs' figures on one time axis, below a summary of what improved and what got worse in the second run. */
import { pointAt } from "../../sim/explain/figure/rows.ts";
import { comparisonDrawing } from "../../sim/explain/figure/svg.ts";
import { h } from "../dom.ts";
import type { Session } from "../model/navigation/session.ts";
import { onScrub } from "../panels/drag.ts";
import { OperationCard } from "../panels/plot/card.ts";
import { saveButton } from "../panels/plot/save.ts";
import type { Panel } from "../view.ts";
import type { ComparedFigures } from "./originalPeriod.ts";
import { PLAIN_NAMES, type RunNames } from "./settings.ts";
import type { Side } from "./side.ts";

/**
 * `lead` is the longer run's session, which sets the playhead. `trade` has the summary's sentences. Dragging moves the
 * playhead, and a press also selects the operation or numbered step under the pointer.
 */
export function figuresPanel(
  sides: readonly Side[],
  { figures, scope }: ComparedFigures,
  lead: Session,
  names: RunNames,
  trade: string[],
): Panel {
  const sentences = scope === undefined ? trade : [...trade, scope];
  const runs = sides.map(({ run, name }, at) => ({
    figure: figures[at]!,
    label: `${name}: ${names === PLAIN_NAMES ? run.story.header.scenario : names[at]}`,
  }));
  const cards = sides.map(({ session }) => new OperationCard(session));
  const playhead = h("i", { class: "plot-playhead" });
  const field = h("div", { class: "plot-field" });
  const scroller = h("div", { class: "compare-scroller", tabindex: 0, role: "group", "aria-label": "Figures" }, field);
  const save = saveButton(
    `${runs[0]!.figure.scenario} comparison`,
    (options) => comparisonDrawing(runs, sentences, options).svg,
  );

  let drawing: ReturnType<typeof comparisonDrawing> | undefined;
  onScrub(field, (x, { offsetY, type }) => {
    const { frame, targets } = drawing!;
    lead.playing = false;
    lead.goToTime((frame.range.untilNs * (x - frame.left)) / (frame.right - frame.left));
    for (const [at, { points, steps }] of type === "pointerdown" ? targets.entries() : []) {
      sides[at]!.session.showOperation(pointAt(points, x, offsetY)?.operation);
      sides[at]!.session.showStep(steps.find((step) => Math.hypot(step.x - x, step.y - offsetY) <= 8)?.at ?? -1);
    }
  });

  return {
    element: h("section", { class: "compare-figures" }, save, scroller, ...cards.map(({ element }) => element)),
    resize() {
      if (scroller.clientWidth === 0) return;
      drawing = comparisonDrawing(
        runs,
        sentences,
        { width: scroller.clientWidth },
        Math.min(innerHeight, scroller.clientHeight),
      );
      field.replaceChildren(new DOMParser().parseFromString(drawing.svg, "image/svg+xml").documentElement, playhead);
    },
    update() {
      playhead.style.transform = `translateX(${drawing?.frame.x(lead.timeNs) ?? 0}px)`;
      for (const card of cards) card.update();
    },
  };
}
