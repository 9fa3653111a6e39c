/** Outcomes as journals have them. Earlier releases stored remarks as sentences, and evidence as keys of `covered`. */
import { templateOf } from "../../explain/free-text.ts";
import { harmRemark, remark, remarkKey, type Remark } from "../../explain/remarks/remark.ts";
import type { InvariantEvidence } from "../../runtime/invariants/evidence.ts";
import type { UncheckedHarm } from "../../result/result.ts";
import type { Finding, Outcome, Qualifiers } from "../jobs/job.ts";

/** Raise it when a release changes how a metric is defined. Digests do not show such a change. */
const METRICS_VERSION = 7;

export interface StoredOutcome extends Outcome {
  /** Absent in the journals of 0.10 and earlier. */
  readonly metricsVersion?: number | undefined;
  readonly unchecked?: readonly UncheckedHarm[] | undefined;
  readonly findings?: readonly Finding[] | undefined;
  readonly qualifiers?: (Qualifiers & { readonly warnings?: readonly string[] }) | undefined;
}

const hasMetrics = ({ metrics = {} }: Outcome): boolean => Object.keys(metrics).length > 0;

export const versionOfMetrics = (outcome: Outcome): Pick<StoredOutcome, "metricsVersion"> =>
  !hasMetrics(outcome) || outcome.hasOtherMetrics ? {} : { metricsVersion: METRICS_VERSION };

const HIDDEN = /^(finding|checked|action-called|action-succeeded|invariant) /;

export function upgraded({ metricsVersion, ...stored }: StoredOutcome): Outcome {
  const isCurrent = !hasMetrics(stored) || metricsVersion === METRICS_VERSION;
  return withRemarks(isCurrent ? stored : { ...stored, hasOtherMetrics: true });
}

function withRemarks({ unchecked = [], findings = [], ...outcome }: StoredOutcome): Outcome {
  if (outcome.remarks !== undefined || outcome.checked !== undefined) return outcome;
  const { covered, qualifiers, unconfirmed } = outcome;
  const after = (prefix: string): string[] =>
    covered.flatMap((key) => (key.startsWith(prefix) ? key.slice(prefix.length) : []));
  const warning = (key: string): Remark =>
    remark("stored.warning", key, findings.find((one) => one.key === key)?.text ?? key);
  const byOldKey = new Map<string, Remark>([
    ...unchecked.map((harm) => [`unchecked ${harm.name}`, harmRemark(harm)] as const),
    ...after("finding ").map((key) => [`finding ${key}`, warning(key)] as const),
  ]);
  const ofSweep = (qualifiers?.warnings ?? []).map((text) =>
    remark("stored.warning", templateOf(text.replace(/,(?=\d)/g, "")), text),
  );
  const lists = {
    remarks: [...byOldKey.values(), ...ofSweep],
    unconfirmed: unconfirmed?.flatMap((key) => byOldKey.get(key) ?? []).map(remarkKey) ?? [],
    checked: after("checked "),
    actions: after("action-called ").map((name) => ({
      name,
      hasSucceeded: covered.includes(`action-succeeded ${name}`),
    })),
    ownInvariants: evidenceIn(after("invariant ").map((fact) => JSON.parse(fact))),
  };
  return {
    ...outcome,
    covered: covered.filter((key) => !HIDDEN.test(key)),
    ...Object.fromEntries(Object.entries(lists).filter(([, list]) => list.length > 0)),
  };
}

function evidenceIn(
  facts: readonly (readonly [kind: string, invariant: string, field: string])[],
): InvariantEvidence[] {
  return [...new Set(facts.map(([, name]) => name))].map((name) => {
    const of = (...kinds: string[]): string[] =>
      facts.filter(([kind, invariant]) => invariant === name && kinds.includes(kind)).map(([, , field]) => field);
    return { name, evaluations: of("evaluated").length, fields: of("read", "found"), missingFields: of("read") };
  });
}
