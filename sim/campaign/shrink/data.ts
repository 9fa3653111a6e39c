/**
 * A scenario as plain data, which is the form that shrinking edits. Edits return a copy, and share the items that they
 * leave alone. Equal data is always written as the same text.
 */
import { Document, isMap, isSeq, type Node } from "yaml";
import { getOrAdd } from "../../data/maps.ts";
import { filterEntries, mapValues } from "../../data/records.ts";
import { ms } from "../../kernel/time.ts";
import { ScenarioDocument } from "../../scenario/reading/document.ts";
import { formatDuration, parseDuration, QuantityError } from "../../scenario/values/quantities.ts";

export type Fields = { readonly [key: string]: unknown };

/** What a scenario file holds. What it leaves out has its default. */
export interface ScenarioData extends Fields {
  readonly faults?: readonly Fields[];
  readonly workload?: WorkloadData;
  readonly timing?: readonly Fields[];
}

export interface WorkloadData extends Fields {
  readonly script?: readonly Fields[];
}

/** The order in which a person writes the keys. Any others follow. */
const KEY_ORDER = [
  ...["version", "name", "description", "protocol", "catches", "folder"],
  ...["compose", "services", "test", "date", "bootFiles", "model", "invariants", "options", "nodes", "roles"],
  ...["seed", "bootSeed", "restartSeed", "savedBoots", "duration", "network", "clocks", "disk", "cpu"],
  ...["workload", "faults", "timing", "schedule", "expect", "guarantees", "stop"],
];

/** Throws an InputError if the text is not YAML. */
export function readData(text: string | ScenarioData): ScenarioData {
  if (typeof text !== "string") return text;
  return fromJson(text) ?? (new ScenarioDocument(text, "-").yaml.toJS() as ScenarioData);
}

/** Generated scenarios are JSON, which is much faster to parse. Undefined for any other YAML. */
function fromJson(text: string): ScenarioData | undefined {
  if (!text.startsWith("{")) return undefined;
  try {
    return JSON.parse(text) as ScenarioData;
  } catch {
    return undefined;
  }
}

/** YAML with one line for each fault, pin and operation. */
export function writeData(data: ScenarioData): string {
  const keys = [...new Set([...KEY_ORDER, ...Object.keys(data)])].filter((key) => data[key] !== undefined);
  const sorted = Object.fromEntries(keys.map((key) => [key, data[key]]));

  const document = new Document(sorted, { version: "1.2", aliasDuplicateObjects: false });
  if (isMap(document.contents)) {
    for (const { key, value } of document.contents.items) layOut(String(key), value as Node, data);
  }
  return document.toString({ lineWidth: 0 });
}

function layOut(key: string, value: Node, data: ScenarioData): void {
  if (["faults", "timing", "schedule"].includes(key) && isSeq(value)) return oneItemPerLine(value);
  if (key === "services" && isMap(value)) return value.items.forEach((service) => onOneLine(service.value));

  const hasScript = key === "workload" && (scriptOf(data)?.length ?? 0) > 0;
  if (!hasScript || !isMap(value)) return onOneLine(value);

  for (const setting of value.items) {
    if (String(setting.key) === "script" && isSeq(setting.value)) oneItemPerLine(setting.value);
    else onOneLine(setting.value);
  }
}

function oneItemPerLine(list: { items: unknown[]; flow?: boolean }): void {
  if (list.items.length === 0) list.flow = true;
  for (const item of list.items) onOneLine(item);
}

function onOneLine(value: unknown): void {
  if (isMap(value) || isSeq(value)) value.flow = true;
}

/** A copy without these keys. */
export function without<Of extends Fields>(fields: Of, ...keys: readonly string[]): Of {
  return filterEntries(fields, (key) => !keys.includes(key)) as Of;
}

/** A copy with only these keys. */
export function pick<Of extends Fields>(fields: Of, ...keys: readonly string[]): Of {
  return filterEntries(fields, (key) => keys.includes(key)) as Of;
}

