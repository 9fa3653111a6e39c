/** The report of a Maelstrom test: a run's report, with Maelstrom's figures and the stderr of nodes that failed. */
import { filterEntries } from "../../data/records.ts";
import { formatCount, formatDuration } from "../../explain/index.ts";
import type { NodeFailure } from "../../real/maelstrom/driver.ts";
import type { RunResult } from "../../result/result.ts";
import { fitRows, type Terminal } from "../output/terminal.ts";
import { programName } from "../../platform/program.ts";
import { formatReport, formatVerdictLine } from "../run/report.ts";
import type { ScenarioRun } from "../../app/run/run.node.ts";
import type { Figures, MessageCount } from "./statistics.ts";

export interface TestResult extends RunResult {
  readonly maelstrom: Figures & {
    readonly workload: string;
    /** The folder with each node's stderr. */
    readonly logs?: string;
    /** On virtual time, the scenario that was run. */
    readonly scenario?: string;
    readonly failures: readonly NodeFailure[];
  };
}

export type TestRun = ScenarioRun & { readonly result: TestResult };

function messageRows({ messages, stableLatency: stable }: Figures): string[][] {
  const text = ({ count, perOperation }: MessageCount): string =>
    `${perOperation === null ? "" : `${perOperation.toFixed(2)} messages per operation, `}${formatCount(count)} in total`;
  const spread = stable && [
    "  stable latency",
    `p50 ${formatDuration(stable.medianNs)}, p99 ${formatDuration(stable.p99Ns)}, max ${formatDuration(stable.maxNs)} until every read returned an element`,
  ];
  return [
    ["  between servers", text(messages.servers)],
    ["  with clients", text(messages.all)],
    ...(spread ? [spread] : []),
  ];
}

/** Nodes that run the same program tend to fail alike, so one is shown. */
function stderrSections({ maelstrom: { failures } }: TestResult): (readonly [string, string[]])[] {
  return failures.slice(0, 1).map(({ node, stderr, log }) => {
    const lines = stderr.length === 0 ? ["(nothing)"] : stderr;
    return [`Last lines of ${node}'s stderr${log === undefined ? "" : ` (${log})`}`, lines.map((line) => `  ${line}`)];
  });
}

export function formatTest(run: TestRun, { paint, columns }: Terminal, isQuiet: boolean): string {
  const { scenario, result } = run;
  const stderr = stderrSections(result);
  if (isQuiet) return [formatVerdictLine(run, paint), ...stderr.flat(2)].join("\n");
  // Our own message metrics leave out services, and would contradict the figures below.
  const metrics = filterEntries(result.metrics, (name) => !/^(messages|bytes)\./.test(name));
  const { logs, scenario: file } = result.maelstrom;
  const report = formatReport(
    {
      ...run,
      isVerbose: true,
      scenario: { ...scenario, protocol: { ...scenario.protocol, invariants: [] } },
      result: { ...result, metrics },
      sections: [["Messages", fitRows(messageRows(result.maelstrom), columns)], ...stderr],
    },
    { paint, columns, program: programName() },
  );
  return `${report}\n  ${logs === undefined ? `scenario ${file}` : `stderr   ${logs}`}`;
}
