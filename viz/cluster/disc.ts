/** One node's disc, in the replay and in the live cluster. It is centred on the origin of its group. */
import { s, setAttribute } from "../dom.ts";
import { voteDots } from "../drawing/votes.ts";
import type { NodeStatus } from "../model/narrative/story.ts";

/** From a disc to the dots of its votes, in pixels. */
export const VOTES_AWAY = 10;

export interface DiscLook {
  readonly radius: number;
  readonly status: NodeStatus;
  readonly role: string;
  /** The token of its colour, such as that of its term. */
  readonly hue: string;
  /** The font size of the node's name, in pixels. 0 hides it. */
  readonly nameSize: number;
  /** For a candidate, whether each node's vote has arrived. */
  readonly votes: readonly boolean[];
  /** The share of its timer that is left. */
  readonly timerLeft?: number | undefined;
  readonly marks?: { readonly [Mark in "selected" | "current" | "violated"]?: boolean };
}

export class NodeDisc {
  /** The caller places it, and may add labels. */
  readonly group: SVGGElement;
  readonly #focus = s("circle", { class: "node-focus" });
  readonly #halo = s("circle", { class: "node-halo" });
  readonly #timer = s("circle", { class: "node-timer", pathLength: 100 });
  readonly #disc = s("circle", { class: "node-disc" });
  readonly #votes = [s("path", { class: "vote-dots" }), s("path", { class: "vote-dots is-granted" })];
  readonly #name: SVGTextElement;

  constructor(label: string, attributes: Parameters<typeof s>[1] = {}) {
    this.#name = s("text", { class: "node-name", dy: "0.35em" }, label);
    const parts = [this.#focus, this.#halo, this.#timer, this.#disc, ...this.#votes, this.#name];
    this.group = s("g", { class: "node", ...attributes }, ...parts);
  }

  draw({ radius, status, role, hue, nameSize, votes, timerLeft, marks = {} }: DiscLook): void {
    const marked = Object.entries(marks).flatMap(([mark, isSet]) => (isSet ? [` is-${mark}`] : []));
    const roleClass = `role-${(role || "none").replace(/\s/g, "-")}`;
    setAttribute(this.group, "class", `node is-${status} ${roleClass}${marked.join("")}`);
    setAttribute(this.group, "style", `--term: var(${hue})`);
    setAttribute(this.#focus, "r", String(radius + 8));
    setAttribute(this.#halo, "r", String(timerLeft === undefined ? radius + 4 : 0));
    setAttribute(this.#timer, "r", String(timerLeft === undefined ? 0 : radius + 5));
    setAttribute(this.#timer, "stroke-dasharray", `${(100 * (timerLeft ?? 0)).toFixed(1)} 100`);
    setAttribute(this.#disc, "r", String(radius));
    const votesAt = radius + VOTES_AWAY + (timerLeft === undefined ? 0 : 4);
    for (const [at, path] of this.#votes.entries()) setAttribute(path, "d", voteDots(votes, at === 1, votesAt));
    setAttribute(this.#name, "style", nameSize === 0 ? "display: none" : `font-size: ${nameSize.toFixed(1)}px`);
  }
}
