/**
 * Reads the Prometheus rules under `alerts`. That key holds one entry or a list, and an entry is either a single rule
 * or a rule file with `groups`. A rule in a group is skipped if it uses unsupported PromQL; elsewhere that is an error.
 * Errors point into the expression, in the scenario or in the rule file.
 *
 * A `Spot` is a YAML node with its place in a file, and `found(spot)` describes that node for an error message.
 * `reader.report` records an error and returns undefined, so reading continues.
 */
import { isMap, isScalar, isSeq } from "yaml";
import { PromQLError, UnsupportedError, type Expr } from "../../metrics/alerts/promql/ast.ts";
import { durationMs } from "../../metrics/alerts/promql/literals.ts";
import { parsePromQL } from "../../metrics/alerts/promql/parse.ts";
import type { Rule, SkippedRule } from "../../metrics/alerts/rules.ts";
import { unsupportedChangingAction } from "../../metrics/alerts/templates.ts";
import type { Reader } from "../reading/reader.ts";
import { found, textOf, type Spot } from "../reading/spot.ts";
import { parseDuration, QuantityError, quote } from "../values/quantities.ts";

type Texts = { readonly [name: string]: string };
type GroupSettings = Pick<Rule, "intervalMs" | "queryOffsetMs" | "limit" | "labels">;

type ParsedRule = Rule | SkippedRule;

const RULE_KEYS = ["expr", "for", "keep_firing_for", "labels", "annotations"];

/** Undefined if the scenario has no `alerts`. Rules with errors are reported and left out. */
export function readRules(reader: Reader, intervalMs: number): ParsedRule[] | undefined {
  const spot = reader.at("alerts");
  if (spot === undefined) return undefined;

  const entryPaths = isSeq(spot.node) ? itemPaths(reader, "alerts") : ["alerts"];
  return entryPaths.flatMap((path) => {
    if (!isMap(reader.at(path)?.node)) return [];
    if (reader.at(`${path}.groups`) !== undefined) {
      for (const key of RULE_KEYS.flatMap((name) => reader.keyAt(`${path}.${name}`) ?? [])) {
        reader.report(key, `${found(key)} belongs to a rule inside \`groups\``);
      }
      return itemPaths(reader, `${path}.groups`).flatMap((group) => readGroup(reader, group, intervalMs));
    }

    if (reader.at(`${path}.expr`) === undefined) reader.report(reader.spotOf(path), "the key `expr` is missing");
    return readRule(reader, path, { intervalMs, queryOffsetMs: 0, limit: 0, labels: {} });
  });
}

function itemPaths(reader: Reader, path: string): string[] {
  const node = reader.at(path)?.node;
  return isSeq(node) ? node.items.map((_, at) => `${path}.${at}`) : [];
}

function readGroup(reader: Reader, path: string, scrapeMs: number): ParsedRule[] {
  const intervalMs = readDuration(reader, `${path}.interval`) || scrapeMs;
  const labels = readTexts(reader, `${path}.labels`);
  const queryOffsetMs = readDuration(reader, `${path}.query_offset`) ?? 0;
  const limitSpot = reader.at(`${path}.limit`);
  const limit = Number(limitSpot && textOf(limitSpot)) || 0;
  const inherited = { intervalMs, queryOffsetMs, limit, labels };
  return itemPaths(reader, `${path}.rules`).flatMap((rule) => readRule(reader, rule, inherited, true));
}

/**
 * Returns one rule, or none if it has no name or no valid expression. With `maySkip`, as in a group, unsupported
 * PromQL gives a `SkippedRule` instead of an error.
 */
function readRule(
  reader: Reader,
  path: string,
  { labels, ...inherited }: GroupSettings,
  maySkip = false,
): ParsedRule[] {
  const record = reader.at(`${path}.record`);
  const nameSpot = record ?? reader.at(`${path}.alert`) ?? reader.at(`${path}.name`);
  const name = nameSpot && textOf(nameSpot);
  if (name?.trim() === "") reader.report(nameSpot as Spot, "a rule needs a name");
  else if (record !== undefined && name !== undefined && !/^[A-Za-z_:][\w:]*$/.test(name)) {
    reader.report(record, `${quote(name)} is not a valid metric name`, "use letters, digits, _ and :");
  }
  const alertOnlyKeys = ["for", "keep_firing_for", "annotations"].flatMap(
    (key) => reader.keyAt(`${path}.${key}`) ?? [],
  );
  if (record !== undefined) {
    for (const key of alertOnlyKeys) reader.report(key, `a recording rule cannot have ${found(key)}`);
  }

  const expr = readExpr(reader, `${path}.expr`, maySkip);
  const rest = {
    ...inherited,
    forMs: readDuration(reader, `${path}.for`) ?? 0,
    keepFiringForMs: readDuration(reader, `${path}.keep_firing_for`) ?? 0,
    labels: { ...labels, ...readTexts(reader, `${path}.labels`) },
    summary: readTexts(reader, `${path}.annotations`)["summary"],
  };

  if (name === undefined || expr === undefined) return [];

  const rule = { type: record ? "record" : "alert", name, ...rest } as const;
  if (typeof expr === "string") return [{ ...rule, reason: expr }];
  const reason = unknownLabelReason(rule);
  return [reason === undefined ? { ...rule, expr } : { ...rule, reason }];
}

