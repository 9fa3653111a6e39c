/** A check does not hold, or fail, on evidence that does not show it. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import type { RunResult } from "../../../sim/result/result.ts";
import { splitbrain } from "../cli.ts";
import { folderWith } from "../hunting.ts";

/** The verdict of each check, by name. */
async function verdicts(scenario: string, files: Record<string, string> = {}): Promise<Record<string, string>> {
  const cwd = folderWith({ "s.yaml": `version: 2\n${scenario}\n`, ...files });
  const { stdout, stderr } = await splitbrain(["run", "s.yaml", "--no-trace", "--json"], { cwd });
  const { expectations } = JSON.parse(stdout || "{}") as Partial<RunResult>;
  expect(expectations, stdout + stderr).toBeDefined();
  return Object.fromEntries(expectations!.map(({ name, verdict }) => [name, verdict]));
}

test.each([
  ["{ at: 2s, crash: n2 }", "fail"],
  ["{ at: 2s, for: 2s, crash: n2 }", "pass"],
])("conflicts are no progress of two-phase commit while nothing commits: %s", async (fault, progress) => {
  const scenario = `protocol: two-phase-commit
duration: 14s
workload: { rate: 60/s, keys: 1, clients: 3, operations: [write] }
faults: [${fault}]
expect: { progress: true }`;
  expect(await verdicts(scenario)).toMatchObject({ progress });
});

test.each([
  ["crdt-lww-cart", "fail"],
  ["crdt-or-set", "pass"],
])("%s and a removal beside a concurrent addition of another element", async (protocol, verdict) => {
  const scenario = `protocol: ${protocol}
duration: 6s
workload:
  clients: 2
  script:
    - { at: 100ms, client: c1, add: basket, value: tea, to: n3 }
    - { at: 2100ms, client: c1, remove: basket, value: tea, to: n3 }
    - { at: 2500ms, client: c2, add: basket, value: jam, to: n1 }
faults: [{ at: 2s, for: 1s, partition: [n3, rest] }]
expect: { writes.lost: "== 0" }`;
  expect(await verdicts(scenario)).toMatchObject({ "writes.lost": verdict });
});

test.each([
  [1, "pass"],
  [50, "unknown"],
])("limits on outages need a fault: one after election %i", async (nth, verdict) => {
  const scenario = `protocol: raft
duration: 6s
workload: { rate: 20/s }
faults: [{ when: election.won, nth: ${nth}, for: 1s, crash: n1 }]
expect: { unavailable.longest: "< 3s", availability: "> 50%" }`;
  expect(await verdicts(scenario)).toMatchObject({ "unavailable.longest": verdict, availability: verdict });
});

/** n1 acknowledges a write, and only then sends it to n2, which stores it. */
const FORWARDING = `export default {
  name: "forwarding",
  model: "kv",
  boot: () => ({ values: {} }),
  replicated: (state) => state.values,
  onMessage: { Store(state, { key, stored }) { state.values[key] = stored; } },
  onRequest: {
    read: (state, request, ctx) => ctx.reply(request, { type: "ok", value: state.values[request.key] ?? null }),
    write(state, request, ctx) {
      ctx.reply(request, { type: "ok" });
      ctx.send("n2", { type: "Store", key: request.key, stored: request.value });
    },
  },
};`;

const scheduled = (lastStep: string, more = ""): Promise<Record<string, string>> =>
  verdicts(
    `protocol: ./p.js
nodes: 2
schedule:
  - { invoke: write, client: c1, key: k, value: 41, to: n1 }
  - { deliver: write, from: c1, to: n1 }
  - { deliver: reply, from: n1, to: c1 }
${lastStep && `  - ${lastStep}`}
expect: { writes.lost: "== 0" }
${more}`,
    { "p.js": FORWARDING },
  );

test.each([
  ["{ deliver: Store, from: n1, to: n2 }", "pass"],
  ["{ drop: Store, from: n1, to: n2 }", "fail"],
  ["", "unknown"],
])("a write in flight at the end of a schedule is not lost: %s", async (lastStep, verdict) => {
  expect(await scheduled(lastStep)).toMatchObject({ "writes.lost": verdict });
});

test("a schedule that skips a step is unknown, unless it is a saved counterexample", async () => {
  const wrongSender = "{ deliver: Store, from: n2, to: n1 }";
  expect((await scheduled(wrongSender))["schedule"]).toBe("unknown");
  expect((await scheduled(wrongSender, "writtenBy: 0.17.0"))["schedule"]).toBeUndefined();
});

/** Every node keeps its own values, so reads are stale. With `mute`, it answers no write. */
const LOCAL = `export default {
  name: "local",
  model: "kv",
  options: { mute: { type: "boolean", default: false, summary: "Answers no write." } },
  promises: { linearizable: true, progress: { within: "2s" } },
  boot: () => ({ values: {} }),
  onMessage: {},
  onRequest: {
    read: (state, request, ctx) => ctx.reply(request, { type: "ok", value: state.values[request.key] ?? null }),
    write(state, request, ctx) {
      if (ctx.options.mute) return;
      state.values[request.key] = request.value;
      ctx.reply(request, { type: "ok" });
    },
  },
};`;

test("a shrunk file keeps the checks that hold, so a fix that answers no write does not pass it", async () => {
  const scenario = "version: 2\nprotocol: ./p.js\nduration: 5s\nworkload: { rate: 20/s, keys: 1, clients: 3 }\n";
  const cwd = folderWith({ "p.js": LOCAL, "s.yaml": scenario });
  const { stdout } = await splitbrain(["hunt", "s.yaml", "--runs", "1", "--workers", "1", "--json"], { cwd });
  const file: string = JSON.parse(stdout).failures[0].scenario;
  expect(Object.keys(parse(readFileSync(join(cwd, file), "utf8")).expect)).toEqual(["linearizable", "progress"]);

  const muted = await splitbrain(["run", file, "--no-trace", "--set", "options.mute=true"], { cwd });
  expect([muted.code, muted.stdout]).toEqual([1, expect.stringContaining("✗ progress")]);
});

test("regressions names an invariant that cannot fail, and does not miss the clients that shrinking removed", async () => {
  const cwd = folderWith({
    "checks.js": `export default [{ name: "one leader", summary: "", onChange: () => undefined }];`,
    "kept.yaml": `version: 2
protocol: raft
invariants: ./checks.js
duration: 1s
workload: { clients: 0 }
writtenBy: 0.17.0
`,
  });
  const { stdout, stderr } = await splitbrain(["regressions", "kept.yaml", "--nearby", "1", "--workers", "1"], { cwd });
  expect(stdout.replace(/\s+/g, " "), stderr).toContain("the invariant “one leader” never failed");
  expect(stdout).not.toContain("no client");
});
