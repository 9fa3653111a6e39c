/** The search's ranking. VitePress sends each function's source to the browser, so each uses nothing outside it. */

/**
 * The words of a text. A heading or a query also becomes one token, which starts with `=`, so that a heading that
 * equals the query outranks a page that only repeats its words. Commas separate the names in a heading.
 */
export function searchTokens(text: string, field?: string): string[] {
  let phrases: string[] = [];
  if (field === "title") phrases = text.split(", ");
  else if (field === undefined) phrases = [text];

  const [words = [], ...ofPhrases] = [text, ...phrases].map((part) => part.match(/[\p{L}\p{N}]+/gu) ?? []);
  return [...words, ...ofPhrases.map((phraseWords) => `=${phraseWords.join(" ")}`)];
}

/**
 * A token as the search indexes it, or null for one that only makes a sentence of a question. "How do I attach a
 * debugger" becomes "attach debug".
 */
export function searchTerm(token: string): string | null {
  const fillers =
    "a about an and are as at be by can could did do does for from get have how i if in into is it its me my of on " +
    "or our should that the their there this to use want was we what where which who why will with would you your";
  const words = token.toLowerCase().match(/[^= ]+/g) ?? [];
  const stems = words
    .filter((word) => !fillers.split(" ").includes(word))
    // As a prefix, "mac" would find every "machine".
    .map((word) => word.replace(/^(macs?|macbook|osx)$/, "macos"))
    // Crude stemming: first plurals ("retries" to "retry"), then endings and doubled letters ("debugger" to "debug").
    .map((word) => word.replace(/(?<=\w{2})ies$/, "y").replace(/(?<=\w{2}[^siu])s$/, ""))
    .map((word) => word.replace(/(?<=\w{4})(ing|ed|er|e)$/, "").replace(/(?<=\w{2})([bgnpt])\1$/, "$1"));
  // A heading may consist of such words alone: "What if".
  if (stems.length === 0) return token.startsWith("=") && words.length > 0 ? `=${words.join(" ")}=` : null;
  // The closing mark keeps a whole heading from matching as a prefix of a longer one.
  return token.startsWith("=") ? `=${stems.join(" ")}=` : stems.join(" ");
}

/** Only words may be misspelt: a whole heading must match exactly. */
export function searchFuzziness(term: string): number | false {
  return term.startsWith("=") ? false : 0.2;
}

/** A definition comes first, and the pages for contributors come last. */
export function searchBoost(section: string, term: string): number {
  if (/^\/(test|sim|CHANGELOG)\b/.test(section)) return 0.3;
  return term.startsWith("=") && section.includes("/glossary.") ? 10 : 1;
}
