import { expect, test } from "vitest";
import { bundledScenarios } from "../../../sim/scenario/bundled.ts";
import { changedScenario } from "../../../viz/worker/changed.ts";
import { explainStep } from "../../../viz/worker/step.ts";
import { lockstep, scenarioOf } from "./lockstep.ts";
import { testedProtocols } from "../../registry.ts";

test.each(testedProtocols)("%s keeps its digest when it is recorded, and each step is explained", (protocol) => {
  const source = Object.values(bundledScenarios).find(
    (text) => text.includes(`\nprotocol: ${protocol}\n`) && !/^experiment:/m.test(text),
  );
  const scenario = scenarioOf(source ?? { version: 1, protocol, workload: { clients: 2, rate: "20/s" } });
  const { events, calls, digests } = lockstep(scenario, 800);
  expect(digests[0]).toBe(digests[1]);
  const steps = calls.map((call) => explainStep(events[call.event]!, [call], scenario.protocol, false));
  expect(steps.some(({ changes }) => changes.length > 0)).toBe(true);
  const texts = steps.flatMap(({ sentence, effects }) => [sentence, ...effects]);
  expect(texts.filter((text) => /undefined|NaN|\[object/.test(text)).slice(0, 3)).toEqual([]);
});

test.each(Object.entries(bundledScenarios).filter(([, source]) => source.includes("--mutant")))(
  "%s offers the mutant that it names",
  (scenario, source) => {
    const header = { scenario, source, seed: 1, protocol: scenarioOf(source).protocolName };
    const asIs = changedScenario(header, undefined);
    const [{ name } = { name: "" }] = ("mutants" in asIs && asIs.mutants?.filter(({ isNamed }) => isNamed)) || [];
    const changed = changedScenario(header, { type: "option", name, path: "mutant", value: name });
    expect("source" in changed && scenarioOf(changed.source).mutant).toBe(name);
  },
);
