/** Finds out from a function's source whether it uses anything but its arguments. Unusual syntax counts as a use. */

const NAME = /[A-Za-z_$\u00aa-\uffff][\w$\u00aa-\uffff]*/g;
const LITERAL = /\/\/.*|\/\*[^]*?\*\/|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|`(?:\\.|[^`\\])*`|\b\d\w*/g;
/** `.field`, and `key:` in a record. */
const PROPERTY = /(?<!\.)\.\s*[\w$]+|(?<=[{,]\s*)[\w$]+\s*:/g;
const DECLARATIONS = [
  /(?:\([^()]*\)|[\w$]+)\s*=>/g,
  /\b(?:const|let|var)\b\s*(?:[[{][^=;]*?[\]}](?=\s*(?:=|of\b))|[\w$]+)/g,
  /\b(?!(?:if|for|while|switch)\b)[\w$]+\s*\([^()]*\)\s*\{/g,
];
/** A default value, or a computed key. */
const INSIDE_PATTERN = /=(?!>)[^]*|\[[^[\]]*]\s*:/g;
const BUILT_IN = new Set(
  `break case catch const continue default delete do else false finally for function if in instanceof let new null of
  return switch throw true try typeof undefined var void while Array BigInt Boolean Error Infinity JSON Map Math NaN
  Number Object Set String console isFinite isNaN parseFloat parseInt __name`.split(/\s+/),
);

/** Without comments and literals, except for the expressions in templates. */
export const codeOf = (source: string): string =>
  source.replace(LITERAL, (text) =>
    text.startsWith("`") ? `(${text.match(/(?<=\$\{)[^}]*/g)?.join(";") ?? ""})` : text.startsWith("/") ? " " : "0",
  );

/** The constants, variables and functions that it does not declare itself. */
export function outerNames(source: string): string[] {
  const code = codeOf(source).replace(PROPERTY, " ");
  const patterns = DECLARATIONS.flatMap((declaration) => code.match(declaration) ?? []);
  const declared = new Set(patterns.flatMap((pattern) => pattern.replace(INSIDE_PATTERN, "").match(NAME) ?? []));
  return [...new Set(code.match(NAME))].filter((name) => !declared.has(name) && !BUILT_IN.has(name));
}

const STORE = /([\w$]+)(?:\.[\w$]+|\[[^\]]*])*\s*(?:\+\+|(?:\?\?|\|\||\+)?=(?![=>])|\.(?:set|add|push|unshift)\()/g;

/** Whether it assigns to one of those, or adds to one. */
export function storesOutside(source: string): boolean {
  const outer = outerNames(source);
  return [...codeOf(source).matchAll(STORE)].some(([, name]) => outer.includes(name!));
}

const CALL = /(?<![\w$.])([\w$]+)(?:\.[\w$]+)*?(?:\.([\w$]+))?\)?\s*\(/g;
const KEEPS_NOTHING = new Set(["equal", "includes", "indexOf", "has", "get", "test", "some", "every"]);

/** Whether it calls one of those, which may keep its arguments. */
export function callsOutside(source: string): boolean {
  const outer = outerNames(source);
  const calls = [...codeOf(source).matchAll(CALL)];
  return calls.some(([, name, method]) => outer.includes(name!) && !KEEPS_NOTHING.has(method ?? name!));
}
