/** Adds a story to each failure of a run, and to a service that never recovered or calls that never returned. */
import type { Run } from "../../run/run.ts";
import { plainText } from "../../scenario/services/describe.ts";
import type { ServicesFacts } from "../verdict/facts.ts";
import { storyOfStall, storyOf } from "./data/cause.ts";
import type { DataRecorder, Recording } from "./data/recorder.ts";
import type { ExpectationResult, RunResult } from "../../result/result.ts";
import { RECOVERS } from "../../scenario/services/config.ts";
import type { TestFailure } from "../../result/services.ts";
import { withSeenWrites } from "./reads/seen.ts";
import { rerunOf } from "./reruns/experiments.ts";
import { withLines } from "./reruns/lines.ts";
import { longerRunOf } from "./reruns/longer-run.ts";
import type { LongerRun } from "../../explain/data/stuck.ts";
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

/** For calls that never succeeded again, or else for a `check` that more time might satisfy. */
function longerRunFor(
  failures: readonly TestFailure[],
  { expectations }: RunResult,
  original: Run,
  facts: ServicesFacts,
): LongerRun | undefined {
  if (!facts.isComplete || facts.calls.firstFaultNs === Infinity) return undefined;
  // Each write to a stuck store may leave a thread behind, so minutes more would take very long.
  if (facts.scenario.deployment?.requests !== undefined) return undefined;
  const lastCall = stalledIn(expectations)?.name === RECOVERS ? facts.traffic.waits.stalled.at(-1) : undefined;
  const ofCalls = lastCall && longerRunOf(original, RECOVERS, lastCall.fromNs, true);
  const check = failures.find(({ name }) => name === "check");
  if (ofCalls !== undefined || check === undefined) return ofCalls;
  const { pattern, job, hang, lastingError } = check.story ?? {};
  const isStuck = (job ?? hang ?? lastingError) !== undefined;
  return isStuck || pattern === undefined ? longerRunOf(original, "check", check.atNs, isStuck) : undefined;
}

function withExtraTime(failure: TestFailure, longer: LongerRun | undefined): TestFailure {
  if (longer?.name !== failure.name || longer.recoveredNs === undefined) return failure;
  return { ...failure, passesWithExtraNs: longer.recoveredNs - failure.atNs };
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
    const recording = recorded();
    const story = storyOf(recording, { ...failure, message }, rerun);
    if (story === undefined) return failure;
    const relatedLogs = facts.logs.during(story, failure.atNs);
    return { ...failure, story: withLines(withSeenWrites(story, recording), original, failure.stack), relatedLogs };
  });
  const longerRun = longerRunFor(withStories, result, original, facts);
  const failures = withStories.map((failure) => withExtraTime(failure, longerRun));
  const needsStall = facts.isComplete && !explainsStall(failures[0], expectations);
  const open = needsStall ? stalledIn(expectations, services.pendingCalls) : undefined;
  const story = open && storyOfStall(recorded(), virtualTimeNs, open.verdict === "fail" ? open.atNs : undefined);
  const stall = open && story && { name: open.name, story: withLines(story, original) };
  const errors = services.programErrors && { programErrors: byRelevance(facts.errors, (stall ?? failures[0])?.story) };
  return {
    ...result,
    services: { ...services, ...errors, failures, ...(stall && { stall }), ...(longerRun && { longerRun }) },
  };
}
