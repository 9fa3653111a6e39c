import { describe, expect, it } from "vitest";
import { Args } from "../../sim/cli/command.ts";
import { briefReport } from "../../sim/cli/hunt/brief.ts";
import { formatGithub, githubSummary } from "../../sim/cli/hunt/github.ts";
import { formatJunit } from "../../sim/cli/hunt/junit.ts";
import { huntSettings } from "../../sim/cli/hunt/options.ts";
import { withPipedProgress } from "../../sim/cli/hunt/piped-progress.ts";
import { formatHunt, summaryLine } from "../../sim/cli/hunt/report.ts";
import { untested as untestedIn, type Dimension, type LedgerEntry } from "../../sim/campaign/ledger/ledger.ts";
import { entriesOfRuns } from "../../sim/app/hunt/ledger.ts";
import type { HuntFailure, HuntResult } from "../../sim/app/hunt/result.ts";
import { paintFor, type Terminal } from "../../sim/cli/output/terminal.ts";
import { remark } from "../../sim/explain/remarks/remark.ts";
import { isWindows } from "../platform.ts";
import { huntExitCode } from "../../sim/cli/hunt/exit-code.ts";

/** PowerShell would split the word at its comma. */
const quote = isWindows ? '"' : "";
const rerun = `splitbrain run ${quote}.splitbrain/a,b-seed411.failure.yaml${quote}`;

/** With the ledger that these totals give. */
const concluded = (result: HuntResult): HuntResult => {
  const report = { ...result, failures: [] } as never;
  return { ...result, ledger: entriesOfRuns({ protocol: result.protocol, plan: {} }, report, false) };
};

const skipped = (dimension: Dimension, ...items: string[]): LedgerEntry =>
  ({ ...untestedIn(dimension, "", items)[0]!, name: "", status: "skipped", runs: 1000 });

const clean: HuntResult = {
  ledger: [
    { dimension: "limits", name: "availability", status: "skipped", runs: 1000,
      reason: "limits on metrics apply only to the scenario's own faults" },
    skipped("code paths", "rule afterPreVotes"),
  ],
  version: 1, scenario: "A <test> & more", protocol: "raft", verdict: "pass", ended: "runs", firstSeed: 1, runs: 1000, events: 184_023, virtualTime: "20000s", virtualTimeNs: 20_000e9,
  outcomes: { pass: 1000, fail: 0, unknown: 0, endless: 0, died: 0, error: 0 }, failures: [], withoutVerdict: [], faults: { crash: { runs: 300, times: 412 } },
  moments: { "election.won": 1000, "leader.stepped-down": 17 }, momentsNeverSeen: ["term.lost"], reached: {}, phases: { "crash @ start": 12, "crash @ election.won": 290 },
  wallTimeMs: 12_340, files: { journal: ".splitbrain/a-seed1.hunt.jsonl" },
};

const failure: HuntFailure = {
  seed: 411, name: "election safety", message: 'n1 and n2 lead\nterm "3"', also: ["linearizable"], runs: 2, scenario: ".splitbrain/a,b-seed411.failure.yaml", faults: 1, operations: 6,
  trace: ".splitbrain/a-seed411.failure.trace", history: ".splitbrain/a-seed411.failure.history.jsonl", reproduced: true,
};

const failing: HuntResult = { ...clean, verdict: "fail", ended: "failure", runs: 411, outcomes: { ...clean.outcomes, pass: 409, fail: 1, died: 1 }, failures: [failure], withoutVerdict: [{ kind: "died", message: "the worker exited with code 3", seed: 17, runs: 1 }] };

const mutant = { summary: "It votes twice.", also: [], runs: 9, events: 900, withoutVerdict: 0, wallTimeMs: 1_500 };
const audited: HuntResult = {
  ...clean,
  audit: [
    { ...mutant, name: "raft/a", caught: true, by: { kind: "invariant", name: "election safety", seed: 3, message: "two" }, acted: { runs: 3, times: 4 } },
    { ...mutant, name: "raft/b", caught: false, acted: { runs: 2, times: 5 } },
    { ...mutant, name: "raft/c", caught: false, reached: true, acted: { runs: 0, times: 0 } },
    { ...mutant, name: "raft/d", caught: null, needs: { preVote: true } },
  ],
};

const style = { paint: paintFor(false, {}, false), columns: 80, program: "splitbrain" };

