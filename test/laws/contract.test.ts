// @module-tag extended
/** Two laws of the contract, over the registry. The nightly tries more seeds. */
import { describe, expect, it } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { putUnderRandomFaults } from "../../sim/campaign/hunt/storm.ts";
import { guaranteed } from "../../sim/campaign/checks/generated.ts";
import { omit } from "../../sim/campaign/swarm/data.ts";
import { swarmPlan, swarmScenario } from "../../sim/campaign/swarm/plan.ts";
import type { AnyProtocol } from "../../sim/protocol.ts";
import { nameOf } from "../../sim/scenario/contract/guarantees.ts";
import { setupOf } from "../../sim/scenario/contract/setup.ts";
import { loadFor } from "../../sim/scenario/load.ts";
import { ScenarioDocument } from "../../sim/scenario/reading/document.ts";
import { dated, sampled, slow } from "../cases.ts";
import { isProgram } from "../../sim/runtime/program.ts";

const REFUSED = [
  ["crash", "restart", "retries", "hedging"],
  ["skew", "flaky", "duplicate"],
  ["powerLoss", "clientFaults", "partition", "isolate", "pause"],
];

/** Different protocols get different seeds, so that together they cover every kind of run. */
function seedsOf(name: string): number[] {
  const first = dated(1) + 3 * Object.keys(protocols).indexOf(name);
  return Array.from({ length: sampled(3, 30) }, (_, index) => first + index);
}

function generatedFor(protocol: AnyProtocol, seed: number) {
  const registry = { [protocol.name]: protocol };
  return swarmScenario(swarmPlan(protocol.name, registry), { index: seed, seed }, registry);
}

describe.each(Object.entries(protocols))("%s", (name, protocol) => {
  it("gets no fault or workload from a search that its contract refuses", slow, () => {
    for (const seed of seedsOf(name)) {
      const without = [...(protocol.swarm?.without ?? []), ...REFUSED[seed % REFUSED.length]!];
      const narrowed = { ...protocol, swarm: { ...protocol.swarm, without } };
      const generated = generatedFor(narrowed, seed);
      // A client program decides by itself whether it retries.
      const refusable = without.filter((feature) => feature !== "retries" || !isProgram(protocol.client));
      expect([seed, refusable.filter(setupOf(generated.world).uses)]).toEqual([seed, []]);

      // A written scenario keeps its own defaults, so only the added faults count.
      const text = JSON.stringify({ protocol: name, seed, duration: "20s", guarantees: "off" });
      const written = loadFor(narrowed, text);
      const document = new ScenarioDocument(text, "s.yaml");
      putUnderRandomFaults(document, written);
      const { uses } = setupOf(loadFor(narrowed, document.text).world);
      const added = without.filter((feature) => uses(feature) && !setupOf(written.world).uses(feature));
      expect([seed, added]).toEqual([seed, []]);
    }
  });

  it("has the same guarantees in a run as in a hunt of the same scenario", () => {
    let compared = 0;
    for (const seed of seedsOf(name)) {
      const { data } = generatedFor(protocol, seed).generated!;
      // The empty plan leaves out the checks that only the generator's workload justifies.
      const inHunt = Object.keys(guaranteed(protocol, data, {}).expect);

      const { promised = [] } = loadFor(protocol, JSON.stringify(omit(data, ["expect", "guarantees"])));
      const inRun = promised.flatMap(({ expectation, without }) => (without ? [] : nameOf(expectation)));
      compared += inHunt.length;
      expect([seed, inRun.toSorted()]).toEqual([seed, inHunt.toSorted()]);
    }
    expect(compared).toBeGreaterThan(0);
  });
});
