/**
 * Findings that qualify a pass of a test of services: flaws in the test, and failures that it ignores. `harmToServices`
 * collects them all, and leaves out those that the scenario has an expectation for.
 *
 * An example is a test that passes although it ignored HTTP errors in most calls. A finding (`UncheckedHarm`) does not
 * change the verdict. Its `name` is that of the expectation or metric that would cover it.
 */
import { listOf } from "../../explain/index.ts";
import { formatInstant } from "../../text/times.ts";
import { countOf, formatCount } from "../../text/units.ts";
import { expects, type EndState } from "../../observe/warnings/unchecked.ts";
import type { UncheckedHarm } from "../../result/result.ts";
import { DEFECTS } from "../../scenario/services/config.ts";
import { unsettledClusters } from "../state/settling.ts";
import { doubtfulSuccesses } from "./doubts.ts";
import type { ServicesFacts } from "./facts.ts";
import { hiddenOutages, loggedOutages } from "./hidden-outages.ts";
import { uncheckedDefects } from "./program-errors.ts";
import { exitsDuringTest } from "./quiet-exits.ts";
import type { Call, StuckInstance } from "./test-calls.ts";
import { untestedIn } from "./untested.ts";
import { failingEndpoints, failingInstances } from "./failing-requests.ts";

/** The share of calls above which ignored errors are reported. */
const MOST = 0.5;

/** Why an assertion tests nothing. Each text follows "the assertion at <place>". */
const FLAWS = {
  matcher: "calls no matcher",
  function: "tests a function without calling it",
  message: "takes its second value as a message",
  undefined: "compared only undefined with undefined",
  array: "tests an array, which is truthy even when empty",
} as const;

/**
 * The text of a finding if more than half of the calls ignored an HTTP error, or else false. A 5xx status always
 * counts. A 4xx counts only if every call ignored an error, because conflicts or rate limits can hit most calls of a
 * sound test.
 */
function ignoredErrors(calls: readonly Call[]): string | false {
  const statuses = calls.flatMap(({ ignoredStatus }) => ignoredStatus ?? []);
  const errors = statuses.length === calls.length ? statuses : statuses.filter((status) => status >= 500);
  const share = `${formatCount(errors.length)} of ${countOf(calls.length, "call")}`;
  return errors.length > MOST * calls.length && `${share} ignored an HTTP error such as ${errors[0]}`;
}

/** A finding for each text that is not false. */
const named = (name: string, ...texts: (string | false)[]): UncheckedHarm[] =>
  texts.flatMap((text) => (text === false ? [] : [{ name, text }]));

/** Flaws in the test itself: assertions that were ignored or test nothing, and calls that only seem to succeed. */
function oversights(run: ServicesFacts): UncheckedHarm[] {
  const { swallowed = [], vacuous = [], uncalled = [], hasSent = true } = run.notesOf("overlooked")[0] ?? {};
  // Skip a test that exports `operations`. Its results are in the history, where a 404 can mean an absent key.
  const calls = run.hasOperations ? [] : run.calls.faultFree;
  const returnedFalse = calls.filter(({ hasReturnedFalse }) => hasReturnedFalse).length;
  return [
    ...named(
      "assertions",
      swallowed.length > 0 && `the test ignored a failed assertion at ${listOf(swallowed)}`,
      ...vacuous.map(({ place, reason }) => `the assertion at ${place} ${FLAWS[reason]}`),
      uncalled.length > 0 && `nothing calls the test's ${listOf(uncalled.map((name) => `\`${name}\``))}`,
    ),
    ...named("check", run.isCheckUncounted && "`check` evaluated no assertion, so it is not known what it compared"),
    ...(ignoredErrors(calls) ? [] : doubtfulSuccesses(run)),
    ...named(
      "client",
      calls.length > 0 && !hasSent && "no call of `client` sent data to a service",
      ignoredErrors(calls),
      returnedFalse > 0 && `${countOf(returnedFalse, "call")} of \`client\` returned false and counted as successful`,
    ),
  ];
}

/**
 * Reports a write that came after `check` had passed, so `check` ran too early. It is not run again, because a second
 * `check` could itself change data.
 */
