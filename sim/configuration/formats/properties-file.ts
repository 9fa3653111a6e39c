/** The format of `java.util.Properties`, in which Kafka and many other systems are configured. */

export interface PropertyLine {
  readonly name: string;
  /** Without surrounding space, which Kafka also drops. */
  readonly value: string;
  /** Where its logical line starts in the text, and where the first physical line ends. */
  readonly from: number;
  readonly to: number;
}

const ESCAPES: { readonly [letter: string]: string } = { t: "\t", n: "\n", r: "\r", f: "\f" };

const unescaped = (text: string): string =>
  text.replace(/\\(u[\da-fA-F]{4}|.?)/gs, (_, escape: string) =>
    escape.length > 1 ? String.fromCharCode(parseInt(escape.slice(1), 16)) : (ESCAPES[escape] ?? escape),
  );

/** An odd number of backslashes at its end continues a line. */
function continues(line: string): boolean {
  let count = 0;
  while (line[line.length - 1 - count] === "\\") count += 1;
  return count % 2 === 1;
}

/** The name ends at the first `=`, `:` or space that is not escaped. */
function split(line: string): Pick<PropertyLine, "name" | "value"> {
  let end = 0;
  while (end < line.length && !/[=:\s]/.test(line[end]!)) end += line[end] === "\\" ? 2 : 1;
  return { name: unescaped(line.slice(0, end)), value: unescaped(line.slice(end).replace(/^\s*[=:]?/, "")).trim() };
}

/** Every property in the order of the text, repeats included. */
export function readProperties(text: string): PropertyLine[] {
  const found: PropertyLine[] = [];
  let open: { text: string; from: number; to: number } | undefined;
  for (const { 1: physical = "", index } of text.matchAll(/([^\r\n]*)(?:\r\n?|\n|$)/g)) {
    const line = physical.trimStart();
    if (open === undefined && /^([#!]|$)/.test(line)) continue;
    const to = index + physical.length;
    open ??= { text: "", from: to - line.length, to };
    open.text += continues(line) ? line.slice(0, -1) : line;
    if (continues(line)) continue;
    found.push({ ...split(open.text), from: open.from, to: open.to });
    open = undefined;
  }
  return found;
}
