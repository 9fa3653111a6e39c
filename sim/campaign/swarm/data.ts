/** Scenarios as plain data, written as a scenario file would be. */
import { filterEntries } from "../../data/records.ts";
import { sumBy } from "../../data/sum.ts";
import { ms, NS_PER_MS } from "../../kernel/time.ts";
import { formatDuration, parseDuration } from "../../scenario/values/quantities.ts";
import { isRecord } from "../../data/is-record.ts";

export type Fields = { readonly [key: string]: unknown };

export interface SwarmData extends Fields {
  readonly options?: Fields;
  readonly network?: Fields;
  readonly workload?: Fields;
  readonly faults?: readonly Fields[];
  readonly expect?: Fields;
  readonly guarantees?: unknown;
}

export const isFields = isRecord;

/** Rounds to a tenth of a millisecond, and never to zero. */
export const time = (milliseconds: number): string =>
  formatDuration(Math.max(1, Math.round(milliseconds * 10)) * ms(0.1));

/** Undefined unless the value is a single duration. */
export function millisecondsOf(value: unknown): number | undefined {
  if (value === 0) return 0;
  return typeof value === "string" && /^[\d.]+[a-z]+$/.test(value) ? parseDuration(value) / NS_PER_MS : undefined;
}

/** Drops the keys whose value is undefined, null or an empty map. */
export function compact(fields: Fields): Fields {
  const isEmpty = (value: unknown): boolean =>
    value === undefined || value === null || (isFields(value) && Object.keys(value).length === 0);
  return filterEntries(fields, (_, value) => !isEmpty(value));
}

export function omit(fields: Fields, keys: readonly string[]): Fields {
  return filterEntries(fields, (key) => !keys.includes(key));
}

/** Multiplies every duration in the value, including those in ranges and distributions. */
export function scaleTimes<Value>(value: Value, factor: number): Value {
  if (factor === 1) return value;
  // Rounding down keeps a fault within its window.
  const scale = (text: string): string => {
    const ns = parseDuration(text) * factor;
    const unit = ns >= ms(10) ? ms(1) : 1_000;
    return formatDuration(Math.floor(ns / unit) * unit);
  };
  return JSON.parse(JSON.stringify(value).replace(/\b\d+(\.\d+)?(us|ms|s|m)\b/g, scale)) as Value;
}

/** The number of clients, of all kinds together. */
export function clientCount(workload: Fields | undefined): number {
  const clients = workload === undefined ? 0 : (workload["clients"] ?? 3);
  return sumBy(isFields(clients) ? Object.values(clients) : [clients], Number);
}
