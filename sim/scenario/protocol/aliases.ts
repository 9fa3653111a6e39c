/** Maps the names that real systems give their settings to a protocol's options. */
import type { AnyProtocol } from "../../protocol.ts";
import { declaredParts } from "../../protocol/parts.ts";
import { closest } from "../reading/diagnostics.ts";
import { normalized } from "../../text/normalized.ts";

type Aliases = { readonly [setting: string]: string };

/** A protocol's aliases, followed by those of its parts with paths such as `config.electionTimeout`. */
export function aliasesOf(protocol: AnyProtocol): Aliases {
  const { aliases = {} } = protocol;
  const ofParts = Object.entries(declaredParts(protocol)).flatMap(([part, declared]) =>
    Object.entries(declared?.aliases ?? {}).map(([setting, option]) => [setting, `${part}.${option}`] as const),
  );
  return { ...aliases, ...Object.fromEntries(ofParts.filter(([setting]) => !Object.hasOwn(aliases, setting))) };
}

/**
 * The key that an unknown name stands for, if the name is a real system's setting or a misspelling of one. Undefined if
 * the name is just as close to one of the keys themselves.
 */
export function keyForSetting(name: string, keys: readonly string[], aliases: Aliases = {}): string | undefined {
  const wanted = normalized(name);
  const normalizedKeys = keys.map(normalized);
  if (normalizedKeys.includes(wanted)) return undefined;
  const settings = new Map(Object.entries(aliases).map(([setting, key]) => [normalized(setting), key]));
  const nearest = closest(wanted, [...normalizedKeys, ...settings.keys()]);
  return nearest === undefined || normalizedKeys.includes(nearest) ? undefined : settings.get(nearest);
}
