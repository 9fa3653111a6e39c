/**
 * What a variant keeps of its base, however it is written. `{ ...raft, invariants: [mine] }` overwrites Raft's list, but
 * the spread also copies a record of that list, from which `withInheritance` restores it. The same goes for options
 * and guarantees. The record also shows what is dropped or changed on purpose, so that the verdict can name it.
 */
import { isRecord } from "../../data/is-record.ts";
import type { AnyProtocol, Invariant } from "../../protocol.ts";
import { baseChecksOf } from "../invariants/bundled.ts";
import { derivedFrom, recordOf } from "../invariants/check-record.ts";
import { mergedGuarantees, type Guarantees } from "./merge.ts";
import { unmutated } from "./unmutated.ts";

export interface Inheritance {
  /** The name and the rules of the protocol at the bottom, below all extensions. */
  readonly name: string;
  readonly rules: { readonly [rule: string]: unknown };
  readonly invariants: readonly Invariant[];
  readonly options: AnyProtocol["options"];
  /** The protocols whose guarantees it inherits, from the nearest to the one at the bottom. */
  readonly ancestors: readonly Guarantees[];
  /** The names of the inherited invariants that are not checked, and of those that are checked in another form. */
  readonly dropped: readonly string[];
  readonly narrowed: readonly string[];
}

/** Registered, because a user's module may import another copy of the library. */
const INHERITANCE = Symbol.for("splitbrain.inheritance");

/** Undefined for a user's protocol that has no base. */
export function inheritanceOf(protocol: AnyProtocol): Inheritance | undefined {
  const recorded: Inheritance | undefined = Reflect.get(protocol, INHERITANCE);
  const base = baseChecksOf(protocol);
  if (recorded !== undefined || base === undefined) return recorded;

  const { name, invariants, options, rules = {}, guarantees } = base;
  return { name, rules, invariants, options, ancestors: [guarantees], dropped: [], narrowed: [] };
}

/** Makes the protocol's present invariants, options and guarantees the ones that its own variants inherit. */
export function asBase(protocol: AnyProtocol, earlier: Omit<Inheritance, "invariants" | "options">): AnyProtocol {
  const { invariants = [], options } = protocol;
  const inheritance: Inheritance = { ...earlier, invariants, options, ancestors: [protocol, ...earlier.ancestors] };
  return { ...protocol, [INHERITANCE as symbol]: inheritance };
}

/** The names of the base's rules for which a variant has other code. */
export function replacedRules(protocol: AnyProtocol): string[] {
  const inherited = Object.entries(inheritanceOf(protocol)?.rules ?? {});
  const rules = intendedRules(protocol);
  return inherited.filter(([name, rule]) => rules?.[name] !== rule).map(([name]) => name);
}

/** A mutant is a bug, so checks follow the rules as they were without it. */
export const intendedRules = (protocol: AnyProtocol): AnyProtocol["rules"] => (unmutated(protocol) ?? protocol).rules;

/** Much is cached by a protocol's identity. */
const completed = new WeakMap<AnyProtocol, AnyProtocol>();

/** The variant with its base's invariants, options and guarantees. It is the same object if it lacks nothing. */
export function withInheritance(protocol: AnyProtocol): AnyProtocol {
  if (!completed.has(protocol)) completed.set(protocol, complete(protocol));
  return completed.get(protocol)!;
}

function complete(protocol: AnyProtocol): AnyProtocol {
  const base = inheritanceOf(protocol);
  const { invariants: listed = [], options = {} } = protocol;
  const isWellFormed = Array.isArray(listed) && listed.every((item) => item?.name !== undefined) && isRecord(options);
  if (base === undefined || !isWellFormed) return protocol; // Validation reports the error.

  const { invariants, dropped, narrowed } = mergedInvariants(protocol, base);
  const hasInvariants = invariants.length === listed.length && invariants.every((item, at) => item === listed[at]);
  const hasOptions = Object.keys(base.options ?? {}).every((name) => name in options);
  const guarantees = inheritedGuarantees(protocol, base.ancestors[0]!);
  if (hasInvariants && hasOptions && !guarantees && dropped.length + narrowed.length === 0) return protocol;

  return asBase(
    { ...protocol, ...guarantees, invariants, ...(!hasOptions && { options: { ...base.options, ...options } }) },
    { ...base, dropped: [...base.dropped, ...dropped], narrowed: [...new Set([...base.narrowed, ...narrowed])] },
  );
}

/** Undefined if the variant has not replaced its base's, or has replaced them with something invalid. */
function inheritedGuarantees({ promises, promisesWith }: AnyProtocol, base: Guarantees): Guarantees | undefined {
  const added = {
    promises: promises === base.promises ? undefined : promises,
    promisesWith: promisesWith === base.promisesWith ? undefined : promisesWith,
  };
  const isUnchanged = promises === base.promises && promisesWith === base.promisesWith;
  const isWellFormed = isRecord(promises ?? {}) && (promisesWith === undefined || typeof promisesWith === "function");
  if (isUnchanged || !isWellFormed) return undefined;
  return mergedGuarantees(base, added);
}

/** A system wraps an invariant for each instance of a part, so two objects may stand for one declaration. */
const isSame = (first: Invariant, second: Invariant): boolean =>
  first.name === second.name && recordOf(first).declared === recordOf(second).declared;

function mergedInvariants(protocol: AnyProtocol, base: Inheritance) {
  const { invariants: written = [], knownUntested } = protocol;
  const listed = written.filter((item, at) => written.findIndex((other) => isSame(item, other)) === at);
  const waived = Array.isArray(knownUntested) ? knownUntested : [];
  const dropped: string[] = [];
  const narrowed: string[] = [];
  const restored: Invariant[] = [];

  for (const inherited of base.invariants) {
    const namesakes = listed.filter(({ name }) => name === inherited.name);
    const isKept = namesakes.some((item) => isSame(item, inherited));
    if (isKept) continue;

    if (namesakes.length > 0) narrowed.push(inherited.name);
    else if (waived.includes(inherited.name) || waived.includes("inherited")) dropped.push(inherited.name);
    else restored.push(inherited);
  }

  const invariants = [...restored, ...listed].flatMap((invariant) => {
    const adapted = following(invariant, protocol);
    if (adapted === undefined) dropped.push(invariant.name);
    return adapted ?? [];
  });
  return { invariants, dropped, narrowed };
}

/** The invariant in terms of the variant's rules. */
function following(invariant: Invariant, protocol: AnyProtocol): Invariant | undefined {
  const { followsRules } = invariant;
  if (followsRules === undefined || recordOf(invariant).partOf !== undefined) return invariant;

  const replaced = replacedRules(protocol).filter((name) => followsRules.names.includes(name));
  if (replaced.length === 0) return invariant;

  const adapted = followsRules.invariantFor(intendedRules(protocol), replaced);
  return adapted && derivedFrom(invariant, { ...adapted, followsRules });
}
