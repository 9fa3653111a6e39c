/**
 * An architecture as boxes and arrows, over the drawing of its nodes. Services are in one column and models in another,
 * so that no arrow crosses a box.
 *
 * A box is one component with all its nodes. It is either a service or a "model": a store, cache, topic or queue. An
 * arrow is labelled with its backlog, such as "3 calls". Construct the map, attach it with `cover`, and then call
 * `update` whenever the nodes' state changes.
 */
import { countOf, formatCount } from "../../sim/text/units.ts";
import type { ArchitectureBox } from "../../sim/trace/architecture.ts";
import { h, s, setAttribute, setText } from "../dom.ts";
import type { Backlogs } from "../drawing/backlogs.ts";
import { groupsUnder, type Point } from "../model/layout/cluster.ts";
import type { StateHeader } from "../view.ts";

/** `cut`: whether faults cut all links between the two boxes' nodes, or some. It becomes part of a CSS class. */
type Arrow = Backlogs["arrows"][number] & { readonly cut: keyof typeof CUTS };
// oxlint-disable-next-line id-denylist -- These keys end the CSS classes `cut-some` and `cut-all`.
const CUTS = { none: "", some: "partly partitioned", all: "partitioned" };

interface BoxFigure {
  readonly box: ArchitectureBox;
  readonly element: HTMLElement;
  readonly counts: HTMLElement;
  readonly value: HTMLElement;
  readonly nodes: readonly (readonly [node: number, button: HTMLElement])[];
}

/** What an arrow from a box of this kind carries. */
const NOUNS = { service: "call", store: "change", cache: "change", topic: "record", queue: "job" } as const;
/** How far an arrow between two services that are not neighbours bends around those between them. */
const BEND = 44;

export class ArchitectureMap {
  readonly element = h("div", { class: "boxes" });
  readonly #sheet = h("div", { class: "boxes-sheet" });
  readonly #arrows = s("svg", { class: "boxes-arrows", role: "group", "aria-label": "Calls and backlogs" });
  readonly #figures: readonly BoxFigure[];
  readonly #names: readonly string[];
  #drawnArrows: readonly Arrow[] = [];

