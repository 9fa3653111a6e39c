/** The cause of a failed test, on services whose bugs are on known lines. */
import { expect, test } from "vitest";
import { parse as parseYaml } from "yaml";
import { involvedIn } from "../../../sim/services/cause/data/involved.ts";
import { DataRecorder } from "../../../sim/services/cause/data/recorder.ts";
import { storyLines } from "../../../sim/explain/data/report.ts";
import { run } from "../../runs.ts";
import { changedServices } from "../../../viz/worker/changedServices.ts";
import { dataSequenceOf } from "../../../viz/worker/sequence/of-data.ts";
import { folders } from "../../guests/async/support.ts";
import { project } from "./support.ts";

const lines = (...texts: string[]): string => texts.join("\n");
const HEAD = `import { createServer } from "node:http"; import fs from "node:fs"; import { call } from "./call.js";`;
const serve = (...body: string[]): string =>
  lines(`${HEAD} let n = 0; createServer(async (request, response) => {`, ...body, "}).listen(80);");

const files = {
  "call.js": lines(
    "export async function call(method, url, body) {",
    "  await null;",
    "  return (await fetch(url, { method, body, signal: AbortSignal.timeout(200) })).text();",
    "}",
  ),
  "store.js": serve(
    `if (request.method === "PUT") for await (const chunk of request) n = Number(chunk);`,
    `if (request.method === "POST") n += 1;`,
    "response.end(String(n));",
  ),
  "racy.js": serve(
    `const seen = await call("GET", "http://store/n");`,
    `await call("PUT", "http://store/n", String(Number(seen) + 1));`,
    "response.end();",
  ),
  "retry.js": serve(
    `for (;;) try { await call("POST", "http://store/n"); break; } catch {}`, //
    "response.end();",
  ),
  "memory.js": serve(
    `if (request.method === "GET") return response.end(String(n));`,
    "const seen = n;",
    "await new Promise((resolve) => setTimeout(resolve, 50));",
    "response.end(String((n = seen + 1)));",
  ),
  "file.js": serve(
    `if (request.method === "POST") fs.appendFileSync("log", "x");`,
    `response.end(String(fs.existsSync("log") ? fs.readFileSync("log").length : 0));`,
  ),
  "test.js": lines(
    `import assert from "node:assert"; import { call } from "./call.js"; let calls = 0;`,
    `export async function client() { await (await fetch("http://api/", { method: "POST" })).text(); calls += 1; }`,
    `export async function check() { assert.equal(Number(await call("GET", "http://store/n")), calls, "wrong"); }`,
  ),
};
const { parse } = project(folders()(files));

function scenarioOf(api: string, times: readonly string[], faults: readonly object[] = []) {
  const hasStore = api === "racy.js" || api === "retry.js";
  const services = hasStore
    ? { api: { run: `./${api}` }, store: { run: "./store.js" } }
    : { api: { run: `./${api}`, hosts: "store" } };
  const workload = { clients: 2, script: times.map((at, nth) => ({ at, client: `c${(nth % 2) + 1}` })) };
  return parse({ services, test: "./test.js", duration: "4s", network: { latency: "1ms" }, workload, faults });
}

function explained(...settings: Parameters<typeof scenarioOf>) {
  const { result } = run(scenarioOf(...settings), { explains: true });
  const { story } = result.services!.failures[0]!;
  return { digest: result.digest, story: story!, pattern: story!.pattern, lines: storyLines(story!) };
}

const RACE = ["10ms", "10ms", "500ms", "900ms"];

test("a lost update names the callers of a shared helper in ten lines, and tracing leaves the run as it is", () => {
  const { lines, digest } = explained("racy.js", RACE);
  expect(lines[0]).toBe("Lost update: A and B both read /n = 0 at racy.js:2, then both wrote /n = 1 at racy.js:3.");
  expect(lines.filter((line) => line.endsWith("[call.js:3 ← racy.js:3]"))).toHaveLength(2);
  expect(lines.length).toBeLessThanOrEqual(10);
  expect(digest).toBe(run(scenarioOf("racy.js", RACE)).result.digest);
});

