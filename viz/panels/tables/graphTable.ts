/**
 * Shows the graph that a protocol declares, with its oldest vertices on the left. Vertices are HTML boxes on a grid,
 * and one SVG element has the edges and the frames around cycles.
 */
import { h, s, setText } from "../../dom.ts";
import { drawnIn } from "../../drawing/drawing.ts";
import type { Graph, PlacedVertex } from "../../drawing/graph.ts";
import type { StateView } from "../../view.ts";
import type { StateTable } from "../stateTable.ts";

// In pixels.
const WIDTH = 96;
const HEIGHT = 50;
const GAP = 22;
const MARGIN = 10;
const FRAME = 5;

const left = (column: number): number => MARGIN + column * (WIDTH + GAP);
const top = (row: number): number => MARGIN + row * (HEIGHT + GAP);

export const graphTitle = ({ run }: StateView): string => String(drawnIn(run.story.header)?.graph?.title ?? "Graph");

export class GraphTable implements StateTable {
  readonly element = h("div", { class: "record-table graph-table" });
  readonly #scroll: HTMLElement;
  readonly #note = h("p", { class: "table-note" });
  readonly #view: StateView;
  /** How many statuses the protocol declares for a vertex to pass through. */
  readonly #stages: number;
  #rendered = "";

  constructor(view: StateView) {
    this.#view = view;
    this.#stages = drawnIn(view.run.story.header)?.graph?.stages?.length ?? 0;
    this.#scroll = h("div", { class: "table-scroll", tabindex: 0, role: "group", "aria-label": graphTitle(view) });
    this.element.append(this.#scroll, h("div", { class: "log-foot" }, this.#note));
  }

  /** Scrolls to the newest vertices. */
  resize(): void {
    this.#scroll.scrollLeft = this.#scroll.scrollWidth - this.#scroll.clientWidth - GAP - MARGIN;
  }

  update(): void {
    const { shown, run, session } = this.#view;
    const graph = shown?.graph;
    if (graph === undefined) return;
    setText(this.#note, noteOf(graph, run.nodes[session.selectedNode ?? -1]));

    const contents = JSON.stringify(graph);
    if (contents === this.#rendered) return;
    this.#rendered = contents;
    const boxes = graph.vertices.map((vertex) => vertexElement(vertex, this.#stages, run.nodes.length));
    this.#scroll.replaceChildren(h("div", { class: "graph" }, edgesElement(graph), ...boxes));
    this.resize();
  }
}

function noteOf({ vertices, cycles, omitted }: Graph, node: string | undefined): string {
  if (vertices.length === 0) return "The graph is empty.";
  return [
    node === undefined
      ? "Each box has the furthest status, and the nodes that have reached it. Inspect a node to see its own."
      : `As ${node} sees it.`,
    ...(cycles.length > 0 ? ["A frame marks a cycle."] : []),
    ...(omitted > 0 ? [`${omitted} older not shown.`] : []),
  ].join(" ");
}

function vertexElement(vertex: PlacedVertex, stages: number, clusterSize: number): HTMLElement {
  const { id, label, status, stage, nodes, edges, column, row } = vertex;
  // `stage` is the position of the vertex's status among the protocol's stages, or -1 if it is not one of them.
  let progress = "is-advanced";
  if (stage < 0) progress = "";
  else if (stage === stages - 1) progress = "is-final";
  else if (stage === 0) progress = "is-new";

  const where = nodes.length === clusterSize ? "all nodes" : nodes.join(" ");
  return h(
    "div",
    {
      class: `graph-vertex ${progress}`,
      style: `left: ${left(column)}px; top: ${top(row)}px; width: ${WIDTH}px; height: ${HEIGHT}px`,
      title: [...new Set([id, label]), `${status} on ${where}`, ...edges.map((target) => `→ ${target}`)].join("\n"),
    },
    h("b", {}, label),
    h("span", {}, status),
    h("span", {}, `on ${where}`),
    vertex.detail && h("i", {}, vertex.detail),
  );
}

function edgesElement({ vertices, cycles }: Graph): SVGElement {
  const byId = new Map(vertices.map((vertex) => [vertex.id, vertex]));
  const width = left(Math.max(0, ...vertices.map(({ column }) => column + 1)));
  const height = top(Math.max(0, ...vertices.map(({ row }) => row + 1)));
  const frames = cycles.map(({ column, row, rows }) =>
    s("rect", {
      x: left(column) - FRAME,
      y: top(row) - FRAME,
      width: WIDTH + 2 * FRAME,
      height: rows * (HEIGHT + GAP) - GAP + 2 * FRAME,
      rx: 9,
    }),
  );
  const arrows = vertices.flatMap((from) => from.edges.map((id) => s("path", { d: arrowPath(from, byId.get(id)!) })));
  return s("svg", { width, height, "aria-hidden": "true" }, ...frames, ...arrows);
}

/** An edge between distant vertices runs in the gaps, so that it does not seem to end at those in between. */
function arrowPath(from: PlacedVertex, to: PlacedVertex): string {
  const x1 = left(from.column);
  const y1 = top(from.row) + HEIGHT / 2;
  const x2 = left(to.column) + WIDTH;
  const y2 = top(to.row) + HEIGHT / 2;
  // An arrowhead that points left.
  const head = "m5 -3l-5 3l5 3";

  // The target is in the next column to the left: one curve.
  if (from.column === to.column + 1) return `M${x1} ${y1}C${x1 - GAP / 2} ${y1} ${x2 + GAP} ${y2} ${x2} ${y2}${head}`;
  // It is further left: follow the gap below the target's row.
  if (from.column > to.column) {
    const lane = top(to.row + 1) - GAP / 2;
    const offset = HEIGHT / 4;
    return `M${x1} ${y1 + offset}h${-GAP / 4}V${lane}H${x2 + GAP / 2}V${y2 + offset}H${x2}${head}`;
  }
  // Both are in one column, as in a cycle.
  const rowsDown = to.row - from.row;
  if (Math.abs(rowsDown) > 1) return `M${x2} ${y1 - HEIGHT / 4}h${GAP / 2}V${y2 - HEIGHT / 3}H${x2}${head}`;
  // They are vertical neighbours. The two directions are offset sideways, so that they do not overlap.
  const start = `M${x1 + WIDTH / 5 + 8 * rowsDown} ${y1 + (rowsDown * HEIGHT) / 2}`;
  return `${start}v${rowsDown * GAP}m-3 ${-5 * rowsDown}l3 ${5 * rowsDown}l3 ${-5 * rowsDown}`;
}
