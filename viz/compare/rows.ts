/**
 * Lists the events of two runs in order of time. A "row" is a position in the merged events. An "item" is an entry of
 * the list: one row, or a fold of consecutive rows that are the same in both runs. A "line" is one of the few DOM
 * elements that show the items around the current one.
 */
import { formatCount } from "../../sim/text/units.ts";
import { h, isNarrow, setAttribute, setText } from "../dom.ts";
import { momentText } from "../../sim/text/times.ts";
import { Latest } from "../model/latest.ts";
import { legendButton } from "../panels/legend.ts";
import { glyph, likenessLegend, meanings, showLikeness } from "./glyph.ts";
import type { Merged } from "./merged.ts";
import type { Side, SideName } from "./side.ts";
import { bisect } from "../../sim/data/bisect.ts";

/** The height of a line, in pixels. */
const LINE = 22;
/** On a phone each event has two lines. */
const NARROW_LINE = 36;
const LINES_UP_TO = 60;
/** Shorter sequences of identical rows are not folded. */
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
  /** The first row of each item, followed by the total number of rows. */
  #items: Int32Array;
  /** The first row of each fold that the user has opened. */
  readonly #unfolded = new Set<number>();
  /** How many lines fit the panel. */
  #lineCount = 10;
  /** How far the list is scrolled from the current row, in lines. */
  #scrolledLines = 0;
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
        h("p", { class: "compare-key" }, ...markerLegend()),
        legendButton("Event markers", likenessLegend),
      ),
      this.#list,
      merged.untilNs < Infinity && h("p", { class: "compare-foot" }, `Compared up to ${momentText(merged.untilNs)}`),
    );
    this.#list.addEventListener("wheel", (event) => this.#wheel(event), { passive: false });
  }

  resize(): void {
    this.#lineCount = Math.min(
      LINES_UP_TO,
      Math.max(3, Math.floor(this.#list.clientHeight / (isNarrow() ? NARROW_LINE : LINE))),
    );
  }

  /** `row`: the current one. */
  update(row: number): void {
    if (row !== this.#row) this.#scrolledLines = 0;
    this.#row = row;
    const itemCount = this.#items.length - 1;
    const currentItem = this.#itemOf(row);
    const first = Math.max(
      0,
      Math.min(currentItem - Math.floor((this.#lineCount - 1) / 2) + this.#scrolledLines, itemCount - this.#lineCount),
    );
    for (let at = 0; at < Math.max(this.#lineCount, this.#lines.length); at += 1) {
      const line = this.#line(at);
      line.element.hidden = at >= this.#lineCount || first + at >= itemCount;
      if (line.element.hidden) continue;
      line.item = first + at;
      this.#fill(line, currentItem);
    }
    for (const sentences of Object.values(this.#sentences)) sentences.ask();
  }

  /** Shows a line's item in its element. */
  #fill(line: Line, currentItem: number): void {
    const { a, b, merged } = this.#options;
    const row = this.#items[line.item] as number;
    const next = this.#items[line.item + 1] as number;
    const { a: eventA, b: eventB } = merged.at(row);
    // -1 means that the run has no event in this row. A row that both runs have is shown from run a.
    const side = eventA >= 0 ? a : b;
    const event = eventA >= 0 ? eventA : eventB;
    const isFold = next > row + 1;
    const likeness = merged.likenessAt(row);

    let state = line.item > currentItem ? " is-later" : "";
    if (line.item === currentItem) state = " is-now";
    if (isFold) state += " is-fold";

    let title = `Run ${side.name}: ${meanings[likeness]}`;
    if (isFold) title = "Expand these events";
    else if (eventA >= 0 && eventB >= 0) title = meanings.same;

    setAttribute(line.element, "class", `transcript-line compare-line is-${likeness} of-${side.name}${state}`);
    setAttribute(line.element, "aria-current", line.item === currentItem ? "true" : undefined);
    setAttribute(line.element, "title", title);
    showLikeness(line.mark, side.name, likeness);
    setText(line.time, momentText(side.run.timeOf(event)));
    setText(
      line.sentence,
      isFold ? `${formatCount(next - row)} identical events` : this.#sentences[side.name].of(event),
    );
  }

  /** The item that contains a row, by binary search. */
  #itemOf(row: number): number {
    const low = bisect(0, this.#items.length - 1, (item) => this.#items[item]! <= row);
    return Math.max(0, low - 1);
  }

  /** The line at this position, which is created on first use. */
  #line(at: number): Line {
    const known = this.#lines[at];
    if (known !== undefined) return known;

    const time = h("span", { class: "transcript-time" });
    const mark = glyph();
    const sentence = h("span", { class: "transcript-sentence" });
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

  /** Opens a fold, or goes to the row of any other line. */
  #choose({ item }: Line): void {
    const row = this.#items[item] as number;
    const next = this.#items[item + 1] as number;
    if (next === row + 1) return this.#options.go(row);
    this.#unfolded.add(row);
    this.#items = itemsOf(this.#options.merged, this.#unfolded);
    this.#options.onChange();
  }

  #wheel(event: WheelEvent): void {
    event.preventDefault();
    this.#scrolledLines += Math.sign(event.deltaY) * Math.max(1, Math.round(Math.abs(event.deltaY) / 40));
    const currentItem = this.#itemOf(this.#row);
    this.#scrolledLines = Math.min(
      this.#items.length - currentItem,
      Math.max(-currentItem - this.#lineCount, this.#scrolledLines),
    );
    this.#options.onChange();
  }
}

/** What the marks mean, in a few words. */
function markerLegend(): HTMLElement[] {
  return (["a", "b"] as const).map((side) => {
    const mark = glyph();
    showLikeness(mark, side, "alone");
    return h("span", { class: `of-${side}` }, mark as unknown as HTMLElement, `only in ${side}`);
  });
}

/** The first row of each item. Consecutive identical rows form one item, unless the first is in `unfolded`. */
function itemsOf(merged: Merged, unfolded: ReadonlySet<number>): Int32Array {
  const items: number[] = [];
  let row = 0;
  while (row < merged.count) {
    // All rows before `merged.from`, the divergence, are identical and need no check.
    let next = row < merged.from ? merged.from : row;
    while (next < merged.count && merged.likenessAt(next) === "same") next += 1;
    if (next - row >= FOLDED_FROM && !unfolded.has(row)) items.push(row);
    else for (let at = row; at < next; at += 1) items.push(at);
    row = next;
    // The row that ended the identical sequence differs, and is an item by itself.
    if (row < merged.count) items.push(row);
    row += 1;
  }
  items.push(merged.count);
  return Int32Array.from(items);
}

/** A cache of the sentences that describe one run's events. The worker supplies them on request. */
class Sentences {
  readonly #cache = new Map<number, string>();
  readonly #latest: Latest<readonly number[], readonly string[]>;
  readonly #run: Side["run"];
  #missing: number[] = [];

  constructor({ link, run }: Side, onChange: () => void) {
    this.#run = run;
    this.#latest = new Latest(
      (events) => link.sentences(events),
      (sentences, events) => {
        if (this.#cache.size > 4000) this.#cache.clear();
        sentences.forEach((sentence, at) => this.#cache.set(events[at] as number, sentence));
        onChange();
      },
    );
  }

  /** Returns a placeholder for a sentence that is not cached, and notes it for `ask`. */
  of(event: number): string {
    const known = this.#cache.get(event);
    if (known !== undefined) return known;
    this.#missing.push(event);
    return `${this.#run.endpoints[this.#run.nodeOf(event)] ?? ""} ${this.#run.kindOf(event) ?? ""} ${this.#run.nameOf(event)}`;
  }

  /** Requests the sentences that were missing. */
  ask(): void {
    if (this.#missing.length > 0) this.#latest.want(this.#missing);
    this.#missing = [];
  }
}
