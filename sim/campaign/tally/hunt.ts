/**
 * Derives a hunt's verdict and remarks from the totals of its runs. A hunt runs a scenario with many seeds and random
 * faults, and a remark is a note or a warning in its report. Runs without a failure count as a pass only if they
 * tested something.
 */
import type { VerdictKind } from "../../check/verdict.ts";
import { remark, remarkKey, rowOf, type CountedRemark } from "../../explain/remarks/remark.ts";
import { advisoryGroupOf } from "../hunt/found.ts";
import type { HuntReport } from "../hunt/tally.ts";
import { finishedRuns, verdictOfRuns } from "./tally.ts";
import { neverCheckedRemarks } from "./gaps.ts";

/** Some generated runs complete no operation, or exhaust the checker's budget. This share of them is tolerated. */
export const MAX_UNKNOWN_SHARE = 0.05;
/** A correct protocol can leave work undone under faults, but hardly in this share of its runs. */
const SUSPICIOUS_UNFINISHED = 0.25;

export type HuntEvidence = Pick<
  HuntReport,
  "checked" | "invariantGaps" | "operations" | "outages" | "unfinished" | "faults" | "outcomes"
>;

/**
 * Why the absence of failures means nothing:
 *
 * - `responses`: operations were invoked, but none got a response;
 * - `work`: the protocol left its work unfinished;
 * - `outages`: alerts were to be checked against outages, but there was none;
 * - `invariants`: some invariant could not check what it is about;
 * - `checks`: runs passed, but nothing was checked in them;
 * - `faults`: no run had a fault other than `heal`.
 */
export type HuntGap = "responses" | "work" | "outages" | "invariants" | "checks" | "faults";

/** Empty if the hunt tested something. */
export function huntGaps(evidence: HuntEvidence): HuntGap[] {
  const { checked, invariantGaps, operations, outages, unfinished, faults, outcomes } = evidence;
  const lacks: Record<HuntGap, boolean> = {
    responses: operations !== undefined && operations.invoked > 0 && operations.answered === 0,
    work: unfinished !== undefined,
    outages: outages !== undefined && outages.caught + outages.missed + outages.unknown === 0,
    invariants: invariantGaps !== undefined,
    checks: outcomes.pass > 0 && checked !== undefined && Object.keys(checked).length === 0,
    faults: outcomes.pass + outcomes.unknown > 0 && Object.keys(faults).every((kind) => kind === "heal"),
  };
  return (Object.keys(lacks) as HuntGap[]).filter((gap) => lacks[gap]);
}

export function huntVerdict(
  report: HuntReport,
  how: { toleratesUnknown: boolean; isIncomplete: boolean },
): VerdictKind {
  if (report.failures.length > 0) return "fail";
  if (how.isIncomplete || huntGaps(report).length > 0) return "unknown";
  return verdictOfRuns(report, how.toleratesUnknown ? MAX_UNKNOWN_SHARE : 0);
}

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
