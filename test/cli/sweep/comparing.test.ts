/** A sweep of several users' designs: their modules, their common window, and the Markdown that reports them. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { SweepJson } from "../../../sim/campaign/sweep/json.ts";
import { tableCell } from "../../../sim/cli/output/github.ts";
import { slow } from "../../cases.ts";
import { splitbrain } from "../cli.ts";
import { folderWith } from "../hunting.ts";

/** One node that answers after a delay. Every such module calls its protocol `store`. */
const storeWith = (delayMs: number, statement = "") => `import { defineProtocol, ms } from "splitbrain";
export default defineProtocol({
  name: "store",
  boot: () => ({ waiting: [] }),
  onMessage: {},
  onRequest: {
    write(state, request, ctx) {
      ${statement}
      state.waiting.push(request);
      if (state.waiting.length === 1) ctx.setTimer("answer", ms(${delayMs}));
    },
  },
  onTimer: { answer(state, ctx) { for (const request of state.waiting.splice(0)) ctx.reply(request, { type: "ok" }); } },
});
`;

const RAFT_WITH_LEASE = `import { ms, protocols } from "splitbrain";
const { raft } = protocols;
export default {
  ...raft,
  options: { ...raft.options, lease: { type: "duration", default: ms(1000), summary: "Unused." } },
  swarm: { ...raft.swarm, assumes: { clockError: "7ms" } },
};
`;

async function swept(cwd: string, ...flags: string[]) {
  const { stdout, stderr } = await splitbrain(["sweep", "s.yaml", "--json", "--workers", "1", ...flags], { cwd });
  const json = JSON.parse(stdout) as SweepJson;
  expect(json.files, stderr).toBeDefined();
  return { json, markdown: readFileSync(join(cwd, json.files.markdown!), "utf8") };
}

const STORES = `protocol: ./a/store.ts
nodes: 1
duration: 2s
network: { latency: 1ms }
workload: { clients: 1, think: 10ms, operations: { write: 1 }, until: 1s }
expect: { availability: "> 50%" }
experiment:
  repeat: 2
  cells: { fast: {}, slow: { protocol: ./b/store.ts }, slower: { protocol: ./c/store.ts } }
  measure: [latency.p50]
`;
const STORE_FILES = { "a/store.ts": storeWith(10), "b/store.ts": storeWith(30), "c/store.ts": storeWith(50) };

test("each cell runs its own module, although all have one name, and --resume notices a change to any", async () => {
  const cwd = folderWith({ "s.yaml": STORES, ...STORE_FILES });
  const latenciesMs = ({ cells }: SweepJson) =>
    cells.map(({ metrics }) => Number(metrics["latency.p50"]!["meanNs"]) / 1e6);
  // The delay, and 1 ms each way.
  expect(latenciesMs((await swept(cwd)).json)).toEqual([12, 32, 52]);
  expect(latenciesMs((await swept(cwd, "--resume", "--runs", "3")).json)).toEqual([12, 32, 52]);

  writeFileSync(join(cwd, "c/store.ts"), storeWith(51));
  const { code, stderr } = await splitbrain(["sweep", "s.yaml", "--resume"], { cwd });
  expect([code, stderr]).toEqual([2, expect.stringContaining("the protocol module of a later cell")]);
});

test("an error in a later cell's module names that module", async () => {
  const cwd = folderWith({ "s.yaml": STORES, ...STORE_FILES, "c/store.ts": storeWith(50, "Date.now();") });
  const { code, stderr } = await splitbrain(["sweep", "s.yaml", "--workers", "1"], { cwd });
  expect([code, stderr]).toEqual([2, expect.stringMatching(/c.store\.ts:8/)]);
});

const VARIANTS = (faultAt: string, cells = "{ plain: {}, variant: { protocol: ./v.ts } }") => `protocol: raft
nodes: 3
duration: 6s
workload: { rate: 20/s, warmup: 500ms }
faults: [{ at: ${faultAt}, for: 1s, crash: leader }]
experiment:
  repeat: 1
  cells: ${cells}
  measure: [latency.p50@before, availability]
`;

test("clients start together, once the slowest cell is ready, and an empty period gets its remedy", async () => {
  // The variant is ready after twice its lease, and then comes the warm-up.
  const { json, markdown } = await swept(folderWith({ "s.yaml": VARIANTS("4s"), "v.ts": RAFT_WITH_LEASE }));
  const [plain, variant] = json.cells.map(({ metrics }) => metrics["latency.p50@before"]!["meanNs"]);
  expect(variant).toBe(plain);
  expect(markdown).toContain("- duration: 6s, with operations measured from 2.5s to 6s\n");
  expect(markdown).toContain("| Bounds on time that it assumes | none declared | clocks within 7ms of the true time |");

  const early = await swept(folderWith({ "s.yaml": VARIANTS("2200ms"), "v.ts": RAFT_WITH_LEASE }));
  expect(early.markdown).toMatch(
    /The period before the faults is empty: .* from 2\.5s.* at 2\.2s\. Move the fault later/,
  );
});

