// @module-tag extended
/** Hunts of services: what `reliable` rules out, and the runs that reach a program's own timers. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { planHunt } from "../../../sim/app/hunt/plan.ts";
import { Tally } from "../../../sim/campaign/hunt/tally.ts";
import type { Outcome } from "../../../sim/campaign/jobs/job.ts";
import { runJob } from "../../../sim/campaign/jobs/run-job.ts";
import { scenarioOf } from "../../../sim/campaign/jobs/scenario.ts";
import { withoutResult } from "../../../sim/campaign/jobs/outcome.ts";
import { faultsOf, readData } from "../../../sim/campaign/shrink/data.ts";
import { kindOf } from "../../../sim/campaign/shrink/kinds.ts";
import { splitbrain } from "../../cli/cli.ts";
import { folders } from "../../guests/async/support.ts";
import { slow, slowCases } from "../../cases.ts";

const create = folders();
const TARGET = { seed: undefined, mutant: undefined, overrides: [], budget: undefined, mostEvents: 1e6 };
const seeds = (count: number): number[] => Array.from({ length: count }, (_, at) => at + 1);

const server = (state: string, body: string): string => `import { createServer } from "node:http";
  const post = async (path) => (await fetch("http://store/" + path, { method: "POST" })).text();
  const sleep = (ms) => new Promise((done) => setTimeout(done, ms));
  ${state}
  async function serve(action, id, argument) { ${body} }
  createServer(({ url }, response) => serve(...url.split("/").slice(1)).then(
    (body) => response.end(String(body)),
    () => response.writeHead(503).end())).listen(80).keepAliveTimeout = 0;`;

const testWith = (assertion: string): string => `import assert from "node:assert";
  let accepted = 0;
  export async function client({ id, iteration }) {
    const response = await fetch("http://api-" + id + "/call/" + id + "-" + iteration, { method: "POST" });
    if ((await response.text()) === "true") accepted += 1;
  }
  export async function check() {
    const count = Number(await (await fetch("http://store/count")).text());
    assert.ok(${assertion}, "the count is " + count);
  }`;

/** A lease of 100 s. With FIXED, the store refuses the write of a former holder. */
const LOCK = {
  "store.mjs": server(
    "let count = 0, holder, expiry;",
    `if (action === "lock" && holder) return "busy";
    if (action === "lock") { holder = id; expiry = setTimeout(() => (holder = undefined), 100_000); }
    if (action !== "set") return count;
    if (holder === id) holder = clearTimeout(expiry);
    else if (process.env.FIXED) return false;
    count = Number(argument);
    return true;`,
  ),
  "api.mjs": server(
    "",
    `const count = await post("lock/" + id);
    return count !== "busy" && post("set/" + id + "/" + (Number(count) + 1));`,
  ),
  "test.mjs": testWith("count >= accepted"),
};

/** A sweep finishes abandoned jobs. Without FIXED, it forgets them first. */
const QUEUE = {
  "store.mjs": server(
    "const open = new Set(), listed = new Set();",
    `if (action === "start") { open.add(id); listed.add(id); }
    if (action === "finish") for (const one of id.split(",")) { open.delete(one); listed.delete(one); }
    if (action === "forget") listed.clear();
    return action === "list" ? [...listed] : action === "count" ? open.size : true;`,
  ),
  "api.mjs": server(
    `setInterval(async () => {
      const ids = await post("list");
      if (ids === "") return;
      await post(process.env.FIXED ? "note" : "forget");
      await sleep(500);
      await post("finish/" + ids);
    }, 20_000);`,
    `await post("start/" + id); await sleep(300); return post("finish/" + id);`,
  ),
  "test.mjs": testWith("count === 0"),
};

const RETRY = {
  "store.mjs": server("const ids = [];", `return id ? ids.push(id) > 0 : ids.length - new Set(ids).size;`),
  "api.mjs": server("", `return post("charge/" + id).catch(() => post("charge/" + id));`),
  "test.mjs": testWith("count === 0"),
};

