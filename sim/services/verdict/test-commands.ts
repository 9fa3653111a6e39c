/**
 * What differs in the verdict on a test that is made of commands. It refines the results of `client` and `check`. A
 * suite is a test with a `client` command and no `check`. A template is a folder of commands in the style of
 * Antithesis.
 *
 * A command has only its exit code, which does not tell a failed assertion from an outage. The verdict therefore also
 * looks at when it ran. The supervisor's `commandEnded` notes have each run of a command, with an `error` if it failed.
 */
import { sumBy } from "../../data/sum.ts";
import type { Worded } from "../../explain/remarks/remark.ts";
import { countOf, formatCount, formatInstant } from "../../explain/index.ts";
import type { ExpectationResult } from "../../result/result.ts";
import { commandsOf } from "../../scenario/services/test-commands.ts";
import type { TimedNote } from "../../world/node/supervisor.ts";
import { summaryOf } from "./error-summary.ts";
import type { ServicesFacts, Failed } from "./facts.ts";

type Ended = Extract<TimedNote, { readonly type: "commandEnded" }>;

/** The name of the result that says that a suite cannot be repeated. */
export const REPEAT = "repeat";

const endedIn = (notes: readonly TimedNote[], ...stages: Ended["stage"][]): Ended[] =>
  notes.filter((note): note is Ended => note.type === "commandEnded" && stages.includes(note.stage));

/** Whether the test sent any data. The note `overlooked` records that. */
const hasSent = ({ notes }: ServicesFacts): boolean => notes.some((note) => note.type === "overlooked" && note.hasSent);

/** Whether the test is a suite, in which one more run of `client` takes the place of `check`. */
export function isSuite({ scenario }: ServicesFacts): boolean {
  const { client, check } = commandsOf(scenario.deployment) ?? {};
  return client !== undefined && check === undefined;
}

const isTemplate = ({ scenario }: ServicesFacts): boolean => commandsOf(scenario.deployment)?.template !== undefined;

/**
 * The note on a service that refused a connection, and listened only after every early failure of the suite had
 * begun.
 */
function lateListener(run: ServicesFacts) {
  const failed = endedIn(run.notes, "client").filter(({ error, atNs }) => error && atNs < run.calls.firstFaultNs);
  if (failed.length === 0 || !isSuite(run)) return undefined;
  return run
    .notesOf("listenedLate")
    .find((late) => late.hasRefused && failed.every((command) => command.startedNs < late.atNs));
}

/** Whether any machine of the test has contacted another machine. */
export const hasContact = ({ traffic, serviceOf }: ServicesFacts): boolean =>
  traffic.links.some(({ from }) => !serviceOf(from));

function startedEarly(run: ServicesFacts): ExpectationResult | undefined {
  const late = lateListener(run);
  if (late === undefined) return undefined;
  const detail =
    `The suite started before ${late.node} listened, at ${formatInstant(late.atNs)}, so its failure shows nothing. ` +
    `To wait for it, give the service \`ports: ${late.ports[0]}\` or a \`healthcheck\`.`;
  return { name: "startup", verdict: "unknown", detail };
}

/**
 * Whether a failed command fails the run. That can be decided only at the end. A failure of `client` never counts after
 * the first fault, or if a service listened late. Otherwise it counts:
 *
 * - for a template, always;
 * - for a suite, if no other run of it had started by the time that this one failed;
 * - in any case, if no run of it passed.
 */
export function failsRun({ stage, atNs }: Failed, run: ServicesFacts): boolean {
  const { scenario, notes, calls } = run;
  if (stage !== "client" || commandsOf(scenario.deployment) === undefined) return true;
  if (atNs >= calls.firstFaultNs || lateListener(run) !== undefined) return false;
  if (isTemplate(run)) return true;

  const runs = isSuite(run) ? endedIn(notes, "client", "check") : endedIn(notes, "client");
  const hasOverlapped = runs.filter(({ startedNs }) => startedNs < atNs).length > 1;
  if (isSuite(run) && !hasOverlapped) return true;
  return runs.every(({ error }) => error !== undefined);
}

/**
 * For a suite that both passed and failed before any fault: either the services were not ready, or it cannot be
 * repeated.
 */
function unrepeatable({ notes, calls }: ServicesFacts): ExpectationResult | undefined {
  const runs = endedIn(notes, "client", "check").filter(({ atNs }) => atNs < calls.firstFaultNs);
  const failures = runs.filter(({ error }) => error !== undefined);
  const [failed] = failures;
  const passed = runs.find(({ error }) => error === undefined);
  if (failed?.error === undefined || passed === undefined) return undefined;

  if (failures.every(({ atNs }) => atNs < passed.startedNs)) {
    const detail =
      `\`client\` failed until ${formatInstant(failures.at(-1)!.atNs)} and passed from then on, so the services were not ` +
      `ready: ${summaryOf(failed.error)}. Wait for them in \`setup\`, or give them a \`healthcheck\`.`;
    return { name: "startup", verdict: "unknown", detail };
  }
  const detail =
    `\`client\` can pass, but it fails when it is repeated, even without faults: ${summaryOf(failed.error)}, in ` +
    `iteration ${failed.iteration} of ${failed.node}. If its own leftover data is the cause, put ` +
    "SPLITBRAIN_ITERATION in the names that it creates. Otherwise look for a bug in a service.";
  return { name: REPEAT, verdict: "unknown", detail };
}

