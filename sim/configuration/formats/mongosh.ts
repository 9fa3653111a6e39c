/** What mongosh prints or runs: objects, assignments to a configuration, and `rs.add`. Nothing is evaluated. */
import { parseExpressionAt, type AnyNode, type CallExpression } from "acorn";
import type { Text } from "./text.ts";

export const MONGOSH = /\bmembers["']?\s*:\s*\[|\brs\.(add|addArb|initiate|reconfig)\(|setDefaultRWConcern/;
/** The text may be a shell script or a pasted session, so expressions are parsed where one can start. */
const START =
  /\brs\.(?:add|addArb|initiate|remove)\(|\b\w+\.(?:members|settings)\b|\{|mongodb(?:\+srv)?:\/\/[^\s"'`]+/g;
/** Stands for a value that only running the script would show. */
const UNKNOWN = "$(…)";
const DEEPEST = 16;

/** The parser reads one token too many, which in a shell script may be the closing quote. */
function expressionAt(code: string, at: number, isRetry = false): AnyNode | undefined {
  try {
    return parseExpressionAt(code, at, { ecmaVersion: "latest" });
  } catch (error) {
    const { pos } = error as { pos?: number };
    return isRetry || pos === undefined ? undefined : expressionAt(code.slice(0, pos), at, true);
  }
}

/** `members.1.priority` for `cfg.members[1].priority`. */
function pathOf(node: AnyNode): string[] {
  const path: string[] = [];
  for (let one = node; one.type === "MemberExpression"; one = one.object)
    path.unshift(one.computed ? scalarOf(one.property) : keyOf(one.property));
  return path;
}

const keyOf = (node: AnyNode): string => (node.type === "Identifier" ? node.name : scalarOf(node));

/** Also of a wrapper such as `Long("0")`. */
function scalarOf(node: AnyNode | undefined): string {
  if (node?.type === "Literal") return String(node.value ?? "");
  // PyMongo takes the same document.
  if (node?.type === "Identifier" && /^(True|False)$/.test(node.name)) return node.name.toLowerCase();
  if (node?.type === "UnaryExpression" && node.operator === "-") return `-${scalarOf(node.argument)}`;
  const isWrapper = node?.type === "CallExpression" && /^(Number\w+|Long|Int32|Double)$/.test(keyOf(node.callee));
  return isWrapper ? scalarOf(node.arguments[0]) : UNKNOWN;
}

class Script {
  readonly #text: Text;
  /** How many members it has listed or added. */
  #members = 0;

  constructor(text: Text) {
    this.#text = text;
  }

  read(node: AnyNode): void {
    if (node.type === "SequenceExpression") for (const one of node.expressions) this.read(one);
    else if (node.type === "CallExpression") this.#call(node);
    else if (node.type === "AssignmentExpression") this.#value(node.right, pathOf(node.left), node.start);
    else if (node.type === "ObjectExpression") this.#value(node, [], node.start);
  }

  #call({ callee, arguments: [first, second], start }: CallExpression): void {
    const method = pathOf(callee).join(".");
    const isObject = first?.type === "ObjectExpression";
    if (method === "initiate") return isObject ? this.#value(first, [], start) : undefined;
    if (!/^add(Arb)?$/.test(method) || !(isObject || first?.type === "Literal"))
      return this.#text.add("key", "otherMembers", "", start);
    // `rs.initiate()` without a list makes its own server the first member.
    if (this.#members === 0) this.#text.add("key", `members.${this.#members++}`, "", start);
    const member = ["members", String(this.#members++)];
    this.#value(first, isObject ? member : [...member, "host"], start);
    if (method === "addArb" || scalarOf(second) === "true")
      this.#text.add("key", [...member, "arbiterOnly"].join("."), "true", start);
  }

  #value(node: AnyNode, path: readonly string[], at: number): void {
    const text = this.#text;
    if (path.includes(UNKNOWN) || path.length > DEEPEST) return;
    if (node.type === "ArrayExpression") {
      // Only one replica set is simulated.
      if (path.at(-1) === "members" && this.#members > 0) return text.add("key", "otherMembers", "", at);
      if (path.at(-1) === "members") this.#members = node.elements.length;
      for (const [index, one] of node.elements.entries())
        if (one) this.#value(one, [...path, String(index)], one.start);
    } else if (node.type === "ObjectExpression" && node.properties.length > 0) {
      for (const one of node.properties)
        if (one.type === "Property") this.#value(one.value, [...path, keyOf(one.key)], one.start);
    } else text.add("key", path.join("."), node.type === "ObjectExpression" ? "" : scalarOf(node), at);
  }
}

/** `code` is the text without comments. */
export function readMongosh(text: Text, code: string): void {
  const script = new Script(text);
  let end = 0;
  for (const { 0: start, index } of code.matchAll(START)) {
    if (index < end) continue;
    if (start.includes("://")) {
      text.add("line", "uri", start, index);
      continue;
    }
    const node = expressionAt(code, index);
    // A failed attempt may have read to the end of the text.
    text.file.budget.step(node === undefined ? 1 + ((code.length - index) >> 10) : 1);
    if (node !== undefined) script.read(node);
    else if (start === "{" && code.slice(0, index).trim() === "")
      text.fail("is not valid JSON or JavaScript; if it is a template, use its output", index);
    end = node?.end ?? end;
  }
}