/** Compares as text, as the search does, so the order of keys matters. */
export const isEqual = (a: unknown, b: unknown): boolean => a === b || JSON.stringify(a) === JSON.stringify(b);

/** A copy that has the keys of `model` first, so that it can equal that. */
export function inOrderOf<Of extends Fields>(model: Fields, fields: Of): Of {
  return { ...pick(model, ...Object.keys(fields)), ...fields };
}

/** The settings under a key such as `network`. */
export const sectionOf = (data: ScenarioData, key: string): Fields => (data[key] ?? {}) as Fields;

/** Replaces a section. An empty one is left out. */
export function withPart(data: ScenarioData, key: string, part: Fields): ScenarioData {
  return Object.keys(part).length === 0 ? without(data, key) : { ...data, [key]: part };
}

export const faultsOf = (data: ScenarioData): readonly Fields[] => data.faults ?? [];

export const withFaults = (data: ScenarioData, faults: readonly Fields[]): ScenarioData =>
  faults.length === 0 ? without(data, "faults") : { ...data, faults };

/** Puts any number of faults in the place of one. */
export const withFaultAt = (data: ScenarioData, position: number, ...faults: readonly Fields[]): ScenarioData =>
  withFaults(data, faultsOf(data).toSpliced(position, 1, ...faults));

export const pinsOf = (data: ScenarioData): readonly Fields[] => data.timing ?? [];

export const withPins = (data: ScenarioData, timing: readonly Fields[]): ScenarioData =>
  timing.length === 0 ? without(data, "timing") : { ...data, timing };

/** Undefined if the workload generates its operations. */
export const scriptOf = (data: ScenarioData): readonly Fields[] | undefined => data.workload?.script;

export const withScript = (data: ScenarioData, script: readonly Fields[]): ScenarioData => ({
  ...data,
  workload: { ...data.workload, script },
});

/** In nanoseconds. Undefined if the value is not a single time, such as a range. */
export function timeOf(value: unknown): number | undefined {
  if (value === 0) return 0;
  if (typeof value !== "string") return undefined;
  try {
    return parseDuration(value.trim());
  } catch (error) {
    if (!(error instanceof QuantityError)) throw error;
    return undefined;
  }
}

export const timeText = formatDuration;

/** Runs end on a multiple of this. */
export const STEP_NS = ms(100);
export const roundUp = (timeNs: number): number => Math.ceil(timeNs / STEP_NS) * STEP_NS;

/** The gate asks this of every operation of every candidate, and candidates share their items. */
const startTimes = new WeakMap<Fields, number>();

/** The `at` of a fault, an operation or a pin, in nanoseconds. 0 if it has no single one. */
export const startOf = (item: Fields): number => getOrAdd(startTimes, item, () => timeOf(item["at"]) ?? 0);

/**
 * Replaces every string in a value, such as `n2` or `c1`. If `nameOf` returns undefined, the name leaves its list. An
 * object that needs the name, or a list that becomes empty, is then undefined too.
 */
export function renamed(value: unknown, nameOf: (name: string) => string | undefined): unknown {
  if (typeof value === "string") return nameOf(value);
  if (Array.isArray(value)) {
    const items = value.map((item) => renamed(item, nameOf)).filter((item) => item !== undefined);
    return items.length === 0 && value.length > 0 ? undefined : items;
  }
  if (typeof value !== "object" || value === null) return value;

  const fields = mapValues(value, (item) => renamed(item, nameOf));
  return Object.values(fields).includes(undefined) ? undefined : fields;
}

/** The faults or pins with their new names, without those that name something that is gone. */
export const renamedItems = (items: readonly Fields[], nameOf: (name: string) => string | undefined): Fields[] =>
  items.map((item) => renamed(item, nameOf) as Fields | undefined).filter((item) => item !== undefined);

/** `n1` to `n3`, for the prefix `n` and a count of 3. */
export const numberedNames = (prefix: string, count: number): string[] =>
  Array.from({ length: count }, (_, index) => `${prefix}${index + 1}`);

/** A single name is written without a list. */
export const oneOrList = (list: readonly unknown[]): unknown => (list.length === 1 ? list[0] : list);
