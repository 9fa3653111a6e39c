/** A protocol's data has no units, so its times are recognized by the names of their fields. */

/** The last word of a field's name: `leaseUntil`, `expires_at`, `retryDelay`. */
const INSTANT = /^(at|time|now|since|until|due|deadline|expires|expiry)$/;
const DURATION =
  /^(ns|duration|delay|pause|backoff|timeout|ttl|lease|age|lag|latency|took|waited|elapsed|interval|period|jitter|rtt)$/;
/** Parameters of faults that are durations if they are this large. */
const OF_FAULTS = /^(by|for|every|after|within|extra)$/;

/** A smaller number is more likely a count or a logical clock than a time in nanoseconds. */
const LEAST_NS = 100_000;

/** Undefined if the number in that field is no time. `isFault` says that it is a parameter of a fault. */
export function timeKindOf(value: number, name: string, isFault = false): "stamp" | "instant" | "duration" | undefined {
  if (!Number.isSafeInteger(value) || Math.abs(value) < LEAST_NS) return undefined;

  const word = (/[A-Z]?[a-z]+$/.exec(name)?.[0] ?? "").toLowerCase();
  if (word === "stamp" || word === "timestamp") return "stamp";
  if (INSTANT.test(word)) return "instant";
  return DURATION.test(word) || (isFault && OF_FAULTS.test(word)) ? "duration" : undefined;
}
