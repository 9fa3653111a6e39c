import { expect, test } from "vitest";
import { graphOf, type Graph } from "../../../viz/drawing/graph.ts";

const drawn = { field: "graph", edges: "to", status: "status", stages: ["new", "done"], order: "height" };
const places = ({ vertices }: Graph) => Object.fromEntries(vertices.map(({ id, column, row }) => [id, [column, row]]));

test("the branches of a fork that different nodes hold keep their own rows, the longest first", () => {
  const graph = graphOf(drawn, [
    ["n1", { root: { status: "new" }, a1: { to: "root" }, a2: { to: "a1" } }],
    ["n2", { root: { status: "done" }, b1: { to: "root" }, b2: { to: "b1" }, b3: { to: "b2" } }],
  ]);
  expect(places(graph)).toEqual({ root: [0, 0], b1: [1, 0], b2: [2, 0], b3: [3, 0], a1: [1, 1], a2: [2, 1] });
  expect(graph.vertices[0]).toMatchObject({ status: "done", stage: 1, nodes: ["n2"] });
});

test("a cycle takes one column, between its dependencies and its dependants", () => {
  const graph = graphOf(drawn, [
    ["n1", { z: { to: ["c"] }, a: { to: ["b"] }, b: { to: ["c", "x"] }, c: { to: ["a"] }, x: {} }],
  ]);
  expect(places(graph)).toEqual({ x: [0, 0], a: [1, 0], b: [1, 1], c: [1, 2], z: [2, 0] });
  expect(graph.cycles).toEqual([{ column: 1, row: 0, rows: 3 }]);
});

test("a lagging node's newest vertex stays in view beside the newest 40 of a long chain", () => {
  const chain = Object.fromEntries(Array.from({ length: 100 }, (_, height) => [height, { height, to: height - 1 }]));
  const graph = graphOf(drawn, [
    ["n1", chain],
    ["n2", { fork: { height: 3, to: 2 } }],
  ]);
  expect(graph.omitted).toBe(60);
  expect(places(graph)).toMatchObject({ fork: [0, 0], 60: [0, 1], 99: [39, 1] });
});

test("values of the wrong shape, loops and edges to unknown vertices are ignored", () => {
  const graph = graphOf(drawn, [
    ["n1", 7],
    ["n2", { a: null, b: { to: ["b", "constructor", {}, "a", "a"] } }],
  ]);
  expect(graph.vertices.map(({ edges }) => edges)).toEqual([[], ["a"]]);
});
