import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { formatReport, formatVerdictLine, type ReportInput } from "../../../sim/cli/run/report.ts";
import { verdictSentence } from "../../../sim/cli/run/verdict.ts";
import { paintFor, width } from "../../../sim/cli/output/terminal.ts";
import { RunSteps } from "../../../sim/explain/list/run-steps.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import type { ExpectationResult, RunResult } from "../../../sim/result/result.ts";
import { outsiders } from "../../../sim/world/endpoints.ts";
import { emptyFolder, splitbrain } from "../cli.ts";
import { startRun } from "../../runs.ts";

const failover = `version: 1
name: A failover with a title that is longer than a narrow terminal is wide
description: The primary crashes after three seconds, and the controllers promote the only replica in its place.
protocol: primary-backup
options: { replication: asynchronous }
roles: { controller: 3, database: 2 }
duration: 6s
workload: { clients: 2, rate: 20/s, keys: { count: 1 }, operations: { add: 100 }, until: 5500ms }
faults: [{ name: the primary's machine loses power and stays down, at: 3s, crash: database-1 }]
expect: { unavailable.longest: "> 500ms" }
`;

function run(text: string): ReportInput {
  const scenario = parseScenario(text, {
    file: "-",
    protocols: (name) => protocols[name],
    protocolNames: Object.keys(protocols),
  });
  const list = new RunSteps({ nodes: scenario.world.nodes, clients: outsiders(scenario.world) });
  const running = startRun(scenario, { sinks: [list] });
  while (running.advance(Infinity));
  const { result } = running.finish();
  return { scenario, result, ...list.finish(result) };
}

const input = run(failover);
const [plain, coloured] = [paintFor(false, {}, true), paintFor(true, {}, false)];
const report = (result: RunResult, columns = 100, paint = plain): string =>
  formatReport({ ...input, result }, { paint, columns, program: "splitbrain" });

describe("the report of a run", () => {
  it("ends with the answer and the verdict", () => {
    const question = { asks: "Is it safe?", answer: "No.", change: { "options.fencing": "true" }, changed: "Yes." };
    const sections = report({ ...input.result, question }).split("\n\n");
    expect(sections.at(-2)).toBe("Is it safe?\n  No.\n  With options.fencing=true: Yes.");
    expect(sections.at(-1)).toMatch(/^PASS \(expected problem reproduced\): unavailable\.longest was /);
  });

  it("never shows expected harm in green or without a warning mark", () => {
    const lines = [report(input.result, 100, coloured), formatVerdictLine(input, coloured)].join("\n").split("\n");
    expect(lines.filter((line) => line.includes("\u001b[32m"))).toEqual([expect.stringContaining("invariants")]);
    expect(report(input.result)).toMatch(/^! ✓ unavailable\.longest /m);
    expect(formatVerdictLine(input, plain).split("\n")[1]).toMatch(/^! ✓ unavailable\.longest: /);
  });

  it("warns if a limit on total outages holds although every write failed for longer", () => {
    const partial = run(`version: 1
protocol: primary-backup
options: { replication: synchronous }
duration: 6s
workload: { clients: 8, rate: 40/s, timeout: 200ms, operations: { read: 80, add: 20 } }
faults: [{ at: 2s, crash: database-2 }]
expect: { unavailable.longest: "< 2s" }`);
    expect(verdictSentence(partial.result)).toMatch(
      /^PASS, with a warning about unavailable\.longest, but no write succeeded after 2\.\d+s/,
    );
    expect(formatVerdictLine(partial, plain)).toMatch(/warning: .* partial outage of [34][.\d]*s that never ended/);
  });

  it("says which node was promoted, between the crash and the end of the outage", () => {
    const [, seconds] = /^ +([\d.]+)s +database-2 is promoted to primary$/m.exec(report(input.result)) ?? [];
    const outage = input.moments.find(({ kind, timeNs }) => kind === "outage" && timeNs > 2.9e9);
    expect(Number(seconds)).toBeGreaterThan(3);
    expect(Number(seconds) * 1e9).toBeLessThan(
      (outage?.timeNs ?? 0) + (input.result.metrics["unavailable.longestNs"] ?? 0),
    );
  });

  it.each([40, 50, 60, 80, 100])("fits %d columns", (columns) => {
    expect(
      report(input.result, columns, coloured)
        .split("\n")
        .filter((line) => width(line) > columns),
    ).toEqual([]);
  });
});

describe("the verdict", () => {
  const expecting = (...verdicts: ExpectationResult["verdict"][]): ExpectationResult[] =>
    verdicts.map((verdict, at) => ({ name: `e${at}`, verdict, detail: "" }));
  const sentence = (own: Partial<RunResult>, cured?: Partial<RunResult>): string =>
    verdictSentence({ ...input.result, ...own, ...(cured && { cured: { ...input.result, ...cured } }) });

  it("counts what failed in the run in which it failed", () => {
    const [held, failed] = [
      { expectations: expecting("pass", "pass", "pass") },
      { expectations: expecting("pass", "fail") },
    ];
    expect(sentence({ ...failed, verdict: "fail" })).toBe("FAIL: 1 of 2 expectations did not hold (e1)");
    expect(sentence({ ...held, verdict: "fail" }, failed)).toBe(
      "FAIL: with the fix, 1 of 2 expectations did not hold (e1)",
    );
    expect(sentence({ ...failed, verdict: "fail" }, held)).toBe(
      "FAIL: without the fix, 1 of 2 expectations did not hold (e1)",
    );
    expect(sentence({ ...held, verdict: "unknown" }, { expectations: expecting("unknown") })).toBe(
      "UNKNOWN: with the fix, 1 of 1 expectation could not be decided (e0)",
    );
    expect(sentence({ ...held, verdict: "unknown" }, { givenUp: "it was too long" })).toBe(
      "UNKNOWN: with the fix, the run was aborted at 6s: it was too long",
    );
  });

  it("calls an outage reproduced, even if no expectation names its harm", () => {
    const incident = { date: "2020-01-01", source: "https://example.org", reported: {} };
    expect(sentence({ expectations: expecting("pass", "pass"), incident })).toBe(
      "PASS (outage reproduced): both expectations held",
    );
  });

  it("blames the fix of an outage if only the fix fails, also with --quiet", async () => {
    const cwd = emptyFolder();
    const incident = `{ date: 2020-01-01, source: "https://example.org", cure: { nodes: 3 }, cured: { latency.p50: "< 1ns" } }`;
    writeFileSync(
      join(cwd, "s.yaml"),
      `{ version: 1, protocol: lww-register, nodes: 2, duration: 1s, workload: { clients: 1, rate: 20/s }, guarantees: off, incident: ${incident} }`,
    );
    const [full, quiet] = [
      await splitbrain(["run", "s.yaml"], { cwd }),
      await splitbrain(["run", "s.yaml", "--quiet"], { cwd }),
    ];
    expect([full.code, quiet.code]).toEqual([1, 1]);
    expect(full.stdout.match(/^FAIL.*/gm)).toEqual([
      "FAIL: with the fix, 1 of 2 expectations did not hold (latency.p50)",
    ]);
    expect(quiet.stdout).toContain("\n  with the fix: ✗ latency.p50: ");
  });
});
