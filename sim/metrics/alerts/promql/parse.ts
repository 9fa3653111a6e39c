/**
 * Turns PromQL text into a type-checked expression. Prometheus's grammar gives a syntax tree, and each function named
 * `…At` converts one kind of its nodes. Invalid or unsupported syntax is an error with its position.
 */
import { PromQLError, UnsupportedError, type Binary, type Expr, type ValueType } from "./ast.ts";
import { functions } from "./functions.ts";
import { numberOf, patternOf } from "./literals.ts";
import { AGGREGATIONS, arithmetic, comparisons, SET_OPERATORS } from "./operators.ts";
import { durationAt, labelsAt, selectorAt, stringAt } from "./selectors.ts";
import { childOf, readAt, syntaxOf, type Syntax } from "./syntax.ts";

const NUMERIC: readonly ValueType[] = ["instant vector", "scalar"];

/** The arguments that an aggregation takes before its vector. */
const PARAMETERS: { readonly [aggregation: string]: readonly ValueType[] } = {
  quantile: ["scalar"],
  topk: ["scalar"],
  bottomk: ["scalar"],
  count_values: ["string"],
};

const UNSUPPORTED: { readonly [type: string]: string } = {
  StepInvariantExpr: "the @ modifier",
  AnchoredExpr: "`anchored`",
  SmoothedExpr: "`smoothed`",
};

/** Throws a PromQLError. */
export function parsePromQL(text: string): Expr {
  return typedExprAt(syntaxOf(text), NUMERIC);
}

function typeOf(expr: Expr): ValueType {
  switch (expr.kind) {
    case "number":
      return "scalar";
    case "string":
      return "string";
    case "selector":
      return expr.rangeMs === undefined ? "instant vector" : "range vector";
    case "subquery":
      return "range vector";
    case "negate":
      return typeOf(expr.operand);
    case "binary":
      return typeOf(expr.right) === "scalar" ? typeOf(expr.left) : "instant vector";
    case "aggregate":
      return "instant vector";
    case "call":
      return functions[expr.name]?.returnsScalar === true ? "scalar" : "instant vector";
  }
}

const withArticle = (type: ValueType): string => `${type === "instant vector" ? "an" : "a"} ${type}`;

/** Converts a node, and requires it to have one of these types. */
function typedExprAt(node: Syntax, types: readonly ValueType[]): Expr {
  const expr = exprAt(node);
  const type = typeOf(expr);
  if (types.includes(type)) return expr;
  const lacksRange = types.includes("range vector") && node.type === "VectorSelector";
  throw new PromQLError(
    node,
    `expected ${types.map(withArticle).join(" or ")}, found ${withArticle(type)}`,
    lacksRange ? `add a range: ${node.text}[1m]` : undefined,
  );
}

function exprAt(node: Syntax): Expr {
  const [first, second] = node.children as [Syntax, Syntax];
  switch (node.type) {
    case "NumberDurationLiteral":
      return { kind: "number", value: (node.text[0] === "-" ? -1 : 1) * numberOf(node.text.replace(/^[-+]\s*/, "")) };
    case "StringLiteral":
      return { kind: "string", value: stringAt(node) };
    case "ParenExpr":
      return exprAt(first);
    case "UnaryExpr":
      return first.text === "-"
        ? { kind: "negate", operand: typedExprAt(second, NUMERIC) }
        : typedExprAt(second, NUMERIC);
    case "VectorSelector":
      return selectorAt(node);
    case "MatrixSelector":
    case "OffsetExpr":
      return modifiedAt(node);
    case "SubqueryExpr":
      return subqueryAt(node);
    case "BinaryExpr":
      return binaryAt(node);
    case "AggregateExpr":
      return aggregateAt(node);
    case "FunctionCall":
      return callAt(first, second);
  }

  // The error points to the modifier, which is what follows the first child.
  const what = UNSUPPORTED[node.type] ?? "this syntax";
  const operandEnd = first?.to ?? node.from;
  const modifier = node.text.slice(operandEnd - node.from).trimStart();
  throw new UnsupportedError({ from: node.to - modifier.length, to: node.to }, `${what} is not supported`);
}

function subqueryAt({ children }: Syntax): Expr {
  const [operand, range, step] = children as [Syntax, Syntax, Syntax?];
  const rangeMs = durationAt(range);
  const stepMs = step && durationAt(step);
  return { kind: "subquery", operand: typedExprAt(operand, ["instant vector"]), rangeMs, stepMs, offsetMs: 0 };
}

/** A selector with a range or an offset. */
function modifiedAt(node: Syntax): Expr {
  const [operand, ...modifier] = node.children as [Syntax, ...Syntax[]];
  const selector = exprAt(operand);
  const isRange = node.type === "MatrixSelector";
  const allowed = isRange ? ["VectorSelector"] : ["VectorSelector", "MatrixSelector", "SubqueryExpr"];
  const takesModifier = selector.kind === "selector" || selector.kind === "subquery";
  if (!takesModifier || !allowed.includes(operand.type)) {
    throw new PromQLError(modifier[0] as Syntax, `${isRange ? "a range" : "an offset"} must follow a selector`);
  }

  const ms = durationAt(modifier.at(-1) as Syntax, /* isOffset */ !isRange);
  return isRange ? { ...selector, rangeMs: ms } : { ...selector, offsetMs: ms };
}

