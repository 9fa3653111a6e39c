/** What qualifies a pass of a test of services: mistakes in the test, and failures that it does not count. */
import { listOf } from "../../explain/index.ts";
import { formatInstant } from "../../explain/times.ts";
import { countOf, formatCount } from "../../explain/units.ts";
import type { Oversights } from "../../runtime/process.ts";
import type { UncheckedHarm } from "../../scenario/outcome/result.ts";
import type { ProgramErrorResult } from "../../scenario/services/result.ts";
import type { Call, Stall, StuckInstance } from "./test-calls.ts";

export interface TestAftermath extends Partial<Oversights> {
  /** Whether the test sent any data during the workload. */
  readonly hasSent: boolean;
  /** `check` passed without an assertion that can be counted. */
  readonly isCheckUncounted: boolean;
  /** The calls of `client` that no fault disturbed. */
  readonly calls: readonly Call[];
  /** Those of them that failed, and whether one did so before the first fault. */
  readonly failures: { readonly count: number; readonly isBeforeFaults: boolean };
  readonly errors: readonly ProgramErrorResult[];
  readonly untested: readonly UncheckedHarm[];
  readonly stall: Stall | undefined;
  readonly stuck: readonly StuckInstance[];
  /** The process of each crash that neither startup nor a fault explains. */
  readonly crashed: readonly string[];
  /** The processes that have crashed in every boot since a fault. */
  readonly unableToStart: readonly string[];
}

const MOST = 0.5;

const FLAWS = {
  matcher: "calls no matcher",
  function: "tests a function without calling it",
  message: "takes its second value as a message",
  undefined: "compared only undefined with undefined",
  array: "tests an array, which is truthy even when empty",
} as const;

/** A conflict or a rate limit can answer most calls of a sound test with a 4xx status, but not all of them. */
function ignoredErrors(calls: readonly Call[]): string | false {
  const statuses = calls.flatMap(({ ignoredStatus }) => ignoredStatus ?? []);
  const errors = statuses.length === calls.length ? statuses : statuses.filter((status) => status >= 500);
  const share = `${formatCount(errors.length)} of ${countOf(calls.length, "call")}`;
  return errors.length > MOST * calls.length && `${share} ignored an HTTP error such as ${errors[0]}`;
}

const named = (name: string, ...texts: (string | false)[]): UncheckedHarm[] =>
  texts.flatMap((text) => (text === false ? [] : [{ name, text }]));

export function oversights({
  swallowed = [],
  vacuous = [],
  uncalled = [],
  hasSent,
  isCheckUncounted,
  calls,
}: TestAftermath): UncheckedHarm[] {
  const untrue = calls.filter(({ hasReturnedFalse }) => hasReturnedFalse).length;
  return [
    ...named(
      "assertions",
      swallowed.length > 0 && `the test ignored a failed assertion at ${listOf(swallowed)}`,
      ...vacuous.map(({ place, reason }) => `the assertion at ${place} ${FLAWS[reason]}`),
      uncalled.length > 0 && `nothing calls the test's ${listOf(uncalled.map((name) => `\`${name}\``))}`,
    ),
    ...named("check", isCheckUncounted && "`check` evaluated no assertion, so it is not known what it compared"),
    ...named(
      "client",
      calls.length > 0 && !hasSent && "no call of `client` sent data to a service",
      ignoredErrors(calls),
      untrue > 0 && `${countOf(untrue, "call")} of \`client\` returned false and counted as successful`,
    ),
  ];
}

const stuckText = ({ instance, count, fromNs, untilNs }: StuckInstance): string =>
  `${instance} served none of its last ${countOf(count, "call")}, from ${formatInstant(fromNs)} to ${formatInstant(untilNs)}`;

/** A hunt leaves out the harm named `availability`, which is what a slow recovery from its faults can explain. */
export function failedCalls({ calls, failures, stall, stuck, unableToStart }: TestAftermath): UncheckedHarm[] {
  const running = stuck.filter(({ instance }) => !unableToStart.includes(instance));
  if (running.length > 0) return named("progress", ...running.map(stuckText));
  if (stall !== undefined) {
    const text = `none of the last ${countOf(stall.count, "call")} succeeded, from ${formatInstant(stall.fromNs)} on`;
    return named(stall.outlastsRecovery ? "progress" : "availability", text);
  }
  const text = `${formatCount(failures.count)} of ${countOf(calls.length, "call")} failed while no fault was active`;
  return named(failures.isBeforeFaults ? "operations.fail" : "availability", failures.count > 0 && text);
}
