/** The remarks of one run or of many: the most serious, and the others on request. */
import { MOST_REMARKS, type RemarkLine } from "../../sim/explain/remarks/words.ts";
import { countOf } from "../../sim/text/units.ts";
import { h, withCode } from "../dom.ts";

const LABELS = { warning: "Warning: ", note: "Note: " };

export function remarkElements(lines: readonly RemarkLine[]): HTMLElement[] {
  const all = lines.map(({ label, text }) =>
    h("p", { class: "remark" }, h("strong", {}, LABELS[label]), ...withCode(text)),
  );
  const rest = all.splice(MOST_REMARKS);
  if (rest.length === 0) return all;
  return [...all, h("details", { class: "remark" }, h("summary", {}, countOf(rest.length, "more remark")), ...rest)];
}
