/** The loose values of Compose files and Dockerfiles. */

export type Fields = { readonly [key: string]: unknown };
export type Variables = { readonly [name: string]: string };

export const isMap = (value: unknown): value is Fields =>
  typeof value === "object" && value !== null && !Array.isArray(value);

export const fieldsOf = (value: unknown): Fields => (isMap(value) ? value : {});

export const listOf = (value: unknown): unknown[] => (value === undefined || value === null ? [] : [value].flat());

export const textOf = (value: unknown): string | undefined =>
  value === undefined || typeof value === "object" ? undefined : String(value);

/** Splits a command into words as a shell does, without expanding anything. */
export function wordsOf(line: string): string[] {
  const words = line.match(/(?:"(?:\\[^]|[^"\\])*"|'[^']*'|\\[^]|[^\s\\])+/g) ?? [];
  const quoting = /"((?:\\[^]|[^"\\])*)"|'([^']*)'|\\([^])/g;
  return words.map((word) =>
    word.replace(quoting, (_, double?: string, single?: string, escaped?: string) => {
      return double?.replace(/\\(["\\$`])/g, "$1") ?? single ?? escaped ?? "";
    }),
  );
}

/** A list, or a string of words. Undefined if the key is absent or null, which keeps the image's command. */
export function commandOf(value: unknown): string[] | undefined {
  if (Array.isArray(value)) return value.map(String);
  const line = textOf(value);
  return line === undefined ? undefined : wordsOf(line);
}

const REFERENCE = /\$(?:\$|([A-Za-z_]\w*)|\{([A-Za-z_]\w*)(?:(:?)([-+?])((?:\$\{[^{}]*\}|[^}])*))?\})/g;

/** Expands `$NAME`, `${NAME:-default}` and their variants, and adds the names without a value to `unset`. */
export function interpolated(text: string, variables: Variables, unset = new Set<string>()): string {
  return text.replace(REFERENCE, (_, bare?: string, braced?: string, colon?: string, operator?: string, word = "") => {
    const name = bare ?? braced;
    if (name === undefined) return "$";
    const value = Object.hasOwn(variables, name) ? variables[name] : undefined;
    const isSet = value !== undefined && !(colon === ":" && value === "");
    if (operator === "+") return isSet ? interpolated(word as string, variables, unset) : "";
    if (isSet) return value;
    if (operator === "-") return interpolated(word as string, variables, unset);
    unset.add(name);
    return "";
  });
}
