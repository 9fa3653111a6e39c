/**
 * Lists the mutations of a protocol's source, for mutation testing. Most come from the Stryker library, such as `<` to
 * `<=`. We add three operators: dropping a statement, changing an integer by one, and removing a field from `durable`,
 * the list of fields that survive a crash. `scope.ts` decides which code is mutated.
 *
 * All mutations are compiled into one copy of the protocol. A mutation's `switch` says how the instrumented code
 * turns it on at run time.
 */
import { parse } from "@babel/parser";
import * as t from "@babel/types";
import { Instrumenter } from "@stryker-mutator/instrumenter";
import { addTo } from "../../data/maps.ts";
import type { Mutation, SourceFile, Span, Switch } from "./mutation.ts";
import { excludedNodes, keyOf, walk } from "./scope.ts";

const USED_OPERATORS = `ArithmeticOperator AssignmentOperator BooleanLiteral ConditionalExpression EqualityOperator
  LogicalOperator MethodExpression UnaryOperator UpdateOperator`.split(/\s+/);

/** These mostly cause type errors, which any run catches and which would inflate the score. */
const UNUSED_OPERATORS =
  "ArrayDeclaration ArrowFunction BlockStatement ObjectLiteral OptionalChaining Regex StringLiteral".split(" ");

/** A `return` is not dropped, but a returned call of one of these methods is, as in `return ctx.send(…)`. */
const EFFECTS = new Set(["send", "reply", "persist", "setTimer", "cancelTimer", "ask", "complete", "forward"]);

/** A file with its mutations, and the bodies of its loops, which a mutation can make endless. */
export interface MutableFile extends SourceFile {
  readonly mutations: readonly Mutation[];
  readonly loops: readonly { readonly loop: Span; readonly body: Span }[];
}

type Change = Pick<Mutation, "operator" | "replacement" | "switch">;
type Position = { readonly line: number; readonly column: number };

const spanOf = ({ start, end }: t.Node): Span => ({ start: start ?? 0, end: end ?? 0 });
/** A key for a span of source. Stryker counts lines from 0 and Babel from 1, which is what `firstLine` is for. */
const spanKey = (file: string, start: Position, end: Position, firstLine: number): string =>
  [file, start.line - firstLine, start.column, end.line - firstLine, end.column].join(":");

/** Stryker's replacements, by `spanKey`. Stryker only lists them: `instrument.ts` inserts them into the code. */
async function strykerChanges(files: readonly SourceFile[]): Promise<Map<string, Omit<Change, "switch">[]>> {
  // A logger whose every method does nothing and returns false.
  const silent = new Proxy({}, { get: () => () => false }) as ConstructorParameters<typeof Instrumenter>[0];
  // JavaScript is parsed as TypeScript too, because Stryker's JavaScript parser would load the user's Babel configuration.
  const inputs = files.map(({ text }, index) => ({ name: `${index}.ts`, content: text, mutate: true }));
  // Excluding every operator stops Stryker from inserting its mutations, but it still lists them.
  const excludedMutations = [...USED_OPERATORS, ...UNUSED_OPERATORS];
  const { mutants } = await new Instrumenter(silent).instrument(inputs, {
    plugins: null,
    ignorers: [],
    excludedMutations,
  });
  const changes = new Map<string, Omit<Change, "switch">[]>();
  for (const { fileName, location, mutatorName, replacement } of mutants) {
    if (!USED_OPERATORS.includes(mutatorName)) continue;
    // `fileName` is the input's index, as in `3.ts`.
    const place = spanKey(files[parseInt(fileName)]?.name ?? "", location.start, location.end, 0);
    addTo(changes, place, { operator: mutatorName, replacement });
  }
  return changes;
}

const BOUNDARIES: { readonly [operator: string]: string } = { "<": "<=", "<=": "<", ">": ">=", ">=": ">" };

function parseProgram(text: string): t.Program {
  return parse(text, { sourceType: "module", errorRecovery: true, plugins: ["typescript", "decorators-legacy"] })
    .program;
}

/**
 * How to turn one of Stryker's changes on at run time. `constant` evaluates a condition and then ignores its value,
 * `boundary` swaps only the operator, as in `<` to `<=`, and `expression` evaluates the replacement instead.
 */