/** Words the result of `check`. It becomes unknown if the command never ended, or if it ran no test. */
function judgeCheck(result: ExpectationResult, run: ServicesFacts): ExpectationResult {
  const { notes, checks: attempts } = run;
  const [first] = attempts;
  const last = attempts.at(-1);
  const ended = endedIn(notes, "check").at(-1);
  const command = ended === undefined ? "It" : `\`${ended.command}\``;
  const subject = isSuite(run) ? "The last run of `client`" : command;
  const unknown = (detail: string): ExpectationResult => ({ ...result, verdict: "unknown", detail });

  const isUnfinished = notes.some((note) => note.type === "unfinished" && note.stage === "check" && note.count > 0);
  if (last === undefined && isUnfinished) {
    return unknown(`${subject} had not ended when the run did. Increase \`duration\`, or lower \`workload.until\`.`);
  }
  if (last?.type !== "passed" || ended === undefined) return result;
  if (last.assertions === 0) return unknown(`${subject} exited with 0, but its JUnit report shows that no test ran.`);

  const what = ended.tests === undefined ? "exited with 0" : `passed ${countOf(ended.tests, "test")}`;
  const attempt = attempts.length > 1 ? `, in attempt ${formatCount(attempts.length)}` : "";
  const earlier = first?.type === "failed" ? ` Attempt 1 failed with ${summaryOf(first)}.` : "";
  return { ...result, detail: `${subject} ${what} at ${formatInstant(last.atNs)}${attempt}.${earlier}` };
}

/** Words the result of `client`. There is none for a template that sent data but never completed a call. */
function judgeClient(result: ExpectationResult, run: ServicesFacts): ExpectationResult[] {
  const calls = run.notes.filter((note) => note.type === "call");
  const succeeded = calls.filter(({ outcome }) => outcome === "ok").length;
  const share = `${formatCount(succeeded)} of ${countOf(calls.length, "call")} succeeded`;
  // A template's workload commands may run until its `eventually_` command stops them. They neither fail nor succeed.
  if (calls.length === 0 && isTemplate(run) && hasSent(run)) return [];

  // A suite may be so long that faults affect each of its calls. Its last run shows that it works.
  const hasPassedLast = isSuite(run) && endedIn(run.notes, "check").some(({ error }) => error === undefined);
  const hasNoSuccess = calls.length > 0 && succeeded === 0;
  const isExplained = hasPassedLast && hasNoSuccess && run.calls.firstFaultNs !== Infinity;
  const passes = result.verdict === "pass" || (result.verdict === "unknown" && isExplained);
  if (!passes) return [result];

  const passedCommands = endedIn(run.notes, "client").filter(({ error }) => !error);
  const tests = sumBy(passedCommands, (command) => command.tests ?? 0);
  const more = tests === 0 ? "" : `, and ${countOf(tests, "test")} passed in them`;
  return [{ ...result, verdict: "pass", detail: `${share}${more}.` }];
}

/** Returns the results as they apply to commands, or unchanged if the test is a module. */
export function judgeCommands(results: readonly ExpectationResult[], run: ServicesFacts): readonly ExpectationResult[] {
  if (commandsOf(run.scenario.deployment) === undefined) return results;
  if (results.length === 0 && run.scenario.expect.every(({ type }) => type === "invariants")) {
    return [{ name: "test", verdict: "unknown", detail: "It has no `client` and no `check`, so nothing was checked." }];
  }

  const hasFailedAtOnce = results.some(({ name, verdict }) => name === "client" && verdict === "fail");
  const inconclusive = isSuite(run) && !hasFailedAtOnce ? (startedEarly(run) ?? unrepeatable(run)) : undefined;
  if (inconclusive !== undefined) {
    return [inconclusive, ...results.filter(({ name }) => name !== "client" && name !== "check")];
  }

  return results.flatMap((result) => {
    const isFirstCommand = result.name === "setup" || (result.name === "client" && isSuite(run));
    const hasFailedAtStart = isFirstCommand && result.verdict === "fail";
    if (hasFailedAtStart && !hasContact(run)) return { ...result, cannotStart: true };

    if (result.name === "client") return judgeClient(result, run);
    if (result.name !== "check") return result;
    return isSuite(run) && hasFailedAtOnce ? [] : judgeCheck(result, run);
  });
}

export function warningsOfCommands(run: ServicesFacts): Worded[] {
  const ended = endedIn(run.notes, "setup", "client", "check", "anytime");
  const operations = sumBy(ended, (command) => command.operations);
  const isHistoryChecked = run.scenario.expect.some(({ type }) => type === "consistency");
  const unchecked = `the test recorded ${countOf(operations, "operation")}, but no consistency level checks them; add, for example, \`expect: { linearizable: true }\``;
  const failed = isTemplate(run) ? endedIn(run.notes, "client", "anytime").flatMap(({ error }) => error ?? []) : [];
  const count = countOf(failed.length, "command");
  return [
    ...(operations > 0 && !isHistoryChecked ? [{ subject: "unchecked history", text: unchecked }] : []),
    ...failed.slice(0, 1).map((first) => ({
      subject: "template",
      text: `${count} of the template failed, which Antithesis reports even during a fault; first, ${summaryOf(first)}`,
    })),
  ];
}
