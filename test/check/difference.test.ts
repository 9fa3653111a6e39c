import { expect, test } from "vitest";
import { differenceOf, differenceText } from "../../sim/check/difference.ts";
import { run } from "../../sim/index.ts";

const textOf = (...states: readonly unknown[]): string =>
  differenceText(differenceOf(new Map(states.map((state, at) => [`n${at + 1}`, state])), [])!);

test("a difference has its path and each side's value", () => {
  const doc = (colour: string) => ({ title: "notes", style: new Map([["colour", colour]]) });
  expect(textOf(doc("red"), doc("blue"), doc("red"))).toBe('style.colour is "red" on n1 and n3, and "blue" on n2');
  expect(textOf({ constructor: 1 }, {})).toBe("constructor is 1 on n1, and missing on n2");
  expect(textOf(1, 2, 3, 4, 5)).toBe("the state is 1 on n1, 2 on n2, 3 on n3, and has 2 other values");
});

test("long values are shown where they differ", () => {
  const log = Array.from({ length: 100 }, (_, at) => at);
  expect(textOf({ log }, { log: log.with(40, -1) })).toBe("log[40] is 40 on n1, and -1 on n2");
  const around = (middle: string): string => "a".repeat(200) + middle + "a".repeat(200);
  expect(textOf(around("X"), around("Y"))).toMatch(/^the state is "…a+Xa+…" on n1, and "…a+Ya+…" on n2$/);
});

test.each([
  ["crdt-or-set", "add", "add", "jam"],
  ["crdt-or-set", "add", "remove", "tea"],
  ["lww-register", "write", "write", "jam"],
  ["quorum-store", "write", "write", "jam"],
])("a run of %s names the update that an isolated node lacks (%s, then %s)", (protocol, first, second, value) => {
  const script = [
    { at: "100ms", client: "c1", [first]: "cart", value: "tea", to: "n1" },
    { at: "1200ms", client: "c1", [second]: "cart", value, to: "n1" },
  ];
  const faults = [{ at: "1s", isolate: "n3" }];
  const scenario = { version: 1, protocol, nodes: 3, duration: "3s", workload: { clients: 1, script }, faults };
  const { expectations } = run({ ...scenario, expect: { converged: { within: "1s" } } });
  const detail = expect.stringContaining(`n3 lacks c1's ${second} of "${value}"`);
  expect(expectations.find(({ name }) => name === "converged")).toMatchObject({ key: "cart", detail });
});
