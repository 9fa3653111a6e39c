/** The events of two runs in one list, in order of time. Stretches that are the same in both are folded into a line each. */
import { formatCount } from "../../sim/text/units.ts";
import { h, isNarrow, setAttribute, setText } from "../dom.ts";
import { momentText } from "../model/layout/clocktext.ts";
import { Latest } from "../model/latest.ts";
import { legendButton } from "../panels/legend.ts";
import { glyph, likenessLegend, meanings, showLikeness } from "./glyph.ts";
import type { Merged } from "./merged.ts";
import type { Side, SideName } from "./side.ts";

const LINE = 22;
/** On a phone each event has two lines. */
const NARROW_LINE = 36;
const LINES_UP_TO = 60;
/** Fewer rows than these are not worth a fold. */
const FOLDED_FROM = 4;

interface Line {
  readonly element: HTMLButtonElement;
  readonly time: HTMLElement;
  readonly mark: SVGSVGElement;
  readonly sentence: HTMLElement;
  item: number;
}

export interface RowsOptions {
  readonly merged: Merged;
  readonly a: Side;
  readonly b: Side;
  /** Goes to a row. */
  go(row: number): void;
  onChange(): void;
}

export class RowsPanel {
  readonly element: HTMLElement;
  readonly #options: RowsOptions;
  readonly #list = h("div", {
    class: "transcript-list",
    role: "list",
    "aria-label": "Events of both runs around the current one",
  });
  readonly #lines: Line[] = [];
  readonly #sentences: { readonly [Name in SideName]: Sentences };
  /** The first row of each line, and behind the last one the number of rows. */
  #items: Int32Array;
  readonly #unfolded = new Set<number>();
  #count = 10;
  /** How far the list is turned from the current row, in lines. */
  #turned = 0;
  #row = -1;

  constructor(options: RowsOptions) {
    this.#options = options;
    const { a, b, merged, onChange } = options;
    this.#sentences = { a: new Sentences(a, onChange), b: new Sentences(b, onChange) };
    this.#items = itemsOf(merged, this.#unfolded);
    this.element = h(
      "section",
      { class: "panel compare-rows", "aria-label": "Events of both runs" },
      h(
        "div",
        { class: "panel-head" },
        h("h2", {}, "Events"),
        h("p", { class: "compare-key" }, ...key()),
        legendButton("Event markers", likenessLegend),
      ),
      this.#list,
      merged.untilNs < Infinity && h("p", { class: "compare-foot" }, `Compared up to ${momentText(merged.untilNs)}`),
    );
    this.#list.addEventListener("wheel", (event) => this.#wheel(event), { passive: false });
  }

  resize(): void {
    this.#count = Math.min(
      LINES_UP_TO,
      Math.max(3, Math.floor(this.#list.clientHeight / (isNarrow() ? NARROW_LINE : LINE))),
    );
  }

  /** `row`: the current one. */
  update(row: number): void {
    if (row !== this.#row) this.#turned = 0;
    this.#row = row;
    const items = this.#items.length - 1;
    const now = this.#itemOf(row);
    const first = Math.max(0, Math.min(now - Math.floor((this.#count - 1) / 2) + this.#turned, items - this.#count));
    for (let at = 0; at < Math.max(this.#count, this.#lines.length); at += 1) {
      const line = this.#line(at);
      line.element.hidden = at >= this.#count || first + at >= items;
      if (line.element.hidden) continue;
      line.item = first + at;
      this.#fill(line, now);
    }
    for (const sentences of Object.values(this.#sentences)) sentences.ask();
  }

  #fill(line: Line, now: number): void {
    const { a, b, merged } = this.#options;
    const [row, next] = [this.#items[line.item] as number, this.#items[line.item + 1] as number];
    const { a: eventA, b: eventB } = merged.at(row);
    const [side, event] = eventA >= 0 ? [a, eventA] : [b, eventB];
    const isFold = next > row + 1;
    const likeness = merged.likenessAt(row);
    const state = `${line.item === now ? " is-now" : line.item > now ? " is-later" : ""}${isFold ? " is-fold" : ""}`;
    setAttribute(line.element, "class", `transcript-line compare-line is-${likeness} of-${side.name}${state}`);
    setAttribute(line.element, "aria-current", line.item === now ? "true" : undefined);
    setAttribute(
      line.element,
      "title",
      isFold
        ? "Expand these events"
        : eventA >= 0 && eventB >= 0
          ? meanings.same
          : `Run ${side.name}: ${meanings[likeness]}`,
    );
    showLikeness(line.mark, side.name, likeness);
    setText(line.time, momentText(side.run.timeOf(event)));
    setText(
      line.sentence,
      isFold ? `${formatCount(next - row)} identical events` : this.#sentences[side.name].of(event),
    );
  }

  #itemOf(row: number): number {
    let [low, high] = [0, this.#items.length - 1];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#items[middle] as number) <= row) low = middle + 1;
      else high = middle;
    }
    return Math.max(0, low - 1);
  }

  #line(at: number): Line {
    const known = this.#lines[at];
    if (known !== undefined) return known;
    const [time, mark, sentence] = [
      h("span", { class: "transcript-time" }),
      glyph(),
      h("span", { class: "transcript-sentence" }),
    ];
    const line: Line = {
      element: h(
        "button",
        { type: "button", tabindex: -1, click: () => this.#choose(line) },
        time,
        mark as unknown as HTMLElement,
        sentence,
      ),
      time,
      mark,
      sentence,
      item: 0,
    };
    this.#lines.push(line);
    this.#list.append(h("div", { role: "listitem" }, line.element));
    return line;
  }

  /** A fold opens; any other line is gone to. */
  #choose({ item }: Line): void {
    const [row, next] = [this.#items[item] as number, this.#items[item + 1] as number];
    if (next === row + 1) return this.#options.go(row);
    this.#unfolded.add(row);
    this.#items = itemsOf(this.#options.merged, this.#unfolded);
    this.#options.onChange();
  }

  #wheel(event: WheelEvent): void {
    event.preventDefault();
    this.#turned += Math.sign(event.deltaY) * Math.max(1, Math.round(Math.abs(event.deltaY) / 40));
    const now = this.#itemOf(this.#row);
    this.#turned = Math.min(this.#items.length - now, Math.max(-now - this.#count, this.#turned));
    this.#options.onChange();
  }
}

/** What the marks mean, in a few words. */
function key(): HTMLElement[] {
  return (["a", "b"] as const).map((side) => {
    const mark = glyph();
    showLikeness(mark, side, "alone");
    return h("span", { class: `of-${side}` }, mark as unknown as HTMLElement, `only in ${side}`);
  });
}

/** The first rows of all lines: of a stretch that is the same in both, unless it is unfolded, only its first row has one. */
function itemsOf(merged: Merged, unfolded: ReadonlySet<number>): Int32Array {
  const items: number[] = [];
  let row = 0;
  while (row < merged.count) {
    let next = row < merged.from ? merged.from : row;
    while (next < merged.count && merged.likenessAt(next) === "same") next += 1;
    if (next - row >= FOLDED_FROM && !unfolded.has(row)) items.push(row);
    else for (let at = row; at < next; at += 1) items.push(at);
    row = next;
    if (row < merged.count) items.push(row);
    row += 1;
  }
  items.push(merged.count);
  return Int32Array.from(items);
}

/** What the events of one run read like, as far as it is known yet. */
class Sentences {
  readonly #known = new Map<number, string>();
  readonly #latest: Latest<readonly number[], readonly string[]>;
  readonly #run: Side["run"];
  #missing: number[] = [];

  constructor({ link, run }: Side, onChange: () => void) {
    this.#run = run;
    this.#latest = new Latest(
      (events) => link.sentences(events),
      (sentences, events) => {
        if (this.#known.size > 4000) this.#known.clear();
        sentences.forEach((sentence, at) => this.#known.set(events[at] as number, sentence));
        onChange();
      },
    );
  }

  of(event: number): string {
    const known = this.#known.get(event);
    if (known !== undefined) return known;
    this.#missing.push(event);
    return `${this.#run.endpoints[this.#run.nodeOf(event)] ?? ""} ${this.#run.kindOf(event) ?? ""} ${this.#run.nameOf(event)}`;
  }

  /** Asks for those that were missing. */
  ask(): void {
    if (this.#missing.length > 0) this.#latest.want(this.#missing);
    this.#missing = [];
  }
}
