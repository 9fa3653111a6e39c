/**
 * Converts an outcome from a journal, which an earlier release may have written, to the current form. An outcome is
 * the summary of one run, and a journal is the file from which a hunt or a sweep resumes.
 *
 * A remark is a warning or a note about a run. Earlier releases stored remarks as sentences. They also stored other
 * facts as strings in `covered`, the list of what the run reached. For example, the string "checked progress" there
 * now becomes `checked: ["progress"]`.
 */
import { templateOf } from "../../explain/free-text.ts";
import { harmRemark, remark, remarkKey, type Remark } from "../../explain/remarks/remark.ts";
import type { InvariantEvidence } from "../../runtime/invariants/evidence.ts";
import type { UncheckedHarm } from "../../result/result.ts";
import type { Finding, Outcome, Qualifiers } from "../jobs/job.ts";

/** Raise it when a release changes how a metric is defined. A run's digest stays the same, so it cannot show that. */
const METRICS_VERSION = 8;

export interface StoredOutcome extends Outcome {
  /** Absent in the journals of 0.10 and earlier. */
  readonly metricsVersion?: number | undefined;
  /** The older forms of remarks: these two fields, and `qualifiers.warnings`. */
  readonly unchecked?: readonly UncheckedHarm[] | undefined;
  readonly findings?: readonly Finding[] | undefined;
  readonly qualifiers?: (Qualifiers & { readonly warnings?: readonly string[] }) | undefined;
}

const hasMetrics = ({ metrics = {} }: Outcome): boolean => Object.keys(metrics).length > 0;

/** The version to store with an outcome. There is none if it has no metrics, or those of another release. */
export const versionOfMetrics = (outcome: Outcome): Pick<StoredOutcome, "metricsVersion"> =>
  !hasMetrics(outcome) || outcome.hasOtherMetrics ? {} : { metricsVersion: METRICS_VERSION };

/** The keys of `covered` that are converted to fields, and then removed. */
const OLD_EVIDENCE_KEY = /^(finding|checked|action-called|action-succeeded|invariant) /;

/** Sets `hasOtherMetrics` if the outcome's metrics were defined differently. */
export function upgraded({ metricsVersion, ...stored }: StoredOutcome): Outcome {
  const isCurrent = !hasMetrics(stored) || metricsVersion === METRICS_VERSION;
  return withRemarks(isCurrent ? stored : { ...stored, hasOtherMetrics: true });
}

/** Converts the old remarks and evidence keys to fields. A field that would be empty is left out. */
function withRemarks({ unchecked = [], findings = [], ...outcome }: StoredOutcome): Outcome {
  // The outcome already has the current form.
  if (outcome.remarks !== undefined || outcome.checked !== undefined) return outcome;

  const { covered, qualifiers, unconfirmed } = outcome;
  // For the prefix "checked ", the key "checked progress" gives "progress".
  const valuesAfter = (prefix: string): string[] =>
    covered.flatMap((key) => (key.startsWith(prefix) ? key.slice(prefix.length) : []));

  const warningOf = (key: string): Remark => {
    const text = findings.find((finding) => finding.key === key)?.text ?? key;
    return remark("stored.warning", key, text);
  };
  // `unconfirmed` lists, by their old keys, the warnings that have not been reproduced with real restarts.
  const byOldKey = new Map<string, Remark>([
    ...unchecked.map((harm) => [`unchecked ${harm.name}`, harmRemark(harm)] as const),
    ...valuesAfter("finding ").map((key) => [`finding ${key}`, warningOf(key)] as const),
  ]);

  // A sweep's warnings were only sentences, so the key is the sentence's template.
  const sweepWarnings = (qualifiers?.warnings ?? []).map((text) => {
    const withoutDigitGroups = text.replace(/,(?=\d)/g, "");
    return remark("stored.warning", templateOf(withoutDigitGroups), text);
  });

  const convertedFields = {
    remarks: [...byOldKey.values(), ...sweepWarnings],
    unconfirmed: unconfirmed?.flatMap((key) => byOldKey.get(key) ?? []).map(remarkKey) ?? [],
    checked: valuesAfter("checked "),
    actions: valuesAfter("action-called ").map((name) => ({
      name,
      hasSucceeded: covered.includes(`action-succeeded ${name}`),
    })),
    ownInvariants: evidenceIn(valuesAfter("invariant ").map((fact) => JSON.parse(fact))),
  };

  return {
    ...outcome,
    covered: covered.filter((key) => !OLD_EVIDENCE_KEY.test(key)),
    ...Object.fromEntries(Object.entries(convertedFields).filter(([, list]) => list.length > 0)),
  };
}

/**
 * Groups the facts of old `invariant` keys by invariant. The kind "found" is a field that the invariant read and that
 * existed, and "read" is one that it read and that did not.
 */
function evidenceIn(
  facts: readonly (readonly [kind: string, invariant: string, field: string])[],
): InvariantEvidence[] {
  const names = new Set(facts.map(([, name]) => name));
  return [...names].map((name) => {
    const fieldsOf = (...kinds: string[]): string[] =>
      facts.filter(([kind, invariant]) => invariant === name && kinds.includes(kind)).map(([, , field]) => field);
    return {
      name,
      evaluations: fieldsOf("evaluated").length,
      fields: fieldsOf("read", "found"),
      missingFields: fieldsOf("read"),
    };
  });
}
