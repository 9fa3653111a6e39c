/** Small pieces of Markdown. */
import { wrap } from "../text/layout.ts";

const COLUMNS = 120;

export const code = (text: string): string => `\`${text}\``;
export const codeList = (names: readonly string[]): string => names.map(code).join(", ");
export const prose = (text: string, indent = ""): string => wrap(text, COLUMNS - indent.length, indent);

/** Empty if there are no rows. */
export function table(columns: readonly string[], rows: readonly (readonly string[])[]): string {
  if (rows.length === 0) return "";
  const line = (cells: readonly string[]): string => `| ${cells.map(cell).join(" | ")} |`;
  return [columns, columns.map(() => "---"), ...rows].map(line).join("\n");
}

/** Terms with long explanations, which a table would squeeze on a narrow screen. */
export function definitions(rows: readonly (readonly string[])[]): string {
  return rows.map(([term, meaning = ""]) => `- ${prose(`${term}: ${inline(meaning)}`, "  ")}`).join("\n");
}

/** Outside code spans, `<name>` would be taken for an HTML tag and disappear. */
const inline = (text: string): string =>
  text.replace(/`[^`]*`|<(?=\w)/g, (match) => (match === "<" ? "\\<" : match)).replace(/\s+/g, " ");

const cell = (text: string): string => inline(text).replaceAll("|", "\\|");
