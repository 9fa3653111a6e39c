/** Plain data in a few characters. */
import { isRecord } from "../data/is-record.ts";
import { abridge, structureOf } from "../text/abridge.ts";
import { shorten } from "../text/shorten.ts";
import { formatBytes } from "../text/units.ts";

/**
 * A value as people write it: `17`, `blue`, `[1, 2]`, `{a: 1}`. Beyond `atMost` characters, items are counted and a
 * text ends in `…`.
 */
export function formatValue(value: unknown, atMost = 60): string {
  const text = written(value);
  const structure = text.length > atMost ? structureOf(value) : undefined;
  return structure === undefined ? shorten(text, atMost) : abridge(structure, atMost, written);
}

export const isSameValue = (a: unknown, b: unknown): boolean => a === b || written(a) === written(b);

function written(value: unknown): string {
  if (typeof value === "string") return writtenText(value);
  if (typeof value !== "object" || value === null) return String(value);
  if (Array.isArray(value)) return `[${value.map(written).join(", ")}]`;
  const { toJSON } = value as { readonly toJSON?: () => unknown };
  if (typeof toJSON === "function") return written(toJSON.call(value));
  return `{${Object.entries(value).map(([name, field]) => `${name}: ${written(field)}`).join(", ")}}`;
}

/** Values of a size are padded with dots (`values: { size: 1KiB }`), which nobody reads: `#17…1,021B`. */
function writtenText(text: string): string {
  const [, start] = /^(#\d+)\.{8,}$/.exec(text) ?? [];
  if (start !== undefined) return `${start}…${formatBytes(text.length)}`;
  return /^[^\s"',:[\]{}]+$/.test(text) ? text : JSON.stringify(text);
}

/** The fields of a record, each as `name value`, those left out that are named. */
export function formatFields(record: unknown, without: readonly string[] = [], separator = " "): string {
  if (typeof record !== "object" || record === null) return record === null || record === undefined ? "" : formatValue(record);
  const fields = Object.entries(record).filter(([name]) => !without.includes(name));
  return fields.map(([name, value]) => (separator === " " ? `${name} ${formatValue(value, 40)}` : fieldText(name, formatValue(value, 40)))).join(separator);
}

/** `term 2`. A value that starts with its field's name stands alone: `group-1`. */
export const fieldText = (field: string, text: string): string => (text.startsWith(`${field}-`) ? text : `${field} ${text}`);

/** The same, with `isDryRun false` as `not dry run`. */
export function describeFields(record: unknown, without: readonly string[] = [], separator = " "): string {
  if (!isRecord(record)) return formatFields(record);
  const fields = Object.entries(record).filter(([name]) => !without.includes(name));
  const flags = fields.flatMap(([name, value]) => (typeof value === "boolean" ? [flagText(name, value)] : []));
  const others = formatFields(Object.fromEntries(fields.filter(([, value]) => typeof value !== "boolean")), [], separator);
  return flags.length === 0 ? others : `${others} (${flags.join(", ")})`.trim();
}

function flagText(name: string, isSet: boolean): string {
  const words = name.replace(/([a-z\d])([A-Z])/g, "$1 $2").toLowerCase();
  // Only an adjective can be negated with "not", and a name does not say whether it is one.
  if (/^is |ed$/.test(words)) return `${isSet ? "" : "not "}${words.replace(/^is /, "")}`;
  return `${words}: ${isSet ? "yes" : "no"}`;
}

/** Of more than that a sentence names the first. */
const MOST_NAMED = 20;

/** `n1`, `n1 and n2`, `n1, n2 and n3`; of five hundred twenty. */
export function listOf(names: readonly string[]): string {
  if (names.length <= 1) return names[0] ?? "none";
  if (names.length > MOST_NAMED + 1) return `${names.slice(0, MOST_NAMED).join(", ")} and ${names.length - MOST_NAMED} more`;
  return `${names.slice(0, -1).join(", ")} and ${names.at(-1)}`;
}

/** A workload gives these a value, as it does every update, but a flag ignores it. So it is not shown. */
export const isFlagUpdate = (name: string): boolean => name === "enable" || name === "disable";
