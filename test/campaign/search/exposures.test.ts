/** What aimed walks see without knowing the protocol: exposed state, declared bounds and bundled parts. */
import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { raftWith } from "../../../protocols/raft/index.ts";
import { bundledNamesOf, partRoleSizes } from "../../../sim/campaign/aim/bundled-parts.ts";
import { faultConfigOf } from "../../../sim/campaign/aim/fault-config.ts";
import { Stream } from "../../../sim/kernel/stream.ts";
import type { AnyProtocol } from "../../../sim/protocol.ts";
import { loadFor } from "../../../sim/scenario/load.ts";
import { Dice } from "../../../sim/scenario/random/dice.ts";
import { persistMutants } from "../../bench/reach/persist-mutants.ts";
import { root } from "../../cli/cli.ts";

const counter: AnyProtocol = raftWith({ name: "counter", boot: () => ({ count: 0 }), apply: { add: () => {} } });

const dice = new Dice(new Stream("parts"));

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
});

test("a role of bundled parts has the least size that the system lists", () => {
  expect(partRoleSizes(systemWith(counter), dice)).toEqual({ controller: 3 });
});

test("without a list, it has its minimum in most walks, and enough nodes to fail over in the others", () => {
  const roles = { controller: { parts: ["config"], atLeast: 1, count: 3 }, replica: { serves: true } };
  const system = { ...systemWith(counter), roles, swarm: {} };
  const sizes = Array.from({ length: 60 }, () => partRoleSizes(system, dice)["controller"]);

  expect(new Set(sizes)).toEqual(new Set([1, 3]));
  expect(sizes.filter((size) => size === 1).length).toBeGreaterThan(30);
});

test("a part with a replaced rule is the user's code", () => {
  const changed = systemWith({ ...counter, rules: { ...counter.rules, mayCommit: () => true } });
  expect([bundledNamesOf(changed).size, partRoleSizes(changed, dice)]).toEqual([0, {}]);
});

test("no part of a bundled system is left out", () => {
  const systems = Object.values(protocols as Record<string, AnyProtocol>).filter(({ parts }) => parts !== undefined);
  expect(systems.length).toBeGreaterThan(0);
  expect(systems.flatMap((system) => [...bundledNamesOf(system)])).toEqual([]);
});

test("a move's fault with a distribution means what it does in a scenario", () => {
  const item = { diskSlow: { nodes: "n2", by: "50ms" } };
  const { world } = loadFor(protocols.raft as AnyProtocol, { protocol: "raft", faults: [{ at: "1s", ...item }] });
  expect(faultConfigOf(item).params).toEqual(world.faults[0]!.params);
});

test("each of the benchmark's ten calls of persist still exists, and has two mutants", () => {
  expect(new Set(persistMutants(root).map(({ text }) => text)).size).toBe(20);
});
