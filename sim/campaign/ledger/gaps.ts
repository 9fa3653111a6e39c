/**
 * Decides which gaps of a ledger matter. A *gap* is a check that runs dropped or relaxed, with the reason. For example,
 * 12 runs skipped `progress`, because a fault never ended.
 *
 * | a gap is | if | shown in |
 * | --- | --- | --- |
 * | total | no run made the check as declared | the verdict line, or "Partly checked" for a deadline |
 * | lesser | it is total, but minor or deliberate | "Not tested" |
 * | selective | only some runs skipped the check, which may be just those that would have failed | "Partly checked" |
 * | idle | an invariant's event or hook never occurred | nowhere, unless it is total |
 *
 * The short report shows the *notable* gaps, and the full report the *listed* ones. `gapReasons`
 * (`explain/remarks/checks.ts`) has the meaning of each reason that the lists below name.
 *
 * A gap with a `hook` concerns only that part of its check, such as an invariant's `onEnd`. `isOwn` means that the user
 * declared the check, and not a protocol that is bundled with Splitbrain.
 */
import type { CheckGap, GapReason } from "../../explain/remarks/checks.ts";
import { effectOf } from "../checks/gap-effects.ts";
import { isLiveness } from "../checks/generated.ts";
import { runsWith, type CoveredRuns } from "../coverage/covered.ts";
import { gapsIn, type CountedGap, type Ledger } from "./ledger.ts";

/** Whether a check was skipped because its event or hook never occurred. */
export const isIdle = ({ reason }: CheckGap): boolean => reason === "noEvent" || reason === "noCall";

/** A scenario about a bundled protocol usually studies one of its guarantees, and leaves out the others on purpose. */
const DELIBERATE: readonly GapReason[] = ["options", "withdrawn", "expect", "invariantsOff"];
/** These drop no guarantee of the system itself, or only under other options or faults. */
const ALWAYS_LESSER: readonly GapReason[] = [
  "writtenLimit",
  "part",
  "partState",
  "otherOptions",
  "fixedSetting",
  "byzantine",
  "scriptOver",
];
/** These occur in some runs of every hunt, so any other reason is more informative. */
const BY_CHANCE: readonly GapReason[] = ["clientsStop", "noRetries", "undecided", "aborted", "tolerance"];

/** Whether it stays out of the verdict line, even if every run has it. */
export function isLesser(gap: CheckGap): boolean {
  if (gap.hook !== undefined || ALWAYS_LESSER.includes(gap.reason)) return true;
  return gap.isOwn !== true && (DELIBERATE.includes(gap.reason) || isIdle(gap));
}

/** Each check that no run made, with its main reason. */
export function neverChecked(ledger: Ledger): CountedGap[] {
  // The lowest rank is the most informative reason.
  const rank = (gap: CheckGap): number => {
    if (isLesser(gap)) return 3;
    if (DELIBERATE.includes(gap.reason)) return 2;
    return BY_CHANCE.includes(gap.reason) ? 1 : 0;
  };
  return (
    gapsIn(ledger)
      .filter((gap) => gap.isTotal && effectOf(gap) === "dropped")
      .sort((a, b) => rank(a) - rank(b))
      // Keep the first gap of each check. A gap of the whole check also replaces later ones of its hooks.
      .filter(
        (gap, index, sorted) =>
          sorted.findIndex(({ name, hook }) => name === gap.name && (!hook || hook === gap.hook)) === index,
      )
  );
}

/** Whether runs had this expectation, but all of them dropped it. A report must not list it as checked. */
export const wasAlwaysDropped = (ledger: Ledger, name: string): boolean =>
  neverChecked(ledger).some((gap) => gap.name === name && !gap.isInvariant && gap.hook === undefined);

/**
 * The checks that no run made, without a bundled protocol's invariants for features that the scenario does not use.
 * A user's protocol may inherit such an invariant and no longer emit its event, so that gap stays.
 */
export function missedChecks(ledger: Ledger, isOwnProtocol: boolean): CountedGap[] {
  const isUnusedFeature = (gap: CountedGap): boolean => isIdle(gap) && gap.isOwn !== true;
  return neverChecked(ledger).filter((gap) => !isUnusedFeature(gap) || (isOwnProtocol && gap.reason === "noEvent"));
}

/** These extend a deadline in every run with the same settings, whatever its generated network or load. */
const EXTENDED_BY_SETTINGS: readonly GapReason[] = ["slowOption", "declared", "stated"];

/** The total gaps that the verdict line leaves out. */
export const lesserGaps = (ledger: Ledger, isOwnProtocol: boolean): CountedGap[] => [
  ...missedChecks(ledger, isOwnProtocol).filter(isLesser),
  ...gapsIn(ledger).filter(({ reason, isTotal }) => isTotal && EXTENDED_BY_SETTINGS.includes(reason)),
];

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
export function isNotable(gap: CountedGap, covered: CoveredRuns): boolean {
  // Discarded runs are notable only if they outnumber the runs of that kind that were made.
  if (gap.reason === "discarded") return runsWith(covered, { kind: "additional", name: gap.name }) < gap.runs;
  if (effectOf(gap) === "extended") return gap.isTotal && (gap.reason !== "stated" || gap.isOwn === true);
  return isSelective(gap);
}

/** Whether the full report lists the gap. Limits have their own entries, and an event need not occur in every run. */
export function isListed(gap: CountedGap): boolean {
  if (gap.additional !== undefined) return true;
  return gap.reason !== "writtenLimit" && (gap.isTotal || !isIdle(gap));
}
