/** The nodes' logs as columns: a row an index, the hue the entry's term, filled where it is committed. */
import { termName } from "../../sim/explain/names.ts";
import { formatCount } from "../../sim/text/units.ts";
import { listOf } from "../../sim/explain/value.ts";
import { SERVICES } from "../../sim/trace/service-names.ts";
import { h, isNarrow, setAttribute, setText } from "../dom.ts";
import { drawnIn } from "../drawing/drawing.ts";
import { conflictsAt, conflictsWithCommitted, type Leader } from "../model/layout/conflicts.ts";
import { entryText, epochOf, termOf } from "../model/layout/entries.ts";
import { inNodeOrder } from "../model/layout/nodeOrder.ts";
import { termClass } from "../model/layout/palette.ts";
import type { OpenField } from "../model/wire.ts";
import { textWidth } from "../theme.ts";
import type { StateView } from "../view.ts";
import { sharedColumns } from "./tables/logColumns.ts";
import { NodeHeads, type StateTable } from "./stateTable.ts";
import { displayed, displayOf } from "../displays/index.ts";

const HEIGHTS = { wide: 22, narrow: 32 };
/** As in the style sheet. */
const WIDTHS = { narrowUpTo: 540, wide: { edge: 72, column: 84 }, narrow: { edge: 72, column: 62 }, phone: { edge: 44, column: 62 } };
/** A head's dot and padding. */
const HEAD_EDGE = 34;
/** A scroll so soon after a touch is the reader's; others are the browser's own, as when a log becomes shorter. */
const READERS_MS = 1500;

interface Row {
  readonly element: HTMLElement;
  readonly index: HTMLElement;
  readonly cells: readonly HTMLElement[];
}

export class LogTable implements StateTable {
  readonly element: HTMLElement;
  readonly #view: StateView;
  readonly #field: string;
  readonly #heads: NodeHeads;
  readonly #scroll = h("div", { class: "log-scroll", tabindex: 0, role: "group", "aria-label": "Logs" });
  readonly #spacer = h("div", { class: "log-spacer" });
  readonly #follow = h("button", { type: "button", class: "follow-button" }, "Follow the tail");
  readonly #part = h("button", { type: "button", class: "part-button" }, "Go to the divergence");
  readonly #summary = h("p", { class: "table-note" });
  readonly #key = h("p", { class: "state-note log-key" });
  readonly #rows: Row[] = [];
  /** What the table follows: the place where logs part while they do, else the tail; the tail alone; or the reader. */
  #follows: "parting" | "tail" | "reader" = "parting";
  #ownScroll = -1;
  #height = 0;
  /** On a phone an entry has two lines. */
  #rowHeight = HEIGHTS.wide;
  #extent = -1;
  #width = 0;
  /** By node that has a column: the nodes whose logs it shows. */
  #columns = new Map<number, readonly number[]>();
  /** The first row that is wholly in view. */
  #firstInView = 0;
  #leader: Leader | undefined;
  /** In the rows that are drawn: whether the newest leader contradicts a committed entry. */
  #isLeaderAtFault = false;
  /** When the reader last laid a hand on it. */
  #touchedAt = -Infinity;

