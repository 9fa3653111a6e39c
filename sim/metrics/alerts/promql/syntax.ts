/** The syntax tree of an expression, from Prometheus's own grammar. */
import type { SyntaxNode } from "@lezer/common";
import { PromQLError, UnsupportedError } from "./ast.ts";
import { loadParser } from "./grammar.cjs";
import { UnsupportedSyntax } from "./literals.ts";

export interface Syntax {
  /** The grammar's name for the node. */
  readonly type: string;
  readonly from: number;
  readonly to: number;
  readonly text: string;
  readonly children: readonly Syntax[];
}

const MOST_CHARACTERS = 10_000;
const MOST_DEPTH = 200;

/** Throws a PromQLError at the first syntax error. */
export function syntaxOf(text: string): Syntax {
  if (text.length > MOST_CHARACTERS) {
    throw new UnsupportedError(
      { from: 0, to: 1 },
      `this expression is longer than the limit of ${MOST_CHARACTERS} characters`,
    );
  }
  const tree = parse(text);
  const offsets = offsetsIn(tree);
  return offsets.length === 0 ? tree : withOffsets(text, offsets);
}

const offsetsIn = (node: Syntax): Syntax[] => [
  ...(node.type === "OffsetExpr" ? [node] : []),
  ...node.children.flatMap(offsetsIn),
];

/**
 * The grammar reads `a + b offset 1m * 2` as `((a + b) offset 1m) * 2`, but in Prometheus an offset binds tightest. So
 * the text is parsed again with its offsets blanked out, and each is then put back on the selector before it.
 */
function withOffsets(text: string, offsets: readonly Syntax[]): Syntax {
  // The nodes of each `offset 1m`, by the position at which its operand ends.
  const modifiers = new Map(offsets.map(({ children: [operand, ...modifier] }) => [operand!.to, modifier]));
  const blanked = offsets.reduce((rest, { children, to }) => {
    const { from } = children[1] as Syntax;
    return rest.slice(0, from).padEnd(to) + rest.slice(to);
  }, text);

  const attach = (node: Syntax): Syntax => {
    const takesOffset = /Selector$|^SubqueryExpr$|^StepInvariantExpr$/.test(node.type);
    const modifier = takesOffset ? modifiers.get(node.to) : undefined;
    if (modifier === undefined) return { ...node, children: node.children.map(attach) };
    modifiers.delete(node.to);
    return { ...node, type: "OffsetExpr", children: [attach(node), ...modifier] };
  };

  const tree = attach(parse(blanked));
  const [stray] = [...modifiers.values()].flat();
  if (stray !== undefined) throw new PromQLError(stray, "an offset must follow a selector");
  return tree;
}

function parse(text: string): Syntax {
  const convert = (node: SyntaxNode, depth: number): Syntax => {
    if (node.type.isError) throw syntaxError(text, node.from);
    if (depth > MOST_DEPTH) throw new PromQLError(node, "this expression is nested too deeply");
    const children: Syntax[] = [];
    for (let child = node.firstChild; child !== null; child = child.nextSibling) {
      if (child.name !== "LineComment") children.push(convert(child, depth + 1));
    }
    return { type: node.name, from: node.from, to: node.to, text: text.slice(node.from, node.to), children };
  };
  return convert(loadParser().parse(text).topNode, 0).children[0] as Syntax;
}

function syntaxError(text: string, at: number): PromQLError {
  const before = text.slice(0, at).trimEnd();
  const rest = text.slice(at).trimStart();
  const end = { from: Math.max(0, before.length - 1), to: before.length };
  if (rest === "") {
    return new PromQLError(end, before === "" ? "the expression is empty" : "the expression ends too early");
  }

  // If the error is at a `(` that follows a name, the grammar does not know that function.
  const name = rest.startsWith("(") ? /[A-Za-z_:][\w:]*$/.exec(before)?.[0] : undefined;
  if (name !== undefined) {
    const span = { from: before.length - name.length, to: before.length };
    // Prometheus 2 accepts it, but the grammar is that of Prometheus 3.
    if (name === "holt_winters") return new UnsupportedError(span, `the function \`${name}\` is not supported`);
    return new PromQLError(span, `unknown function \`${name}\``);
  }

  const [token] = /^(\w+|.)/su.exec(rest) as RegExpExecArray;
  const from = text.length - rest.length;
  return new PromQLError({ from, to: from + token.length }, `unexpected \`${token}\` in PromQL`);
}

export const childOf = ({ children }: Syntax, type: string): Syntax | undefined =>
  children.find((child) => child.type === type);

/** Reports a literal's SyntaxError at its node. */
export function readAt<Value>(node: Syntax, read: () => Value): Value {
  try {
    return read();
  } catch (error) {
    if (error instanceof UnsupportedSyntax) throw new UnsupportedError(node, error.message);
    throw error instanceof SyntaxError ? new PromQLError(node, error.message) : error;
  }
}