function projectOf(files: object, scenario: object = {}, env?: object): string {
  const services = { store: { run: "store.mjs", reliable: true, env }, api: { run: "api.mjs", count: 2, env } };
  const workload = { clients: 2, rate: "4/s", until: "3s" };
  const all = { version: 1, services, test: "test.mjs", duration: "6s", workload, ...scenario };
  return create({ ...files, "s.yaml": JSON.stringify(all) });
}

async function huntOf(folder: string) {
  const { plan, registry: protocols } = await planHunt(join(folder, "s.yaml"), TARGET);
  const outcomes: Outcome[] = [];
  const run = (seed: number) => (outcomes[seed] ??= runJob(plan, { index: seed, seed, lean: true }, { protocols }));
  const faults = (seed: number) => faultsOf(readData(scenarioOf(plan, { index: 0, seed }, protocols).source));
  return { run, faults };
}

test.each([
  ["a lease that is longer than the run", LOCK, {}, { source: "sleep", service: "store", delayNs: 100e9 }],
  ...slowCases(["a late recovery", QUEUE, { duration: "50s" }, { source: "recovery", name: "POST /forget" }]),
])("a hunt reaches %s, and the fix passes", { timeout: 300_000 }, async (_, files, scenario, longFault) => {
  const { run } = await huntOf(projectOf(files, scenario));
  const seed = seeds(30).find((one) => run(one).failures[0]?.longFault?.source === longFault.source)!;
  const failures = [{ name: "check", longFault }];
  expect(run(seed)).toMatchObject({ kind: "fail", failures });
  const fixed = (await huntOf(projectOf(files, scenario, { FIXED: "1" }))).run(seed);
  expect(fixed).toMatchObject({
    kind: "pass",
    covered: expect.arrayContaining([expect.stringMatching(/^additional/)]),
  });
  expect(fixed).not.toHaveProperty("profile");
});

test("a test that fails in any longer run does not fail the hunt", { ...slow, timeout: 300_000 }, async () => {
  const { run } = await huntOf(projectOf({ ...LOCK, "test.mjs": testWith("performance.now() < 30_000") }));
  const isDiscarded = ({ failures, checkGaps = [] }: Outcome): boolean => {
    expect(failures).toEqual([]);
    return checkGaps.some(({ name, detail }) => name === "longFaults" && detail === "unknown");
  };
  expect(seeds(30).some((seed) => isDiscarded(run(seed)))).toBe(true);
});

test("a pass states its longest outage, and the timers beyond it", slow, async () => {
  const faults = [{ at: "100ms", for: "2.9s", pause: "api-1" }, { random: { kinds: ["slow"] } }];
  const cwd = projectOf(LOCK, { faults });
  const { stdout } = await splitbrain(["hunt", "s.yaml", "--runs", "5", "--workers", "1"], { cwd });
  expect(stdout.replace(/\s+/g, " ")).toMatch(
    /outage lasted 2.9s.*outlast the timer \(a setTimeout of 1m40s in store\)/,
  );
});

test("a pass says that its long runs had a later deadline", { ...slow, timeout: 300_000 }, async () => {
  const cwd = projectOf(LOCK, { expect: { recovers: { within: "200s" } } }, { FIXED: "1" });
  const { run } = await huntOf(cwd);
  const seed = seeds(30).find((one) => run(one).additionalChecks?.[0]?.additional === "longFaults");
  const { stdout } = await splitbrain(["hunt", "s.yaml", "--seed", `${seed}`, "--runs", "1"], { cwd });
  expect(stdout.replace(/\s+/g, " ")).toMatch(/deadline of recovers to \S+ in 1 run with longFaults/);
});

test("a reset at a reliable service fails the hunt, unless it has `resets: false`", slow, async () => {
  const cwd = projectOf(RETRY);
  const { run } = await huntOf(cwd);
  const seed = seeds(40).findLast((one) => run(one).failures[0]?.resetService);
  const args = ["hunt", "s.yaml", "--seed", `${seed}`, "--runs", "1", "--workers", "1"];
  const { code, stdout } = await splitbrain(args, { cwd });
  expect(code).toBe(1);
  expect(stdout.replace(/\s+/g, " ")).toMatch(/the count is 1.*store were reset.*give store `resets: false`/);

  const spared = await splitbrain([...args, "--set", "services.store.resets=false"], { cwd });
  expect(spared.code).toBe(0);
  const mortal = await splitbrain([...args, "--set", "services.api.resets=false"], { cwd });
  expect([mortal.code, mortal.stderr]).toEqual([2, expect.stringContaining("requires `reliable: true`")]);
});

