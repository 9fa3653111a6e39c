/**
 * The "Not tested" part of the report of a search that found nothing: the checks, timers and cluster sizes that it
 * left out. A hunt prints `itemsOfGap` and `limitRows`, and a test prints `propertyGaps`.
 *
 * A gap is a check that was skipped, or whose deadline was extended, with the reason and the number of runs. For
 * example: `progress` was skipped in 12 runs, because a fault never ended. A gap can be:
 * - total: no run made the check as declared;
 * - idle: the invariant's event or hook never occurred;
 * - lesser: too minor for the verdict line;
 * - selective: only some runs skipped the check, which may be just those that would have failed;
 * - `isOwn`: the user declared the check, and not a protocol that is bundled with Splitbrain;
 * - `additional`: it concerns the extra runs that a hunt makes besides each seed's usual one, such as walks.
 *
 * An `Untested` row has a `detail` for the full report, and `items` for the short one. `plan.module` is set for a
 * user's own protocol.
 */
import { checkLabel, timerText, whyText, type GapReason } from "../../explain/remarks/checks.ts";
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import { listOf } from "../../explain/value.ts";
import { ms } from "../../kernel/time.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { countOf, formatDuration } from "../../text/units.ts";
import type { HuntReport } from "../hunt/tally.ts";
import type { CampaignPlan } from "../jobs/job.ts";
import { fixedTiming } from "../long-faults/scenarios.ts";
import { isHeld } from "../long-faults/timers.ts";
import { statedIn } from "../swarm/plan.ts";
import type { Untested } from "../swarm/untested.ts";
import { effectOf } from "./gap-effects.ts";
import { isIdle, isLesser, neverChecked, type CountedGap, type PooledGaps } from "../tally/gaps.ts";
import { runsWith } from "../coverage/covered.ts";
import { isLiveness } from "./generated.ts";
import { excludes } from "../../scenario/contract/assumptions.ts";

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

function sizeRows(plan: CampaignPlan): Untested[] {
  const skipped = skippedSize(plan);
  if (skipped === undefined) return [];
  const detail = `fewer than ${skipped.nodes + 1} nodes (${SIZE_OBSTACLES[skipped.why]})`;
  return [{ dimension: "sizes", detail, items: skipped.why === "rejected" ? [] : [detail] }];
}

/** A row for the timers that are longer than every fault of the hunt, if there are any. */
function timerRows(plan: CampaignPlan, protocol: AnyProtocol, report: HuntReport): Untested[] {
  const { longerTimers = [], longestFaultNs = 0 } = report;
  if (longerTimers.length === 0) return [];

  const fixed = fixedTiming(plan);
  const isTurnedOff = excludes(protocol, "longFaults");
  const why = isTurnedOff ? ", because of `swarm.without`" : fixed && `, because \`${fixed}\` is fixed`;
  const longest =
    longestFaultNs === 0 ? "no outage ended" : `the longest outage lasted ${formatDuration(longestFaultNs)}`;

  // A bundled protocol has many timer options that a scenario never uses, so the short report names only those that
  // the hunt could not vary (`isHeld`).
  const named = longerTimers.filter(
    ({ name, isOption }) => !isOption || plan.module !== undefined || isHeld(plan, name),
  );
  const detail = `no fault outlasted ${longerTimers.map(timerText).join(", ")}; ${longest}${why ?? ""}`;
  return [
    { dimension: "timers", detail, items: named.map(({ name, delayNs }) => `${name} ${formatDuration(delayNs)}`) },
  ];
}

/**
 * Reasons for an extended deadline that apply to every run with these settings, whatever its generated network or
 * load.
 */
const EXTENDED_BY_SETTINGS: readonly GapReason[] = ["slowOption", "declared", "stated"];

/** A bundled protocol has invariants for features that most scenarios do not use. */
const isUnusedFeature = (gap: CountedGap): boolean => isIdle(gap) && gap.isOwn !== true;

