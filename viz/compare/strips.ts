/** The timelines of two runs, one above the other on the same axis. */
import { h } from "../dom.ts";
import type { Session } from "../model/navigation/session.ts";
import { Ruler } from "../panels/timeline/ruler.ts";
import type { Panel } from "../view.ts";
import type { Merged } from "./merged.ts";
import type { Side } from "./side.ts";
import { Strip } from "./strip.ts";

/** `lead` is the longer run's session, whose window both use. `partingNs` is when the runs diverge, if they do. */
export function stripsPanel(sides: readonly Side[], lead: Session, merged: Merged, partingNs = Infinity): Panel {
  const strips = sides.map((side) => new Strip(side, lead, merged, partingNs));
  const ruler = new Ruler(lead);
  const scroll = h("div", { class: "timeline-scroll" }, ...strips.map(({ element }) => element));
  const style = `--longest-name: ${Math.max(...sides.map(({ run }) => run.longestLaneName))}`;
  const attributes = { class: "panel compare-strips", "aria-label": "Timelines of both runs", style };
  return {
    element: h("section", attributes, ruler.element, scroll),
    resize() {
      for (const strip of strips) strip.resize(Math.floor(scroll.clientHeight / strips.length) - 22);
      ruler.resize(strips[0]!.field.width);
    },
    update: () => [...strips, ruler].forEach((part) => part.update()),
  };
}
