/** A record of every node as a table: a row a key, a column a node, and what differs between nodes marked. */
import { withRoundedTimes } from "../../sim/explain/time-fields.ts";
import { formatCount } from "../../sim/text/units.ts";
import type { DrawnReplicas } from "../../sim/protocol.ts";
import { h, setAttribute, setText } from "../dom.ts";
import { statesOf } from "../drawing/copies.ts";
import { drawnIn } from "../drawing/drawing.ts";
import { cellText } from "../model/layout/entries.ts";
import { inNodeOrder } from "../model/layout/nodeOrder.ts";
import { keysNamed } from "../model/narrative/evidence.ts";
import type { StateView } from "../view.ts";
import { fitKeys, NodeHeads, type StateTable } from "./stateTable.ts";
import { displayed } from "../displays/index.ts";

/** A table of more rows is searched, not read; the rest is counted. */
const ROWS_UP_TO = 300;
/** The columns of more nodes are too narrow for the names of a value's fields. */
const NAMED_UP_TO = 3;

interface Row {
  readonly element: HTMLTableRowElement;
  readonly key: HTMLElement;
  readonly cells: readonly HTMLElement[];
}

export class RecordTable implements StateTable {
  readonly element: HTMLElement;
  readonly #view: StateView;
  readonly #field: string;
  /** How to compare its values. Only a field of replicas has versions. */
  readonly #drawn: DrawnReplicas;
  readonly #heads: NodeHeads;
  readonly #body = h("tbody");
  readonly #note = h("p", { class: "table-note" });
  readonly #rows: Row[] = [];
  #key: string | undefined;
  #hasFewKeys = false;
  #isShown: readonly boolean[] = [];

