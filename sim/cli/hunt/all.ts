/** `hunt --mutant all`: every mutant of a scenario's protocol, or of every protocol, hunted to its first failure. */
import { protocols } from "../../../protocols/index.ts";
import type { AuditedMutant } from "../../campaign/audit/audit.ts";
import { ExecutorError } from "../../campaign/jobs/executor.ts";
import { JournalError } from "../../campaign/journal/journal.ts";
import type { Args } from "../command.ts";
import { UsageError } from "../exit.ts";
import { deferInterrupts } from "../interrupt.ts";
import { selectMutants } from "./mutant-selection.ts";
import { auditMutants } from "../../app/hunt/mutants.ts";
import type { HuntSettings } from "./options.ts";
import { planHunt, type PlannedHunt } from "../../app/hunt/plan.ts";
import { writeStepSummary } from "./reporters.ts";
import { formatMutants, mutantsGithub, mutantsJunit, mutantsLine, mutantsMarkdown } from "./mutants-report.ts";
import { mutantsExitCode, mutantsResult, type MutantsResult } from "./mutants-result.ts";
import { prepareFolder } from "../../app/files/output.node.ts";
import { programName } from "../../platform/program.ts";
import { bundledScenarios } from "../../app/load/scenario-source.node.ts";
import type { Terminal } from "../output/terminal.ts";
import { callerOf } from "../caller.ts";
import { targetOf } from "./scenario.ts";

/** Throws before anything is written where the input is wrong. */
export async function huntMutants(scenario: string | undefined, args: Args, settings: HuntSettings, terminal: Terminal): Promise<number> {
  const names = scenario === undefined ? usualScenarios() : [scenario];
  const plans: PlannedHunt[] = [];
  for (const name of names) plans.push(await planHunt(name, { ...targetOf(args, settings), mutant: undefined }));
  const [first] = plans as [PlannedHunt];
  const selected = selectMutants(args.text("mutant") as string, plans);
  const removeFolder = prepareFolder(settings.folder);
  const release = deferInterrupts();
  try {
    const rows: AuditedMutant[] = [];
    let isInterrupted = false;
    for (const [index, plan] of plans.entries()) {
      if (isInterrupted) break;
      const audit = await auditMutants(plan, settings, "as needed", callerOf(terminal, settings.quiet), selected[index]);
      rows.push(...audit.mutants);
      isInterrupted = audit.isInterrupted;
    }
    const result = mutantsResult(plans.filter((_, index) => selected[index]?.length).map((plan) => plan.scenario.name), first.firstSeed, settings.runs, rows, isInterrupted);
    report(result, settings, terminal);
    return mutantsExitCode(result);
  } catch (error) {
    removeFolder();
    if (error instanceof JournalError || error instanceof ExecutorError) throw new UsageError(error.message, error.hint);
    throw error;
  } finally {
    release();
  }
}

/** Of each protocol that has mutants, the bundled storm. */
function usualScenarios(): string[] {
  const bundled = bundledScenarios();
  return Object.entries(protocols).flatMap(([name, { mutants = {} }]) => {
    const usual = `${name}/random-faults`;
    return Object.keys(mutants).length > 0 && bundled.includes(usual) ? [usual] : [];
  });
}

function report(result: MutantsResult, { reporter, quiet }: Pick<HuntSettings, "reporter" | "quiet">, terminal: Terminal): void {
  const { paint, columns } = terminal;
  switch (reporter) {
    case "json":
      return terminal.print(JSON.stringify(result, null, 2));
    case "junit":
      terminal.print(mutantsJunit(result));
      return quiet ? undefined : terminal.say(mutantsLine(result));
    case "github":
      terminal.print(mutantsGithub(result));
      writeStepSummary(mutantsMarkdown(result));
      return terminal.print(mutantsLine(result));
    case "text":
      return terminal.print(quiet ? mutantsLine(result) : formatMutants(result, { paint, columns, program: programName() }));
  }
}
