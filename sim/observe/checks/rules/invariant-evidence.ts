/**
 * What a user's invariant examined, as remarks and over several runs. A read of a path in a node's state is
 * *doubtful* if it suggests a mistake in the invariant, and otherwise *sound*.
 */
import { remark, type Remark } from "../../../explain/remarks/remark.ts";
import type { InvariantEvidence } from "../../../runtime/invariants/evidence.ts";

export const doubtRemarks = ({ name, doubtfulReads = [] }: InvariantEvidence): Remark[] =>
  doubtfulReads
    .filter(({ isUnknownField }) => !isUnknownField)
    .map((doubt) =>
      remark(doubt.isOfPart ? "invariant.partDoubt" : "invariant.doubt", `${name}: ${doubt.path}`, {
        invariant: name,
        ...doubt,
      }),
    );

/** One run may lack a field or a key that another has, so only what neither run found stays missing or doubtful. */
export function pooledEvidence(latest: InvariantEvidence, other: InvariantEvidence | undefined): InvariantEvidence {
  if (other === undefined) return latest;
  const both = [other, latest];
  const fields = [...new Set(both.flatMap((run) => run.fields))];
  const isFound = (field: string): boolean =>
    both.some((run) => run.fields.includes(field) && !run.missingFields.includes(field));
  const soundReads = [...new Set(both.flatMap((run) => run.soundReads ?? []))];
  const doubts = both
    .flatMap((run) => run.doubtfulReads ?? [])
    .filter(({ kind, path }) => kind === "number" || !soundReads.includes(path));
  // A field is known if one run has it, even as undefined.
  doubts.sort((a, b) => Number(a.isUnknownField ?? false) - Number(b.isUnknownField ?? false));
  const stateFields = [...new Set(both.flatMap((run) => run.stateFields ?? []))];
  return {
    name: latest.name,
    evaluations: latest.evaluations + other.evaluations,
    fields,
    missingFields: fields.filter((field) => !isFound(field)),
    ...(stateFields.length > 0 && { stateFields }),
    soundReads,
    doubtfulReads: doubts.filter(({ path }, index) => doubts.findIndex((doubt) => doubt.path === path) === index),
  };
}
