/** A source file without its comments and strings, so that a word in one of them decides no verdict. */
import { parse, type ParserPlugin } from "@babel/parser";

type Token = { readonly type: string | { readonly label: string }; readonly start: number; readonly end: number };

const PROSE = new Set(["CommentLine", "CommentBlock", "string", "template", "regexp", "jsxText"]);
const bareCodeByText = new Map<string, string>();

function tokensOf(name: string, text: string): readonly Token[] {
  const plugins: ParserPlugin[] = ["typescript", "decorators-legacy", ...(name.endsWith("x") ? ["jsx" as const] : [])];
  try {
    return parse(text, { sourceType: "unambiguous", errorRecovery: true, tokens: true, plugins }).tokens ?? [];
  } catch {
    return []; // It has been bundled, so it is data, or its syntax is newer than the parser.
  }
}

/** Replaces comments, strings and regular expressions with spaces, so that lines and columns stay the same. */
export function bareCode({ name, text }: { readonly name: string; readonly text: string }): string {
  if (!bareCodeByText.has(text)) {
    let code = "";
    for (const { type, start, end } of tokensOf(name, text)) {
      if (PROSE.has(typeof type === "string" ? type : type.label)) {
        code += text.slice(code.length, start) + text.slice(start, end).replace(/./g, " ");
      }
    }
    bareCodeByText.set(text, code + text.slice(code.length));
  }
  return bareCodeByText.get(text) as string;
}
