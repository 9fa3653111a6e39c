/**
 * Adds evidence to the steps that explain a real cluster's failure (`account.ts`): the messages that carried the values
 * in question, and the files lost in crashes. A suspect is an operation that the failure names.
 */
import type { CallStep, ClusterStep } from "./account.ts";
import type { ClusterRecorder } from "./recorder.ts";

/** The latest writes decide what a read should return. */
const MAX_VALUES = 2;
const MAX_MESSAGES_PER_VALUE = 4;
const MAX_LOSSES = 5;

/** The value that a write or a compare-and-set stores. Undefined for other operations. */
function writtenBy({ f, input }: CallStep): unknown {
  if (f === "cas") return Object(input)[1];
  return f === "write" ? input : undefined;
}

/** A write takes effect before it is acknowledged, so it is listed at its start if its value appears in between. */
function atStart(step: ClusterStep, steps: readonly ClusterStep[], { calls }: ClusterRecorder): ClusterStep {
  if (step.type !== "call" || step.outcome !== "ok") return step;
  const value = writtenBy(step);
  if (value === undefined) return step;

  const showsValue = (other: ClusterStep): boolean => {
    if (other.type === "message") return other.value === value;
    return other.type === "call" && other.f === "read" && other.output === value;
  };
  const appearsBeforeAck = steps.some((other) => other.event < step.event && showsValue(other));
  if (!appearsBeforeAck) return step;
  return { ...step, ...calls.get(step.operation)?.start, acknowledgedNs: step.timeNs };
}

/** The steps with their messages and file losses, in the order of their events. `atNs` is the time of the failure. */
export function withEvidence(steps: readonly ClusterStep[], recorder: ClusterRecorder, atNs: number): ClusterStep[] {
  // Follow the value that the last suspect read returned, and then the latest written ones.
  const suspects = steps.filter((step): step is CallStep => step.type === "call" && step.isSuspect);
  const returned = suspects.findLast(({ f }) => f === "read")?.output;
  const values = [returned, ...suspects.map(writtenBy).toReversed()].filter((value) => typeof value === "number");
  const messages = [...new Set(values)]
    .slice(0, MAX_VALUES)
    .flatMap((value) => recorder.messages.carrying(value, atNs).slice(0, MAX_MESSAGES_PER_VALUE));

  // Show the losses since the first step that is not a change of leader.
  const fromNs = Math.min(atNs, ...steps.flatMap(({ type, timeNs }) => (type === "leader" ? [] : timeNs)));
  const losses = recorder.losses
    .filter(({ timeNs }) => fromNs <= timeNs && timeNs <= atNs)
    .slice(-MAX_LOSSES)
    .map((loss): ClusterStep => ({ type: "loss", ...loss }));

  const combined = [...steps, ...messages, ...losses];
  return combined.map((step) => atStart(step, combined, recorder)).sort((a, b) => a.event - b.event);
}
