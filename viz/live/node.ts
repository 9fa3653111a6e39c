/** One node on the stage: a button with its timer around it, its client above, and its role and value below. */
import { formatDuration } from "../../sim/explain/units.ts";
import { h, s, setAttribute, setText } from "../dom.ts";
import { termToken } from "../model/layout/palette.ts";
import { isLeading } from "../model/layout/roles.ts";
import type { Point } from "./layout.ts";
import type { ClientView, NodeView } from "./wire.ts";

/** How far above a node its client is, at zoom 1. */
export const CLIENT_OFFSET = 42;
/** A longer name does not fit into the circle. */
const LONGEST_NAME = 4;

export const placedAt = ({ x, y }: Point): string => `translate:${x.toFixed(1)}px ${y.toFixed(1)}px`;

/** The most lines that a node has below it: its full name, its role and its value. */
export const captionLines = ({ name }: NodeView): number => (name.length > LONGEST_NAME ? 3 : 2);

export function showClient(element: HTMLElement, client: ClientView | undefined): void {
  element.hidden = client === undefined;
  setAttribute(element, "class", `live-client is-${client?.latest?.state ?? "idle"}`);
  setText(element, [client?.name, client?.latest?.text].filter(Boolean).join(" "));
}

export class NodeFigure {
  readonly button = h("button", { type: "button", class: "live-disc", "aria-haspopup": "dialog" });
  readonly #ring = s("circle", { r: 27, pathLength: 100 });
  readonly #client = h("span");
  readonly #name = h("strong");
  readonly #role = h("span");
  readonly #value = h("span");
  readonly #clock = h("span", { class: "live-skew" });
  readonly element = h(
    "div",
    {},
    s("svg", { class: "live-timer", viewBox: "-30 -30 60 60", "aria-hidden": "true" }, this.#ring),
    this.#client,
    this.button,
    this.#clock,
    h("div", { class: "live-label" }, this.#name, this.#role, this.#value),
  );

  show(node: NodeView, client: ClientView | undefined, at: Point, termName: string): void {
    const {
      name,
      status,
      role,
      term,
      value,
      skewNs,
      timers: [timer],
    } = node;
    const isLong = name.length > LONGEST_NAME;
    const standing = [status === "paused" ? status : role, term >= 0 && `${termName} ${term}`]
      .filter(Boolean)
      .join(" · ");
    const label = status === "down" ? "crashed" : standing;
    setAttribute(
      this.element,
      "class",
      `live-node is-${status}${isLeading(role) && status !== "down" ? " is-leader" : ""}`,
    );
    setAttribute(this.element, "style", `${placedAt(at)};--hue:var(${term < 0 ? "--accent" : termToken(term)})`);
    setText(this.button, isLong ? `${name.slice(0, 2)}${/\d*$/.exec(name)![0]}` : name);
    setAttribute(this.button, "aria-label", [name, label].filter(Boolean).join(", "));
    setAttribute(this.button, "title", timer && `The ring shows its ${timer.name} timer`);
    setText(this.#name, isLong ? name : "");
    setText(this.#role, label);
    setText(this.#value, node.isStale ? `${value} · stale` : value);
    setAttribute(this.#value, "class", node.isStale ? "live-value is-stale" : "live-value");
    setText(
      this.#clock,
      Math.abs(skewNs) < 1e6 ? "" : `clock ${skewNs > 0 ? "+" : "−"}${formatDuration(Math.abs(skewNs))}`,
    );
    const left = timer === undefined ? 0 : Math.min(1, timer.leftNs / Math.max(1, timer.lengthNs));
    setAttribute(this.#ring, "stroke-dasharray", `${(100 * left).toFixed(1)} 100`);
    showClient(this.#client, client);
  }
}
