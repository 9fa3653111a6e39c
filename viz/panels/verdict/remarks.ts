/** The remarks of one run or of many: the most serious, and the others on request. */
import { MOST_REMARKS, type RemarkLine } from "../../../sim/explain/remarks/words.ts";
import { countOf } from "../../../sim/text/units.ts";
import { h, withCode } from "../../dom.ts";

const LABELS = { warning: "Warning: ", note: "Note: " };

/** Equal lines are shown once, with their count. */
export function remarkElements(lines: readonly RemarkLine[], mostShown = MOST_REMARKS): HTMLElement[] {
  const elements = lines.flatMap((line) => {
    const equal = lines.filter(({ text }) => text === line.text);
    const count = equal.length > 1 && ` (${equal.length} times)`;
    if (equal[0] !== line) return [];
    return h("p", { class: "remark" }, h("strong", {}, LABELS[line.label]), ...withCode(line.text), count);
  });
  const rest = elements.splice(mostShown);
  if (rest.length === 0) return elements;

  let noun = lines.every(({ label }) => label === "warning") ? "warning" : "remark";
  if (elements.length > 0) noun = "more remark";
  return [...elements, h("details", { class: "remark" }, h("summary", {}, countOf(rest.length, noun)), ...rest)];
}
