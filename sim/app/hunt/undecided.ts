/**
 * Writes a scenario and a command to repeat each of a hunt's runs that had no verdict, such as a hang.
 *
 * Besides its runs with random faults, a hunt runs the scenario once "as written", without them. A seed may also start
 * other searches, such as a walk (a short random schedule). A scenario file does not repeat a crash in one of those, so
 * the message then says how to repeat the hunt.
 */
import { unlessRejected } from "../../campaign/unless-rejected.ts";
import { isBareSearch } from "../../protocol/search/bare-search.ts";
import { planFor, writtenJob } from "../../campaign/hunt/as-written.ts";
import type { OutcomeKind } from "../../campaign/jobs/job.ts";
import { scenarioOf } from "../../campaign/jobs/scenario.ts";
import { readData, writeData } from "../../campaign/shrink/data.ts";
import { flagsToRepeat } from "../../campaign/search/budget/position.ts";
import { plainSlice } from "../../campaign/search/budget/walks.ts";
import { shellQuoted } from "../../platform/program.ts";
import { FailureFile, type Output } from "./failure-file.node.ts";
import type { UndecidedRuns } from "../../campaign/ledger/verdicts.ts";
import type { PlannedHunt } from "./plan.ts";

interface Settings extends Output {
  /** The hunt's arguments. */
  readonly command?: readonly string[];
}

const MACHINE_LIMITS = ["--run-timeout", "--run-memory"];

/**
 * The flags that give `splitbrain run` the hunt's limits, because its own are higher. `command` has the hunt's
 * arguments, from which each limit is copied with its value.
 */
export function limitFlags(kind: OutcomeKind, mostEvents: number, command: readonly string[]): string[] {
  const given = command.flatMap((word, at) => (MACHINE_LIMITS.includes(word) ? command.slice(at, at + 2) : []));
  return kind === "endless" ? ["--run-events", String(mostEvents), ...given] : given;
}

/** Writes one file for each reason. It runs nothing, because the run may never end. */
export function withUndecidedFiles<Result extends { readonly withoutVerdict: readonly UndecidedRuns[] }>(
  result: Result,
  planned: PlannedHunt,
  settings: Settings,
): Result {
  const withoutVerdict = result.withoutVerdict.map((runs) => {
    const hunt = runs.isAsWritten ? writtenHunt(planned) : planned;
    const hasCrashed = runs.kind === "died" || runs.kind === "error";
    // It may have ended in the bare search, before the seed's scenario began.
    if (hunt.plan.swarm && isBareSearch(planned.scenario.protocol.bareSearch) && hasCrashed) {
      return { ...runs, message: `${runs.message}\nRepeat it with --seed ${runs.seed} --runs 1.` };
    }

    const scenario = writeScenario(runs.seed, hunt, settings);
    const flags = limitFlags(runs.kind, planned.plan.mostEvents, settings.command ?? []);
    const job = { index: runs.seed - planned.firstSeed, seed: runs.seed };
    const mayBeWalk = hunt.plan.walks && plainSlice(job, 0, false) && hasCrashed;
    const hint = mayBeWalk
      ? `\nIf that was in a walk or an additional run, repeat this hunt with ${flagsToRepeat(job)}.`
      : "";
    return scenario === undefined ? runs : { ...runs, message: runs.message + hint, scenario, flags };
  });
  return { ...result, withoutVerdict };
}

/** The hunt's own first run has the same seed, so this file needs another name. */
const writtenHunt = (planned: PlannedHunt): PlannedHunt => ({
  ...planned,
  plan: planFor(planned.plan, writtenJob(planned.firstSeed)),
  slug: `${planned.slug}-as-written`,
});

/** Undefined if the seed has no valid scenario, which the run's own message then says. */
function writeScenario(seed: number, planned: PlannedHunt, output: Output): string | undefined {
  return unlessRejected(() => {
    const found = scenarioOf(planned.plan, { index: seed - planned.firstSeed, seed }, planned.registry);
    const file = new FailureFile(found, seed, planned, output, undefined, "unknown");
    file.write(planned.plan.swarm === undefined ? found.source : writeData(readData(found.source)));
    return file.path;
  });
}

/** One command, or none if no file was written. */
export const repeatCommands = ({ scenario, flags = [] }: UndecidedRuns, program = "splitbrain"): string[] =>
  scenario === undefined ? [] : [`${program} run ${[scenario, ...flags].map((word) => shellQuoted(word)).join(" ")}`];
