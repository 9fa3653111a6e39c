/**
 * A slip is a common typing error in a scenario: a missing space after a colon, an invisible character, or quotes
 * and dashes from a word processor. The error that it causes is often confusing: `nodes:5` reads as one unknown
 * word. If an error's position overlaps a slip, the slip is reported instead, because its message says how to fix
 * the line.
 */
import type { Diagnostic } from "./diagnostics.ts";
import type { Source } from "./document.ts";

interface Slip {
  readonly pattern: RegExp;
  readonly message: (found: RegExpMatchArray) => string;
  readonly hint?: (found: RegExpMatchArray) => string | undefined;
}

/** Characters that look like a space or like nothing, by their names. */
const INVISIBLE: readonly (readonly [characters: string, name: string])[] = [
  ["\u00a0", "a no-break space"],
  ["\u202f\u2007", "a narrow no-break space"],
  ["\u3000", "a full-width space"],
  ["\u2000\u2001\u2002\u2003\u2004\u2005\u2006\u2008\u2009\u200a\u205f", "a special-width space"],
  ["\u200b\u200c\u200d\u2060\ufeff", "a zero-width character"],
  ["\u00ad", "a soft hyphen"],
  ["\u200e\u200f\u202a\u202b\u202c\u202d\u202e", "an invisible text direction mark"],
];
const LOOKS_LIKE_SPACE = /[\u00a0\u2000-\u200a\u202f\u205f\u3000]/;
const codeOf = (character: string): string =>
  `U+${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0")}`;

