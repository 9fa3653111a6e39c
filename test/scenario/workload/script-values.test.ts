import { expect, test } from "vitest";
import { run } from "../../../sim/index.ts";
import { bundledScenarios } from "../../../sim/scenario/bundled.ts";

/** One client on one node, a step every 100 ms. */
function scripted(protocol: string, ...steps: readonly object[]) {
  const script = steps.map((step, at) => ({ at: `${at + 1}00ms`, client: "c1", to: "n1", ...step }));
  return run({ protocol, nodes: 2, duration: "1s", workload: { clients: 1, script }, expect: { invariants: true } });
}

const returnsOf = ({ expectations }: ReturnType<typeof run>) => expectations.find(({ name }) => name === "returns");

test("a step's value is any data, and null can be expected", () => {
  const value = { tags: ["a", 1, true] };
  const result = scripted(
    "lww-register",
    { read: "k", returns: null },
    { write: "k", value },
    { read: "k", returns: value },
  );
  expect(returnsOf(result)).toMatchObject({ verdict: "pass", examined: { count: 2 } });
});

test("a set's result may be in any order, and a wrong one fails the run", () => {
  const adds = ["a", "b"].map((value) => ({ add: "k", value }));
  expect(scripted("crdt-or-set", ...adds, { read: "k", returns: ["b", "a"] }).verdict).toBe("pass");
  const wrong = scripted("crdt-or-set", ...adds, { read: "k", returns: ["a"] });
  expect(wrong.verdict).toBe("fail");
  expect(returnsOf(wrong)?.detail).toMatch(`returned ["a","b"], but the script expects ["a"].`);
});

test("an expected result that never arrives is unknown", () => {
  expect(returnsOf(scripted("crdt-or-set", { at: "999999us", read: "k", returns: [] }))?.verdict).toBe("unknown");
});

test.each(["crdt-rga", "crdt-fugue"])("%s edits at the requested positions", (protocol) => {
  const insert = (value: string, index: number) => ({ insert: "t", value, index });
  const edits = [
    insert("a", 0),
    insert("a", 1),
    insert("b", 1),
    { remove: "t", index: 0 },
    insert("c", 1),
    insert("d", 9),
  ];
  expect(scripted(protocol, ...edits, { read: "t", returns: [..."bcad"] }).verdict).toBe("pass");
  expect(scripted(protocol, ...edits, { read: "t", returns: [..."abcd"] }).verdict).toBe("fail");
});

test("a remove without a value takes what its client added, or is reported", () => {
  expect(scripted("crdt-or-set", { add: "k" }, { remove: "k" }, { read: "k", returns: [] }).verdict).toBe("pass");
  expect(String(scripted("crdt-or-set", { remove: "k" }).warnings)).toMatch(/remove of k .* did not run/);
});

test.each([
  ["crdt-pn-counter", { increment: "k", value: "two" }, "increment takes an integer"],
  ["crdt-or-set", { add: "k", index: 0 }, "takes no `index`"],
  ["crdt-or-set", { read: "k", value: [] }, "takes no `value`"],
  ["raft", { txn: ["r k"], value: 1 }, "a transaction takes no"],
])("%s refuses %j", (protocol, step, message) => {
  expect(() => scripted(protocol, step)).toThrow(message);
});

test("a value that contains itself is refused", () => {
  const script = "[{ at: 1s, client: c1, write: k, value: &a [*a] }]";
  expect(() => run(`version: 1\nprotocol: raft\nworkload: { script: ${script} }`)).toThrow("nested at most");
});

test.each([
  ["crdt/add-wins", "protocol: crdt-or-set", "protocol: crdt-lww-cart"],
  ["crdt/redis-set", "protocol: crdt-or-set", "protocol: crdt-lww-cart"],
  ["crdt/riak-merge", "by: state", "by: state, mutant: unites-shared-dots"],
])("%s passes, and returns something else from a broken type", (name, correct, broken) => {
  expect(run(bundledScenarios[name]!).verdict).toBe("pass");
  expect(returnsOf(run(bundledScenarios[name]!.replace(correct, broken)))?.verdict).toBe("fail");
});