  constructor(view: StateView, field: string) {
    this.#view = view;
    this.#field = field;
    this.#heads = new NodeHeads(view);
    const { replicas } = drawnIn(view.run.story.header) ?? {};
    this.#drawn = replicas !== undefined && [replicas.field].flat().includes(field) ? replicas : { field };
    const heads = inNodeOrder(view.run, this.#heads.cells).map((cell) => h("th", { scope: "col" }, cell));
    this.element = h("div", { class: "record-table", style: `--nodes: ${view.run.nodes.length}` },
      h("div", { class: "table-scroll", tabindex: 0, role: "group", "aria-label": field }, h("table", {}, h("thead", {}, h("tr", {}, h("th", { scope: "col" }, "key"), ...heads)), this.#body)),
      h("div", { class: "log-foot" }, this.#note),
    );
  }

  resize(): void {}

  update(): void {
    this.#heads.update();
    const open = this.#view.shown?.open;
    if (open?.field !== this.#field) return;
    const records = open.of.map((field) => (field.type === "record" ? field.record : undefined));
    const keys = [...new Set(records.flatMap((record) => Object.keys(record ?? {})))].sort((a, b) => a.localeCompare(b, "en", { numeric: true }));
    this.#hideUnused(records);
    fitKeys(this.element, keys.slice(0, ROWS_UP_TO));
    this.#hasFewKeys = keys.length <= NAMED_UP_TO;
    let different = 0;
    keys.slice(0, ROWS_UP_TO).forEach((key, at) => {
      const isSame = this.#drawRow(this.#row(at), key, records.map((record) => (record === undefined ? undefined : record[key])));
      if (!isSame) different += 1;
    });
    for (let at = Math.min(keys.length, ROWS_UP_TO); at < this.#rows.length; at += 1) (this.#rows[at] as Row).element.hidden = true;
    this.#showKey(keys);
    const among = open.replicas === undefined ? "nodes" : "replicas";
    const stale = this.#body.querySelector("tr:not([hidden]) .is-older") === null ? "" : "; stale values are pink";
    setText(this.#note, noteOf(keys.length, different, this.#isShown.filter(Boolean).length, among) + stale);
  }

  /** Marks the keys that the current violation or step names. Scrolls to the first, or to the cluster's key, when that changes. */
  #showKey(keys: readonly string[]): void {
    const { run, session } = this.#view;
    const named = keysNamed(run.evidenceAt(session.event), keys).filter((one) => one === this.#view.key || !run.nodes.includes(one));
    this.#rows.forEach(({ element }, at) => element.classList.toggle("is-named", named.includes(keys[at] ?? "")));
    const key = named[0] ?? this.#view.key;
    const row = this.#rows[keys.indexOf(key ?? "")]?.element;
    if (key === this.#key || row === undefined) return;
    this.#key = key;
    const scroll = this.element.firstElementChild as HTMLElement;
    if (row.offsetTop + row.offsetHeight > scroll.scrollTop + scroll.clientHeight || row.offsetTop < scroll.scrollTop) scroll.scrollTop = row.offsetTop - scroll.clientHeight / 2;
  }

  /** Where nodes have different roles, a role without this record is no replica that lags. */
  #hideUnused(records: readonly (object | undefined)[]): void {
    const { run, session } = this.#view;
    const roleOf = (node: number): string => run.story.header.roles?.[node] ?? (run.spanAt(node, session.event)?.role === "" ? (run.roleAt(node, session.event)?.role ?? "") : "");
    const used = new Set(records.flatMap((record, node) => (Object.keys(record ?? {}).length > 0 ? [roleOf(node)] : [])));
    this.#isShown = records.map((_, node) => used.size === 0 || used.has(roleOf(node)));
    this.#heads.cells.forEach((head, node) => (head.parentElement!.hidden = !this.#isShown[node]));
    this.element.style.setProperty("--nodes", String(this.#isShown.filter(Boolean).length));
  }

  #row(at: number): Row {
    const known = this.#rows[at];
    if (known !== undefined) return known;
    const key = h("th", { scope: "row" });
    const cells = this.#view.run.nodes.map(() => h("td", {}, h("span", { class: "cell-main" }), h("span", { class: "cell-rest" })));
    const row = { element: h("tr", {}, key, ...inNodeOrder(this.#view.run, cells)), key, cells };
    this.#rows.push(row);
    this.#body.append(row.element);
    return row;
  }

  #textOf(key: string, value: unknown): ReturnType<typeof cellText> {
    const { story, nodes } = this.#view.run;
    const readable = withRoundedTimes(value, /^[a-z]+$/i.test(key) ? key : this.#field);
    const general = cellText(readable, nodes.length <= NAMED_UP_TO || this.#hasFewKeys);
    const [main, rest = ""] = displayed(story.header, ({ entry }) => entry?.(value, this.#field))?.split("\n") ?? [];
    return main === undefined ? general : { ...general, main, rest };
  }

  /** True where all replicas of the key hold the same. */
  #drawRow(row: Row, key: string, values: readonly unknown[]): boolean {
    row.element.hidden = false;
    setText(row.key, key);
    setAttribute(row.key, "title", key);
    const isReplica = this.#view.shown?.open?.replicas?.get(key) ?? this.#isShown;
    const states = statesOf(this.#drawn, values, isReplica);
    const isSame = new Set(values.filter((_, node) => isReplica[node]).map((value) => JSON.stringify(value))).size <= 1;
    row.cells.forEach((cell, node) => {
      const value = values[node];
      cell.hidden = !this.#isShown[node];
      const { main, rest, full } = value === undefined ? { main: isReplica[node] ? "–" : "", rest: "", full: "" } : this.#textOf(key, value);
      this.#heads.mark(cell, node);
      const state = states[node]!;
      const differs = !isSame && state !== "foreign";
      const remark = state === "older" ? " (stale)" : state === "foreign" ? " (not a replica of this key)" : "";
      setAttribute(cell, "class", `is-${state === "none" ? "missing" : state}${differs ? " is-different" : ""}`);
      setText(cell.firstElementChild as Element, main);
      setText(cell.lastElementChild as Element, rest);
      setAttribute(cell, "title", (full + remark).trim() || undefined);
      setAttribute(cell, "aria-label", rest + remark === "" ? undefined : full + remark);
    });
    return isSame;
  }
}

function noteOf(keys: number, different: number, nodes: number, among: string): string {
  if (keys === 0) return "No entries yet.";
  const left = keys > ROWS_UP_TO ? `, the first ${formatCount(ROWS_UP_TO)} shown` : "";
  const rows = `${formatCount(keys)} ${keys === 1 ? "key" : "keys"}${left}`;
  if (nodes === 1) return rows;
  return different === 0
    ? `${rows}: all ${among} agree`
    : `${rows}: ${formatCount(different)} not the same on all ${among}`;
}
