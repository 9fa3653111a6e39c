/**
 * What a hunt of a protocol left out because of its bounds: the timers that no fault outlasted, and the cluster
 * sizes that were too small. For example: "no fault outlasted the timer `evict` (30s); the longest outage lasted 4s".
 */
import { timerText } from "../../explain/remarks/checks.ts";
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { excludes } from "../../scenario/contract/assumptions.ts";
import { formatDuration } from "../../text/units.ts";
import type { HuntReport } from "../hunt/tally.ts";
import type { CampaignPlan } from "../jobs/job.ts";
import type { Untested } from "../ledger/ledger.ts";
import { fixedTiming } from "../long-faults/scenarios.ts";
import { isHeld } from "../long-faults/timers.ts";
import { statedIn } from "./plan.ts";

export interface HuntedProtocol {
  readonly plan: CampaignPlan;
  readonly protocol: AnyProtocol;
  /** False for a protocol that is bundled with Splitbrain. */
  readonly isOwnProtocol: boolean;
}

/** The default of `nodes`. Many protocols are not meant for fewer. */
const USUAL_NODES = 3;

/**
 * The largest cluster size that the hunt skipped as too small, and why. Undefined if none, or if the user set
 * `nodes`.
 */
function skippedSize(plan: CampaignPlan) {
  const { leastNodes = 1, belowLeast } = plan.swarm?.profile ?? {};
  return belowLeast === undefined || "nodes" in statedIn(plan) ? undefined : { nodes: leastNodes - 1, why: belowLeast };
}

/** A remark if the hunt skipped a usual cluster size because a handler throws with it. */
export function sizeRemarks(plan: CampaignPlan): Remark[] {
  const { nodes = 0, why } = skippedSize(plan) ?? {};
  return why === "throws" && nodes >= USUAL_NODES ? [remark("hunt.smallClusters", "", { nodes })] : [];
}

const SIZE_OBSTACLES = {
  rejected: "the protocol rejects that",
  throws: "a handler throws",
  unserved: "no client is served",
};

export function untestedSizes(plan: CampaignPlan): Untested[] {
  const skipped = skippedSize(plan);
  if (skipped === undefined) return [];
  const reason = `fewer than ${skipped.nodes + 1} nodes (${SIZE_OBSTACLES[skipped.why]})`;
  return [{ dimension: "sizes", reason, items: skipped.why === "rejected" ? [] : [reason] }];
}

/** The timers that are longer than every fault of the hunt, if there are any. */
export function untestedTimers({ plan, protocol, isOwnProtocol }: HuntedProtocol, report: HuntReport): Untested[] {
  const { longerTimers, longestFaultNs = 0 } = report;
  if (longerTimers.length === 0) return [];

  const fixed = fixedTiming(plan);
  const isTurnedOff = excludes(protocol, "longFaults");
  const why = isTurnedOff ? ", because of `swarm.without`" : fixed && `, because \`${fixed}\` is fixed`;
  const longest =
    longestFaultNs === 0 ? "no outage ended" : `the longest outage lasted ${formatDuration(longestFaultNs)}`;

  // A bundled protocol has many timer options that a scenario never uses, so the short report names only those that
  // the hunt could not vary (`isHeld`).
  const named = longerTimers.filter(({ name, isOption }) => !isOption || isOwnProtocol || isHeld(plan, name));
  const reason = `no fault outlasted ${longerTimers.map(timerText).join(", ")}; ${longest}${why ?? ""}`;
  return [
    { dimension: "timers", reason, items: named.map(({ name, delayNs }) => `${name} ${formatDuration(delayNs)}`) },
  ];
}
