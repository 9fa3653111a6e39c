/** A hunt's result as workflow commands, which GitHub shows as annotations, and as Markdown for the page of a run. */
import { seedOf } from "../../app/hunt/file-seed.ts";
import { countOf, formatCount, formatDuration } from "../../explain/index.ts";
import { remarkLines } from "../../explain/remarks/words.ts";
import { codeCell, command, tableCell } from "../output/github.ts";
import { missingSentence } from "../../app/merge/missing.node.ts";
import { continuation, otherMessages } from "./report.ts";
import { shellQuoted } from "../../platform/program.ts";
import type { HuntFailure, HuntResult } from "../../app/hunt/result.ts";
import { auditWarnings, markdownTable } from "./mutants-report.ts";
import { whyUntested } from "../../app/hunt/diagnostics.ts";
import { repeatCommands } from "../../app/hunt/undecided.ts";

/** A line a failure, and one of what it all comes to. */
export function formatGithub(result: HuntResult): string {
  const errors = result.failures.map(({ name, message, scenario, shrinkingStopped, ...seeds }) =>
    command("error", scenario || undefined, `${name} (seed ${seedOf(seeds)})`, scenario === "" ? message : `${message}\nsplitbrain run ${shellQuoted(scenario)}${continuation(scenario, shrinkingStopped)}`));
  const warnings = result.withoutVerdict.map(({ kind, seed, runs, message }, at) => command("warning", undefined, `${kind} (seed ${seed}, ${countOf(runs, "run")})`,
    [message || kind, ...repeatCommands(result.withoutVerdict[at]!)].join("\n")));
  const missing = (result.missing ?? []).map((part) => command("warning", undefined, `shard ${part.shard} is missing`, `${missingSentence(part)}\n${part.command}`));
  const vacuous = result.verdict === "fail" ? [] : whyUntested(result).map((why) => command("warning", undefined, "nothing was tested", why));
  for (const { label, text } of remarkLines(result.remarks))
    warnings.push(command(label === "note" ? "notice" : "warning", undefined, "splitbrain hunt", text));
  return [...errors, ...warnings, ...vacuous, ...missing, ...auditWarnings(result.audit ?? []), command("notice", undefined, "splitbrain hunt", sentence(result))].join("\n");
}

function sentence({ scenario, verdict, runs, events, virtualTimeNs, failures }: HuntResult): string {
  const found = failures.length === 0 ? "no failure" : failures.length === 1 ? "1 failure" : `${formatCount(failures.length)} distinct failures`;
  return `${scenario}: ${verdict}, ${found} in ${countOf(runs, "run")} (${countOf(events, "event")}, ${formatDuration(virtualTimeNs)} of virtual time)`;
}

export function githubSummary(result: HuntResult): string {
  const remarks = remarkLines(result.remarks).map(({ label, text }) => `${label}: ${text}`);
  const head = ["### splitbrain hunt", ...[sentence(result), ...remarks].map((text) => tableCell(text))].join("\n\n");
  // Mutants are gone through where the campaign itself did not fail.
  if (result.failures.length === 0) return result.audit === undefined ? head : `${head}\n\n${markdownTable(result.audit)}`;
  const rows = result.failures.map(({ name, message, scenario, runs, ...seeds }) =>
    `| ${tableCell(name)} | ${seedOf(seeds)} | ${runs} | ${tableCell(message)} | ${codeCell(scenario)} |`);
  return [head, "", "| failure | seed | runs | message | scenario |", "| --- | --- | --- | --- | --- |", ...rows,
    ...result.failures.flatMap(causeLines)].join("\n");
}

/** Indented, so that Markdown takes all of it as code, whatever it contains. */
function causeLines(failure: HuntFailure): string[] {
  const { name, details = [] } = failure;
  const lines = [`${name} (seed ${seedOf(failure)})`, ...otherMessages(failure), ...details].join("\n").split(/\r\n?|\n/);
  return details.length === 0 ? [] : ["", "The cause:", "", ...lines.map((line) => `    ${line}`)];
}
