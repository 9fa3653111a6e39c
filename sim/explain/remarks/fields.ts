/**
 * A result lists its remarks (notes that qualify its verdict), and repeats their texts by severity: `warnings`,
 * `notes`, and `unchecked` for harm that no expectation covers.
 */
import { filterEntries } from "../../data/records.ts";
import type { Severity } from "./kinds.ts";
import { bySeverity, harmRemark, remark, type Remark } from "./remark.ts";

export interface RemarkFields {
  readonly remarks?: readonly Remark[] | undefined;
  readonly unchecked?: readonly { readonly name: string; readonly text: string }[] | undefined;
  readonly warnings?: readonly string[] | undefined;
  readonly notes?: readonly string[] | undefined;
}

/** The fields of a result for these remarks. Empty lists are left out. */
export function remarkFields(given: readonly Remark[]): RemarkFields {
  const remarks = given.toSorted(bySeverity);
  const withSeverity = (severity: Severity): Remark[] => remarks.filter((remark) => remark.severity === severity);
  const fields = {
    remarks,
    unchecked: withSeverity("harm").map(({ subject, text }) => ({ name: subject, text })),
    warnings: withSeverity("warning").map(({ text }) => text),
    notes: withSeverity("note").map(({ text }) => text),
  };
  return filterEntries(fields, (_, list) => list.length > 0);
}

/** A result's remarks, the most serious first. For a result of an earlier release, they are rebuilt from its texts. */
export function remarksOf({ remarks, unchecked = [], warnings = [], notes = [] }: RemarkFields): readonly Remark[] {
  return (
    remarks ?? [
      ...unchecked.map(harmRemark),
      ...warnings.map((text) => remark("stored.warning", text, text)),
      ...notes.map((text) => remark("model.limit", text, text)),
    ]
  );
}

/** Adds what became known after the run, for example by repeating it. */
export const withRemarks = <Result extends RemarkFields>(result: Result, more: readonly Remark[]): Result => ({
  ...result,
  ...remarkFields([...remarksOf(result), ...more]),
});
