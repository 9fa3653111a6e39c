// @module-tag extended
/** A worker that takes jobs from a broker, and does or does not connect again after it has lost its connection. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { run } from "../../runs.ts";
import { detailLines } from "../../../sim/scenario/outcome/thrown.ts";
import { servicesSections } from "../../../sim/scenario/services/describe.ts";
import { splitbrain } from "../../cli/cli.ts";
import { folders } from "../../guests/async/support.ts";
import { project } from "./support.ts";

const worker = (env?: object) => ({ broker: { run: "broker.cjs" }, worker: { run: "worker.cjs", env } });
const base = {
  test: "test.mjs",
  duration: "6s",
  workload: { clients: 1, rate: "2/s", arrivals: "regular" },
  faults: [{ at: "1200ms", for: "500ms", kill: "broker" }],
};

const folder = folders()({
  "broker.cjs": `let worker;
    require("net").createServer((socket) => (worker = socket.on("error", () => {}))).listen(7000);
    require("http").createServer(({ url }, response) => {
      if (url === "/check") return response.end("done");
      if (!worker) return response.writeHead(503).end();
      worker.once("data", () => response.end("done")).write("job");
    }).listen(80);`,
  "worker.cjs": `const { RETRY_MS, EXITS } = process.env;
    setInterval(() => {}, 1e6);
    (function connect() {
      const socket = require("net").connect(7000, "broker").on("error", () => {}).on("data", () => socket.write("done"));
      socket.on("close", () => (EXITS ? process.exit(1) : RETRY_MS && setTimeout(connect, Number(RETRY_MS))));
    })();`,
  "test.mjs": `import assert from "node:assert";
    export async function client() {
      const response = await fetch("http://broker/", { signal: AbortSignal.timeout(500) });
      if (!response.ok) throw new Error("status " + response.status);
    }
    export const check = async () => assert.equal(await (await fetch("http://broker/check")).text(), "done");`,
  "patient.mjs": `import { client as call } from "./test.mjs";
    export const client = () => call().catch((error) => new Promise((_, reject) => setTimeout(reject, 4000, error)));
    export const check = () => true;`,
  "background.mjs": `export const client = async () => void (await (await fetch("http://broker/check")).text());
    export const check = async () => (await fetch("http://broker/")).ok;`,
  "sold-out.mjs": `export async function client({ iteration }) {
      await (await fetch("http://broker/check")).text();
      if (iteration > 3) throw new Error("sold out");
    }
    export const check = () => true;`,
  "stuck.mjs": `import { connect } from "node:net";
    let socket;
    export const setup = () => void (socket = connect(80, "broker").on("error", () => {}).resume());
    export function client() { if (socket.destroyed) throw new Error("closed"); socket.write("GET /check HTTP/1.1\\r\\nhost: x\\r\\n\\r\\n"); }
    export const check = async () => (await fetch("http://broker/check")).ok;`,
  "forgetful.cjs": `let count = 0;
    require("http").createServer(({ url }, response) => response.end(String(url === "/add" ? ++count : count))).listen(80);`,
  "counts.mjs": `import assert from "node:assert";
    let added = 0;
    const get = async (path) => Number(await (await fetch("http://api" + path)).text());
    export async function client() { if ((await get("/add")) !== ++added) throw new Error("wrong count"); }
    export const check = async () => assert.equal(await get("/"), added);`,
  "retries.mjs": `export async function client() {
      while (!(await fetch("http://broker/").catch(() => ({}))).ok) await new Promise((go) => setTimeout(go, 100));
    }
    export const check = () => true;`,
  "freezes.cjs": `require("http").createServer(({ url }, response) => {
      if (url === "/health") return response.end();
      fetch("http://broker/check").then(() => response.end(), () => {});
    }).listen(80);`,
  "in-turn.mjs": `let last = Promise.resolve();
    export const client = () => (last = last.then(async () => void (await fetch("http://api/"))));
    export const check = () => true;`,
  "healthy.mjs": `export { client } from "./in-turn.mjs";
    export const check = async () => (await fetch("http://api/health")).ok;`,
  "hangs.mjs": `export async function client() { if (!(await fetch("http://broker/")).ok) await new Promise(() => {}); }
    export const check = () => true;`,
  "operations.mjs": `let value = null;
    const call = async () => { if (!(await fetch("http://broker/")).ok) throw new Error("no worker"); };
    export const operations = { read: async () => (await call(), value), async write(one) { await call(); value = one.value; } };`,
  "s.yaml": JSON.stringify({ version: 1, services: worker(), ...base, faults: [{ random: { kinds: ["kill"] } }] }),
});
const { parse, simulate, mistakes } = project(folder);
const within = (limit: string) => ({ recovers: { within: limit } });

test("a worker that never reconnects fails five calls after the limit, and is named with the fault", () => {
  const { expectations, virtualTimeNs } = simulate({ ...base, services: worker(), expect: within("60s") });
  expect(expectations[0]).toMatchObject({ name: "recovers", verdict: "fail" });
  expect(expectations[0]?.detail).toMatch(
    /^worker never recovered from the .* of broker at 1\.200s: worker has sent nothing to broker/,
  );
  // The limit is at 61.7 s. Five more calls take at least 2 s, and then `check` has its 2 s.
  expect(virtualTimeNs).toBeGreaterThan(65.7e9);
  expect(simulate({ ...base, services: worker(), test: "hangs.mjs", expect: within("3s") }).verdicts["recovers"]).toBe(
    "fail",
  );
});

test("a failed `check` says that it needs more time if the worker reconnects after the run, and only then", () => {
  const explained = (env?: object) =>
    run(parse({ ...base, services: worker(env), test: "background.mjs" }), { explains: true }).result;
  const [late, never] = [explained({ RETRY_MS: 30_000 }), explained()];
  expect([late.verdict, never.verdict]).toEqual(["fail", "fail"]);
  expect(servicesSections(late.services).join()).toMatch(/A longer run recovers: .* passes at 3\d\.\d+s/);
  expect(detailLines(late, "check").join()).toContain("A longer run recovers");
  expect(never.services?.failures.map(({ name, passesWithExtraNs }) => [name, passesWithExtraNs])).toEqual([
    ["check", undefined],
  ]);
});

test("a harmless fault during the first hanging call does not take the blame", () => {
  const faults = [...base.faults, { at: "3s", for: "100ms", diskFull: "worker" }];
  const { expectations } = simulate({ ...base, services: worker(), faults, test: "patient.mjs", expect: within("3s") });
  expect(expectations[0]?.detail).toMatch(/never recovered from the kill of broker at 1\.200s and 1 later fault:/);
});

test("calls that fail on damaged data blame no service, and come after the failed `check`", () => {
  const [services, faults] = [{ api: { run: "forgetful.cjs" } }, [{ at: "1200ms", for: "100ms", kill: "api" }]];
  const { expectations } = simulate({ ...base, services, faults, test: "counts.mjs", expect: within("3s") });
  const failed = expectations.filter(({ verdict }) => verdict === "fail");
  expect(failed.map(({ name }) => name)).toEqual(["check", "recovers"]);
  expect(failed[1]?.detail).toMatch(/^api responds, but no call has succeeded since the kill of api at 1\.200s/);
});

test("without the expectation that run is unknown, and says what to add", () => {
  const { verdict, expectations } = simulate({ ...base, duration: "9s", services: worker() });
  expect([verdict, expectations[0]?.detail]).toEqual(["unknown", expect.stringContaining("recovers: true")]);
});

test("a worker that reconnects after 10 s passes plainly, and `check` keeps its time", () => {
  const result = simulate({ ...base, services: worker({ RETRY_MS: "10000" }), expect: { recovers: true } });
  expect([result.verdicts, result.unchecked]).toEqual([{ client: "pass", check: "pass", recovers: "pass" }, undefined]);
  // It reconnects at 11.2 s, a call follows within half a second, and the scenario leaves 2 s after its workload.
  expect(Math.floor(result.virtualTimeNs / 1e9)).toBe(13);
});

test("the calls that wait for a recovery are counted apart from the workload's", () => {
  const { metrics, recoveryCalls = 0 } = simulate({ ...base, services: worker(), expect: within("2s") });
  const own = simulate({ ...base, services: worker() }).metrics["operations.invoked"] as number;
  expect([recoveryCalls >= 5, metrics["operations.invoked"]]).toEqual([true, own + recoveryCalls]);
});

test("a hunt's list of faults has the direction of a block", () => {
  const faults = [{ at: "1s", for: "1s", block: { from: "worker", to: "broker" } }];
  expect(detailLines(simulate({ ...base, services: worker(), faults }), "check").join("\n")).toContain(
    "block worker → broker for 1s",
  );
});

test("final reads wait for the recovery", () => {
  const workload = { ...base.workload, service: "broker", keys: { count: 1 }, operations: { read: 50, write: 50 } };
  const expected = { recovers: true, converged: true, linearizable: true };
  const services = worker({ RETRY_MS: "15000" });
  const result = simulate({ ...base, duration: "15s", services, test: "operations.mjs", workload, expect: expected });
  expect(result.verdicts).toEqual({ linearizable: "pass", recovers: "pass" });
});

test.each([
  [{ faults: [{ at: "1200ms", kill: "broker" }] }, /never ended/],
  [{ test: "sold-out.mjs" }, /also fail in a run without faults/],
  [{ test: "stuck.mjs" }, /own client may be stuck/],
  [{ faults: [] }, /no fault/],
])("it is skipped for %j", (more, reason) => {
  const { verdicts, notAsked } = simulate({ ...base, services: worker(), expect: within("2s"), ...more });
  expect([verdicts["recovers"], notAsked]).toEqual([
    undefined,
    [{ name: "recovers", reason: expect.stringMatching(reason) }],
  ]);
});

test("a worker that exits by itself after a fault fails, although it may not restart", () => {
  const services = { ...worker(), worker: { run: "worker.cjs", env: { EXITS: "1" }, restart: "no" } };
  expect(simulate({ ...base, services, expect: within("2s") }).expectations[0]?.detail).toMatch(
    /^worker never recovered from the kill of broker at 1\.200s: worker called process\.exit/,
  );
  for (const kind of ["kill", "stop"]) {
    const faults = [{ at: "1200ms", for: "500ms", [kind]: "worker" }];
    expect(simulate({ ...base, services, faults, expect: within("2s") }).verdicts["recovers"]).not.toBe("fail");
  }
});

test("a request that hangs and blocks its client fails, or qualifies the pass if the service still answers", () => {
  const hung = { ...base, services: { ...worker(), api: { run: "freezes.cjs" } }, expect: within("2s") };
  expect(simulate({ ...hung, test: "in-turn.mjs" }).verdicts["recovers"]).toBe("fail");
  const { verdict, unchecked } = simulate({ ...hung, test: "healthy.mjs" });
  expect([verdict, unchecked?.map(({ name }) => name)]).toEqual(["pass", ["progress"]]);
});

test("a recovery during the workload is held to the limit too", () => {
  // The fault ends at 1.7 s and the worker is back at 7.2 s. There are two calls in each second.
  const slow = { ...base, duration: "12s", services: worker({ RETRY_MS: "6000" }) };
  const [late, barely, inTime] = ["2s", "4500ms", "6s"].map((limit) => simulate({ ...slow, expect: within(limit) }));
  expect(late?.expectations[0]).toMatchObject({ verdict: "fail", detail: expect.stringContaining("7 calls failed") });
  expect([barely?.verdict, barely?.warnings]).toEqual(["pass", [expect.stringContaining("2 calls failed after it")]]);
  expect([inTime?.verdict, inTime?.warnings]).toEqual(["pass", undefined]);
  const retrying = { ...slow, test: "retries.mjs", workload: { clients: 1, think: "300ms" } };
  const verdicts = ["2s", "6s"].map((limit) => simulate({ ...retrying, expect: within(limit) }).verdicts["recovers"]);
  expect(verdicts).toEqual(["fail", "pass"]);
});

test("if no call follows the last fault, a second run makes one, and the first keeps its calls", () => {
  const early = { ...base, workload: { script: [{ at: "500ms", client: "c1" }] }, expect: within("2s") };
  const results = [worker(), worker({ RETRY_MS: "100" })].map((services) => simulate({ ...early, services }));
  expect(results.map(({ verdicts }) => verdicts["recovers"])).toEqual(["fail", "pass"]);
  expect(results.map(({ metrics }) => metrics["operations.invoked"])).toEqual([1, 1]);
});

test("a clock jump is over at once, and a drift is not", () => {
  const verdictWith = (skew: object) => {
    const faults = [{ at: "500ms", skew: { nodes: "worker", ...skew } }, ...base.faults];
    return simulate({ ...base, services: worker(), faults, expect: within("2s") }).verdicts["recovers"];
  };
  expect([verdictWith({ by: "1ms" }), verdictWith({ drift: "100ppm" })]).toEqual(["fail", undefined]);
});

test("the added calls of a test that has sold out count against nothing", () => {
  const [workload, faults] = [{ ...base.workload, until: "3s" }, [{ at: "1900ms", for: "50ms", pause: "worker" }]];
  const result = simulate({
    ...base,
    workload,
    faults,
    services: worker(),
    test: "sold-out.mjs",
    expect: within("9s"),
  });
  expect([result.verdict, result.unchecked, Number(result.recoveryCalls) > 5]).toEqual(["pass", undefined, true]);
});

test("it needs a test, and cannot be false", () => {
  expect(mistakes({ services: worker(), expect: { recovers: true } })).toEqual([expect.stringContaining("requires")]);
  expect(mistakes({ ...base, services: worker(), expect: { recovers: false } })).toEqual([
    "`recovers` cannot be false",
  ]);
});

test(
  "a hunt finds it, and its file has the limit and passes once the bug is fixed",
  { tags: ["slow"], timeout: 300_000 },
  async () => {
    const hunt = await splitbrain(["hunt", "s.yaml", "--workers", "1", "--json"], { cwd: folder });
    const [{ name, scenario, faults, operations }] = JSON.parse(hunt.stdout).failures;
    // The whole workload has 2 calls a second for 4 s. Over a hundred more wait for the recovery.
    expect(operations).toBeLessThanOrEqual(8);
    expect([name, faults]).toEqual(["recovers", 1]);
    expect(readFileSync(join(folder, scenario), "utf8")).toMatch(/within: (60s|1m)/);
    const codeWith = async (...set: string[]) =>
      (await splitbrain(["run", scenario, "--no-trace", ...set], { cwd: folder })).code;
    expect([await codeWith(), await codeWith("--set", "services.worker.env.RETRY_MS=100")]).toEqual([1, 0]);
  },
);
