/**
 * Words a report's remarks: the most serious in the verdict line, as in "PASS, but …", and the others below it.
 *
 * A remark qualifies a verdict. Three severities appear in the verdict line: `unmet` (an expectation that a hunt does
 * not enforce), `harm` (such as lost writes that nothing checks), and `reservation` (a limit on what a pass means).
 * `warning` and `note` go below it.
 *
 * `rowOf` looks up the properties of a remark's kind. `runs` is how many of a hunt's runs had the remark, and `seed`
 * the first of them. "As written" is a hunt's one run of the scenario without random faults. With `hasKeys`, the text
 * of a harm also says which key to add to `expect`.
 */
import { uncheckedText } from "../unchecked.ts";
import { countOf, formatCount } from "../../text/units.ts";
import { listOf } from "../value.ts";
import { bySeriousness, rowOf, type CountedRemark } from "./remark.ts";

export const MOST_REMARKS = 3;

export const isInVerdictLine = ({ severity }: CountedRemark): boolean => severity !== "warning" && severity !== "note";

function harmText({ text, runs, seed, isAsWritten }: CountedRemark): string {
  if (runs === undefined) return isAsWritten ? `${text} (as written)` : text;
  return `${text} (seed ${seed}${runs > 1 ? `, the first of ${formatCount(runs)} such runs` : ""})`;
}

const harmsText = (harms: readonly CountedRemark[], hasKeys = true): string =>
  uncheckedText(
    harms.map((remark) => ({ name: remark.subject, text: harmText(remark) })),
    hasKeys,
  );

/** One remark as a clause, with the runs that had it. */
export function remarkText(remark: CountedRemark, hasKeys = true): string {
  const { severity, text, runs, seed, isAsWritten } = remark;
  if (severity === "harm") return harmsText([remark], hasKeys);
  // Such a remark is reported only if every run had it, so a count would add nothing.
  if (severity === "reservation" && rowOf(remark).needsEveryRun) return text;
  if (runs === undefined) return isAsWritten ? `in the scenario as written, ${text}` : text;
  return `in ${countOf(runs, "run")} (${runs === 1 ? "" : "first with "}seed ${seed}), ${text}`;
}

/** What follows "PASS, but". Undefined if nothing does. */
export function reservationOf(remarks: readonly CountedRemark[] = [], hasKeys = true): string | undefined {
  const unmet = remarks.flatMap(({ severity, text }) => (severity === "unmet" ? text : []));
  const harms = remarks.filter(({ severity }) => severity === "harm");

  const clauses: string[] = [];
  if (unmet.length > 0) {
    const more = unmet.length > MOST_REMARKS ? ` (and ${unmet.length - MOST_REMARKS} more)` : "";
    clauses.push(`in the scenario as written, ${listOf(unmet.slice(0, MOST_REMARKS))}${more}`);
  }
  if (harms.length > 0) clauses.push(harmsText(harms, hasKeys));
  for (const remark of remarks) if (remark.severity === "reservation") clauses.push(remarkText(remark));
  return clauses.join("; also, ") || undefined;
}

/** The remarks that may explain a failure, to append to a verdict other than a pass. Each starts with "; also,". */
export const possibleCauses = (remarks: readonly CountedRemark[] = []): string =>
  remarks.flatMap((remark) => (rowOf(remark).mayCauseFailure ? `; also, ${remarkText(remark)}` : [])).join("");

export interface RemarkLine {
  readonly label: "warning" | "note";
  readonly text: string;
}

/** Every remark, the most serious first. */
export const remarkLines = (remarks: readonly CountedRemark[] = [], hasKeys = true): RemarkLine[] =>
  remarks
    .toSorted(bySeriousness)
    .map((remark) => ({ label: remark.severity === "note" ? "note" : "warning", text: remarkText(remark, hasKeys) }));

/** The lines of the remarks that `reservationOf` leaves out. */
export const linesBelowVerdict = (remarks: readonly CountedRemark[] = []): RemarkLine[] =>
  remarkLines(remarks.filter((remark) => !isInVerdictLine(remark)));

/** The lines of the remarks whose text is not already in one of the `shown` sentences. */
export const linesBesides = (
  remarks: readonly CountedRemark[],
  shown: readonly string[],
  hasKeys = true,
): RemarkLine[] =>
  remarkLines(
    remarks.filter(({ text }) => !shown.some((sentence) => sentence.includes(text))),
    hasKeys,
  );

/** The first few lines, and a count of the rest. `flag` is the command-line option that prints them all. */
export function shortened(lines: readonly RemarkLine[], flag = "--json"): readonly RemarkLine[] {
  const rest = lines.length - MOST_REMARKS;
  if (rest <= 0) return lines;
  return [...lines.slice(0, MOST_REMARKS), { label: "note", text: `${flag} lists ${countOf(rest, "more remark")}` }];
}
