import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { serialize } from "node:v8";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { defineInvariant, explore, Log, protocols, run, SortedMap, type Invariant } from "../../sim/index.ts";
import { readsOutside, storesOutside } from "../../sim/runtime/invariants/outer-names.ts";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => undefined));
afterEach(() => void vi.restoreAllMocks());

function resultOf(protocol: any, invariant: Invariant, rate = "20/s"): unknown[] {
  const scenario = { version: 1, protocol, duration: "1s", workload: { rate }, expect: { invariants: true } };
  const { verdict, warnings = [] } = run(scenario as any, { invariants: [invariant] });
  return [verdict, ...warnings];
}

const IDLE = Object.freeze({ phase: "idle" });
const isIdle = (entry: unknown): boolean => entry === IDLE;
const steps = Log.of([IDLE]);
const custom = { ...protocols["abd"], name: "custom", invariants: [], inspect: () => ({ steps, registers: {} }) };
const mine = (holds: (node: any, context: any) => boolean): Invariant => defineInvariant("mine", holds);

test.each<[(node: any) => boolean, string]>([
  [(node) => node.steps.at(0) === IDLE, "pass"],
  [(node) => isIdle(node.steps.at(0)), "pass"],
  [(node) => node.steps.at(0) !== IDLE, "fail"],
  [(node) => node.steps === steps, "pass"],
  [(node) => steps !== node.steps, "fail"],
  [(node) => isDeepStrictEqual(node.steps, Log.of([IDLE])), "pass"],
  [(node) => node.steps[0] === IDLE && isDeepStrictEqual(node.steps[0], IDLE), "pass"],
])("a protocol's constant keeps its identity: %s", (holds, verdict) => {
  expect(resultOf(custom, mine(holds))).toEqual([verdict]);
});

const EMPTY = Log.of();
const totals = SortedMap.of([["a", 1]]).set("b", 2);
const nested = Object.freeze({ steps, totals });
const shown = {
  steps,
  totals,
  nested,
  outer: Log.of([nested]),
  other: SortedMap.of([["x", 1]]).set("y", 2),
  empty: EMPTY,
  registers: {},
};
const holding = { ...custom, inspect: () => shown };
const same = (one: unknown, other: unknown): boolean => one === other;
const alike = isDeepStrictEqual;

test.each<[(node: any) => boolean, boolean]>([
  [(node) => same(node.steps, steps) && same(node.totals, totals), true],
  [({ steps: alias }) => new Set([steps]).has(alias), true],
  [(node) => same(node.outer.at(0), nested), true],
  [(node) => same(node.nested.steps, steps) && node.nested.totals.b === 2, true],
  [(node) => node.totals.size > 0 && same(node.empty, EMPTY) && node.totals.a === undefined, false],
  [(node) => same(node.steps, Log.of([IDLE])), false],
  [(node) => alike(node.nested, { steps: Log.of([IDLE]), totals: SortedMap.of([...totals]) }), true],
  [(node) => alike(totals, node.totals) && alike(node.empty, Log.of()), true],
  [(node) => alike(node.totals, totals.set("b", 3)), false],
  [(node) => alike(node.steps, Log.of([{ phase: "busy" }])), false],
  [(node) => alike(node.totals, node.other), false],
  [(node) => same(Array.isArray(node.steps), true), true],
  [(node) => same(Object.keys(node.totals).length, 2), true],
])("a comparison in a helper, and its negation: %s is %s", (holds, expected) => {
  expect(
    resultOf(
      holding,
      mine((node) => holds(node) === expected),
    ),
  ).toEqual(["pass"]);
  expect(
    resultOf(
      holding,
      mine((node) => holds(node) !== expected),
    ),
  ).toEqual(["fail"]);
});

test("assertion libraries compare a state's collection with the user's", () => {
  const matches = mine((node) => {
    expect(node.steps).toBe(steps);
    assert.equal(node.empty, EMPTY);
    assert.deepEqual(node.outer, Log.of([nested]));
    expect(node.totals).toStrictEqual(SortedMap.of([...totals]));
    return true;
  });
  expect(resultOf(holding, matches)).toEqual(["pass"]);
  const chai = mine((node) => Boolean(expect(node.steps).to.deep.equal(Log.of([IDLE]))));
  expect(resultOf(holding, chai)).toEqual(["pass"]);
  const indexes = mine((node) => {
    expect(node.steps).not.toEqual([]);
    return node.steps[0] === undefined;
  });
  expect(resultOf(holding, indexes)).toEqual(["fail"]);
});

