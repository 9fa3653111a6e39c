/** A small counterexample as a sequence diagram: a lifeline for each node and client, and a labelled arrow for each message. */
import { shorten } from "../../sim/text/shorten.ts";
import { formatStepTimes } from "../../sim/text/times.ts";
import { h, s, setAttribute } from "../dom.ts";
import type { SequenceRow } from "../model/narrative/story.ts";
import type { Panel, View } from "../view.ts";
import { laneSequencePanel } from "./laneSequence.ts";

const HEAD = 30;
/** Left of the lifelines: the time and the step's number. */
const GUTTER = 84;
const LEAST_COLUMN = 48;
const ROW = { least: 19, most: 62 };
/** The extra height of a row that shows a change of state below its arrow. */
const CHANGE = 12;
/** The average width of a letter, which is close enough to keep a label inside the picture. */
const LETTER = 6.3;

/** `onToggle` switches between the diagram and the timeline. Undefined if the run has no diagram. */
export function sequencePanel(view: View, onToggle: () => void): Panel | undefined {
  const { sequence: rows, lifelines } = view.run.story;
  if (rows === undefined) return undefined;
  const head = h(
    "div",
    { class: "panel-head" },
    h("h2", {}, "Sequence"),
    h("p", { class: "panel-caption" }, lifelines ? "What touched the data" : "Each message is shown where it arrives"),
    h("button", { type: "button", class: "link", click: onToggle }, "Show the timeline"),
  );
  if (lifelines !== undefined) return laneSequencePanel(view, head, lifelines);
  const picture = s("svg", { role: "img", "aria-label": "Sequence diagram. The transcript lists its events as text." });
  const box = h("div", { class: "sequence-box", tabindex: 0, role: "group", "aria-label": "Diagram" }, picture);
  let groups: SVGGElement[] = [];
  return {
    element: h("section", { class: "panel sequence", "aria-label": "Sequence" }, head, box),
    resize() {
      if (box.clientWidth === 0) return;
      const isFirst = groups.length === 0;
      groups = new Diagram(view, rows, box.clientWidth, box.clientHeight).renderInto(picture);
      // The violation is the last row.
      if (isFirst) box.scrollTop = box.scrollHeight;
    },
    update() {
      const now = view.session.event;
      const current = rows.findLastIndex(({ event, sent }) => event <= now || sent === now);
      groups.forEach((group, at) => setAttribute(group, "data-current", at === current ? "" : undefined));
    },
  };
}

class Diagram {
  readonly #view: View;
  readonly #rows: readonly SequenceRow[];
  readonly #endpoints: readonly number[];
  readonly #width: number;
  readonly #rowHeight: number;

