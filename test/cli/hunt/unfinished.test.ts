import { expect, it } from "vitest";
import { splitbrain } from "../cli.ts";
import { folderWith, huntJson } from "../hunting.ts";
import { slow } from "../../cases.ts";

/** It acknowledges each job at once, and does it on a timer. */
const queue = (work: string) => `import { defineProtocol, ms } from "splitbrain";
export default defineProtocol({
  name: "queue",
  boot: () => ({}),
  onMessage: {},
  onRequest: {
    submit(state, request, ctx) {
      ctx.setTimer("work", ms(10), String(request.operation));
      ctx.reply(request, { type: "ok" });
    },
  },
  onTimer: { work(state, ctx) { ${work} } },
  events: { "job.done": "A job is done." },
  metrics: { "jobs.done": { kind: "count", event: "job.done", summary: "Finished jobs." } },
  unfinished: (metrics) => (metrics["jobs.done.count"] === 0 ? "No job finished." : undefined),
});
`;

// Seeds 2 to 13 are lean runs, which compute metrics only if something reads them.
const hunt = ["queue.ts", "--seed", "2", "--runs", "12", "--workers", "1"];

it("a hunt of a module that never finishes a job does not pass, and says why", async () => {
  const cwd = folderWith({ "queue.ts": queue("") });
  const { code, stdout } = await splitbrain(["hunt", ...hunt], { cwd });
  expect(code).toBe(3);
  expect(stdout.replaceAll(/\s+/g, " ")).toMatch(/Every run left its work unfinished.*No job finished\./);
});

it("an added check does not hide that, but `progress: off` allows it", slow, async () => {
  const cwd = folderWith({ "queue.ts": queue("") });
  const verdictWith = async (check: string) => (await huntJson([...hunt, "--set", check], cwd)).result.verdict;
  expect(await verdictWith("expect.invariants=true")).toBe("unknown");
  expect(await verdictWith("expect.progress=off")).toBe("pass");
});

it("a hunt passes if only some runs finish no job", slow, async () => {
  const cwd = folderWith({ "queue.ts": queue('if (ctx.nodes.length > 1) ctx.emit("job.done", {});') });
  const verdictWith = async (...flags: string[]) => (await huntJson([...hunt, ...flags], cwd)).result.verdict;
  expect([await verdictWith(), await verdictWith("--set", "nodes=1")]).toEqual(["pass", "unknown"]);
});

it("a passing hunt warns if many runs finish no job", slow, async () => {
  const cwd = folderWith({ "queue.ts": queue('if (ctx.nodes.length > 3) ctx.emit("job.done", {});') });
  const { result } = await huntJson(["queue.ts", "--runs", "40", "--workers", "1"], cwd);
  expect(result.verdict).toBe("pass");
  expect(result.warnings?.join("\n")).toMatch(/\d+ of 40 runs left work unfinished. In the first: No job finished/);
});

it("a passing hunt of a scenario names lost writes, which lean runs do not count otherwise", slow, async () => {
  const scenario = `version: 1
protocol: primary-backup
options: { replication: asynchronous }
duration: 6s
workload: { rate: 20/s }
faults: [{ at: 2s, for: 2s, isolate: role(primary) }]
expect: { invariants: true }
`;
  const cwd = folderWith({ "s.yaml": scenario });
  const { code, stdout } = await splitbrain(["hunt", "s.yaml", "--seed", "2", "--runs", "4", "--workers", "1"], {
    cwd,
  });
  expect(code).toBe(0);
  expect(stdout.replaceAll(/\s+/g, " ")).toMatch(
    /PASS: no failure in 4 runs, but \d+ acknowledged writes? w\w+ lost \(seed/,
  );
});
