/**
 * Converts between the two names of a part's message, timer, field or event. Inside the part `config` it is
 * `AppendEntries`, and outside it is `config/AppendEntries`.
 *
 * Both directions are cached. Every message, timer and saved field of a part needs one, and a new string is a slow key.
 */
import { setField } from "../../data/copy.ts";
import { interned } from "../../data/interned.ts";

export type Table<Item> = { readonly [name: string]: Item };

type SplitName = { readonly part: string; readonly name: string };

/** By part, and then by inner name. */
const prefixedNames = new Map<string, Map<string, string>>();
/** By outer name. Null if it has no prefix. */
const splitNames = new Map<string, SplitName | null>();
const MAX_CACHED_NAMES = 4096;

/** Prefixes a name with its part's. */
export function outside(part: string, name: string): string {
  const names = prefixedNames.get(part) ?? remember(prefixedNames, part, new Map<string, string>());
  return names.get(name) ?? remember(names, name, interned(`${part}/${name}`));
}

/** Splits a prefixed name into the part and the inner name. Undefined if the name is the protocol's own. */
export function insideOf(parts: Table<unknown> | undefined, name: string): SplitName | undefined {
  if (parts === undefined) return undefined;
  const inside = splitName(name);
  return inside !== null && Object.hasOwn(parts, inside.part) ? inside : undefined;
}

/**
 * Selects one part's fields from a node's saved or shown fields, without their prefix. Without `part`, it selects the
 * protocol's own.
 */
export function fieldsOf<Item>(fields: Table<Item>, parts: Table<unknown>, part?: string): { [name: string]: Item } {
  const selected: { [name: string]: Item } = {};
  for (const name of Object.keys(fields)) {
    const inside = insideOf(parts, name);
    if (inside?.part === part) setField(selected, inside?.name ?? name, fields[name]);
  }
  return selected;
}

function splitName(name: string): SplitName | null {
  const cached = splitNames.get(name);
  if (cached !== undefined) return cached;

  const slash = name.indexOf("/");
  if (slash < 0) return remember(splitNames, name, null);
  return remember(splitNames, name, { part: interned(name.slice(0, slash)), name: interned(name.slice(slash + 1)) });
}

function remember<Item>(cache: Map<string, Item>, name: string, item: Item): Item {
  if (cache.size === MAX_CACHED_NAMES) cache.clear();
  cache.set(name, item);
  return item;
}
