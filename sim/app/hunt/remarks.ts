/**
 * A hunt's remarks, and the fields of its result that are derived from them. A remark is a note beside the verdict.
 * `explain/remarks/remark.ts` defines its severities.
 */
import type { HuntReport } from "../../campaign/hunt/tally.ts";
import { huntRemarks } from "../../campaign/tally/hunt.ts";
import type { VerdictKind } from "../../check/verdict.ts";
import { bySeverity, type Remark } from "../../explain/remarks/remark.ts";
import { linesBelowVerdict, remarkLines, remarkText, type RemarkLine } from "../../explain/remarks/words.ts";
import { isExcused } from "../../services/hunt/actions.ts";
import type { HuntResult } from "./result.ts";

/** `given` are the caller's remarks, which join those of the runs. `unchecked` lists the ones of severity `harm`. */
export function huntRemarkFields(
  report: HuntReport,
  verdict: VerdictKind,
  given: readonly Remark[],
): Pick<HuntResult, "remarks" | "unchecked" | "warnings"> {
  const remarks = huntRemarks(report, given)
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
