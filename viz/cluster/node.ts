/**
 * Draws one node, in the replay and in the live cluster: its disc, up to three labels (name, role, progress), a small
 * figure of its data, and a badge that counts the messages in its inbox.
 */
import { s, setAttribute, setText } from "../dom.ts";
import type { Line, Shape } from "../drawing/figure.ts";
import type { Point } from "../model/layout/cluster.ts";
import { termToken } from "../model/layout/palette.ts";
import { statusWords, type Span } from "../model/narrative/story.ts";
import { NAME_SIZE, ROLE_SIZE, roleTexts, roleWords, statusSentence } from "../panels/cluster/clusterWords.ts";
import { voteSpots } from "../drawing/votes.ts";
import { NodeDisc, VOTES_AWAY } from "./disc.ts";
import type { LabelledDisc } from "./dodge.ts";
import { rectangleAt, type Rectangle, type Spot } from "../../sim/explain/figure/shapes.ts";
import { labelBox } from "./ring.ts";
import { textWidth } from "../theme.ts";

/** The height of a line of labels, in pixels. */
const LINE = 14;

/** What is drawn of a node. */
export interface NodeLook {
  readonly place: Point;
  readonly radius: number;
  /** Its labels are above its disc. */
  readonly isAbove?: boolean;
  /** How far its labels move sideways, in pixels. */
  readonly shift?: number;
  /** The share of its timer that is left. */
  readonly timerLeft?: number;
  /** The colour, as the name of a CSS variable. By default it is the colour of the node's term. */
  readonly hue?: string | undefined;
  /** The node's status, role and term at this time. Without one, the node is drawn as down. */
  readonly span: Span | undefined;
  /** The font size of the name in its disc, or 0 if there is no room for the name. */
  readonly nameSize: number;
  readonly name: string;
  readonly role: string;
  readonly progress: string;
  readonly figure: readonly Line[];
  /** How many messages wait in its inbox. */
  readonly waiting?: number;
  /** The active faults on this node that the picture does not otherwise show. */
  readonly faults?: string;
  /** For a candidate, whether each node's vote has arrived. */
  readonly votes: readonly boolean[];
  readonly isSelected?: boolean;
  readonly isCurrent?: boolean;
  /** Its state violates an invariant at this event. */
  readonly isViolated?: boolean;
}

/** The height of a node's labels and figure. */
const heightOf = ({ name, role, progress, figure }: NodeLook): number =>
  figure.reduce((sum, line) => sum + line.height, LINE * [name, role, progress].filter(Boolean).length);

