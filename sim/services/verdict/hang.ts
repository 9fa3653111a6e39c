/**
 * Finds a moment at which a run of services is stuck, so that `debug --stacks` can show where its threads wait. That is
 * a failure that ended a long wait, the last moment at which a call still waited, or the end of the run.
 *
 * `notes` are what the processes and the test have reported. `calls.faultFree` are the test's calls that overlap
 * neither a fault nor its recovery. A call `isTooYoung` if it is pending only because it began just before the run
 * ended.
 */
import type { Verdicts } from "../../observe/judge.ts";
import { RECOVERS } from "../../scenario/services/config.ts";
import type { TimedNote } from "../../world/node/supervisor.ts";
import type { ServicesFacts } from "./facts.ts";
import { isTimeout } from "./waits.ts";
import type { Call } from "./test-calls.ts";
import type { Traffic } from "./traffic.ts";

export interface HangFacts extends Pick<ServicesFacts, "notes" | "calls">, Pick<Verdicts, "expectations" | "endNs"> {
  readonly traffic: Pick<Traffic, "links" | "listeners" | "waits">;
  /** The failures of the test that count. */
  readonly failures: readonly { readonly node: string; readonly atNs: number }[];
  readonly failedRestarts: readonly unknown[];
}

const timedOut = ({ outcome, fromNs, untilNs }: Call): boolean => outcome === "error" && isTimeout(fromNs, untilNs);

/** The last moment at which one of these calls was still waiting. Undefined if there are none. */
const lastWaitNs = (calls: readonly Call[]): number | undefined =>
  calls.reduce<number | undefined>((ns, { untilNs }) => Math.max(ns ?? 0, untilNs), undefined);

const hasCrash = (notes: readonly TimedNote[]): boolean =>
  notes.some((note) => note.type === "failedJob" || (note.type === "exit" && note.isCrash));

/**
 * Whether no call succeeded, and a program that was connected to before any fault never listened. If a program is stuck
 * before it listens, it is taken for a worker, so the test starts anyway and its connections are refused.
 */
function hasNeverListened({ calls, notes, traffic: { links, listeners } }: HangFacts): boolean {
  const hasServedCall = calls.all.some(({ outcome }) => outcome === "ok");
  if (hasServedCall || hasCrash(notes)) return false;

  const hasWrongPort = notes.some(({ type }) => type === "refusedPort");
  if (hasWrongPort) return false;

  return links.some(({ to, openedNs }) => openedNs < calls.firstFaultNs && !listeners.has(to));
}

/** Whether a job, a start, `setup` or `check` was still in progress when the run ended. */
function hasUnfinishedStage(notes: readonly TimedNote[]): boolean {
  const hasLoaded = notes.some(({ type }) => type === "loaded");
  // A crash before the test was loaded means that the start failed, and did not hang.
  if (!hasLoaded && hasCrash(notes)) return false;

  return notes.some((note) => {
    if (note.type === "unfinished") return note.stage !== "client" && note.count > 0;
    if (note.type === "unready") return !hasLoaded;
    return note.type === "unfinishedJob" || note.type === "neverHealthy";
  });
}

/**
 * The time at which to take the stacks, or undefined if nothing hangs. Calls that a fault made wait count only if they
 * are why the run did not pass.
 */
export function hangOf(facts: HangFacts): number | undefined {
  const { expectations, endNs, notes, calls, traffic, failures } = facts;
  // A process that crashes in every boot explains what does not finish, and leaves no threads to look at.
  const hasStartupProblem = expectations.some(({ name }) => name === "startup");
  if (facts.failedRestarts.length > 0 || hasStartupProblem) return undefined;

  const timeout = failures.find(({ node, atNs }) => traffic.waits.isWaiting(node, atNs));
  if (timeout !== undefined) return timeout.atNs;

  const neverReturned = (call: Call): boolean => call.outcome === "pending" && !calls.isTooYoung(call);
  const hasWaited = (call: Call): boolean => neverReturned(call) || timedOut(call);

  // The run passed.
  const notPassed = expectations.filter(({ verdict }) => verdict !== "pass");
  if (notPassed.length === 0) return lastWaitNs(calls.faultFree.filter(neverReturned));

  if (hasNeverListened(facts)) return endNs;

  // The services did not recover, so the calls that a fault made wait count too.
  const isStalled = notPassed.some(({ name, symptom }) => name === RECOVERS && symptom === "stalled");
  if (isStalled) {
    const sinceNs = notPassed[0]?.atNs ?? 0;
    const waitingCalls = calls.all.filter((call) => hasWaited(call) && call.fromNs >= sinceNs);
    return lastWaitNs(waitingCalls) ?? endNs;
  }

  const hasFailed = notPassed.some(({ verdict }) => verdict === "fail");
  if (hasFailed) return lastWaitNs(calls.faultFree.filter(hasWaited));

  // The run has no verdict.
  if (hasUnfinishedStage(notes) || calls.all.some(neverReturned)) return endNs;
  return lastWaitNs(calls.faultFree.filter(timedOut));
}
