import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { splitbrain } from "../../cli/cli.ts";
import { folders } from "../../guests/async/support.ts";
import { project } from "./support.ts";
import { slow } from "../../cases.ts";

/** Each line of SCRIPT has the milliseconds after the boot, the instance's number, and what that prints. */
const files = {
  "node.mjs": `for (const line of process.env.SCRIPT.split(";")) {
      const [ms, number, ...words] = line.split(" ");
      if (process.env.HOSTNAME === "kv-" + number) setTimeout(() => console.log(words.join(" ")), Number(ms));
    }
    setInterval(() => {}, 1e6);`,
  "leader.mjs": `export const check = () => true;
    export const leader = () => (performance.now() % 3000 > 1200 && performance.now() < 1800 ? undefined : "kv-1");`,
};
const create = folders();
const { simulate, mistakes } = project(create(files));
const PATTERN = String.raw`^(?<role>\w{3,})? ?(t(?<term>\d+))?( c(?<commit>\d+))?( l(?<last>\d+))?$`;

const cluster = (lines: string[], state: unknown = PATTERN) => ({
  services: { kv: { run: "node.mjs", count: 3, state, env: { SCRIPT: lines.join(";") } } },
  invariants: "raft",
});

test.each([
  ["election safety", ["100 1 leader t2", "200 1 follower t3", "300 2 Leader t2"]],
  ["monotonic term", ["100 1 follower t3", "300 1 follower t2"]],
  ["monotonic commit", ["100 1 t1 c5", "300 1 t2 c4"]],
  ["leader append-only", ["100 1 leader t2 l7", "300 1 leader t2 l6"]],
  ["leader completeness", ["100 1 leader t2 c5 l5", "300 2 leader t3 c0 l4"]],
  ["commit within log", ["100 1 t2 c5 l5", "300 1 t3 c5 l4"]],
])("a violation of %s fails the run when it is reported", (symptom, lines) => {
  const [result] = simulate(cluster(lines)).expectations;
  expect(result).toMatchObject({ name: "raft", verdict: "fail", symptom });
  expect(Math.round(result!.atNs! / 1e7)).toBe(30);
});

test.each([
  ["a stale leader lacks a later commit", ["100 2 leader t3 c9 l9", "300 1 leader t2 c4 l5"]],
  ["a deposed leader truncates its log", ["100 1 leader t2 l9", "200 1 follower t3 l5", "300 1 leader t4 l6"]],
  ["the term is reported before the role", ["100 1 leader t2", "200 2 leader t3", "300 1 t3", "400 1 follower"]],
  ["a crash forgets the term and the commit index", ["100 3 t1 c0 l0", "200 3 t2 c5 l5"]],
])("it is legal that %s", (_, lines) => {
  const faults = [{ at: "1s", for: "1s", crash: "kv-3" }];
  expect(simulate({ ...cluster(lines), faults })).toMatchObject({ verdict: "pass", verdicts: { raft: "pass" } });
});

