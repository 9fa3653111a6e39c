/** Splits a line of a scenario into pieces for syntax colouring. */

export interface Piece {
  readonly kind: "key" | "text" | "comment" | "plain";
  readonly words: string;
}

/**
 * Its three groups are a quoted string, a comment and a key. A key precedes `:`, and starts a line or follows `- `,
 * `{` or `,`. In `- { crash: "n1" } # why`, it matches `crash`, `"n1"` and `# why`.
 */
const PIECES = /("(?:[^"\\]|\\.)*"|'(?:[^']|'')*')|((?<=^|\s)#.*)|((?<=^\s*(?:- +)*|[{,]\s*)[\w./-]+(?=:(?:\s|$)))/g;

export function piecesOf(line: string): readonly Piece[] {
  const pieces: Piece[] = [];
  let at = 0;
  for (const found of line.matchAll(PIECES)) {
    if (found.index > at) pieces.push({ kind: "plain", words: line.slice(at, found.index) });

    let kind: Piece["kind"] = "key";
    if (found[1] !== undefined) kind = "text";
    else if (found[2] !== undefined) kind = "comment";
    pieces.push({ kind, words: found[0] });
    at = found.index + found[0].length;
  }
  if (at < line.length) pieces.push({ kind: "plain", words: line.slice(at) });
  return pieces;
}
