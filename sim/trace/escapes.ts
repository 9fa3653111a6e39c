/**
 * Undoes the escapes with which a secret may be written: those of JSON, URLs, HTML and Markdown. Every encoder escapes
 * other characters, so a text is decoded for the comparison, instead of listing the secret's encodings.
 *
 * A `+` and any run of white space become one space, as in a form or a wrapped line. A percent escape becomes a byte.
 */

const ESCAPE =
  /\\u[\da-f]{4}|\\x[\da-f]{2}|\\[nrt]|\\[^a-z\d\s]|%[\da-f]{2}|&(?:#x?[\da-f]{1,4}|amp|lt|gt|quot|apos);|\s{2,}|[+\n\r\t]/gi;
const ENTITIES: { readonly [name: string]: string } = { amp: "&", lt: "<", gt: ">", quot: '"', apos: "'" };

/** A URL inside JSON inside a log line has three layers, and a `+` needs one more. */
const MAX_LAYERS = 4;

const fromHex = (digits: string): string => String.fromCharCode(Number.parseInt(digits, 16));

/** Always one character. */
function characterOf(escape: string): string {
  if (escape[0] === "%") return fromHex(escape.slice(1));
  if (escape[0] === "&") {
    const name = escape.slice(1, -1);
    if (name[0] === "#") return String.fromCharCode(Number(`0${name.slice(1)}`));
    return Object.entries(ENTITIES).find(([entity]) => new RegExp(entity, "i").test(name))![1];
  }
  if (escape[0] !== "\\") return " ";
  if (escape.length > 2) return fromHex(escape.slice(2));
  return /[nrt]/i.test(escape) ? " " : escape[1]!;
}

/** The text, followed by what remains after each layer of escapes is undone. */
export function layersOf(text: string): string[] {
  const layers = [text];
  while (layers.length <= MAX_LAYERS) {
    const decoded = layers.at(-1)!.replace(ESCAPE, characterOf);
    if (decoded === layers.at(-1)) break;
    layers.push(decoded);
  }
  return layers;
}

/** Maps ascending positions in the layer after `text` to positions in `text`. */
export function positionsBefore(text: string, positions: readonly number[]): number[] {
  const escapes = text.matchAll(ESCAPE);
  let next = escapes.next();
  let removed = 0;
  return positions.map((position) => {
    for (; next.done !== true && next.value.index - removed < position; next = escapes.next()) {
      removed += next.value[0].length - 1;
    }
    return position + removed;
  });
}