/**
 * The reason to skip an alert with a label whose template is unsupported and may change. That matters only with `for`:
 * Prometheus restarts that wait whenever a label changes, so we could not tell when the alert fires.
 */
function unknownLabelReason({ type, labels, forMs }: Omit<Rule, "expr">): string | undefined {
  if (type !== "alert" || forMs === 0) return undefined;
  for (const [label, template] of Object.entries(labels)) {
    const action = unsupportedChangingAction(template);
    if (action !== undefined) {
      return `its label \`${label}\` has the unsupported template \`${action}\`, and may change`;
    }
  }
  return undefined;
}

/** Milliseconds, from a Prometheus duration such as `1h30m` or a scenario's such as `1.5s`. */
export function readDuration(reader: Reader, path: string): number | undefined {
  const spot = reader.at(path);
  const text = spot && textOf(spot);
  if (spot === undefined || text === undefined) return undefined;
  try {
    const ms = durationMs(text) ?? parseDuration(text) / 1e6;
    return Number.isSafeInteger(ms) ? ms : reader.report(spot, `${quote(text)} is not a whole number of milliseconds`);
  } catch (error) {
    if (!(error instanceof QuantityError)) throw error;
    return reader.reportPart(spot, error);
  }
}

/** Reads a map of labels or annotations. It is empty if the key is absent or null. */
export function readTexts(reader: Reader, path: string): Texts {
  const spot = reader.at(path);
  if (spot === undefined || (isScalar(spot.node) && spot.node.value === null)) return {};
  if (!isMap(spot.node)) {
    return reader.report(spot, `expected a map such as { severity: page }, found ${found(spot)}`) ?? {};
  }

  const entries = spot.node.items.map(({ key, value }) => {
    const keySpot = reader.below(spot, key, "");
    const name = textOf(keySpot) ?? "";
    const valueSpot = reader.below(spot, value, name);

    if (!/^[A-Za-z_]\w*$/.test(name) || name === "__name__") {
      reader.report(keySpot, `${found(keySpot)} is not a valid label name`);
    }
    if (isMap(valueSpot.node) || isSeq(valueSpot.node)) {
      reader.report(valueSpot, `expected text, found ${found(valueSpot)}`, "put quotes around a template");
    }
    return [name, textOf(valueSpot) ?? ""] as const;
  });
  return Object.fromEntries(entries);
}

/**
 * Returns the expression, the reason for skipping the rule, or undefined if it is absent or invalid. Skipping exists
 * so that one unsupported rule does not reject a file that Prometheus accepts.
 */
function readExpr(reader: Reader, path: string, maySkip: boolean): Expr | string | undefined {
  const spot = reader.at(path);
  const text = spot && textOf(spot);
  if (spot === undefined || text === undefined) return undefined;
  try {
    return parsePromQL(text);
  } catch (error) {
    if (!(error instanceof PromQLError)) throw error;
    if (maySkip && error instanceof UnsupportedError) return error.message;

    const from = positionOf(spot, text, error.from);
    const last = positionOf(spot, text, error.to - 1);
    reader.diagnostics.push(spot.source.diagnostic(from, last + 1, error.message, error.hint));
    return undefined;
  }
}

/**
 * The position in the file of the character at `index` in a scalar's value. Parsing YAML changes only quotes, escapes
 * and white space, so the value's other characters can be found in the file one after another.
 */
function positionOf({ node, source }: Spot, value: string, index: number): number {
  const [start = 0, end = 0] = node?.range ?? [];
  const written = source.text.slice(source.offset + start, source.offset + end);

  // Start the search after a block scalar's header line, or after an opening quote.
  let position = -1;
  if (/^[|>]/.test(written)) position = written.indexOf("\n");
  else if (/^["']/.test(written)) position = 0;

  for (const character of value.slice(0, index + 1).replace(/\s/g, "")) {
    const next = written.indexOf(character, position + 1);
    if (next >= 0) position = next;
  }
  return start + Math.max(0, position);
}
