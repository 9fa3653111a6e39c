/** Reports what the scenario's own invariants examined, in one run or in all runs of a hunt. */
import type { InvariantEvidence } from "../runtime/invariants/evidence.ts";
import type { RunResult } from "../scenario/outcome/result.ts";

export function withOwnInvariants(result: RunResult, ownInvariants: readonly InvariantEvidence[]): RunResult {
  if (ownInvariants.length === 0) return result;
  const warnings = [...(result.warnings ?? []), ...ownInvariants.flatMap(evidenceWarnings)];
  return { ...result, ownInvariants, ...(warnings.length > 0 && { warnings }) };
}

export function evidenceWarnings({ name, evaluations, missingFields }: Omit<InvariantEvidence, "fields">): string[] {
  if (evaluations === 0) return [`the invariant “${name}” was never evaluated, so it tested nothing`];
  return missingFields.map((field) => `the invariant “${name}” reads \`${field}\`, which was always undefined`);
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
export function huntedInvariantWarnings(covered: { readonly [key: string]: number }): string[] {
  return Object.keys(covered).flatMap((key) => {
    if (!key.startsWith(PREFIX)) return [];
    const [kind, name, field = ""] = JSON.parse(key.slice(PREFIX.length)) as Fact;
    const missingFields = kind === "read" && !(keyOf("found", name, field) in covered) ? [field] : [];
    return evidenceWarnings({ name, evaluations: covered[keyOf("evaluated", name)] ?? 0, missingFields });
  });
}
