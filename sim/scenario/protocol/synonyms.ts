/** A protocol's `synonyms` are those of its `aliases` that a scenario may write in place of the option's name. */
import { isMap, isScalar } from "yaml";
import type { AnyProtocol } from "../../protocol.ts";
import type { ScenarioDocument } from "../reading/document.ts";
import type { Diagnostic } from "../reading/diagnostics.ts";

/** By synonym: the option that it sets. A variant's option of the same name replaces the synonym. */
export function synonymsOf(protocol: AnyProtocol): { [name: string]: string } {
  const { options = {}, aliases = {}, synonyms } = protocol;
  // The protocol's fields have not been validated yet.
  if (!Array.isArray(synonyms)) return {};

  const listed = Object.entries(aliases).filter(([alias]) => synonyms.includes(alias));
  return Object.fromEntries(
    listed.filter(([alias, option]) => !Object.hasOwn(options, alias) && Object.hasOwn(options, option)),
  );
}

/** Gives each option its declared name. Returns an error for each that the scenario sets under two names. */
export function renameSynonyms(document: ScenarioDocument, protocol: AnyProtocol | undefined): Diagnostic[] {
  // A preset translates its system's names together with their values.
  if (protocol === undefined || protocol.preset !== undefined) return [];
  const options = isMap(document.root) ? document.resolve(document.root.get("options", true)) : null;
  if (!isMap(options)) return [];

  const synonyms = new Map(Object.entries(synonymsOf(protocol)));
  const errors: Diagnostic[] = [];
  for (const { key } of options.items.slice()) {
    const written = String(key);
    const name = synonyms.get(written);
    if (!isScalar(key) || name === undefined) continue;

    key.value = name;
    const [, later] = options.items.filter((pair) => String(pair.key) === name);
    if (later === undefined) continue;

    // The later of the two stays. An override may add another spelling, and then comes last.
    options.delete(name);
    const isOverride = document.originOf(later.value) !== undefined;
    if (isOverride) continue;

    const [from = 0, to = 0] = key.range ?? [];
    const message = `\`${written}\` sets \`${name}\`, which is set twice`;
    errors.push(document.source.diagnostic(from, to, message, "remove one of them"));
  }
  return errors;
}
