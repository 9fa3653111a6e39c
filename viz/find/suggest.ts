/** Suggests completions for a word in the filter, from the values that occur in the run. */
import { fieldNames, fields, partsOf, quoted, startsWith, tokensOf, type Vocabulary } from "./query.ts";

export interface Suggestion {
  /** The field's whole text and the caret's position, after the suggestion is accepted. */
  readonly text: string;
  readonly caret: number;
  /** The suggested word and its description. */
  readonly word: string;
  readonly about: string;
}

const MOST = 12;

/** The suggestions for the word at the caret. For an empty word, they are the names of all fields. */
export function suggestionsFor(text: string, caret: number, vocabulary: Vocabulary): readonly Suggestion[] {
  const token = tokensOf(text).find(({ from, to }) => from < caret && caret <= to) ?? {
    text: "",
    from: caret,
    to: caret,
  };
  const { isNot, name, value } = partsOf(token.text);
  const negation = isNot || token.text === "-" ? "-" : "";
  const prefix = token.text === "-" ? "" : value;

  const suggest = (word: string, about: string): Suggestion => {
    // A complete word gets a trailing space, so that the user can type the next.
    const whole = word.endsWith(":") || text[token.to] === " " ? word : `${word} `;
    return {
      text: text.slice(0, token.from) + whole + text.slice(token.to),
      caret: token.from + whole.length,
      word,
      about,
    };
  };

  const field = fieldNames.find((fieldName) => fieldName === name);
  if (field !== undefined) {
    // In `node:n1,n`, the earlier values are `n1,` and only `n` is completed.
    const earlierValues = value.startsWith('"') ? "" : value.slice(0, value.lastIndexOf(",") + 1);
    const typedValue = value.slice(earlierValues.length).replaceAll('"', "");
    const known = vocabulary[field].values.filter(
      (candidate) => startsWith(candidate, typedValue) && !earlierValues.split(",").includes(candidate),
    );
    // A value that is already complete needs no suggestion.
    return known.length === 1 && known[0] === typedValue
      ? []
      : known
          .slice(0, MOST)
          .map((candidate) => suggest(`${negation}${field}:${earlierValues}${quoted(candidate)}`, ""));
  }
  if (name !== undefined) return [];

  const names = fieldNames
    .filter((fieldName) => startsWith(fieldName, prefix))
    .map((fieldName) => suggest(`${negation}${fieldName}:`, fields[fieldName]));
  if (prefix === "") return names;
  // Also match values, so that the user need not know which field has them.
  const values = (["node", "type", "kind", "key"] as const).flatMap((fieldName) =>
    vocabulary[fieldName].values
      .filter((known) => startsWith(known, prefix))
      .slice(0, 4)
      .map((known) => suggest(`${negation}${fieldName}:${quoted(known)}`, fields[fieldName])),
  );
  return [...names, ...values].slice(0, MOST);
}
