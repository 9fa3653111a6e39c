import { expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { failuresOf } from "../../sim/campaign/hunt/failures.ts";
import { reseededRuns } from "../../sim/campaign/hunt/fault-free.ts";
import { scenarioFrom } from "../../sim/campaign/shrink/candidate.ts";
import { localTrials } from "../../sim/campaign/shrink/trial.ts";
import { faultFreeIn } from "../../sim/app/hunt/reruns.ts";
import { run } from "../runs.ts";

test.each([
  ["1250ms", { seed: 1 }],
  ["3500ms", undefined],
])("a stale read at %s needs its partition only if the write had time to spread", async (at, expected) => {
  const text = `version: 1
protocol: lww-register
nodes: 3
duration: 5s
network: { latency: 400ms }
workload:
  clients: 1
  network: { latency: 1ms }
  script: [{ at: 1s, client: c1, write: k1, to: n1 }, { at: ${at}, client: c1, read: k1, to: n2 }]
faults: [{ at: 500ms, for: 4s, partition: [[n1], [n2, n3]] }]
expect: { linearizable: true }`;
  const scenario = scenarioFrom(text, protocols);
  const [failure] = failuresOf(run(scenario).result, scenario.protocol);
  expect(failure?.name).toBe("linearizable");
  expect(await faultFreeIn(localTrials({ protocols }), reseededRuns(scenario), failure!)).toEqual(expected);
});
