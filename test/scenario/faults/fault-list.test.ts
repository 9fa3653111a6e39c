import { expect, test } from "vitest";
import { run } from "../../runs.ts";
import { lastingKinds, withoutFaults } from "../../../sim/scenario/cluster/fault-list.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import { bundledContext } from "../bundled.ts";

const scenarioWith = (faults: string) =>
  parseScenario(
    `{ version: 1, protocol: raft, duration: 5s, workload: { clients: 0 }, faults: [${faults}] }`,
    bundledContext,
  );

test.each([
  ["{ at: 1s, crash: n1 }, { at: 2s, restart: n1 }", []],
  ["{ at: 1s, crash: [n1, n2] }, { at: 2s, restart: n1 }", ["crash"]],
  ["{ at: 1s, crash: all }, { at: 2s, restart: [n1, n2] }, { at: 3s, restart: n3 }", []],
  ["{ at: 1s, crash: leader }, { at: 2s, restart: leader }", ["crash"]],
  ["{ at: 1s, crash: majority }, { at: 2s, restart: all }", []],
  ["{ at: 1s, isolate: n1 }, { at: 2s, restart: n1 }", ["isolate"]],
  ["{ at: 2s, crash: n1 }, { at: 1s, heal: all }", ["crash"]],
  ["{ at: 1s, crash: n1 }, { at: 1s, pause: n2 }, { at: 2s, heal: crash }", ["pause"]],
  ["{ every: 2s, between: [1s, 4s], crash: follower }, { at: 2s, heal: all }", ["crash"]],
  ["{ every: 2s, between: [1s, 4s], crash: follower }, { at: 4500ms, heal: all }", []],
  ["{ at: 2500ms, crash: n1 }, { every: 1s, heal: all }", []],
  ["{ at: 2500ms, crash: n1 }, { every: 1s, between: [0s, 2s], heal: all }", ["crash"]],
  ["{ when: election.won, isolate: leader }, { when: election.won, nth: 2, heal: all }", []],
  ["{ at: 1s, type: crash, node: n1 }", ["crash"]],
])("the list predicts which faults last: %s", (faults, lasting) => {
  const scenario = scenarioWith(faults);
  const open = run(scenario).result.faults.filter(({ untilNs, fault }) => untilNs === null && fault !== "heal");
  expect([lastingKinds(scenario.world), open.map(({ fault }) => fault)]).toEqual([lasting, lasting]);
});

test.each([
  ["{ at: 1s, crash: n1 }, { at: 2s, restart: n1 }", 0, []],
  ["{ at: 1s, crash: n1 }, { at: 2s, restart: n1 }", 1, ["1 crash n1", "2 restart n1"]],
  ["{ at: 1s, crash: n1 }, { at: 1s, crash: n2 }, { at: 2s, restart: [n1, n2] }", 0, ["1 crash n2", "2 restart n2"]],
  ["{ at: 1s, crash: n1 }, { at: 2s, restart: all }", 1, ["1 crash n1", "2 restart n1"]],
  ["{ every: 1s, for: 100ms, pause: n1 }", 2, ["1 pause n1", "2 pause n1"]],
])("%s, without occurrence %i", (text, removed, left) => {
  const scenario = scenarioWith(text);
  const list = run(scenario).listedFaults;
  const faults = withoutFaults(
    list,
    list.flatMap(({ spans }) => spans).filter(({ index }) => index === removed),
  );
  const { result } = run({ ...scenario, world: { ...scenario.world, faults } });
  expect(result.faults.map(({ fromNs, fault, nodes }) => `${fromNs / 1e9} ${fault} ${nodes.join()}`)).toEqual(left);
});
