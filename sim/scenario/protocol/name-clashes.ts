/**
 * Refuses the names that would silently do nothing, or the wrong thing: a spelling that an earlier release used, an
 * option that a variant declares again with another type, and a rule or an event that does not exist.
 */
import { isRecord } from "../../data/is-record.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { baseChecksOf } from "../../protocol/invariants/bundled.ts";
import { isUsersCheck } from "../../protocol/invariants/check-record.ts";
import { insideOf } from "../../protocol/parts/names.ts";
import { sourceOf } from "../../protocol/variants/function-source.ts";
import { ownCode } from "../../protocol/variants/own-code.ts";
import { didYouMean } from "../reading/diagnostics.ts";
import { prefixedNamesIn } from "../versions/prefixed-names.ts";
import type { PartMistake } from "./protocol-parts.ts";

/** An ignored `sb_copies` would report no lost write, and `ctx.options.sb_fanout` would read undefined. */
export function prefixedNames(protocol: object): PartMistake[] {
  const isBundled = baseChecksOf(protocol as AnyProtocol)?.origin === protocol;
  if (isBundled) return [];

  const names = new Set(keysAndCodeOf(protocol).flatMap(prefixedNamesIn));
  return [...names].map((name) => ({
    message: `\`sb_${name}\` has been renamed to \`${name}\``,
    hint: "Remove the prefix sb_.",
    about: `sb_${name}`,
  }));
}

/** Every key of a definition, and the source of every function in it. */
function keysAndCodeOf(value: unknown): string[] {
  if (typeof value === "function") return [sourceOf(value)];
  if (Array.isArray(value)) return value.flatMap(keysAndCodeOf);
  if (!isRecord(value)) return [];
  return [...Object.keys(value), ...Object.values(value).flatMap(keysAndCodeOf)];
}

export function clashesWithBase(variant: AnyProtocol): PartMistake[] {
  const base = baseChecksOf(variant)?.origin;
  if (base === undefined) return [];
  return [
    ...retypedOptions(variant, base),
    ...movedNames(variant, base, "options"),
    ...movedNames(variant, base, "rules"),
    ...unreachableRules(variant, base),
  ];
}

/** Only a variant's own code can call a rule that it adds. If it has such code, a run warns of a rule never called. */
function unreachableRules(variant: AnyProtocol, base: AnyProtocol): PartMistake[] {
  const known = Object.keys(base.rules ?? {});
  const added = Object.keys(variant.rules ?? {}).filter((name) => !known.includes(name));
  const rules = known.map((name) => variant.rules?.[name]);
  if (added.length === 0 || ownCode({ ...variant, rules, invariants: [] }, base).length > 0) return [];

  return added.map((name) => ({
    message: `\`${name}\` is not a rule of ${base.name}${didYouMean(name, known)}`,
    hint: "Nothing calls it. Correct its name, or remove it.",
    about: name,
  }));
}

/** The events that a user's invariants wait for in vain. A protocol or a part that declares none may emit any. */
export function undeclaredEvents({ name, invariants = [], events = {}, parts = {} }: AnyProtocol): PartMistake[] {
  const checked = invariants.filter(isUsersCheck).flatMap(({ onEvent }) => Object.keys(onEvent ?? {}));
  const partOf = (event: string) => insideOf(parts, event)?.part;

  return checked.flatMap((event) => {
    const known = Object.keys(events).filter((declared) => partOf(declared) === partOf(event));
    if (known.length === 0 || known.includes(event)) return [];
    return {
      message: `an invariant checks \`${event}\`, which is not an event of ${name}${didYouMean(event, known)}`,
      hint: `If a node emits it, declare it: events: { "${event}": "What it means." }`,
      about: event,
    };
  });
}

/** The base's handlers read such an option too, and would get a value that they do not expect. */
function retypedOptions(variant: AnyProtocol, base: AnyProtocol): PartMistake[] {
  const mistakes: PartMistake[] = [];
  for (const [name, { type }] of Object.entries(base.options ?? {})) {
    const redeclared = variant.options?.[name];
    if (redeclared === undefined || redeclared.type === type) continue;

    mistakes.push({
      message: `\`${name}\` is an option of ${base.name} with the type ${type}, but is declared as ${redeclared.type}`,
      hint: "Choose another name for your option.",
      about: name,
    });
  }
  return mistakes;
}

/** `bundledExecute` once kept the base's `execute` in use, beside a variant's unrelated rule of that name. */
function movedNames(variant: AnyProtocol, base: AnyProtocol, table: "options" | "rules"): PartMistake[] {
  const baseNames = Object.keys(base[table] ?? {});
  const mistakes: PartMistake[] = [];
  for (const declared of Object.keys(variant[table] ?? {})) {
    const name = baseNames.find((baseName) => `bundled${baseName}`.toLowerCase() === declared.toLowerCase());
    if (name === undefined) continue;

    mistakes.push({
      message: `\`${declared}\` has no effect, because \`${name}\` in a variant always replaces that of ${base.name}`,
      hint: `Remove \`${declared}\`. If your \`${name}\` has another purpose, rename yours.`,
      about: declared,
    });
  }
  return mistakes;
}
