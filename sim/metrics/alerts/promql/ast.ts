/** The supported subset of PromQL, after parsing and type checking. Durations are milliseconds. */
import type { Labels } from "../../series/labels.ts";

export interface Matcher {
  readonly label: string;
  readonly operator: "=" | "!=" | "=~" | "!~";
  readonly value: string;
  /** A label that is missing has the value "". */
  readonly matches: (value: string) => boolean;
}

export interface Selector {
  readonly kind: "selector";
  /** Set if the selector names exactly one metric. */
  readonly name: string | undefined;
  readonly matchers: readonly Matcher[];
  readonly offsetMs: number;
  readonly rangeMs?: number;
}

export interface Subquery {
  readonly kind: "subquery";
  readonly operand: Expr;
  readonly rangeMs: number;
  /** The default is the scrape interval. */
  readonly stepMs: number | undefined;
  readonly offsetMs: number;
}

/** `by (…)` and `on (…)` keep the labels; `without (…)` and `ignoring (…)` drop them. */
export interface Grouping {
  readonly keeps: boolean;
  readonly labels: readonly string[];
}

export interface Binary {
  readonly kind: "binary";
  readonly operator: string;
  readonly left: Expr;
  readonly right: Expr;
  readonly isBool: boolean;
  readonly matching: Grouping;
  /** The side with many series, and the labels to copy from the other side. */
  readonly group?: { readonly side: "left" | "right"; readonly labels: readonly string[] };
}

export interface Aggregate {
  readonly kind: "aggregate";
  readonly operator: string;
  readonly grouping: Grouping;
  readonly parameter?: Expr;
  readonly operand: Expr;
}

export interface Call {
  readonly kind: "call";
  readonly name: string;
  readonly args: readonly Expr[];
}

export type Expr =
  | { readonly kind: "number"; readonly value: number }
  | { readonly kind: "string"; readonly value: string }
  | { readonly kind: "negate"; readonly operand: Expr }
  | Selector
  | Subquery
  | Binary
  | Aggregate
  | Call;

export type ValueType = "scalar" | "string" | "instant vector" | "range vector";

export function operandsOf(expr: Expr): readonly Expr[] {
  switch (expr.kind) {
    case "negate":
    case "subquery":
      return [expr.operand];
    case "binary":
      return [expr.left, expr.right];
    case "aggregate":
      return [expr.operand, ...(expr.parameter === undefined ? [] : [expr.parameter])];
    case "call":
      return expr.args;
    default:
      return [];
  }
}

export const selectorsIn = (expr: Expr): Selector[] =>
  expr.kind === "selector" ? [expr] : operandsOf(expr).flatMap(selectorsIn);

export const selects = ({ matchers }: Pick<Selector, "matchers">, labels: Labels): boolean =>
  matchers.every(({ label, matches }) => matches(labels.get(label) ?? ""));

/** An expression is invalid or unsupported from position `from` up to `to`. */
export class PromQLError extends Error {
  readonly from: number;
  readonly to: number;
  readonly hint: string | undefined;

  constructor({ from, to }: { readonly from: number; readonly to: number }, message: string, hint?: string) {
    super(message);
    this.from = from;
    this.to = to;
    this.hint = hint;
  }
}

/** Prometheus may accept the expression, but we cannot evaluate it. */
export class UnsupportedError extends PromQLError {}

/** A valid expression fails on the data, as with a many-to-many match. */
export class EvaluationError extends Error {}