test("properties without reports are listed, and no report at all is unknown", () => {
  expect(simulate(cluster(["100 1 leader t2"])).warnings?.join()).toMatch(/lacked.*leader completeness \(role/);
  const silent = simulate(cluster(["100 1 leader t2"], "etcd"));
  expect(silent.verdicts).toEqual({ raft: "unknown" });
  expect(silent.warnings).toContain("no line of kv's output matched its `state`");
});

test("reported roles count elections, and `leader` selects the highest term", () => {
  const lines = ["100 1 candidate t1", "200 1 leader t1", "300 1 leader t1", "400 2 candidate t2", "500 2 leader t2"];
  const { metrics, faults } = simulate({ ...cluster(lines), faults: [{ at: "1s", for: "1s", pause: "leader" }] });
  expect([metrics["elections.started"], metrics["leader.changes"], faults[0]?.nodes]).toEqual([2, 2, ["kv-2"]]);
});

test("a polled leader that is paused is not elected again", () => {
  const services = { kv: { run: "node.mjs", count: 3, env: { SCRIPT: "" } } };
  const result = simulate({ services, test: "leader.mjs", faults: [{ at: "500ms", for: "2s", pause: "leader" }] });
  expect(result.metrics["leader.changes"]).toBe(1);
  expect(result.notes?.join()).toContain("polled");
  expect(result.services?.isLeaderPolled).toBe(true);
});

test("a leader that restarts in its old term after a successor's election is not elected again", () => {
  const faults = [{ at: "1s", for: "1s", kill: "kv-1" }];
  expect(simulate({ ...cluster(["100 1 leader t1", "1500 2 leader t2"]), faults }).metrics["leader.changes"]).toBe(2);
});

/** A line every 250 ms, until 5.75 s. */
const repeated = (lineOf: (n: number) => string): string[] =>
  Array.from({ length: 23 }, (_, at) => `${250 * (at + 1)} ${lineOf(at + 2)}`);
const started = (lines: string[]) =>
  cluster(["10 1 follower t1", "10 2 leader t1 c1", "10 3 follower t1", ...lines], [PATTERN, "hashicorp-raft"]);
const installs = repeated(() => "1 [INFO]  raft: Installed remote snapshot");
const campaigns = repeated((n) => `1 [INFO]  raft: entering candidate state: node="Node at a [Candidate]" term=${n}`);
const wins = repeated((n) => `2 [INFO]  raft: election won: term=${n} tally=2`);

function settling(scenario: object): string[] {
  const { expectations, unchecked = [] } = simulate(scenario);
  const failed = expectations.filter(({ verdict }) => verdict === "fail");
  return [...failed.map(({ name, symptom }) => `${name}: ${symptom}`), ...unchecked.map(({ name }) => name)];
}

test.each([
  ["new leaders", "elections", wins],
  ["failed elections", "elections", ["20 2 follower t1", ...campaigns]],
  ["snapshots", "snapshots", installs],
])("%s that go on after the last fault fail a Raft, and qualify any other pass", (_, name, lines) => {
  const scenario = started(lines);
  expect(settling(scenario)).toEqual([`settles: ${name}`]);
  expect(settling({ ...scenario, invariants: undefined, expect: { "process.crashes": "== 0" } })).toEqual([name]);
  expect(settling({ ...scenario, faults: [{ at: "1s", for: "4s", isolate: "kv-1" }] })).toEqual([]);
  expect(settling({ ...scenario, duration: "20s" })).toEqual(lines === installs ? [] : ["settles: elections"]);
});

test("a cluster without a leader fails even if its term stays the same, unless a fault explains it", () => {
  const scenario = started(["500 2 candidate t1"]);
  const outcomes = ["6s", "8s", "13s"].map((duration) => settling({ ...scenario, duration }));
  expect(outcomes).toEqual([[], ["elections"], ["settles: elections"]]);
  for (const fault of [{ isolate: "kv-1" }, { crash: "kv-1" }, { for: "6s", isolate: "kv-1" }])
    expect(settling({ ...scenario, duration: "15s", faults: [{ at: "1s", ...fault }] }).join()).not.toContain(
      "elections",
    );
});

test("a hunt finds a loop that only a restart starts, and shrinks it to that fault", slow, async () => {
  const services = { kv: { run: "kv.mjs", count: 3, state: "hashicorp-raft" } };
  const cwd = create({
    "kv.mjs": `import { existsSync, writeFileSync } from "node:fs";
      const hasRestarted = existsSync("started");
      writeFileSync("started", "");
      console.log(process.env.HOSTNAME === "kv-1" ? "election won: term=1" : "entering follower state");
      setInterval(() => hasRestarted && console.log("Installed remote snapshot"), 200);`,
    "s.yaml": JSON.stringify({ version: 1, services, invariants: "raft", duration: "20s" }),
  });
  const { stdout } = await splitbrain(["hunt", "s.yaml", "--runs", "20", "--workers", "1", "--out", "out"], { cwd });
  expect(stdout.replace(/\s+/g, " ")).toMatch(/kept installing snapshots.* installs a snapshot, and later/);
  const saved = readdirSync(join(cwd, "out")).find((name) => name.endsWith(".yaml"));
  const { expectations, faults } = JSON.parse((await splitbrain(["run", `out/${saved}`, "--json"], { cwd })).stdout);
  expect(expectations).toContainEqual(expect.objectContaining({ name: "settles", verdict: "fail" }));
  expect(faults).toHaveLength(1);
  const calm = JSON.parse((await splitbrain(["run", "s.yaml", "--json"], { cwd })).stdout);
  expect(calm.expectations).toContainEqual(expect.objectContaining({ name: "settles", verdict: "pass" }));
});

test("a removed member may campaign for ever beside a stable leader", () => {
  expect(settling(started(campaigns))).toEqual([]);
});

test("a follower that needs many snapshots while entries are committed only gets a warning", () => {
  expect(settling(started([...installs, ...repeated((n) => `2 leader t1 c${n}`)]))).toEqual(["snapshots"]);
});

test("a scenario's own limit on elections replaces the check", () => {
  expect(settling({ ...started(wins), expect: { "leader.changes": "< 30" } })).toEqual([]);
});

test("`raft` and a module are both checked, also by the file that a hunt saves", async () => {
  const scenario = { ...cluster(["100 1 leader t2", "200 2 leader t3"]), invariants: ["raft", "./own.ts"] };
  const cwd = create({
    ...files,
    "s.yaml": JSON.stringify({ version: 1, ...scenario, duration: "3s" }),
    "own.ts": `import { defineInvariant } from "splitbrain";
      export default [defineInvariant("own", (node) => node.term < 3)];`,
  });
  await splitbrain(["hunt", "s.yaml", "--runs", "1", "--workers", "1", "--out", "out"], { cwd });
  const saved = readdirSync(join(cwd, "out")).find((name) => name.endsWith(".yaml"));
  for (const file of ["s.yaml", `out/${saved}`]) {
    const { stdout } = await splitbrain(["run", file, "--no-trace", "--json"], { cwd });
    expect(JSON.parse(stdout).expectations).toMatchObject([
      { name: "state", verdict: "fail" },
      { name: "raft", verdict: "pass" },
      // The shrunk run ends too soon after the last election to show that the cluster settles.
      ...(file === "s.yaml" ? [{ name: "settles", verdict: "pass" }] : []),
    ]);
  }
});

test.each([
  ["(node) => node.commit <= node.last", "pass"],
  ["(node, { before, restarted }) => restarted || node.commit >= before.commit", "pass"],
  ["(node, { before }) => node.commit >= before.commit", "fail"],
  ["(_, { up }) => up.filter(({ role }) => role === 'leader').length < 2", "pass"],
  ["(_, { all }) => all.filter(({ role }) => role === 'leader').length < 2", "fail"],
  ["(node) => node.comit !== 7", "unknown"],
])("the invariant %s gives %s", async (predicate, verdict) => {
  const lines = ["100 1 follower t1 c0 l0", "200 1 follower t1 c2 l3", "900 1 leader t1", "1500 2 leader t2 c2 l3"];
  const faults = [{ at: "1s", for: "1s", kill: "kv-1" }];
  const cwd = create({
    ...files,
    "s.yaml": JSON.stringify({ version: 1, ...cluster(lines), faults, duration: "2500ms", invariants: "./own.ts" }),
    "own.ts": `import { defineInvariant } from "splitbrain"; export default [defineInvariant("own", ${predicate})];`,
  });
  const { stdout } = await splitbrain(["run", "s.yaml", "--no-trace", "--json"], { cwd });
  expect(JSON.parse(stdout).expectations).toMatchObject([{ name: "state", verdict }]);
});

test("wrong patterns and invariants are input errors", () => {
  expect(mistakes(cluster([], "ectd"))).toEqual([expect.stringMatching(/not a known server.*etcd/)]);
  expect(mistakes(cluster([], ["etcd", "(?<role>"]))).toEqual([expect.stringContaining("Invalid regular expression")]);
  for (const invariants of ["paxos", ["raft", "raft"], ["raft", "./a.ts", "./b.ts"]])
    expect(mistakes({ ...cluster([]), invariants })).toEqual([expect.stringContaining("either `raft` or")]);
});
