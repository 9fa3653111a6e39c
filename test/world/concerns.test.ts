import { expect, test } from "vitest";
import { ms } from "../../sim/kernel/time.ts";
import { protocols, run as runScenario } from "../../sim/library.ts";
import type { Invariant } from "../../sim/protocol.ts";
import { build, puppet, run, type Act } from "./build.ts";
import { slow, slowCases } from "../cases.ts";

const acts: Act[] = [
  (state) => (state.x = 1),
  (state) => (state.y.a = 1),
  (state) => (state.x = 2),
  (state) => delete state.x,
];

/** What an invariant that names these fields is shown, as `x y.a`, behind so many others. */
function shownTo(fields: readonly string[], others = 0): string[] {
  const shown: string[] = [];
  const idle: Invariant = { name: "idle", summary: "", fields: ["x"], begin: () => null, onChange: () => undefined };
  const own: Invariant = {
    ...idle,
    fields,
    onChange: (_, node, view) => void shown.push(`${view.shown(node).x} ${view.shown(node).y.a}`),
  };
  const invariants = [...Array.from({ length: others }, () => idle), own];
  run(puppet({ n1: acts.map((act, at) => [ms(at + 1), act]) }, { boot: () => ({ x: 0, y: { a: 0 } }), invariants }), {
    nodes: 1,
  });
  return shown;
}

test("an invariant that names fields is asked at boot, when one of them changes, and when a field goes", () => {
  expect(shownTo(["x"])).toEqual(["0 0", "1 0", "2 1", "undefined 1"]);
  expect(shownTo(["y"])).toEqual(["0 0", "1 1", "undefined 1"]);
});

test.each([[["x", "z"]], [[]], [null as never]])(
  "with a misspelt field or none (%j) it is asked at every change",
  (fields) => {
    expect(shownTo(fields)).toEqual(["0 0", "1 0", "1 1", "2 1", "undefined 1"]);
  },
);

test("an invariant with onceShown is skipped between boot and the first change that shows its field", () => {
  const seen: number[] = [];
  const invariant: Invariant = {
    name: "optional",
    summary: "",
    onceShown: "extra",
    begin: () => null,
    onChange: (_, node, view) => void seen.push(view.shown(node).x),
  };
  const script: Act[] = [
    (state) => (state.x = 1),
    (state) => Object.assign(state, { x: 2, extra: true }),
    (state) => delete state.extra,
    (state) => (state.x = 3),
  ];
  const timed = { n1: script.map((act, at): [number, Act] => [ms(at + 1), act]) };
  run(puppet(timed, { boot: () => ({ x: 0 }), invariants: [invariant] }), { nodes: 1 });
  expect(seen).toEqual([0, 2, 2, 3]);
});

test.each([31, 32, 70])("behind %i others it misses nothing", (others) => {
  expect(shownTo(["y"], others)).toContain("1 1");
});

test("a copy of the world skips what its original skips, also when a named field has gone", () => {
  const late: Invariant = {
    name: "late",
    summary: "",
    fields: ["x"],
    begin: () => null,
    onChange: (_, node, view) => (view.shown(node).y === 2 ? { message: "asked", nodes: [node] } : undefined),
  };
  const script: Act[] = [(state) => (state.x = 1), (state) => delete state.x, (state) => (state.y = 2)];
  const { world } = build(
    puppet({ n1: script.map((act, at) => [ms(at + 1), act]) }, { boot: () => ({ x: 0, y: 0 }), invariants: [late] }),
    { nodes: 1 },
  );
  world.runUntil(ms(2));
  for (const one of [world.copy(), world]) {
    one.runUntil(ms(5));
    expect([one.node(0).show()["y"], one.watch.violations]).toEqual([2, []]);
  }
});

test.each([["quorum-off-by-one", 3], ...slowCases(["no-up-to-date-check", 1])])(
  "Raft's invariants report the same of %s as without their fields",
  slow,
  (mutant, seed) => {
    const raft = protocols["raft"]!;
    const unfiltered = { ...raft, invariants: (raft.invariants ?? []).map((one) => ({ ...one, fields: [] })) };
    const [some, all] = [raft, unfiltered].map(
      (one) => runScenario("raft/random-faults", { mutant, seed, protocols: { raft: one } }).violations,
    );
    expect(all?.length).toBeGreaterThan(0);
    expect(some).toEqual(all);
  },
);
