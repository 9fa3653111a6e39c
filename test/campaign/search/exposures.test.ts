/** What aimed walks see without knowing the protocol: exposed state, declared bounds and bundled parts. */
import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { raftWith } from "../../../protocols/raft/index.ts";
import { bundledNamesOf, smallestPartRoles } from "../../../sim/campaign/aim/bundled-parts.ts";
import type { AnyProtocol } from "../../../sim/protocol.ts";
import { persistMutants } from "../../bench/reach/persist-mutants.ts";
import { root } from "../../cli/cli.ts";

const counter: AnyProtocol = raftWith({ name: "counter", boot: () => ({ count: 0 }), apply: { add: () => {} } });

const systemWith = (config: AnyProtocol): AnyProtocol => ({
  name: "system",
  boot: () => ({}),
  onMessage: {},
  onRequest: {},
  parts: { config },
  roles: { controller: { parts: ["config"] }, replica: { serves: true } },
  swarm: { roles: { controller: [5, 3], replica: [2, 4] } },
});

test("Raft's own names are bundled, and the requests to the user's state machine are not", () => {
  const names = bundledNamesOf(systemWith(counter));
  const asked = ["config/AppendEntries", "config/election", "config/currentTerm", "config/add"];
  expect(asked.map((name) => names.has(name))).toEqual([true, true, true, false]);
  expect(smallestPartRoles(systemWith(counter))).toEqual({ "roles.controller": 3 });
});

test("a part with a replaced rule is the user's code", () => {
  const changed = systemWith({ ...counter, rules: { ...counter.rules, mayCommit: () => true } });
  expect([bundledNamesOf(changed).size, smallestPartRoles(changed)]).toEqual([0, {}]);
});

test("no part of a bundled system is left out", () => {
  const systems = Object.values(protocols as Record<string, AnyProtocol>).filter(({ parts }) => parts !== undefined);
  expect(systems.length).toBeGreaterThan(0);
  expect(systems.flatMap((system) => [...bundledNamesOf(system)])).toEqual([]);
});

test("each of the benchmark's ten calls of persist still exists, and has two mutants", () => {
  expect(new Set(persistMutants(root).map(({ text }) => text)).size).toBe(20);
});