function binaryAt(node: Syntax): Expr {
  const [leftNode, sign] = node.children as [Syntax, Syntax];
  const operator = sign.text.toLowerCase();
  const isSet = SET_OPERATORS.includes(operator);
  const isComparison = operator in comparisons;
  if (!isSet && !isComparison && !(operator in arithmetic)) {
    throw new UnsupportedError(sign, `the operator \`${operator}\` is not supported`);
  }
  const fill = childOf(node, "FillModifier");
  if (fill !== undefined) throw new UnsupportedError(fill, "`fill` is not supported");

  const types = isSet ? (["instant vector"] as const) : NUMERIC;
  const left = typedExprAt(leftNode, types);
  const right = typedExprAt(node.children.at(-1) as Syntax, types);
  const scalars = [left, right].filter((side) => typeOf(side) === "scalar").length;

  const bool = childOf(node, "BoolModifier");
  const clause = childOf(node, "MatchingModifierClause");
  if (bool !== undefined && !isComparison) throw new PromQLError(bool, "`bool` needs a comparison");
  if (bool === undefined && isComparison && scalars === 2) {
    throw new PromQLError(sign, "a comparison of two scalars needs `bool`");
  }
  if (clause !== undefined && scalars > 0) throw new PromQLError(clause, "label matching needs a vector on both sides");

  const expr: Binary = {
    kind: "binary",
    operator,
    left,
    right,
    isBool: bool !== undefined,
    ...matchingAt(clause, isSet),
  };

  // The grammar reads the sign of `-2 ^ 2` as part of the number, but Prometheus negates the power.
  const hasSignedBase = operator === "^" && left.kind === "number" && leftNode.text.startsWith("-");
  if (!hasSignedBase) return expr;
  return { kind: "negate", operand: { ...expr, left: { kind: "number", value: -left.value } } };
}

/** Reads `on (…)` or `ignoring (…)`, and then `group_left (…)` or `group_right (…)`. */
function matchingAt(clause: Syntax | undefined, isSet: boolean): Pick<Binary, "matching" | "group"> {
  const [keyword, labels, side, copied] = clause?.children ?? [];
  // `keeps`: `on` matches by these labels, and `ignoring` by all others.
  const matching = { keeps: keyword?.type === "On", labels: labelsAt(labels) };
  if (side === undefined) return { matching };

  if (isSet) throw new PromQLError(side, `\`${side.text}\` cannot be used with \`and\`, \`or\` or \`unless\``);
  const duplicate = labelsAt(copied).find((label) => matching.keeps && matching.labels.includes(label));
  if (duplicate !== undefined) {
    throw new PromQLError(side, `the label \`${duplicate}\` cannot be in both \`on\` and \`${side.text}\``);
  }
  return { matching, group: { side: side.type === "GroupLeft" ? "left" : "right", labels: labelsAt(copied) } };
}

/** `takes`: the types of the arguments, of which the last `optional` may be left out. */
function argumentsAt(name: Syntax, { children }: Syntax, takes: readonly ValueType[], optional = 0): Expr[] {
  if (children.length > takes.length || children.length < takes.length - optional) {
    const count = `${optional > 0 ? `${takes.length - optional} or ` : ""}${takes.length}`;
    const message = `\`${name.text}\` takes ${count} argument${count === "1" ? "" : "s"}, found ${children.length}`;
    throw new PromQLError(name, message, `${name.text}(${takes.join(", ")})`);
  }
  return children.map((child, index) => typedExprAt(child, [takes[index] as ValueType]));
}

function aggregateAt(node: Syntax): Expr {
  const name = node.children[0] as Syntax;
  const operator = name.text.toLowerCase();
  if (!AGGREGATIONS.includes(operator)) {
    throw new UnsupportedError(
      name,
      `the aggregation \`${operator}\` is not supported`,
      `supported: ${AGGREGATIONS.join(", ")}`,
    );
  }

  const [keyword, labels] = childOf(node, "AggregateModifier")?.children ?? [];
  const takes: ValueType[] = [...(PARAMETERS[operator] ?? []), "instant vector"];
  // The vector comes last, as in `topk(3, x)`, so reversing puts it before the optional parameter.
  const [operand, parameter] = argumentsAt(name, childOf(node, "FunctionCallBody") as Syntax, takes).reverse();
  const grouping = { keeps: keyword?.type !== "Without", labels: labelsAt(labels) };
  return { kind: "aggregate", operator, grouping, operand: operand as Expr, ...(parameter && { parameter }) };
}

function callAt(name: Syntax, body: Syntax): Expr {
  const definition = Object.hasOwn(functions, name.text) ? functions[name.text] : undefined;
  if (definition === undefined) {
    const hint = `supported: ${Object.keys(functions).sort().join(", ")}`;
    throw new UnsupportedError(name, `the function \`${name.text}\` is not supported`, hint);
  }

  // `repeats` is the type of any further arguments, for a function that takes a variable number.
  const repeated =
    definition.repeats === undefined ? [] : body.children.slice(definition.takes.length).map(() => definition.repeats!);
  const args = argumentsAt(name, body, [...definition.takes, ...repeated], definition.optional);

  if (name.text === "label_replace") {
    // label_replace(vector, label, replacement, source, pattern): check the label and the pattern before the run.
    const [, label = "", , , pattern = ""] = args.map((arg) => (arg.kind === "string" ? arg.value : ""));
    if (!/^[A-Za-z_]\w*$/.test(label)) {
      throw new PromQLError(body.children[1] as Syntax, "this is not a valid label name");
    }
    readAt(body.children[4] as Syntax, () => patternOf(pattern));
  }
  return { kind: "call", name: name.text, args };
}
