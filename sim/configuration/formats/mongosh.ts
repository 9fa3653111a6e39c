/**
 * Reads what mongosh prints or runs: objects, assignments to a configuration, and `rs.add`. Nothing is evaluated.
 * Each scalar becomes an entry named by its path, such as `members.1.priority`. The entry `otherMembers` marks a
 * change of the members that could not be read.
 */
import { parseExpressionAt, type AnyNode, type CallExpression } from "acorn";
import type { Text } from "./text.ts";

/** Recognizes a text as mongosh's. */
export const MONGOSH = /\bmembers["']?\s*:\s*\[|\brs\.(add|addArb|initiate|reconfig)\(|setDefaultRWConcern/;
/** The text may be a shell script or a pasted session, so expressions are parsed where one can start. */
const EXPRESSION_START =
  /\brs\.(?:add|addArb|initiate|remove)\(|\b\w+\.(?:members|settings)\b|\{|mongodb(?:\+srv)?:\/\/[^\s"'`]+/g;
/** Stands for a value that only running the script would show. */
const UNKNOWN = "$(…)";
const MAX_DEPTH = 16;

/** The parser reads one token too many, which in a shell script may be the closing quote. So retry without it. */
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
  for (let access = node; access.type === "MemberExpression"; access = access.object) {
    path.unshift(access.computed ? scalarOf(access.property) : keyOf(access.property));
  }
  return path;
}

const keyOf = (node: AnyNode): string => (node.type === "Identifier" ? node.name : scalarOf(node));

/** The text of a literal, also inside a wrapper such as `Long("0")`. Anything else is `UNKNOWN`. */
function scalarOf(node: AnyNode | undefined): string {
  if (node?.type === "Literal") return String(node.value ?? "");
  // PyMongo takes the same document.
  if (node?.type === "Identifier" && /^(True|False)$/.test(node.name)) return node.name.toLowerCase();
  if (node?.type === "UnaryExpression" && node.operator === "-") return `-${scalarOf(node.argument)}`;
  const isWrapper = node?.type === "CallExpression" && /^(Number\w+|Long|Int32|Double)$/.test(keyOf(node.callee));
  return isWrapper ? scalarOf(node.arguments[0]) : UNKNOWN;
}

/** Turns a script's expressions into entries, and numbers the members in the order in which they appear. */
class Script {
  readonly #text: Text;
  /** How many members it has listed or added. */
  #members = 0;

  constructor(text: Text) {
    this.#text = text;
  }

  read(node: AnyNode): void {
    if (node.type === "SequenceExpression") for (const expression of node.expressions) this.read(expression);
    else if (node.type === "CallExpression") this.#call(node);
    else if (node.type === "AssignmentExpression") this.#value(node.right, pathOf(node.left), node.start);
    else if (node.type === "ObjectExpression") this.#value(node, [], node.start);
  }

  #call({ callee, arguments: [first, second], start }: CallExpression): void {
    const method = pathOf(callee).join(".");
    const isObject = first?.type === "ObjectExpression";
    if (method === "initiate") {
      if (isObject) this.#value(first, [], start);
      return;
    }

    const isReadableAdd = /^add(Arb)?$/.test(method) && (isObject || first?.type === "Literal");
    if (!isReadableAdd) return this.#text.add("key", "otherMembers", "", start);

    // `rs.initiate()` without a list makes its own server the first member.
    if (this.#members === 0) this.#text.add("key", `members.${this.#members++}`, "", start);
    const member = ["members", String(this.#members++)];
    this.#value(first, isObject ? member : [...member, "host"], start);
    // The second argument of `rs.add` is `arbiterOnly`.
    if (method === "addArb" || scalarOf(second) === "true") {
      this.#text.add("key", [...member, "arbiterOnly"].join("."), "true", start);
    }
  }

  /** Adds an entry for each scalar in `node`. `at` is the offset that it is reported at. */
  #value(node: AnyNode, path: readonly string[], at: number): void {
    const text = this.#text;
    if (path.includes(UNKNOWN) || path.length > MAX_DEPTH) return;

    if (node.type === "ArrayExpression") {
      if (path.at(-1) === "members") {
        // Only one replica set is simulated.
        if (this.#members > 0) return text.add("key", "otherMembers", "", at);
        this.#members = node.elements.length;
      }
      for (const [index, element] of node.elements.entries()) {
        if (element) this.#value(element, [...path, String(index)], element.start);
      }
    } else if (node.type === "ObjectExpression" && node.properties.length > 0) {
      for (const property of node.properties) {
        if (property.type === "Property") this.#value(property.value, [...path, keyOf(property.key)], property.start);
      }
    } else text.add("key", path.join("."), node.type === "ObjectExpression" ? "" : scalarOf(node), at);
  }
}

/** Adds the script's entries to `text`, the file being read. `code` is its content without comments. */
export function readMongosh(text: Text, code: string): void {
  const script = new Script(text);
  let end = 0;
  for (const { 0: start, index } of code.matchAll(EXPRESSION_START)) {
    // This match lies inside an expression that has been read.
    if (index < end) continue;
    if (start.includes("://")) {
      text.add("line", "uri", start, index);
      continue;
    }

    const node = expressionAt(code, index);
    // The budget limits the work on one file. A failed parse may have scanned the rest of the text, so it costs a step
    // for each 1,024 characters of that.
    text.file.budget.step(node === undefined ? 1 + ((code.length - index) >> 10) : 1);
    if (node !== undefined) script.read(node);
    else if (start === "{" && code.slice(0, index).trim() === "") {
      text.fail("is not valid JSON or JavaScript; if it is a template, use its output", index);
    }
    end = node?.end ?? end;
  }
}
