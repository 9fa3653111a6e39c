/** Shortens text for a label or a sentence. */

/** The first `length` characters, less a word that they would split. A very long word is split all the same. */
export function leadingWords(text: string, length: number): string {
  if (text.length <= length) return text;
  const space = text.lastIndexOf(" ", length);
  return (space >= length / 2 ? text.slice(0, space) : text.slice(0, length)).trimEnd();
}

/** At most `length` characters, the last of which is `…` if any are left out. */
export const shorten = (text: string, length: number): string =>
  text.length <= length ? text : `${leadingWords(text, length - 1)}…`;

/** Keeps at most `head` characters of the start and `tail` of the end. */
export function shortenMiddle(text: string, head: number, tail: number): string {
  if (text.length <= head + tail + 5) return text;
  const start = text.length - tail;
  const space = text.indexOf(" ", start - 1);
  return `${leadingWords(text, head)} … ${text.slice(space >= 0 && space < start + tail / 2 ? space + 1 : start)}`;
}
