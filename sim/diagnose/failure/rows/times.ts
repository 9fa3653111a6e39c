/**
 * Which numbers the rows print as times. A field's name says whether it holds one (`explain/time-fields.ts`), but a
 * protocol may copy a `stamp` into `highWater`. A reader can only compare the two if both have the same unit.
 */
import { withReadableTimes } from "../../../explain/time-fields.ts";
import type { Call } from "../handlers/calls.ts";
import { isTable } from "../handlers/entries.ts";
import { addTo } from "../handlers/slice.ts";
import { deltaOf } from "../handlers/writes.ts";

/** In nanoseconds. */
export type Times = ReadonlySet<number>;

/** A key with a digit is data, such as `n1`. Its value belongs to the field around it. */
const isFieldName = (key: string): boolean => !/\d/.test(key);

const isTimeIn = (field: string, value: number): boolean => withReadableTimes(value, field) !== value;

/** The numbers that the calls wrote or received in a field of times, or in one that shares a value with that or a clock. */
export function timesIn(calls: readonly Call[]): Times {
  const numbersByField = new Map<string, number[]>();
  const collect = (value: unknown, field: string): void => {
    if (typeof value === "number") {
      // Small numbers are times under no name.
      if (isTimeIn("time", value)) addTo(numbersByField, field, value);
    } else if (Array.isArray(value) || isTable(value)) {
      for (const [key, inner] of Object.entries(value)) collect(inner, isFieldName(key) ? key : field);
    }
  };

  for (const { hook, input, writes } of calls) {
    if (hook === "onMessage") collect(input[0], "");
    for (const write of writes) {
      const names = write.segments.map(({ name }) => name);
      collect(deltaOf(write).added, names.findLast(isFieldName) ?? write.field);
    }
  }

  const named = new Set([...numbersByField].flatMap(([field, numbers]) => numbers.filter((ns) => isTimeIn(field, ns))));
  for (const { readsClock, now } of calls) if (readsClock) named.add(now);
  return new Set([...numbersByField.values()].filter((numbers) => numbers.some((ns) => named.has(ns))).flat());
}
