/** What the reason of a gap means for its check. `explain/remarks/checks.ts` only words the reasons. */
import type { CheckGap, GapReason } from "../../explain/remarks/checks.ts";

/** The check was made, with a later deadline. */
const EXTENDING: readonly GapReason[] = [
  "slowOption",
  "declared",
  "stated",
  "orderedLinks",
  "clientTimeout",
  "backlog",
  "commands",
  "realTiming",
  "timescale",
];

/** The check was made as declared, but the search did less than it might have. */
const NOTES: readonly GapReason[] = ["fields", "endedEarly", "discarded"];

/** Any other reason drops the check, so a new reason cannot count as a check by mistake. */
export function effectOf({ reason }: CheckGap): "dropped" | "extended" | "note" {
  if (EXTENDING.includes(reason)) return "extended";
  return NOTES.includes(reason) ? "note" : "dropped";
}