export class NodeMark {
  readonly group: SVGGElement;
  readonly #name: string;
  readonly #short: string;
  readonly #disc: NodeDisc;
  readonly #labelTexts = {
    name: s("text", { class: "node-name-below" }),
    role: s("text", { class: "node-role" }),
    progress: s("text", { class: "node-progress" }),
  };
  readonly #figure = s("g", { class: "node-figure" });
  #drawnLines: readonly Line[] = [];
  #drawnTop = 0;
  readonly #labels = s("g");
  #look!: NodeLook;
  #offset: Spot | undefined = { x: 0, y: 0 };
  readonly #inboxGround = s("path", { class: "node-inbox-ground" });
  readonly #inbox = s("text", { class: "node-inbox", "text-anchor": "middle" });

  /** `short` is the text in the disc. The node is a button only if `select` is given. */
  constructor(name: string, short: string, select?: () => void) {
    this.#name = name;
    this.#short = short;

    const onKey = (event: KeyboardEvent): void => {
      if (event.key !== "Enter" && event.key !== " ") return;
      event.preventDefault();
      event.stopPropagation();
      select?.();
    };

    const { name: nameLabel, role, progress } = this.#labelTexts;
    this.#disc = new NodeDisc(
      short,
      select ? { tabindex: 0, role: "button", "data-node": name, click: select, keydown: onKey } : {},
    );
    this.group = this.#disc.group;

    // The spaces separate the words for a screen reader.
    this.#labels.append(" ", nameLabel, " ", role, " ", progress, " ", this.#figure);
    this.group.append(this.#labels, this.#inboxGround, this.#inbox);
  }

  draw(look: NodeLook): void {
    const {
      place,
      radius,
      span,
      isSelected = false,
      isCurrent = false,
      isViolated = false,
      nameSize,
      votes,
      waiting = 0,
      timerLeft,
    } = look;
    setAttribute(this.group, "transform", `translate(${place.x.toFixed(1)} ${place.y.toFixed(1)})`);
    this.#disc.draw({
      radius,
      nameSize,
      votes,
      status: span?.status ?? "down",
      role: span?.role ?? "",
      timerLeft,
      hue: look.hue ?? termToken(span?.term ?? -1),
      marks: { selected: isSelected, current: isCurrent, violated: isViolated },
    });

    this.#look = look;
    this.moveLabels(this.#offset);
    let y = look.isAbove ? -radius - 9 - heightOf(look) : radius + (timerLeft === undefined ? 3 : 5);
    for (const part of ["name", "role", "progress"] as const) {
      setText(this.#labelTexts[part], look[part]);
      if (look[part] === "") continue;
      y += LINE;
      setAttribute(this.#labelTexts[part], "y", String(y));
    }
    this.#drawFigure(look.figure, y + 5);
    this.#drawInbox(waiting, radius);

    // Only a node that is a button has the ARIA attribute `role`.
    if (!this.group.hasAttribute("role")) return;
    setAttribute(this.group, "aria-label", this.#accessibleName(look));
    setAttribute(this.group, "aria-pressed", String(isSelected));
  }

  /** Moves the labels from their usual place. Undefined hides them. Valid only after `draw`, as are the getters. */
  moveLabels(offset: Spot | undefined): void {
    this.#offset = offset;
    const x = (this.#look.shift ?? 0) + (offset?.x ?? 0);
    setAttribute(this.#labels, "transform", `translate(${x.toFixed(1)} ${(offset?.y ?? 0).toFixed(1)})`);
    setAttribute(this.#labels, "opacity", offset === undefined ? "0" : undefined);
  }

  /** Its disc, and the usual place of its labels. */
  get outline(): LabelledDisc {
    const { place, radius, isAbove = false, shift = 0, name, role, progress, figure } = this.#look;
    const width = Math.max(
      textWidth(name, NAME_SIZE, 650),
      ...[role, progress].map((text) => textWidth(text, ROLE_SIZE, 600)),
      ...figure.map((line) => line.width),
    );
    const size = { width, height: heightOf(this.#look) + 3 };
    const block = width === 0 ? undefined : labelBox({ ...place, x: place.x + shift }, radius, size, isAbove);
    return { place, radius, block };
  }

  /** The rectangles of the dots that count a candidate's votes. */
  get voteBoxes(): Rectangle[] {
    const { place, radius, votes } = this.#look;
    return voteSpots(votes.length, radius + VOTES_AWAY).map(({ x, y }) =>
      rectangleAt({ x: place.x + x, y: place.y + y }, 8),
    );
  }

  /** The rectangles that its disc and its labels occupy. */
  get footprint(): Rectangle[] {
    const { place, radius, block } = this.outline;
    if (block === undefined || this.#offset === undefined) return [rectangleAt(place, 2 * radius)];

    const { x, y } = this.#offset;
    const moved = { left: block.left + x, right: block.right + x, top: block.top + y, bottom: block.bottom + y };
    return [rectangleAt(place, 2 * radius + 6), moved];
  }

  /** The accessible name. It starts with the visible text, for voice control, and adds what only shapes show. */
  #accessibleName({ span, nameSize, name, role, progress, figure, waiting = 0, faults = "" }: NodeLook): string {
    const figureTexts = figure.flatMap(({ shapes }) => shapes.map(({ text = "" }) => text));
    const visibleText = [
      nameSize === 0 ? "" : this.#short,
      name,
      role,
      progress,
      ...figureTexts,
      waiting === 0 ? "" : String(waiting),
    ]
      .filter((text) => text !== "")
      .join(" ");
    const notVisible = [this.#name, statusWords(span), roleWords(span?.roleName ?? span?.role ?? ""), faults].filter(
      (text) => !visibleText.includes(text),
    );
    return [visibleText, ...notVisible].join(", ");
  }

  /** Redraws the figure below the labels, if its lines or its position have changed. */
  #drawFigure(lines: readonly Line[], top: number): void {
    const isUnchanged =
      top === this.#drawnTop &&
      (lines === this.#drawnLines || JSON.stringify(lines) === JSON.stringify(this.#drawnLines));
    if (isUnchanged) return;
    this.#drawnLines = lines;
    this.#drawnTop = top;

    let y = top;
    this.#figure.replaceChildren(
      ...lines.flatMap(({ shapes, height }) => {
        const at = y;
        y += height;
        return shapes.flatMap((shape) => [elementOf(shape, at), " "]);
      }),
    );
  }

  /** Draws the number of waiting messages on a pill at the disc's lower right, or nothing for 0. */
  #drawInbox(waiting: number, radius: number): void {
    const text = waiting === 0 ? "" : String(waiting);
    setText(this.#inbox, text);
    const x = radius * 0.85;
    const y = radius * 0.7;
    const halfWidth = 4 + text.length * 3.4;
    setAttribute(this.#inbox, "x", x.toFixed(1));
    setAttribute(this.#inbox, "y", (y + 3.6).toFixed(1));
    setAttribute(
      this.#inboxGround,
      "d",
      waiting === 0
        ? ""
        : `M${(x - halfWidth + 5).toFixed(1)} ${(y - 7.5).toFixed(1)}h${(2 * halfWidth - 10).toFixed(1)}a7.5 7.5 0 0 1 0 15h${(10 - 2 * halfWidth).toFixed(1)}a7.5 7.5 0 0 1 0 -15z`,
    );
  }
}

/** The SVG element for one shape of a figure's line. `top` is the upper edge of that line. */
export function elementOf(
  { type, is, x, y, width = 0, height = 0, text = "", d = "" }: Shape,
  top: number,
): SVGElement {
  if (type === "text") return s("text", { class: is, x, y: top + y }, text);
  if (type === "path") return s("path", { class: is, d, transform: `translate(${x} ${top + y})` });
  return s("rect", { class: is, x, y: top + y, width, height, rx: is.startsWith("copy") ? 4 : 1 });
}

/** A sentence on the node's status, followed by its role if it is up and has one. */
export function inWords(name: string, span: Span | undefined): string {
  const role = span?.status === "up" ? roleTexts(span)[0] : "";
  return `${statusSentence(name, span)}${role === "" || role === undefined ? "" : `, ${role}`}`;
}