test("the default table has reads and writes apart, marks noise, and keeps users' text as text", slow, async () => {
  const cwd = folderWith({
    "s.yaml": `name: "<b>*Stores*</b> #"
description: "- [a](b) | c"
protocol: quorum-store
nodes: 3
duration: 3s
guarantees: off
options: { N: 3, R: 2, W: 2 }
workload: { rate: 30/s, timeout: 200ms, retry: false, from: 0s }
faults: [{ at: 1s, for: 1s, crash: n1 }]
experiment:
  repeat: 5
  cells: { majority: {}, "again | <i>": {}, all: { options.R: 1, options.W: 3 } }
`,
  });
  const lines = (await swept(cwd)).markdown.split("\n");
  const rowOf = (metric: string) => lines.find((line) => line.includes(`(\`${metric}\`)`))?.split(" | ");

  expect(lines.slice(0, 5)).toEqual([
    String.raw`# \<b>\*Stores\*\</b> \#`,
    "",
    String.raw`\- \[a](b) \| c`,
    "",
    String.raw`|  | majority | again \| \<i> | all |`,
  ]);
  // With W = 3, no write can succeed while a replica is down.
  expect(rowOf("unavailable.writes")!.slice(2)).toEqual([
    expect.stringMatching(/, no clear difference$/),
    expect.stringMatching(/, \*\*worse by [\d.]+m?s\*\* \|$/),
  ]);
  expect(rowOf("availability@during.reads")![0]).toContain("Reads that succeed, during the faults");
  expect([rowOf("latency.p99@writes")?.length, rowOf("latency.p99"), rowOf("unavailable.longest")]).toEqual([
    4,
    undefined,
    undefined,
  ]);
  expect(lines.at(-2)).toMatch(/^ {4}.*splitbrain sweep s\.yaml --runs 5 --seed 1$/);

  const { stdout } = await splitbrain(["sweep", "s.yaml", "--resume", "--workers", "1"], { cwd });
  expect(stdout).toMatch(/again \| <i> [^]*\n +no clear difference [^]* worse by /);
});

/** Its followers show no data, which changes no message, and so no digest. */
const RAFT_THAT_HIDES_ENTRIES = `import { protocols } from "splitbrain";
const { raft } = protocols;
export default { ...raft, replicated: (state) => (state.role === "leader" ? raft.replicated(state) : {}) };
`;

const WITH_VARIANT = `protocol: raft
nodes: 3
duration: 2s
workload: { clients: 1, rate: 10/s, until: 1s }
experiment: { repeat: 2, cells: { plain: {}, variant: { protocol: ./variant.ts } }, measure: [convergence.time] }
`;

test("cells with different figures did not run identically, and a claim says whether the runs checked it", async () => {
  const cwd = folderWith({ "s.yaml": WITH_VARIANT, "variant.ts": RAFT_THAT_HIDES_ENTRIES });
  const checked = await swept(cwd, "--set", "expect.invariants=true", "--set", "expect.linearizable=true");
  expect(checked.markdown).not.toContain("ran identically");
  expect(checked.markdown.match(/`linearizable` \(checked in 2 of 2 runs\)/g)).toHaveLength(2);

  const unchecked = await swept(cwd, "--set", "guarantees=off");
  expect(unchecked.markdown.match(/`linearizable` \(not checked\)/g)).toHaveLength(2);
});

// GitHub Flavored Markdown, §6.8: backslash escapes do not work in an autolink. §6.9 says where a bare address ends.
test.each([
  ["at https://a.example/d?x=1&y=~z_.", "at <https://a.example/d?x=1&y=~z_>."],
  ["(https://a.example/Raft_(algorithm)), a_ *b*", "(<https://a.example/Raft_(algorithm)>), a\\_ \\*b\\*"],
  ["https://a.example/?q=a|b<i>", "<https://a.example/?q=a%7Cb>\\<i>"],
  ["www.a.example/?x&y", "[www.a.example/?x\\&y](<http://www.a.example/?x&y>)"],
])("the address in %s stays intact", (text, markdown) => {
  expect(tableCell(text)).toBe(markdown);
});
