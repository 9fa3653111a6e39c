/**
 * A variant spreads a bundled protocol, so both share one table of options and one of rules. If a release adds a name
 * that the variant already uses, the variant keeps it, and the bundled one moves: `execute` becomes `bundledExecute`.
 * The list of such names is frozen. Later options and rules start with `sb_`, a prefix that users leave to us.
 */
import type { AnyProtocol, Mutant } from "../../protocol.ts";
import { baseChecksOf } from "../invariants/bundled.ts";
import { withKnownFields } from "./added-fields.ts";
import { withOwnHandlers } from "./added-handlers.ts";
import { withOwnRequests } from "./added-requests.ts";
import { movedName } from "./moved-name.ts";
import { calledRules, isOwnOption, ownCode } from "./name-owners.ts";

type Table<Item = unknown> = { readonly [name: string]: Item };

export interface AddedNames {
  readonly options?: readonly string[] | undefined;
  readonly rules?: readonly string[] | undefined;
}

interface Lineage extends AddedNames {
  readonly origin: AnyProtocol;
}

/** A spread copies it. It is registered, because a user's module may import another copy of the library. */
const LINEAGE = Symbol.for("splitbrain.lineage");

export const lineageOf = (protocol: object): Lineage | undefined => Reflect.get(protocol, LINEAGE);

const MOVED = Symbol.for("splitbrain.movedNames");

/** The names that moved although the variant did not ask for it. */
export const movedNamesOf = (protocol: object): AddedNames => Reflect.get(protocol, MOVED) ?? {};

/** Declares the options and rules that a bundled protocol gained after its first release. Read them with `added`. */
export const withAddedNames = <P extends AnyProtocol>(origin: P, names: AddedNames): P => ({
  ...origin,
  [LINEAGE]: { ...names, origin },
});

export { movedName };

/** The key of the bundled protocol's option or rule in this table. */
export const addedKey = (table: object, name: string): string => (movedName(name) in table ? movedName(name) : name);

/** The bundled protocol's option or rule, even if a variant has its own of that name. */
export const added = <Of extends object, Name extends keyof Of & string>(table: Of, name: Name): Of[Name] =>
  table[addedKey(table, name) as Name];

/** Much is cached by a protocol's identity. */
const separated = new WeakMap<AnyProtocol, AnyProtocol>();

/** The protocol to run in place of a user's. It is the same object, unless a variant uses or lacks an added name. */
export function withOwnNames(variant: AnyProtocol): AnyProtocol {
  const lineage = lineageOf(variant);
  if (!separated.has(variant)) {
    const named = lineage ? separate(variant, lineage) : withOwnHandlers(variant);
    separated.set(variant, withKnownFields(withOwnRequests(withoutLackedInSwarm(named))));
  }
  return separated.get(variant)!;
}

/** A variant that lists its own options lacks those that its base gained later, and the inherited `swarm` may name one. */
function withoutLackedInSwarm(variant: AnyProtocol): AnyProtocol {
  const baseOptions = baseChecksOf(variant)?.origin?.options ?? {};
  const isLacked = (name: string): boolean =>
    name.startsWith("sb_") && name in baseOptions && variant.options?.[name] === undefined;

  const hunted = Object.entries(variant.swarm?.options ?? {});
  const kept = hunted.filter(([name]) => !isLacked(name));
  if (kept.length === hunted.length) return variant;
  return { ...variant, swarm: { ...variant.swarm, options: Object.fromEntries(kept) } };
}

function separate(variant: AnyProtocol, lineage: Lineage): AnyProtocol {
  const { origin, options = [], rules = [] } = lineage;
  const changedRules = rules.filter((name) => isChanged(variant.rules, origin.rules, name));
  const changedOptions = options.filter((name) => isChanged(variant.options, origin.options, name));
  const lackedOptions = lacked(variant.options, origin.options, options);
  const lackedRules = lacked(variant.rules, origin.rules, rules);
  if ([changedRules, changedOptions, lackedOptions, lackedRules].flat().length === 0) return variant;
  const called = calledRules(changedRules, variant, origin);
  const own = {
    options: changedOptions.filter((name) => movedName(name) in variant.options! || isOwnOption(name, variant, origin)),
    rules: changedRules.filter((name) => movedName(name) in variant.rules || called.includes(name)),
  };
  const complete = {
    ...variant,
    options: { ...variant.options, ...Object.fromEntries(lackedOptions.map((name) => [name, origin.options![name]!])) },
    rules: { ...variant.rules, ...Object.fromEntries(lackedRules.map((name) => [name, origin.rules[name]])) },
  };
  return { ...withMovedNames(complete, origin, own), [LINEAGE as symbol]: { origin } };
}

const isChanged = (own: Table | undefined, bundled: Table | undefined, name: string): boolean =>
  own?.[name] !== undefined && own[name] !== bundled?.[name];

const lacked = (own: Table | undefined, bundled: Table | undefined, names: readonly string[]): string[] =>
  names.filter((name) => own?.[name] === undefined && bundled?.[name] !== undefined);

/** Gives the origin's options and rules of these names their other names, also in the mutants that it inherits. */
export function withMovedNames<P extends AnyProtocol>(
  variant: P,
  origin: Pick<AnyProtocol, "options" | "rules" | "mutants">,
  { options = [], rules = [] }: AddedNames,
): P {
  const moved = (table: Table | undefined, names: readonly string[]): Table =>
    Object.fromEntries(names.map((name) => [movedName(name), table?.[name]]));
  const renamed = (table: Table, names: readonly string[]): Table =>
    Object.fromEntries(Object.entries(table).map(([key, item]) => [names.includes(key) ? movedName(key) : key, item]));
  const mutants = Object.entries<Mutant>(variant.mutants ?? {}).map(([name, mutant]) => [
    name,
    mutant === origin.mutants?.[name]
      ? {
          ...mutant,
          ...(mutant.needs && { needs: renamed(mutant.needs, options) }),
          ...(mutant.rules && { rules: renamed(mutant.rules, rules) }),
        }
      : mutant,
  ]);
  const unasked = (kind: keyof AddedNames, names: readonly string[]): string[] => [
    ...(movedNamesOf(variant)[kind] ?? []),
    ...names.filter((name) => variant[kind]?.[movedName(name)] === undefined),
  ];
  return {
    ...variant,
    [MOVED]: { options: unasked("options", options), rules: unasked("rules", rules) },
    options: { ...variant.options, ...moved(origin.options, options), ...variant.options },
    rules: { ...variant.rules, ...moved(origin.rules, rules), ...variant.rules },
    mutants: Object.fromEntries(mutants),
  };
}

/** The bundled protocol that this one spreads, if it has also changed some code. */
export function variantOf(protocol: AnyProtocol): AnyProtocol | undefined {
  const origin = lineageOf(protocol)?.origin;
  return origin && ownCode(protocol, origin).length > 0 ? origin : undefined;
}
