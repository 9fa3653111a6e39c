/**
 * A word as the search indexes it, or null for one that only makes a sentence of a question. "How do I attach a
 * debugger" becomes "attach debug". VitePress sends this function's source to the browser, so it uses nothing outside it.
 */
export function searchTerm(word: string): string | null {
  const fillers =
    "a about an and are as at be by can could did do does for from get have how i if in into is it its me my of on " +
    "or our should that the their there this to use want was we what where which who why will with would you your";
  // As a prefix, "mac" would find every "machine".
  const term = word.toLowerCase().replace(/^(macs?|macbook|osx)$/, "macos");
  if (fillers.split(" ").includes(term)) return null;
  const singular = term.replace(/(?<=\w{2})ies$/, "y").replace(/(?<=\w{2}[^siu])s$/, "");
  return singular.replace(/(?<=\w{4})(ing|ed|er|e)$/, "").replace(/(?<=\w{2})([bgnpt])\1$/, "$1");
}
