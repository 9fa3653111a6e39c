/**
 * A variant spreads a bundled protocol, so both share one table of options and one of rules. If a release adds a name
 * that the variant already uses, the variant keeps it, and the bundled one moves: `execute` becomes `bundledExecute`.
 */
import type { AnyProtocol, Mutant, Shape } from "../protocol.ts";

type Table<Item = unknown> = { readonly [name: string]: Item };

export interface AddedNames {
  readonly options?: readonly string[] | undefined;
  readonly rules?: readonly string[] | undefined;
}

interface Lineage extends AddedNames {
  readonly origin: AnyProtocol;
  /** The rules that moved although the variant did not ask for it. */
  readonly movedRules?: readonly string[];
}

/** A spread copies it. It is registered, because a user's module may import another copy of the library. */
const LINEAGE = Symbol.for("splitbrain.lineage");

export const lineageOf = (protocol: object): Lineage | undefined => Reflect.get(protocol, LINEAGE);

/** Declares the options and rules that a bundled protocol gained after its first release. Read them with `added`. */
export const withAddedNames = <P extends AnyProtocol>(origin: P, names: AddedNames): P => ({
  ...origin,
  [LINEAGE]: { ...names, origin },
});

/** Added names are ours, and start with an ASCII letter. `toUpperCase` depends on the engine's Unicode tables. */
const capitalized = (name: string): string =>
  name.replace(/^[a-z]/, (letter) => String.fromCharCode(letter.charCodeAt(0) - 32));

const movedNames = new Map<string, string>();

export function movedName(name: string): string {
  let moved = movedNames.get(name);
  if (moved === undefined) movedNames.set(name, (moved = `bundled${capitalized(name)}`));
  return moved;
}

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
  if (lineage === undefined) return variant;
  if (!separated.has(variant)) separated.set(variant, separate(variant, lineage));
  return separated.get(variant)!;
}

function separate(variant: AnyProtocol, lineage: Lineage): AnyProtocol {
  const { origin, options = [], rules = [] } = lineage;
  const changedRules = rules.filter((name) => isChanged(variant.rules, origin.rules, name));
  const changedOptions = options.filter((name) => isChanged(variant.options, origin.options, name));
  const lackedOptions = lacked(variant.options, origin.options, options);
  const lackedRules = lacked(variant.rules, origin.rules, rules);
  if ([changedRules, changedOptions, lackedOptions, lackedRules].flat().length === 0) return variant;
  const code = ownCode(variant, origin);
  const own = {
    options: changedOptions.filter((name) => isOwnOption(name, variant.options!, origin.options![name]!, code)),
    rules: ownRules(changedRules, variant.rules, code),
  };
  const complete = {
    ...variant,
    options: { ...variant.options, ...Object.fromEntries(lackedOptions.map((name) => [name, origin.options![name]!])) },
    rules: { ...variant.rules, ...Object.fromEntries(lackedRules.map((name) => [name, origin.rules[name]])) },
  };
  const movedRules = own.rules.filter((name) => !(movedName(name) in variant.rules));
  return { ...withMovedNames(complete, origin, own), [LINEAGE as symbol]: { origin, movedRules } };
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
  return {
    ...variant,
    options: { ...variant.options, ...moved(origin.options, options), ...variant.options },
    rules: { ...variant.rules, ...moved(origin.rules, rules), ...variant.rules },
    mutants: Object.fromEntries(mutants),
  };
}

/** The functions that a variant adds or replaces. Mutants and hunts may name an option without giving it a meaning. */
function ownCode({ mutants: _mutants, swarm: _swarm, ...variant }: AnyProtocol, origin: AnyProtocol): Set<unknown> {
  const inherited = new Set(functionsIn(origin));
  return new Set(functionsIn(variant).filter((one) => !inherited.has(one)));
}

/** The bundled protocol that this one spreads, if it has also changed some code. */
export function variantOf(protocol: AnyProtocol): AnyProtocol | undefined {
  const origin = lineageOf(protocol)?.origin;
  return origin && ownCode(protocol, origin).size > 0 ? origin : undefined;
}

function functionsIn(value: unknown, seen = new Set<unknown>()): unknown[] {
  if (typeof value === "function") return [value];
  if (typeof value !== "object" || value === null || seen.has(value)) return [];
  seen.add(value);
  return Object.values(value).flatMap((item) => functionsIn(item, seen));
}

const mentions = (code: unknown, ...words: string[]): boolean =>
  words.every((word) => new RegExp(`\\b${word}\\b`).test(String(code)));

/** A declaration that is copied from ours, or that fits ours and has no reader, only changes the default. */
function isOwnOption(name: string, options: Table<Shape>, bundled: Shape, code: ReadonlySet<unknown>): boolean {
  const shape = options[name]!;
  if (movedName(name) in options || shape.type !== bundled.type) return true;
  if (shape.summary === bundled.summary || "optIn" in shape) return false;
  if (shape.type === "choice" && bundled.type === "choice" && shape.of.some((one) => !bundled.of.includes(one)))
    return true;
  return [...code].some((one) => shape.summary !== undefined || mentions(one, name));
}

/** A replacement is called by the bundled code. A rule of the variant's own is called by the variant. */
function ownRules(changed: readonly string[], rules: Table, code: ReadonlySet<unknown>): string[] {
  const own = changed.filter((name) => movedName(name) in rules || typeof rules[name] !== "function");
  const callers = [...code].filter((one) => !changed.some((name) => rules[name] === one));
  for (const caller of callers)
    for (const name of changed) {
      const extendsOurs = mentions(rules[name], `rules\\.${name}`);
      if (own.includes(name) || extendsOurs || !mentions(caller, "rules", name)) continue;
      own.push(name);
      callers.push(rules[name]);
    }
  return own;
}
