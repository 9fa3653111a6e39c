/** PromQL's durations, numbers, strings and regular expressions. */

const DURATION = /^(?:(\d+)y)?(?:(\d+)w)?(?:(\d+)d)?(?:(\d+)h)?(?:(\d+)m)?(?:(\d+)s)?(?:(\d+)ms)?$/;
const DAY_MS = 86_400_000;
const UNITS_MS = [365 * DAY_MS, 7 * DAY_MS, DAY_MS, 3_600_000, 60_000, 1000, 1];

/** `1h30m` in milliseconds. Undefined if the text is no Prometheus duration. */
export function durationMs(text: string): number | undefined {
  if (text === "0") return 0;
  const match = text === "" ? null : DURATION.exec(text);
  return match === null ? undefined : UNITS_MS.reduce((sum, unit, at) => sum + unit * Number(match[at + 1] ?? 0), 0);
}

/** An unsigned number. A duration counts in seconds. */
export function numberOf(text: string): number {
  if (/^inf$/i.test(text)) return Infinity;
  if (/^0[0-7]+$/.test(text)) return Number.parseInt(text, 8);
  const ms = durationMs(text);
  return ms === undefined ? Number(text.replaceAll("_", "")) : ms / 1000;
}

const ESCAPES = new Map(
  Object.entries({ a: "\x07", b: "\b", f: "\f", n: "\n", r: "\r", t: "\t", v: "\v", "\\": "\\" }),
);

/** The value of a quoted string, with Go's escapes. Throws a SyntaxError. */
export function stringOf(text: string): string {
  if (text.startsWith("`")) return text.slice(1, -1);
  if (!/^("([^"\\]|\\.)*"|'([^'\\]|\\.)*')$/s.test(text)) throw new SyntaxError("this string is never closed");
  return text.slice(1, -1).replace(/\\(x[\da-fA-F]{2}|u[\da-fA-F]{4}|[0-7]{3}|.)/gs, (whole, code: string) => {
    if (code.length > 1) return String.fromCharCode(/^\d/.test(code) ? parseInt(code, 8) : parseInt(code.slice(1), 16));
    const character = code === text[0] ? code : ESCAPES.get(code);
    if (character === undefined) throw new SyntaxError(`unknown escape sequence ${whole}; write \\${whole}`);
    return character;
  });
}

/** Syntax that RE2 lacks. */
const INVALID = /^(\\[1-9k]|\(\?<?[=!])/;
/** Syntax of RE2 that JavaScript lacks, or that means something else there. */
const UNSUPPORTED = /^(\\[pPAzQEC]|\[:\w+:\]|\(\?[imsU-]+[:)])/;

export class UnsupportedSyntax extends SyntaxError {}

/** A pattern that must match a whole label value. Throws a SyntaxError. */
export function patternOf(text: string): RegExp {
  const ignoresCase = text.startsWith("(?i)");
  const source = text.slice(ignoresCase ? "(?i)".length : 0).replaceAll("(?P<", "(?<");
  for (const [piece] of source.matchAll(/\\.|\(\?<?[=!]|\[:\w+:\]|\(\?[imsU-]+[:)]/gs)) {
    const message = `${piece} is not supported in a regular expression`;
    if (INVALID.test(piece)) throw new SyntaxError(message);
    if (UNSUPPORTED.test(piece)) throw new UnsupportedSyntax(message);
  }
  try {
    // Compiled alone first, because `a)(b` would be balanced inside the anchors.
    return new RegExp(`^(?:${new RegExp(source).source})$`, ignoresCase ? "i" : "");
  } catch {
    throw new SyntaxError("this is not a valid regular expression");
  }
}
