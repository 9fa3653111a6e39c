import fc from "fast-check";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import {
  assertProperty,
  defineInvariant,
  explore,
  protocols,
  run,
  scenarios,
  type RaftShown,
} from "../../sim/index.ts";
import { SuspectRules, withSuspectRules } from "../../sim/observe/warnings/suspect-rules.ts";
import { readTraceFile } from "../../sim/trace/file.node.ts";
import { slow } from "../cases.ts";
import { splitbrain } from "../cli/cli.ts";
import { folderWith } from "../cli/hunting.ts";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => undefined));
afterEach(() => void vi.restoreAllMocks());

const onlyInvariants = { invariants: true, linearizable: "off", progress: "off", converged: "off" };
const quick = { probe: false, runs: 2, nodes: [3], mostFaults: 2, duration: "1s", expect: onlyInvariants };
const json = async (cwd: string, ...words: string[]) =>
  JSON.parse((await splitbrain([...words, "--json"], { cwd })).stdout);
const moduleOf = (body: string, options = "{}"): string =>
  `import { defineInvariant } from "splitbrain";
export default [defineInvariant("mine", (node) => ${body}, ${options})];`;

test("a false property is shrunk to its one operation, and its files replay it", slow, async () => {
  const out = folderWith({ "mine.ts": moduleOf("(node.values.k1 ?? 0) >= 0") });
  const invariants = [defineInvariant("mine", (node) => (node.values.k1 ?? 0) >= 0)];
  const { message } = await assertProperty("crdt-pn-counter", { invariants, out, search: "basic" }).catch(
    (error) => error,
  );
  expect(message).toContain("shrunk to 0 faults and 1 operation");
  const file = /^Scenario: (.*)/m.exec(message)![1]!;
  const { violations, seed } = await json(out, "run", file, "--set=invariants=./mine.ts");
  expect(message).toContain(`“mine” was violated: ${violations[0].message}`);
  expect(message).toMatch(new RegExp(`npx splitbrain view .*trace.? --at ${violations[0].event}$`, "m"));
  expect(readTraceFile(file.replace(/yaml$/, "trace")).header.seed).toBe(seed);
});

test("a true property passes plainly, a doubtful one warns, and one that tests nothing rejects", async () => {
  const check = (holds: (node: any) => boolean) =>
    assertProperty("raft", { ...quick, invariants: [defineInvariant("mine", holds)] });
  const passed = await check((node) => (node.log.last()?.term ?? 0) <= node.term);
  expect(passed).toEqual({ runs: 2, warnings: [], checked: { invariants: 2 }, notTested: expect.any(Array) });
  expect((await check((node) => node.log.every((entry: any) => entry?.trem !== 0))).warnings).toEqual([
    expect.stringContaining("trem"),
  ]);
  const isGap = (text: string): boolean => /Skipped: |Not tested in /.test(text);
  expect(vi.mocked(console.warn).mock.calls.filter(([text]) => !isGap(text))).toHaveLength(1);
  await expect(check((node) => !node.commitIdx)).rejects.toThrow("`commitIdx`, which was always undefined");
});

test.each<[unknown, unknown, string]>([
  ["rafd", {}, "did you mean `raft`"],
  [undefined, {}, "must be a protocol"],
  ["raft", [], "must be an object"],
  ["raft", { invariant: [] }, "did you mean `invariants`"],
  ["raft", { runs: 0 }, "at least 1"],
  ["raft", { invariants: [() => true] }, "item 1 is not an invariant"],
])("assertProperty(%j, %j) is refused", async (protocol, options, message) => {
  await expect(assertProperty(protocol as string, options as object)).rejects.toThrow(message);
});

test("under fast-check, only a doubt that no run settles is printed", async () => {
  const invariants = [
    defineInvariant<RaftShown>("pooled", ({ matchIndex }) => matchIndex?.["n2"] !== -1 && matchIndex?.["m2"] !== -1),
  ];
  const { probe: _probe, runs: _runs, ...generated } = quick;
  const arbitrary = scenarios("raft", { ...generated, faults: [], nodes: [1, 3], invariants });
  const warnings = fc.sample(arbitrary, { numRuns: 8, seed: 1 }).flatMap((scenario) => run(scenario).warnings);
  expect(warnings.join()).toContain("matchIndex.n2");
  await Promise.resolve();
  expect(
    vi
      .mocked(console.warn)
      .mock.calls.flat()
      .filter((text) => text.includes("matchIndex.")),
  ).toEqual([expect.stringContaining("matchIndex.m2")]);
});

test.each(Object.entries(protocols))("a misspelt rule of %s is named, and none of its own", (_, protocol) => {
  const unused = (rules: object) =>
    new SuspectRules(withSuspectRules({ ...protocol, rules }, Object.values(protocols))).remarks();
  expect(unused(protocol.rules)).toEqual([]);
  for (const meant of Object.keys(protocol.rules))
    expect(unused({ ...protocol.rules, [`${meant}_`]: () => true })).toMatchObject([{ figures: { meant } }]);
});

test("an added rule gets a warning only if nothing calls it", () => {
  const raft = protocols["raft"]!;
  const rules = { ...raft.rules, nextTerms: raft.rules.nextTerm };
  const scenario = (more: object) => ({
    version: 1,
    protocol: { ...raft, rules: { ...rules, ...more } },
    nodes: 1,
    duration: "1s",
    explore: { operations: 1, timeouts: 1 },
  });
  const warning = expect.stringMatching(/`nextTerms` was never called.*`nextTerm`/);
  // Without code of its own, the variant could not call the rule, which is an error.
  const notCalling = { nextTerm: (state: unknown) => raft.rules.nextTerm(state) };
  expect(run(scenario(notCalling)).warnings).toEqual([warning]);
  expect(explore(scenario(notCalling)).warnings).toContainEqual(warning);
  const calling = {
    nextTerm(this: typeof rules, state: unknown) {
      return this.nextTerms(state);
    },
  };
  expect(run(scenario(calling)).warnings).toBeUndefined();
});

test(
  "a hunt of a bundled scenario takes a variant from the current folder, and names both mistakes",
  slow,
  async () => {
    const cwd = folderWith({
      // Without the option, each command would also try this check on 3,000 damaged states.
      "mine.ts": moduleOf("node.log.every((entry) => entry.trem !== 0)", "{ mayNeverFail: true }"),
      "variant.ts":
        'import { protocols } from "splitbrain";\nexport default { ...protocols.raft, rules: { ...protocols.raft.rules, isUptoDate: () => true }, onStart: (state, ctx) => protocols.raft.onStart(state, ctx) };',
    });
    const settings = ["raft/figure-8", "--set=protocol=./variant.ts", "--set=invariants=./mine.ts"];
    await json(cwd, "run", ...settings, "--no-trace");
    for (const words of [
      ["run", ".splitbrain/raft-figure-8-seed1.yaml"],
      ["hunt", ...settings, "--runs=2"],
    ]) {
      const warnings = String((await json(cwd, ...words)).warnings);
      expect(warnings).toContain("`isUptoDate` was never called");
      expect(warnings).toContain("trem");
    }
  },
);

test("`expect` adds to the guarantees in the basic search too, and `off` removes one", async () => {
  const checksWith = async (expect: object) => {
    const { checked } = await assertProperty("raft", { search: "basic", runs: 2, nodes: [3], expect: { ...expect } });
    return Object.keys(checked);
  };

  expect(await checksWith({ "operations.invoked": "> 0" })).toContain("linearizable");
  expect(await checksWith({ linearizable: "off" })).not.toContain("linearizable");
});