function switchFor(node: t.Node, { operator, replacement }: Omit<Change, "switch">, text: string): Switch {
  if (operator === "ConditionalExpression") return { type: "constant" };
  if (operator !== "EqualityOperator" || !t.isBinaryExpression(node)) return { type: "expression" };

  const [statement] = parseProgram(`(${replacement})`).body;
  const mutated = t.isExpressionStatement(statement) ? statement.expression : undefined;
  if (!t.isBinaryExpression(mutated) || mutated.operator !== BOUNDARIES[node.operator]) return { type: "expression" };

  // Find the operator between the operands, ignoring any comments there.
  const from = spanOf(node.left).end;
  const between = text.slice(from, spanOf(node.right).start);
  const withoutComments = between.replace(/\/\*.*?\*\/|\/\/[^\n]*/gs, (comment) => " ".repeat(comment.length));
  const start = from + withoutComments.indexOf(node.operator);
  return { type: "boundary", operator: { start, end: start + node.operator.length } };
}

/** Whether an expression is a whole statement other than `super()`, or a returned effect. */
function isDroppable(node: t.Node, parent: t.Node | undefined): boolean {
  if (t.isExpressionStatement(parent)) return !(t.isCallExpression(node) && t.isSuper(node.callee));
  if (!t.isReturnStatement(parent) || !t.isCallExpression(node) || !t.isMemberExpression(node.callee)) return false;
  return t.isIdentifier(node.callee.property) && EFFECTS.has(node.callee.property.name);
}

/** An element of `durable: […]` or `const durable = […]`. */
function isDurableField(node: t.Node, parents: readonly t.Node[]): boolean {
  if (!t.isStringLiteral(node) || !t.isArrayExpression(parents.at(-1))) return false;
  const owner = parents
    .slice(0, -1)
    .findLast((ancestor) => !t.isTSAsExpression(ancestor) && !t.isTSSatisfiesExpression(ancestor));
  if (t.isVariableDeclarator(owner)) return t.isIdentifier(owner.id, { name: "durable" });
  return owner !== undefined && keyOf(owner) === "durable";
}

/** The changes of our three operators. Except for `durable`, they apply only inside functions. */
function customChanges(node: t.Node, parents: readonly t.Node[]): Change[] {
  if (isDurableField(node, parents)) {
    return [{ operator: "DurableField", replacement: "", switch: { type: "element" } }];
  }

  const parent = parents.at(-1);
  if (parent === undefined || !parents.some((ancestor) => t.isFunction(ancestor))) return [];
  if (isDroppable(node, parent)) {
    return [{ operator: "DroppedStatement", replacement: "", switch: { type: "statement" } }];
  }

  if (!t.isNumericLiteral(node) || !Number.isInteger(node.value)) return [];
  const isPropertyKey = "key" in parent && parent.key === node;
  if (isPropertyKey) return [];
  const replacement = String(node.value === 1 ? 0 : node.value + 1);
  return [{ operator: "OffByOne", replacement, switch: { type: "expression" } }];
}

/** Such a call is not mutated: wrapping `a?.b()` in `a?.b().c()` would change what the `?.` skips. */
const isInOptionalChain = (node: t.Node, parent: t.Node | undefined): boolean =>
  t.isOptionalCallExpression(node) && t.isOptionalMemberExpression(parent) && parent.object === node;

function loopsIn(program: t.Program): MutableFile["loops"] {
  const loops: { loop: Span; body: Span }[] = [];
  walk(program, (node, parents) => {
    if (!t.isWhile(node) && !t.isForStatement(node)) return true;
    // A loop's span includes its labels.
    const outermost = parents[parents.findLastIndex((ancestor) => !t.isLabeledStatement(ancestor)) + 1] ?? node;
    loops.push({ loop: spanOf(outermost), body: spanOf(node.body) });
    return true;
  });
  return loops;
}

/** The entry point: each file with its mutations. `protocols` names the protocol and its parts. */
export async function generateMutations(
  files: readonly SourceFile[],
  protocols: readonly string[],
): Promise<MutableFile[]> {
  const parsed = files.map((file) => ({ ...file, program: parseProgram(file.text) }));
  const excluded = excludedNodes(parsed, protocols);
  const stryker = await strykerChanges(files);
  return parsed.map(({ name, text, program }) => {
    const mutations: Mutation[] = [];
    walk(program, (node, parents) => {
      if (excluded.has(node)) return false;
      if (!t.isExpression(node) || !node.loc || isInOptionalChain(node, parents.at(-1))) return true;

      const { start, end } = node.loc;
      const span = spanOf(node);
      const place = {
        file: name,
        line: start.line,
        column: start.column + 1,
        ...span,
        original: text.slice(span.start, span.end),
      };

      const fromStryker = stryker.get(spanKey(name, start, end, 1)) ?? [];
      const changes = [
        ...customChanges(node, parents),
        ...fromStryker.map((change) => ({ ...change, switch: switchFor(node, change, text) })),
      ];
      mutations.push(
        ...changes
          .filter(({ replacement }) => replacement !== place.original)
          .map((change) => ({ ...place, ...change })),
      );
      return true;
    });
    return { name, text, mutations, loops: loopsIn(program) };
  });
}
