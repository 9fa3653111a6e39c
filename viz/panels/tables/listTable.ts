/** The requests or transactions around the current event, each with its result. */
import { bisector } from "d3";
import { formatTimeColumn } from "../../../sim/text/times.ts";
import { h } from "../../dom.ts";
import type { ListRow } from "../../overviews/data.ts";
import { filtered, folded, type FoldedRow } from "../../overviews/list.ts";
import type { View } from "../../view.ts";
import type { StateTable } from "../stateTable.ts";

const ROWS_BEFORE = 60;
const ROWS_AFTER = 20;
/** Pixels below the current row, which show that the list goes on. */
const LOOK_AHEAD = 24;

const byEvent = bisector(({ event }: ListRow) => event);

export class ListTable implements StateTable {
  readonly element: HTMLElement;
  readonly #view: View;
  readonly #unfiltered: readonly ListRow[];
  readonly #scroll: HTMLElement;
  readonly #filter = h("input", { type: "search", class: "list-filter", placeholder: "Filter" });
  readonly #note = h("p", { class: "table-note" });
  #rows: readonly ListRow[];
  #rendered = "";
  #hasSuggested = false;

  constructor(view: View, name: string, rows: readonly ListRow[]) {
    this.#view = view;
    this.#rows = rows;
    this.#unfiltered = rows;
    this.#scroll = h("div", { class: "table-scroll", tabindex: 0, role: "region", "aria-label": name });
    this.#filter.setAttribute("aria-label", `Filter the ${name.toLowerCase()}`);
    this.#filter.addEventListener("input", () => this.#setFilter(this.#filter.value));
    const foot = h("div", { class: "log-foot" }, this.#note, this.#filter);
    this.element = h("div", { class: `record-table list-table is-${name.toLowerCase()}` }, this.#scroll, foot);
  }

  resize(): void {
    this.#rendered = "";
  }

  update(): void {
    const { run, session } = this.#view;
    this.#suggestFilter();
    // The index of the first row after the current event.
    const next = byEvent.right(this.#rows, session.event);
    const contents = `${next} ${this.#filter.value}`;
    if (contents === this.#rendered) return;
    this.#rendered = contents;

    this.#note.textContent = next < this.#rows.length ? "Rows after the current event are grey." : "";
    const past = folded(this.#rows, next - 1, -1, ROWS_BEFORE);
    const shown = [...past, ...folded(this.#rows, next, 1, ROWS_AFTER)];
    const times = formatTimeColumn(shown.map(({ event }) => run.timeOf(event)));
    const rows = shown.map((row, at) => this.#row(row, times[at]!, Math.sign(at - past.length + 1)));
    const table = h("table", {}, h("tbody", {}, ...rows));
    this.#scroll.replaceChildren(rows.length > 0 ? table : h("p", { class: "table-note" }, "No rows match."));

    const current = rows[past.length - 1];
    const bottom = current === undefined ? 0 : current.offsetTop + current.offsetHeight + LOOK_AHEAD;
    this.#scroll.scrollTop = bottom - this.#scroll.clientHeight;
  }

  /** If the replay opens on a violation by an operation on one key, the list starts with that key. */
  #suggestFilter(): void {
    const { details, run, session } = this.#view;
    if (this.#hasSuggested || details?.event.id !== session.event) return;
    this.#hasSuggested = true;
    const { key, operation } = details.event;
    if (key !== "" && operation >= 0 && run.troublesAt(session.event).length > 0) this.#setFilter(key);
  }

  #setFilter(word: string): void {
    if (this.#filter.value !== word) this.#filter.value = word;
    this.#rows = filtered(this.#unfiltered, word.trim());
    this.#view.session.onChange();
  }

  /** `when`: negative before the current row, and positive after it. */
  #row({ event, kind, who, text, result, isFailed, count }: FoldedRow, time: string, when: number): HTMLElement {
    const { find, run } = this.#view;
    const isViolation = kind === "operation" && run.troublesAt(event).length > 0;
    const marks = [kind, when === 0 && "now", when > 0 && "later", isFailed && "failed", isViolation && "violation"];
    return h(
      "tr",
      { class: marks.flatMap((mark) => (mark === false ? [] : `is-${mark}`)).join(" "), click: () => find.goTo(event) },
      h("td", { class: "list-time" }, time.trim()),
      h("th", { scope: "row" }, who),
      h(
        "td",
        { class: "list-text" },
        (kind === "log" || kind === "startup") && h("i", {}, "logs "),
        text,
        " ",
        result !== "" && result !== text && h("b", {}, `⇒ ${result}`),
        count > 1 && h("i", {}, ` (${count} times)`),
      ),
    );
  }
}
