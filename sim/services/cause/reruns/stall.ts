/** Explains a run in which no assertion failed, but a service never recovered or calls never returned. */
import { storyOfStall } from "../data/cause.ts";
import type { Recording } from "../data/recorder.ts";
import type { ExpectationResult } from "../../../scenario/outcome/result.ts";
import { RECOVERS } from "../../../scenario/services/config.ts";
import type { ServicesResult, TestFailure } from "../../../scenario/services/result.ts";
import type { Verdicts } from "./cluster-account.ts";
import type { Laboratory } from "./experiments.ts";
import { withLines } from "./lines.ts";

/** The expectation that a stall has failed, or left undecided. */
export function stalledIn(expectations: readonly ExpectationResult[], pendingCalls = 0): ExpectationResult | undefined {
  const unrecovered = expectations.find(({ name, verdict }) => name === RECOVERS && verdict === "fail");
  const hasFailed = expectations.some(({ verdict }) => verdict === "fail");
  return unrecovered ?? expectations.find(({ verdict }) => verdict === "unknown" && pendingCalls > 0 && !hasFailed);
}

/** A `check` that fails long after a service got stuck shows only the last requests, and not the first that failed. */
export function explainsStall(failure: TestFailure | undefined, { expectations }: Verdicts): boolean {
  const isStuck = stalledIn(expectations)?.symptom === "stalled";
  return failure !== undefined && (!isStuck || (failure.story?.pattern ?? failure.story?.hang) !== undefined);
}

export function stallOf(
  recording: Recording,
  { expectations, endNs }: Verdicts,
  pendingCalls: number,
  laboratory: Laboratory,
): ServicesResult["stall"] {
  const subject = stalledIn(expectations, pendingCalls);
  const story = subject && storyOfStall(recording, endNs, subject.verdict === "fail" ? subject.atNs : undefined);
  return subject && story && { name: subject.name, story: withLines(story, laboratory) };
}
