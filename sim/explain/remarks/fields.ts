/** A result lists its remarks, and repeats their texts in one field for each severity. */
import type { Severity } from "./kinds.ts";
import { bySeverity, harmRemark, remark, type Remark } from "./remark.ts";

export interface RemarkFields {
  readonly remarks?: readonly Remark[] | undefined;
  readonly unchecked?: readonly { readonly name: string; readonly text: string }[] | undefined;
  readonly warnings?: readonly string[] | undefined;
  readonly notes?: readonly string[] | undefined;
}

export function remarkFields(given: readonly Remark[]): RemarkFields {
  const remarks = given.toSorted(bySeverity);
  const of = (severity: Severity): Remark[] => remarks.filter((remark) => remark.severity === severity);
  const fields = {
    remarks,
    unchecked: of("harm").map(({ subject, text }) => ({ name: subject, text })),
    warnings: of("warning").map(({ text }) => text),
    notes: of("note").map(({ text }) => text),
  };
  return Object.fromEntries(Object.entries(fields).filter(([, list]) => list.length > 0));
}

/** The most serious first. The results of earlier releases have only the texts. */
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
