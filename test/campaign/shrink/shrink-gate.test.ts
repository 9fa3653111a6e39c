/** What the gate lets through of a written scenario, and of a generated one. */
import { describe, expect, test } from "vitest";
import { scenarioFrom } from "../../../sim/campaign/shrink/candidate.ts";
import { withFaults, withScript, type Fields, type ScenarioData } from "../../../sim/campaign/shrink/data.ts";
import { gateOf } from "../../../sim/campaign/shrink/gate/gate.ts";
import { generatedIn, type Stated } from "../../../sim/campaign/shrink/gate/generated.ts";
import type { Observation } from "../../../sim/campaign/shrink/observe.ts";
import { seconds } from "../../../sim/kernel/time.ts";
import { registry } from "../shrink-support.ts";

const early = { at: "1s", client: "c1", write: "x", to: "n1" };
const during = { at: "3s", client: "c2", write: "x", to: "n2" };
const late = { at: "7s", client: "c2", read: "x", to: "n2" };
const pause = { at: "2s", for: "2s", pause: ["n1", "n2"] };
const isolate = { at: "6s", for: "1s", isolate: "leader" };

const ORIGINAL: ScenarioData = {
  version: 1,
  protocol: "raft",
  nodes: 5,
  duration: "10s",
  network: { loss: "1%" },
  workload: { clients: 2, from: "500ms", target: "sticky", timeout: "1s", script: [early, during, late] },
  faults: [pause, isolate],
  expect: { linearizable: true },
};

/** In the run, the last fault ends at 7 s. */
function gateFor(original: ScenarioData, stated: Stated = { data: original, isFixed: false }) {
  const scenario = scenarioFrom(original, registry);
  const target = { name: Object.keys(original["expect"] as Fields)[0]!, message: "", shape: "", event: -1 };
  const faults = [[{ fromNs: seconds(6), untilNs: seconds(7) }]];
  const observation = { failedNs: seconds(3), faults, firstServedNs: seconds(1) } as unknown as Observation;
  const generated = generatedIn(original, scenario, stated);
  const gate = gateOf({ original, scenario, target, observation, generated });
  return (candidate: ScenarioData) => gate(candidate, original);
}

const faults = (...items: Fields[]): ScenarioData => withFaults(ORIGINAL, items);
const script = (...items: Fields[]): ScenarioData => withScript(ORIGINAL, items);

describe("a written scenario", () => {
  const gate = gateFor(ORIGINAL);

  test.each([
    ["lose a fault", faults(isolate)],
    ["have a shorter fault", faults({ ...pause, at: "3s", for: "500ms" })],
    ["have a fault on fewer nodes", faults({ ...pause, pause: "n2" })],
    ["lose an operation", script(early, late)],
  ])("may %s", (_, candidate) => {
    expect(gate(candidate)).toEqual(candidate);
  });

  test.each([
    ["another kind of fault", faults({ at: "2s", for: "2s", crash: ["n1", "n2"] })],
    ["an earlier fault", faults({ ...pause, at: "1.5s" })],
    ["a permanent fault", faults({ at: "2s", pause: "n1" })],
    ["a fault twice", faults(pause, { ...pause, for: "1s" })],
    ["a name in place of `leader`", faults({ ...isolate, isolate: "n1" })],
    ["fewer nodes", { ...ORIGINAL, nodes: 3 }],
    ["an operation of another client", script(early, { ...during, client: "c1" })],
    ["an operation on another node", script(early, { ...during, to: "n1" })],
    ["an earlier operation", script(early, { ...late, at: "4s" })],
    ["no write before the first fault", script(during, late)],
  ])("does not get %s", (_, candidate) => {
    expect(gate(candidate)).toBeUndefined();
  });

  test("gets its settings back, and no others", () => {
    expect(gate({ ...ORIGINAL, network: { latency: "5ms" }, stop: { when: "violation" } })).toEqual(ORIGINAL);
  });

  test("keeps its 3 s of quiet time after the last operation and the last fault", () => {
    const ended = (data: ScenarioData) => gate({ ...data, duration: "3.1s" })?.["duration"];
    expect(ended(withFaults(script(early, during), []))).toBe("6s");
    expect(ended(withFaults(script(early, during), [pause]))).toBe("7s");
  });

  test.each([
    [
      { at: "2s", isolate: "n1" },
      { at: "4s", heal: "all" },
    ],
    [
      { at: "2s", crash: "n1" },
      { at: "4s", restart: "n1" },
    ],
  ])("keeps what ends %j for as long as it has that fault", (fault, repair) => {
    const withRepair = gateFor(faults(fault, repair));
    expect(withRepair(faults(fault))).toBeUndefined();
    expect(withRepair(faults(repair))).toEqual(faults(repair));
  });

  test.each([
    ["availability", ">= 95%", false],
    ["latency.p99", "< 100ms", false],
    ["operations.ok", ">= 3", false],
    ["availability", "== 100%", true],
    ["latency.max", "< 100ms", true],
    ["writes.lost", "== 0", true],
  ])("with %s %s may lose operations: %s", (metric, limit, mayLose) => {
    const limited = { ...ORIGINAL, expect: { [metric]: limit } };
    expect(gateFor(limited)(withScript(limited, [early])) !== undefined).toBe(mayLose);
  });
});

describe("a generated scenario", () => {
  const gate = gateFor(ORIGINAL, { data: { protocol: "raft" }, isFixed: true, kinds: ["pause", "isolate", "block"] });

  test.each([
    ["a smaller cluster", { ...ORIGINAL, nodes: 3 }],
    ["another allowed kind of fault", faults({ at: "1s", for: "1s", block: { from: "n1", to: "n2" } })],
    ["an earlier operation", script({ ...late, at: "600ms" })],
    ["a network without loss", { ...ORIGINAL, network: { latency: "1ms" } }],
  ])("may get %s", (_, candidate) => {
    expect(gate(candidate)).toEqual(candidate);
  });

  test.each([
    ["a kind that its property excludes", faults({ at: "2s", for: "2s", crash: "n1" })],
    ["a permanent fault", faults({ at: "2s", pause: "n1" })],
    ["an operation before the workload starts", script({ ...late, at: "100ms" })],
    ["a sticky client that roams", script(early, { ...during, client: "c1" })],
  ])("does not get %s", (_, candidate) => {
    expect(gate(candidate)).toBeUndefined();
  });
});
