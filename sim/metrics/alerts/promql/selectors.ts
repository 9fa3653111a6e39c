/**
 * Reads selectors, label lists and durations from PromQL's syntax tree. A selector is an expression such as
 * `up{job="api"}`. `NAME` is the label `__name__`, which holds the metric's name.
 */
import { NAME } from "../../series/labels.ts";
import { PromQLError, UnsupportedError, type Matcher, type Selector } from "./ast.ts";
import { numberOf, patternOf, stringOf } from "./literals.ts";
import { childOf, readAt, type Syntax } from "./syntax.ts";

export const stringAt = (node: Syntax): string => readAt(node, () => stringOf(node.text));

const labelAt = (node: Syntax): string => (node.type === "QuotedLabelName" ? stringAt(node) : node.text);

export const labelsAt = (node: Syntax | undefined): string[] => node?.children.map(labelAt) ?? [];

/** One condition on a label, such as `job="api"` or `code!~"5.."`. */
function matcher(label: string, operator: Matcher["operator"], value: string): Matcher {
  const pattern = operator.endsWith("~") ? patternOf(value) : undefined;
  const isPositive = operator.startsWith("=");
  const accepts = (text: string): boolean => pattern?.test(text) ?? text === value;

  // `le` is a histogram bucket's bound. Prometheus 2 stores it as the exporter wrote it, such as "1", and Prometheus 3
  // as "1.0". A query in either form matches.
  const acceptsBound = (text: string): boolean => accepts(text) || (/^\d+$/.test(text) && accepts(`${text}.0`));
  const test = label === "le" ? acceptsBound : accepts;
  return { label, operator, value, matches: (text) => test(text) === isPositive };
}

function matcherAt(node: Syntax): Matcher {
  // A quoted name by itself, as in {"http.requests"}, is the metric's name.
  if (node.type === "QuotedLabelName") return matcher(NAME, "=", stringAt(node));
  const [label, operator, value] = node.children as [Syntax, Syntax, Syntax];
  return readAt(value, () => matcher(labelAt(label), operator.text as Matcher["operator"], stringAt(value)));
}

export function selectorAt(node: Syntax): Selector {
  const metric = childOf(node, "Identifier")?.text;
  const listed = childOf(node, "LabelMatchers")?.children.map(matcherAt) ?? [];
  if (metric !== undefined && listed.some(({ label }) => label === NAME)) {
    throw new PromQLError(node, "this selector names its metric twice");
  }

  const matchers = metric === undefined ? listed : [matcher(NAME, "=", metric), ...listed];
  if (matchers.every(({ matches }) => matches(""))) {
    throw new PromQLError(node, "a selector needs a metric name, or a matcher that rejects the empty string");
  }

  const name = matchers.find(({ label, operator }) => label === NAME && operator === "=")?.value;
  return { kind: "selector", name, matchers, offsetMs: 0 };
}

/** A range, step or offset in milliseconds. Only an offset may be 0. Negative and computed ones are unsupported. */
export function durationAt(node: Syntax, isOffset = false): number {
  const isLiteral = node.children.length === 1 && node.children[0]?.type === "NumberDurationLiteralInDurationContext";
  const ms = isLiteral ? Math.round(numberOf(node.text) * 1000) : NaN;
  if (ms > 0 && Number.isSafeInteger(ms)) return ms;
  if (ms === 0 && isOffset) return 0;

  const message = "expected a positive duration such as 30s or 5m";
  throw ms === 0 ? new PromQLError(node, message) : new UnsupportedError(node, message);
}
