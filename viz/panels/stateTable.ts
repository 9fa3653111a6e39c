/** What the tables of the state panel have in common: a column a node, under its name. */
import { h, setAttribute } from "../dom.ts";
import { termToken } from "../model/layout/palette.ts";
import { isViolatedAt } from "../model/narrative/evidence.ts";
import { statusWords } from "../model/narrative/story.ts";
import { textWidth } from "../theme.ts";
import type { StateView } from "../view.ts";
import { discNames, shortNames } from "../cluster/names.ts";
import { roleName } from "../../sim/explain/names.ts";

/** One way to look at the state. */
export interface StateTable {
  readonly element: HTMLElement;
  update(): void;
  resize(): void;
}

/** Names tell themselves apart at their ends: of a long one the middle gives way. */
const END = 3;
const SHORT = 6;
/** More columns leave room for the initials alone, as they stand in the cluster. */
const NAMED_UP_TO = 6;
/** The live cluster's table is narrower. */
const NAMED_LIVE_UP_TO = 4;

/** By node. */
function nameParts({ run: { nodes, endpoints, story }, hasPlainHeads }: StateView): HTMLElement[][] {
  const names = shortNames(nodes);
  if (names.every(({ length }) => length <= SHORT)) return names.map((name) => [h("span", {}, name)]);
  if (nodes.length > (hasPlainHeads ? NAMED_LIVE_UP_TO : NAMED_UP_TO))
    return discNames(nodes, endpoints.slice(nodes.length), story.header.drawn).map((name) => [h("span", {}, name)]);
  return names.map((name) => {
    const end = /-\d+$/.exec(name)?.[0] ?? name.slice(-END);
    return [h("span", { class: "name-start" }, name.slice(0, -end.length)), h("span", { class: "name-end" }, end)];
  });
}

/** The nodes' names over their columns, with the shape of their role. */
export class NodeHeads {
  readonly cells: readonly HTMLElement[];
  readonly #view: StateView;

  constructor(view: StateView) {
    this.#view = view;
    this.cells = nameParts(view).map((name, node) => {
      const select = (): void => view.session.select(view.session.selectedNode === node ? undefined : node);
      const parts = [h("i", { class: "lane-dot" }), ...name];
      if (view.hasPlainHeads === true) return h("div", { class: "node-head" }, ...parts);
      return h("button", { type: "button", class: "node-head", click: select }, ...parts);
    });
  }

  /** Greys out a cell in the column of a node that is down. */
  mark(cell: HTMLElement, node: number): void {
    cell.toggleAttribute("data-down", this.cells[node]!.classList.contains("role-down"));
  }

  update(): void {
    const { run, session } = this.#view;
    this.cells.forEach((cell, node) => {
      const span = run.roleAt(node, session.event);
      const role = span === undefined || span.status === "down" ? "down" : span.role || "none";
      const words = roleName(role, run.story.header);
      const violated = isViolatedAt(run.story, session.event, run.nodes[node]) ? " is-violated" : "";
      setAttribute(cell, "class", `node-head role-${role}${session.selectedNode === node ? " is-selected" : ""}${violated}`);
      setAttribute(cell, "style", `--term: var(${termToken(span?.term ?? -1)})`);
      setAttribute(cell, "title", `${run.nodes[node]}: ${role === "none" ? "up" : role === "down" ? statusWords(span) : words}`);
    });
  }
}

/** Sizes a table's first column to its longest key. The style sheet cuts a key that would take too much of the table. */
export function fitKeys(table: HTMLElement, keys: readonly string[]): void {
  const longest = keys.reduce((most, key) => (key.length > most.length ? key : most), "");
  table.style.setProperty("--keys", `${Math.ceil(textWidth(longest, 12, 700)) + 22}px`);
}
