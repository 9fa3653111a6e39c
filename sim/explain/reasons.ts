/** Wording for why operations waited or failed. */
import type { Symptom } from "../metrics/disruptions/disruption.ts";
import type { Reason } from "../record/reasons.ts";
import { byCount } from "../text/units.ts";
import { causeText } from "./causes/words.ts";
import { listOf } from "./value.ts";

const MOST_NODES = 5;

/** Full sentences. */
export function describeReason(reason: Reason): string {
  if (reason.type === "declared") return reason.isExample ? `One reason: ${reason.text}` : reason.text;
  const { length } = reason.nodes;
  const nodes = length > MOST_NODES ? `${length} nodes` : listOf(reason.nodes);
  const verb = (one: string, several: string): string => byCount(length, one, several);
  return {
    down: `Requests to ${nodes} are lost while ${verb("it is", "they are")} down.`,
    partitioned: `Requests to ${nodes} are lost in a partition.`,
    dropped: `Messages between the clients and ${nodes} are dropped.`,
    paused: `Requests go to ${nodes}, which ${verb("is", "are")} paused.`,
    redirected: `${nodes} ${verb("keeps", "keep")} redirecting them.`,
    unanswered: `Requests reach ${nodes}, and get no reply before the client retries or gives up.`,
  }[reason.type];
}

/**
 * What the protocol or the cluster's state shows, else what the operations were waiting for, else what became of their
 * requests. Failed elections are always named.
 */
export function whyUnserved({ reason, cause, counts }: Extract<Symptom, { type: "unserved" }>): string[] {
  const stated = reason === undefined ? [] : [describeReason(reason)];
  if (cause === undefined) return stated;
  if (cause.type === "lateElection" || cause.type === "splitVote") {
    const isSymptom = reason?.type === "declared" ? reason.isExample : /redirected|unanswered/.test(reason?.type ?? "");
    return [...(isSymptom ? [] : stated), causeText(cause)];
  }
  // The fate of the requests covers all operations, and the cause only one.
  const isSame = reason !== undefined && cause.type === "missing" && cause.missing.isOfClient;
  // If most operations never ended because their requests were lost, what the others waited for is a side issue.
  const fewEnded = counts.reduce((sum, one) => sum + one.pending - one.failed - one.unknown - one.slow, 0) > 0;
  if (isSame && fewEnded && reason.type === "declared" && reason.isExample) return [causeText(cause, true)];
  // A sample of the stalled connections may not be the one that an operation waited for.
  const isStalled = cause.type === "slow" ? cause.hops[0]!.isRetransmitted : cause.missing?.fate === "retransmitted";
  const isDeclared = reason?.type === "declared" && !(reason.isExample && isStalled);
  return isDeclared || isSame ? stated : [causeText(cause, true)];
}
