/** Read replicas against the closed forms for exponential apply lag. */
import { describe, expect, it } from "vitest";
import { answered, completed, counted, expectQuoted, latencyOf, mean, percentile, staleShare } from "../answers.ts";

const TRIALS = 400;
/** The mean lag, and the time from a write to its read, in milliseconds. Writes are 15 mean lags apart. */
const [m, d] = [2, 3];

function isolatedWrites(options: string) {
  const script = Array.from({ length: TRIALS }, (_, trial) => [
    `{ at: ${100 + 30 * trial}ms, client: c1, to: database-1, write: k1 }`,
    `{ at: ${100 + 30 * trial + d}ms, client: c1, to: database-2, read: k1 }`,
  ]);
  return counted(`
version: 1
protocol: primary-backup-kv
options: { replication: asynchronous, fencing: false, heartbeat: 5s, deadAfter: 60s, config: { heartbeat: 5s, electionTimeout: 20s..30s },
  readFrom: any, applyLag: exponential(${m}ms), ${options} }
roles: { controller: 3, database: 2 }
duration: 13s
network: { latency: 1us }
disk: { sync: 1us }
workload: { clients: 1, script: [${script.flat().join(", ")}] }
expect: { invariants: true }`);
}

describe("a read on a replica, d after a write", () => {
  const p = Math.exp(-d / m);

  it("is stale with probability exp(−d/m)", () => {
    const run = isolatedWrites("staleReads: accept");
    expect(Math.abs(staleShare(run) - p)).toBeLessThan(3 * Math.sqrt((p * (1 - p)) / TRIALS));
    expect(run.result.metrics["staleness.share"]).toBeCloseTo(staleShare(run), 6);
  });

  it("is never stale with a position, and waits m·exp(−d/m) on average", () => {
    const run = isolatedWrites("staleReads: wait-for-position");
    const waitMs = mean(completed(run, "read").map(latencyOf)) / 1e6;
    expect(staleShare(run)).toBe(0);
    expect(Math.abs(waitMs - m * p)).toBeLessThan(3 * m * Math.sqrt((2 * p - p * p) / TRIALS));
  });

  it("goes to the primary inside the window, and is as stale as ever after it", () => {
    const inside = isolatedWrites("staleReads: primary-after-write, primaryWindow: 4ms");
    expect([staleShare(inside), inside.result.metrics["primary.reads.count"]]).toEqual([0, TRIALS]);
    const after = isolatedWrites("staleReads: primary-after-write, primaryWindow: 2ms");
    expect(Math.abs(staleShare(after) - p)).toBeLessThan(3 * Math.sqrt((p * (1 - p)) / TRIALS));
  });
});

it("the question about read replicas quotes true figures with other numbers", () => {
  const runs = answered(
    "primary-backup/read-replicas",
    "duration=6s",
    "options.applyLag=20ms..300ms",
    "workload.clients=3",
  );
  for (const run of runs)
    expectQuoted(run.sentence, [staleShare(run), percentile(completed(run, "read").map(latencyOf), 0.99)]);
  expect(runs.map(({ result }) => result.expectations.find(({ name }) => name === "readYourWrites")?.verdict)).toEqual([
    "pass",
    "fail",
  ]);
});
