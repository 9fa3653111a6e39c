/** Commit wait and uncertainty intervals, within their bounds and beyond them. */
import { expect, it } from "vitest";
import { bundledScenarios } from "../../../sim/scenario/bundled.ts";
import { answered, completed, counted, expectQuoted, latencyOf, percentile, type Counted } from "../answers.ts";

const scenario = (name: string): string => bundledScenarios[`sharded-transactions/${name}`]!;
const medianLatency = (run: Counted): number => percentile(completed(run, "txn").map(latencyOf), 0.5);
const lastRead = (run: Counted, client: string): unknown =>
  completed(run, "txn").find((one) => one.client === client)?.output;

it("a commit takes the longer of 2ε and replication, and the question quotes that", () => {
  const short = ["duration=2s", "workload.until=1700ms", "network.latency=3ms"];
  const replication = medianLatency(counted(scenario("commit-wait"), ...short, "options.clocks=none"));
  const [hidden, waiting] = answered("sharded-transactions/commit-wait", ...short, "options.epsilon=5ms");
  const clientRoundTrip = 6e6;
  expect(replication - clientRoundTrip).toBeGreaterThan(2 * 5e6);
  expect(medianLatency(hidden!)).toBe(replication);
  expect(medianLatency(waiting!)).toBeCloseTo(2 * 100e6 + clientRoundTrip, -3);
  for (const run of [hidden!, waiting!]) expectQuoted(run.sentence, [medianLatency(run)]);
});

it.each(["beyond-epsilon", "causal-reverse", "beyond-max-offset"])("%s shows its anomaly", (name) => {
  expect(counted(scenario(name)).result.verdict).toBe("pass");
});

it("a bound that covers the clock error removes the stale read", () => {
  expect(lastRead(counted(scenario("beyond-max-offset")), "c3")).toEqual([["r", "k1", null]]);
  expect(lastRead(counted(scenario("beyond-max-offset"), "options.maxOffset=800ms"), "c3")).toEqual([["r", "k1", [1]]]);
  const covered = counted(scenario("beyond-epsilon"), "options.epsilon=200ms", "expect={ strictSerializable: true }");
  expect(covered.result.verdict).toBe("pass");
});

it("commit wait prevents the causal reverse", () => {
  const settings = ["options.clocks=commit-wait", "options.epsilon=200ms", "expect={ strictSerializable: true }"];
  expect(counted(scenario("causal-reverse"), ...settings).result.verdict).toBe("pass");
});
