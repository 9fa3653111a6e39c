/**
 * Membership as a matrix: each row is one node's view (the observer), and each column is a member that it considers
 * alive, suspect or dead. An extra row at the top has each member's actual status.
 */
import { h, s, setAttribute, setText } from "../../dom.ts";
import { isRecord } from "../../drawing/fields.ts";
import { livenessOf, membershipSummary, statusIn, type Liveness, type Views } from "../../model/layout/membership.ts";
import { statusWords } from "../../model/narrative/story.ts";
import { textWidth } from "../../theme.ts";
import type { StateView } from "../../view.ts";
import { discNames } from "../../cluster/names.ts";
import type { StateTable } from "../stateTable.ts";

/** In pixels. */
const FONT = 10;
const LABEL_ROW = 14;
const LARGEST = { width: 56, height: 26 };
/** Smaller cells have a colour but no symbol. */
const SYMBOL_FROM = 8;

/** These protocols store no entry for a founding member that has always been alive. */
const SPARSE = new Set(["gossip-swim"]);

const kinds: readonly Liveness[] = ["none", "alive", "suspect", "dead", "other"];

interface Grid {
  readonly left: number;
  readonly top: number;
  readonly width: number;
  readonly height: number;
}

export class MemberMatrix implements StateTable {
  readonly element: HTMLElement;
  readonly #view: StateView;
  readonly #field: string;
  readonly #svg = s("svg", { role: "img" });
  readonly #box = h("div", { class: "matrix-box" }, this.#svg);
  readonly #note = h("p", { class: "table-note" });
  readonly #names: readonly string[];
  readonly #isSparse: boolean;
  #grid: Grid = { left: 0, top: 0, width: 1, height: 1 };
  #views: Views = [];
  #drawn: unknown;
  #summary = "";

