/**
 * A bundled protocol added fields to the data that its rules pass to each other. An older rule drops or misaligns them,
 * so a variant that has one runs without the feature that needs them.
 */
import type { AnyProtocol, Mutant } from "../../protocol.ts";

interface AddedFields {
  /** The rules that must know of the fields. */
  readonly rules: readonly string[];
  /** Calls the variant's rule of this name on sample data, and says whether the fields survived. */
  readonly keepsFields: (name: string, variant: AnyProtocol) => boolean;
  /** A rule that returns whether the fields are in use. If a variant replaces it, that decides. */
  readonly enabledBy: string;
}

/** A spread copies it. It is registered, because a user's module may import another copy of the library. */
const ADDED = Symbol.for("splitbrain.addedFields");

export const withAddedFields = <P extends AnyProtocol>(origin: P, added: AddedFields): P => ({
  ...origin,
  [ADDED]: { ...added, bundled: origin.rules },
});

/** The same object, unless one of the variant's rules does not know of the added fields. */
export function withKnownFields(variant: AnyProtocol): AnyProtocol {
  const added: (AddedFields & { readonly bundled: AnyProtocol["rules"] }) | undefined = Reflect.get(variant, ADDED);
  if (added === undefined) return variant;

  const { rules, keepsFields, enabledBy, bundled } = added;
  const declared = variant.rules?.[enabledBy];
  if (declared !== undefined && declared !== bundled[enabledBy]) return variant;

  const replaced = rules.filter((name) => isUsersRule(name, variant, bundled));
  const isEnabled = replaced.every((name) => keepsFields(name, variant));
  if (isEnabled && declared !== undefined) return variant;
  return { ...variant, rules: { ...variant.rules, [enabledBy]: () => isEnabled } };
}

function isUsersRule(name: string, variant: AnyProtocol, bundled: AnyProtocol["rules"]): boolean {
  const rule = variant.rules?.[name];
  if (typeof rule !== "function" || rule === bundled[name]) return false;

  // A mutant behaves alike whether a scenario names it or `withMutant` has applied it.
  const mutants = Object.values<Mutant>(variant.mutants ?? {});
  return !mutants.some((mutant) => mutant?.rules?.[name] === rule);
}
