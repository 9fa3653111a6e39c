/** Reports what the scenario's own invariants examined, in one run or in all runs of a hunt. */
import { invariantGaps, type InvariantEvidence } from "../runtime/invariants/evidence.ts";
import type { RunResult } from "../scenario/outcome/result.ts";

/** A gap is a warning only if the verdict on the invariants does not already state it. */
export function withOwnInvariants(result: RunResult, ownInvariants: readonly InvariantEvidence[]): RunResult {
  const judged = result.expectations.find(({ name }) => name === "invariants");
  if (ownInvariants.length === 0 || judged === undefined) return result;
  const gaps = judged.verdict === "unknown" ? [] : ownInvariants.flatMap(invariantGaps);
  const warnings = [...(result.warnings ?? []), ...gaps];
  return { ...result, ownInvariants, ...(warnings.length > 0 && { warnings }) };
}

const PREFIX = "invariant ";
type Fact = readonly [kind: "declared" | "evaluated" | "read" | "found", invariant: string, field?: string];
const keyOf = (...fact: Fact): string => PREFIX + JSON.stringify(fact);

/** A run's evidence, as keys of a hunt's coverage. */
export const invariantsCovered = ({ ownInvariants = [] }: RunResult): string[] =>
  ownInvariants.flatMap(({ name, evaluations, fields, missingFields }) => [
    keyOf("declared", name),
    ...(evaluations > 0 ? [keyOf("evaluated", name)] : []),
    ...fields.map((field) => keyOf(missingFields.includes(field) ? "read" : "found", name, field)),
  ]);

/** The gaps that no run of a hunt filled. */
export function huntedInvariantGaps(covered: { readonly [key: string]: number }): string[] {
  return Object.keys(covered).flatMap((key) => {
    if (!key.startsWith(PREFIX)) return [];
    const [kind, name, field = ""] = JSON.parse(key.slice(PREFIX.length)) as Fact;
    const missingFields = kind === "read" && !(keyOf("found", name, field) in covered) ? [field] : [];
    return invariantGaps({ name, evaluations: covered[keyOf("evaluated", name)] ?? 0, missingFields });
  });
}
