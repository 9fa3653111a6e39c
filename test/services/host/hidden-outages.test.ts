// @module-tag extended
/** Systems that are partly out of service while calls succeed, each beside its correct version. */
import { expect, test } from "vitest";
import { run } from "../../runs.ts";
import { folders } from "../../guests/async/support.ts";
import { project } from "./support.ts";

const RESTARTED = `const isBroken = BUG && fs.existsSync("lock"); fs.writeFileSync("lock", "");`;
const programs = {
  db: `serve(() => {});`,
  breaker: `let isOpen = false;
    serve(async (url) => {
      if (url === "/read") return;
      if (BUG && isOpen) throw new Error("the breaker is open");
      await call("db").catch((error) => { isOpen = true; throw error; });
    });`,
  seats: `let left = 8; serve(() => assert(left-- > 0));`,
  audit: `serve(() => call(BUG ? "db:81" : "db").catch(() => {}));`,
  lock: `if (BUG && fs.existsSync("lock")) await sleep(1e6);
    fs.writeFileSync("lock", "");
    serve(() => {});`,
  worker: `for (;;) await sleep(400).then(() => call("db")).catch(() => BUG && process.exit(0));`,
  backoff: `let gate;
    serve(async () => {
      await gate;
      try { await call("db"); } catch (error) { gate = sleep(4000); throw error; }
    });`,
  strict: `serve((url) => assert(url === "/"));`,
  path: `serve(() => call(BUG ? "db/typo" : "db").catch(() => {}));`,
  host: `serve(() => call(BUG ? "database" : "db").catch(() => {}));`,
  local: `serve(() => call(BUG ? "localhost:81" : "db").catch((error) => console.log(error.cause.code)));`,
  fallback: `let isUp = true; serve(async () => { if (isUp || !BUG) isUp = await call("db").catch(() => false); });`,
  lenient: `serve(() => void call("db").catch(() => {}));`,
  finite: `let left = 5; serve(() => left-- > 0 && call("db"));`,
  proxy: `serve((url) => call("db" + url));`,
  balancer: `serve(() => call("db-2").catch(() => {}).then(() => call("db-1")));`,
  dirty: `${RESTARTED} serve(() => assert(!isBroken));`,
  hung: `${RESTARTED} serve(() => isBroken && sleep(1e6));`,
  moved: `${RESTARTED} serve(() => {}, isBroken ? 81 : 80);`,
  expiring: `let left = 9; serve(() => assert(!BUG || left-- > 0));`,
  periodic: `serve(() => {}); const timer = setInterval(() => call("db").catch(() => BUG && clearInterval(timer)), 1200);`,
  checked: `export { client } from "./test.mjs"; export const check = () => call("api");`,
  fragile: `serve(() => {}); for (;;) await sleep(100).then(() => call("db"));`,
  negative: `export const client = async () => assert.equal((await fetch("http://api/typo")).status, 500);`,
  sticky: `import dns from "node:dns/promises";
    export async function client() {
      const all = await dns.lookup("api", { all: true });
      assert(await call(all.map((one) => one.address).sort()[0]));
    }`,
  failover: `export const client = async ({ iteration }) => assert(await call(iteration ? "api-2" : "api-1"));`,
  test: `export const client = async ({ iteration }) => assert(await call(iteration % 3 ? "api/read" : "api/write"));`,
};
const HEAD = `import assert from "node:assert"; import fs from "node:fs";
  import { BUG, call, serve, sleep } from "./common.mjs";\n`;
const { simulate, parse } = project(
  folders()({
    ...Object.fromEntries(Object.entries(programs).map(([name, text]) => [`${name}.mjs`, HEAD + text])),
    "common.mjs": `import http from "node:http";
      export const { BUG } = process.env;
      export const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
      export const serve = (handle, port = 80) => http.createServer(async ({ url }, response) => {
        try { await handle(url); } catch { response.statusCode = 500; }
        response.end();
      }).listen(port);
      export async function call(place) {
        const response = await fetch("http://" + place, { signal: AbortSignal.timeout(500) });
        await response.text();
        if (!response.ok) throw new Error("status " + response.status);
        return true;
      }`,
  }),
);

const db = { run: "db.mjs" };
const base = { test: "test.mjs", duration: "12s", workload: { clients: 1, rate: "6/s" } };
const kill = (node: string, at = "1s") => ({ faults: [{ at, for: "1s", kill: node }] });
const recovers = { expect: { recovers: { within: "1s" } } };

test.each([
  ["breaker", kill("db"), /^`GET \/write` on api returned errors such as 500 to all \d+ requests since 1\.\d+s$/],
  ["audit", {}, /^db refused every connection from api$/],
  ["lock", kill("api", "8s"), /^api was still not listening 3s after its restart$/],
])("only the broken version of %s qualifies its pass", (name, faults, text) => {
  const resultWith = (env: object) =>
    simulate({ ...base, ...faults, services: { db, api: { run: `${name}.mjs`, env } } });
  expect(resultWith({ BUG: "1" }).unchecked?.[0]?.text).toMatch(text);
  const { verdict, unchecked, warnings } = resultWith({ BUG: "" });
  expect({ verdict, unchecked, warnings }).toEqual({ verdict: "pass" });
});

