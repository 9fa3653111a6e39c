/**
 * Wording for the timeline that explains a failure of a cluster of real processes. `account.ts` selects its steps,
 * and calls the result an account. This file turns them into lines of a report, and into steps of `explain` and the
 * replay.
 *
 * An operation reads `c1 → n2 (leader): write k1 = 3 ⇒ ok`. Its `f` is its name, or "call" for a call of the test's
 * `client` function.
 */
import { hasEffect } from "../../faults/kinds.ts";
import { describeLostFiles } from "../disks.ts";
import { describeCall } from "../event.ts";
import { describeFault, describeFaultEnd } from "../fault.ts";
import { shorten } from "../../text/shorten.ts";
import type { Step, Steps } from "../steps/index.ts";
import { formatInstant } from "../../text/times.ts";
import { countOf, formatDuration } from "../../text/units.ts";
import { formatValue, isSameValue, listOf } from "../value.ts";
import type { CallStep, ClusterAccount, ClusterStep, Position, StateStep } from "./account.ts";
import type { PeerMessage } from "./peer-messages.ts";

const MAX_REASON = 80;

/** `write k1 = 3`, or `iteration 5 with “order-5”`. `mention` is a value that the call sent and the failure names. */
export function requestText({ f, key, input, iteration, mention }: CallStep): string {
  if (f !== "call") return describeCall(f, key, input);

  const call = iteration === undefined ? "a call" : `iteration ${iteration}`;
  return mention === undefined ? call : `${call} with “${mention}”`;
}

/** The text after `⇒`. As in Jepsen, the outcome "info" means that the operation may or may not have taken effect. */
export function outcomeText({ f, key, input, output, outcome, reason = "", acknowledgedNs }: CallStep): string {
  const why = shorten(reason.replace(/[\s\p{Cc}]+/gu, " "), MAX_REASON);
  if (outcome === "pending") return "still in progress";
  if (outcome === "info") return `outcome unknown (${why})`;
  if (outcome === "fail") return f === "call" ? `throws ${why}` : `fails: ${why}`;

  // This is set if the written value appears in another step before the write is acknowledged.
  if (acknowledgedNs !== undefined) return `ok at ${formatInstant(acknowledgedNs)}`;
  if (f === "txn") return describeCall(f, key, output, true).replace("txn:", "commits");

  // A result that is empty, or repeats the input, is not shown.
  const isEcho = f === "call" || (f !== "read" && (output === null || isSameValue(input, output)));
  return isEcho ? "ok" : `returns ${formatValue(output)}`;
}

export const messageText = ({ value, excerpt }: PeerMessage): string => `${value} in “${excerpt}”`;

export const arrivalText = ({ arrivedNs }: PeerMessage): string =>
  arrivedNs === undefined ? "does not arrive in time" : `arrives at ${formatInstant(arrivedNs)}`;

/** ` (term 3, commit index 17, last index 19)` */
function positionText({ term, commit, last }: Position = {}): string {
  const known = Object.entries({ term, "commit index": commit, "last index": last }).filter(
    ([, value]) => value !== undefined,
  );
  return known.length === 0 ? "" : ` (${known.map((pair) => pair.join(" ")).join(", ")})`;
}

function stateText(step: StateStep): string {
  const { node } = step;
  if (step.type === "deposition") return `${node}, a stale leader, steps down${positionText(step.position)}`;
  if (step.type === "snapshot") {
    const later = step.count > 1 ? `, and later ${step.count - 1} more by ${formatInstant(step.untilNs)}` : "";
    return `${node} installs a snapshot${later}`;
  }
  if (step.type === "campaign") {
    return `${node} starts ${step.count} elections, the last at ${formatInstant(step.untilNs)}, and wins none`;
  }
  if (step.type === "truncation") {
    const { index, count } = step;
    return `${node} discards its ${count === 1 ? `entry ${index}` : `entries ${index} to ${index + count - 1}`}`;
  }

  // The remaining type is "divergence".
  const { index, term, other } = step;
  const otherEntry = other.term === term ? "a different one of that term" : `one of term ${other.term}`;
  return `logs diverge at index ${index}: ${node} stores an entry of term ${term}, and ${other.node} has ${otherEntry}`;
}

