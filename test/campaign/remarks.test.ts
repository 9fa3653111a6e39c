// @module-tag extended
/** Every kind of remark reaches every output. A new row in the table of kinds needs no change here. */
import { expect, onTestFinished, test, vi } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { withWritten, writtenJob } from "../../sim/campaign/hunt/as-written.ts";
import { Tally } from "../../sim/campaign/hunt/tally.ts";
import { runJob } from "../../sim/campaign/jobs/run-job.ts";
import { scenarioOf } from "../../sim/campaign/jobs/scenario.ts";
import { noteTexts } from "../../sim/campaign/sweep/notes.ts";
import { CellSamples } from "../../sim/campaign/sweep/samples.ts";
import { sweptCells } from "../../sim/campaign/sweep/sweep.ts";
import { RunTally } from "../../sim/campaign/tally/tally.ts";
import { formatPostMortem, formats } from "../../sim/cli/explain/format.ts";
import type { PostMortem } from "../../sim/app/explain/postmortem.ts";
import { formatGithub, githubSummary } from "../../sim/cli/hunt/github.ts";
import { formatJunit } from "../../sim/cli/hunt/junit.ts";
import { formatHunt } from "../../sim/cli/hunt/report.ts";
import { recordedResult } from "../../sim/app/hunt/result.ts";
import type { Paint, Terminal } from "../../sim/cli/output/terminal.ts";
import { attemptRemarks, keptLines } from "../../sim/cli/regressions/report.ts";
import { formatVerdictLine } from "../../sim/cli/run/report.ts";
import { remarkKinds, type RemarkKind } from "../../sim/explain/remarks/kinds.ts";
import { remark, rowOf, type Remark } from "../../sim/explain/remarks/remark.ts";
import { remarkLines } from "../../sim/explain/remarks/words.ts";
import { OBSERVERS } from "../../sim/observe/index.ts";
import { run } from "../runs.ts";
import { readTrace } from "../../sim/trace/decode.ts";
import { passed } from "../../sim/app/hunt/passed.ts";
import { runSummary, shownHeadline } from "../../viz/worker/summary.ts";
import { DIAGNOSING_OBSERVERS } from "../../sim/diagnose/observers.ts";

const text = `version: 1
protocol: lww-register
nodes: 1
duration: 100ms
workload: { clients: 1, script: [{ at: 10ms, client: c1, read: k }] }
faults: [{ at: 1ms, for: 1ms, pause: n1 }]
expect: { invariants: true }
`;
const plan = { text, file: "s.yaml", overrides: [], mostEvents: 1e4, written: { text, skipped: [], zero: [] } };
const job = { index: 0, seed: 2, lean: true };
const paint = new Proxy({}, { get: () => String }) as Paint;
const style = { paint, columns: 1_000, program: "splitbrain" };

function observe(...remarks: Remark[]): void {
  const observer = { observe: () => ({ remarks: () => remarks }), purposes: ["report", "search", "measurement"] };
  for (const list of [OBSERVERS, DIAGNOSING_OBSERVERS] as unknown as object[][]) {
    list.push(observer);
    onTestFinished(() => void list.pop());
  }
}

function outputsOfRun(): Record<string, string> {
  const chunks: Uint8Array[] = [];
  const { result } = run(scenarioOf(plan, job, protocols), { write: (bytes) => void chunks.push(bytes) });
  const { remarks = [], verdict } = result;
  const summary = runSummary(readTrace(Buffer.concat(chunks)), result, true);
  const empty = { summary: [], steps: [], impact: [], timeline: [], path: [], remedies: [], chances: [] };
  const postMortem: PostMortem = {
    ...result,
    runVerdict: verdict,
    ...empty,
    remarks,
    alerts: undefined,
    mutant: null,
    trouble: null,
    trace: "",
  };
  const attempts = [{ seed: 2, shiftNs: 0, verdict, ...attemptRemarks(remarks) }];
  const warn = vi.spyOn(console, "warn").mockImplementation(() => undefined);
  onTestFinished(() => warn.mockRestore());
  passed(1, remarks);
  return {
    run: formatVerdictLine({ result }, paint),
    replay: JSON.stringify([shownHeadline(summary), summary.remarks]),
    verify: warn.mock.calls.join(),
    regressions: keptLines({ file: "", rerun: "", verdict, attempts }, style as typeof style & Terminal).join(),
    ...Object.fromEntries(formats.map((format) => [format, formatPostMortem(postMortem, format, style)])),
  };
}

