// @module-tag programs
// @module-tag extended
import { fileURLToPath } from "node:url";
import { expect } from "vitest";
import { sampled } from "../../cases.ts";
import { serverTest, simulator } from "./support.ts";

const simulate = simulator(fileURLToPath(new URL("programs", import.meta.url)));
const db = { postgres: { init: "./schema.sql", user: "app", database: "shop" } };
const cache = { redis: {} };

serverTest("PostgreSQL's locks, notifications and timeouts follow virtual time", () => {
  const { problems, events } = simulate({ services: { db }, test: "./postgres.js", workload: { clients: 0 } });
  expect(problems).toEqual([]);
  const waits = events.filter((line) => line.includes("waits for"));
  expect(waits).toHaveLength(3);
  expect(waits[0]).toMatch(/a row of accounts.*test \(process \d+\).*WHERE id = 2/);
  expect(events).toContain("test→db NOTIFY jobs, 'ready'");
  expect(events).toContain("db→test ERROR 40P01 deadlock detected");
  expect(events.filter((line) => /commits for .*: COMMIT/.test(line))).toHaveLength(1);
});

serverTest("Redis's expiry, blocking commands and scripts follow virtual time", () => {
  const { problems, events } = simulate({ services: { cache }, test: "./redis.js", workload: { clients: 0 } });
  expect(problems).toEqual([]);
  expect(events).toContain("test→cache SET lock a PX 1000");
});

serverTest("a run with both servers, deadlocks and crashes has one digest, and another seed has other values", () => {
  const scenario = {
    services: { db: { postgres: { ...db.postgres, settings: { deadlock_timeout: "100ms" } } }, cache },
    test: "./mixed.js",
    duration: "6s",
    network: { latency: "1ms..20ms", loss: "2%" },
    workload: { clients: 3, rate: "10/s", until: "1500ms" },
    faults: [{ at: "3s", for: "200ms", kill: ["db", "cache"] }],
  };
  const first = simulate(scenario);
  expect(first.events.join()).toContain("deadlock detected");
  for (let repeat = 1; repeat < sampled(3, 50); repeat += 1) expect(simulate(scenario).digest).toBe(first.digest);
  const uuidOf = ({ lines }: typeof first) => /\w{8}-\w{4}-4/.exec(lines.join())?.[0];
  expect(uuidOf(simulate({ ...scenario, seed: 2 }))).not.toBe(uuidOf(first));
});

/** Six writes, at 0.1 s, 0.6 s and so on. */
function write(faults: object[], redis = {}) {
  const script = Array.from({ length: 6 }, (_, index) => ({ at: `${100 + 500 * index}ms`, client: "c1" }));
  const services = { db, cache: { redis } };
  const { lines, problems, events } = simulate({
    services,
    test: "./writer.js",
    workload: { clients: 1, script },
    faults,
  });
  // Its `check` only prints the counts.
  expect(problems).toEqual([expect.stringContaining("evaluated no assertion")]);
  const printed = lines.filter((line) => line.startsWith("{")).map((line) => JSON.parse(line) as object);
  return Object.assign({ events }, ...printed);
}

serverTest("both servers keep acknowledged writes through a crash, a kill and a graceful stop", () => {
  const faults = ["crash", "kill", "stop"].map((kind, index) => ({
    at: `${200 + 1000 * index}ms`,
    for: "50ms",
    [kind]: ["db", "cache"],
  }));
  const { events, ...counts } = write(faults);
  expect(counts).toEqual({ acknowledgedRows: 6, rows: 6, acknowledgedKeys: 6, keys: 6 });
  expect(events.filter((line: string) => line.includes(" starts "))).toHaveLength(8);
});

serverTest("a server that is killed at a commit keeps the write, and loses the reply", () => {
  const faults = ["postgres.commit", "redis.write"].map((when) => ({ when, nth: 2, for: "50ms", kill: "emitter" }));
  expect(write(faults)).toMatchObject({ acknowledgedRows: 5, rows: 6, acknowledgedKeys: 5, keys: 6 });
});

serverTest("a failover works although a package has made `closeSync` read the clock, as graceful-fs does", () => {
  const fs = process.getBuiltinModule("fs");
  const { closeSync } = fs;
  fs.closeSync = (descriptor) => (Date.now(), closeSync(descriptor));
  try {
    expect(write([{ at: "1700ms", for: "50ms", crash: "cache" }], { replicaLag: "800ms" })).toMatchObject({ keys: 4 });
  } finally {
    fs.closeSync = closeSync;
  }
});

serverTest("a failover loses the writes within the replica's lag, and a restart loses none", () => {
  const at = { at: "1700ms", for: "50ms" };
  expect(write([{ ...at, crash: "cache" }], { replicaLag: "800ms" })).toMatchObject({ acknowledgedKeys: 6, keys: 4 });
  expect(write([{ ...at, kill: "cache" }], { replicaLag: "800ms" })).toMatchObject({ acknowledgedKeys: 6, keys: 6 });
});