/** A module may inherit an invariant, and no longer emit the event that it needs. */
const lacksInheritedEvent = (gap: CountedGap): boolean => isUnusedFeature(gap) && gap.reason === "noEvent";

/** The gaps of every run that the verdict line leaves out. */
export const lesserGaps = (report: PooledGaps, isBundled: boolean): CountedGap[] => [
  ...neverChecked(report).filter((gap) => isLesser(gap) && !isUnusedFeature(gap)),
  ...(report.checkGaps ?? []).filter(({ reason, isTotal }) => isTotal && EXTENDED_BY_SETTINGS.includes(reason)),
  ...(isBundled ? [] : neverChecked(report).filter(lacksInheritedEvent)),
];

const MAX_NAMED_GAPS = 3;

/** The "Not tested" sentence of a sweep or a property. If `where` names a place with the full list, it is truncated. */
export function notTestedText(gaps: readonly string[], where?: string, most = MAX_NAMED_GAPS): string | undefined {
  const omitted = where === undefined ? 0 : gaps.length - most;
  const shown = omitted > 0 ? [...gaps.slice(0, most), `${omitted} more in ${where}`] : gaps;
  return gaps.length === 0 ? undefined : `Not tested: ${shown.join("; ")}.`;
}

/**
 * The gaps that a property prints. For a bundled protocol, it omits those that the test chose, for example by
 * replacing the guarantees with its own `expect`.
 */
export function propertyGaps(
  report: Pick<PooledGaps, "checkGaps"> & { readonly untested?: readonly Untested[] | undefined },
  isBundled: boolean,
): string[] {
  const isDeliberate = ({ reason }: CountedGap): boolean =>
    ["expect", "invariantsOff", "stated", "declared"].includes(reason);
  const checks = lesserGaps(report, isBundled);
  if (isBundled) return checks.filter((gap) => !isDeliberate(gap)).map(untestedText);

  const partialGaps = (report.checkGaps ?? []).filter(isSelective);
  const isLimit = ({ dimension, items }: Untested): boolean =>
    dimension === "timers" || dimension === "liveness" || (dimension === "sizes" && items.length > 0);
  const others = (report.untested ?? []).filter(isLimit).map(({ detail }) => detail);
  const mainGaps = checks.filter((gap) => !isUnusedFeature(gap));
  return [
    ...mainGaps.map(untestedText),
    ...others,
    ...[...partialGaps, ...checks.filter(isUnusedFeature)].map(gapText),
  ];
}

/** One clause for the checks that share a reason and their runs. */
export function gapTexts(gaps: readonly CountedGap[]): string[] {
  const keyOf = (gap: CountedGap): string => `${whyText(gap)} ${gap.runs} ${gap.withinMs ?? 0}`;
  return [...new Set(gaps.map(keyOf))].map((key) => {
    const group = gaps.filter((gap) => keyOf(gap) === key);
    return untestedText({ ...group[0]!, name: listOf(group.map(checkLabel)), hook: undefined });
  });
}

function runsText({ runs, additional }: CountedGap): string {
  if (additional === "walks") return `the walks of ${countOf(runs, "cluster")}`;
  if (additional === "focused") return countOf(runs, "focused run");
  return `${countOf(runs, "run")}${additional === undefined ? "" : ` with ${additionalText(additional)}`}`;
}

/** Other additional runs have the name by which `swarm.without` turns them off. */
export const additionalText = (name: string): string => (name === "denseLoad" ? "a dense load" : name);

const extensionText = (gap: CountedGap): string =>
  `to ${gap.runs > 1 ? "as much as " : ""}${formatDuration(ms(gap.withinMs ?? 0))} in ${runsText(gap)}, because ${whyText(gap)}`;

/** Completes "Not tested: …". */
const untestedText = (gap: CountedGap): string =>
  effectOf(gap) === "extended" ? `the declared deadline of ${gap.name} (extended ${extensionText(gap)})` : gapText(gap);

