/**
 * The verdict on a run of services, from what its processes and its test reported. Each stage of the test (`setup`,
 * `client`, `check`, `always`) gets a result. A stage that did not fail passes only if it has evidence. If there is
 * a gap, such as no assertion or no successful call, its verdict is unknown.
 *
 * A gap is a sentence that says why the evidence is too weak, such as "It was never called." Notes are the supervisor's
 * records of what happened. A test has either a `client` function, which makes its own assertions, or `operations`,
 * whose history the scenario's expectations check. The entry point is `judgeServices`.
 */
import { weigh, type Evidence } from "../../check/evidence.ts";
import { sumBy } from "../../data/sum.ts";
import { gistOf } from "../../explain/free-text.ts";
import { countOf, formatCount, formatInstant, listOf } from "../../explain/index.ts";
import type { MetricValues } from "../../metrics/index.ts";
import type { TestStage } from "../../runtime/process.ts";
import type { ExpectationResult } from "../../result/result.ts";
import { judgeState } from "../state/verdict.ts";
import { judgeRecords } from "./assertions.ts";
import { placeIn, summaryOf } from "./error-summary.ts";
import type { Failed, NoteOf, ServicesFacts } from "./facts.ts";
import { judgeFirstWrite } from "./store.ts";
import { judgeJobs } from "./programs.ts";
import { judgeEarlyDefects, withFirstDefect } from "./program-errors.ts";
import { commonErrors, type Call } from "./test-calls.ts";
import { judgeCommands } from "./test-commands.ts";
import { judgeMissingResults } from "./untested.ts";

/**
 * The length at which the error that makes a run unknown is truncated. Only a message with a whole web page is
 * longer.
 */
const FULL_LENGTH = 4_000;
const SLOW_RECOVERY =
  " A fault excuses failures for only 2s. To increase that, and wait for a recovery, add `expect: { recovers: true }`.";
const HOW_TO_ASSERT = "Use `node:assert` or vitest's `expect`";

/** The result of a stage that has not failed: unknown if the evidence has a gap, else a pass with the text `passed`. */
function weighed(name: string, evidence: Evidence, passed: string): ExpectationResult {
  const { verdict, reason } = weigh(false, evidence);
  return { name, verdict, detail: reason ?? passed, examined: { count: evidence.count, noun: evidence.noun } };
}

export function commonestError(calls: readonly Call[], noun = "call"): string {
  const [error] = commonErrors(calls);
  const hung = calls.filter(({ outcome }) => outcome === "pending").length;
  const threw = error === undefined ? "" : ` ${countOf(error.count, noun)} threw ${summaryOf(error, FULL_LENGTH)}.`;
  return `${threw}${hung === 0 ? "" : ` ${countOf(hung, noun)} never returned.`}`;
}

/**
 * All results: those of the test, and then the scenario's. Services have no invariants, so a pass of those is left
 * out.
 */
export function judgeServices(
  run: ServicesFacts,
  scenarioResults: readonly ExpectationResult[],
  metrics: MetricValues,
) {
  // A job that failed or did not finish, or a `read` that returns nothing, replaces all other results.
  const jobs = judgeJobs(run.notes);
  if (jobs.length > 0) return jobs;
  const missingResults = scenarioResults.some(({ verdict }) => verdict === "fail") && judgeMissingResults(run);
  if (missingResults) return [missingResults];

  return [
    ...judgeStartup(run),
    ...judgeCommands(judgeTest(run, metrics["operations.invoked"] ?? 0, metrics["operations.ok"] ?? 0), run),
    ...judgeRecords(run.notes),
    ...judgeAwaits(run),
    ...scenarioResults
      .filter(({ name, verdict }) => name !== "invariants" || verdict === "fail")
      .map((result) => withFirstDefect(result, run.errors)),
    ...judgeEarlyDefects(run),
  ];
}

function judgeAwaits(run: ServicesFacts): ExpectationResult[] {
  const places = run.notesOf("overlooked")[0]?.unawaited ?? [];
  if (places.length === 0) return [];
  const gap = `A promise was asserted in place of its result, at ${listOf(places)}. Add \`await\`.`;
  return [weighed("assertions", { count: places.length, noun: "assertion", gap }, "")];
}

/**
 * Reports a process that crashed before any fault, and never stayed up. An expectation on crashes replaces this
 * rule.
 */
