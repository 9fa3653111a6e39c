/** A protocol's event as a phrase, from the meaning that the protocol declares for it. */
import { withReadableTimes } from "./time-fields.ts";
import { fieldText, formatValue } from "./value.ts";

type Field = readonly [name: string, text: string];

/** A sentence that starts with one of these is about the node that emitted the event. */
const ACTORS = new Set(["node", "member", "worker", "leader", "primary", "follower", "candidate", "coordinator"]);

/** `write.rolled-back` reads `a write is rolled back`. Other names only lose their punctuation. */
export function phraseOfName(name: string): string {
  const [, noun, state] = /^(?:.*\/)?([a-z]+)\.((?:[a-z]+-)?[a-z]+ed(?:-back)?|late|lost|kept)$/.exec(name) ?? [];
  if (noun === undefined || state === undefined) return name.replace(/[./]/g, " ");
  const subject = /[^s]s$/.test(noun) ? `${noun} are` : `${/^[aeio]/.test(noun) ? "an" : "a"} ${noun} is`;
  return `${subject} ${state.replace("-back", " back")}`;
}

/** Replaces each `field` in a meaning with its value in the event. Any other name only loses its backticks. */
export const withValues = (meaning: string, data: unknown): string =>
  meaning.replace(/`([^`]+)`/g, (_, field: string) => {
    const value = Object.hasOwn(Object(data), field) ? Object(withReadableTimes(data))[field] : field;
    return typeof value === "string" ? value : formatValue(value);
  });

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
  const filled = first.replace(/`(\w+)`/g, (_, field: string) => {
    used.add(field);
    return fields.find(([one]) => one === field)?.[1] ?? field;
  });
  // "A job" is the one that the event names.
  const sentence = filled.replace(/\ban? (\w+ed )?(\w+)/gi, (words, adjective = "", noun: string) => {
    const isOwn = (field: string): boolean => field === noun || (field === "name" && name.startsWith(`${noun}.`));
    const [field, text] =
      fields.find(([one, value]) => isOwn(one) && value !== who && /^[^\s[{]*\d$/.test(value)) ?? [];
    if (field === undefined || text === undefined || used.has(field) || ACTORS.has(noun)) return words;
    used.add(field);
    return adjective + fieldText(noun, text);
  });
  const rest = fields.filter(([field, text]) => !used.has(field) && text !== who && text !== "null");
  const isNoted = ([field]: Field): boolean => notes.split(/\W+/).includes(field);
  const named = rest.filter(isNoted);
  const identifiers = rest.filter((field) => !named.includes(field) && /^[a-z]\S*\d/i.test(field[1]));
  const unused = fields.some(isNoted) ? [...identifiers.slice(0, 1), ...named] : rest;
  const [, noun = "", predicate = ""] = /^(?:An?|The) ([\p{L}-]+)((?:'s)? .*)$/su.exec(sentence) ?? [];
  // "A node leads" has no object. If a field names another node, that one is meant, and not the emitter.
  const other = /\b(another|an?|the|its|one)\b|`/.test(first.slice(2))
    ? undefined
    : rest.find(([, text]) => isNode(text));
  if (noun === "node" && other !== undefined)
    return { text: `${who} reports that ${other[1]}${predicate}`, unused: unused.filter((field) => field !== other) };
  // Nodes are often named after their role: database-2.
  const isActor =
    noun === "node" || (ACTORS.has(noun) && !rest.some(([field, text]) => field === noun && isNode(text)));
  if (isActor || (noun !== "" && who.startsWith(noun))) return { text: who + predicate, unused };
  return { text: `${who}: ${sentence.replace(/^\p{Lu}(?!\p{Lu})/u, (letter) => letter.toLowerCase())}`, unused };
}
