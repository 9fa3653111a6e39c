/**
 * Parses an event filter, such as `node:n1 type:AppendEntries -kind:timer "term 3"`. An event must match every word.
 * A word with several values, such as `node:n1,n2`, matches any of them. A leading `-` negates a word.
 */

export const fields = {
  node: "events on this node, and faults that affect it",
  from: "messages from this sender",
  to: "messages to this recipient",
  kind: "kind of event: send, drop, timer …",
  type: "name of a message, timer or operation",
  term: "events on nodes in this term",
  key: "operations on this key, and the events they cause",
} as const;
export type Field = keyof typeof fields;

export const fieldNames = Object.keys(fields) as readonly Field[];

/** One word of the filter. */
export interface Word {
  /** `text`: the value occurs in the event's description. */
  readonly field: Field | "text";
  readonly values: readonly string[];
  readonly isNot: boolean;
}

/** The values that occur in the run, by field. `isWhole` means that the list is complete. */
export type Vocabulary = {
  readonly [Name in Field]: { readonly values: readonly string[]; readonly isWhole: boolean };
};

/** The result of parsing. `unfinished`: the last word is incomplete, and may still become valid. */
export type Reading =
  | { readonly type: "query"; readonly words: readonly Word[] }
  | { readonly type: "unfinished" }
  | { readonly type: "wrong"; readonly message: string };

/** A word as it is written, with its offsets in the text. */
export interface Token {
  readonly text: string;
  readonly from: number;
  readonly to: number;
}

/** Splits at white space outside quotes: `node:n1 "term 3"` is two tokens. An unclosed quote extends to the end. */
export function tokensOf(text: string): Token[] {
  return [...text.matchAll(/(?:"[^"]*"?|[^\s"])+/g)].map((match) => ({
    text: match[0],
    from: match.index,
    to: match.index + match[0].length,
  }));
}

/** Splits a token such as `-node:n1` into its negation, name and value. */
export function partsOf(token: string): {
  readonly isNot: boolean;
  readonly name: string | undefined;
  readonly value: string;
} {
  const [, minus = "", name, value = ""] = /^(-?)(?:([a-z]+):)?(.*)$/is.exec(token) ?? [];
  const isLoneMinus = minus !== "" && name === undefined && value === "";
  return { isNot: minus !== "" && !isLoneMinus, name: name?.toLowerCase(), value: isLoneMinus ? "-" : value };
}

/** Parses a filter, and checks its values against the run. It reports the first problem. */
export function readQuery(text: string, vocabulary: Vocabulary): Reading {
  const words: Word[] = [];
  for (const token of tokensOf(text)) {
    const { isNot, name, value } = partsOf(token.text);
    const isLast = token.to === text.length;
    if (name === undefined) {
      // A user who has begun to type `node:` is not searching for the text “no”.
      const mayBecomeField = isLast && value !== "" && fieldNames.some((known) => startsWith(known, value));
      if (mayBecomeField) return { type: "unfinished" };
      words.push({ field: "text", values: [unquoted(value)], isNot });
      continue;
    }

    const field = fieldNames.find((known) => known === name);
    if (field === undefined) {
      const validNames = fieldNames.map((known) => `${known}:`).join(" ");
      return { type: "wrong", message: `Unknown filter “${name}:”. Use ${validNames} or text in quotes` };
    }

    const { values: knownValues, isWhole } = vocabulary[field];
    const values = valuesOf(value).map((typed) => knownSpelling(typed, knownValues) ?? typed);
    // A value that is not in the vocabulary is an error only if the vocabulary lists all of the field's values.
    const invalid = values.find((typed) => typed === "" || (isWhole && !knownValues.includes(typed)));
    if (invalid !== undefined) {
      const isBeingTyped = isLast && invalid === values.at(-1);
      const canBeCompleted = value === "" || knownValues.some((known) => startsWith(known, invalid));
      if (isBeingTyped && canBeCompleted) return { type: "unfinished" };
      return { type: "wrong", message: invalidValueMessage(field, invalid, knownValues) };
    }
    words.push({ field, values, isNot });
  }
  // An empty text, such as `""`, is no condition.
  return { type: "query", words: words.filter(({ values }) => values[0] !== "") };
}

/** Splits a value at its commas, unless it starts with a quote. */
function valuesOf(value: string): string[] {
  return value.startsWith('"') ? [unquoted(value)] : value.split(",").map(unquoted);
}

const unquoted = (text: string): string => text.replaceAll('"', "");

/** The known value that equals `value`, ignoring case if there is no exact match. */
function knownSpelling(value: string, known: readonly string[]): string | undefined {
  return known.includes(value) ? value : known.find((candidate) => candidate.toLowerCase() === value.toLowerCase());
}

export const startsWith = (known: string, prefix: string): boolean =>
  known.toLowerCase().startsWith(prefix.toLowerCase());

const VALUES_LISTED = 8;

function invalidValueMessage(field: Field, value: string, known: readonly string[]): string {
  if (known.length === 0) return `No event in this run has a value for “${field}:”`;
  const examples = known.slice(0, VALUES_LISTED).join(", ");
  const problem = value === "" ? `“${field}:” needs a value` : `No event in this run matches “${field}:${value}”`;
  return `${problem}. Valid values: ${examples}${known.length > VALUES_LISTED ? " …" : ""}`;
}

/** Quotes a value that contains white space, a comma or a quote. Quotes inside it are dropped. */
export const quoted = (value: string): string => (/[\s",]/.test(value) ? `"${value.replaceAll('"', "")}"` : value);
