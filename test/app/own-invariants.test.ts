import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { expect, it, onTestFinished, vi } from "vitest";
import { defineInvariant, explore, keyValueStore, raftWith, run, scenarios, scenarioText } from "../../sim/index.ts";
import type { DrawnScenario, Invariant, RaftShown } from "../../sim/index.ts";
import { splitbrain } from "../cli/cli.ts";
import { folderWith } from "../cli/hunting.ts";
import { slow } from "../cases.ts";
import { testedProtocols } from "../registry.ts";

const small = {
  version: 1,
  protocol: "raft",
  duration: "1s",
  workload: { clients: 1, rate: "10/s" },
  expect: { invariants: true },
  guarantees: "off",
};
const restart = { ...small, nodes: 1, faults: [{ at: "700ms", for: "50ms", crash: "n1" }] };
const noLeader = defineInvariant<RaftShown>("mine", (node) => node.role !== "leader");
const moduleOf = (list: string): string => `import { defineInvariant } from "splitbrain";\nexport default ${list};\n`;
const predicate = (body: string): string => `[defineInvariant("mine", (node) => ${body})]`;
const NO_LEADER = predicate('node.role !== "leader"');

function project(list: string) {
  const text = `${scenarioText(small)}invariants: ./mine.ts\n`;
  const cwd = folderWith({ "sub/s.yaml": text, "sub/mine.ts": moduleOf(list) });
  const json = async (...words: string[]) => JSON.parse((await splitbrain([...words, "--json"], { cwd })).stdout);
  return { cwd, json };
}

it("an invariant leaves the run unchanged, and its violation says what it read", () => {
  const { verdict, violations, digest } = run({ ...small, invariants: [noLeader] });
  expect([verdict, digest]).toEqual(["fail", run(small).digest]);
  expect(violations).toMatchObject([{ message: expect.stringMatching(/^n\d has role "leader" \(was "candidate"\)$/) }]);
});

it("a predicate can tell a restart from a change", () => {
  const invariants = [
    defineInvariant<RaftShown>("wrong", (node, { before }) => node.commitIndex >= before.commitIndex),
    defineInvariant<RaftShown>(
      "right",
      (node, { before, restarted }) => restarted || node.commitIndex >= before.commitIndex,
    ),
  ];
  expect(run(restart, { invariants }).violations).toMatchObject([
    { invariant: "wrong", message: expect.stringContaining("n1 restarted and has commitIndex 0 (was ") },
  ]);
});

it("a crashed leader is among `all`, and not among `up`", () => {
  const invariants = (["all", "up"] as const).map((nodes) =>
    defineInvariant<RaftShown>(
      nodes,
      (_, context) => context[nodes].filter(({ role }) => role === "leader").length < 2,
    ),
  );
  const { violations } = run({ ...small, duration: "2s", faults: [{ at: "700ms", crash: "leader" }], invariants });
  expect(violations.map(({ invariant }) => invariant)).toEqual(["all"]);
});

it.each(testedProtocols)("an invariant applies to %s", (protocol) => {
  const invariants = [defineInvariant("false", () => false)];
  const { violations } = run({ version: 1, protocol, duration: "10ms", expect: { invariants: true }, invariants });
  expect(violations.map(({ invariant }) => invariant)).toEqual(["false"]);
});

it("a predicate that forgets to return does not pass", () => {
  const invariants = [defineInvariant("mine", () => undefined as never)];
  expect(run(small, { invariants }).violations[0]?.message).toContain("must return true or false");
});

it("a misspelt field or an event that never occurred makes a run unknown, but a field of leaders does not", () => {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => undefined);
  onTestFinished(() => warn.mockRestore());
  const idle: Invariant = {
    name: "idle",
    summary: "",
    begin: () => null,
    onEvent: { "snapshot.taken": () => undefined },
  };
  const invariants = [idle, defineInvariant("typo", (node) => node.commitIdx !== 3 && node.matchIndex !== 3)];
  const gaps = [
    "the invariant “idle” was never evaluated, so it tested nothing",
    expect.stringMatching(/^the invariant “typo” reads `commitIdx`, which was always undefined .*\bcommitIndex\b/),
  ];
  expect(run(small, { invariants })).toMatchObject({
    verdict: "unknown",
    expectations: [{ detail: expect.stringMatching(/^None was violated, but .*“idle”.*; .*“typo”/) }],
  });
  expect(warn).toHaveBeenCalledTimes(2);
  expect(run(small, { invariants: [...invariants, noLeader] })).toMatchObject({ verdict: "fail", warnings: gaps });
  const sound = defineInvariant<RaftShown>("sound", (node) => node.role === "leader" || node.matchIndex === undefined);
  expect(run(small, { invariants: [sound] }).verdict).toBe("pass");

  const tiny = { ...small, nodes: 1, explore: { operations: 1, timeouts: 1 } };
  const explored = [...invariants, sound].map((one) => explore(tiny, { invariants: [one] }));
  expect(explored.map(({ verdict, reason }) => reason ?? verdict)).toEqual([...gaps, "pass"]);
});

