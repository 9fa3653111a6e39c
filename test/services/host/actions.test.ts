import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";
import { untestedEntries } from "../../../sim/campaign/ledger/words.ts";
import { scenarioOf } from "../../../sim/campaign/jobs/scenario.ts";
import { planHunt } from "../../../sim/app/hunt/plan.ts";
import { splitbrain } from "../../cli/cli.ts";
import { folders } from "../../guests/async/support.ts";
import { project } from "./support.ts";
import { slow, slowCases } from "../../cases.ts";

/** The bug: kv-1 stops serving for good if the target of a transfer does not answer. */
const SERVER = `import { createServer } from "node:http";
  let isStuck = false;
  createServer(async ({ url }, response) => {
    if (url !== "/") await fetch("http:/" + url, { signal: AbortSignal.timeout(100) }).catch(() => (isStuck = true));
    response.end(String(isStuck));
  }).listen(80);`;
const TEST = `import assert from "node:assert";
  export const client = async () => assert.equal(await (await fetch("http://kv-1/")).text(), "false");
  export const leader = () => "kv-1";
  export const actions = {
    transfer: ({ node, signal }) => fetch("http://kv-1/" + node, { signal }),
    print: ({ node, leader, nodes }) => console.log(node, leader, nodes.join()),
    refused() { throw new Error("not now"); },
  };`;
const scenario = {
  version: 1,
  services: { kv: { run: "server.mjs", count: 3 } },
  test: "test.mjs",
  duration: "4s",
  workload: { service: "kv", clients: 1, rate: "4/s" },
};
const create = folders();
const cwd = create({
  "server.mjs": SERVER,
  "test.mjs": TEST,
  "own.mjs": `${TEST}; export const setup = () => Object.keys(actions);`,
  "false.mjs": TEST.replace(/throw .*;/, "return false;"),
  "singular.mjs": TEST.replace("const actions", "const action"),
  "picky.mjs": TEST.replace(/transfer:.*/, 'picky({ node }) { if (node !== "kv-2") throw new Error("no"); },'),
  "asserting.mjs": TEST.replace(/print:.*/, 'print: () => fetch("http://kv-2/").catch(() => assert.fail("down")),'),
  "typo.mjs": TEST.replace("new Error", "new Eror"),
  "operations.mjs": TEST.replace(/export const client.*/, "export const operations = { read() {}, write() {} };"),
  "printing.mjs": `const print = ({ node }) => (console.log(node), null);
    export const operations = { read: print, write: print };`,
  "s.yaml": JSON.stringify(scenario),
});
const { simulate, mistakes, parse } = project(cwd);
const calling = (run: string) => ({ ...scenario, faults: [{ at: "1s", action: "kv-3", run }] });

test("an action gets its target, the leader and all instances", () => {
  expect(simulate(calling("print")).lines).toEqual(["kv-3 kv-1 kv-1,kv-2,kv-3"]);
});

test("an action that never succeeds is a warning, and a bug in it fails the run", () => {
  const { verdict, warnings } = simulate(calling("refused"));
  expect([verdict, warnings]).toEqual(["pass", [expect.stringMatching(/actions.refused.*never succeeded.*not now/)]]);
  expect(simulate({ ...calling("refused"), test: "false.mjs" }).warnings?.join()).toContain("it returned false");
  expect(simulate({ ...calling("refused"), test: "typo.mjs" }).verdict).toBe("fail");
});

test("an optional action fails the run only if it needs a fault to throw, and hides no other failure", () => {
  const verdictOf = (file: string, run: string, ...others: object[]) =>
    simulate({ ...scenario, test: file, faults: [{ at: "1s", action: "kv-3", run, optional: true }, ...others] })
      .verdict;
  const outage = { at: "900ms", for: "1s", kill: "kv-2" };
  expect(verdictOf("typo.mjs", "refused", outage)).toBe("pass");
  expect(verdictOf("typo.mjs", "refused", outage, { at: "1200ms", action: "kv-2", run: "transfer" })).toBe("fail");
  expect(verdictOf("asserting.mjs", "print")).toBe("pass");
  expect(verdictOf("asserting.mjs", "print", outage)).toBe("fail");
});

test("an unknown action is an input error", () => {
  expect(mistakes(calling("transfr"))).toEqual([expect.stringMatching(/no action .*transfer/)]);
});