  constructor(header: StateHeader, onNode: (node: number, button: HTMLElement) => void) {
    const layout = header.architecture!;
    this.#names = header.nodes;
    this.#figures = layout.boxes.map((box) => this.#figureOf(box, header, layout.sources[box.name], onNode));

    const column = (isServices: boolean): HTMLElement[] =>
      this.#figures.filter(({ box }) => (box.kind === "service") === isServices).map(({ element }) => element);
    const columns = [column(true), column(false)].filter(({ length }) => length > 0);
    this.#sheet.append(this.#arrows, ...columns.map((boxes) => h("div", { class: "boxes-column" }, ...boxes)));
    this.element.append(this.#viewSwitch(), this.#sheet);

    const observer = new ResizeObserver(() => this.#drawArrows());
    for (const element of [this.#sheet, ...columns.flat()]) observer.observe(element);
  }

  /**
   * Attaches the map on top of the drawing in `parent`. The parent gets classes, because a bare `:has()` makes the
   * browser restyle the whole page after each change.
   */
  cover(parent: Element): void {
    parent.classList.add("has-boxes", "shows-boxes");
    document.body.classList.add("on-boxes");
    parent.append(this.element);
  }

  /** The buttons that switch between the boxes and the drawing of the nodes. */
  #viewSwitch(): HTMLElement {
    const buttons = ["Boxes", "Nodes"].map((name, at) => {
      const click = (): void => {
        this.element.classList.toggle("shows-nodes", at === 1);
        this.element.parentElement?.classList.toggle("shows-boxes", at === 0);
        document.body.classList.toggle("on-boxes", at === 0);
        for (const [other, button] of buttons.entries()) button.ariaPressed = String(other === at);
      };
      return h("button", { type: "button", "aria-pressed": String(at === 0), click }, name);
    });
    return h("div", { class: "segmented" }, ...buttons);
  }

  /** Builds one box's elements. `source` names the box that it follows, if any. */
  #figureOf(
    box: ArchitectureBox,
    { roles = [] }: StateHeader,
    source: string | undefined,
    onNode: (node: number, button: HTMLElement) => void,
  ): BoxFigure {
    const nodes = [...roles.keys()]
      .filter((node) => box.roles.includes(roles[node]!))
      .map((node) => {
        const button: HTMLElement = h("button", { type: "button", click: () => onNode(node, button) });
        return [node, button] as const;
      });

    const counts = h("span", { class: "box-counts" });
    const value = h("code", { class: "box-value" });
    const about = [box.model ?? "service", countOf(nodes.length, "node"), ...(source ? [`follows ${source}`] : [])];
    const summary = h("summary", {}, h("b", {}, box.name), counts, h("small", {}, about.join(" · ")), value);
    const list = h("div", { class: "box-nodes" }, ...nodes.map(([, button]) => button));
    return { box, counts, value, nodes, element: h("details", { class: `box is-${box.kind}` }, summary, list) };
  }

  /** `statusOf` returns `up`, `down` or `paused`. `cuts` are the directed links that faults have cut. */
  update(
    backlogs: Backlogs | undefined,
    statusOf: (node: number) => string,
    cuts: readonly (readonly [from: number, to: number])[],
  ): void {
    const { length: nodeCount } = this.#names;
    const nodeCuts = cuts.filter(([from, to]) => from < nodeCount && to < nodeCount);
    // The set has each cut link in both directions, encoded as `from * nodeCount + to`.
    const cutLinks = new Set(nodeCuts.flatMap(([from, to]) => [from * nodeCount + to, to * nodeCount + from]));
    // A running node counts as partitioned if it is outside the largest connected group.
    const largestGroup = groupsUnder(cutLinks, nodeCount, nodeCount).reduce((a, b) => (b.length > a.length ? b : a));
    this.#drawBoxes(backlogs, (node) =>
      statusOf(node) === "up" && !largestGroup.includes(node) ? "partitioned" : statusOf(node),
    );

    const arrows = backlogs?.arrows.map((arrow): Arrow => {
      const others = this.#figure(arrow.to).nodes;
      const areCut = this.#figure(arrow.from).nodes.flatMap(([a]) =>
        others.map(([b]) => cutLinks.has(a * nodeCount + b)),
      );
      if (!areCut.includes(true)) return { ...arrow, cut: "none" };
      return { ...arrow, cut: areCut.includes(false) ? "some" : "all" };
    });

    if (arrows === undefined || JSON.stringify(arrows) === JSON.stringify(this.#drawnArrows)) return;
    this.#drawnArrows = arrows;
    this.#drawArrows();
  }

  /** Updates each box's value, its counts, and the status on its nodes' buttons. */
  #drawBoxes(backlogs: Backlogs | undefined, statusOf: (node: number) => string): void {
    for (const [at, { element, counts, value, nodes }] of this.#figures.entries()) {
      setText(value, backlogs?.values[at] ?? "");
      const statuses = nodes.map(([node]) => statusOf(node));
      const faulty = ["down", "paused", "partitioned"].map(
        (status) => [status, statuses.filter((other) => other === status).length] as const,
      );
      const shownCounts = [...faulty, ...Object.entries(backlogs?.boxes[at] ?? {})].filter(([, count]) => count > 0);
      setText(counts, shownCounts.map(([label, count]) => `${formatCount(count)} ${label}`).join(", "));
      element.classList.toggle(
        "has-fault",
        faulty.some(([, count]) => count > 0),
      );

      for (const [position, [node, button]] of nodes.entries()) {
        const status = statuses[position]!;
        setText(button, `${this.#names[node]}${status === "up" ? "" : ` (${status})`}`);
        setAttribute(button, "class", `chip ${status === "up" ? "is-neutral" : "is-fail"}`);
      }
    }
  }

  #figure(name: string): BoxFigure {
    return this.#figures.find(({ box }) => box.name === name)!;
  }

