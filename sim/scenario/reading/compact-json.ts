/** Generated scenarios are compact JSON. Building their YAML tree directly is several times faster than parsing it. */
import { Pair, Scalar, YAMLMap, YAMLSeq, type ParsedNode } from "yaml";

/** The tree that the YAML parser builds for this text; undefined unless `JSON.stringify` wrote it. */
export function compactJsonTree(text: string): ParsedNode | undefined {
  if (!text.startsWith('{"')) return undefined;
  try {
    const value: unknown = JSON.parse(text);
    return JSON.stringify(value) === text ? nodeAt(0, value) : undefined;
  } catch {
    return undefined; // It may still be YAML.
  }
}

function nodeAt(start: number, value: unknown): ParsedNode {
  if (typeof value !== "object" || value === null) return scalarAt(start, value);
  const node = Array.isArray(value) ? new YAMLSeq() : new YAMLMap();
  let end = start;
  for (const [name, item] of Object.entries(value)) {
    const key = Array.isArray(value) ? undefined : scalarAt(end + 1, name);
    const child = nodeAt((key?.range[1] ?? end) + 1, item);
    (node.items as unknown[]).push(key === undefined ? child : new Pair(key, child));
    end = child.range[1];
  }
  end = Math.max(end, start + 1) + 1;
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