  constructor(view: StateView, field: string) {
    this.#view = view;
    this.#field = field;
    this.#heads = new NodeHeads(view);
    this.#scroll.append(this.#spacer);
    this.#scroll.addEventListener("scroll", () => this.#scrolled());
    for (const kind of ["wheel", "pointerdown", "touchmove", "keydown"]) this.#scroll.addEventListener(kind, () => (this.#touchedAt = performance.now()), { passive: true });
    this.#scroll.addEventListener("pointerover", (event) => this.#nameCell(event.target as HTMLElement));
    this.#follow.addEventListener("click", () => this.#setFollowing("tail"));
    this.#part.addEventListener("click", () => this.#setFollowing("parting"));
    this.element = h("div", { class: "log-table", style: `--nodes: ${view.run.nodes.length}` },
      h("div", { class: "log-head" }, h("span", { class: "log-index" }, "index"), ...inNodeOrder(view.run, this.#heads.cells)),
      this.#scroll,
      h("div", { class: "log-foot" }, this.#summary, this.#part, this.#follow),
      this.#key,
    );
    this.#want();
  }

  resize(): void {
    this.#height = this.#scroll.clientHeight;
    this.#rowHeight = isNarrow() ? HEIGHTS.narrow : HEIGHTS.wide;
    this.#extent = -1;
    this.#width = this.element.parentElement?.clientWidth ?? 0;
    const count = Math.max(3, Math.ceil(this.#height / this.#rowHeight) + 1);
    this.#view.rows = { ...this.#view.rows, count };
    this.#want();
  }

  update(): void {
    this.#heads.update();
    const { shown } = this.#view;
    if (this.#view.rows.count < 3) this.resize();
    if (shown?.open?.field !== this.#field) return;
    const { of, top, parting, named } = shown.open;
    const longest = Math.max(0, ...of.map((field) => (field.type === "log" ? field.length : 0)));
    // Rows that play holds may be past the end of every log.
    const extent = this.#follows === "parting" && top > 0 ? Math.max(longest, top + this.#view.rows.count) : longest;
    if (extent !== this.#extent) {
      this.#extent = extent;
      this.#spacer.style.height = `${extent * this.#rowHeight}px`;
    }
    this.#leader = this.#view.run.leaderAt(this.#field, shown.event);
    this.#chooseColumns(of, top);
    const isAtTail = top + this.#view.rows.count >= longest;
    const isAtEnd = top + this.#view.rows.count === longest || (top === 0 && isAtTail) || this.#follows === "tail";
    const place = isAtEnd ? longest * this.#rowHeight - this.#height : top * this.#rowHeight;
    const scrolled = this.#follows === "reader" ? this.#scroll.scrollTop : Math.max(0, place);
    this.#firstInView = Math.ceil(scrolled / this.#rowHeight);
    const { log } = drawnIn(this.#view.run.story.header) ?? {};
    const isReported = this.#view.run.story.header.protocol === SERVICES;
    const declared = isReported ? "commit" : log?.field === this.#field ? log.safe : undefined;
    const commitField = declared ?? this.#field.replace(/[^/]*$/, "commitIndex"); // A part's log has that part's commit index.
    const commits = shown.nodes.map((fields) => fields.find((field) => field.name === commitField)?.value);
    this.#showKey(of, commits);
    const rows = Math.min(extent - top, this.#view.rows.count + (this.#follows === "reader" ? 2 : 0));
    this.#isLeaderAtFault = this.#contradictsCommitted(rows, commits);
    for (let at = 0; at < rows; at += 1) this.#drawRow(this.#row(at), top + at, of, commits, at);
    for (let at = rows; at < this.#rows.length; at += 1) (this.#rows[at] as Row).element.hidden = true;
    if (this.#follows !== "reader") this.#scrollTo(place);
    this.#follow.hidden = this.#follows !== "reader" && isAtTail;
    this.#part.hidden = parting === undefined || this.#follows === "parting" || (parting >= top && parting < top + rows - 1);
    const highest = commits.reduce<number>((most, commit) => (typeof commit === "number" && commit > most ? commit : most), 0);
    // In Paxos, logs that hold the same command from different ballots diverge in name only.
    const isInNameOnly = parting !== undefined && parting >= top && this.#isHarmless(parting, of.map((field) => (field.type === "log" ? field.entries[parting - top] : undefined)));
    const marked = named.length === 0 ? "" : `; this event concerns index ${listOf(named.slice(-3).map((row) => formatCount(row + 1)))}`;
    setText(this.#summary, `${shown.isBefore === true ? "Just before this event: " : ""}${summaryOf(longest, highest, isInNameOnly ? undefined : parting)}${isInNameOnly || parting === undefined ? marked : ""}${this.#conflictNote()}`);
  }

  /** Only a violation counts. Under asynchronous replication, a new leader may replace what the old one committed. */
  #contradictsCommitted(rows: number, commits: readonly unknown[]): boolean {
    const { of, top } = this.#view.shown!.open!;
    if (this.#leader === undefined || this.#view.run.story.summary?.violated === undefined) return false;

    for (let at = 0; at < rows; at += 1) {
      const entries = of.map((field) => (field.type === "log" ? field.entries[at] : undefined));
      if (this.#isHarmless(top + at, entries)) continue;
      if (conflictsWithCommitted(top + at, entries, commits)?.[this.#leader.node]) return true;
    }
    return false;
  }

  #conflictNote(): string {
    if (this.#isLeaderAtFault) return ". Red entries conflict with committed ones";
    const leader = this.#view.run.nodes[this.#leader?.node ?? -1];
    const isMarked = this.#scroll.querySelector(".log-row:not([hidden]) .is-different") !== null;
    return isMarked && leader !== undefined ? `. Red entries conflict with ${leader}, the newest leader` : "";
  }

  /** True for a row before the named ones whose entries differ only in their terms. */
  #isHarmless(position: number, entries: readonly unknown[]): boolean {
    const texts = new Set(entries.flatMap((entry) => (entry === undefined ? [] : entryText(entry))));
    const { reproposes = false } = displayOf(this.#view.run.story.header);
    return texts.size === 1 && (reproposes || position < (this.#view.shown?.open?.named[0] ?? 0));
  }

  /** Leaves out the roles in which no node has an entry, such as controllers beside databases. */
  #chooseColumns(of: readonly OpenField[], top: number): void {
    const { roles = [] } = this.#view.run.story.header;
    const used = new Set(of.flatMap((field, node) => (field.type === "log" && field.length > 0 ? [roles[node]] : [])));
    const { run } = this.#view;
    const nodes = run.nodeOrder.filter((node) => used.size === 0 || used.has(roles[node]));
    const { edge, column } = isNarrow() ? WIDTHS.phone : this.#width > WIDTHS.narrowUpTo ? WIDTHS.wide : WIDTHS.narrow;
    const fit = this.#width === 0 || edge + nodes.length * column <= this.#width;
    // A head's class has its role, and whether it is selected or violates an invariant.
    const kindOf = (node: number): string => this.#heads.cells[node]!.className;
    const columns = fit ? nodes.map((node) => [node]) : sharedColumns(nodes, of, top, kindOf);
    this.#columns = new Map(columns.map((alike) => [alike[0]!, alike]));
    this.#heads.cells.forEach((head, node) => {
      const names = this.#columns.get(node)?.map((one) => run.nodes[one]!);
      head.hidden = names === undefined;
      const fits = textWidth(names?.join(" ") ?? "", 12, 600) + HEAD_EDGE < (this.#width - edge) / columns.length;
      const also = names?.slice(1) ?? [];
      setAttribute(head, "data-also", also.length === 0 ? undefined : fits ? also.join(" ") : `+${also.length}`);
      if (names && names.length > 1) head.title = `${listOf(names)} have the same entries in these rows`;
    });
    setAttribute(this.element, "style", `--nodes: ${columns.length}`);
  }

  #row(at: number): Row {
    const known = this.#rows[at];
    if (known !== undefined) return known;
    const index = h("span", { class: "log-index" });
    const cells = this.#view.run.nodes.map(() => h("span", { class: "log-cell" }));
    const row = { element: h("div", { class: "log-row" }, index, ...inNodeOrder(this.#view.run, cells)), index, cells };
    this.#rows.push(row);
    this.#scroll.append(row.element);
    return row;
  }

  #drawRow(row: Row, position: number, of: readonly OpenField[], commits: readonly unknown[], at: number): void {
    const index = position + 1;
    row.element.hidden = false;
    row.element.style.transform = `translateY(${position * this.#rowHeight}px)`;
    setText(row.index, String(index));
    const entries = of.map((field) => (field.type === "log" ? field.entries[at] : undefined));
    const open = this.#view.shown!.open!;
    const conflicts = this.#isLeaderAtFault
      ? (conflictsWithCommitted(position, entries, commits) ?? [])
      : conflictsAt(position, open, this.#leader);
    const differs = this.#isHarmless(position, entries) ? [] : conflicts;
    row.element.classList.toggle("is-named", this.#view.shown?.open?.named.includes(position) === true);
    row.cells.forEach((cell, node) => {
      const entry = entries[node];
      cell.hidden = this.#heads.cells[node]?.hidden ?? false;
      // A shared column shows what all its nodes consider committed.
      const commit = (this.#columns.get(node) ?? [node]).map((one) => commits[one]).reduce(lesser);
      const field = of[node];
      const isCompacted = field?.type === "log" && position < (field.base ?? 0);
      const isCommitted = typeof commit === "number" && index <= commit;
      const isLastCommitted = commit === index;
      const applied = this.#view.shown?.nodes[node]?.find(({ name }) => name === "applied")?.value;
      const isUnapplied = entry !== undefined && typeof applied === "number" && index > applied && !this.#field.includes("/");
      setAttribute(cell, "class", `log-cell${isUnapplied ? " is-unapplied" : ""}${entry === undefined ? "" : ` of-term ${termClass(epochOf(entry))}`}${isCompacted ? " is-compacted" : entry === undefined ? " is-empty" : ""}${isCommitted && !isCompacted ? " is-committed" : ""}${isLastCommitted ? " is-commit-mark" : ""}${differs[node] ? " is-different" : ""}`);
      this.#heads.mark(cell, node);
      setAttribute(cell, "data-term", epochOf(entry) < 0 ? undefined : String(epochOf(entry)));
      const endsAbove = field?.type === "log" && position === this.#firstInView && position > 0 && field.length <= position;
      const blank = !endsAbove ? "" : field.length === 0 ? "empty" : `↑ ends at ${formatCount(field.length)}`;
      setText(cell, isCompacted ? "in snapshot" : entry === undefined ? blank : `${this.#textOf(entry)}${isUnapplied ? ", not applied" : ""}`);
    });
  }

  /** A tooltip, made when somebody points: making all of them at each step would cost more than the cells. */
  #nameCell(cell: HTMLElement): void {
    const row = this.#rows.find((each) => each.element === cell.parentElement);
    const node = row?.cells.indexOf(cell) ?? -1;
    const open = this.#view.shown?.open;
    const field = open?.of[node];
    if (row === undefined || open === undefined || field?.type !== "log") return;
    const index = Number(row.index.textContent);
    const entry = field.entries[index - 1 - open.top];
    const state = cell.classList.contains("is-committed") ? "committed" : "not known to be committed";
    const term = epochOf(entry) < 0 ? "" : `${this.#termName(entry)} ${epochOf(entry)}: `;
    cell.title = entry === undefined ? "" : `${this.#view.run.nodes[node]} [${index}] ${term}${this.#textOf(entry)}, ${state}`;
  }

  #textOf(entry: unknown): string {
    return displayed(this.#view.run.story.header, (display) => display.entry?.(entry, this.#field)) ?? entryText(entry);
  }

  #termName(entry: unknown): string {
    return termOf(entry) < 0 ? "epoch" : termName(this.#view.run.story.header);
  }

  #showKey(of: readonly OpenField[], commits: readonly unknown[]): void {
    const entries = of.flatMap((field) => (field.type === "log" ? field.entries : []));
    const numbered = entries.find((entry) => epochOf(entry) >= 0);
    const term = numbered === undefined ? "" : `Bold: the entry’s ${this.#termName(numbered)}. `;
    const hasCommits = entries.length > 0 && commits.some((commit) => typeof commit === "number");
    setText(this.#key, term + (hasCommits ? "Filled: the node considers it committed." : ""));
  }

  /** A scroll that is not ours is the reader's: from then on the reader's place stays. */
  #scrolled(): void {
    const { scrollTop, scrollHeight, clientHeight } = this.#scroll;
    const isReaders = performance.now() - this.#touchedAt < READERS_MS;
    if (Math.abs(scrollTop - this.#ownScroll) < 2 || !isReaders) return;
    this.#touchedAt = performance.now();
    const isAtEnd = scrollTop + clientHeight >= scrollHeight - 2;
    this.#setFollowing(isAtEnd ? "tail" : "reader");
  }

  #setFollowing(follows: "parting" | "tail" | "reader"): void {
    this.#follows = follows;
    this.#want();
  }

  #want(): void {
    const top = this.#follows === "reader" ? Math.max(0, Math.floor(this.#scroll.scrollTop / this.#rowHeight)) : this.#follows;
    this.#view.rows = { ...this.#view.rows, top };
    this.#view.session.onChange();
  }

  #scrollTo(place: number): void {
    // Reading the place back would make the browser lay the page out at once.
    const top = Math.max(0, place);
    if (top === this.#ownScroll) return;
    this.#ownScroll = top;
    this.#scroll.scrollTop = top;
  }
}

const lesser = (a: unknown, b: unknown): unknown => (Number(b) < Number(a) ? b : a);

function summaryOf(longest: number, committed: number, parting: number | undefined): string {
  if (longest === 0) return "The logs are empty.";
  const entries = longest === 1 ? "1 entry" : `${formatCount(longest)} entries`;
  return `${entries}${committed > 0 ? `, ${formatCount(committed)} committed` : ""}${parting === undefined ? "" : `; logs diverge at index ${formatCount(parting + 1)}`}`;
}
