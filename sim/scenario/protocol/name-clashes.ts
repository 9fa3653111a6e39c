/**
 * Refuses the names that would silently do nothing, or the wrong thing: a spelling that an earlier release used, and an
 * option that a variant declares again with another type.
 */
import { isRecord } from "../../data/is-record.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { baseChecksOf } from "../../protocol/invariants/bundled.ts";
import { sourceOf } from "../../protocol/variants/function-source.ts";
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
  ];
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
