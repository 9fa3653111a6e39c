/**
 * Reads a graph, such as a block tree or a dependency graph, from the nodes' state, and places it on a grid:
 *
 * 1. `merge` combines the nodes' copies of each recent vertex.
 * 2. `componentsOf` groups the vertices into strongly connected components.
 * 3. `forestOf` puts each component one column after its furthest-right target, which becomes its parent.
 * 4. `place` gives each branch of that forest a row.
 */
import type { DrawnGraph } from "../../sim/protocol/drawn.ts";
import { isRecord, numberIn } from "./fields.ts";

export const GRAPH_TAB = "(graph)";

/** The limit on the newest vertices of each node. It is per node so that the short branch of a fork stays in view. */
const MAX_PER_NODE = 40;
const MAX_VERTICES = 120;

export interface Vertex {
  readonly id: string;
  readonly label: string;
  /**
   * The most advanced status that any node has for it. `stage` is that status's index in the protocol's `stages`,
   * or -1, and `nodes` are those that have it.
   */
  readonly status: string;
  readonly stage: number;
  readonly nodes: readonly string[];
  readonly edges: readonly string[];
  readonly detail?: string | undefined;
}

export interface PlacedVertex extends Vertex {
  readonly column: number;
  readonly row: number;
}

export interface Graph {
  /** Edges lead to earlier columns, except within a cycle. */
  readonly vertices: readonly PlacedVertex[];
  /** The strongly connected components of several vertices. Each takes adjacent rows of one column. */
  readonly cycles: readonly { readonly column: number; readonly row: number; readonly rows: number }[];
  readonly omitted: number;
}

type Records = readonly (readonly [node: string, vertices: { readonly [id: string]: unknown }])[];

const fieldOf = (vertex: unknown, name: string | undefined): unknown =>
  name !== undefined && isRecord(vertex) ? vertex[name] : undefined;

const textOf = (value: unknown): string | undefined =>
  ["string", "number", "boolean"].includes(typeof value) ? String(value) : undefined;

/**
 * Merges the nodes' copies of the graph. `drawn` is the protocol's declaration of which fields have a vertex's edges,
 * label and status. `shown` has each node's record of vertices by id.
 */
export function graphOf(drawn: DrawnGraph, shown: readonly (readonly [node: string, value: unknown])[]): Graph {
  const records: Records = shown.flatMap(([node, value]) => (isRecord(value) ? [[node, value] as const] : []));
  const ids = newestIds(records, drawn.order);
  const total = new Set(records.flatMap(([, vertices]) => Object.keys(vertices))).size;
  return { ...place([...ids].map((id) => merge(id, ids, records, drawn))), omitted: total - ids.size };
}

/** The ids of each node's newest vertices, oldest first. */
function newestIds(records: Records, order: string | undefined): Set<string> {
  const newest = records.flatMap(([, vertices]) =>
    Object.entries(vertices)
      .map(([id, vertex], position) => ({ id, rank: numberIn(fieldOf(vertex, order)) ?? position }))
      .toSorted((a, b) => a.rank - b.rank)
      .slice(-MAX_PER_NODE),
  );
  const ids = new Set(newest.toSorted((a, b) => a.rank - b.rank).map(({ id }) => id));
  return new Set([...ids].slice(-MAX_VERTICES));
}

/** Takes the copy of a vertex that has reached the latest stage. Edges to vertices outside `ids` are dropped. */
function merge(id: string, ids: ReadonlySet<string>, records: Records, drawn: DrawnGraph): Vertex {
  const copies = records
    .filter(([, vertices]) => Object.hasOwn(vertices, id))
    .map(([node, vertices]) => {
      const status = textOf(fieldOf(vertices[id], drawn.status)) ?? "";
      return { node, vertex: vertices[id], status, stage: [drawn.stages].flat().indexOf(status) };
    });

  const { vertex, status, stage } = copies.reduce((best, copy) => (copy.stage > best.stage ? copy : best));
  const targets = [fieldOf(vertex, drawn.edges)].flat().flatMap((target) => textOf(target) ?? []);
  return {
    id,
    label: textOf(fieldOf(vertex, drawn.label)) ?? id,
    status,
    stage,
    nodes: copies.filter((copy) => copy.status === status).map(({ node }) => node),
    edges: [...new Set(targets)].filter((target) => target !== id && ids.has(target)),
  };
}

/**
 * The strongly connected components, each after those that it has edges to. If A has an edge to B, A reaches more
 * vertices than B does, so sorting by that number gives this order.
 */
function componentsOf(vertices: readonly Vertex[]): Vertex[][] {
  const edges = new Map(vertices.map((vertex) => [vertex.id, vertex.edges]));
  const closures = vertices.map((vertex) => {
    const reached = new Set([vertex.id]);
    // Iterating over a set also visits what is added meanwhile.
    for (const id of reached) for (const target of edges.get(id)!) reached.add(target);
    return { vertex, reached };
  });

  return closures
    .toSorted((a, b) => a.reached.size - b.reached.size)
    .flatMap(({ vertex, reached }) => {
      const members = closures.filter((other) => reached.has(other.vertex.id) && other.reached.has(vertex.id));
      // Only a component's first member emits it.
      return members[0]!.vertex === vertex ? [members.map((member) => member.vertex)] : [];
    });
}

/** A component, and those that have it as their nearest target. */
interface Subtree {
  readonly members: readonly Vertex[];
  readonly column: number;
  readonly children: Subtree[];
}

/** Returns the roots: the components that have no edges to others. */
function forestOf(vertices: readonly Vertex[]): Subtree[] {
  const roots: Subtree[] = [];
  const byVertex = new Map<string, Subtree>();
  for (const members of componentsOf(vertices)) {
    const targets = members.flatMap(({ edges }) => edges.flatMap((id) => byVertex.get(id) ?? []));
    const [nearest] = targets.toSorted((a, b) => b.column - a.column);
    const subtree = { members, column: (nearest?.column ?? -1) + 1, children: [] };
    (nearest?.children ?? roots).push(subtree);
    for (const { id } of members) byVertex.set(id, subtree);
  }
  return roots;
}

const longestBranch = (tree: Subtree): Subtree[] => [
  tree,
  ...(tree.children.map(longestBranch).toSorted((a, b) => b.length - a.length)[0] ?? []),
];

/** The longest branch is straight, and each other one takes a row below its neighbours. */
function place(vertices: readonly Vertex[]): Omit<Graph, "omitted"> {
  const placed: PlacedVertex[] = [];
  const cycles: Graph["cycles"][number][] = [];
  const firstFreeRow: number[] = [];

  const placeBranch = (tree: Subtree): void => {
    const branch = longestBranch(tree);
    const row = Math.max(0, ...firstFreeRow.slice(tree.column, tree.column + branch.length + 1));
    for (const { members, column } of branch) {
      placed.push(...members.map((member, at) => ({ ...member, column, row: row + at })));
      firstFreeRow[column] = row + members.length;
      if (members.length > 1) cycles.push({ column, row, rows: members.length });
    }
    for (const { children } of branch.toReversed()) {
      for (const child of children) if (!branch.includes(child)) placeBranch(child);
    }
  };

  for (const root of forestOf(vertices)) placeBranch(root);
  return { vertices: placed, cycles };
}