function lateWrites(run: ServicesFacts): UncheckedHarm[] {
  const { lateWrite } = run.notesOf("requests")[0] ?? {};
  if (lateWrite === undefined) return [];
  const { node, text, atNs, passedNs } = lateWrite;
  const when = `after \`check\` had passed at ${formatInstant(passedNs)}`;
  return named("late write", `${node} changed data ${when} (${text}, at ${formatInstant(atNs)})`);
}

const stuckText = ({ instance, count, fromNs, untilNs }: StuckInstance): string =>
  `${instance} served none of its last ${countOf(count, "operation")}, from ${formatInstant(fromNs)} to ${formatInstant(untilNs)}`;

/** Failed calls. A hunt leaves out findings named `availability`, which a slow recovery from its faults can explain. */
function failedCalls({ calls: testCalls, failedRestarts, hasOperations, callNoun }: ServicesFacts): UncheckedHarm[] {
  // `stall` is the series of unsuccessful calls at the end of the run. `stuck` is the same for single instances.
  const { faultFree: calls, unexplained: failures, stall } = testCalls;
  const stuckButRunning = testCalls.stuck.filter(
    ({ instance }) => !failedRestarts.some(({ node }) => node === instance),
  );
  if (stuckButRunning.length > 0) return named("progress", ...stuckButRunning.map(stuckText));
  if (stall !== undefined) {
    const text = `none of the last ${countOf(stall.count, callNoun)} succeeded, from ${formatInstant(stall.fromNs)} on`;
    return named(stall.outlastsRecovery ? "progress" : "availability", text);
  }

  const text = `${formatCount(failures.count)} of ${countOf(calls.length, "call")} failed while no fault was active`;
  return named(
    failures.isBeforeFaults ? "operations.fail" : "availability",
    !hasOperations && failures.count > 0 && text,
  );
}

/** At most one finding: a failed restart, or else crashes without a fault, or else a crash with no restart after it. */
function crashes(run: ServicesFacts): UncheckedHarm[] {
  const { exits, calls, failedRestarts } = run;
  const names = (list: typeof exits): string => listOf([...new Set(list.map(({ node }) => node))]);
  if (failedRestarts.length > 0) {
    return named("restart", `${names(failedRestarts)} could not start again after a fault`);
  }

  const crashesWithoutFault = exits.filter(({ isCrash, atNs }) => isCrash && calls.isCalmAt(atNs));
  const stayedDown = run.downAt(Infinity).flatMap(({ node, exit }) => {
    const crashedAfterFault = exit?.isCrash && exit.atNs >= calls.firstFaultNs;
    return crashedAfterFault && run.serviceOf(node)?.restart === false ? exit : [];
  });
  if (crashesWithoutFault.length === 0 && stayedDown.length > 0) {
    return named("exit", `${names(stayedDown)} crashed after a fault, and stayed down`);
  }

  const times = crashesWithoutFault.length === 1 ? "once" : `${formatCount(crashesWithoutFault.length)} times`;
  return named(
    "process.crashes",
    crashesWithoutFault.length > 0 && `${names(crashesWithoutFault)} crashed ${times} while no fault was active`,
  );
}

/** `idle` are the findings of the reruns in `idle-parts.ts`. */
export function harmToServices(test: ServicesFacts, run: EndState, idle: readonly UncheckedHarm[]): UncheckedHarm[] {
  const isCovered = expects(run, "availability", "operations.fail", "unavailable.total");
  const endpoints = doubtfulSuccesses(test).length > 0 ? [] : failingEndpoints(test);
  const directSigns = [...hiddenOutages(test), ...endpoints, ...failingInstances(test)];
  // Idle parts and logged errors often repeat the same outage, so one is reported only if there is no direct sign.
  const hidden = directSigns.length > 0 ? directSigns : [...idle, ...loggedOutages(test)].slice(0, 1);

  const failed = [...hidden, ...failedCalls(test)].filter(({ name }) => !isCovered && !expects(run, name));
  const defects = expects(run, DEFECTS) ? [] : uncheckedDefects(test.errors);
  const crashed = expects(run, "process.crashes") ? [] : [...crashes(test), ...exitsDuringTest(test)];
  const ofTest = [...oversights(test), ...untestedIn(test)];
  return [...defects, ...ofTest, ...crashed, ...failed, ...lateWrites(test), ...unsettledClusters(test)];
}
