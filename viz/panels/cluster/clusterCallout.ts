/** A box beside a node that shows all its details. */
import { s, setAttribute } from "../../dom.ts";
import type { Line } from "../../drawing/figure.ts";
import type { Point } from "../../model/layout/cluster.ts";
import { termToken } from "../../model/layout/palette.ts";
import type { Places } from "../cluster.ts";
import { elementOf } from "../../cluster/node.ts";

const PADDING = 8;
const AWAY = 8;

export class Callout {
  readonly element = s("g", { class: "cluster-callout node-figure", visibility: "hidden" });
  #drawn = "";

  hide(): void {
    setAttribute(this.element, "visibility", "hidden");
  }

  /** Shows the box above the node, or below it if there is no room, and always within the panel. */
  show(lines: readonly Line[], { x, y }: Point, { nodeRadius, width }: Places, term: number): void {
    setAttribute(this.element, "style", `--term: var(${termToken(term)})`);
    const wide = Math.max(...lines.map((line) => line.width)) + 2 * PADDING;
    const high = lines.reduce((sum, line) => sum + line.height, 2 * PADDING - 2);
    const middle = Math.min(Math.max(x, wide / 2 + 2), Math.max(wide / 2 + 2, width - wide / 2 - 2));
    const above = y - nodeRadius - AWAY - high;
    const top = above < 2 ? y + nodeRadius + AWAY : above;
    setAttribute(this.element, "visibility", "visible");
    setAttribute(this.element, "transform", `translate(${middle.toFixed(1)} ${top.toFixed(1)})`);
    const key = JSON.stringify(lines);
    if (key === this.#drawn) return;
    this.#drawn = key;
    let at = PADDING - 1;
    const shapes = lines.flatMap((line) => {
      const from = at;
      at += line.height;
      return line.shapes.map((shape) => elementOf(shape, from));
    });
    this.element.replaceChildren(
      s("rect", { class: "callout-ground", x: -wide / 2, y: 0, width: wide, height: high, rx: 7 }),
      ...shapes,
    );
  }
}
