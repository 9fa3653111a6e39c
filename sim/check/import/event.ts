/** One event of a history as a JSON object: what its fields may be. */
import { isRecord } from "../../data/is-record.ts";
import type { HistoryEvent, OperationType } from "../history.ts";
import { isVersion, type Version } from "../version.ts";
import type { Placed } from "./json-places.ts";
import type { Names } from "./names.ts";
import type { StrangeFields } from "./strange-fields.ts";
import { isTime, type Times } from "./times.ts";
import { routeOf } from "./notes.ts";

/** What an event may have. */
export const FIELDS: readonly string[] = ["process", "client", "type", "f", "key", "value", "time", "error", "event", "version", "mayConsume",
  "servedBy", "timesReceived"];

const TYPES: readonly unknown[] = ["invoke", "ok", "fail", "info"];

/** A mistake in an object, and where in its text, from 0. */
export interface Misplaced {
  readonly at: number;
  readonly message: string;
}

/**
 * Reads an event. `process`, `type` and `f` must be there; without a `client` each process is a session, without a `key`
 * there is one object, without a `time` the history has none.
 */
export function eventOf(value: unknown, names: Names, times: Times): HistoryEvent | undefined {
  if (!isRecord(value)) return undefined;
  const { process, client, type, f, key, value: argument, time, error, event, version, mayConsume } = value as { readonly [field: string]: unknown };
  if (!isCount(process) || !TYPES.includes(type) || typeof f !== "string" || f === "") return undefined;
  if (client !== undefined && client !== null && !isKey(client)) return undefined;
  if (key !== undefined && key !== null && !isKey(key)) return undefined;
  if (time !== undefined && !isTime(time)) return undefined;
  if (error !== undefined && error !== null && typeof error !== "string") return undefined;
  if (event !== undefined && !isCount(event)) return undefined;
  if (version !== undefined && version !== null && unfitVersion(f, argument, version) !== undefined) return undefined;
  if (!isFlag(mayConsume)) return undefined;
  return {
    process,
    client: names.share(String(client ?? process)),
    type: type as OperationType,
    f: names.share(f),
    key: key === undefined || key === null ? "" : names.share(String(key)),
    value: argument === undefined ? null : argument,
    time: times.of(time),
    ...(typeof error === "string" ? { error } : {}),
    ...(event === undefined ? {} : { event }),
    ...(version === undefined || version === null ? {} : { version: version as Version | readonly Version[] }),
    ...(mayConsume === true && { mayConsume }),
    ...routeOf(value),
  };
}

/** What is expected of a version in place of this one, or undefined. */
function unfitVersion(f: unknown, steps: unknown, version: unknown): string | undefined {
  if (f !== "txn") return isVersion(version) ? undefined : "a number, or a list of numbers";
  return Array.isArray(version) && version.every(isVersion) && (!Array.isArray(steps) || steps.length === version.length) ? undefined : "a list with one version per transaction step, each a number or a list of numbers";
}

/** What {@link eventOf} did not like. */
export function misplacedIn(value: unknown, places: Placed, strange: StrangeFields): Misplaced[] {
  if (!isRecord(value)) {
    return [{ at: places.at, message: "expected an event as a JSON object" }];
  }
  const fields = value as { readonly [field: string]: unknown };
  const mistakes: Misplaced[] = [];
  const expect = (field: string, fits: boolean, expected: string): void => {
    if (fits) return;
    const place = places.members[field];
    const other = place === undefined ? Object.keys(fields).find((name) => !FIELDS.includes(name) && strange.meantBy(name) === field) : undefined;
    if (other !== undefined) return void mistakes.push({ at: places.members[other]!.at, message: `unknown field "${other}", did you mean "${field}"?` });
    mistakes.push(place === undefined ? { at: places.at, message: `"${field}" is missing: expected ${expected}` } : { at: place.at, message: `"${field}": expected ${expected}` });
  };
  const { process, client, type, f, key, value: argument, time, error, event, version } = fields;
  expect("process", isCount(process), `a non-negative integer${process === undefined ? ', or a "client" field instead' : ""}`);
  expect("client", client === undefined || client === null || isKey(client), "a string or a number");
  expect("type", TYPES.includes(type), "invoke, ok, fail or info");
  expect("f", typeof f === "string" && f !== "", "an operation name");
  expect("key", key === undefined || key === null || isKey(key), "a string");
  expect("time", time === undefined || isTime(time), "nanoseconds as a non-negative integer");
  expect("error", error === undefined || error === null || typeof error === "string", "a string");
  expect("event", event === undefined || isCount(event), "a non-negative integer");
  const wanted = version === undefined || version === null ? undefined : unfitVersion(f, argument, version);
  expect("version", wanted === undefined, wanted ?? "");
  expect("mayConsume", isFlag(fields["mayConsume"]), "true or false");
  return mistakes;
}

function isKey(value: unknown): boolean {
  return typeof value === "string" || typeof value === "number" || typeof value === "bigint";
}

function isFlag(value: unknown): boolean {
  return value === undefined || value === null || typeof value === "boolean";
}

function isCount(value: unknown): value is number {
  return typeof value === "number" && Number.isSafeInteger(value) && value >= 0;
}
