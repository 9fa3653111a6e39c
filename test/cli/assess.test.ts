/** The command `assess`, and what `explain`, `hunt` and `survive` take from it. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { Assessment } from "../../sim/index.ts";
import { slow } from "../cases.ts";
import { splitbrain } from "./cli.ts";
import { folderWith } from "./hunting.ts";

const oneLine = (text: string): string => text.replace(/\s+/g, " ");

const WRITES_TO_ALL = `version: 1
name: <all>
protocol: quorum-store
options: { R: ONE, W: ALL }
workload: { rate: 8/s }
expect: { unavailable.writes: "< 2s" }
`;

test(
  "with W: ALL, one dead node breaks the limit; the table is written as a page, as JSON and as scenarios",
  slow,
  async () => {
    const cwd = folderWith({ "s.yaml": WRITES_TO_ALL });
    const args = ["assess", "s.yaml", "--runs", "1", "--workers", "1", "--no-remedies", "--out", "."];
    const { code, stdout } = await splitbrain(args, { cwd });
    expect(code).toBe(1);
    expect(oneLine(stdout)).toMatch(/✗ node dies until repair .* FAIL: unavailable\.writes failed in/);
    const { rows } = JSON.parse(readFileSync(join(cwd, "s.assess.json"), "utf8")) as Assessment;
    expect(rows.filter(({ file }) => !existsSync(join(cwd, file!)))).toEqual([]);
    const page = readFileSync(join(cwd, "s.assess.html"), "utf8");
    expect(page.match(/href="\.\/s\.assess\.replay\.html#run=/g)!.length).toBeGreaterThanOrEqual(rows.length);
    expect(page).toContain("| node dies | until repair |");
    expect(page).not.toContain("<all>");

    const resumed = await splitbrain([...args, "--resume", "--json"], { cwd });
    expect((JSON.parse(resumed.stdout) as Assessment).rows).toEqual(rows);
  },
);

test.for([
  [["notes.txt"], "no system was recognized in notes.txt", "--protocol"],
  [["notes.txt", "--protocol", "patrony"], "did you mean `patroni`?", "Choose among"],
  [["patrony"], "there is no file, protocol or bundled scenario", "did you mean `patroni`?"],
  [["s.yaml", "notes.txt"], "s.yaml is a scenario", "options.properties"],
  [["gossip-swim"], "has no clients", "hunt"],
  [["shop.yaml"], "services cannot be assessed", "hunt"],
  [["raft", "--expect", "no loss"], "--expect takes a limit", "writes.lost == 0"],
] as const)("assess %j is refused with advice", async ([args, reason, advice]) => {
  const services = "version: 2\nservices: { api: { run: ./api.mjs } }\n";
  const cwd = folderWith({ "notes.txt": "a: 1\n", "s.yaml": WRITES_TO_ALL, "shop.yaml": services, "api.mjs": "" });
  const { code, stderr } = await splitbrain(["assess", ...args], { cwd });
  expect([code, oneLine(stderr)]).toEqual([2, expect.stringContaining(reason)]);
  expect(oneLine(stderr)).toContain(advice);
  expect(existsSync(join(cwd, ".splitbrain"))).toBe(false);
});

test("with an arbiter, w: majority saves the writes, and stops them while a data node is down", slow, async () => {
  const members = '[{ _id: 0, host: "a" }, { _id: 1, host: "b" }, { _id: 2, host: "c", arbiterOnly: true }]';
  const cwd = folderWith({ "rs.js": `rs.initiate({ _id: "rs", members: ${members} })\n` });
  const { code, stdout } = await splitbrain(["assess", "rs.js", "--runs", "1", "--json"], { cwd });
  const { changes } = (JSON.parse(stdout) as Assessment).remedies.find(({ name }) => name === "w: majority")!;
  expect(code).toBe(0);
  expect(changes).toContainEqual({ row: "primary-isolated-from-peers", figure: "lost", isGain: true });
  expect(changes).toContainEqual({ row: "secondary-dies", figure: "writes", isGain: false });
});

test("explain tries a preset's remedy first, and names its cost", slow, async () => {
  const scenario = `version: 2
protocol: patroni
nodes: 2
roles: { controller: 1 }
options: { ttl: 20, loop_wait: 5, retry_timeout: 5 }
duration: 35s
workload: { rate: 2/s }
faults: [{ at: 3s, for: 28s, isolate: primary }]
expect: { writes.lost: "== 0" }
`;
  const { stdout } = await splitbrain(["explain", "s.yaml", "--runs", "1"], {
    cwd: folderWith({ "s.yaml": scenario }),
  });
  expect(oneLine(stdout)).toMatch(/with synchronous_mode=on: Measured 0 .* Its cost: every commit waits for a standby/);
});

test("survive names the client that stays with a dead master", slow, async () => {
  const scenario = `version: 2
protocol: redis-sentinel
options: { down-after-milliseconds: 5000 }
workload: { rate: 5/s }
experiment: { survive: node }
`;
  const { stdout } = await splitbrain(["sweep", "s.yaml", "--runs", "1"], { cwd: folderWith({ "s.yaml": scenario }) });
  expect(oneLine(stdout)).toContain("the client stays with the old master");
});

test("a hunt whose runs are too large to finish names the rate and the duration", slow, async () => {
  const cwd = folderWith({ "s.yaml": "version: 2\nprotocol: etcd\nduration: 60m\nworkload: { rate: 500/s }\n" });
  const { stdout } = await splitbrain(["hunt", "s.yaml", "--time", "2s", "--workers", "1"], { cwd });
  expect(oneLine(stdout)).toContain("lower `workload.rate` (500/s) or `duration`");
});