function judgeStartup(run: ServicesFacts): ExpectationResult[] {
  const { expect, world, deployment } = run.scenario;
  if (deployment?.test === undefined) return [];
  if (expect.some((expectation) => expectation.type === "metric" && expectation.metric === "process.crashes")) {
    return [];
  }

  const failed = world.nodes.flatMap((node, index) => {
    const exits = run.notesOf("exit").filter((exit) => exit.node === node);
    const hasCrashed = exits[0]?.isCrash === true && exits[0].atNs < run.calls.firstFaultNs;
    return hasCrashed && !run.lifetimes.hasStarted(index) && exits.at(-1)?.isCrash === true ? [exits] : [];
  });

  const last = failed[0]?.at(-1);
  if (last === undefined) return [];
  const names = listOf(failed.map(([first]) => first?.node as string));
  const gap = `${names} never stayed up for a second: ${last.node} ${summaryOf(last, FULL_LENGTH)}.`;
  return [weighed("startup", { count: world.nodes.length, noun: "process", gap }, "")];
}

function judgeTest(run: ServicesFacts, invoked: number, succeeded: number): ExpectationResult[] {
  const always = [...judgeAlways(run), ...judgeState(run)];
  if (run.scenario.deployment?.test === undefined) {
    const detail = "The scenario has no `test` and no `expect`, so nothing was checked.";
    const isChecked = always.length > 0 || hasOwnExpectations(run);
    return isChecked ? always : [{ name: "test", verdict: "unknown", detail }];
  }

  const stages = run.notesOf("loaded")[0]?.stages ?? [];
  if (!run.notesOf("passed").some(({ stage }) => stage === "setup")) return [judgeSetup(run), ...always];
  const noFirstWrite = judgeFirstWrite(run);
  if (noFirstWrite !== undefined) return [noFirstWrite, ...always];

  const hasClient = stages.includes("client") || run.failure("client") !== undefined;
  const isCheckedElsewhere = stages.includes("check") || always.length > 0 || hasOwnExpectations(run);
  const check = stages.includes("check") ? [judgeCheck(run, invoked > 0 && succeeded === 0)] : [];
  if (run.hasOperations) return [...judgeOperations(run, invoked, isCheckedElsewhere), ...check, ...always];
  return [...(hasClient ? [judgeClient(run, invoked, succeeded, isCheckedElsewhere)] : []), ...check, ...always];
}

const hasOwnExpectations = (run: ServicesFacts) => run.scenario.expect.some(({ type }) => type !== "invariants");

function failedBy(note: Failed, context: string): ExpectationResult {
  const { stage: name, event, atNs } = note;
  const place = placeIn(note.stack);
  const where = place === undefined ? { symptom: gistOf(note.message) } : { place };
  return { name, verdict: "fail", detail: `${summaryOf(note)}, ${context}.`, ...where, event, atNs };
}

const unfinished = (run: ServicesFacts, name: TestStage) =>
  run.notesOf("unfinished").find((note) => note.stage === name);

function judgeSetup(run: ServicesFacts): ExpectationResult {
  const failure = run.failure("setup") ?? run.failure("client");
  if (failure !== undefined) return failedBy(failure, "before any fault");
  const problem = unfinished(run, "setup") === undefined ? "never started" : "never returned";
  return { name: "setup", verdict: "unknown", detail: `It ${problem}, so no client ran and no fault started.` };
}

function judgeClient(
  run: ServicesFacts,
  invoked: number,
  succeeded: number,
  isCheckedElsewhere: boolean,
): ExpectationResult {
  const name = "client";
  const failure = run.failure(name);
  if (failure !== undefined) {
    const who = failure.call === undefined ? "" : `in ${failure.call} of ${failure.node} `;
    return failedBy(failure, `${who}at ${formatInstant(failure.atNs)}`);
  }

  const calls = `${formatCount(succeeded)} of ${countOf(invoked, "call")} succeeded`;
  const count = run.clientAssertions;
  const gap = gapInCalls(run, invoked, succeeded);
  if (count === 0 && isCheckedElsewhere) return weighed(name, { count: succeeded, noun: "call", gap }, `${calls}.`);
  const noAssertionGap = count === 0 ? `${calls}, but no assertion was evaluated. ${HOW_TO_ASSERT}.` : undefined;
  const passed = `${calls}, and ${countOf(count, "assertion")} held.`;
  return weighed(name, { count, noun: "assertion", gap: gap ?? noAssertionGap }, passed);
}

/**
 * For a test with `operations`. The scenario's expectations check the history, so this has a result only for the
 * test's own assertions, or for a gap such as no successful operation.
 */
