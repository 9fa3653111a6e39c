/** A broken test, or a broken system under a test, must not pass. */
import { readdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { withoutIds } from "../../../sim/services/verdict/test-calls.ts";
import { slow } from "../../cases.ts";
import { splitbrain } from "../../cli/cli.ts";
import { ROOT } from "../../house/source.ts";
import { folders } from "../../guests/async/support.ts";
import { project } from "./support.ts";

const HEAD = `import assert from "node:assert/strict";
  const get = async (path = "") => (await fetch("http://api/" + path)).text();
  const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));\n`;

const tests = {
  sound: `export const client = async () => assert.equal(await get(), "ok");
    export function check() { assert(true); assert.ok(1); assert.deepEqual([1], [1]); }`,
  silent: `export const client = get;`,
  emptyLoop: `export const client = async () => assert(await get());
    export function check() { for (const one of []) assert(one); }`,
  library: `import { invariant } from "library"; export const client = async () => invariant(await get());`,
  swallowed: `export async function client() { try { assert.equal(await get(), "no"); } catch {} }`,
  untrue: `export const check = () => false;`,
  wrapped: `export function client() {
    try { assert.fail("deep"); } catch (cause) { throw new Error("a", { cause: new AggregateError([cause]) }); } }`,
  typo: `export function client({ iteration }) { assert(true); if (iteration === 9) asert(false); }`,
  typoOnce: `let attempts = 0; export const check = () => attempts++ > 0 || asert(false);`,
  mostly: `export function client({ iteration }) { assert(true); if (iteration > 1) throw new Error("no order " + iteration); }`,
  retried: `let attempts = 0; export const check = () => assert(attempts++ > 0, "charged twice");`,
  racing: `export const client = ({ iteration }) => get(iteration === 9 ? "hang" : "");
    export const check = () => assert.fail("half done");`,
  slow: `export const setup = () => sleep(20_000);
    export const client = async () => assert(await get());`,
  brief: `export const setup = () => sleep(200);
    export const client = async () => assert(await get());`,
  chai: `import { expect } from "chai"; export const client = async () => expect(await get()).to.equal("ok");`,
  vitest: `import { expect } from "vitest"; export const client = async () => expect(await get()).toHaveLength(2);`,
  caught: `export const client = get; export function check() { assert(1); try { assert(0); } catch {} }`,
  onlyCaught: `export const client = get; export function check() { try { assert(0); } catch {} }`,
  logged: `export const client = get; export function check() { assert(1); console.assert(false); }`,
  polled: `export const client = get;
    export async function check() { for (let n = 0; ; n++) try { return assert(n > 2); } catch { await sleep(9); } }`,
  unawaited: `export const client = get; export const check = () => assert.ok(get());`,
  unawaitedExpect: `import { expect } from "vitest"; export const client = () => void expect(get()).toBeTruthy();`,
  awaited: `import { expect } from "vitest"; export async function client() {
    await assert.doesNotReject(get()); await expect(get()).resolves.toBe("ok"); }`,
  offline: `export const client = () => fetch("http://api:81/").catch(() => {}); export const check = () => true;`,
  errors: `export const client = ({ iteration }) => get(iteration < 7 ? "500" : ""); export const check = () => true;`,
  notFound: `import http from "node:http"; export const check = () => true;
    export const client = () => new Promise((done) => http.get("http://api/404", (got) => done(got.resume())));`,
  conflicts: `export const client = ({ iteration }) => get(iteration ? "409" : ""); export const check = () => true;`,
  denied: `export const client = async () => assert.equal((await fetch("http://api/401")).status, 401);`,
  noMatcher: `import { expect } from "vitest"; export function check() { expect(1).toBe(1); expect(false); }`,
  uncalledMatcher: `import { expect } from "vitest"; export function check() { expect(null).not.toBeNull; }`,
  matchers: `import { expect } from "vitest"; expect.extend({ toBeOdd: (n) => ({ pass: n % 2 === 1 }) });
    export function check() { expect(1).toBeOdd(); expect({ a: 1 }).toMatchObject({}); expect(true).to.be.true;
      expect([1]).to.include(1).and.have.length.above(0); expect(() => null.a).toThrow(); }`,
  forEqual: `export const check = () => assert([1].length, [1, 2].length);`,
  ofFunction: `export const check = () => assert.ok(() => false);`,
  filtered: `export const check = () => assert.ok([1].filter((n) => n === 2));`,
  wrongField: `export const check = () => assert.equal([1].size, [].size);`,
  absent: `export function check() { assert(true, 200); assert.ok({ a: [] }.a); for (const one of [{}, { a: 1 }]) assert.equal(one.a, one.a);
    assert.equal({}.a,
      undefined); }`,
  returnsFalse: `export const client = async ({ iteration }) => (await get(), iteration > 2); export const check = () => true;`,
  someFail: `export async function client({ iteration }) { assert(await get()); if (iteration === 4) [].contains(1); }`,
  wedged: `export const client = async ({ iteration }) => assert(await get(iteration > 5 ? "hang" : ""));`,
  helper: `export const loader = () => get(); export const checks = async () => assert(await loader());
    export const check = () => checks();`,
  forgotten: `export const check = () => true; export function checkBalances() {}`,
  onlyHelper: `export function verify() {}`,
  misspelt: `export const client = get; export function checks() {}`,
  leak: `export async function client() { assert.equal(await (await fetch("http://gateway/")).text(), "ok"); }`,
};

const folder = folders()({
  ...Object.fromEntries(Object.entries(tests).map(([name, text]) => [`${name}.mjs`, HEAD + text])),
  "node_modules/library/index.js": `exports.invariant = (holds) => require("assert")(holds);`,
  "api.cjs": `require("http").createServer(({ url }, response) => {
    response.statusCode = Number(url.slice(1)) || 200;
    if (url !== "/hang") response.end("ok");
  }).listen(80);`,
  "dies.cjs": `setTimeout(() => { throw new Error("out of order"); }, 2500);`,
  "broken.cjs": `throw new Error("DATABASE_URL is not set");`,
  "gateway.cjs": `require("http").createServer((_, response) =>
    fetch("http://api/", { signal: AbortSignal.timeout(300) }).then(
      () => response.end("ok"),
      () => (process.env.FIXED ? response.destroy() : response.end("made up")))).listen(80);`,
  "leak.yaml": JSON.stringify({
    version: 1,
    services: { gateway: { run: "gateway.cjs", reliable: true }, api: { run: "api.cjs" } },
    test: "leak.mjs",
    duration: "3s",
    workload: { clients: 1, rate: "4/s" },
    faults: [{ random: { kinds: ["kill"], nodes: "api" } }],
  }),
});
for (const name of ["chai", "vitest"])
  symlinkSync(join(ROOT, "node_modules", name), join(folder, "node_modules", name));

const { simulate } = project(folder);
const services = { api: { run: "api.cjs" } };
/** Ten calls, at 0.4 s, 0.8 s and so on. */
const workload = { clients: 1, rate: "2.5/s", arrivals: "regular", until: "4100ms" };
const run = (name: keyof typeof tests, more = {}) => simulate({ services, test: `${name}.mjs`, workload, ...more });

test.each([
  ["sound", "pass", /10 of 10 calls succeeded, and 10 assertions held\. 3 assertions held/],
  ["chai", "pass", /10 assertions held/],
  ["vitest", "pass", /10 assertions held/],
  ["retried", "pass", /in attempt 2\. Attempt 1 failed with AssertionError: charged twice/],
  ["silent", "unknown", /no assertion was evaluated/],
  ["emptyLoop", "unknown", /evaluated no assertion/],
  ["library", "unknown", /no assertion was evaluated/],
  ["swallowed", "unknown", /no assertion was evaluated/],
  ["mostly", "unknown", /8 of the 10 calls .* 8 calls threw Error: no order 2 \(mostly\.mjs:4\)/],
  ["unawaited", "unknown", /promise was asserted .* at unawaited\.mjs:4/],
  ["unawaitedExpect", "unknown", /promise was asserted .* at unawaitedExpect\.mjs:4/],
  ["onlyCaught", "unknown", /evaluated no assertion/],
  ["racing", "unknown", /1 call still in flight/],
  ["untrue", "fail", /`check` returned false/],
  ["wrapped", "fail", /AssertionError: deep/],
  ["typo", "fail", /ReferenceError: asert is not defined/],
  ["typoOnce", "fail", /ReferenceError: asert is not defined/],
] as const)("the test %s is a %s", (name, verdict, pattern) => {
  const result = run(name);
  const details = result.expectations.map(({ detail }) => detail).join(" ");
  expect([result.verdict, details]).toEqual([verdict, expect.stringMatching(pattern)]);
});

test.each([
  ["caught", "the test ignored a failed assertion at caught.mjs:4"],
  ["logged", "the test ignored a failed assertion at logged.mjs:4"],
  ["offline", "no call of `client` sent data to a service"],
  ["errors", "7 of 10 calls ignored an HTTP error such as 500"],
  ["notFound", "10 of 10 calls ignored an HTTP error such as 404"],
  ["noMatcher", "the assertion at noMatcher.mjs:4 calls no matcher"],
  ["uncalledMatcher", "the assertion at uncalledMatcher.mjs:4 calls no matcher"],
  ["forEqual", "the assertion at forEqual.mjs:4 takes its second value as a message"],
  ["ofFunction", "the assertion at ofFunction.mjs:4 tests a function without calling it"],
  ["filtered", "the assertion at filtered.mjs:4 tests an array, which is truthy even when empty"],
  ["wrongField", "the assertion at wrongField.mjs:4 compared only undefined with undefined"],
  ["returnsFalse", "3 calls of `client` returned false and counted as successful"],
  ["someFail", "1 of 10 calls failed while no fault was active"],
  ["wedged", "4 of 10 calls failed while no fault was active"],
  ["forgotten", "nothing calls the test's `checkBalances`"],
  ["matchers", undefined],
  ["absent", undefined],
  ["helper", undefined],
  ["sound", undefined],
  ["polled", undefined],
  ["awaited", undefined],
  ["conflicts", undefined],
  ["denied", undefined],
] as const)("the pass of the test %s is qualified by: %s", slow, (name, text) => {
  const { verdict, unchecked } = run(name);
  expect([verdict, unchecked?.[0]?.text]).toEqual(["pass", text]);
});

test("crashes qualify a pass, unless a fault or an expectation accounts for them", () => {
  const harmWith = (more: object) =>
    run("sound", { services: { ...services, worker: { run: "dies.cjs" } }, ...more }).unchecked?.[0]?.text;
  expect(harmWith({})).toBe("worker crashed 2 times while no fault was active");
  expect(harmWith({ expect: { "process.crashes": "<= 2" } })).toBeUndefined();
  expect(harmWith({ faults: [{ at: "2s", for: "2s", slow: { nodes: "all", by: "1ms" } }] })).toBeUndefined();
});

test("an expectation on availability accounts for failed calls", () => {
  const { verdict, unchecked } = run("someFail", { expect: { availability: ">= 90%" } });
  expect([verdict, unchecked]).toEqual(["pass", undefined]);
});

test("a pass is qualified if the calls never succeed again after a fault, or if no fault takes effect", () => {
  const harmWith = (fault: object) => run("sound", { faults: [fault] }).unchecked?.[0]?.text;
  expect(harmWith({ at: "2200ms", for: "2s", kill: "api" })).toMatch(/^none of the last 5 calls succeeded, from 2\.4/);
  expect(harmWith({ at: "2200ms", for: "1s", kill: "api" })).toBeUndefined();
  expect(harmWith({ when: "acknowledgement", nth: 99, kill: "api" })).toBe("no fault affected any node");
});

test("a misspelt hook, or a test without any, is an input error", () => {
  expect(() => run("onlyHelper")).toThrow(/exports neither/);
  expect(() => run("misspelt")).toThrow(/exports `checks`.*did you mean `check`/);
});

test("a service that never starts makes the verdict unknown, although the test does not need it", () => {
  const { verdicts } = run("sound", { services: { ...services, worker: { run: "broken.cjs" } } });
  expect(verdicts).toEqual({ startup: "unknown", client: "pass", check: "pass" });
});

test("a fault excuses the calls that fail during it, and is counted if it meets one", () => {
  const faults = [
    { at: "1s", for: "3050ms", kill: "api" },
    { at: "4500ms", for: "10ms", pause: "api" },
  ];
  const { verdict, services: found, metrics } = run("sound", { faults });
  expect([verdict, metrics["operations.ok"], found?.faultsDuringCalls]).toEqual(["pass", 2, 1]);
});

test("a call that hangs after a fault does not hide a failure that repeats", () => {
  const faults = [{ at: "1s", for: "10ms", pause: "api" }];
  expect(run("racing", { faults }).verdicts["check"]).toBe("fail");
});

test("a slow setup postpones the calls, the faults and the end alike", () => {
  const faults = [{ every: "1s", between: ["1s", "3s"], for: "10ms", pause: "api" }];
  const longSetup = run("slow", { faults, duration: "21s" });
  const delayNs = longSetup.services?.delayNs as number;
  // The first call was due at 0.4 s.
  expect(Math.round(delayNs / 1e8)).toBe(196);
  expect([longSetup.verdict, longSetup.metrics["operations.ok"]]).toEqual(["pass", 10]);
  expect(longSetup.faults.map(({ fromNs }) => fromNs - delayNs)).toEqual([1e9, 2e9]);
  expect(longSetup.virtualTimeNs).toBe(21e9 + delayNs);
});

test("regular calls that a brief setup has made overdue start at once", () => {
  const { verdict, metrics } = run("brief", { workload: { ...workload, rate: "20/s", until: "3010ms" } });
  expect([verdict, metrics["operations.ok"]]).toEqual(["pass", 60]);
});

test("errors are grouped without their ids, but with their addresses and statuses", () => {
  expect(withoutIds("order 17: 503 from api-1:81 (ECONNREFUSED 10.0.0.1:81)")).toBe(
    "order N: 503 from api-N:81 (ECONNREFUSED 10.0.0.1:81)",
  );
});

test("a shrunk failure passes once the bug is fixed", slow, async () => {
  const cwd = folder;
  expect((await splitbrain(["hunt", "leak.yaml", "--workers", "1", "--out", "found"], { cwd })).code).toBe(1);
  const file = `found/${readdirSync(join(folder, "found")).find((name) => name.endsWith(".failure.yaml"))}`;
  const codeWith = async (...set: string[]) => (await splitbrain(["run", file, "--no-trace", ...set], { cwd })).code;
  expect([await codeWith(), await codeWith("--set", "services.gateway.env.FIXED=1")]).toEqual([1, 0]);
});
