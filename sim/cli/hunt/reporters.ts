/** Where a hunt's result goes: to a person, a script, or a service that runs it. */
import { appendFileSync } from "node:fs";
import type { HuntCosts } from "../../app/hunt/costs.ts";
import type { HuntSettings } from "./options.ts";
import { formatGithub, githubSummary } from "./github.ts";
import { formatJunit } from "./junit.ts";
import { formatHunt, summaryLine } from "./report.ts";
import type { HuntResult } from "../../app/hunt/result.ts";
import { programName } from "../../platform/program.ts";
import type { Terminal } from "../output/terminal.ts";
import { mask } from "../output/mask.ts";

export function report(
  result: HuntResult,
  { reporter, quiet, verbose, set }: Pick<HuntSettings, "reporter" | "quiet" | "verbose" | "set">,
  terminal: Terminal,
  costs?: HuntCosts,
): void {
  const style = { paint: terminal.paint, columns: terminal.columns, program: programName() };
  switch (reporter) {
    case "json":
      return terminal.print(JSON.stringify(result, null, 2));
    case "junit":
      terminal.print(formatJunit(result));
      return quiet ? undefined : terminal.say(summaryLine(result));
    case "github":
      terminal.print(formatGithub(result));
      writeStepSummary(githubSummary(result));
      return terminal.print(summaryLine(result));
    case "text":
      if (!quiet && result.files.page !== undefined) terminal.say(`Wrote the hunt's page to ${result.files.page}`);
      return terminal.print(quiet ? summaryLine(result) : formatHunt(result, style, verbose, set, costs));
  }
}

/** GitHub shows what is written to this file on the page of the workflow's run. */
export function writeStepSummary(markdown: string): void {
  const path = process.env["GITHUB_STEP_SUMMARY"];
  if (path !== undefined && path !== "") appendFileSync(path, `${mask.text(markdown)}\n`);
}
