// @module-tag extended
/** Without faults, at a constant latency and a load that the protocol can serve, no operation times out. */
import { expect, test } from "vitest";
import { run } from "../runs.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import { dated } from "../cases.ts";
import { testedProtocols } from "../registry.ts";
import { bundledContext } from "../scenario/bundled.ts";

/** A failure detector has no operations. */
const WITHOUT_CLIENTS = ["gossip-swim"];

/** The others take random arrivals, at the default of 100 a second. */
const LOADS: { readonly [protocol: string]: object } = {
  // A read locks every account for about 300 ms, and a transfer that meets a lock restarts. With random arrivals,
  // overlapping reads can starve a transfer at any rate. These transactions never overlap; the test below has contention.
  "sharded-transactions": { rate: "2/s", arrivals: "regular" },
  // A workflow is many tasks, which are slow to simulate.
  workflow: { rate: "20/s" },
};

function metricsOf(protocol: string, latency: string, seed: number, load: object) {
  const workload = { ...load, from: "2s", until: "4s" };
  const file = { version: 2, protocol, seed, duration: "6s", network: { latency }, workload };
  return run(parseScenario(JSON.stringify(file), bundledContext)).result.metrics;
}

const pairs = testedProtocols
  .filter((protocol) => !WITHOUT_CLIENTS.includes(protocol))
  .flatMap((protocol) => ["10ms", "30ms"].map((latency) => [protocol, latency] as const));

test.each(pairs)("no operation of %s times out at a latency of %s", (protocol, latency) => {
  const metrics = metricsOf(protocol, latency, dated(1), LOADS[protocol] ?? { rate: "100/s" });
  expect(metrics["operations.ok"]).toBeGreaterThan(0);
  expect([metrics["operations.info"], metrics["operations.fail"]]).toEqual([0, 0]);
});

// A coordinator restarts a transaction until its `deadline` of 1 s. The last attempt takes at most four rounds of
// replication of 125 ms each, after a backoff of at most 160 ms. With the first seed, a transfer takes five attempts.
test.each([20_821_001, dated(1)])("contending transactions are answered soon after their deadline, seed %i", (seed) => {
  const metrics = metricsOf("sharded-transactions", "30ms", seed, { rate: "5/s", timeout: "1.8s" });
  expect(metrics["operations.ok"]).toBeGreaterThan(0);
  expect(metrics["operations.info"]).toBe(0);
});