function judgeOperations(run: ServicesFacts, invoked: number, isCheckedElsewhere: boolean): ExpectationResult[] {
  if (run.failure("client") !== undefined) return [judgeClient(run, invoked, 0, false)];
  if (run.scenario.world.workload.clients === 0 && isCheckedElsewhere) return [];

  const count = run.clientAssertions;
  const noExpectationGap =
    "Nothing checks their history. Add an expectation, such as `expect: { linearizable: true }`.";
  const completed = run.calls.all.filter(({ outcome }) => outcome === "ok").length;
  // Unlike `invoked`, the calls include the final reads.
  const calls = invoked === 0 ? 0 : Math.max(invoked, run.calls.all.length);
  const gap = gapInCalls(run, calls, completed) ?? (count === 0 && !isCheckedElsewhere ? noExpectationGap : undefined);
  if (gap === undefined && count === 0) return [];
  return [weighed("operations", { count, noun: "assertion", gap }, `${countOf(count, "assertion")} held.`)];
}

/** Why the calls are too little evidence for a pass, if they are. */
function gapInCalls(run: ServicesFacts, invoked: number, succeeded: number): string | undefined {
  const { all: calls, faultFree, faultFreeFailures: failures, failMostlyWithoutFault } = run.calls;
  if (invoked === 0) return "It was never called.";
  if (succeeded === 0) return `0 of ${countOf(invoked, run.callNoun)} succeeded.${commonestError(calls, run.callNoun)}`;
  if (!failMostlyWithoutFault) return undefined;

  // Faults may cover all but the last few calls, which `recovers` judges. Successes during a fault are evidence too.
  const served = calls.filter(({ outcome, isAdded }) => outcome === "ok" && !isAdded).length;
  if (run.waitsForRecovery && run.calls.mayRecoverSlowly && served > failures.length) return undefined;

  const share = `${formatCount(failures.length)} of the ${countOf(faultFree.length, run.callNoun)}`;
  const advice = run.waitsForRecovery || !run.calls.mayRecoverSlowly ? "" : SLOW_RECOVERY;
  return `${share} that ran while no fault was active failed.${commonestError(failures, run.callNoun)}${advice}`;
}

/**
 * `wasUnreachable`: no call of `client` succeeded. An ordinary error in `check`, such as a refused connection, then
 * gives "unknown". A failed assertion or an error in the test's own code still fails.
 */
function judgeCheck(run: ServicesFacts, wasUnreachable: boolean): ExpectationResult {
  const name = "check";
  const checks = run.checks;
  const last = checks.at(-1);
  const attempts = checks.length === 1 ? "its only attempt" : `the last of ${formatCount(checks.length)} attempts`;
  if (!run.isComplete && last?.type !== "passed") {
    return { name, verdict: "unknown", detail: "The run ended early, before it had passed." };
  }
  if (last?.type === "failed" && run.hasRaced(last)) {
    const context = `in ${attempts}, but ${countOf(last.racing ?? 0, "call")} still in flight may have caused that`;
    const { detail } = failedBy(last, context);
    return { name, verdict: "unknown", detail: `${detail} Increase \`duration\`, or set \`workload.timeout\`.` };
  }

  if (last?.type === "failed") {
    const isInconclusive = wasUnreachable && last.isOrdinary === true;
    return { ...failedBy(last, `in ${attempts}`), verdict: isInconclusive ? "unknown" : "fail" };
  }
  if (last !== undefined) return judgePassedCheck(run, last);
  const { reason } = unfinished(run, name) ?? {};
  const detail = reason === undefined ? "It never returned." : `It never started: ${reason}. Increase \`duration\`.`;
  return { name, verdict: "unknown", detail };
}

function judgePassedCheck(run: ServicesFacts, note: NoteOf<"passed">): ExpectationResult {
  const { atNs } = note;
  const { checks } = run;
  const count = run.assertionsOf(note);
  const when = `at ${formatInstant(atNs)}${checks.length === 1 ? "" : `, in attempt ${formatCount(checks.length)}`}`;
  const first = checks.findIndex(({ type }) => type === "failed");
  const earlier = first < 0 ? "" : ` Attempt ${first + 1} failed with ${summaryOf(checks[first] as Failed)}.`;

  if (run.isCheckUncounted) {
    return weighed("check", { count: 1, noun: "attempt" }, `It returned ${when} without throwing.${earlier}`);
  }
  const none = `It returned ${when}, but evaluated no assertion. ${HOW_TO_ASSERT}, or return a boolean.${earlier}`;
  const passed = `${countOf(count, "assertion")} held ${when}.${earlier}`;
  return weighed("check", { count, noun: "assertion", gap: count === 0 ? none : undefined }, passed);
}

function judgeAlways(run: ServicesFacts): ExpectationResult[] {
  const failure = run.failure("always");
  if (failure !== undefined) return [failedBy(failure, `on ${failure.node} at ${formatInstant(failure.atNs)}`)];
  const count = sumBy(run.notesOf("evaluated"), (note) => note.count);
  return count === 0 ? [] : [weighed("always", { count, noun: "assertion" }, `It held in ${countOf(count, "call")}.`)];
}
