/**
 * The YAML tree of a generated scenario, which is an object or its JSON, compact or indented by two spaces. Building the
 * tree directly is several times faster than parsing a text.
 */
import { Pair, Scalar, YAMLMap, YAMLSeq, type ParsedNode } from "yaml";

/** The tree that the YAML parser builds for this text; undefined unless `JSON.stringify` wrote it. */
export function compactJsonTree(text: string): ParsedNode | undefined {
  if (!/^\{(\n  )?"/.test(text)) return undefined;
  const indent = text[1] === "\n" ? 2 : 0;
  try {
    const value: unknown = JSON.parse(text);
    return JSON.stringify(value, null, indent) === text ? nodeAt(0, value, indent, 0) : undefined;
  } catch {
    return undefined; // It may still be YAML.
  }
}

/** The tree that the YAML parser builds for `JSON.stringify(data)`, with the positions in that text. */
export const treeOfData = (data: object): ParsedNode => nodeAt(0, data, 0, 0);

/** A run must see the value that its saved file will have: `null` for NaN, 0 for -0, and nothing for a function. */
function asJson(value: any): unknown {
  if (typeof value === "number") return Number.isFinite(value) ? value || 0 : null;
  return typeof value === "function" ? undefined : (value?.toJSON?.() ?? value);
}

function nodeAt(start: number, value: unknown, indent: number, depth: number): ParsedNode {
  if (typeof value !== "object" || value === null) return scalarAt(start, value);
  const node = Array.isArray(value) ? new YAMLSeq() : new YAMLMap();
  const lineBreak = indent === 0 ? 0 : 1 + indent * depth;
  let end = start;
  for (const [name, given] of Object.entries(value)) {
    const item = asJson(given);
    if (item === undefined && !Array.isArray(value)) continue;

    const at = end + 1 + lineBreak + indent;
    const key = Array.isArray(value) ? undefined : scalarAt(at, name);
    const child = nodeAt(
      key === undefined ? at : key.range[1] + (indent === 0 ? ":" : ": ").length,
      item ?? null,
      indent,
      depth + 1,
    );
    (node.items as unknown[]).push(key === undefined ? child : new Pair(key, child));
    end = child.range[1];
  }
  end = node.items.length === 0 ? start + 2 : end + lineBreak + 1;
  node.flow = true;
  node.range = [start, end, end];
  return node as ParsedNode;
}

function scalarAt(start: number, value: unknown): Scalar.Parsed {
  const written = JSON.stringify(value);
  const scalar = new Scalar(value);
  scalar.range = [start, start + written.length, start + written.length];
  scalar.source = typeof value === "string" ? value : written;
  scalar.type = typeof value === "string" ? Scalar.QUOTE_DOUBLE : Scalar.PLAIN;
  if (typeof value === "number" && written.includes("e")) scalar.format = "EXP";
  return scalar as Scalar.Parsed;
}