export function stepText(step: ClusterStep, { nodes }: ClusterAccount): string {
  // Only an instance that reports its state has a position, and shows when it became the leader.
  if (step.type === "leader" && step.position === undefined) return `${step.node} is seen to lead`;
  if (step.type === "leader") {
    return `${step.node} ${step.isFirst ? "is" : "becomes"} the leader${positionText(step.position)}`;
  }
  if (step.type === "resignation") return `${step.node} is no longer the leader`;
  if (step.type === "faultEnd") return describeFaultEnd(step.name, step.data);

  if (step.type === "fault") {
    const { name, data, timeNs, untilNs = timeNs } = step;
    const durationText = `${hasEffect(name, "shutdown") ? "; down" : ","} for ${formatDuration(untilNs - timeNs)}`;
    return describeFault(name, data, nodes) + (untilNs > timeNs ? durationText : "");
  }
  if (step.type === "loss") return `${step.node} loses ${describeLostFiles(step.files)}`;
  if (step.type === "message") return `${step.node} → ${step.to}: ${messageText(step)} ⇒ ${arrivalText(step)}`;
  if (step.type !== "call") return stateText(step);

  const role = step.role ? ` (${step.role})` : "";
  const to = step.instances.length === 0 ? "" : ` → ${listOf(step.instances)}${role}`;
  const refusals = (step.refusals ?? []).map(({ node, reason }) => `${node} (${shorten(reason, MAX_REASON)})`);
  const retried = refusals.length === 0 ? "" : `, after a refusal by ${listOf(refusals)}`;
  return `${step.client}${to}: ${requestText(step)} ⇒ ${outcomeText(step)}${retried}`;
}

/** For a note on the instance's lifeline, which has room for a few words. */
export function stepLabel(step: ClusterStep, account: ClusterAccount): string {
  if (step.type === "leader" && step.position?.term !== undefined) return `leader of term ${step.position.term}`;
  if (step.type === "divergence") return `logs diverge at ${step.index}`;
  if (step.type === "campaign") return `loses ${step.count} elections`;
  return step.type === "deposition" ? "steps down" : stepText(step, account);
}

export function accountLines(account: ClusterAccount): string[] {
  const { steps, otherFaults, omitted } = account;
  const counts = {
    "other fault": otherFaults,
    "other leader": omitted?.leaders,
    "other state change": omitted?.states,
  };
  const others = Object.entries(counts).flatMap(([noun, count]) => (count ? countOf(count, noun) : []));

  const times = steps.map(({ timeNs }) => formatInstant(timeNs));
  const width = Math.max(0, ...times.map(({ length }) => length));
  return [
    ...steps.map((step, index) => `  ${times[index]?.padStart(width)}  ${stepText(step, account)}`),
    ...(others.length === 0 ? [] : [`  Not shown: ${listOf(others)}.`]),
  ];
}

const KINDS: { readonly [type in ClusterStep["type"]]?: Step["kind"] } = { fault: "fault", faultEnd: "recovery" };

/**
 * The account as numbered steps, of which one is marked as the failure (`kind: "harm"`). If the failure happened at an
 * operation's event, that operation is marked. Otherwise `failure` is inserted as a separate step.
 */
export function stepsOfAccount(account: ClusterAccount, failure: Step): Steps {
  const accountSteps = account.steps.map((step): Step => {
    const { type, event, timeNs } = step;
    return {
      event,
      timeNs,
      kind: type === "call" && event === failure.event ? "harm" : (KINDS[type] ?? "event"),
      text: stepText(step, account),
    };
  });

  let steps = accountSteps;
  if (!steps.some(({ kind }) => kind === "harm")) {
    // The failure comes after the other steps of its instant.
    const simultaneous = steps.filter(({ timeNs }) => timeNs === failure.timeNs);
    const event = Math.max(failure.event, ...simultaneous.map((step) => step.event));
    steps = [...steps, { ...failure, event }].sort((a, b) => a.event - b.event);
  }
  return { steps, focus: steps.findIndex(({ kind }) => kind === "harm"), course: undefined };
}
