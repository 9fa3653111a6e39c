/** The verdict of `assertProperty`. It is a hunt's, except that a hunt's other gaps are only warnings. */
import type { HuntReport } from "../hunt/tally.ts";
import { huntGaps, huntRemarks, MAX_UNKNOWN_SHARE } from "./hunt.ts";
import { verdictOfRuns } from "./tally.ts";
import { remark, type CountedRemark } from "../../explain/remarks/remark.ts";

/** For runs without a failure. Any gap makes the verdict unknown. */
export function judgeProperty(report: HuntReport): { gaps: string[]; remarks: CountedRemark[] } {
  const { runs, outcomes, withoutVerdict, invariantGaps = [] } = report;
  const gaps = [...invariantGaps];
  const lacking = huntGaps(report).filter((gap) => gap !== "invariants");
  const remarks = huntRemarks(
    report,
    lacking.map((gap) => remark("property.gap", gap)),
  );
  const [first] = withoutVerdict;
  if (first === undefined) return { gaps, remarks };
  const unknown = runs - outcomes.pass;
  const figures = { runs: unknown, of: runs, seed: first.seed, reason: first.message || "nothing was checked" };
  const undecided = remark("property.undecided", "", figures);
  // An interrupted or aborted run is tolerated like one whose check gave up.
  const isTolerated =
    (unknown === 1 && outcomes.pass > 0) ||
    verdictOfRuns({ runs, outcomes: { ...outcomes, unknown } }, MAX_UNKNOWN_SHARE) === "pass";
  return isTolerated ? { gaps, remarks: [undecided, ...remarks] } : { gaps: [...gaps, undecided.text], remarks };
}
