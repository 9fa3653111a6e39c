/**
 * The events around the current one, a line each: the canvas in words, for everybody, and for those whose screen reader
 * reads it. It holds some lines before and after; the arrow keys move through the rest. A filter leaves out what does not match.
 */
import { countOf, formatCount } from "../../sim/text/units.ts";
import { h, isNarrow, setAttribute, setText } from "../dom.ts";
import { filterBar, NoteBar, type Bar } from "../find/bars.ts";
import { bookmarkMenu } from "../find/bookmarkMenu.ts";
import { FindField } from "../find/field.ts";
import { wayBar, wayButton } from "../find/wayBar.ts";
import { momentText } from "../../sim/text/times.ts";
import { Latest } from "../model/latest.ts";
import type { Trouble } from "../model/narrative/story.ts";
import type { Panel, View } from "../view.ts";

const LINE = 22;
/** On a phone each event has two lines. */
const NARROW_LINE = 36;
const LINES_UP_TO = 60;

interface Line {
  readonly element: HTMLButtonElement;
  readonly time: HTMLElement;
  readonly sentence: HTMLElement;
  /** How many events are hidden between this line and the one above. */
  readonly gap: HTMLElement;
  event: number;
}

function troubleClass(troubles: readonly Trouble[]): string {
  if (troubles.length === 0) return "";
  return troubles.every((trouble) => trouble.expected) ? " is-trouble is-expected" : " is-trouble";
}

export function transcriptPanel(view: View): Panel {
  return new TranscriptPanel(view);
}

class TranscriptPanel implements Panel {
  readonly element: HTMLElement;
  readonly #view: View;
  readonly #list = h("div", { class: "transcript-list", role: "list", "aria-label": "Events around the current one" });
  readonly #lines: Line[] = [];
  readonly #sentences = new Map<number, string>();
  readonly #latest: Latest<readonly number[], readonly string[]>;
  /** What stands above the lines. */
  readonly #bars: readonly Bar[];
  #count = 10;

  constructor(view: View) {
    this.#view = view;
    const [field, bookmarks, note] = [new FindField(view), bookmarkMenu(view), new NoteBar(view)];
    const bars = [filterBar(view), wayBar(view), note];
    this.#bars = [field, bookmarks, ...bars];
    view.find.openNote = () => note.open();
    this.element = h("section", { class: "panel transcript", "aria-label": "Transcript" },
      h("div", { class: "panel-head" }, h("h2", {}, "Transcript"), field.element, wayButton(view), bookmarks.element), ...bars.map(({ element }) => element), this.#list);
    this.#latest = new Latest((events) => view.link.sentences(events), (sentences, events) => {
      if (this.#sentences.size > 4000) this.#sentences.clear();
      sentences.forEach((sentence, at) => this.#sentences.set(events[at] as number, sentence));
      view.session.onChange();
    });
    this.#list.addEventListener("wheel", (event) => this.#wheel(event), { passive: false });
    // The bars above it come and go. To ask for its place would make the browser lay the page out in every frame.
    const observer = new ResizeObserver(() => {
      this.resize();
      view.session.onChange();
    });
    observer.observe(this.#list);
    view.closed.addEventListener("abort", () => observer.disconnect(), { once: true });
  }

  resize(): void {
    this.#count = Math.min(LINES_UP_TO, Math.max(3, Math.floor(this.#list.clientHeight / (isNarrow() ? NARROW_LINE : LINE))));
  }

  update(): void {
    for (const bar of this.#bars) bar.update();
    const events = this.#eventsInView();
    const missing = events.filter((event, at) => !this.#say(this.#line(at), event, events[at - 1]));
    for (let at = events.length; at < this.#lines.length; at += 1) (this.#lines[at] as Line).element.hidden = true;
    if (missing.length > 0) this.#latest.want(missing);
  }

  /** As many as there is room for, the current one in their middle; fewer where the filter leaves no more. */
  #eventsInView(): number[] {
    const { find: { filter }, session } = this.#view;
    const [past, later]: [number[], number[]] = [[], []];
    for (let at = filter.shownFrom(session.event, -1); at >= 0 && past.length < this.#count; at = filter.shownFrom(at - 1, -1)) past.push(at);
    for (let at = filter.shownFrom(session.event + 1, 1); at >= 0 && later.length < this.#count; at = filter.shownFrom(at + 1, 1)) later.push(at);
    const before = Math.min(past.length, Math.max(Math.ceil(this.#count / 2), this.#count - later.length));
    return [...past.slice(0, before).reverse(), ...later.slice(0, this.#count - before)];
  }

  /** False where the sentence is not known yet. */
  #say(line: Line, event: number, above: number | undefined): boolean {
    const { find, run, session } = this.#view;
    const sentence = this.#sentences.get(event);
    line.element.hidden = false;
    line.event = event;
    const isNow = event === session.event;
    const isFirstAfter = event > session.event && above !== undefined && above < session.event;
    const marks = [
      isNow ? "is-now" : event > session.event ? "is-later" : "", isFirstAfter ? "is-after" : "",
      run.causeOf(session.event) === event || run.causeOf(event) === session.event ? "is-linked" : "",
      find.way.placeOf(event) >= 0 ? "is-lit" : "", find.bookmarks.at(event) !== undefined ? "is-marked" : "",
    ];
    setAttribute(line.element, "class", `transcript-line ${marks.filter((mark) => mark !== "").join(" ")}${troubleClass(run.troublesAt(event))}`);
    setAttribute(line.element, "aria-current", isNow ? "true" : undefined);
    setText(line.time, momentText(run.timeOf(event)));
    setText(line.sentence, sentence ?? `${run.endpoints[run.nodeOf(event)] ?? ""} ${run.kindOf(event) ?? ""} ${run.nameOf(event)}`);
    const hidden = above === undefined ? 0 : event - above - 1;
    setText(line.gap, hidden === 0 ? "" : `+${formatCount(hidden)}`);
    setAttribute(line.gap, "title", hidden === 0 ? undefined : `${countOf(hidden, "hidden event")} before this one`);
    return sentence !== undefined;
  }

  #line(at: number): Line {
    const known = this.#lines[at];
    if (known !== undefined) return known;
    const [time, sentence, gap] = [h("span", { class: "transcript-time" }), h("span", { class: "transcript-sentence" }), h("span", { class: "transcript-gap" })];
    const line: Line = { element: h("button", { type: "button", class: "transcript-line", tabindex: -1 }, time, sentence, gap), time, sentence, gap, event: 0 };
    line.element.addEventListener("click", () => this.#view.find.goTo(line.event));
    this.#lines.push(line);
    this.#list.append(h("div", { role: "listitem" }, line.element));
    return line;
  }

  /** The wheel goes through the events, so that the current one stays in the middle. */
  #wheel(event: WheelEvent): void {
    event.preventDefault();
    const { find: { filter }, run, session } = this.#view;
    const by = event.deltaY < 0 ? -1 : 1;
    let target = session.event;
    for (let left = Math.max(1, Math.round(Math.abs(event.deltaY) / 40)); left > 0; left -= 1) {
      const next = filter.shownFrom(target + by, by);
      if (next < 0) break;
      target = next;
    }
    session.playing = false;
    session.goTo(Math.min(run.count - 1, target));
    session.keepInView();
  }
}
