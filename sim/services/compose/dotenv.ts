/** `.env` and `env_file` in Compose's format. It differs from Node's: it expands variables, and `a#b` is no comment. */
import { InputError } from "../../scenario/reading/diagnostics.ts";
import type { Source } from "../../scenario/reading/document.ts";
import { interpolated } from "./interpolate.ts";
import type { Variables } from "./values.ts";

const SKIPPED = /(?:\s|#.*)*/y;
const NAME = /(?:export[ \t]+)?([\p{L}\p{N}_.[\]-]+)[ \t]*(?:([=:])[ \t]*|(?=\n|$))/uy;
const VALUE = /"((?:\\[^]|[^"\\])*)"|'((?:\\[^]|[^'\\])*)'|(?!["'])([^\n]*)/y;
const ESCAPE = /\\(?:0([0-7]{3})|([^]))/g;
const ESCAPED: Variables = {
  a: "\u0007",
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
  v: "\v",
  $: "$$",
  '"': '"',
  "\\": "\\",
};

const unescaped = (text: string): string =>
  text.replace(ESCAPE, (whole, octal?: string, letter = "") =>
    octal === undefined ? (ESCAPED[letter] ?? whole) : String.fromCodePoint(Number.parseInt(octal, 8)),
  );

function matchAt(pattern: RegExp, text: string, at: number): RegExpExecArray | null {
  pattern.lastIndex = at;
  return pattern.exec(text);
}

/** The message has no excerpt, because the line may be a secret. */
function lineError(source: Source, at: number, message: string): InputError {
  const { file, line, column } = source.diagnostic(at, at + 1, message);
  return new InputError([{ file, line, column, message }]);
}

/**
 * A reference looks in `outer` first, then in `earlier` and the lines above it. A name without a value takes that of
 * `outer`. Throws an InputError.
 */
export function parseDotEnv(source: Source, outer: Variables, earlier: Variables = {}): Variables {
  const { text } = source;
  const found = new Map<string, string>();
  const scope: { [name: string]: string } = Object.assign(Object.create(null), earlier, outer);
  const skip = (from: number): number => from + (matchAt(SKIPPED, text, from)?.[0].length ?? 0);
  for (let at = skip(0); at < text.length; at = skip(at)) {
    const [start = "", name, sign] = matchAt(NAME, text, at) ?? [];
    if (name === undefined) throw lineError(source, at, "expected NAME=VALUE; a name cannot contain spaces or quotes");
    at += start.length;
    if (sign === undefined) {
      if (Object.hasOwn(outer, name)) found.set(name, outer[name] as string);
      continue;
    }
    const [whole, double, single, plain = ""] = matchAt(VALUE, text, at) ?? [];
    if (whole === undefined) throw lineError(source, at, `the quote in the value of ${name} is never closed`);
    const template = double === undefined ? (plain.split(" #")[0] as string).trimEnd() : unescaped(double);
    const value =
      single?.replace(/\\[^]/g, (pair) => (pair === "\\'" ? "'" : pair)) ??
      interpolated(template, scope, (problem) => {
        if (problem.kind === "required") throw lineError(source, at, `${name} needs the variable ${problem.name}`);
        if (problem.kind === "malformed") throw lineError(source, at, `${name} has a malformed \`\${…}\``);
      });
    found.set(name, value);
    if (!Object.hasOwn(outer, name)) scope[name] = value;
    at += whole.length;
  }
  return Object.fromEntries(found);
}

/** `format: raw`, which is that of `docker run --env-file`. */
export function parseRawEnv({ text }: Source, outer: Variables): Variables {
  const lines = text.split("\n").map((line) => line.trimStart());
  return Object.fromEntries(
    lines
      .filter((line) => line !== "" && !line.startsWith("#"))
      .flatMap((line): string[][] => {
        if (line.includes("=")) return [line.split(/=(.*)/s, 2)];
        return Object.hasOwn(outer, line) ? [[line, outer[line] as string]] : [];
      }),
  );
}