test("the racing calls are found among the others without tracing", () => {
  const scenario = scenarioOf("racy.js", RACE);
  const recorder = new DataRecorder({ nodes: scenario.world.nodes, clients: ["c1", "c2", "test"] });
  const { result } = run(scenario, { sinks: [recorder] });
  const { suspects, touching } = involvedIn(recorder.finish(), result.services!.failures[0]!);
  expect(suspects.calls.map(({ operation }) => operation)).toEqual([0, 1]);
  expect(touching.calls).toHaveLength(4);
});

test("the replay puts the data between the two requests", () => {
  const { lifelines, sequence } = dataSequenceOf(explained("racy.js", RACE).story);
  expect(lifelines.map(({ name }) => name)).toEqual(["A on api", "store", "B on api"]);
  const arrows = sequence.filter(({ type }) => type === "message").map(({ from, to, label }) => [from, to, label]);
  expect(arrows).toEqual([
    [0, 1, "GET /n"],
    [2, 1, "GET /n"],
    [0, 1, "PUT /n 1"],
    [2, 1, "PUT /n 1"],
  ]);
});

test("What if gives a scenario that has the fault, or none", () => {
  const verdictOf = (source: string, change: Parameters<typeof changedServices>[1]) => {
    const changed = changedServices({ scenario: "s", seed: 1, source }, change) as { source: string };
    return { ...changed, verdict: run(parse(parseYaml(changed.source))).result.verdict };
  };
  const fault = "{ at: 600ms, for: 10ms, crash: api }";
  const crashed = verdictOf(scenarioOf("file.js", ["10ms", "2s"]).source, { type: "fault", name: "crash", fault });
  expect(crashed.verdict).toBe("fail");
  expect(verdictOf(crashed.source, { type: "faultless", name: "calm" }).verdict).toBe("pass");
});

const lostReply = { at: "500ms", for: "150ms", block: { from: "store", to: "api" } };

test.each([
  ["retry.js", [lostReply], "retry", "no confirmation of its write at retry.js:2"],
  ["file.js", [{ at: "600ms", for: "10ms", crash: "api" }], "unsynced-write", "changed log at file.js:2"],
  ["memory.js", [{ at: "600ms", for: "10ms", kill: "api" }], "memory-only", "responded with success at memory.js:5"],
])("%s with its fault has its pattern", (api, faults, pattern, text) => {
  const story = explained(api, ["10ms", "500ms"], faults);
  expect(story.pattern).toBe(pattern);
  expect(story.lines[0]).toContain(text);
});

test.each([
  ["racy.js", RACE, [], "sequence"],
  ["retry.js", ["10ms", "500ms"], [lostReply], "postponed"],
  ["file.js", ["10ms"], [{ at: "600ms", for: "10ms", crash: "api" }], "lossless"],
  ["memory.js", ["10ms"], [{ at: "600ms", for: "10ms", kill: "api" }], "withheld"],
])("the story of %s stores the experiment that passed", (api, times, faults, type) => {
  expect(explained(api, times, faults).story.experiment?.type).toBe(type);
});

test("a race that is beside the point gets no name, because the run also fails without it", () => {
  const { pattern, lines } = explained("racy.js", RACE, [{ at: "2s", for: "10ms", kill: "store" }]);
  expect(pattern).not.toBe("lost-update");
  expect(lines).toContainEqual(expect.stringContaining("store is killed"));
});

test("a race on a variable is shown without a name, because the trace has no reads of memory", () => {
  const { pattern, lines } = explained("memory.js", RACE);
  expect(pattern).toBeUndefined();
  expect(lines[0]).toContain("A and B were both waiting at memory.js:4");
  expect(lines.filter((line) => line.endsWith("responds 200 1  [memory.js:5]"))).toHaveLength(2);
});