describe("a hunt's exit code", () => {
  it.each<[string, HuntResult, number]>([
    ["no failure", clean, 0],
    ["a failure", failing, 1],
    ["a failure before the interruption", { ...failing, ended: "interrupted" }, 130],
    ["a run without a verdict", { ...clean, verdict: "unknown" }, 3],
    ["a run that we could not do", { ...clean, verdict: "unknown", outcomes: { ...clean.outcomes, error: 1 } }, 70],
    ["a failure beside a run that we could not do", { ...failing, outcomes: { ...failing.outcomes, error: 1 } }, 1],
  ])("of %s is told", (_name, result, code) => expect(huntExitCode(result)).toBe(code));
});

describe("a hunt's report", () => {
  it("ends with a line whose keys stay", () => {
    expect(summaryLine(clean)).toBe("hunt: verdict=pass runs=1000 failures=0 failed-runs=0 without-verdict=0 events=184023 first-seed=1 ended=runs");
    const asWritten = { ...clean, failures: failing.failures.map((one) => ({ ...one, isAsWritten: true as const })) };
    expect(summaryLine(asWritten)).toMatch(/ failures=1 failed-runs=0 .* as-written=fail$/);
    expect(formatHunt(failing, style).split("\n").at(-1)).toBe("hunt: verdict=fail runs=411 failures=1 failed-runs=1 without-verdict=1 events=184023 first-seed=1 ended=failure");
  });

  it("counts the calls that succeeded in a hunt of services", () => {
    const silent = concluded({ ...clean, protocol: "services", operations: { invoked: 50, answered: 0 } });
    const text = formatHunt(silent, style, true);
    expect(text).toContain("operations  50, of which 0% succeeded\n");
    expect(text).toContain("No call of `client` succeeded");
  });

  it("says where no client was ever answered that this is why nothing failed, to a person and to GitHub", () => {
    const [mute, served] = [0, 4_900].map((answered) => concluded({ ...clean, operations: { invoked: 5_000, answered } })) as [HuntResult, HuntResult];
    expect(formatHunt(mute, style, true)).toContain("operations  5,000, of which 0% got a response\n");
    expect(formatHunt(mute, style, true)).toContain("no failure in 1,000 runs\nNo operation got a response, ");
    expect(formatGithub(mute)).toContain("::warning title=nothing was tested::No operation got a response");
    expect(formatHunt(served, style, true)).toContain("operations  5,000, of which 98% got a response\n");
    for (const text of [formatHunt(served, style, true), formatGithub(served)]) expect(text).not.toContain("No operation");
  });

  it("says what was tried, what was never seen, and what was left out", () => {
    const text = formatHunt(clean, style, true);
    for (const part of ["crash  412 times in 300 of 1,000 runs", "in 17 of 1,000 runs  leader.stepped-down", "in no run            term.lost", "\n  in every run         election.won\n"]) expect(text).toContain(part);
    expect(text).toContain("Handlers and rules that never ran\n  rule afterPreVotes\n");
    // Of the phases that there are, faults struck in two: that is said once, and not of every kind.
    expect(text.replace(/\s+/g, " ")).toContain("in 300 of 1,000 runs No fault was active right after leader.stepped-down, term.lost.");
    expect(text.replace(/\s+/g, " ")).toContain("skipped availability: limits on metrics apply only to the scenario's own faults");
  });

  it("of a mutant says how often its mistake acted", () => {
    expect(formatHunt({ ...clean, mutant: "wrong", acted: { runs: 17, times: 40 } }, style, true)).toContain(" triggered 40 times in 17 of 1,000 runs\n");
    expect(formatHunt({ ...clean, mutant: "wrong", acted: { runs: 0, times: 0 } }, style, true)).toContain(" never triggered: ");
    expect(formatHunt(clean, style, true)).not.toContain("triggered");
  });

  it("says of a failure what it is, where to run it and where to see it", () => {
    const text = formatHunt(failing, style);
    for (const part of ["✗ election safety (seed 411)", "Shrunk to 1 fault and 6 operations.", rerun, "splitbrain view .splitbrain/a-seed411.failure.trace", "? run did not finish (seed 17)", "FAIL: 1 failure in 411 runs"]) expect(text).toContain(part);
    expect(text).not.toContain("also violated");
    expect(formatHunt(failing, style, true)).toContain("also violated: linearizable");
    expect(text).not.toContain("rule of three");
  });

  it("is the same but for the line of the time it took", () => {
    const without = (result: HuntResult): string[] => formatHunt(result, style, true).split("\n").filter((line) => !line.startsWith("  took "));
    expect(without({ ...clean, wallTimeMs: 1 })).toEqual(without(clean));
  });
});