  #isService(name: string): boolean {
    return this.#figure(name).box.kind === "service";
  }

  /**
   * The point at which an arrow between the two columns meets the box `name`: on the right edge of a service, or the
   * left edge of a model. Several arrows are spaced evenly along that edge, sorted by the height of their other box.
   */
  #anchor(arrow: Arrow, name: string): Point {
    const { offsetLeft, offsetTop, offsetWidth, offsetHeight } = this.#figure(name).element;
    const otherEnd = ({ from, to }: Arrow): number => this.#figure(from === name ? to : from).element.offsetTop;
    const sharing = this.#drawnArrows
      .filter(({ from, to }) => from === name || to === name)
      .filter(({ from, to }) => this.#isService(from) !== this.#isService(to))
      .sort((a, b) => otherEnd(a) - otherEnd(b));
    const y = offsetTop + (offsetHeight * (sharing.indexOf(arrow) + 1)) / (sharing.length + 1);
    return { x: offsetLeft + (this.#isService(name) ? offsetWidth : 0), y };
  }

  /** An arrow's start, the control point of its curve, and its end. */
  #curveOf(arrow: Arrow): [Point, Point, Point] {
    if (this.#isService(arrow.from) !== this.#isService(arrow.to)) {
      return straight(this.#anchor(arrow, arrow.from), this.#anchor(arrow, arrow.to));
    }

    const from = this.#figure(arrow.from).element;
    const to = this.#figure(arrow.to).element;
    const x = from.offsetLeft;
    if (from.nextSibling === to) {
      const middle = x + from.offsetWidth / 2;
      return straight({ x: middle, y: from.offsetTop + from.offsetHeight }, { x: middle, y: to.offsetTop });
    }

    // Boxes in one column that are not neighbours: bend out to the left, from below the middle to above the middle.
    const start = { x, y: from.offsetTop + from.offsetHeight * 0.7 };
    const end = { x, y: to.offsetTop + to.offsetHeight * 0.3 };
    return [start, { x: x - BEND, y: (start.y + end.y) / 2 }, end];
  }

  #drawArrows(): void {
    const figures = this.#drawnArrows.map((arrow) => {
      const [start, bend, end] = this.#curveOf(arrow);
      // The arrowhead's two wings start 8 pixels from its tip.
      const angle = Math.atan2(end.y - bend.y, end.x - bend.x);
      const wing = (turn: number): string =>
        `${end.x - 8 * Math.cos(angle + turn)} ${end.y - 8 * Math.sin(angle + turn)}`;

      const text = countOf(arrow.count, NOUNS[this.#figure(arrow.from).box.kind]);
      // The midpoint of the quadratic curve.
      const middle = { x: (start.x + 2 * bend.x + end.x) / 4, y: (start.y + 2 * bend.y + end.y) / 4 };
      const isBusy = arrow.count > 0;
      const isCut = arrow.cut !== "none";
      const label = `${arrow.from} to ${arrow.to}: ${text}${isCut ? `, ${CUTS[arrow.cut]}` : ""}`;
      const kind = `is-${arrow.kind} cut-${arrow.cut}${isBusy ? " is-busy" : ""}`;
      return s(
        "g",
        { class: kind, role: "img", "aria-label": label },
        s("path", { d: `M${start.x} ${start.y}Q${bend.x} ${bend.y} ${end.x} ${end.y}` }),
        s("path", { d: `M${wing(0.45)}L${end.x} ${end.y}L${wing(-0.45)}` }),
        isBusy && s("text", middle, text),
        isCut && s("text", { ...middle, class: "cut-label", dy: isBusy ? 14 : 0 }, CUTS[arrow.cut]),
      );
    });
    this.#arrows.replaceChildren(...figures);
  }
}

const straight = (start: Point, end: Point): [Point, Point, Point] => [
  start,
  { x: (start.x + end.x) / 2, y: (start.y + end.y) / 2 },
  end,
];
