/** Words for the operations whose arguments or results are records. */
import type { TraceEvent } from "../../trace/event.ts";
import { countOf } from "../../text/units.ts";
import { formatValue } from "../value.ts";
import { isRecord } from "../../data/is-record.ts";

const MOST_ITEMS = 12;

/** `transfer of 30 from k1 to k2`. Undefined for an operation of any other shape. */
export function structuredCall({ name, key, data }: Pick<TraceEvent, "name" | "key" | "data">): string | undefined {
  if (name === "poll" && solePollStep(data) !== undefined) return key === "" ? "poll" : `poll for ${key}`;
  if (!isRecord(data)) return undefined;

  const fields = Object.keys(data);
  const has = (...wanted: string[]) =>
    fields.length === wanted.length && wanted.every((field) => fields.includes(field));
  const text = (field: string): string => formatValue(data[field]);

  if (name === "transfer" && has("from", "to", "amount")) {
    return `transfer of ${text("amount")} from ${text("from")} to ${text("to")}`;
  }
  if (name === "insert" && has("index", "value")) {
    return `insert of ${text("value")} at position ${text("index")} of ${key}`;
  }
  return undefined;
}

/** A poll's records, or a read's record of numbers such as balances. A long list ends with "and 3 more records". */
export function structuredResult({ name, data }: Pick<TraceEvent, "name" | "data">): string | undefined {
  const polled = name === "poll" ? solePollStep(data)?.[1] : undefined;
  if (isRecord(polled)) {
    // Each key has a list of [offset, value] pairs.
    const records = Object.entries(polled).flatMap(([key, ofKey]) =>
      [ofKey].flat().map((record) => `${key} = ${formatValue(Object(record)[1])} (offset ${Object(record)[0]})`),
    );
    return records.length === 0 ? "no records" : truncatedList(records, 4, "more record");
  }

  const entries = isRecord(data) ? Object.entries(data) : [];
  const isRecordOfNumbers = entries.length > 0 && entries.every(([, value]) => typeof value === "number");
  if (name !== "read" || !isRecordOfNumbers) return undefined;

  const values = entries.map(([key, value]) => `${key} = ${formatValue(value)}`);
  return truncatedList(values, MOST_ITEMS, "more value");
}

/** The only step of data that has the form `[["poll", …]]`. Undefined for any other data. */
function solePollStep(data: unknown): readonly unknown[] | undefined {
  if (!Array.isArray(data) || data.length !== 1) return undefined;
  const [step] = data;
  return Array.isArray(step) && step[0] === "poll" ? step : undefined;
}

function truncatedList(items: readonly string[], limit: number, noun: string): string {
  const shown = items.slice(0, limit).join(", ");
  return items.length > limit ? `${shown} and ${countOf(items.length - limit, noun)}` : shown;
}
