/** What GitHub reads: workflow commands, which it shows as annotations, and cells of tables in Markdown. */

/** A workflow command. What its text and its properties may not hold stands there by its code. */
export function command(level: string, file: string | undefined, title: string, message: string): string {
  const escape = (text: string): string => text.replaceAll("%", "%25").replaceAll("\r", "%0D").replaceAll("\n", "%0A");
  const property = (text: string): string => escape(text).replaceAll(":", "%3A").replaceAll(",", "%2C");
  const properties = [...(file === undefined ? [] : [`file=${property(file)}`]), `title=${property(title)}`];
  return `::${level} ${properties.join(",")}::${escape(message)}`;
}

/** A text on one line, as in a cell of a table. Nothing in it becomes HTML, a link, a formula or emphasis. */
export function tableCell(text: string): string {
  return text.replace(/\s+/g, " ").replace(/[\\|<&`*~$[]|(?<![\p{L}\d])_|_(?![\p{L}\d])/gu, "\\$&");
}

/** A code span in a cell of a table. */
export function codeCell(text: string): string {
  return text.includes("`") || text === "" ? tableCell(text) : `\`${text.replace(/\s+/g, " ").replaceAll("|", "\\|")}\``;
}
