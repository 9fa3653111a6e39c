/**
 * Detects the number format of a CSV table: `1.5` or `1,5`, and `1,234.5`, `1.234,5` or `1 234,5`. A table must use
 * one format. `1,234` alone is ambiguous, so the decimal mark is taken from numbers that have one reading, such as
 * `1,5`.
 */
import type { Cell, Separator } from "./csv.ts";

export type Decimal = "." | ",";

/** Matches a thousands separator other than a dot or a comma, as in `1 234` and `1'234`. */
const GAP = "['’\\u0020\\u00a0\\u2009\\u202f](?=\\d{3}(?!\\d))";
const GAPS = new RegExp(GAP, "g");
/** Captures a sign, the digits with their marks, and a trailing mark as in `5.`. An exponent or a unit may follow. */
const NUMBER = new RegExp(`^([-+−]?)(\\d+(?:${GAP}\\d+)*(?:[.,]\\d+)*|[.,]\\d+)([.,]?)`);

/** The decimal mark, or else a cell that is ambiguous or contradicts earlier ones. */
export type Found = { readonly decimal: Decimal } | { readonly doubtful: Cell; readonly why: string };

export const DECIMAL_HINT = "declare the decimal mark on the first line: `# decimal: .` or `# decimal: ,`";

/** The decimal mark that a `# decimal:` comment declares. */
export function statedDecimal(comments: readonly Cell[]): { readonly decimal: Decimal } | undefined {
  const stated = comments
    .map(({ text }) => /^decimal:\s*([.,])$/.exec(text)?.[1])
    .find((decimal) => decimal !== undefined);
  return stated === undefined ? undefined : { decimal: stated as Decimal };
}

/** Infers the decimal mark from a table's cells. */
export function decimalOf(cells: readonly Cell[], separator: Separator): Found {
  let certainDecimal: Decimal | undefined;
  const ambiguous: { readonly [mark in Decimal]: Cell[] } = { ".": [], ",": [] };
  let hasInteger = false;

  for (const cell of cells) {
    const digits = NUMBER.exec(cell.text)?.[2]?.replace(GAPS, "");
    if (digits === undefined) continue;

    const mark = markIn(digits);
    if (mark === undefined) hasInteger = true;
    else if (!mark.isSure) ambiguous[mark.decimal].push(cell);
    else if (certainDecimal === undefined || certainDecimal === mark.decimal) certainDecimal = mark.decimal;
    else return { doubtful: cell, why: `\`${cell.text}\` uses a different decimal mark from the numbers above it` };
  }

  return certainDecimal === undefined ? guessDecimal(ambiguous, separator, hasInteger) : { decimal: certainDecimal };
}

/** A number's decimal mark, and whether it is certainly not a thousands separator. Undefined if it has no mark. */
function markIn(digits: string): { readonly decimal: Decimal; readonly isSure: boolean } | undefined {
  const dot = digits.lastIndexOf(".");
  const comma = digits.lastIndexOf(",");
  if (dot === -1 && comma === -1) return undefined;
  const last = dot > comma ? "." : ",";
  if (dot !== -1 && comma !== -1) return { decimal: last, isSure: true };

  const [before = "", after = "", more] = digits.split(last);
  // A mark that occurs twice separates thousands.
  if (more !== undefined) return { decimal: last === "." ? "," : ".", isSure: true };
  // `1,234` could, but `1234,567`, `1,23` and `0,234` could not.
  const couldSeparateThousands = after.length === 3 && before.length <= 3 && !/^0?$/.test(before);
  return { decimal: last, isSure: !couldSeparateThousands };
}

/** Guesses the decimal mark if every number is ambiguous, like `1.234` and `1,234`. */
function guessDecimal(
  ambiguous: { readonly [mark in Decimal]: readonly Cell[] },
  separator: Separator,
  hasInteger: boolean,
): Found {
  const [ambiguousDot] = ambiguous["."];
  const [ambiguousComma] = ambiguous[","];
  const doubt = (cell: Cell): Found => ({
    doubtful: cell,
    why: `\`${cell.text}\` is ambiguous: it could be ${cell.text.replace(/[.,]/, "")} or ${cell.text.replace(",", ".")}`,
  });

  if (ambiguousDot !== undefined && ambiguousComma !== undefined) return doubt(ambiguousDot);
  // A file that separates its cells by semicolons usually does so because it has decimal commas.
  if (ambiguousComma !== undefined) return separator === ";" ? { decimal: "," } : doubt(ambiguousComma);
  // In such a file, `1.234` beside plain integers could be a thousand. Anywhere else, a dot is a decimal point.
  return ambiguousDot !== undefined && separator === ";" && hasInteger ? doubt(ambiguousDot) : { decimal: "." };
}

/** Rewrites a leading number with a decimal point and no thousands separators. Any other text is unchanged. */
export function plainNumber(text: string, decimal: Decimal): string {
  const thousands = decimal === "." ? /,(?=\d{3}(?!\d))/g : /\.(?=\d{3}(?!\d))/g;
  return text.replace(NUMBER, (_, sign: string, digits: string, end: string) => {
    const [whole = "", ...decimals] = digits.replace(GAPS, "").split(decimal);
    const number = [whole.replace(thousands, ""), ...decimals].join(".");
    return `${sign.replace("−", "-")}${number}${end === decimal ? "." : end}`;
  });
}
