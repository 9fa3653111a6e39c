/** The leases, times to live and redelivery timeouts that requests state. */
import type { Operation } from "./operation.ts";

const MS = 1e6;
const SECOND = 1e9;

/** By command: the position of the argument, and its unit. */
const REDIS_ARGUMENTS = new Map<string, readonly [at: number, unitNs: number]>([
  ["EXPIRE", [1, SECOND]],
  ["PEXPIRE", [1, MS]],
  ["SETEX", [1, SECOND]],
  ["PSETEX", [1, MS]],
  ["XCLAIM", [3, MS]],
  ["XAUTOCLAIM", [3, MS]],
]);

function ofRedis({ text, values }: Operation): number {
  const [name = ""] = text.split(" ", 1);
  const [at, unitNs = 0] = REDIS_ARGUMENTS.get(name) ?? [];
  if (at !== undefined) return Number(values[at]) * unitNs;
  const option = name === "SET" ? values.findIndex((word, nth) => nth > 1 && /^[EP]X$/i.test(word)) : -1;
  return option < 0 ? NaN : Number(values[option + 1]) * (values[option]!.toUpperCase() === "EX" ? SECOND : MS);
}

/** `interval '30 seconds'`, `INTERVAL 30 SECOND`, `30 * interval '1 second'` and `'30s'::interval`. */
const INTERVALS = [
  /(?:\b(?<factor>\d{1,9})'? ?\* ?)?\binterval '?(?<count>[\d.]{1,12})'? ?(?<unit>[a-z]+)/i,
  /'(?<count>[\d.]{1,12}) ?(?<unit>[a-z]{1,12})'::interval/i,
];
const SQL_UNITS: readonly (readonly [RegExp, number])[] = [
  [/^(ms|millisec)/i, MS],
  [/^s/i, SECOND],
  [/^m(in|$)/i, 60 * SECOND],
  [/^h/i, 3_600 * SECOND],
  [/^d(ay|$)/i, 86_400 * SECOND],
];

function ofSql({ text }: Operation): number {
  const { factor = 1, count, unit = "" } = INTERVALS.map((form) => form.exec(text)).find(Boolean)?.groups ?? {};
  return Number(factor) * Number(count) * (SQL_UNITS.find(([form]) => form.test(unit))?.[1] ?? NaN);
}

const ofNats = ({ values: [subject = "", payload = ""] }: Operation): number =>
  subject.startsWith("$JS.") ? Number(/"ack_wait": *(\d+)/.exec(payload)?.[1]) : NaN;

const readers: { readonly [Name in Operation["protocol"]]?: (operation: Operation) => number } = {
  redis: ofRedis,
  sql: ofSql,
  nats: ofNats,
};

/** Undefined if the request states none. */
export function expiryNsOf(operation: Operation): number | undefined {
  const expiryNs = operation.visibilityNs ?? readers[operation.protocol]?.(operation) ?? NaN;
  return expiryNs > 0 ? expiryNs : undefined;
}
