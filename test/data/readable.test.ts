// @module-tag core
import { inspect } from "node:util";
import { expect, test } from "vitest";
import { StateReader } from "../../sim/data/readable/reader.ts";
import { equal, Log, SortedMap } from "../../sim/protocol.ts";
import { withoutMachine } from "../../sim/platform/guard.ts";
import { withCloning } from "../../sim/runtime/invariants/cloning.ts";

const readable = (state: object): any => new StateReader("everything").state(state);
const entries = [1, 1, 2, 3].map((term) => ({ term, command: { key: `k${term}` } }));

test.each<(list: typeof entries) => unknown>([
  (list) => [list[0], list[3], list[4], list[-1], list[0.5], 3 in list, 4 in list],
  (list) => [[...list], [...list.entries()], [...list.keys()], Array.from(list), [list].flat()],
  (list) => [Object.keys(list), Object.values(list), Array.isArray(list), JSON.stringify(list)],
  (list) => [list.every((one, at, all) => all[at] === one), list.some(({ term }) => term > 3)],
  (list) => [list.findLast(({ term }) => term === 1), list.findIndex(({ term }) => term === 2)],
  (list) => [list.indexOf(list[2]!), list.includes(list[1]!, 2), list.slice(1, -1), list.toReversed()],
  (list) => [list.map(({ command }) => command.key), list.reduce((sum, { term }, at) => sum + term * at, 0)],
  (list) => withoutMachine(() => withCloning(() => structuredClone({ list, first: list[0] }))),
])("a log gives the results of an array: %s", (read) => {
  expect(read(readable({ log: Log.of(entries) }).log)).toEqual(read(entries));
});

test("a compacted log keeps its positions", () => {
  const { log } = readable({ log: Log.of(["a", "b", "c", "d"]).compact(2) });
  expect([log.length, log.base, log[1], log[2], log.last(), log.at(-1)]).toEqual([4, 2, undefined, "c", "d", "d"]);
  expect(log.map((entry: string, at: number) => entry + at)).toEqual(["c2", "d3"]);
  expect([log.indexOf("d"), log.findIndex(() => true), Object.keys(log)]).toEqual([3, 2, ["2", "3"]]);
  expect([Log.of().last(), Log.of([1]).compact(1).last()]).toEqual([undefined, undefined]);
});

test("a map reads as a record, and its own members come first", () => {
  const { names, slots } = readable({
    names: SortedMap.of(Object.entries({ k1: -1, size: 7, map: 8 })),
    slots: SortedMap.of([
      [0, "a"],
      [5, "b"],
    ]),
  });
  expect([names.k1, names.size, names.get("size"), names.map, "k1" in names, "k2" in names]).toEqual([
    -1,
    3,
    7,
    8,
    true,
    false,
  ]);
  expect([{ ...slots }, [...slots.keys()], slots.get("5"), slots[""], slots.k1]).toEqual([
    { 0: "a", 5: "b" },
    [0, 5],
    "b",
    undefined,
    undefined,
  ]);
  expect([names.every((value: number) => value >= 0), slots.map((value: string, key: number) => value + key)]).toEqual([
    false,
    ["a0", "b5"],
  ]);
  expect(() => names.get(undefined)).toThrow("neither");
  expect(inspect(slots)).toBe("{ '0': 'a', '5': 'b' }");
});

test("identity, comparisons and storing work across proxies", () => {
  const log = Log.of(entries);
  const map = SortedMap.of([["k", entries[0]]]);
  const state = readable(Object.freeze({ log, nested: Object.freeze({ log: log.truncate(2), map }) }));
  expect(state.log[0]).toBe(state.nested.map.k);
  expect([state.log.commonPrefix(state.nested.log), log.commonPrefix(state.nested.log)]).toEqual([2, 2]);
  expect([equal(log, state.log), equal(map, state.nested.map), equal(state.nested.map, map)]).toEqual([
    true,
    true,
    true,
  ]);
  expect(Log.of([state.log, state.nested.map]).last().k.term).toBe(1);
  expect(() => state.log.sort()).toThrow("copy it first");
  expect(() => (state.nested.map.k = 1)).toThrow("copy it first");
});