it("a field that no run had makes a hunt and a sweep unknown", slow, async () => {
  const { json } = project(predicate("node.commitIdx !== node.term"));
  expect(await json("hunt", "sub/s.yaml", "--runs=2")).toMatchObject({
    verdict: "unknown",
    outcomes: { pass: 2 },
    ledger: expect.arrayContaining([
      expect.objectContaining({
        dimension: "invariants",
        name: "mine",
        reason: expect.stringMatching(/“mine” reads `commitIdx`.*did you mean `commitIndex`/),
      }),
    ]),
  });
  expect((await json("sweep", "sub/s.yaml", "--runs=1")).verdict).toBe("unknown");
});

it("the failure files of a hunt and of explore fail again, and a trace can be explained", slow, async () => {
  const { cwd, json } = project(NO_LEADER);
  const { failures } = await json("hunt", "raft", "--set", "invariants=./sub/mine.ts", "--runs=1");
  const { files } = await json("explore", "sub/s.yaml");
  for (const file of [failures[0].scenario, files.scenario])
    expect((await json("run", file)).violations).toMatchObject([{ invariant: "mine" }]);
  expect((await splitbrain(["explain", failures[0].trace], { cwd })).stdout).toContain("protocols/raft/");
  expect(explore(small, { invariants: [noLeader] }).verdict).toBe("fail");
});

it("a shard carries the module to a machine that does not have it", slow, async () => {
  const { cwd, json } = project(NO_LEADER);
  const { files } = await json("hunt", "sub/s.yaml", "--runs=1", "--shard=1/1");
  rmSync(join(cwd, "sub"), { recursive: true });
  const { failures } = await json("merge", files.journal, "--out=merged");
  expect(readFileSync(join(cwd, failures[0].scenario), "utf8")).toContain(".invariants.mjs");
  expect((await json("run", failures[0].scenario)).violations).toMatchObject([{ invariant: "mine" }]);
});

it("a printed counterexample asks for its module, and then fails again", async () => {
  const { cwd, json } = project(NO_LEADER);
  const errorOf = async (text: string): Promise<string> => {
    writeFileSync(join(cwd, "found.yaml"), text);
    return (await json("run", "found.yaml")).errors[0].message;
  };
  const first = (arbitrary: fc.Arbitrary<DrawnScenario>) => fc.sample(arbitrary, { seed: 1, numRuns: 1 })[0]!;
  const options = { faults: [], nodes: [1], fixed: { workload: small.workload } };
  const modified = first(scenarios(raftWith({ ...keyValueStore, invariants: [noLeader] }), options));
  expect(await errorOf(fc.stringify(modified))).toContain("there is no protocol module `./modified-raft.ts`");
  expect(await errorOf(scenarioText(modified))).toContain("needs the module that defines “mine”");
  const added = first(scenarios("raft", { ...options, invariants: [noLeader] }));
  expect(await errorOf(fc.stringify([added]))).toContain("needs the module that defines “mine”");
  expect((await json("run", "found.yaml", "--set=invariants=./sub/mine.ts")).violations).toEqual(run(added).violations);
});

it.each([
  ["[]", [], "the list is empty"],
  [`${NO_LEADER}[0]`, [], "expected a list of invariants"],
  ["[() => true]", [], "item 1 is not an invariant"],
  ['[{ name: "a", begin() {}, onChanged() {} }]', [], "did you mean `onChange`"],
  ['[{ name: "a", begin() {} }]', [], "checks nothing"],
  ['[{ name: "a", begin() { throw new Error("no"); }, onChange() {} }]', [], "`begin` of “a” threw Error: no"],
  ['[{ name: "a", begin() {}, onEvent: { "election.wom"() {} } }]', [], "did you mean `election.won`"],
  ['[defineInvariant("election safety", () => true)]', [], "two invariants are named"],
  [predicate("Date.now() > 0"), [], "cannot call `Date.now"],
  [NO_LEADER, ["--set=invariants=./mien.ts"], "did you mean `./mine.ts`"],
  [NO_LEADER, ["--set=invariants=[./mine.ts, ./other.ts]"], "the path of one module"],
  [NO_LEADER, ["--set=experiment={ vary: { invariants: [./mine.ts, ./other.ts] } }"], "cannot be varied"],
])("%s %s is an input error", async (list, flags, message) => {
  expect((await project(list).json("run", "sub/s.yaml", ...flags)).errors[0].message).toContain(message);
});

it("the library does not run a scenario without the invariants that it names", () => {
  const text = `${scenarioText(small)}invariants: ./mine.ts\n`;
  expect(() => run(text)).toThrow("are not loaded");
  expect(run(text, { invariants: [noLeader] }).verdict).toBe("fail");
});
