/** Traces do not record units, so times in a protocol's data are recognized by the names of their fields. */
import { formatInstant } from "../text/times.ts";
import { formatDuration, formatTime } from "../text/units.ts";

/** The last word of a field's name: `leaseUntil`, `expires_at`, `retryDelay`. */
const INSTANT = /^(at|time|now|since|until|due|deadline|expires|expiry)$/;
const DURATION =
  /^(ns|duration|delay|pause|backoff|timeout|ttl|lease|age|lag|latency|took|waited|elapsed|interval|period|jitter|rtt)$/;
/** Parameters of faults that are durations if they are this large. */
const OF_FAULTS = /^(by|for|every|after|within|extra)$/;
const DISTRIBUTION = /^(constant|uniform|normal|exponential|lognormal|pareto|empirical)$/;

/** A smaller number is more likely a count or a logical clock than a time in nanoseconds. */
const LEAST_NS = 100_000;

/**
 * A copy of plain data for display, with nanoseconds replaced by text such as `50ms`. `name` is the field that holds
 * the value, and `isFault` says that the data are the parameters of a fault.
 */
export const withReadableTimes = (value: unknown, name = "", isFault = false): unknown =>
  withTimes(value, name, { isFault, stampText: formatTime });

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
  return Object.fromEntries(
    Object.entries(value).map(([key, field]) => [key, withTimes(field, isDistribution ? "ns" : key, style)]),
  );
}

function readable(value: number, name: string, { isFault, stampText }: Style): number | string {
  if (!Number.isSafeInteger(value) || Math.abs(value) < LEAST_NS) return value;
  const word = (/[A-Z]?[a-z]+$/.exec(name)?.[0] ?? "").toLowerCase();
  // Timestamps decide conflicts, and two of them may differ by a nanosecond.
  if (word === "stamp" || word === "timestamp") return stampText(value);
  if (INSTANT.test(word)) return formatInstant(value);
  return DURATION.test(word) || (isFault && OF_FAULTS.test(word)) ? formatDuration(value) : value;
}
