/** Keeps a figure on one line: a number stays with the word before it, and a count with the word after it. */

/** Wrapping breaks only at spaces, and this is as wide as one. */
const GLUE = "\u00a0";
const SPACES_IN_FIGURES = /(?<=[\w:]) (?=≥?\d)|(?<=\b\d+) (?=\w)/g;
/** In a narrower terminal, "1,200 of 3,339 operations" may not fit beside its label. */
const LEAST_COLUMNS = 60;

/** `layOut` wraps its texts after passing each through `keep`. */
export function keepingFigures(columns: number, layOut: (keep: (text: string) => string) => string[]): string[] {
  const keep = (text: string): string => (columns < LEAST_COLUMNS ? text : text.replace(SPACES_IN_FIGURES, GLUE));
  return layOut(keep).map((line) => line.replaceAll(GLUE, " "));
}
