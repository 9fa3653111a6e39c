/** The tables of a protocol's display, such as its jobs or its shards. */
import type { Cell, Table } from "../../displays/display.ts";
import { h } from "../../dom.ts";
import type { StateView } from "../../view.ts";
import type { StateTable } from "../stateTable.ts";

export class DisplayTables implements StateTable {
  readonly #scroll = h("div", { class: "table-scroll", tabindex: 0, role: "group", "aria-label": "Tables" });
  readonly element = h("div", { class: "record-table" }, this.#scroll);
  readonly #view: StateView;
  #rendered = "";

  constructor(view: StateView) {
    this.#view = view;
  }

  resize(): void {}

  update(): void {
    const tables = this.#view.shown?.tables ?? [];
    const contents = JSON.stringify(tables);
    if (contents === this.#rendered) return;
    this.#rendered = contents;
    this.#scroll.replaceChildren(...tableElements(tables));
  }
}

function cellElement(cell: Cell, column: number): HTMLElement {
  if (typeof cell !== "string") return h("td", { class: `tone-${cell.tone}` }, cell.text);
  return column === 0 ? h("th", { scope: "row" }, cell) : h("td", {}, cell);
}

export function tableElements(tables: readonly Table[]): HTMLElement[] {
  return tables.flatMap(({ title, columns, rows, empty }) => {
    if (rows.length === 0 && empty === undefined) return [];
    const head = h("thead", {}, h("tr", {}, ...columns.map((name) => h("th", { scope: "col" }, name))));
    const body = h("tbody", {}, ...rows.map((cells) => h("tr", {}, ...cells.map(cellElement))));
    const contents = rows.length === 0 ? h("p", { class: "table-note" }, empty) : h("table", {}, head, body);
    return [h("div", { class: "display-table" }, h("h3", {}, title), contents)];
  });
}
