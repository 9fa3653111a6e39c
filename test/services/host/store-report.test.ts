// @module-tag extended
/** A store's report, on runs whose answer is known by construction, and against the recounts of a protocol's facts. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { debugOfferOf } from "../../../sim/services/debug/offer.ts";
import { splitbrain } from "../../cli/cli.ts";
import { folders } from "../../guests/async/support.ts";
import { stale } from "../../oracle/facts/data.ts";
import { record, type Recorded } from "../../oracle/facts/recorded.ts";
import type { Recount } from "../../oracle/facts/recount.ts";
import { completed, failed, outage, slow, unfinished } from "../../oracle/facts/service.ts";
import { project } from "./support.ts";

const folder = folders()({
  // An instance copies a write to the others before it replies, but waits only 50 ms for them, and never repairs them.
  "store.mjs": `import { existsSync, readFileSync, writeFileSync, openSync, fsyncSync } from "node:fs";
    import { createServer } from "node:http";
    import { text } from "node:stream/consumers";
    const { MODE, SPLITBRAIN_OTHERS = "" } = process.env;
    const copyTo = (peer, key, body) =>
      fetch("http://" + peer + "/copy/" + key, { method: "PUT", body, signal: AbortSignal.timeout(50) });
    const forgets = MODE === "forgetful" && existsSync("probe");
    async function serve([, kind, key], body) {
      if (!body) return existsSync(key) && !forgets ? [200, readFileSync(key, "utf8")] : [404, ""];
      if (MODE === "full" && key === "k1") return [507, "out of space"];
      if (MODE === "wordy" && key === "k1") return [500, "the disk reported a problem ".repeat(4) + body];
      writeFileSync(key, body);
      if (MODE !== "unsynced") for (const path of [key, "."]) fsyncSync(openSync(path, "r"));
      const peers = kind === "copy" ? [] : SPLITBRAIN_OTHERS.split(",").filter(Boolean);
      await Promise.allSettled(peers.map((peer) => copyTo(peer, key, body)));
      return [200, ""];
    }
    createServer(async (request, response) => {
      const [status, body] = await serve(request.url.split("/"), await text(request));
      response.writeHead(status).end(body);
    }).listen(80);`,
  "calls.mjs": `import assert from "node:assert";
    export const client = async () => assert.equal((await fetch("http://db/kv/none")).status, 404);`,
});
const { protocol, simulate } = project(folder);

const SECOND = 1e9;
const operations = { write: "PUT http://{node}/kv/{key} {value}", read: "GET http://{node}/kv/{key}" };

const store = (count: number, more: object, MODE = "") => ({
  version: 2,
  duration: "8s",
  services: { db: { run: "store.mjs", count, peers: "{node}:80", env: { MODE } } },
  test: { operations },
  workload: { rate: "40/s", keys: 2, until: "5s" },
  expect: { linearizable: true },
  ...more,
});

/** The output of a command, with each run of white space as one space. */
async function printed(scenario: object, command = "run", ...flags: string[]): Promise<string> {
  writeFileSync(join(folder, "s.yaml"), JSON.stringify(scenario));
  const { stdout } = await splitbrain([command, "s.yaml", ...flags], { cwd: folder });
  return stdout.replace(/\s+/g, " ");
}

/** Runs a scenario, and compares each kind of fact with its recount from the trace. */
function recounted(scenario: object) {
  const { recorded, result } = record(scenario as Recorded["given"], protocol);
  for (const [kind, recount] of Object.entries({ stale, completed, failed, outage, slow, unfinished })) {
    const stated = result.facts!.filter((fact) => fact.kind === kind);
    const expected = (recount as Recount<"stale">)(recorded, stated as never);
    if (expected !== undefined) expect(stated, kind).toMatchObject(expected);
  }
  return { facts: result.facts!, history: recorded.operations, faults: recorded.faults };
}

test("a healthy store's report says only that its operations completed", async () => {
  const scenario = store(1, {});
  const { facts, history } = recounted(scenario);
  expect(facts).toMatchObject([{ kind: "completed", count: history.length }]);

  const report = await printed(scenario);
  expect(report).toContain("Operations completed, each within");
  expect(report).toContain(`operations ${history.length}, all answered latency p50`);
  expect(report).toContain("checks ✓ linearizable PASS");
});

test("a run whose fault finds no leader has the same headline, and a qualified pass", async () => {
  const report = await printed(store(2, { faults: [{ at: "1s", restart: "leader" }], expect: { converged: true } }));
  expect(report).toMatch(/Operations completed, each within .* PASS, but no fault affected any node/);
});

test("an outage is as long as the store was down, and each failed operation is counted once", async () => {
  const scenario = store(2, { faults: [{ at: "1s", for: "2s", kill: "all" }], expect: { converged: true } });
  const { facts, history } = recounted(scenario);
  const { lengthNs } = facts.find((fact) => fact.kind === "outage")!;
  expect(Math.abs(lengthNs - 2 * SECOND)).toBeLessThan(0.2 * SECOND);

  const failures = history.filter(({ isCompleted }) => !isCompleted).length;
  expect(failures).toBeGreaterThan(20);

  const report = await printed(scenario);
  expect(report).toMatch(/No operation succeeded for [\d.]+s, while db-1 and db-2 were down\./);
  expect(report).toContain(`${failures} of ${history.length} operations `);
  expect(report).toContain("db-1 and db-2 are back up");
  expect(report).not.toMatch(/availability|too slow|calls| × /);
});

