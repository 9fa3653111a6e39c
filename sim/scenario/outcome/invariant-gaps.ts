/**
 * An invariant that reads a field which no node has says nothing about the protocol. If it holds, that is a **gap**, and
 * the verdict is unknown. If it fails, so does the run, but the message is about the field, and nothing is shrunk.
 */
import { doubtText } from "../../explain/remarks/doubtful-reads.ts";
import { bundledProtocols } from "../../protocol/invariants/bundled.ts";
import type { InvariantEvidence } from "../../runtime/invariants/evidence.ts";
import { closest } from "../reading/diagnostics.ts";
import type { RunResult } from "../../result/result.ts";

/** `config/lastApplied` has the words `config`, `last` and `applied`. */
const wordsOf = (field: string): string[] => field.split(/[/_-]|(?=[A-Z])/).map((word) => word.toLowerCase());

const hasWordsOf = (longer: string, shorter: string): boolean =>
  wordsOf(shorter).every((word) => wordsOf(longer).includes(word));

/** A field with a similar spelling, or else with fewer or more words: `term` for `currentTerm`. */
function nearestField(written: string, fields: readonly string[]): string | undefined {
  return (
    closest(written, fields) ??
    fields.findLast((field) => hasWordsOf(written, field)) ??
    fields.find((field) => hasWordsOf(field, written))
  );
}

/** The reasons why a pass of this invariant proves nothing, as clauses of a sentence. */
export function invariantGaps(evidence: Omit<InvariantEvidence, "fields">): string[] {
  const { name, evaluations, missingFields, stateFields = [] } = evidence;
  if (evaluations === 0) return [`the invariant “${name}” was never evaluated, so it tested nothing`];

  const topLevelGaps = missingFields.map((field) => {
    const gap = `the invariant “${name}” reads \`${field}\`, which was always undefined`;
    if (stateFields.includes(field)) return `${gap} (it is optional, and no node had it)`;
    if (stateFields.length === 0) return gap;

    const meant = nearestField(field, stateFields);
    if (meant !== undefined) return `${gap} (did you mean \`${meant}\`?)`;
    return `${gap} (the fields include ${stateFields.join(", ")})`;
  });
  return [...topLevelGaps, ...unknownFieldGaps(evidence)];
}

export function unknownFieldGaps({ name, doubtfulReads = [] }: Omit<InvariantEvidence, "fields">): string[] {
  const remedy = "correct the name, or if the field is optional, read it with `?.` or `??`, or set `mayNeverFail`";
  const unknown = doubtfulReads.filter(({ isUnknownField }) => isUnknownField);
  return unknown.map((doubt) => `${doubtText({ invariant: name, ...doubt })}: ${remedy}`);
}

/** The missing fields that are not declared either. An old journal does not say which fields exist. */
export function unknownFields({ missingFields, stateFields = [] }: InvariantEvidence): string[] {
  return stateFields.length === 0 ? [] : missingFields.filter((field) => !stateFields.includes(field));
}

/** A sentence with a leading space. Empty for a user's protocol, whose messages list the fields themselves. */
export function stateHint(protocolName: string | undefined): string {
  if (protocolName === undefined || !bundledProtocols.has(protocolName)) return "";
  return ` \`splitbrain describe ${protocolName} state\` lists the fields.`;
}

/** The message for a failed invariant. Undefined if every field that it read exists. */
export function unknownFieldMessage(
  violation: { readonly invariant: string; readonly message: string },
  ownInvariants: readonly InvariantEvidence[] = [],
  protocolName?: string,
): string | undefined {
  const evidence = ownInvariants.find(({ name }) => name === violation.invariant);
  const unknown = evidence === undefined ? [] : unknownFields(evidence);
  if (unknown.length === 0) return undefined;

  const fields = evidence!.stateFields!;
  const quoted = (names: readonly string[]): string => names.map((name) => `\`${name}\``).join(" and ");
  const meant = unknown.flatMap((field) => nearestField(field, fields) ?? []);

  const mistake = `The invariant “${violation.invariant}” reads ${quoted(unknown)}, which no node has.`;
  const suggestion = meant.length === 0 ? "" : ` Did you mean ${quoted(meant)}?`;
  const hint = stateHint(protocolName);
  if (hint !== "") return mistake + suggestion + hint;

  // A user's protocol declares no type, so the field may be an optional one that this run never set.
  return `${mistake}${suggestion} The fields include ${fields.join(", ")}. It failed because ${violation.message}.`;
}

/** Whether the run has failed for no other reason than such an invariant. */
export function failsOnlyOnUnknownField({ expectations, violations, ownInvariants }: RunResult): boolean {
  const failed = expectations.filter(({ verdict }) => verdict === "fail");
  if (failed.length !== 1 || failed[0]!.name !== "invariants" || violations.length === 0) return false;
  return violations.every((violation) => unknownFieldMessage(violation, ownInvariants) !== undefined);
}
