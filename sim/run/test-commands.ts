/** What differs in the verdict on a test that is made of commands. It refines the results of `client` and `check`. */
import { countOf, formatCount, formatInstant } from "../explain/index.ts";
import type { ExpectationResult, RunResult } from "../scenario/outcome/result.ts";
import type { Scenario } from "../scenario/scenario.ts";
import { commandsOf } from "../scenario/services/test-commands.ts";
import type { TimedNote } from "../world/node/supervisor.ts";
import { summaryOf } from "./error-summary.ts";

type Ended = Extract<TimedNote, { readonly type: "commandEnded" }>;

export interface CommandsRun {
  readonly scenario: Scenario;
  readonly notes: readonly TimedNote[];
  readonly firstFaultNs: number;
}

export type Rerun = (scenario: Scenario) => Pick<RunResult, "expectations">;

/** The name of the result that says that a suite cannot be repeated. */
const REPEAT = "repeat";

const endedIn = (notes: readonly TimedNote[], ...stages: Ended["stage"][]): Ended[] =>
  notes.filter((note): note is Ended => note.type === "commandEnded" && stages.includes(note.stage));

const hasSent = ({ notes }: CommandsRun): boolean => notes.some((note) => note.type === "overlooked" && note.hasSent);

/** One more run of `client` takes the place of `check`. */
function isSuite({ scenario }: CommandsRun): boolean {
  const { client, check } = commandsOf(scenario.deployment) ?? {};
  return client !== undefined && check === undefined;
}

const isTemplate = ({ scenario }: CommandsRun): boolean => commandsOf(scenario.deployment)?.template !== undefined;

/**
 * Whether a failed command fails the run, which the driver cannot know when it reports one. It must not have met a
 * fault. Unless it is a template's, it must also have run alone, or else no run of it has passed.
 */
export function failsRun(
  { stage, atNs }: { readonly stage: string; readonly atNs: number },
  run: CommandsRun,
): boolean {
  const { scenario, notes, firstFaultNs } = run;
  if (stage !== "client" || commandsOf(scenario.deployment) === undefined) return true;
  if (atNs >= firstFaultNs) return false;
  if (isTemplate(run)) return true;
  const runs = isSuite(run) ? endedIn(notes, "client", "check") : endedIn(notes, "client");
  const hasOverlapped = runs.filter(({ startedNs }) => startedNs < atNs).length > 1;
  return (isSuite(run) && !hasOverlapped) || runs.every(({ error }) => error !== undefined);
}

function unrepeatable({ notes, firstFaultNs }: CommandsRun): ExpectationResult | undefined {
  const runs = endedIn(notes, "client", "check").filter(({ atNs }) => atNs < firstFaultNs);
  const failed = runs.find(({ error }) => error !== undefined);
  if (failed?.error === undefined || runs.every(({ error }) => error !== undefined)) return undefined;
  const detail =
    `\`client\` can pass, but it fails when it is repeated, even without faults: ${summaryOf(failed.error)}, in ` +
    `iteration ${failed.iteration} of ${failed.node}. Make it repeatable, for example with SPLITBRAIN_ITERATION in the ` +
    "names that it creates.";
  return { name: REPEAT, verdict: "unknown", detail };
}

/** A failure after faults shows nothing if repeating the suite is enough to cause one. */
function problemWithRepeats(
  results: readonly ExpectationResult[],
  run: CommandsRun,
  rerun: Rerun,
): ExpectationResult | undefined {
  const { scenario } = run;
  const withoutFaults = { ...scenario, world: { ...scenario.world, faults: [] } };
  const verdictOf = (name: string) => results.find((one) => one.name === name)?.verdict;
  if (!isSuite(run) || verdictOf("client") === "fail") return undefined;
  const isInDoubt = verdictOf("check") === "fail" && run.firstFaultNs !== Infinity;
  return (
    unrepeatable(run) ?? (isInDoubt ? rerun(withoutFaults).expectations.find(({ name }) => name === REPEAT) : undefined)
  );
}

function passedCheck(result: ExpectationResult, run: CommandsRun): ExpectationResult {
  const { notes } = run;
  const attempts = notes.filter((note) => (note.type === "passed" || note.type === "failed") && note.stage === "check");
  const [first, last, ended] = [attempts[0], attempts.at(-1), endedIn(notes, "check").at(-1)];
  if (last?.type !== "passed" || ended === undefined) return result;
  const who = isSuite(run) ? "The last run of `client`" : `\`${ended.command}\``;
  const when = `at ${formatInstant(last.atNs)}${attempts.length > 1 ? `, in attempt ${formatCount(attempts.length)}` : ""}`;
  if (last.assertions === 0)
    return {
      ...result,
      verdict: "unknown",
      detail: `${who} exited with 0, but its JUnit report shows that no test ran.`,
    };
  const what = ended.tests === undefined ? "exited with 0" : `passed ${countOf(ended.tests, "test")}`;
  const earlier = first?.type === "failed" ? ` Attempt 1 failed with ${summaryOf(first)}.` : "";
  return { ...result, detail: `${who} ${what} ${when}.${earlier}` };
}

function passedClient(result: ExpectationResult, { notes }: CommandsRun): ExpectationResult {
  const calls = notes.filter((note) => note.type === "call");
  const succeeded = calls.filter(({ outcome }) => outcome === "ok").length;
  const tests = endedIn(notes, "client").reduce((sum, { error, tests: count = 0 }) => sum + (error ? 0 : count), 0);
  const more = tests === 0 ? "" : `, and ${countOf(tests, "test")} passed in them`;
  return { ...result, detail: `${formatCount(succeeded)} of ${countOf(calls.length, "call")} succeeded${more}.` };
}

export function judgeCommands(
  results: readonly ExpectationResult[],
  run: CommandsRun,
  rerun: Rerun,
): readonly ExpectationResult[] {
  if (commandsOf(run.scenario.deployment) === undefined) return results;
  const problem = problemWithRepeats(results, run, rerun);
  if (problem !== undefined) return [problem, ...results.filter(({ name }) => name !== "client" && name !== "check")];
  const hasCalls = run.notes.some(({ type }) => type === "call");
  const hasFailedAtOnce = results.some(({ name, verdict }) => name === "client" && verdict === "fail");
  return results.flatMap((result) => {
    // Drivers that ran until `eventually_` stopped them have neither failed nor succeeded.
    if (result.name === "client" && isTemplate(run) && !hasCalls && hasSent(run)) return [];
    if (result.name === "client" && result.verdict === "pass") return passedClient(result, run);
    if (result.name !== "check") return result;
    return isSuite(run) && hasFailedAtOnce ? [] : passedCheck(result, run);
  });
}

export function warningsOfCommands(run: CommandsRun): string[] {
  const failed = endedIn(run.notes, "client", "anytime").flatMap(({ error }) => error ?? []);
  if (!isTemplate(run) || failed[0] === undefined) return [];
  const count = countOf(failed.length, "command");
  return [
    `${count} of the template failed, which Antithesis reports even during a fault; first, ${summaryOf(failed[0])}`,
  ];
}
