import { expect, test } from "vitest";
import { verdictSentence } from "../../../sim/cli/run/verdict.ts";
import { run } from "../../runs.ts";
import { parse } from "../../determinism/scenarios.ts";

// Two of three nodes are down for 1.5 s, so Raft is unavailable for at least that long.
const headlineWith = (warmup: string): string =>
  verdictSentence(
    run(
      parse(`version: 1
protocol: raft
nodes: 3
duration: 6s
workload: { clients: 2, rate: 40/s, warmup: ${warmup} }
faults: [{ at: 1s, for: 1500ms, crash: [n1, n2] }]
expect: { unavailable.longest: "> 500ms" }`),
    ).result,
  );

test("the headline does not quote a metric that leaves out the expected outage", () => {
  expect(headlineWith("4s")).toMatch(/^PASS .*: unavailable.longest was [12](\.\d+)?s including the warm-up$/);
  expect(headlineWith("100ms")).toMatch(/^PASS .*: unavailable.longest was [12](\.\d+)?s$/);
});
