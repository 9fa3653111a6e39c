// @module-tag core
/** What is read from what nodes show, for the cluster's picture. */
import fc from "fast-check";
import { expect, test } from "vitest";
import type { Drawn } from "../../../sim/protocol.ts";
import { ShownLog } from "../../../sim/trace/log.ts";
import { isBehind } from "../../../viz/drawing/copies.ts";
import type { Drawing } from "../../../viz/drawing/data.ts";
import { drawingOf, drawnIn, type DrawnInTrace } from "../../../viz/drawing/drawing.ts";

const names = ["n1", "n2", "n3"];
const read = (
  drawn: DrawnInTrace,
  shown: readonly object[],
  key?: string,
  hasRoles = false,
  changed: readonly string[] = [],
): Drawing =>
  drawingOf(
    drawn,
    names,
    shown.map((fields) => new Map(Object.entries(fields))),
    key,
    hasRoles,
    { aheadNs: () => 1_000, hasChanged: (node, field) => changed.includes(`${names[node]} ${field}`) },
  );

test("of a key's copies the newest are told from older ones, by stamps or by what each writer has counted", () => {
  const items = (value: string, stamp: unknown): object => ({
    items: { k1: { value, stamp }, k2: { value: "same", stamp: 1 } },
  });
  const drawn: Drawn = { replicas: { field: "items", value: "value", version: "stamp" } };
  const states = (...stamps: unknown[]): string[] =>
    read(
      drawn,
      stamps.map((stamp) => items("x", stamp)),
      "k1",
    ).nodes.map(({ copy }) => copy!.state);
  expect(states(3, 2, 3)).toEqual(["newest", "older", "newest"]);
  expect(states([3, 1], [3, 2], [2, 9])).toEqual(["older", "newest", "older"]);
  // Neither of two writers knows of the other.
  expect(states({ a: 1 }, { a: 1, b: 1 }, { a: 2 })).toEqual(["older", "newest", "newest"]);
  expect(isBehind({ a: 1 }, { a: 1 })).toBe(false);
});

test("the key that is drawn is one of which nodes have different copies; a holder that lacks it holds none", () => {
  const drawing = read({ replicas: { field: ["rows", "view"] } }, [
    { rows: { k1: 1, k10: 5, k9: 5 } },
    { rows: {}, view: { k1: 1, k10: 6 } },
    { rows: { k1: 1, k10: 5 } },
  ]);
  expect(drawing).toMatchObject({ key: "k10", keys: ["k1", "k9", "k10"] });
  expect(drawing.nodes.map(({ copy }) => [copy!.state, ...copy!.values])).toEqual([
    ["same", "5"],
    ["other", "6"],
    ["same", "5"],
  ]);
  expect(
    read({ replicas: { field: "rows" } }, [{ rows: { k1: 1 } }, { rows: {} }, {}]).nodes.map(({ copy }) => copy!.state),
  ).toEqual(["same", "none", "none"]);
});

test("siblings are told one by one", () => {
  const { nodes } = read({ replicas: { field: "items", value: "value", version: "context", siblings: true } }, [
    { items: { k1: { value: [4, "red"], context: { n1: 2 } } } },
  ]);
  expect(nodes[0]!.copy).toEqual({ values: ["4", "red"], state: "newest" });
});

test("a log has its end, what of it is safe, and its readers; so has each partition", () => {
  const drawn: Drawn = { log: { field: "log", safe: "high", readers: "offsets" } };
  const whole = read(drawn, [{ log: ShownLog.of([1, 2, 3]), high: 2, offsets: 1 }]);
  expect(whole.nodes[0]!.logs).toEqual([
    { field: "log", name: "", end: 3, safe: 2, readers: [{ name: "offsets", at: 1 }] },
  ]);
  const parted = read(drawn, [
    { log: { p0: 12, p1: [1, 2] }, high: { p0: 9, p1: 2 }, offsets: { p0: { billing: 7 } } },
  ]);
  expect(parted.nodes[0]!.logs).toEqual([
    { field: "log", name: "p0", end: 12, safe: 9, readers: [{ name: "billing", at: 7 }] },
    { field: "log", name: "p1", end: 2, safe: 2, readers: [] },
  ]);
});

