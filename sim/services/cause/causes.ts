/** Adds a story to each failure of a run, and to a service that never recovered or calls that never returned. */
import type { Run } from "../../run/run.ts";
import { RECOVERS_WITHIN } from "../../scenario/format/expect.ts";
import { plainText } from "../../scenario/services/describe.ts";
import type { ServicesFacts } from "../verdict/facts.ts";
import { storyOfStall, storyOf } from "./data/cause.ts";
import type { DataRecorder, Recording } from "./data/recorder.ts";
import type { ExpectationResult, RunResult } from "../../scenario/outcome/result.ts";
import { RECOVERS } from "../../scenario/services/config.ts";
import type { TestFailure } from "../../scenario/services/result.ts";
import { rerunOf } from "./reruns/experiments.ts";
import { withLines } from "./reruns/lines.ts";
import { byRelevance } from "./reruns/log-lines.ts";
import { resolveWipes } from "./data/wipes.ts";

/** The expectation that a stall has failed, or left undecided. */
export function stalledIn(expectations: readonly ExpectationResult[], pendingCalls = 0): ExpectationResult | undefined {
  const unrecovered = expectations.find(({ name, verdict }) => name === RECOVERS && verdict === "fail");
  const hasFailed = expectations.some(({ verdict }) => verdict === "fail");
  return unrecovered ?? expectations.find(({ verdict }) => verdict === "unknown" && pendingCalls > 0 && !hasFailed);
}

/** A `check` that fails long after a service got stuck shows only the last requests, and not the first that failed. */
function explainsStall(failure: TestFailure | undefined, expectations: readonly ExpectationResult[]): boolean {
  const isStuck = stalledIn(expectations)?.symptom === "stalled";
  return failure !== undefined && (!isStuck || (failure.story?.pattern ?? failure.story?.hang) !== undefined);
}

/** A run can end before a slow recovery does, as when only TCP keepalive ends a worker's wait for a reply. */
function withLongerRun(failure: TestFailure, original: Run, { isComplete, calls }: ServicesFacts): TestFailure {
  const isUnexplained = failure.name === "check" && failure.story?.pattern === undefined;
  if (!isUnexplained || !isComplete || calls.firstFaultNs === Infinity) return failure;
  const outcome = rerunOf(failure, original, RECOVERS_WITHIN)({ delayNs: 0 });
  return outcome === "passed" ? { ...failure, passesWithExtraNs: RECOVERS_WITHIN } : failure;
}

export function withCauses(result: RunResult, original: Run, data: DataRecorder, facts: ServicesFacts): RunResult {
  const { services, expectations, virtualTimeNs } = result;
  if (services === undefined || services.account !== undefined) return result;
  const recorded = (): Recording => {
    const recording = data.finish();
    resolveWipes(recording.works);
    return recording;
  };
  const withStories = services.failures.map((failure, at): TestFailure => {
    const message = plainText(facts.failures[at]?.quoted ?? failure.message);
    const rerun = facts.isComplete ? rerunOf(failure, original) : undefined;
    const story = storyOf(recorded(), { ...failure, message }, rerun);
    if (story === undefined) return failure;
    const relatedLogs = facts.logs.during(story, failure.atNs);
    return { ...failure, story: withLines(story, original, failure.stack), relatedLogs };
  });
  const failures = withStories.map((failure) => withLongerRun(failure, original, facts));
  const needsStall = facts.isComplete && !explainsStall(failures[0], expectations);
  const open = needsStall ? stalledIn(expectations, services.pendingCalls) : undefined;
  const story = open && storyOfStall(recorded(), virtualTimeNs, open.verdict === "fail" ? open.atNs : undefined);
  const stall = open && story && { name: open.name, story: withLines(story, original) };
  const errors = services.programErrors && { programErrors: byRelevance(facts.errors, (stall ?? failures[0])?.story) };
  return { ...result, services: { ...services, ...errors, failures, ...(stall && { stall }) } };
}