  constructor(view: StateView, field: string) {
    this.#view = view;
    this.#field = field;
    const { header } = view.run.story;
    // Once nodes can join during the run, a missing entry may also mean a member that the observer does not know yet.
    this.#isSparse = SPARSE.has(header.protocol) && !view.run.hasNewcomers;
    const { nodes, endpoints } = view.run;
    this.#names = discNames(nodes, endpoints.slice(nodes.length));

    const legendItem = (kind: Liveness, text: string): HTMLElement =>
      h("span", {}, h("i", { class: `is-${kind}` }), text);
    this.element = h(
      "div",
      { class: "member-matrix" },
      h(
        "p",
        { class: "matrix-key" },
        h("span", {}, "Each row is one node’s view:"),
        ...(["alive", "suspect", "dead"] as const).map((kind) => legendItem(kind, kind)),
        !this.#isSparse && legendItem("none", "no entry"),
      ),
      this.#box,
      h("div", { class: "log-foot" }, this.#note),
    );

    this.#svg.addEventListener("pointermove", (event) => setText(this.#note, this.#describe(event) ?? this.#summary));
    this.#svg.addEventListener("pointerleave", () => setText(this.#note, this.#summary));
    this.#svg.addEventListener("click", (event) => {
      const cell = this.#cellAt(event);
      if (cell !== undefined) view.session.select(cell.observer);
    });
  }

  resize(): void {
    const count = this.#names.length;
    const left = Math.max(...["actual", ...this.#names].map((name) => textWidth(name, FONT))) + 8;
    const top = 2 * LABEL_ROW + 2;
    const width = Math.min(LARGEST.width, (this.#box.clientWidth - left) / count);
    const height = Math.min(LARGEST.height, (this.#box.clientHeight - top) / count);
    this.#grid = { left, top, width: Math.max(0.1, width), height: Math.max(0.1, height) };
    this.#drawn = undefined;
  }

  update(): void {
    const { shown, run } = this.#view;
    if (shown?.open?.field !== this.#field || shown === this.#drawn) return;
    this.#drawn = shown;

    // `shown.open` is the state field that is displayed, and `of` has its value on each node.
    this.#views = shown.open.of.map((field) => (field.type === "record" ? field.record : undefined));
    const isUp = run.nodes.map((_, node) => (run.spanAt(node, shown.event)?.status ?? "down") !== "down");
    this.#summary = membershipSummary(this.#views, run.nodes, isUp);
    setText(this.#note, this.#summary);
    setAttribute(this.#svg, "aria-label", `Membership matrix. ${this.#summary}`);
    this.#svg.replaceChildren(...this.#cells(isUp), ...this.#labels());
  }

  /** One path for each kind of cell, because a large cluster has too many cells for an element each. */
  #cells(isUp: readonly boolean[]): SVGElement[] {
    const { left, top, width, height } = this.#grid;
    const { nodes } = this.#view.run;
    const gap = Math.min(width, height) < 4 ? 0 : 1;
    const paths = new Map<string, string[]>([...kinds, "symbol", "stale"].map((kind) => [kind, []]));

    const rectanglePath = (x: number, y: number, boxWidth: number, boxHeight: number): string =>
      `M${x.toFixed(1)} ${y.toFixed(1)}h${boxWidth.toFixed(1)}v${boxHeight.toFixed(1)}h${(-boxWidth).toFixed(1)}z`;
    const addCell = (kind: Liveness, member: number, y: number, boxHeight: number): void => {
      const x = left + member * width;
      paths.get(kind)!.push(rectanglePath(x, y, width - gap, boxHeight - gap));
      if (Math.min(width, boxHeight) >= SYMBOL_FROM) {
        paths.get("symbol")!.push(symbolOf(kind, x + (width - gap) / 2, y + (boxHeight - gap) / 2));
      }
    };

    const columns = new Map(nodes.map((name, member) => [name, member]));
    this.#views.forEach((view = {}, observer) => {
      const y = top + observer * height;
      // The row's background is what a missing entry means. The row of a node that is down is marked as stale.
      paths
        .get(this.#isSparse ? "alive" : "none")!
        .push(rectanglePath(left, y, nodes.length * width - gap, height - gap));
      for (const [name, entry] of Object.entries(view)) {
        if (columns.has(name)) addCell(livenessOf(statusIn(entry)), columns.get(name)!, y, height);
      }
      if (!isUp[observer]) paths.get("stale")!.push(rectanglePath(left, y, nodes.length * width, height));
    });

    // The top row, with the actual statuses.
    isUp.forEach((up, member) => addCell(up ? "alive" : "dead", member, LABEL_ROW, LABEL_ROW - 2));
    return [...paths].map(([kind, parts]) => s("path", { class: `is-${kind}`, d: parts.join("") }));
  }

  /** As many names as fit. */
  #labels(): SVGElement[] {
    const { left, top, width, height } = this.#grid;
    const widthOf = (names: readonly string[]): number => Math.max(...names.map((name) => textWidth(name, FONT))) + 3;
    // Narrow columns drop the "n" of n1, n2 and so on.
    const heads =
      widthOf(this.#names) > width ? this.#names.map((name) => name.replace(/^n(?=\d+$)/, "")) : this.#names;
    const widest = widthOf(heads);
    const columnStep = Math.ceil(widest / width);
    const rowStep = Math.ceil((FONT - 1) / height);

    const rowLabel = (text: string, y: number): SVGElement =>
      s("text", { x: left - 5, y: y + 3, "text-anchor": "end" }, text);
    return [
      rowLabel("actual", 1.5 * LABEL_ROW - 1),
      ...this.#names.flatMap((name, node) => [
        ...(node % rowStep === 0 ? [rowLabel(name, top + (node + 0.5) * height)] : []),
        ...(node % columnStep === 0
          ? [s("text", { x: left + (node + 0.5) * width, y: FONT, "text-anchor": "middle" }, heads[node])]
          : []),
      ]),
    ];
  }

  #cellAt({ clientX, clientY }: MouseEvent): { readonly observer: number; readonly member: number } | undefined {
    const { left, top, width, height } = this.#grid;
    const origin = this.#svg.getBoundingClientRect();
    const observer = Math.floor((clientY - origin.top - top) / height);
    const member = Math.floor((clientX - origin.left - left) / width);
    return [observer, member].every((node) => node >= 0 && node < this.#names.length)
      ? { observer, member }
      : undefined;
  }

  /** A sentence about the cell under the pointer. */
  #describe(event: MouseEvent): string | undefined {
    const cell = this.#cellAt(event);
    if (cell === undefined) return undefined;
    const { run, session } = this.#view;

    const observer = run.nodes[cell.observer]!;
    const member = run.nodes[cell.member]!;
    const entry = this.#views[cell.observer]?.[member];
    const incarnation = isRecord(entry) ? entry["incarnation"] : undefined;
    const status = statusIn(entry) ?? (this.#isSparse ? "alive" : undefined);
    const opinion = status === undefined ? `has no entry for ${member}` : `considers ${member} ${status}`;
    const actual = statusWords(run.spanAt(cell.member, session.event));
    return `${observer} ${opinion}${typeof incarnation === "number" ? ` (incarnation ${incarnation})` : ""}. Actual status: ${actual}.`;
  }
}

/** A cross for dead and a dash for suspect, so that colour is not the only cue. */
function symbolOf(kind: Liveness, x: number, y: number): string {
  const start = `M${(x - 2.5).toFixed(1)} ${y.toFixed(1)}`;
  if (kind === "dead") return `${start}m0 -2.5l5 5m-5 0l5 -5`;
  return kind === "suspect" ? `${start}h5` : "";
}