/** What qualifies the pass of services that are given as `program` or `program*count`. */
function remarksOn(given: { [name: string]: string }, more: object, BUG = ""): string[] {
  const entries = Object.entries(given).map(([name, text]) => {
    const [program, count] = text.split("*");
    return [name, { run: `${program}.mjs`, env: { BUG }, ...(count && { count: Number(count) }) }];
  });
  const {
    verdict,
    unchecked = [],
    warnings = [],
  } = simulate({ ...base, ...more, services: Object.fromEntries(entries) });
  expect(verdict).toBe("pass");
  return [...unchecked.map(({ text }) => text), ...warnings];
}

test.each([
  ["path", "strict", {}, /^`GET \/typo` on db returned errors such as 500 to all \d+ requests from api/],
  ["host", "db", {}, /^lookups of the host `database` kept failing/],
  ["local", "db", {}, /^api kept logging `ECONNREFUSED`/],
  ["fallback", "db", kill("db"), /^api has sent nothing to db since 1\.\d+s/],
  ["lenient", "dirty", kill("db"), /^`GET \/` on db returned errors such as 500 .* from api since 2/],
  ["lenient", "expiring", {}, /^`GET \/` on db returned errors such as 500 .* from api since/],
  ["periodic", "db", { ...kill("db", "2s"), test: "checked.mjs" }, /^api has sent nothing to db since 2\.4/],
  ["lenient", "hung", kill("db"), /^db has responded to none of its \d+ requests/],
  ["lenient", "moved", kill("db"), /^db has refused every connection from api since 1/],
  ["balancer", "dirty*2", kill("db-2"), /^db-2 returned 500 to its last requests/],
  ["balancer", "lock*2", kill("db-2"), /^db-2 was still not listening 10s after its restart/],
])("the api %s hides an outage of the db %s only from the test", (api, db, faults, text) => {
  expect(remarksOn({ db, api }, faults, "1")[0]).toMatch(text);
  expect(remarksOn({ db, api }, faults)).toEqual([]);
});

test("a worker that crashes during a fault qualifies the pass only if it stays down", () => {
  const harmWith = (restart: string) =>
    simulate({ ...base, ...kill("db"), services: { db, api: db, worker: { run: "fragile.mjs", restart } } }).unchecked;
  expect(harmWith("no")?.[0]?.text).toBe("worker crashed after a fault, and stayed down");
  expect(harmWith("always")).toBeUndefined();
});

test("`recovers` does not blame a fault that began after the service had exited", () => {
  const faults = [...kill("db").faults, { at: "2100ms", for: "1s", isolate: "api" }];
  const script = ["500ms", "2200ms", "4s"].map((at) => ({ at, client: "c1" }));
  const services = { db, api: { run: "fragile.mjs", restart: "no" } };
  const { expectations } = simulate({ ...base, ...recovers, faults, services, workload: { script } });
  expect(expectations[0]?.detail).toMatch(/^api never recovered from the kill of db at 1/);
});

test("a rerun tests the instance that no client reached", () => {
  const more = { faults: [...kill("api-2").faults, { at: "1s", for: "10ms", pause: "api-1" }], test: "sticky.mjs" };
  expect(remarksOn({ api: "dirty*2" }, more, "1")).toEqual([expect.stringMatching(/^nothing connected to api-2/)]);
  expect(remarksOn({ api: "dirty*2" }, more)).toEqual([]);
});

test("neither work that has run out nor an error that the test asked for is an outage", () => {
  expect(remarksOn({ db: "db", api: "finite" }, kill("db"))).toEqual([]);
  expect(remarksOn({ db: "strict", api: "proxy" }, { test: "negative.mjs" })).toEqual([]);
});

test("an endpoint may fail for a few seconds if `recovers` allows that", () => {
  const services = { db, api: { run: "breaker.mjs", env: { BUG: "1" } } };
  const namesWith = (within: string) =>
    simulate({ ...base, ...kill("db"), services, expect: { recovers: { within } } }).unchecked?.map(({ name }) => name);
  expect(namesWith("3s")).toContain("endpoints");
  expect(namesWith("60s")).not.toContain("endpoints");
});

test("calls that succeeded during a fault are evidence, if the service sells out after it", () => {
  const script = [1, 2, 3, 4, 5, 6, 7, 8, 20, 21, 22, 23].map((step) => ({ at: `${step * 300}ms`, client: "c1" }));
  const services = { db, api: { run: "seats.mjs" } };
  const { verdicts } = simulate({ ...base, ...kill("db", "200ms"), ...recovers, services, workload: { script } });
  expect(verdicts).toEqual({ client: "pass" });
});

test("a report notes an instance that nothing used after its restart", () => {
  const scenario = { ...base, ...kill("api-1"), ...recovers, services: { api: { ...db, count: 2 } } };
  expect(simulate({ ...scenario, test: "failover.mjs" }).notes).toEqual([
    expect.stringMatching(/^nothing connected to api-1 after/),
  ]);
});

test("a worker that shares a module with a server need not listen", () => {
  const { verdict, warnings } = simulate({ ...base, services: { db, api: db, worker: { run: "worker.mjs" } } });
  expect({ verdict, warnings }).toEqual({ verdict: "pass" });
});

test("a request that finished after its caller gave up is not shown as stuck", () => {
  const scenario = parse({ ...base, ...kill("db"), ...recovers, services: { db, api: { run: "backoff.mjs" } } });
  const { result } = run(scenario, { explains: true });
  expect(result.verdict).toBe("fail");
  expect(JSON.stringify(result)).toContain('"type":"wait"');
  expect(JSON.stringify(result)).not.toContain('"type":"suspended"');
});
