/** A protocol's event as a phrase, from the meaning that the protocol declares for it. */

type Field = readonly [name: string, text: string];

/**
 * With the meaning "A node declares `member` dead.", n3's event reads `n3 declares n1 dead`. `unused`: the fields that
 * the phrase lacks; if the meaning names some, only those.
 */
export function phraseOfMeaning(
  name: string,
  meaning: string | undefined,
  who: string,
  fields: readonly Field[],
  isNode: (name: string) => boolean,
): { readonly text: string; readonly unused: readonly Field[] } {
  if (meaning === undefined) return { text: `${who}: ${name.replace(/[./]/g, " ")}`, unused: fields };
  const [, first = "", notes = ""] = /^(.*?)(?:\.(\s.*)?)?$/s.exec(meaning) ?? [];
  const used = new Set<string>();
  const sentence = first.replace(/`(\w+)`/g, (_, field: string) => {
    used.add(field);
    return fields.find(([one]) => one === field)?.[1] ?? field;
  });
  const rest = fields.filter(([field, text]) => !used.has(field) && text !== who && text !== "null");
  const named = rest.filter(([field]) => notes.split(/\W+/).includes(field));
  const identifiers = rest.filter((field) => !named.includes(field) && /^[a-z]\S*\d/i.test(field[1]));
  const unused = named.length > 0 ? [...identifiers.slice(0, 1), ...named] : rest;
  const [, noun = "", predicate = ""] = /^(?:An?|The) ([\p{L}-]+)((?:'s)? .*)$/su.exec(sentence) ?? [];
  // "A node leads" has no object. If a field names another node, that one is meant, and not the emitter.
  const other = /\b(another|an?|the|its|one)\b|`/.test(first.slice(2))
    ? undefined
    : rest.find(([, text]) => isNode(text));
  if (noun === "node" && other !== undefined)
    return { text: `${who} reports that ${other[1]}${predicate}`, unused: unused.filter((field) => field !== other) };
  // Nodes are often named after their role: database-2.
  if (noun === "node" || (noun !== "" && who.startsWith(noun))) return { text: who + predicate, unused };
  return { text: `${who}: ${sentence.replace(/^\p{Lu}(?!\p{Lu})/u, (letter) => letter.toLowerCase())}`, unused };
}