test("hunts leave alone `actions` that the test uses itself", () => {
  expect(parse(scenario).deployment?.actions).toEqual(["transfer", "print", "refused"]);
  expect(parse({ ...scenario, test: "own.mjs" }).deployment?.actions).toBeUndefined();
  expect(parse({ ...calling("print"), test: "own.mjs" }).deployment?.actions).toHaveLength(3);
  expect(parse({ ...scenario, invariants: "raft", test: "own.mjs" }).deployment?.actions).toHaveLength(3);
});

async function hunt(runs: number, setting: string) {
  const flags = ["--runs", String(runs), "--workers", "1", "--set", setting, "--json"];
  return JSON.parse((await splitbrain(["hunt", "s.yaml", ...flags], { cwd })).stdout);
}

test.each([
  ...slowCases(["test=own.mjs", "own code refers to them"]),
  ...slowCases(["test=singular.mjs", "ignored the test's export `action`"]),
  ["services.kv.reliable=true", "needs a cluster"],
])("a hunt with %s says why it calls no action", async (setting, reason) => {
  expect((await hunt(2, setting)).warnings.join()).toContain(reason);
});

test(
  "a hunt lists the actions that it never called, and warns only of one that failed in every run",
  slow,
  async () => {
    const short = await hunt(2, "test=picky.mjs");
    expect(untestedEntries(short.ledger)).toMatchObject([
      { dimension: "actions", items: ["picky", "print", "refused"] },
      { dimension: "faults" },
      { dimension: "opt-in faults", items: ["deploy"] },
      { dimension: "checks", name: "recovers", status: "relaxed" },
    ]);
    const { actions, warnings } = await hunt(20, "test=picky.mjs");
    const picky = actions.find(({ name }: { name: string }) => name === "picky");
    expect(picky.succeeded).toBeLessThan(picky.runs);
    expect(warnings.join().match(/actions\.\w+/g)).toEqual(["actions.refused"]);
  },
);

test.each(["500ms", "20s"])("most runs of %s have actions, and some aim a burst at the victim", async (duration) => {
  const overrides = Object.entries({ test: "operations.mjs", duration }).map(([path, value]) => ({ path, value }));
  const target = { seed: undefined, mutant: undefined, overrides, budget: undefined, mostEvents: 1e6 };
  const { plan, registry } = await planHunt(join(cwd, "s.yaml"), target);
  const runs = Array.from(
    { length: 48 },
    (_, at) => scenarioOf(plan, { index: 0, seed: 4 + at }, registry).world.faults,
  );
  const runsWith = (part: string) => runs.filter((faults) => faults.some(({ text }) => text.includes(part))).length;
  expect(runsWith('"action":')).toBeGreaterThan(24);
  expect(runsWith('"load":"victim"')).toBeGreaterThan(0);
});

test("the victim stays the same during its fault and after it, until another fault starts", () => {
  const faults = [
    { at: "500ms", for: "1s", block: { from: "rest", to: "kv-2" } },
    { at: "700ms", for: "100ms", pause: "kv-3" },
    { at: "2s", for: "100ms", pause: "kv-3" },
    ...["400ms", "750ms", "1800ms", "2500ms"].map((at) => ({ at, action: "victim", run: "print" })),
  ];
  expect(simulate({ ...scenario, faults }).lines.map((line) => line.split(" ")[0])).toEqual(["kv-2", "kv-2", "kv-3"]);
});

test("a burst adds its operations for one instance, and needs an open loop of operations", () => {
  const burst = { ...scenario, test: "printing.mjs", faults: [{ at: "1s", for: "50ms", load: "kv-2", operations: 7 }] };
  const [usual, added] = [simulate({ ...burst, faults: [] }).lines, simulate(burst).lines];
  expect(added.toSorted()).toEqual([...usual, ...Array(7).fill("kv-2")].toSorted());
  expect(mistakes({ ...burst, test: "test.mjs" })).toEqual([expect.stringContaining("exports `operations`")]);
  expect(mistakes({ ...burst, workload: { think: "10ms" } })).toEqual([expect.stringContaining("a `rate`")]);
});

test("a hunt aims an action at an unreachable instance, and shrinking removes the others", slow, async () => {
  const flags = ["--runs", "30", "--workers", "1", "--set", "expect.recovers=off", "--json"];
  const { stdout } = await splitbrain(["hunt", "s.yaml", ...flags], { cwd });
  const [failure] = JSON.parse(stdout).failures;
  expect(failure.faults).toBe(2);
  expect(readFileSync(resolve(cwd, failure.scenario), "utf8").match(/run: (transfer|print|refused)/g)).toEqual([
    "run: transfer",
  ]);
});
