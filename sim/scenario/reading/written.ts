/** Turns a parsed value back into what a scenario file would contain. */
import { isRecord } from "../../data/is-record.ts";
import { mapValues } from "../../data/records.ts";
import type { Distribution } from "../../kernel/distribution.ts";
import { formatDistribution } from "../values/distributions.ts";
import { formatDriftRange, formatDuration, formatDurationRange, formatRatio } from "../values/quantities.ts";
import type { FileShape } from "./shape.ts";

type Range = readonly [number, number];

/** The value as plain data with its units, which reads back to the same value: `"20ms"`, `{ us: 2, eu: 3 }`. */
export function writtenValue(shape: FileShape, value: unknown): unknown {
  switch (shape.type) {
    case "ratio":
      return formatRatio(value as number);
    case "duration":
      return formatDuration(value as number);
    case "durationRange":
      return formatDurationRange(value as Range);
    case "drift":
      return formatDriftRange([value as number, value as number]);
    case "driftRange":
      return formatDriftRange(value as Range);
    case "distribution":
      return formatDistribution(value as Distribution);
    case "either":
      return writtenValue(isHeldAsMap(shape.scalar, value) ? shape.map : shape.scalar, value);
    case "list":
      return (value as readonly unknown[]).map((item) => writtenValue(shape.of, item));
    case "map":
      return writtenEntries(value as object, () => shape.values);
    case "fields":
      return writtenEntries(value as object, (key) => shape.fields[key] ?? { type: "anything" });
    default:
      return value;
  }
}

/** A distribution is written as a scalar but held as a record. */
function isHeldAsMap(scalar: FileShape, value: unknown): boolean {
  if (!isRecord(value)) return false;
  return scalar.type !== "distribution" || typeof (value as { readonly type?: unknown }).type !== "string";
}

function writtenEntries(record: object, shapeOf: (key: string) => FileShape): object {
  return mapValues(record, (value, key) => writtenValue(shapeOf(key), value));
}

/** The same on one line, as `--set` takes it: `20ms`, `{ us: 2, eu: 3 }`. */
export const writtenText = (shape: FileShape, value: unknown): string => flowText(writtenValue(shape, value));

/** Plain data as YAML on one line. */
export function flowText(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(flowText).join(", ")}]`;
  if (typeof value === "string") return /^[\w.+-]([\w .%/()+-]*[\w%)])?$/.test(value) ? value : JSON.stringify(value);
  if (typeof value !== "object" || value === null) return String(value);
  const entries = Object.entries(value).map(([key, item]) => `${flowText(key)}: ${flowText(item)}`);
  return entries.length === 0 ? "{}" : `{ ${entries.join(", ")} }`;
}