test("a queue has leases, the first to end first, in virtual time, and dead letters; a node without any has no queue", () => {
  const drawn: Drawn = {
    queue: { field: "jobs", leases: "leases", holder: "by", until: "until", ended: "ended", dead: "dead" },
  };
  const leases = {
    a: { by: 7, until: 9_000, ended: 0 },
    b: { by: "c2", until: 5_000, ended: 0 },
    c: { by: 8, until: 2_000, ended: 1_500 },
  };
  const [queue, store, other] = read(drawn, [
    { jobs: { a: 1, b: 1, c: 1 }, leases, dead: {} },
    { jobs: {}, leases: {}, dead: { d: 1 } },
    { jobs: {}, leases: {}, dead: {} },
  ]).nodes;
  expect(queue!.queue).toEqual({
    depth: 3,
    leased: 2,
    dead: 0,
    leases: [
      { name: "b", holder: "c2", untilNs: 4_000 },
      { name: "a", holder: 7, untilNs: 8_000 },
    ],
  });
  expect(store!.queue).toEqual({ depth: 0, leased: 0, dead: 1, leases: [] });
  expect(other!.queue).toBeUndefined();
});

test("who runs a part is what it is there, and a chain is what most nodes take it for", () => {
  const drawn: DrawnInTrace = {
    row: "chain",
    log: { field: "history" },
    parts: { config: { log: { field: "log", safe: "commitIndex" } } },
  };
  const server = { chain: ["n3", "n2"], history: ShownLog.of([1]) };
  const { nodes, row } = read(
    drawn,
    [
      {
        ...server,
        history: ShownLog.of([]),
        "config/role": "leader",
        "config/term": 4,
        "config/log": ShownLog.of([1, 2]),
        "config/commitIndex": 1,
      },
      server,
      { ...server, chain: ["n3"] },
    ],
    undefined,
    true,
  );
  expect(row).toEqual([2, 1]);
  expect(nodes.map(({ logs }) => [logs[0]!.field, logs[0]!.end, logs[0]!.safe])).toEqual([
    ["config/log", 2, 1],
    ["history", 1, undefined],
    ["history", 1, undefined],
  ]);
});

test("fields stand below the nodes where they change", () => {
  const shown = [
    { inForce: 7, done: 0 },
    { inForce: 1, done: 6 },
  ];
  const texts = (changed: readonly string[]): unknown =>
    read({ fields: ["inForce", "done"] }, shown, undefined, false, changed).nodes.map(({ fields }) => fields);
  expect(texts(["n1 inForce", "n2 done"])).toEqual([["in force 7"], ["done 6"]]);
  expect(texts([])).toEqual([
    ["in force 7", "done 0"],
    ["in force 1", "done 6"],
  ]);
});

test("neighbours are linked once, unless one of them leaves the other out", () => {
  const shown = [
    { active: ["n2", "n3"], lazy: {} },
    { active: ["n1", "n3"], lazy: { n3: true } },
    { active: ["n1", "n2"], lazy: {} },
  ];
  expect(read({ links: { field: "active", without: "lazy" } }, shown).links).toEqual([
    [0, 1],
    [0, 2],
  ]);
  expect(read({ fields: ["active"] }, shown).links).toBeUndefined();
});

test("a trace may say anything of how it is drawn, and show anything: what makes no sense is left out", () => {
  const names = fc.constantFrom(
    "replicas",
    "log",
    "queue",
    "links",
    "roles",
    "fields",
    "row",
    "parts",
    "field",
    "value",
    "version",
    "safe",
    "leases",
    "a",
    "b",
  );
  const { tree } = fc.letrec((tie) => ({
    tree: fc.oneof(
      { maxDepth: 4 },
      fc.constantFrom(null, 1, true, "a", "b", "n1"),
      fc.array(tie("tree"), { maxLength: 3 }),
      fc.dictionary(names, tie("tree"), { maxKeys: 4 }),
    ),
  }));
  fc.assert(
    fc.property(
      fc.dictionary(names, tree, { maxKeys: 6 }),
      fc.array(fc.dictionary(names, tree, { maxKeys: 4 }), { minLength: 3, maxLength: 3 }),
      (said, shown) => {
        expect(read(drawnIn({ drawn: said })!, shown).nodes).toHaveLength(3);
      },
    ),
    { seed: 16, numRuns: 400 },
  );
});
