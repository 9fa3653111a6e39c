/**
 * Words for the reason why operations waited, which a result stores as the reason's `text`. A report shows only the
 * reasons that a protocol declares: the others are only shares of the waiting time.
 */
import type { Reason } from "../record/reasons.ts";
import { byCount } from "../text/units.ts";
import { listOf } from "./value.ts";

const MOST_NODES = 5;

/** Full sentences. */
export function describeReason(reason: Reason): string {
  if (reason.type === "declared") return reason.text;

  const { length } = reason.nodes;
  const nodes = length > MOST_NODES ? `${length} nodes` : listOf(reason.nodes);
  const verb = (singular: string, plural: string): string => byCount(length, singular, plural);
  return {
    down: `Requests to ${nodes} are lost while ${verb("it is", "they are")} down.`,
    partitioned: `Requests to ${nodes} are lost in a partition.`,
    dropped: `Messages between the clients and ${nodes} are dropped.`,
    paused: `Requests go to ${nodes}, which ${verb("is", "are")} paused.`,
    redirected: `${nodes} ${verb("keeps", "keep")} redirecting them.`,
    unanswered: `Requests reach ${nodes}, and get no reply before the client retries or gives up.`,
  }[reason.type];
}
