/** What GitHub reads: workflow commands, which it shows as annotations, and cells of tables in Markdown. */

/** A workflow command. What its text and its properties may not hold stands there by its code. */
export function command(level: string, file: string | undefined, title: string, message: string): string {
  const escape = (text: string): string => text.replaceAll("%", "%25").replaceAll("\r", "%0D").replaceAll("\n", "%0A");
  const property = (text: string): string => escape(text).replaceAll(":", "%3A").replaceAll(",", "%2C");
  const properties = [...(file === undefined ? [] : [`file=${property(file)}`]), `title=${property(title)}`];
  return `::${level} ${properties.join(",")}::${escape(message)}`;
}

/** A web address, with any balanced parentheses, and without the punctuation of the sentence around it. */
const ADDRESS = /(\b(?:(?:https?|ftp):\/\/|www\.)(?:[^\s<>()`"]|\([^\s<>()`"]*\))+(?<![.,:;!?'*\]]))/i;

const escaped = (text: string): string => text.replace(/[\\|<&`*~$[]|(?<![\p{L}\d])_|_(?![\p{L}\d])/gu, "\\$&");

/** GitHub links a bare address and keeps its backslashes, so it cannot be escaped. Angle brackets protect it instead. */
function linked(address: string): string {
  const target = address.replace(/[\\|]/g, encodeURIComponent);
  return /^www\./i.test(address) ? `[${escaped(address).replaceAll("]", "\\]")}](<http://${target}>)` : `<${target}>`;
}

/** A text on one line, as in a cell of a table. Nothing in it becomes HTML, a formula or emphasis. Only addresses link. */
export function tableCell(text: string): string {
  const parts = text.replace(/\s+/g, " ").split(ADDRESS);
  return parts.map((part, index) => (index % 2 === 0 ? escaped(part) : linked(part))).join("");
}

/** A code span in a cell of a table. */
export function codeCell(text: string): string {
  return text.includes("`") || text === "" ? tableCell(text) : `\`${text.replace(/\s+/g, " ").replaceAll("|", "\\|")}\``;
}