/** One gap as a clause, such as "skipped progress in 3 runs, because …". */
export function gapText(gap: CountedGap): string {
  const { name, reason } = gap;
  const runs = runsText(gap);
  const why = `because ${whyText(gap)}`;

  if (reason === "endedEarly") return `${runs} ended before their full length, ${why}`;
  if (reason === "fields") return `${name} was not checked at every change, ${why}`;
  if (reason === "discarded") {
    return `${name === "focused" ? "focused runs" : `additional runs with ${additionalText(name)}`}: ${gap.runs} discarded, ${why}`;
  }
  if (effectOf(gap) === "dropped") return `skipped ${checkLabel(gap)} in ${runs}, ${why}`;
  return `extended the deadline of ${name} ${extensionText(gap)}`;
}

/** The reasons that make a gap selective. */
const SELECTIVE: readonly GapReason[] = ["exempt", "model", "duration", "quietTime", "oneHolder", "byzantine"];

/** Whether a check is missing from particular runs in a way that could hide a failure. */
function isSelective(gap: CountedGap): boolean {
  const { isTotal, isOwn, reason, additional } = gap;
  if (additional !== undefined) return isOwn === true && isMissedByAdditional(gap);
  if (isTotal) return false;
  return SELECTIVE.includes(reason) || (isOwn === true && reason === "withdrawn");
}

/** Reasons for gaps that additional runs have on purpose, because their faults are lasting or severe. */
const BY_DESIGN: readonly GapReason[] = ["tolerance", "degraded", "permanentFault", "longWait"];

/**
 * Whether a gap in the additional runs is worth reporting. Some are by design: walks are too short for most liveness
 * checks, and replicas cannot converge while nodes or links stay down.
 */
function isMissedByAdditional(gap: CountedGap): boolean {
  const { name, reason, additional, isInvariant, isTotalOfKind = false } = gap;
  if (reason === "untimed") return true;

  const isByDesign = additional === "walks" ? isInvariant || isLiveness(name) : BY_DESIGN.includes(reason);
  if (isByDesign || additional === "focused" || effectOf(gap) !== "dropped") return false;
  return isTotalOfKind || [...SELECTIVE, "withdrawn"].includes(reason);
}

/**
 * Whether the short report shows the gap. Checks that no run made are not included, because they have their own
 * list.
 */
function isNotable(gap: CountedGap, { covered }: HuntReport): boolean {
  // Discarded runs are notable only if they outnumber the runs of that kind that were made.
  if (gap.reason === "discarded") return runsWith(covered, { kind: "additional", name: gap.name }) < gap.runs;
  if (effectOf(gap) === "extended") return gap.isTotal && (gap.reason !== "stated" || gap.isOwn === true);
  return isSelective(gap);
}

/** What the short report says of a gap. Undefined if not even the full report lists it under "Not tested". */
export function itemsOfGap(gap: CountedGap, report: HuntReport): string[] | undefined {
  if (gap.additional === undefined) {
    // Limits have their own rows.
    if (gap.reason === "writtenLimit") return undefined;
    // An invariant need not see its event in every run.
    if (isIdle(gap) && !gap.isTotal) return undefined;
  }
  return isNotable(gap, report) ? [gapText(gap)] : [];
}

/** The "Not tested" rows for timers and cluster sizes. */
export function limitRows(plan: CampaignPlan, protocol: AnyProtocol, report: HuntReport): Untested[] {
  return [...timerRows(plan, protocol, report), ...sizeRows(plan)];
}

export const neverCheckedNames = (plan: CampaignPlan, report: HuntReport): string[] =>
  neverChecked(report)
    .filter((gap) => gap.reason !== "writtenLimit")
    .filter((gap) => !isUnusedFeature(gap) || (lacksInheritedEvent(gap) && plan.module))
    .map(checkLabel);
