import { expect, test } from "vitest";
import { folders } from "../../guests/async/support.ts";
import { project } from "./support.ts";

const folder = folders()({
  "api.mjs": `import http from "node:http";
    await new Promise((resolve) => setTimeout(resolve, 700));
    let count = 0;
    http.createServer(async ({ url }, response) => {
      if (url === "/hang") await new Promise(() => {});
      response.end(String((count += 1)));
    }).listen(80);`,
  "counts.ts": `import assert from "node:assert";
    const get = async () => Number(await (await fetch("http://api")).text());
    const calls: string[] = [];
    export const setup = async () => assert.equal(await get(), 1);
    export async function client({ id, iteration }) { await get(); calls.push(id + ":" + iteration); }
    export async function check() { console.log(calls.join(), await get()); }`,
  "node_modules/broker/index.js": "exports.messages = async function* () { yield await new Promise(() => {}); };",
  "idle.mjs": `import broker from "broker";
    setInterval(() => {}, 1e6);
    for await (const message of broker.messages()) console.log(message);`,
  // As in TypeScript's output, the source map leaves out the helper on the first line.
  "node_modules/compiled/index.js": [
    "function next() { return new Promise(() => {}); }",
    "exports.messages = { [Symbol.asyncIterator]: () => ({ next }) };",
    "//# sourceMappingURL=index.js.map",
  ].join("\n"),
  "node_modules/compiled/index.js.map": `{ "version": 3, "sources": ["index.ts"], "names": [], "mappings": ";AAAA" }`,
  "compiled.mjs": `import broker from "compiled";
    setInterval(() => {}, 1e6);
    for await (const message of broker.messages) console.log(message);`,
  "late.ts": `let attempts = 0; export function check() { if ((attempts += 1) < 3) throw new Error("not yet"); }`,
  "never.ts": `export function check() { throw new Error("wrong"); }`,
  "stuck.ts": `export const check = () => new Promise(() => {});`,
  "throws.ts": `export function client() { throw new Error("down"); }\nexport function check() {}`,
  "down.ts": `export const client = () => fetch("http://nowhere");\nexport const check = client;`,
  "hangs.ts": `export const client = ({ iteration }) => fetch(iteration === 1 ? "http://api/hang" : "http://api");
    export function check() {}`,
  "setup.ts": `export const setup = () => fetch("http://nowhere");\nexport function client() {}`,
  "vitest.ts": `import { expect } from "vitest";
    export function client({ iteration }) { console.log("\\x1b[33mcall\\x1b[39m", iteration); expect({ iteration }).toEqual({ iteration: 0 }); }`,
});
const { simulate } = project(folder);
const services = { api: { run: "api.mjs" } };
const script = ["c2", "c1", "c2"].map((client, at) => ({ at: `${at}s`, client }));

test("setup waits for the server, the calls and faults wait for setup, and check sees the calls' variables", () => {
  const faults = [{ at: "100ms", for: "10ms", pause: "api" }];
  const result = simulate({ services, test: "counts.ts", workload: { script }, faults });
  expect([result.verdicts, result.lines]).toEqual([{ client: "pass", check: "unknown" }, ["2:0,1:0,2:1 5"]]);
  expect(result.faults[0]?.fromNs).toBeGreaterThan(700e6);
});

test("each client has its own machine", () => {
  const faults = [{ at: "800ms", block: { from: "c1", to: "api" } }];
  expect(simulate({ services, test: "counts.ts", workload: { script }, faults }).lines).toEqual(["2:0,2:1 4"]);
});

test.each([
  ["late.ts", { check: "pass" }],
  ["never.ts", { check: "fail" }],
  ["stuck.ts", { check: "unknown" }],
  ["throws.ts", { client: "unknown", check: "pass" }],
  ["down.ts", { client: "unknown", check: "unknown" }],
  ["setup.ts", { setup: "fail" }],
])("the verdict on %s is %j", (file, verdicts) => {
  expect(simulate({ services, test: file, workload: { script } }).verdicts).toEqual(verdicts);
});

test("a promise that never settles is reported with its line, and does not fail the run", () => {
  const { verdicts, warnings } = simulate({ services, test: "hangs.ts", workload: { script } });
  expect([verdicts["client"], ...(warnings ?? [])]).toEqual([
    "pass",
    "1 call of `client` never returned",
    expect.stringContaining("1 promise created at api.mjs:5 never settled"),
  ]);
});

test("a consumer that waits for its next message in `for await` has no unsettled promise", () => {
  const both = { ...services, consumer: { run: "idle.mjs" }, compiled: { run: "compiled.mjs" } };
  const { warnings = [] } = simulate({ services: both, test: "hangs.ts", workload: { script } });
  expect(warnings.filter((one) => one.includes("never settled"))).toEqual([expect.stringContaining("api.mjs:5")]);
});

test("vitest's expect fails the run, with its message, its line and the last log lines", () => {
  const [failure] = simulate({ services, test: "vitest.ts", workload: { script } }).services?.failures ?? [];
  expect(failure).toMatchObject({
    name: "client",
    node: "c2",
    message: "AssertionError: expected { iteration: 1 } to deeply equal { iteration: +0 }",
    stack: expect.stringContaining("vitest.ts:2:"),
  });
  expect(failure?.logs.map(({ node, text }) => `${node} ${text}`)).toEqual(["c2 call 0", "c1 call 0", "c2 call 1"]);
});

test("the same seed gives the same run, also in another copy of the loader", () => {
  const scenario = { services, test: "counts.ts", faults: [{ random: {} }], seed: 4 };
  expect(project(folder).simulate(scenario).digest).toBe(simulate(scenario).digest);
});
