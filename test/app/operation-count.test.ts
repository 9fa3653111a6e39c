import { expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { operationsWithoutRepeats } from "../../sim/app/hunt/operation-count.ts";
import { loadFor } from "../../sim/scenario/load.ts";
import { run } from "../runs.ts";

// The repeats are at 3 s to 7 s, and the final reads at 2 s plus `after`.
test.each([undefined, "500ms", "2500ms", "6s"])("one operation counts once, with final reads after %s", (after) => {
  const workload = {
    clients: 1,
    script: [{ at: "1s", client: "c1", write: "k1", value: 1 }],
    until: "2s",
    final: after && { after },
    insist: { at: "3s", every: "1s", times: 5, client: "c1", operation: "read", key: "k1" },
  };
  const scenario = loadFor(protocols["raft"]!, JSON.stringify({ protocol: "raft", duration: "12s", workload }));
  expect(operationsWithoutRepeats(scenario, run(scenario).result)).toBe(1);
});