test("one warning does not hide another assertion or another cause", () => {
  const tally = new Tally();
  const longFault = { name: "", delayNs: 1, source: "sleep" } as const;
  const kinds = [{ longFault }, { longFault }, { longFault, shape: "b" }, { resetService: "store" }];
  for (const [seed, kind] of kinds.entries()) {
    const job = { index: seed, seed };
    const failures = [{ name: "check", message: "", shape: "a", event: 0, ...kind }];
    tally.add({ ...withoutResult(job, { kind: "pass" }), advisory: { failures, digest: "" } }, job);
  }
  expect(tally.report().advisories?.map(({ runs }) => runs)).toEqual([2, 1, 1]);
});

test("an hourly sleep does not hide a lease that no fault outlasted", () => {
  const tally = new Tally();
  const job = { index: 0, seed: 1 };
  const timers = [3600e9, 29e9, 30e9].map((delayNs) => ({ name: "setTimeout", source: "sleep", delayNs }) as const);
  tally.add({ ...withoutResult(job, { kind: "pass" }), checked: [], timers, longestFaultNs: 5e9 }, job);
  expect(tally.report().longerTimers?.map(({ delayNs }) => delayNs)).toEqual([3600e9, 30e9]);
});

const POINTS = {
  "store.mjs": `import { faultPoint } from "splitbrain/assert"; faultPoint("shared"); faultPoint("stored");`,
  "api.mjs": `import { faultPoint } from "splitbrain/assert"; faultPoint("shared"); faultPoint("served");`,
  "test.mjs": "export async function client() {}",
  "leader.mjs": `export async function client() {} export const leader = () => "store-1";`,
};
const ONLY_DELAYS = /^(pause|hold|partition|isolate|block|bridge|ring|slow|flaky|clog|diskSlow|diskStall|heal)$/;
const HARMFUL = "kill stop crash restart skew diskFull diskError bitrot lostWrite misdirected".split(" ");
const services = { store: { run: "store.mjs", count: 3, reliable: true }, api: { run: "api.mjs", count: 2 } };

test.each([
  ["a hunt's patterns", {}],
  ["real programs", { services: { store: { command: "sleep 9", reliable: true }, api: { command: "sleep 9" } } }],
  ["a cluster's patterns", { test: "leader.mjs", workload: { service: "store" } }],
  ["named kinds", { faults: [{ random: { kinds: HARMFUL } }] }],
  ["a cluster beside it", { workload: { service: "api" } }],
])("with %s, only delays can target a reliable service", { timeout: 300_000 }, async (_, scenario) => {
  const { faults } = await huntOf(projectOf(POINTS, { services, ...scenario }));
  const harmful = seeds(40)
    .flatMap(faults)
    .filter((fault) => !ONLY_DELAYS.test(kindOf(fault)));
  expect(harmful.length).toBeGreaterThan(10);
  for (const fault of harmful) {
    const target = JSON.stringify(fault[kindOf(fault)]);
    expect(target).not.toMatch(/store|leader|follower|all|random|ority/);
    if (target.includes("emitter")) expect(fault["when"]).toMatch(/^(served|(step|sent|sending)\([a-z]+\))$/);
  }
});

test("the connections between the other services and their clients are still reset", slow, async () => {
  const { run, faults } = await huntOf(projectOf(RETRY));
  const outcomes = seeds(45)
    .filter((one) => faults(one).some((fault) => "reset" in fault))
    .map(run);
  expect(outcomes.filter(({ kind }) => kind !== "pass")).toEqual([]);
  expect(outcomes.some((one) => "reset" in one.faults)).toBe(true);
});
