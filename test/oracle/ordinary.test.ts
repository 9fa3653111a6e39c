/** The results of ordinary scenarios claim nothing that their histories contradict. */
import { expect, test } from "vitest";
import { dated, slow } from "../cases.ts";
import { alarmsOf } from "./claims.ts";
import { ordinaryScenario } from "./generate.ts";

const seedsFrom = (first: number, length: number): number[] => Array.from({ length }, (_, at) => first + at);

function alarmsFor(seed: number): string[] {
  const scenario = ordinaryScenario(seed);
  return alarmsOf(scenario, seed % 4 === 0).map((alarm) => `${alarm} in ${JSON.stringify(scenario)}`);
}

test.each(seedsFrom(1, 20))("the ordinary scenario of seed %i raises no alarm", slow, (seed) => {
  expect(alarmsFor(seed)).toEqual([]);
});

test("a total outage of a CRDT raises no alarm while every replica is down", () => {
  const faults = [{ at: "3s", for: "2s", crash: "all" }];
  const rest = { version: 1, nodes: 3, duration: "8s", workload: { rate: "20/s", timeout: "30s" } };
  expect(alarmsOf({ protocol: "crdt-g-counter", faults, ...rest }, false)).toEqual([]);
});

// Outages and effects are statistical, so a few alarms are bad luck.
test("at most 3% of 300 new ordinary scenarios raise an alarm", { ...slow, timeout: 1_800_000 }, () => {
  const flagged = seedsFrom(dated(100), 300).flatMap((seed) => alarmsFor(seed).slice(0, 1));
  expect(flagged.length, flagged.join("\n")).toBeLessThanOrEqual(9);
});
