/** How `assertProperty` and `verify` end if they found no failure. */
import { notTestedText } from "../../campaign/ledger/words.ts";
import type { CountedRemark } from "../../explain/remarks/remark.ts";
import { remarkLines } from "../../explain/remarks/words.ts";
import { warn } from "../../text/warn.ts";
import { ScenarioError, type Verified } from "../verified.ts";
import { passNotices, toleratedRuns, unknownText, type Concluded } from "./diagnostics.ts";
import type { HuntResult } from "./result.ts";

/** Prints the remarks and what was not tested (`gaps`), and returns the warnings among the remarks. */
export function passed(runs: number, remarks: readonly CountedRemark[] = [], gaps: readonly string[] = []): Verified {
  const lines = remarkLines(remarks);
  for (const { text } of lines) warn(text);
  if (gaps.length > 0) warn(notTestedText(gaps)!);
  return { runs, warnings: lines.flatMap(({ label, text }) => (label === "warning" ? text : [])) };
}

/** Prints the diagnostics of a hunt without a failure, and throws unless it passed. */
export function huntPassed(hunt: Concluded & Pick<HuntResult, "verdict">): Verified {
  const { runs, warnings } = passed(hunt.runs, hunt.remarks);
  if (hunt.verdict !== "pass") throw new ScenarioError(unknownText(hunt));

  const undecided = toleratedRuns(hunt);
  for (const text of [...undecided, ...passNotices(hunt)]) warn(text);
  return { runs, warnings: [...undecided, ...warnings] };
}
