/** Finds comma operators in C. GCC has no warning for them. The bodies of macros are not looked at. */

/** Comments, preprocessor lines and literals are one token each. */
const TOKEN = /\/\*[^]*?\*\/|\/\/.*|^[ \t]*#(?:.*\\\n)*.*|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|\w+|\S/gm;
const CONTROL = /^(if|while|for|switch|EACH\w*)$/;
const KEYWORD = /^(if|while|for|switch|return|else|do)$/;
const NAME = /^[a-z_]\w*$/i;

interface Scope {
  /** In a list, a comma separates arguments, parameters or initializers. */
  readonly kind: "list" | "expression" | "statements";
  /** The token before its opening bracket. */
  readonly opener: string;
  /** The tokens of its current statement that are not in brackets. */
  words: string[];
}

/** Two names in a row, perhaps with stars between them, start no expression. */
const isDeclaration = ([first = "", ...rest]: string[]): boolean =>
  /^(struct|union|enum)$/.test(first) ||
  (NAME.test(first) && first !== "return" && NAME.test(rest.find((word) => word !== "*") ?? ""));

function kindOf(bracket: string, previous: string, outer: Scope, closed: Scope | undefined): Scope["kind"] {
  if (bracket === "[") return "expression";
  if (bracket === "{") {
    const isLiteral = previous === ")" && closed?.kind === "expression" && !CONTROL.test(closed.opener);
    return isLiteral || previous === "=" || outer.kind === "list" || outer.words.includes("enum")
      ? "list"
      : "statements";
  }
  if (previous === "(" && outer.opener === "__attribute__") return "list";
  if (previous === "for") return "statements";
  if (previous === ")") return CONTROL.test(closed?.opener ?? "") ? "expression" : "list";
  return previous === "]" || (NAME.test(previous) && !KEYWORD.test(previous)) ? "list" : "expression";
}

function endsStatement(token: string, { words }: Scope, closed: Scope | undefined): boolean {
  if (token === ")") return CONTROL.test(closed?.opener ?? "");
  if (token === "}") return closed?.kind === "statements" && !words.includes("struct") && !words.includes("union");
  return /^(;|else|do)$/.test(token) || (token === ":" && /^(case|default)$/.test(words[0] ?? ""));
}

/** Their line numbers. */
export function commaOperators(source: string): number[] {
  const scopes: Scope[] = [{ kind: "list", opener: "", words: [] }];
  const lines = new Set<number>();
  let [previous, closed]: [string, Scope | undefined] = ["", undefined];
  for (const { 0: token, index } of source.matchAll(TOKEN)) {
    if (/^(\/[*/]|\s*#)/.test(token)) continue;
    if (")]}".includes(token)) closed = scopes.pop();
    const scope = scopes.at(-1) as Scope;
    const isOperator = scope.kind === "expression" || (scope.kind === "statements" && !isDeclaration(scope.words));
    if (token === "," && isOperator) lines.add(source.slice(0, index).split("\n").length);
    if ("([{".includes(token)) {
      const isBody = token === "{" && scopes.length === 1 && previous === ")";
      scopes.push({
        kind: isBody ? "statements" : kindOf(token, previous, scope, closed),
        opener: previous,
        words: [],
      });
    }
    scope.words = endsStatement(token, scope, closed) ? [] : [...scope.words, token];
    previous = token;
  }
  return [...lines];
}