function outputsOfSeeds(): Record<string, string> {
  const samples = new CellSamples([]);
  samples.add(runJob({ ...plan, measure: [] }, job, { protocols }));
  const sweep = { cells: [{ settings: {}, overrides: [] }], repeat: 1, firstSeed: 2, measure: [] };
  const inBrowser = runJob({ ...plan, written: undefined }, writtenJob(2), { protocols });
  return {
    sweep: noteTexts(sweep, sweptCells(sweep, [samples])).join(),
    browser: JSON.stringify(remarkLines(new RunTally([inBrowser]).remarks)),
  };
}

function outputsOfHunt(): Record<string, string> {
  const tally = new Tally();
  tally.add(runJob(plan, job, { protocols }), job);
  const report = withWritten(tally.report(), runJob(plan, writtenJob(2), { protocols }));
  const subject = { scenario: "s", protocol: "lww-register", firstSeed: 2, plan: {} };
  const result = recordedResult(subject, { report, ended: "runs", elapsedMs: 1, journal: "" }, []);
  return {
    hunt: formatHunt(result, style),
    verbose: formatHunt(result, style, true),
    junit: formatJunit(result),
    github: formatGithub(result),
    githubSummary: githubSummary(result),
  };
}

test.each(Object.keys(remarkKinds) as RemarkKind[])("an observer's remark %s appears once in each output", (kind) => {
  const own = { kind, subject: "x", severity: remarkKinds[kind].severity, text: "the marker" };
  observe(own);
  // A hunt decides such a kind from the evidence of all its runs.
  const isPooled = rowOf(own).needsEveryRun && rowOf(own).scope === "written";
  const { run: line, ...outputs } = { ...outputsOfRun(), ...outputsOfSeeds(), ...(!isPooled && outputsOfHunt()) };
  // A run prints these two only with --verbose.
  expect(line!.split(own.text).length - 1).toBe(kind === "network.regions" || kind === "network.transport" ? 0 : 1);
  expect(Object.entries(outputs).filter(([, output]) => output.split(own.text).length !== 2)).toEqual([]);
});

test("a short report has the three most serious remarks, and counts the rest", () => {
  const missed = ["a", "b", "c"].map((name) => remark("fault.missed", name));
  observe(remark("model.limit", "", "minor"), remark("scenario.input", "minor"), ...missed);
  const outputs = { ...outputsOfRun(), ...outputsOfSeeds(), ...outputsOfHunt() };
  for (const name of ["run", "text", "regressions", "sweep", "hunt"]) {
    expect(outputs[name], name).toMatch(/`a`[^]*`b`[^]*`c`[^]* 2 more/);
    expect(outputs[name], name).not.toContain("minor");
  }
  for (const name of ["verbose", "junit"]) expect(outputs[name]?.match(/minor/g), name).toHaveLength(2);
});

test("a tally counts a remark once for each run, whatever its figures, and drops one that a run refutes", () => {
  const unstarted = (reason: string): Remark => remark("fault.unstarted", "crash", { reason });
  const tally = new RunTally([
    { seed: 4, kind: "pass", remarks: [remark("invariant.gap", "i", "never evaluated")] },
    { seed: 5, kind: "unknown", remarks: [unstarted("first"), unstarted("second")] },
    { seed: 6, kind: "pass", remarks: [unstarted("third")] },
  ]);
  expect([tally.verdict, new RunTally().verdict]).toEqual(["unknown", "unknown"]);
  expect(tally.remarks).toEqual([{ ...unstarted("first"), runs: 2, seed: 5 }]);
});