  constructor(view: View, rows: readonly SequenceRow[], width: number, height: number) {
    const { run } = view;
    this.#view = view;
    this.#rows = rows;
    const used = [...new Set(rows.flatMap(({ from, to }) => [from, to]))].filter((endpoint) => endpoint >= 0);
    this.#endpoints = used.sort((a, b) => Number(run.isClient(b)) - Number(run.isClient(a)) || a - b);
    this.#width = Math.max(width, GUTTER + LEAST_COLUMN * used.length);
    const room = height - HEAD - 12 - CHANGE * rows.filter((row) => this.#hasTwoLines(row)).length;
    this.#rowHeight = Math.max(ROW.least, Math.min(ROW.most, Math.floor(room / rows.length)));
  }

  /** Returns each row's group. */
  renderInto(picture: SVGSVGElement): SVGGElement[] {
    const times = formatStepTimes(this.#rows.map(({ timeNs }) => timeNs));
    let top = HEAD;
    const groups = this.#rows.map((row, at) => {
      const height = this.#rowHeight + (this.#hasTwoLines(row) ? CHANGE : 0);
      top += height;
      return this.#row(row, at, top - height, height, times[at] === times[at - 1] ? "" : times[at]!);
    });
    const lifelines = this.#endpoints.flatMap((endpoint) => [
      s("line", { class: "lifeline", x1: this.#x(endpoint), x2: this.#x(endpoint), y1: HEAD - 6, y2: top + 6 }),
      s("text", { class: "lifeline-name", x: this.#x(endpoint), y: 16 }, this.#view.run.endpoints[endpoint]),
    ]);
    picture.setAttribute("width", String(this.#width));
    picture.setAttribute("height", String(top + 8));
    picture.replaceChildren(...lifelines, ...groups);
    return groups;
  }

  #hasTwoLines({ from, to, change }: SequenceRow): boolean {
    return from !== to && change !== "";
  }

  #x(endpoint: number): number {
    const column = endpoint < 0 ? (this.#endpoints.length - 1) / 2 : this.#endpoints.indexOf(endpoint);
    return GUTTER + ((column + 0.5) * (this.#width - GUTTER)) / this.#endpoints.length;
  }

  #row(row: SequenceRow, at: number, top: number, height: number, time: string): SVGGElement {
    const y = this.#rowHeight / 2 + (row.from === row.to ? 0 : 6);
    const steps = this.#stepsOf(at);
    const isHarm = steps.some(({ kind }) => kind === "harm");
    const badges = steps.slice(-2).flatMap(({ number, kind }, nth, { length }) => {
      const x = GUTTER - 10 - 17 * (length - 1 - nth);
      return s(
        "g",
        { class: `step-badge is-${kind}` },
        s("circle", { cx: x, cy: y, r: 8 }),
        s("text", { x, y: y + 4 }, String(number)),
      );
    });
    const attributes = {
      class: `sequence-row is-${row.type}${isHarm ? " is-harm" : ""}`,
      transform: `translate(0 ${top})`,
    };
    return s(
      "g",
      { ...attributes, click: () => this.#view.session.showEvent(row.event) },
      s("title", {}, [row.label, row.change].filter(Boolean).join(": ")),
      s("rect", { class: "sequence-band", width: this.#width, height }),
      s("text", { class: "sequence-time", x: 8, y: y + 4 }, time),
      ...badges,
      ...(row.from === row.to ? this.#note(row, y) : this.#arrow(row, y)),
    );
  }

  /** A step belongs to the row of its event or its message, or else to the last row before it. */
  #stepsOf(at: number): { readonly number: number; readonly kind: string }[] {
    const steps = this.#view.run.story.summary?.steps ?? [];
    return steps.flatMap(({ event, kind }, position) => {
      const own = this.#rows.findIndex((row) => row.event === event || row.sent === event);
      const row = own >= 0 ? own : this.#rows.findLastIndex((one) => one.event <= event);
      return row === at && event <= steps[this.#view.run.story.summary!.focus]!.event
        ? [{ number: position + 1, kind }]
        : [];
    });
  }

  #arrow({ from, to, type, label, change }: SequenceRow, y: number): SVGElement[] {
    const [start, target] = [this.#x(from), this.#x(to)];
    const way = Math.sign(target - start);
    const end = type === "lost" ? target - 18 * way : target;
    const tip =
      type === "lost" ? `M${end - 4} ${y - 4}l8 8m0 -8l-8 8` : `M${end - 7 * way} ${y - 4}L${end} ${y}l${-7 * way} 4`;
    return [
      s("path", { class: "sequence-arrow", d: `M${start} ${y}H${end}${tip}` }),
      this.#text("sequence-label", label, (start + target) / 2, y - 4).element,
      ...(change === "" ? [] : [this.#text("sequence-change", change, target, y + 14).element]),
    ];
  }

  #note({ from, label, change }: SequenceRow, y: number): SVGElement[] {
    // A long note spans several lifelines, so it names its node.
    const subject = `${this.#view.run.endpoints[from] ?? ""} ${label}`.trim();
    const words = change === "" ? subject : `${subject}: ${change}`;
    const { element, x, width } = this.#text("sequence-label", words, this.#x(from), y + 4);
    const frame = { x: x - width / 2 - 8, y: y - 8, width: width + 16, height: 16, rx: 4 };
    return [s("rect", { class: "sequence-note", ...frame }), element];
  }

  /** Centred on `middle`, but shifted and shortened to stay inside the picture. */
  #text(kind: string, words: string, middle: number, y: number): { element: SVGElement; x: number; width: number } {
    const most = Math.floor((this.#width - GUTTER - 16) / LETTER);
    const text = shorten(words, most);
    const width = text.length * LETTER;
    const x = Math.min(Math.max(middle, GUTTER + 8 + width / 2), this.#width - 8 - width / 2);
    return { element: s("text", { class: kind, x, y }, text), x, width };
  }
}
