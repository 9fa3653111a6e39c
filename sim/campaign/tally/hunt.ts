/** Derives a hunt's remarks, the notes and warnings of its report, from the totals of its runs. */
import { remark, remarkKey, rowOf, type CountedRemark } from "../../explain/remarks/remark.ts";
import { advisoryGroupOf } from "../hunt/found.ts";
import type { HuntReport } from "../hunt/tally.ts";
import { finishedRuns } from "./tally.ts";
import { neverCheckedRemarks } from "./gaps.ts";

/** A correct protocol can leave work undone under faults, but hardly in this share of its runs. */
const SUSPICIOUS_UNFINISHED = 0.25;

/**
 * All remarks of a hunt's report. `given` are those that were known before any run.
 *
 * The scenario is also run once as written, without added faults. That run adds only remarks that are new, and never
 * one that is reported only if it applies to every run (`needsEveryRun`).
 */
export function huntRemarks(report: HuntReport, given: readonly CountedRemark[]): CountedRemark[] {
  const isPassing = report.failures.length === 0 && report.outcomes.pass > 0;
  const unchecked = isPassing ? [...advisoryRemarks(report), ...neverCheckedRemarks(report)] : [];
  const remarks = [
    ...unchecked,
    ...given,
    ...(report.invariantDoubts ?? []),
    ...summaryRemarks(report),
    ...(report.remarks ?? []),
  ];

  const known = new Set(remarks.map(remarkKey));
  const writtenOnly = (report.asWritten?.remarks ?? []).filter(
    (written) => !known.has(remarkKey(written)) && !rowOf(written).needsEveryRun,
  );
  return [...remarks, ...writtenOnly.map((written): CountedRemark => ({ ...written, isAsWritten: true }))];
}

/**
 * An advisory is a failure of an additional run: one with a fault that outlasts a timer (`longFault`), or with a reset
 * of a service. It does not fail the hunt, and becomes a remark.
 */
const advisoryRemarks = ({ advisories = [] }: HuntReport): CountedRemark[] =>
  advisories.flatMap((advisory) => {
    const { name, message, longFault: timer, resetService, scenario: file } = advisory;
    const facts = { message, ...(timer ? { longFault: timer } : { resetService }), ...(file && { file }) };
    // A timer with a `source` is a service's. Any other is a protocol's.
    if (timer && timer.source === undefined) return remark("hunt.longFault", name, { timer, ...(file && { file }) });
    return (timer ?? resetService) ? remark("hunt.additionalRun", advisoryGroupOf(advisory), facts) : [];
  });

/** The remarks that follow from the totals of all runs. */
function summaryRemarks({
  failures,
  invariantGaps = [],
  onlyFixedFaults,
  outcomes,
  partlyUnfinished,
  runs,
}: HuntReport): CountedRemark[] {
  // A failure that is an input error explains itself, so no remark is added.
  if (failures.some(({ inputError }) => inputError !== undefined)) return [];
  // A failed hunt lists its invariant gaps as remarks. Otherwise they make the verdict unknown, and are shown there.
  if (failures.length > 0) return invariantGaps.map((gap) => remark("invariant.gap", gap, gap));

  const isSuspicious = partlyUnfinished !== undefined && partlyUnfinished.runs > SUSPICIOUS_UNFINISHED * runs;
  return [
    ...(onlyFixedFaults && finishedRuns(outcomes) > 0 ? [remark("hunt.onlyFixedFaults", "")] : []),
    ...(isSuspicious ? [remark("hunt.unfinished", "", { ...partlyUnfinished, of: runs })] : []),
  ];
}
