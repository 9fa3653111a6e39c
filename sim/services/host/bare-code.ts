/** A source file without its comments and strings, so that a word in one of them decides no verdict. */
import { parse, type ParserPlugin } from "@babel/parser";

type Token = { readonly type: string | { readonly label: string }; readonly start: number; readonly end: number };

const PROSE = new Set(["CommentLine", "CommentBlock", "string", "template", "regexp", "jsxText"]);
const known = new Map<string, string>();

function tokensOf(name: string, text: string): readonly Token[] {
  const plugins: ParserPlugin[] = ["typescript", "decorators-legacy", ...(name.endsWith("x") ? ["jsx" as const] : [])];
  try {
    return parse(text, { sourceType: "unambiguous", errorRecovery: true, tokens: true, plugins }).tokens ?? [];
  } catch {
    return []; // It has been bundled, so it is data, or its syntax is newer than the parser.
  }
}

/** Lines and columns stay. */
export function bareCode({ name, text }: { readonly name: string; readonly text: string }): string {
  if (!known.has(text)) {
    let code = "";
    for (const { type, start, end } of tokensOf(name, text)) {
      if (PROSE.has(typeof type === "string" ? type : type.label)) {
        code += text.slice(code.length, start) + text.slice(start, end).replace(/./g, " ");
      }
    }
    known.set(text, code + text.slice(code.length));
  }
  return known.get(text) as string;
}
