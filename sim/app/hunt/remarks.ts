/**
 * A hunt's remarks, and the fields of its result that are derived from them. A remark is a note or a warning beside the
 * verdict, such as "`converged` was never checked". `explain/remarks/remark.ts` defines its severities.
 */
import { advisoryGroupOf } from "../../campaign/hunt/found.ts";
import type { HuntReport } from "../../campaign/hunt/tally.ts";
import { entriesIn, verdictOfLedger, type Ledger } from "../../campaign/ledger/ledger.ts";
import { neverCheckedRemarks } from "../../campaign/ledger/words.ts";
import { finishedRuns } from "../../campaign/tally/tally.ts";
import { bySeverity, remark, remarkKey, rowOf, type CountedRemark, type Remark } from "../../explain/remarks/remark.ts";
import { linesBelowVerdict, remarkLines, remarkText, type RemarkLine } from "../../explain/remarks/words.ts";
import { isExcused } from "../../services/hunt/actions.ts";
import type { HuntResult } from "./result.ts";

/** `given` are the caller's remarks, which join those of the runs. `unchecked` lists the ones of severity `harm`. */
export function huntRemarkFields(
  ledger: Ledger,
  report: HuntReport,
  given: readonly Remark[],
): Pick<HuntResult, "remarks" | "unchecked" | "warnings"> {
  const verdict = verdictOfLedger(ledger);
  const remarks = huntRemarks(ledger, report, given)
    // As in a single run, harm qualifies only a pass.
    .filter((remark) => !isExcused(remark, report.actions) && (verdict === "pass" || remark.severity !== "harm"))
    .filter((remark) => verdict !== "fail" || remark.severity !== "reservation")
    .sort(bySeverity);
  const unchecked = remarks.flatMap(({ severity, subject, text, seed = report.asWritten?.seed ?? 0, runs = 1 }) =>
    severity === "harm" ? { name: subject, text, seed, runs } : [],
  );
  const warnings = remarks
    .filter(({ severity }) => severity === "unmet" || severity === "warning")
    .map((remark) => remarkText(remark));
  return {
    ...(remarks.length > 0 && { remarks }),
    ...(unchecked.length > 0 && { unchecked }),
    ...(warnings.length > 0 && { warnings }),
  };
}

/** A pass shows some remarks in its verdict line, so these lines omit them. Any other verdict lists all remarks. */
export const huntRemarkLines = ({ verdict, remarks }: HuntResult): RemarkLine[] =>
  verdict === "pass" ? linesBelowVerdict(remarks) : remarkLines(remarks);

/**
 * The scenario is also run once as written, without added faults. That run adds only remarks that are new, and never
 * one that is reported only if it applies to every run (`needsEveryRun`).
 */
function huntRemarks(ledger: Ledger, report: HuntReport, given: readonly CountedRemark[]): CountedRemark[] {
  const isPassing = report.failures.length === 0 && report.outcomes.pass > 0;
  const remarks = [
    ...(isPassing ? [...advisoryRemarks(report), ...neverCheckedRemarks(ledger)] : []),
    ...given,
    ...report.invariantDoubts,
    ...evidenceRemarks(ledger, report),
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

/** A correct protocol can leave work undone under faults, but hardly in this share of its runs. */
const SUSPICIOUS_UNFINISHED = 0.25;

/** The warnings about weak evidence that does not decide the verdict. */
function evidenceRemarks(ledger: Ledger, { failures, onlyFixedFaults, outcomes, runs }: HuntReport): CountedRemark[] {
  // A failure that is an input error explains itself, so no remark is added.
  if (failures.some(({ inputError }) => inputError !== undefined)) return [];
  // Without a failure, an invariant that tested nothing makes the verdict unknown, and is shown there.
  if (failures.length > 0) {
    return entriesIn(ledger, "invariants", "unknown").map(({ reason }) => remark("invariant.gap", reason, reason));
  }

  const unfinished = entriesIn(ledger, "work", "skipped").filter((work) => work.runs > SUSPICIOUS_UNFINISHED * runs);
  return [
    ...(onlyFixedFaults && finishedRuns(outcomes) > 0 ? [remark("hunt.onlyFixedFaults", "")] : []),
    ...unfinished.map((work) => remark("hunt.unfinished", "", { runs: work.runs, first: work.reason, of: runs })),
  ];
}
