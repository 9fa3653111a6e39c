/** What a hunt leaves of hangs and exceptions, and when it blames retries. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { formatGithub } from "../../../sim/cli/hunt/github.ts";
import { formatJunit } from "../../../sim/cli/hunt/junit.ts";
import { withLongerLimits } from "../../time-limits.ts";
import { splitbrain } from "../cli.ts";
import { folderWith, huntJson, moduleWith, withModule } from "../hunting.ts";
import { slow, slowCases } from "../../cases.ts";

const ONE_RUN = ["mine.yaml", "--runs=1", "--workers", "1"];

test("an endless exchange leaves a command in every report, and its run names the messages", async () => {
  const echo = `onMessage: {
    Ping: (state, message, from, ctx) => ctx.send(from, { type: "Pong" }),
    Pong: (state, message, from, ctx) => ctx.send(from, { type: "Ping" }),
  },
  onStart(state, ctx) { if (ctx.self === "n1") ctx.send("n2", { type: "Ping" }); },`;
  const cwd = folderWith({
    "mine.js": moduleWith("").replace("onMessage: {},", echo),
    "mine.yaml": withModule.replace("nodes: 1", "nodes: 2").replace("1ms", "1us"),
  });
  const { code, result } = await huntJson([...ONE_RUN, "--run-events=2000"], cwd);
  const command = "run .splitbrain/mine-seed1.unknown.yaml --run-events 2000";
  expect(code).toBe(3);
  for (const format of [formatJunit, formatGithub]) expect(format(result)).toContain(command);
  const again = await splitbrain([...command.split(" "), "--json"], { cwd });
  expect(JSON.parse(again.stdout).givenUp).toContain("Ping from n1 to n2 and Pong from n2 to n1");

  const vary = ["--set", "experiment.vary.network.latency=[10ms, 2us]"];
  const sweep = await splitbrain(["sweep", ...ONE_RUN, ...vary, "--run-events=2000"], { cwd });
  expect(sweep.stdout).toMatch(/rerun .*run mine.yaml --seed 1 --set network.latency=2us .*--run-events 2000/);
});

test.each([...slowCases(["loops", "for (;;);"]), ["timers", "ctx.setTimer(name, 0);"]])(
  "endless %s in handlers that differ only in a digit are two finds",
  (_, body) =>
    withLongerLimits(async (scale) => {
      const timers = `onStart(state, ctx) { ctx.setTimer(ctx.pick(["phase1", "phase2"]), 0); },
      onTimer: Object.fromEntries(["phase1", "phase2"].map((name) => [name, (state, ctx) => { ${body} }])),`;
      const cwd = folderWith({ "mine.js": moduleWith("", timers), "mine.yaml": withModule });
      const limits = ["--run-events=2000", ...(body.startsWith("for") ? [`--run-timeout=${300 * scale}ms`] : [])];
      const { stdout } = await splitbrain(["hunt", "mine.yaml", "--runs=3", ...limits], { cwd });
      expect(stdout.match(/phase\d/g)?.sort()).toEqual(["phase1", "phase2"]);
      expect(stdout).not.toMatch(/^ +checked/m);
    }),
);

test("exceptions are grouped by their line, and the original run stays beside the shrunk one", slow, async () => {
  const read = `const id = ctx.pick(["aB+cD/eFgHiJ==", "xYzWvUtSrQpO", "f3a9-77c1-0b2e"]);
    if (state.reads === 3 && ctx.pick([true, false])) throw new Error(id + " is gone");
    if (state.reads === 3) throw new Error(id + " is gone");`;
  const cwd = folderWith({ "mine.js": moduleWith(read), "mine.yaml": withModule });
  const { result } = await huntJson(["mine.yaml", "--runs=12", "--keep-going", "--workers", "1"], cwd);
  const lines = result.failures.map(({ message }) => /mine\.js:(\d+)/.exec(message)![1]);
  expect([lines.sort(), result.failures.flatMap(({ variants = [] }) => variants)]).toEqual([["11", "12"], []]);

  const { scenario, originalScenario = "" } = result.failures[0]!;
  const original = readFileSync(join(cwd, originalScenario), "utf8");
  expect(original).toContain("rate: 20/s");
  expect((await splitbrain(["run", originalScenario, "--no-trace"], { cwd })).code).toBe(1);
  await splitbrain(["shrink", scenario], { cwd });
  expect(readFileSync(join(cwd, originalScenario), "utf8")).toBe(original);
});

/** The first response is lost, so the client retries. */
async function adviceFor(increment: string): Promise<string> {
  const cwd = folderWith({
    "node.js": `import { defineNode } from "splitbrain";
export default defineNode(async (node) => {
  let count = 0;
  node.onRequest("increment", async () => { ${increment} });
  node.onRequest("read", () => count);
}, { name: "counter", model: "counter" });`,
    "s.yaml": `version: 1
protocol: ./node.js
nodes: 1
duration: 2s
workload: { clients: 1, script: [{ at: 10ms, client: c1, increment: k1 }, { at: 1500ms, client: c1, read: k1 }] }
expect: { linearizable: true }`,
  });
  return JSON.parse((await splitbrain(["shrink", "s.yaml", "--json"], { cwd })).stdout).message;
}

test(
  "deduplication is advised for an update that arrived twice, but not for an exception or a lost update",
  slow,
  async () => {
    const silence = "if (++count === 1) await new Promise(() => {});";
    expect(await adviceFor(silence)).toMatch(/c1's increment of k1 was delivered more than once.*Deduplicate/);
    expect(await adviceFor(`${silence} throw new Error("panic");`)).toMatch(/^(?!.*Deduplicate).*panic/);
    expect(await adviceFor("")).not.toContain("Deduplicate");
  },
);
