/** Splits a command into words as Compose does: with a shell's quotes and backslashes, and without expanding anything. */

const PIECE = /"((?:\\[^]|[^"\\])*)"|'([^']*)'|\\([^])|(\s+)|([^\s"'\\]+)/y;

/** Undefined if a quote is not closed, or the line ends in a backslash. */
export function splitWords(line: string): string[] | undefined {
  const words: string[] = [];
  let word: string | undefined;
  for (PIECE.lastIndex = 0; PIECE.lastIndex < line.length;) {
    const match = PIECE.exec(line);
    if (match === null) return undefined;
    const [, double, single, escaped, space, plain] = match;
    if (space === undefined) word = (word ?? "") + (double?.replace(/\\([^])/g, "$1") ?? single ?? escaped ?? plain);
    else if (word !== undefined) {
      words.push(word);
      word = undefined;
    }
  }
  return word === undefined ? words : [...words, word];
}
