/** A message in flight, in the replay and in the live cluster. It is centred on the origin of its group. */
import { along, circle, cross, grantMark, polyline, type Spot } from "../../sim/explain/figure/shapes.ts";
import { s, setAttribute } from "../dom.ts";

const ORIGIN = { x: 0, y: 0 };

export interface MessageLook {
  /** The token of its type's colour. */
  readonly color: string;
  readonly isReply: boolean;
  readonly isLost?: boolean;
  /** For a vote: whether it is granted, which replaces the dot with a mark. Undefined for other messages. */
  readonly grants?: boolean | undefined;
  /** From its sender to its receiver. */
  readonly heading?: Spot;
}

export class MessageMark {
  readonly #head = s("path", { class: "message-head" });
  readonly #dot = s("path");
  readonly group = s("g", {}, this.#head, this.#dot);

  draw({ color, isReply, isLost, grants, heading }: MessageLook): this {
    const showsVote = grants !== undefined && !isLost;
    const radius = showsVote ? 6.5 : 4;
    const arrowheadCorners =
      heading &&
      !isLost &&
      [
        [2, -4],
        [8, 0],
        [2, 4],
      ].map(([ahead, aside]) => along(ORIGIN, heading, 0, radius + ahead!, aside));
    let kind = "message-dot";
    if (showsVote) kind = `grant-mark${grants ? "" : " is-denied"}`;
    else if (isLost) kind += " is-lost";
    else if (isReply) kind += " is-reply";

    setAttribute(this.group, "style", `--color: var(${color})`);
    setAttribute(this.#head, "d", arrowheadCorners ? polyline(...arrowheadCorners) : "");
    setAttribute(this.#dot, "class", kind);
    setAttribute(
      this.#dot,
      "d",
      isLost ? cross(ORIGIN, radius) : circle(ORIGIN, radius) + (showsVote ? grantMark(ORIGIN, grants) : ""),
    );
    return this;
  }

  /** For a button or a legend. */
  asIcon(): SVGElement {
    return s("svg", { class: "message-icon", viewBox: "-7 -7 14 14", "aria-hidden": "true" }, this.group);
  }
}