describe("the report of a hunt that passed", () => {
  const names = (prefix: string, count: number): string[] => Array.from({ length: count }, (_, at) => `${prefix}${at + 1}`);
  const ledger = (["options", "operations", "workload", "faults", "guarantees"] as const).map((dimension) => skipped(dimension, ...names(dimension, 30)));
  const passed: HuntResult = { ...clean, expected: ["invariants", "progress"], checked: { invariants: 1000, progress: 480 }, operations: { invoked: 5_000, answered: 4_900 } };
  const words = (result: HuntResult): string => formatHunt(result, style).replace(/\s+/g, " ");

  it("says what was checked and what was not tested, without internal names", () => {
    const text = words({ ...passed, ledger: [...passed.ledger, skipped("conditions", "two leaders"), skipped("faults", "partitions", "clock skew")] });
    expect(text).toContain("Simulated 5,000 operations (98% got a response) and 412 faults in 12.3 s. Checked: invariants, progress (skipped in 520 runs).");
    expect(text).toContain("Not tested: skipped check (availability); unreached condition (two leaders); faults (partitions, clock skew); 1 code path that never ran.");
    expect(text).not.toMatch(/afterPreVotes|election\.won|term\.lost/);
  });

  it("says why `recovers` was not checked in every run", () => {
    expect(words({ ...passed, expected: ["recovers"], checked: { recovers: 999 } })).toContain("Checked: recovers (in 999 of 1,000 runs; the rest had no fault, or could not show a recovery).");
  });

  it("has at most ten lines, and counts what it has no room to name", () => {
    expect(formatHunt({ ...passed, ledger }, style).split("\n").length).toBeLessThanOrEqual(10);
    const [, named = "", more] = /faults \((.*?) and (\d+) more\)/.exec(words({ ...passed, ledger })) ?? [];
    expect(named.split(", ").length + Number(more)).toBe(30);
  });

  it("keeps its warnings, and says that a mutant never triggered", () => {
    expect(words({ ...passed, ledger, remarks: [remark("scenario.input", "nothing reads `x`")] })).toContain("warning: nothing reads `x`");
    expect(words({ ...passed, mutant: "wrong", acted: { runs: 0, times: 0 } })).toContain("The mutant wrong never triggered.");
  });
});

describe("a hunt's report in a terminal", () => {
  it("leads with the verdict, and wraps everything but commands and the summary line", () => {
    expect(formatHunt(failing, style).split("\n\n")[1]).toBe("FAIL: 1 failure in 411 runs");
    const lines = [failing, audited].flatMap((result) => formatHunt(result, { ...style, columns: 50 }).split("\n"));
    expect(lines.filter((line) => line.length > 50 && !/splitbrain |^hunt: /.test(line))).toEqual([]);
  });

  it("says what it counts if the list of partly checked expectations is cut", () => {
    const items = ["a", "b"].map((name) => `skipped ${name} in ${"many ".repeat(25)}runs`);
    const result: HuntResult = { ...clean, ledger: items.map((item) => skipped("checks", item)) };
    expect(briefReport(result, "", "", { ...style, columns: 80 })).toMatch(/runs;\s+1\s+more\s+limitation\./);
  });

  it("says when no fault affected any node", () => {
    const untested = concluded({ ...clean, verdict: "unknown", faults: {} });
    expect(formatHunt(untested, style)).toContain("UNKNOWN: no failure in 1,000 runs, but nothing was tested\nNo fault affected any node.");
    expect(formatJunit(untested)).toContain('errors="1"');
  });

  it("prints progress to a pipe after 10, 20 and 40 seconds, and then once a minute", () => {
    const said: string[] = [];
    let second = 0;
    const piped = withPipedProgress({ isWatched: false, say: (text: string) => void said.push(text) } as Terminal, () => second * 1000);
    for (; second <= 200; second += 1) piped.progress(`  ${second}`);
    expect(said).toEqual([10, 20, 40, 80, 140, 200].map((at) => `progress: ${at}`));
  });
});