test("a lost write is in the headline and the timeline, with no claim about replicas", async () => {
  const script = [
    { at: "100ms", client: "c1", write: "x", value: 7 },
    { at: "2s", client: "c1", write: "y", value: 8 },
  ];
  const faults = [{ at: "500ms", for: "100ms", crash: "db", lose: "unsynced" }];
  const report = await printed(store(1, { workload: { script }, faults, expect: { converged: true } }, "unsynced"));

  expect(report).toContain("At least 1 acknowledged write was lost (only each key's last write is checked).");
  expect(report).toContain("db acknowledges c1's write x = 7; this write is later lost");
  expect(report).toMatch(/db acknowledges c1's write y = 8 operations 2, all answered/);
  expect(report).toContain("checks ✓ converged PASS, but at least 1 acknowledged write was lost");
});

const isolated = (at: string) => store(3, { faults: [{ at, for: "2s", isolate: "db-3" }] });

test("stale reads beside a fault come with the figure before it", async () => {
  const scenario = isolated("1s");
  const { facts, history, faults } = recounted(scenario);
  const { count, of, beforeFaults } = facts.find((fact) => fact.kind === "stale")!;
  const reads = history.filter(({ f, outcome }) => f === "read" && outcome === "ok");
  const earlier = reads.filter(({ start }) => start.time < faults[0]!.start.time).length;
  // Until the fault, a write is on every instance before it is acknowledged.
  expect([of, beforeFaults]).toEqual([reads.length, { count: 0, of: earlier }]);

  const report = await printed(scenario);
  expect(report).toContain(`linearizable is violated. ${count} of ${reads.length} reads were stale, by up to`);
  expect(report).toContain(`while db-3 was partitioned from db-1 and db-2. Before any fault: 0 of ${earlier}.`);
});

test("without a read before the fault, stale reads are not put beside it", () => {
  const fact = recounted(isolated("0s")).facts.find(({ kind }) => kind === "stale")!;
  expect(fact.count).toBeGreaterThan(0);
  expect(Object.keys(fact)).not.toContain("state");
});

test("`explain` shows an operation as one line, without its request and its reply", async () => {
  const text = await printed(isolated("1s"), "explain", "--runs", "0");
  expect(text).toMatch(/c\d → db-\d: read k\d ⇒ returns/);
  expect(text).not.toMatch(/HTTP|invokes/);
});

test("operations that fail without a fault have their error in the timeline, and in full with --verbose", async () => {
  const scenario = store(1, { test: { operations, refused: [507] }, workload: { rate: "40/s", keys: 8 } }, "full");
  const { history } = recounted(scenario);
  const toFullKey = history.filter(({ f, start }) => f === "write" && start.key === "k1").length;
  const writes = history.filter(({ f }) => f === "write").length;

  const report = await printed(scenario);
  expect(report).toContain(`${toFullKey} of ${writes} writes failed`);
  expect(report).toContain("fail (HTTP 507 “out of space”)");
  expect(report).not.toContain(" × ");
  expect(await printed(scenario, "run", "--verbose")).toContain(`final reads ${toFullKey} × a refusal: HTTP 507`);
});

test("the timeline quotes a reply that is not listed, and leaves the advice to --verbose", async () => {
  const scenario = store(1, { workload: { rate: "40/s", keys: 8 } }, "full");

  expect(await printed(scenario)).toContain("writes have an unknown outcome (HTTP 507 “out of space”)");
  expect(await printed(scenario, "run", "--verbose")).toContain("“out of space”, which is not listed under `refused`");
});

test("`explain` lists a fault that stops an instance once", async () => {
  const script = [
    { at: "100ms", client: "c1", write: "x" },
    { at: "2s", client: "c1", read: "x" },
  ];
  const faults = [{ at: "500ms", for: "100ms", kill: "db" }];
  const text = await printed(store(1, { workload: { script }, faults }, "forgetful"), "explain", "--runs", "0");

  expect(text).toContain("db boots for the 2nd time");
  expect(text.match(/db is killed/g)).toHaveLength(1);
});

test.each(["linearizable", "converged"])(
  "if `%s` fails, `debug` is offered on the instance that missed a write",
  (name) => {
    const script = [
      { at: "1100ms", client: "c1", write: "x", to: "db-1" },
      { at: "4s", client: "c1", read: "x", to: "db-2" },
    ];
    const faults = [{ at: "1s", for: "2s", kill: "db-2" }];
    const scenario = store(3, { workload: { script, until: "5s" }, faults, expect: { [name]: true } });
    const result = simulate(scenario);

    // `debug` is offered only for real programs.
    const services = { ...result.services!, realInstances: ["db-1", "db-2", "db-3"] };
    expect(debugOfferOf(undefined, { ...result, services })).toEqual({ debugOn: "db-2" });
  },
);

test("the timeline quotes only the start of long errors, and once if they start alike", async () => {
  const report = await printed(store(1, { workload: { rate: "40/s", keys: 8 } }, "wordy"));
  expect(report).toMatch(/writes have an unknown outcome \(HTTP 500 “the disk [a-z ]+…\)/);
});

test("a test of services that is no store keeps its own account", async () => {
  const faults = [{ at: "1s", for: "2s", kill: "db" }];
  const report = await printed(store(1, { test: "calls.mjs", workload: { rate: "10/s" }, faults, expect: {} }));
  expect(report).toMatch(/availability [\d.]+% of all operations completed; longest outage .* Failed calls \d+ × /);
});
