/** All fields of all nodes: a row a field, a column a node, what the current event changed marked. */
import { fieldLabel } from "../../sim/explain/names.ts";
import { countOf } from "../../sim/text/units.ts";
import { h, setAttribute, setText } from "../dom.ts";
import { inNodeOrder } from "../model/layout/nodeOrder.ts";
import type { FieldShown } from "../model/wire.ts";
import type { StateView } from "../view.ts";
import { clockTextAt, isViolatedAt } from "../model/narrative/evidence.ts";
import { fitKeys, NodeHeads, type StateTable } from "./stateTable.ts";
import { plainText } from "../model/layout/plainText.ts";

export class FieldTable implements StateTable {
  readonly element: HTMLElement;
  readonly #view: StateView;
  readonly #heads: NodeHeads;
  readonly #rows: { readonly field: string; readonly cells: readonly HTMLElement[] }[];
  readonly #clockCells: readonly HTMLElement[];
  readonly #clockRow: HTMLElement;

  constructor(view: StateView) {
    this.#view = view;
    this.#heads = new NodeHeads(view);
    this.#rows = view.run.story.fields.map(({ name }) => ({ field: name, cells: view.run.nodes.map(() => h("td")) }));
    this.#clockCells = view.run.nodes.map(() => h("td"));
    this.#clockRow = h("tr", { class: "clock-row", hidden: true },
      h("th", { scope: "row" }, "its clock"), ...inNodeOrder(view.run, this.#clockCells));
    this.element = h("div", { class: "record-table", style: `--nodes: ${view.run.nodes.length}` },
      h("div", { class: "table-scroll", tabindex: 0, role: "group", "aria-label": "All fields" },
        h("table", {},
          h("thead", {}, h("tr", {}, h("th", { scope: "col" }, "field"),
            ...inNodeOrder(view.run, this.#heads.cells).map((cell) => h("th", { scope: "col" }, cell)))),
          h("tbody", {}, ...this.#rows.map(({ field, cells }) =>
            h("tr", {}, h("th", { scope: "row" }, fieldLabel(field, view.run.story.header)),
              ...inNodeOrder(view.run, cells))), view.run.story.summary?.clocks && this.#clockRow),
        ),
      ),
    );
    fitKeys(this.element, this.#rows.map(({ field }) => field));
  }

  resize(): void {}

  #scrollTo({ offsetTop }: HTMLElement): void {
    const scroll = this.element.firstElementChild!;
    scroll.scrollTop = offsetTop - scroll.clientHeight / 2;
  }

  #showClocks(): void {
    const { run, session } = this.#view;
    run.nodes.forEach((name, node) => {
      const text = clockTextAt(run.story, session.event, name);
      this.#clockRow.hidden = text === undefined;
      setText(this.#clockCells[node]!, text ?? "");
      this.#clockCells[node]!.toggleAttribute("data-violated", isViolatedAt(run.story, session.event, name));
    });
  }

  update(): void {
    this.#heads.update();
    const { shown } = this.#view;
    if (shown === undefined) return;
    const { run, session } = this.#view;
    this.#showClocks();
    const blamed = run.story.summary?.violated;
    for (const { field, cells } of this.#rows) {
      cells.forEach((cell, node) => {
        const value = shown.nodes[node]?.find((each) => each.name === field);
        this.#heads.mark(cell, node);
        const isViolated = isViolatedAt(run.story, session.event, run.nodes[node], field);
        if (isViolated && field === blamed?.field && !cell.hasAttribute("data-violated")) this.#scrollTo(cell);
        cell.toggleAttribute("data-violated", isViolated);
        setText(cell, value === undefined ? "–" : shortText(value));
        setAttribute(cell, "class", value?.since === shown.event ? "is-changed" : value === undefined ? "is-missing" : "");
        setAttribute(cell, "title", value === undefined || value.since < 0 ? undefined : `since event ${value.since}`);
      });
    }
  }
}

function shortText({ name, value, summary }: FieldShown): string {
  if (summary?.type === "log") return countOf(summary.length, "entry");
  if (summary?.type === "record") return countOf(summary.size, "key");
  return plainText(value, name, 48);
}
