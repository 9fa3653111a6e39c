/** The library inside a test runner, which checks no types and has its own timers. */
import { spawnSync } from "node:child_process";
import { pathToFileURL } from "node:url";
import * as fc from "fast-check";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import * as library from "../../sim/index.ts";
import { packagePath } from "../../sim/platform/package.node.ts";
import { emptyFolder } from "../cli/cli.ts";

const { assertProperty, defineInvariant, run, scenarios } = library;

const functions: { readonly [name: string]: any } = library;

const SMALL = { nodes: [3], mostFaults: 1 };
const termStaysZero = defineInvariant<library.RaftShown>("term stays 0", ({ term }) => term === 0);

let warnings: string[] = [];
beforeEach(() => {
  warnings = [];
  vi.spyOn(console, "warn").mockImplementation((text: string) => void warnings.push(text));
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

test.each([
  ["run", "raft/steady", "invariant", "invariants"],
  ["explore", "raft/steady", "state", "states"],
  ["scenarios", "raft", "invariant", "invariants"],
  ["assertProperty", "raft", "invariant", "invariants"],
  ["verify", "raft/steady", "run", "runs"],
  ["assess", "raft", "guards", "guard"],
  ["check", [], "consistancy", "consistency"],
] as const)("%s refuses a misspelt option", async (name, subject, misspelt, meant) => {
  const call = async (options: unknown) => functions[name](subject, options);
  await expect(call({ [misspelt]: 1 })).rejects.toThrow(
    `${name} has no option \`${misspelt}\`, did you mean \`${meant}\`?`,
  );
  await expect(call([termStaysZero])).rejects.toThrow("must be an object");
});

test("parseScenario, defineInvariant and a budget of walks refuse a misspelt option", async () => {
  const context = { file: "-", protocols: () => library.protocols.raft, protocolNames: ["raft"] };
  expect(functions.parseScenario("protocol: raft", { ...context, seed: 7 }).world.seed).toBe(7);
  expect(() => functions.parseScenario("protocol: raft", { ...context, seeds: 7 })).toThrow("no option `seeds`");
  expect(() => functions.defineInvariant("a", () => true, { mayNeverFails: true })).toThrow("are mayNeverFail");
  await expect(functions.assertProperty("raft", { walks: { steps: 5, depth: 2 } })).rejects.toThrow("`depth`");
});

test("scenarios says where an option belongs", () => {
  expect(() => scenarios("raft", { runs: 5 } as object)).toThrow("only assertProperty has it");
  expect(() => scenarios("raft", { preVote: true } as object)).toThrow("options: { preVote: … }");
});

test("a search lets real timers run between its runs, even under fake ones", async () => {
  let calls = 0;
  const counting = defineInvariant<library.RaftShown>("counts", ({ term }) => ++calls > 0 && term >= 0);
  const callsAtTurns = new Set<number>();
  const timer = setInterval(() => callsAtTurns.add(calls), 1);

  vi.useFakeTimers();
  await assertProperty("raft", { ...SMALL, invariants: [counting], runs: 4, search: "basic" });
  vi.useRealTimers();
  clearInterval(timer);

  const duringSearch = [...callsAtTurns].filter((count) => count > 0 && count < calls);
  expect(duringSearch.length).toBeGreaterThan(0);
});

test("a violation is printed before a timeout could end the test, and the error says how to keep it", async () => {
  let isViolated = false;
  let printedAtTimeout: string | undefined;
  const timeout = setInterval(() => isViolated && (printedAtTimeout ??= warnings.join()), 0);
  const expiring = defineInvariant<library.RaftShown>("term stays 0", ({ term }) => {
    isViolated ||= term > 0;
    return term === 0;
  });

  const search = assertProperty("raft", { ...SMALL, invariants: [expiring], search: "basic", out: emptyFolder() });

  await expect(search).rejects.toThrow(/\nKeep: +npx splitbrain keep \S+\.failure\.yaml'? --set invariants=/);
  await vi.waitUntil(() => printedAtTimeout !== undefined);
  clearInterval(timeout);
  expect(printedAtTimeout).toContain("“term stays 0” was violated with seed 1");
});

test("a property that waits between its runs has warned when it ends", async () => {
  const invariants = [defineInvariant<any>("is not negative", ({ log }) => !(log.firstIndx < 0))];
  const property = fc.asyncProperty(scenarios("raft", { ...SMALL, invariants }), async (scenario) => {
    run(scenario);
    await new Promise((resolve) => setTimeout(resolve, 5));
  });

  await fc.assert(property, { numRuns: 3, seed: 1 });

  expect(warnings.join()).toContain("firstIndx");
});

test.each([
  ["the scenario", (scenario: library.DrawnScenario) => scenario],
  ["a copy", (scenario: library.DrawnScenario) => ({ ...scenario })],
])("a counterexample has the options with which %s failed", (_, derive) => {
  const options = { mutant: "double-vote", invariants: [termStaysZero], seed: 77, set: { "network.loss": "2%" } };
  const property = fc.property(scenarios("raft", SMALL), (scenario) => {
    const { verdict } = run(derive(scenario), options);
    run(derive(scenario));
    return verdict !== "fail";
  });

  const printed = fc.stringify(fc.check(property, { seed: 1, endOnFailure: true }).counterexample);

  for (const part of ["mutant: double-vote", "invariants: [ term stays 0 ]", "seed: 77", "loss: 2%"]) {
    expect(printed).toContain(part);
  }
  expect(printed).toMatch(/^# .*term stays 0/m);
});

test("an uncaught error shows its message, and no long line of the bundle", () => {
  const entry = JSON.stringify(pathToFileURL(packagePath(".dist", "index.js")).href);
  const script = `import { run } from ${entry}; run({ protocol: "raft", nodes: 0 });`;

  const { stderr } = spawnSync(process.execPath, ["--input-type=module", "--eval", script], { encoding: "utf8" });

  expect(stderr.slice(0, 4000)).toMatch(/InputError: .*`0` is too small/);
});

test("printing a generated scenario does not run it", () => {
  let evaluations = 0;
  const counted = defineInvariant("counted", () => (evaluations += 1) > 0);
  const [scenario] = fc.sample(scenarios("raft", { ...SMALL, invariants: [counted] }), { seed: 1, numRuns: 1 });

  expect(fc.stringify(scenario)).toContain("protocol: raft");
  expect(evaluations).toBe(0);
  run(scenario!);
  expect(evaluations).toBeGreaterThan(0);
});
