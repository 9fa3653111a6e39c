import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { PostMortem } from "../../../sim/app/explain/postmortem.ts";
import { formatPostMortem } from "../../../sim/cli/explain/format.ts";
import { paintFor } from "../../../sim/cli/output/terminal.ts";
import { emptyFolder, splitbrain } from "../cli.ts";

const scenario = `version: 1
name: "A <b>stale</b> read | of a leader"
protocol: raft
options: { mutant: local-reads }
nodes: 3
duration: 5s
network: { latency: 1ms..5ms }
workload: { clients: 4, rate: 40/s, keys: { count: 2 }, target: any, until: 4500ms }
faults:
  - { at: 2s, for: 2s, isolate: leader }
  - { at: 4s, for: 100ms, pause: follower }
expect: { linearizable: true }
`;

function folder(): string {
  const cwd = emptyFolder();
  writeFileSync(join(cwd, "stale.yaml"), scenario);
  return cwd;
}

describe("splitbrain explain", () => {
  it("does not lead to the run's last event what an invariant has found at the end", async () => {
    const cwd = emptyFolder();
    const invariant = `{ name: "drained", summary: "Nothing waits.", begin: () => 0, onEnd: () => ({ message: "n1 still waits", nodes: ["n1"] }) }`;
    writeFileSync(
      join(cwd, "idle.mjs"),
      `export default { name: "idle", boot: () => ({}), onMessage: {}, onRequest: {}, invariants: [${invariant}] };`,
    );
    writeFileSync(
      join(cwd, "idle.yaml"),
      "{ version: 1, protocol: ./idle.mjs, duration: 4s, faults: [{ at: 1s, for: 100ms, crash: n2 }] }",
    );
    const told = JSON.parse(
      (await splitbrain(["explain", "idle.yaml", "--chances", "2", "--json"], { cwd })).stdout,
    ) as PostMortem;
    expect([told.trouble?.name, told.path.filter(({ handler }) => handler)]).toEqual(["drained", []]);
    expect(told.summary[1]).toBe(
      "It also happens without any injected fault, so the cause lies in the protocol or the scenario's settings.",
    );
  });

  it("names the metric of a missed outage, and the fault that was active during it", async () => {
    const cwd = emptyFolder();
    writeFileSync(
      join(cwd, "missed.yaml"),
      `{ version: 1, protocol: raft, nodes: 3, duration: 6s, workload: { clients: 2, rate: 10/s, timeout: 200ms },
         faults: [{ at: 1s, for: 100ms, crash: follower }, { at: 3s, for: 2s, isolate: all }],
         alerts: { name: Down, expr: up == 0, for: 1s }, expect: { alerts.missed: "== 0" } }`,
    );
    const { stdout } = await splitbrain(["explain", "missed.yaml", "--runs", "0", "--json"], { cwd });
    const { summary, alerts } = JSON.parse(stdout) as PostMortem;
    expect(summary[0]).toMatch(/^alerts\.missed: measured 1, but expected == 0\. At 3\.\d+s, an outage/);
    expect(summary[1]).toContain("the isolate fault on n1, n2 and n3 at 3s");
    expect(alerts?.rows.map(({ kind }) => kind)).toEqual(["fault", "fault", "missed"]);
  });

  it("does not say that no write was lost where that was not counted", async () => {
    const cwd = emptyFolder();
    const onRequest = `{ enqueue: (_, request, ctx) => ctx.reply(request, { type: "ok" }), dequeue: (_, request, ctx) => ctx.reply(request, { type: "ok", value: null }) }`;
    writeFileSync(
      join(cwd, "sieve.mjs"),
      `export default { name: "sieve", model: "bag", boot: () => ({}), onMessage: {}, onRequest: ${onRequest} };`,
    );
    writeFileSync(
      join(cwd, "sieve.yaml"),
      "{ version: 1, protocol: ./sieve.mjs, duration: 4s, workload: { clients: 1, rate: 10/s }, expect: { delivered: true } }",
    );
    const told = JSON.parse(
      (await splitbrain(["explain", "sieve.yaml", "--runs", "0", "--json"], { cwd })).stdout,
    ) as PostMortem;
    expect(told.trouble?.message).toMatch(/^Lost: /);
    expect(told.impact.filter(({ what }) => what === "durability")).toEqual([]);
  });

  it("leads from the fault to the violation, and lists a remedy with too few runs as unconfirmed", async () => {
    const cwd = folder();
    const { code, stdout, stderr } = await splitbrain(
      ["explain", "stale.yaml", "--runs", "8", "--chances", "2", "--json"],
      { cwd },
    );
    expect(code, stderr).toBe(1);
    const told = JSON.parse(stdout) as PostMortem;
    expect(told.trouble).toMatchObject({ kind: "level", name: "linearizable", isExpected: false });
    expect(told.summary).toHaveLength(3);
    expect(told.path).toContainEqual(
      expect.objectContaining({ timeNs: 2e9, text: expect.stringContaining("isolate") }),
    );
    expect(told.path.at(-1)?.event).toBe(told.trouble?.event);
    expect(told.timeline.map(({ phase }) => phase)).toEqual([
      "fault",
      "detection",
      "reaction",
      "symptom",
      "fault ends",
    ]);
    const helps = Object.fromEntries(told.remedies.map(({ what, outcome }) => [what, outcome]));
    expect(helps).toMatchObject({
      "without the mutant local-reads": "unconfirmed",
      "without the isolate fault": "unconfirmed",
      "with preVote=true": "remains",
    });
    // A leader that answers alone does so whatever the luck.
    expect(told.chances).toEqual([
      { fromNs: 0, runs: 2, same: 2 },
      { fromNs: told.trouble?.atNs, runs: 2, same: 2 },
    ]);
    // It began after the read, and so has no part in it.
    expect(helps).not.toHaveProperty("without the pause fault");

    const again = await splitbrain(["explain", told.trace, "--runs", "8", "--chances", "2", "--json"], { cwd });
    expect(JSON.parse(again.stdout)).toEqual(told);

    const style = { paint: paintFor(false, {}, false), columns: 80, program: "splitbrain" };
    expect(formatPostMortem(told, "markdown", style)).not.toContain("<b>");
    expect(formatPostMortem(told, "html", style)).not.toMatch(/<b>|src=|href=/);
  });

  it("writes Markdown and a page in which names stay text", async () => {
    const cwd = folder();
    const short = ["duration=1s", "faults=[]", "workload={ rate: 5/s }", 'expect={ messages.sent: "< 1" }'];
    const explain = (...flags: string[]) =>
      splitbrain(["explain", "stale.yaml", ...short.map((setting) => `--set=${setting}`), ...flags], { cwd });
    const markdown = await explain("--runs", "0", "--format", "markdown");
    const page = await explain("--runs", "1", "--format", "html");
    expect(markdown.stdout).toContain("# Post-mortem: A \\<b\\>stale\\</b\\> read \\| of a leader");
    expect(markdown.stdout).toContain("No change was tried: --runs is 0.");
    expect(page.stdout).toContain("<h1>Post-mortem: A &lt;b&gt;stale&lt;/b&gt; read | of a leader</h1>");
    expect(page.stdout).toContain("without the mutant local-reads");
    expect(page.stdout).not.toMatch(/<b>|src=|href=/);
  });

  it("says so where nothing went wrong, and refuses what is no run", async () => {
    const cwd = folder();
    const calm = await splitbrain(["explain", "stale.yaml", "--set", "faults=[]", "--set", "options={}", "--quiet"], {
      cwd,
    });
    expect(calm).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^Operations completed, each within \S+ Nothing failed: /) as string,
    });
    const missing = await splitbrain(["explain", "nothing.trace"], { cwd });
    expect(missing).toMatchObject({
      code: 2,
      stderr: expect.stringContaining("the trace nothing.trace does not exist") as string,
    });
  });
});
