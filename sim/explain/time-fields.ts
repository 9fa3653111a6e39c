/** Shows the times in a protocol's data with their units. */
import { mapValues } from "../data/records.ts";
import { timeKindOf } from "../text/time-names.ts";
import { formatExactInstant, formatInstant } from "../text/times.ts";
import { formatDuration } from "../text/units.ts";

const DISTRIBUTION = /^(constant|uniform|normal|exponential|lognormal|pareto|empirical)$/;

/**
 * A copy of plain data for display, with nanoseconds replaced by text such as `50ms`. `name` is the field that holds
 * the value, and `isFault` says that the data are the parameters of a fault.
 */
export const withReadableTimes = (value: unknown, name = "", isFault = false): unknown =>
  withTimes(value, name, { isFault, stampText: formatExactInstant });

/** For tables, which mark the newest value in another way. */
export const withRoundedTimes = (value: unknown, name = ""): unknown =>
  withTimes(value, name, { isFault: false, stampText: formatInstant });

interface Style {
  readonly isFault: boolean;
  stampText(this: void, ns: number): string;
}

function withTimes(value: unknown, name: string, style: Style): unknown {
  if (typeof value === "number") return readable(value, name, style);
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map((item) => withTimes(item, name, style));
  if ("toJSON" in value) return value;
  const isDistribution = "type" in value && typeof value.type === "string" && DISTRIBUTION.test(value.type);
  return mapValues(value, (field, key) => withTimes(field, isDistribution ? "ns" : key, style));
}

function readable(value: number, name: string, { isFault, stampText }: Style): number | string {
  const kind = timeKindOf(value, name, isFault);
  // Timestamps decide conflicts, and two of them may differ by a nanosecond.
  if (kind === "stamp") return stampText(value);
  if (kind === "instant") return formatInstant(value);
  return kind === "duration" ? formatDuration(value) : value;
}
