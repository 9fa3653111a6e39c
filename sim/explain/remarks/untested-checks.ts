/**
 * The wording for a user's check that passes without testing anything. `app/probe` finds most of them, by calling each
 * invariant on deliberately damaged states. A variant is a protocol that is derived from another, its base.
 */
import { countOf } from "../../text/units.ts";
import { listOf } from "../value.ts";
import type { Remark } from "./remark.ts";

/** A field that an invariant read, and what it was in the runs. */
export interface FieldValues {
  readonly path: string;
  /** Absent if there were many. An empty list means that it was always undefined. */
  readonly values?: readonly string[];
  readonly isEmpty?: true;
}

/** A field of the state or of an event in which an invariant cannot see a fault. */
export type BlindSpot =
  | { readonly type: "absent"; readonly path: string; readonly event?: string }
  /** The invariant's `fields` omits it, and a run has a violation with this message once it is listed. */
  | { readonly type: "unlisted"; readonly path: string; readonly message: string }
  /** It compares the field with `word`, and the runs had only `values`. */
  | { readonly type: "word"; readonly path: string; readonly word: string; readonly values: readonly string[] }
  /** The field changes, and those that the invariant's `fields` lists do not. */
  | { readonly type: "filter"; readonly path: string; readonly listed: readonly string[] };

const MOST_NAMED = 3;

const quoted = (name: string): string => `\`${name}\``;

const eitherOf = (values: readonly string[]): string =>
  values.length === 1 ? values[0]! : `${values.slice(0, -1).join(", ")} or ${values.at(-1)}`;

function valuesText({ path, values, isEmpty }: FieldValues): string[] {
  if (values === undefined) return isEmpty ? [`${quoted(path)} was always empty`] : [];
  return [`${quoted(path)} was ${values.length === 0 ? "always undefined" : `only ${eitherOf(values)}`}`];
}

/** `isSampled`: the hunt was too long to look at every run again. */
type Sample = { readonly isSampled?: boolean };

const scopeText = ({ isSampled }: Sample): string => (isSampled ? " in the runs that were sampled" : "");

export function cannotFailText(
  name: string,
  { fields, ...sample }: { fields: readonly FieldValues[] } & Sample,
): string {
  const missing = fields.filter(({ values }) => values?.length === 0);
  const facts = (missing.length > 0 ? missing : fields).flatMap(valuesText).slice(0, MOST_NAMED);
  const read =
    fields.length === 0 ? "no field" : listOf(fields.slice(0, 2 * MOST_NAMED).map(({ path }) => quoted(path)));
  const evidence = facts.length > 0 ? facts.join("; ") + scopeText(sample) : `it read ${read}`;
  return `the invariant “${name}” never failed, even on damaged states: ${evidence} (correct it, or set \`mayNeverFail\`)`;
}

export function blindSpotText(name: string, { spot, ...sample }: { spot: BlindSpot } & Sample): string {
  const invariant = `the invariant “${name}”`;
  const field = quoted(spot.path);
  if (spot.type === "absent") {
    return `${invariant} reads ${field}${spot.event === undefined ? "" : ` of the event ${spot.event}`}, which was always undefined${scopeText(sample)}`;
  }
  if (spot.type === "unlisted") {
    return `${invariant} reads ${field}, which its \`fields\` omits; with that field listed, it fails: ${spot.message}`;
  }
  const cause =
    spot.type === "word"
      ? `compares ${field} with "${spot.word}", but ${valuesText(spot).join()}`
      : `is not checked when ${field} changes: its \`fields\` lists only ${listOf(spot.listed.map(quoted))}, ` +
        "which never changed";
  return `${invariant} ${cause}${scopeText(sample)} (correct it, or set \`mayNeverFail\`)`;
}

/** `names` are the dropped invariants. */
export function replacedInvariantsText(
  base: string,
  { names, narrowed = [] }: { names: readonly string[]; narrowed?: readonly string[] },
): string {
  const clause = (verb: string, invariants: readonly string[]): string[] => {
    if (invariants.length === 0) return [];
    const listed = listOf(invariants.slice(0, MOST_NAMED).map((name) => `“${name}”`));
    if (invariants.length <= MOST_NAMED) return [`${verb} ${base}'s ${listed}`];
    return [`${verb} ${countOf(invariants.length, "invariant")} of ${base}, such as ${listed}`];
  };
  return `the variant ${[...clause("does not check", names), ...clause("narrows", narrowed)].join(", and ")}`;
}

export const droppedGuaranteesText = (base: string, { guarantees }: { guarantees: readonly string[] }): string =>
  `the variant does not guarantee ${base}'s ${listOf(guarantees.map(quoted))}`;

export const constantReplicatedText = (part: string): string =>
  `\`converged\` compared a constant: what \`replicated\`${part && ` of the part ${part}`} returns never changed ` +
  '(check its fields, or add "converged" to `knownUntested`)';

const KINDS: readonly Remark["kind"][] = [
  "checks.cannotFail",
  "checks.blindSpot",
  "checks.unprobed",
  "checks.replaced",
  "checks.dropped",
  "checks.constant",
];

/** The remarks that a search also lists under "Not tested". */
export const untestedChecks = (remarks: readonly Remark[] = []): string[] =>
  remarks.filter(({ kind }) => KINDS.includes(kind)).map(({ text }) => text);