/** Slips that break the syntax of a line. The parser may notice one only several lines later. */
const lineSlips: readonly Slip[] = [
  { pattern: /^\s*(?:```|~~~).*/, message: () => "this line is a Markdown code fence: remove it" },
  {
    pattern: new RegExp(`[${INVISIBLE.map(([characters]) => characters).join("")}]`),
    message: ([character]) =>
      `found ${INVISIBLE.find(([characters]) => characters.includes(character))?.[1]} (${codeOf(character)})`,
    hint: ([character]) => (LOOKS_LIKE_SPACE.test(character) ? "replace it with an ordinary space" : "remove it"),
  },
  {
    pattern: /[：，]/,
    message: ([sign]) => `\`${sign}\` is a full-width ${sign === "：" ? "colon" : "comma"}`,
    hint: ([sign]) => `write ${sign === "：" ? "`:`" : "`,`"}`,
  },
  {
    // `key:value`, at the start of a line or inside braces. A URL or a Windows path does not match.
    pattern: /(?<=^\s*(?:- +)*|[{,]\s*)([A-Za-z][\w.]*):(?![\s/\\:]|$)([^\s,}\]]+)/,
    message: () => "a space is missing after the colon",
    hint: ([, key, value]) => `write \`${key}: ${value}\``,
  },
  { pattern: /(?<=^\s*)-(?=[A-Za-z{[])/, message: () => "a space is missing after the dash of this list item" },
  {
    pattern: /(?<=^\s*)[–—−•*](?=\s+\w)/,
    message: ([sign]) => `\`${sign}\` does not start a YAML list item`,
    hint: () => "write `-`",
  },
  {
    pattern: /(?<=^\s*)([A-Za-z][\w.]*)\s*=\s*(\S[^#]*)/,
    message: () => "YAML separates a key from its value with a colon, not `=`",
    hint: ([, key, value]) => `write \`${key}: ${value?.trim()}\``,
  },
];

/** Matches the unit of a quantity. */
const UNIT = String.raw`(?:[nuµμm]?s|m|h|%|ppm|ppb|[kKMG]i?B|B|[kKMGT]?bps|/(?:ms|s|m|h))(?![A-Za-z])`;
const NUMBER = String.raw`[-−–]?\d+(?:\.\d+)?`;

/** Common typing errors within a value. */
const valueSlips: readonly Slip[] = [
  {
    pattern: /(?<=[:[,{(-]\s*)[“”„‟‘’‚«»].*?[“”„‟‘’‚«»]/,
    message: () => "these are typographic quotes",
    hint: ([text]) => `write "${text.slice(1, -1)}"`,
  },
  {
    // `1-5ms`, `1ms to 5ms`
    pattern: new RegExp(`(?<![\\w.])(${NUMBER})(${UNIT})?\\s*(?:-|–|—|−|…|\\.{3,}|\\bto\\b|~)\\s*(${NUMBER})(${UNIT})`),
    message: () => "a range is written with two dots",
    hint: ([, from, unit, to, last]) => `write \`${from}${unit ?? last}..${to}${last}\``,
  },
  {
    // `1..5ms`
    pattern: new RegExp(`(?<![\\w.])(${NUMBER})\\s*\\.\\.\\s*(${NUMBER})(${UNIT})`),
    message: () => "both ends of a range need a unit",
    hint: ([, from, to, unit]) => `write \`${from}${unit}..${to}${unit}\``,
  },
  {
    // `1,5ms`. With three digits after it, as in `1,500ms`, the comma could also separate thousands.
    pattern: new RegExp(`(?<![\\w.,])([-−]?\\d+),(\\d+)\\s*(${UNIT})`),
    message: () => "use a decimal point, not a comma",
    hint: ([, whole, digits, unit]) =>
      digits!.length === 3 && whole !== "0"
        ? `write \`${whole}${digits}${unit}\`, or \`${whole}.${digits}${unit}\``
        : `write \`${whole}.${digits}${unit}\``,
  },
  {
    // `1,000`
    pattern: /(?<![\w.,])\d{1,3}(?:,\d{3})+(?![\w.,])/,
    message: () => "write the number without commas",
    hint: ([digits]) => `write \`${digits.replaceAll(",", "")}\``,
  },
  {
    // `5 %`, `100 / s`
    pattern: new RegExp(`${NUMBER}(?:\\s+%|\\s+/\\s*(?:ms|s|m|h)\\b|/\\s+(?:ms|s|m|h)\\b)`),
    message: () => "remove the space between the number and its unit",
    hint: ([text]) => `write \`${text.replace(/\s/g, "")}\``,
  },
  {
    pattern: new RegExp(`±\\s*(${NUMBER}${UNIT})`),
    message: () => "write both ends of the range instead of `±`",
    hint: ([, size]) => `write \`-${size}..${size}\``,
  },
  {
    pattern: new RegExp(`[−–—](${NUMBER}${UNIT})`),
    message: () => "this is a typographic dash, not a minus sign",
    hint: ([, size]) => `write \`-${size}\``,
  },
  {
    pattern: /[≥≤≠]/,
    message: ([sign]) => `\`${sign}\` is not a supported comparison operator`,
    hint: ([sign]) => `write \`${{ "≥": ">=", "≤": "<=" }[sign] ?? "!="}\``,
  },
];

/** An occurrence of a slip in a line. Columns start at 1. */
interface FoundSlip {
  readonly column: number;
  readonly length: number;
  readonly message: string;
  readonly hint?: string;
}

/** Longer lines were not typed by hand, and are not searched. */
const MAX_LINE_LENGTH = 1000;

/** Every match in the line, except those that overlap an earlier one. */
function slipsIn(line: string, slips: readonly Slip[]): FoundSlip[] {
  const found: FoundSlip[] = [];
  for (const { pattern, message, hint } of slips) {
    for (const match of line.matchAll(new RegExp(pattern, "g"))) {
      const column = match.index + 1;
      const { length } = match[0];
      if (found.some((other) => overlaps(other, column, length))) continue;

      const fix = hint?.(match);
      found.push({ column, length, message: message(match), ...(fix !== undefined && { hint: fix }) });
    }
  }
  return found;
}

const overlaps = (slip: FoundSlip, column: number, length: number): boolean =>
  column < slip.column + slip.length && slip.column < column + length;

/**
 * The slips in a diagnostic's line (`excerpt`). For a flag such as `--set`, `file` is the flag, and only values
 * count.
 */
function slipsAt({ file, excerpt = "" }: Diagnostic, source: Source): FoundSlip[] {
  const isScenario = file === source.file;
  if (!(isScenario || file.startsWith("--")) || excerpt.length > MAX_LINE_LENGTH) return [];

  const syntaxSlips = isScenario ? slipsIn(withoutQuoted(excerpt), lineSlips) : [];
  return [...syntaxSlips, ...slipsIn(excerpt.replace(/\s#.*/, ""), valueSlips)];
}

/** Replaces each diagnostic that overlaps a slip with that slip. A slip is reported once. */
export function withSlips(diagnostics: readonly Diagnostic[], source: Source): Diagnostic[] {
  const lines = new Map<string, { readonly slips: readonly FoundSlip[]; readonly reported: Set<FoundSlip> }>();
  const replaced = diagnostics.flatMap((diagnostic): Diagnostic[] => {
    const { file, line, excerpt = "", column, length = 1 } = diagnostic;
    const place = `${file}:${line}`;
    if (!lines.has(place)) lines.set(place, { slips: slipsAt(diagnostic, source), reported: new Set() });

    const { slips, reported } = lines.get(place)!;
    const slip = slips.find((candidate) => overlaps(candidate, column, Math.max(length, 1)));
    if (slip === undefined) return [diagnostic];
    if (reported.has(slip)) return [];
    reported.add(slip);
    return [{ file, line, ...slip, excerpt }];
  });

  // A slip in the next line can make a key appear to lack its value, so that error is dropped.
  return replaced.filter(
    ({ file, line, lacksValue }) => !lacksValue || !lines.get(`${file}:${line + 1}`)?.reported.size,
  );
}

/** In a file that is not valid YAML, the search stops after this many slips or lines. */
const MAX_SLIPS = 10;
const MAX_LINES = 5000;

/**
 * The errors for a text that is not valid YAML, or not a map. It searches every line for slips, because the parser
 * may report an error several lines after its cause. The parser's errors are kept, except for those near a slip.
 */
export function slipsOrElse(source: Source, parserErrors: readonly Diagnostic[]): Diagnostic[] {
  const slips: Diagnostic[] = [];
  let start = 0;
  for (const line of source.text.slice(source.offset).split("\n", MAX_LINES)) {
    const found = line.length > MAX_LINE_LENGTH ? [] : slipsIn(withoutQuoted(line), lineSlips);
    for (const { column, length, message, hint } of found) {
      slips.push(source.diagnostic(start + column - 1, start + column - 1 + length, message, hint));
    }
    start += line.length + 1;
    if (slips.length >= MAX_SLIPS) break;
  }

  const isNearSlip = ({ line }: Diagnostic): boolean =>
    slips.some((slip) => line >= slip.line - 1 && line <= slip.line + 2);
  const rest = parserErrors.filter((error) => !isNearSlip(error));
  return [...slips, ...withSlips(rest, source)].sort((a, b) => a.line - b.line);
}

/** Masks a line's quoted strings and its comment, so that columns stay the same. */
function withoutQuoted(line: string): string {
  return line.replace(/"(?:[^"\\]|\\.)*"|'[^']*'|(?<=^|\s)#.*/g, (text) => "_".repeat(text.length)).replace(/\r$/, "");
}