describe("junit", () => {
  it("has a case a distinct failure, one for runs without a verdict, and one for all the rest", () => {
    const text = formatJunit(failing);
    expect(text).toContain('<testsuites name="splitbrain hunt" tests="3" failures="1" errors="1" skipped="0" time="12.340">');
    expect(text).toContain('<failure type="election safety" message="n1 and n2 lead&#10;term &quot;3&quot;">n1 and n2 lead\nterm "3"\nsplitbrain run ');
    expect(text).toContain('<error type="died" message="the worker exited with code 3"/>');
    expect(text.match(/<testcase /g)?.length).toBe(3);
  });

  it("has a case a mutant of an audit; one that was missed is skipped and says why, because the campaign itself has not failed", () => {
    const text = formatJunit(audited);
    expect(text).toContain('<testsuites name="splitbrain hunt" tests="5" failures="0" errors="0" skipped="3" time="12.340">');
    expect(text).toContain('    <testcase classname="splitbrain.mutants" name="raft/a" time="1.500"/>');
    expect(text).toContain('<skipped message="not caught in 9 runs: It votes twice.&#10;The bug triggered 5 times in 2 of 9 runs, but no check noticed');
    expect(text).toContain("&#10;The bug never triggered in 9 runs");
    expect(text).toContain('<skipped message="requires preVote: true"/>');
  });

  it("escapes what XML cannot hold", () => {
    expect(formatJunit({ ...clean, protocol: "../own/two.phase.ts" })).toContain('<testcase classname="splitbrain.two-phase" ');
    expect(formatJunit(clean)).toContain('<testsuite name="A &lt;test&gt; &amp; more" tests="1" failures="0"');
    expect(formatJunit({ ...failing, failures: [{ ...failure, message: "\u0000\u001b[31m" }] })).toContain('message="��[31m"');
  });
});

describe("github", () => {
  it("has a line a failure, with everything escaped that ends a command, a property or a line", () => {
    expect(formatGithub(failing).split("\n")).toEqual([
      '::error file=.splitbrain/a%2Cb-seed411.failure.yaml,title=election safety (seed 411)::n1 and n2 lead%0Aterm "3"%0A' + rerun,
      "::warning title=died (seed 17%2C 1 run)::the worker exited with code 3",
      "::notice title=splitbrain hunt::A <test> & more: fail, 1 failure in 411 runs (184,023 events, 5h33m of virtual time)",
    ]);
    expect(formatGithub(clean)).toContain("pass, no failure in 1,000 runs");
  });

  it("has a warning for each mutant that an audit missed, and a table of all of them", () => {
    const lines = formatGithub(audited).split("\n");
    expect(lines.map((line) => line.split("::")[1])).toEqual(["warning title=raft/b was not caught", "warning title=raft/c was not caught", "notice title=splitbrain hunt"]);
    expect(lines[0]).toContain("::not caught in 9 runs: It votes twice.%0AThe bug triggered 5 times in 2 of 9 runs, but");
    for (const row of ["| raft/a | invariant election safety | 3 | 9 | 900 |", "| raft/b | **not caught**; triggered 5 times in 2 of 9 runs |  | 9 | 900 |", "| raft/d | skipped |  | 9 | 900 |"]) expect(githubSummary(audited)).toContain(`\n${row}`);
  });

  it("has a table for the page of the workflow's run", () => {
    expect(githubSummary({ ...failing, failures: [{ ...failure, message: "a | b" }] })).toContain("\n| election safety | 411 | 2 | a \\| b | `.splitbrain/a,b-seed411.failure.yaml` |");
  });
});

describe("a hunt's options", () => {
  const settings = (values: { readonly [name: string]: unknown }): ReturnType<typeof huntSettings> => huntSettings(new Args(values));

  it("are by default as much as a person waits for: 1,000 runs, or what a minute allows", () => {
    expect(settings({})).toMatchObject({ runs: 1000, timeMs: 60_000, keepGoing: false, resume: false, reporter: "text", folder: ".splitbrain" });
  });

  it("with --runs or --time alone have no other limit", () => {
    expect(settings({ runs: "20000" })).toMatchObject({ runs: 20_000, timeMs: Infinity });
    expect(settings({ time: "10m" })).toMatchObject({ runs: Infinity, timeMs: 600_000 });
    expect(settings({ time: "1h", runs: "5" })).toMatchObject({ runs: 5, timeMs: 3_600_000 });
  });

  it.each<[{ readonly [name: string]: unknown }, string]>([
    [{ runs: "0" }, "--runs takes a whole number from 1 to"],
    [{ time: "5" }, "--time: a duration needs a unit"],
    [{ time: "0s" }, "--time must be at least 1ms, not '0s'"],
    [{ workers: "0" }, "--workers takes a whole number from 1 to 1024"],
    [{ "run-memory": "1MiB" }, "--run-memory must be at least 32MiB, not '1MiB'"],
    [{ "run-timeout": "2parsecs" }, "--run-timeout: `parsecs` is not a unit of a duration"],
    [{ json: true, reporter: "github" }, "--json and --reporter github cannot be used together"],
  ])("refuse %o", (values, message) => expect(() => settings(values)).toThrow(message));
});
