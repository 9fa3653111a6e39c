// @module-tag extended
/** Every command gives the same account of a run. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { expect, test } from "vitest";
import { summaryOfFacts } from "../../sim/explain/facts/summary.ts";
import { protocols } from "../../protocols/index.ts";
import type { SweepJson } from "../../sim/campaign/sweep/json.ts";
import type { PostMortem } from "../../sim/app/explain/postmortem.ts";
import { formatJunit } from "../../sim/cli/hunt/junit.ts";
import { escapeHtml } from "../../sim/explain/html.ts";
import { remarkKey } from "../../sim/explain/remarks/remark.ts";
import type { RunResult } from "../../sim/result/result.ts";
import { readTrace } from "../../sim/trace/decode.ts";
import { runSummary } from "../../viz/worker/summary.ts";
import { sampled } from "../cases.ts";
import { splitbrain } from "../cli/cli.ts";
import { folderWith, huntJson } from "../cli/hunting.ts";

/** Each tends to cause a remark: it never starts, has no effect, or does harm. */
const FAULTS = [
  { name: "late", when: "acknowledgement", nth: 9_999, for: "100ms", pause: "random" },
  { at: "1s", skew: { nodes: "random", by: "-10s" } },
  { at: "1500ms", for: "200ms", crash: "all", lose: "disk" },
  { at: "2s", crash: "all" },
  { at: "700ms", for: "1500ms", isolate: "random" },
];
const LIMITS = [{}, {}, { "writes.lost": "== 0" }, { availability: "== 100%" }];

const scenarios = fc.record({
  protocol: fc.constantFrom(...Object.keys(protocols)),
  seed: fc.integer({ min: 1, max: 1_000 }),
  faults: fc.subarray(FAULTS, { minLength: 2 }),
  expect: fc.constantFrom(...LIMITS).map((limits) => ({ invariants: true, ...limits })),
});

/** How one run lost its writes is part of its report. The runs of sweeps and hunts have none: see `hasReport`. */
const sharedRemarks = ({ remarks = [] }: RunResult) => remarks.filter(({ kind }) => kind !== "writes.lostHow");

/** A hunt adds faults, so it may fail where the run does not. It never hides what the run showed. */
async function compareHunt(run: RunResult, cwd: string): Promise<void> {
  const { result: hunt } = await huntJson(["s.yaml", "--runs", "1", "--time", "1s"], cwd);
  const { remarks = [] } = hunt;
  const due = sharedRemarks(run).filter(({ severity }) => severity !== "harm" || hunt.verdict === "pass");
  expect(remarks.map(remarkKey)).toEqual(expect.arrayContaining(due.map(remarkKey)));
  for (const { name, verdict } of run.expectations) {
    if (verdict === "fail") expect(hunt.verdict).toBe("fail");
    else if (verdict !== "pass")
      expect(remarks).toContainEqual(expect.objectContaining({ severity: "unmet", subject: name }));
  }
  const junit = formatJunit(hunt);
  expect(junit.includes("<failure") ? "fail" : junit.includes("<error") ? "unknown" : "pass").toBe(hunt.verdict);
  for (const { text } of remarks) expect(junit).toContain(escapeHtml(text, /[&<>]/g));
}

function compareReplay(result: RunResult, cwd: string): void {
  const { verdict, files } = result;
  const trace = readTrace(readFileSync(join(cwd, files.trace!)));
  const summary = runSummary(trace, trace.footer.result as RunResult, true);
  expect(summary.verdict === "harm" ? "pass" : summary.verdict).toBe(verdict);
  const shown = [summary.headline, ...summary.remarks.map(({ text }) => text)].join("\n");
  for (const { text } of summaryOfFacts(result).remarks) expect(shown).toContain(text);
}

test("run, a sweep of one seed, explain, the replay, a hunt and JUnit agree", { timeout: 1_800_000 }, async () => {
  const kinds = new Set<string>();
  const property = fc.asyncProperty(scenarios, async (scenario) => {
    const workload = { clients: 2, rate: "10/s" };
    const cwd = folderWith({ "s.yaml": JSON.stringify({ version: 1, duration: "4s", workload, ...scenario }) });
    const command = (name: string, ...flags: string[]) => splitbrain([name, "s.yaml", ...flags, "--json"], { cwd });
    const ran = await command("run");
    // Some protocols have no clients.
    fc.pre(ran.code !== 2);
    const run: RunResult = JSON.parse(ran.stdout);
    const { verdict, remarks = [] } = run;
    for (const { kind } of remarks) kinds.add(kind);

    const explained: PostMortem = JSON.parse((await command("explain", "--runs", "0")).stdout);
    expect([explained.runVerdict, explained.remarks]).toEqual([verdict, remarks]);

    const swept = await command("sweep", "--set", "experiment={ repeat: 1, measure: [messages.sent] }");
    const sweep: SweepJson = JSON.parse(swept.stdout);
    const shared = sharedRemarks(run);
    const distinct = shared.filter((one) => one === shared.find((other) => remarkKey(other) === remarkKey(one)));
    expect([swept.code, sweep.verdict]).toEqual([ran.code, verdict]);
    expect(sweep.cells[0]?.remarks).toEqual(distinct.map((one) => ({ ...one, runs: 1, seed: run.seed })));
    const skipped = sweep.cells[0]?.notes.flatMap(({ kind, metrics }) => (kind === "skipped" ? metrics : []));
    expect(skipped).toEqual((run.notAsked ?? []).map(({ name }) => name));

    compareReplay(run, cwd);
    await compareHunt(run, cwd);
  });
  await fc.assert(property, { numRuns: sampled(3, 100), endOnFailure: true });
  expect(kinds.size).toBeGreaterThan(1);
});

test("a sweep keeps two unnamed faults of one kind apart, and lists a skipped check", async () => {
  const late = (nth: number) => ({ when: "acknowledgement", nth, for: "100ms", pause: "n1" });
  const faults = [late(8_888), late(9_999), { at: "500ms", crash: ["n2", "n3"] }];
  const scenario = { version: 1, protocol: "lww-register", duration: "1s", workload: { rate: "10/s" }, faults };
  const cwd = folderWith({ "s.yaml": JSON.stringify({ ...scenario, experiment: { repeat: 1 } }) });
  const text = (await splitbrain(["sweep", "s.yaml"], { cwd })).stdout.replace(/\s+/g, " ");
  expect(text).toMatch(/occurrence 8888 .* occurrence 9999 .* Skipped `converged`.* in 1 of 1 run/);
});
