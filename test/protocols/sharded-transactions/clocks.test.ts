/** Commit wait and uncertainty intervals, within their bounds and beyond them. */
import { expect, it } from "vitest";
import { bundledScenarios } from "../../../sim/scenario/bundled.ts";
import { answered, completed, counted, latencyOf, percentile, type Counted } from "../answers.ts";

const scenario = (name: string): string => bundledScenarios[`sharded-transactions/${name}`]!;
const medianLatency = (run: Counted): number => percentile(completed(run, "txn").map(latencyOf), 0.5);
const lastRead = (run: Counted, client: string): unknown =>
  completed(run, "txn").find((one) => one.client === client)?.output;

it("a commit takes the longer of 2ε and replication", () => {
  const short = ["duration=2s", "workload.until=1700ms", "network.latency=3ms", "workload.keys.count=10000"];
  const replication = medianLatency(counted(scenario("commit-wait"), ...short, "options.clocks=none"));
  const [hidden, waiting] = answered("sharded-transactions/commit-wait", ...short, "options.epsilon=5ms");
  const clientRoundTrip = 6e6;
  expect(replication - clientRoundTrip).toBeGreaterThan(2 * 5e6);
  expect(medianLatency(hidden!)).toBe(replication);
  expect(medianLatency(waiting!)).toBeCloseTo(2 * 100e6 + clientRoundTrip, -3);
});

it("with worse clocks a key takes one write per 2ε, and the question quotes that", () => {
  const [good, bad] = answered("sharded-transactions/commit-wait");
  const invoked = good!.history.filter(({ type }) => type === "invoke").length;
  expect(good!.sentence).toContain(`${invoked} of ${invoked} writes committed`);
  expect(bad!.sentence).toContain(`${completed(bad!, "txn").length} of ${invoked} writes committed`);
  // Two keys for 2.5 s and the last restarts, at 200 ms each.
  expect(completed(bad!, "txn").length).toBeLessThanOrEqual(2 * 14);
  expect(invoked).toBeGreaterThan(2 * 14);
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

it.each([
  ["options.holdLocks=false", "`holdLocks: true` keeps them"],
  ["options.lockTimeout=90ms", "`lockTimeout` releases locks before the commit wait ends"],
  ["options.clocks=none", "`holdLocks` has no effect"],
])("with %s, a note says that locks are not held", (setting, note) => {
  const short = ["duration=1500ms", "workload.until=1200ms", "options.epsilon=50ms"];
  expect(JSON.stringify(counted(scenario("commit-wait"), ...short, setting).result.remarks)).toContain(note);
});