test("a repeated evaluation changes the memory once, in a run and in the explorer", () => {
  const counting: Invariant = {
    name: "mine",
    summary: "",
    begin: () => ({ started: 0, finished: 0, last: EMPTY }),
    onChange(memory, node, view) {
      memory.started += 1;
      const { log } = view.shown(node);
      const isRight = [log, memory.last].every((one) => same(one, EMPTY) === (one.length === 0));
      if (!isRight || memory.started !== memory.finished + 1) return { message: "wrong", nodes: [node] };
      Object.assign(memory, { finished: memory.started, last: log });
      return undefined;
    },
  };
  expect(resultOf("raft", counting)).toEqual(["pass"]);
  const tiny = {
    version: 1,
    protocol: "raft",
    nodes: 1,
    expect: { invariants: true },
    explore: { operations: 1, timeouts: 1 },
  };
  expect(explore(tiny, { invariants: [counting] }).verdict).toBe("pass");
});

test("an outer variable neither hides a violation nor causes one", () => {
  let last: unknown;
  const isUnchanged = (value: unknown): boolean => same(last ?? value, (last = value));
  expect(
    resultOf(
      holding,
      mine((node) => isUnchanged(node.steps)),
    ),
  ).toEqual(["pass"]);
  last = undefined;
  expect(
    resultOf(
      "raft",
      mine(({ log }) => isUnchanged(log.length)),
    ),
  ).toEqual(["fail"]);
});

test("a misspelled field is unknown next to a constant, and in a helper", () => {
  const direct = mine((node) => node.steps.every((step: any) => step === IDLE && !step.phaze));
  expect(resultOf(custom, direct)).toEqual(["unknown"]);
  const isOld = (entry: any): boolean => entry.trem < 5;
  const indirect = mine((node) => !node.log.some(isOld));
  expect(resultOf("raft", indirect)).toEqual(["unknown"]);
});

test("an entry in an outer variable keeps its identity through a long run", () => {
  const first: unknown[] = [];
  const stable = mine((node) => [...node.log].every((entry, at) => (first[at] ??= entry) === entry));
  expect(resultOf("raft", stable, "200/s")).toEqual(["pass"]);
});

test("a log built from a node's entries is a prefix of that node's log", () => {
  const onChange: Invariant["onChange"] = (_, node, view) => {
    const { log } = view.shown(node);
    return Log.of(log.slice()).commonPrefix(log) === log.length ? undefined : { message: "differs", nodes: [node] };
  };
  expect(resultOf("raft", { name: "mine", summary: "", begin: () => ({}), onChange })).toEqual(["pass"]);
});

test("Node.js can serialize and compare records", () => {
  const serializes = mine((node) => serialize(node.registers).length > 0);
  const compares = mine(({ registers }) => isDeepStrictEqual(registers, structuredClone(registers)));
  expect([resultOf("abd", serializes), resultOf("abd", compares)]).toEqual([["pass"], ["pass"]]);
});

test.each<[string, string[]]>([
  ['(node, { all: states }) => states.every((one) => one.role !== "no leader" || node.term < 1e3)', []],
  ["function (memory, node) { for (const [k, { v }] of memory) return { message: `at ${k}`, nodes: [node, v] }; }", []],
  ["(node) => node.a === A", ["reads"]],
  ["(node) => [...B].includes(`${node.b}`)", ["reads"]],
  ["({ lock = NONE }) => lock", ["reads"]],
  ["function () { return this.lock; }", ["reads"]],
  ["Math.max.bind(null)", ["reads"]],
  ["(node) => void seen++", ["reads", "stores"]],
  ["({ log }) => (first[0] ??= log)", ["reads", "stores"]],
  ["({ log }) => log.every((entry) => keep(entry))", ["reads"]],
  ["({ log }) => { const alias = kept; alias.push(log); }", ["reads", "stores"]],
])("what %s does outside", (source, expected) => {
  const code = new Function(`return ${source}`)();
  const tests = { reads: readsOutside, stores: storesOutside };
  expect(Object.entries(tests).flatMap(([name, holds]) => (holds(code) ? name : []))).toEqual(expected);
});
