/** A server that refuses a write has not run it. Only another copy of the request could still take effect. */
import { expect, test } from "vitest";
import { run } from "../../runs.ts";
import { loadPreset } from "./support.ts";

function outcomesOfRefusals(network: string): Set<string> {
  const scenario = loadPreset(
    "redis-sentinel",
    `options: { min-replicas-to-write: 2, min-replicas-max-lag: 1 }
network: { ${network} }
duration: 9s
workload: { rate: 10/s, operations: { write: 1 } }
faults: [{ at: 2s, kill: replicas }]`,
  );
  const refusals = run(scenario).history.filter(({ error }) => String(error).includes("NOREPLICAS"));
  return new Set(refusals.map(({ type }) => type));
}

test("a refused write has failed", () => {
  expect(outcomesOfRefusals("transport: datagram")).toEqual(new Set(["fail"]));
});

test("its outcome is unknown if the network duplicates", () => {
  expect(outcomesOfRefusals("transport: datagram, duplicate: 30%")).toEqual(new Set(["info"]));
});
