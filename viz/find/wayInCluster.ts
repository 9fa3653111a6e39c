/**
 * Draws the highlighted causal path on the cluster: the nodes that a fault hit, and each later step with its number.
 */
import { s } from "../dom.ts";
import { alongWay, type Point } from "../model/layout/cluster.ts";
import type { Places } from "../panels/cluster.ts";
import type { View } from "../view.ts";
import type { WayStep } from "./wire.ts";

const BADGE = 8;
/** How far a message's line bends aside. */
const BEND = 0.22;

export class WayInCluster {
  readonly element = s("g", { class: "lit-way" });
  readonly #view: View;
  #drawn = "";

  constructor(view: View) {
    this.#view = view;
  }

  draw(places: Places): void {
    const {
      find: { way },
      session,
    } = this.#view;
    const key = way.isLit
      ? `${session.event} ${way.steps.length} ${places.of.map(({ x, y }) => `${Math.round(x)},${Math.round(y)}`).join(" ")}`
      : "";
    if (key === this.#drawn) return;
    this.#drawn = key;
    // Several badges at one node are placed side by side.
    const badgeCounts = new Map<number, number>();
    this.element.replaceChildren(...way.steps.flatMap((step, at) => this.#step(step, at, places, badgeCounts)));
  }

  /** Draws one step: a numbered curve if it is between two endpoints, or else a number at each endpoint it affects. */
  #step(step: WayStep, at: number, places: Places, badgeCounts: Map<number, number>): SVGElement[] {
    const { run, session } = this.#view;
    let timeClass = step.event > session.event ? "is-later" : "";
    if (step.event === session.event) timeClass = "is-now";

    const radiusOf = (endpoint: number): number => (endpoint < run.nodes.length ? places.nodeRadius : 12);
    const badge = ({ x, y }: Point): SVGElement =>
      s(
        "g",
        { class: `lit-step ${timeClass}`, transform: `translate(${x.toFixed(1)} ${y.toFixed(1)})` },
        s("circle", { r: BADGE }),
        s("text", { y: 3.5 }, String(at + 1)),
      );
    const ends = [places.of[step.peer], places.of[step.node]] as const;
    if (ends[0] !== undefined && ends[1] !== undefined && step.peer !== step.node) {
      const from = beyondRim(ends[0], ends[1], radiusOf(step.peer));
      const to = beyondRim(ends[1], ends[0], radiusOf(step.node));
      const bend = alongWay(from, to, 0.5, BEND);
      // The control point that makes the quadratic curve pass through `bend`.
      const control = { x: 2 * bend.x - (from.x + to.x) / 2, y: 2 * bend.y - (from.y + to.y) / 2 };
      const line = s("path", {
        class: `lit-line ${timeClass}`,
        d: `M${from.x.toFixed(1)} ${from.y.toFixed(1)}Q${control.x.toFixed(1)} ${control.y.toFixed(1)} ${to.x.toFixed(1)} ${to.y.toFixed(1)}`,
      });
      return [line, badge(bend)];
    }
    // A step without a node gets the nodes of the fault that begins with it.
    const affected =
      step.node >= 0 ? [step.node] : (run.story.faults.find(({ begin }) => begin === step.event)?.nodes ?? []);
    return affected.flatMap((endpoint) => {
      const place = places.of[endpoint];
      if (place === undefined) return [];
      const others = badgeCounts.get(endpoint) ?? 0;
      badgeCounts.set(endpoint, others + 1);
      const aside = radiusOf(endpoint) * 0.8;
      return [badge({ x: place.x + aside + others * 2 * BADGE, y: place.y - aside })];
    });
  }
}

/** The point just outside a node's circle, towards another node, so that a line does not cover the node's name. */
function beyondRim(at: Point, towards: Point, radius: number): Point {
  const share = (radius + 4) / Math.max(radius + 4, Math.hypot(towards.x - at.x, towards.y - at.y));
  return { x: at.x + (towards.x - at.x) * share, y: at.y + (towards.y - at.y) * share };
}
