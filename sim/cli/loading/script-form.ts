/**
 * Turns a built chunk from a module into a script, because V8 can save a script's bytecode after it has run.
 *
 *     import { a, b as c } from "./x.js";        var { a, b: c } = await __import("./x.js");
 *     import("./y.js");                          __import("./y.js");
 *     export { c as d };                         return { d: c };
 *
 * It supports the forms that esbuild writes, in which one list of exports ends the chunk. Every statement stays on its
 * line, so stack traces and source maps still fit. An import becomes a copy, so no chunk may reassign an export.
 */
import { parse, type ImportSpecifier } from "es-module-lexer/js";

export type Exports = { readonly [name: string]: unknown };

/** What the script evaluates to. */
export type ChunkFunction = (load: (specifier: string) => Promise<Exports>, meta: { url: string }) => Promise<Exports>;

interface Edit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

/** The lexer's marks in `d`, which otherwise is the position of a dynamic import's parenthesis. */
const STATIC_IMPORT = -1;
const IMPORT_META = -2;

/** Captures the default import, the namespace and the named imports. */
const IMPORTED_NAMES = /^import\s*([\w$]+)?[\s,]*(?:\*\s*as\s+([\w$]+)|\{([^}]*)\})?/;

function staticImport(statement: string, specifier: string | undefined): string {
  const [, defaultName, namespace, names = ""] = IMPORTED_NAMES.exec(statement)!;
  const defaultField = defaultName === undefined ? "" : `default: ${defaultName},`;
  const namedFields = names.replace(/\s+/g, " ").replaceAll(" as ", ": ");
  return `var ${namespace ?? `{${defaultField}${namedFields}}`} = await __import(${JSON.stringify(specifier)})`;
}

function importEdit(source: string, { d: mark, ss: start, se: end, n: specifier }: ImportSpecifier): Edit {
  if (mark === IMPORT_META) return { start, end, text: "__importMeta" };
  if (mark === STATIC_IMPORT) return { start, end, text: staticImport(source.slice(start, end), specifier) };
  return { start, end: mark, text: "__import" };
}

export function scriptOf(source: string): string {
  const [imports, exports] = parse(source);
  const edits = imports.map((imported) => importEdit(source, imported));
  if (exports[0] !== undefined) {
    const { ss: start } = exports[0];
    const fields = exports.map(({ n: name, ln: local }) => `${name}: ${local}`);
    edits.push({ start, end: source.indexOf("}", start) + 1, text: `return {${fields.join()}}` });
  }

  let body = "";
  let copiedUpTo = 0;
  for (const { start, end, text } of edits) {
    const lineBreaks = source.slice(start, end).replace(/[^\n]/g, "");
    body += source.slice(copiedUpTo, start) + text + lineBreaks;
    copiedUpTo = end;
  }
  return `(async function (__import, __importMeta) {"use strict";${body}${source.slice(copiedUpTo)}\nreturn {}})`;
}
