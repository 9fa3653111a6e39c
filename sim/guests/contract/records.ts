/**
 * Parses one line of the assertion channel, on which a real program reports to the simulator. A line is a JSON object,
 * and its keys decide its kind:
 *
 *     {"always": "balance is not negative", "holds": true}      an assertion
 *     {"type": "invoke", "f": "read", "key": "k1"}              a step of an operation, for the history
 *     {"antithesis_assert": {…}}                                an assertion of an Antithesis SDK
 *
 * Bad input never throws. It yields an "unreadable" record with the reason.
 */
import type { Value } from "../../protocol.ts";
import type { AssertionKind, ReportedEntry, ReportedState } from "../../runtime/assertions.ts";
import { isRecord } from "../../data/is-record.ts";

export interface AssertionRecord {
  readonly type: "assertion";
  readonly kind: AssertionKind;
  readonly name: string;
  /** Undefined if the record only declares the assertion. */
  readonly holds: boolean | undefined;
  readonly details?: unknown;
  /** As `file:line`. */
  readonly place?: string | undefined;
  /** It need not be reached. */
  readonly isOptional?: boolean;
}

/** The fields are those of a history file. `process` tells concurrent operations of one command apart. */
export type OperationRecord = { readonly type: "operation"; readonly process: string; readonly value?: Value } & (
  | { readonly step: "invoke"; readonly f: string; readonly key: string }
  | { readonly step: "ok" | "fail" | "info"; readonly error?: string | undefined }
);

export type StateRecord =
  | { readonly type: "state"; readonly update: ReportedState }
  | ({ readonly type: "entry" } & ReportedEntry)
  | { readonly type: "agree"; readonly name: string; readonly key: Value; readonly value: Value };

export type ChannelRecord =
  | StateRecord
  | AssertionRecord
  | OperationRecord
  | { readonly type: "faultPoint"; readonly name: string }
  /** An SDK has started, or has said that the system is ready. */
  | { readonly type: "sdk" | "setupComplete" }
  /** Another record of an SDK: guidance, which only steers Antithesis's search, or an event of the user's. */
  | { readonly type: "guidance" | "event" }
  | { readonly type: "unreadable"; readonly reason: string };

type Fields = { readonly [name: string]: unknown };

const MAX_NAME_LENGTH = 1_000;
const MAX_DEPTH = 100;
const STEPS = ["invoke", "ok", "fail", "info"] as const;

const unreadable = (reason: string): ChannelRecord => ({ type: "unreadable", reason });
const isName = (value: unknown): value is string =>
  typeof value === "string" && value.trim() !== "" && value.length <= MAX_NAME_LENGTH;
const isScalar = (value: unknown): boolean => typeof value === "string" || typeof value === "number";
const needsName = (key: string): ChannelRecord => unreadable(`\`${key}\` must be a name of 1 to 1,000 characters`);

function isTooDeep(value: unknown, depth = 0): boolean {
  if (typeof value !== "object" || value === null) return false;
  return depth === MAX_DEPTH || Object.values(value).some((child) => isTooDeep(child, depth + 1));
}

function nativeAssertion(kind: "always" | "sometimes", fields: Fields): ChannelRecord {
  const { [kind]: name, holds, details, at, declare } = fields;
  if (!isName(name)) return needsName(kind);

  const place = isName(at) ? at : undefined;
  if (declare === true && holds === undefined) return { type: "assertion", kind, name, holds, place };
  if (typeof holds !== "boolean") return unreadable("`holds` must be true or false");
  return { type: "assertion", kind, name, holds, details, place };
}

function placeOf(location: unknown): string | undefined {
  const { file, begin_line: line } = isRecord(location) ? location : ({} as Fields);
  const hasLine = typeof line === "number" && line > 0;
  if (!isName(file) || !hasLine) return undefined;
  return `${file.replace(/^\/app\/(\.\/)?/, "")}:${line}`;
}

/** With `hit: false`, the SDK only declares the assertion. */
function sdkAssertion(fields: unknown): ChannelRecord {
  if (!isRecord(fields)) return unreadable("`antithesis_assert` must be an object");
  const { assert_type: type, hit = true, condition, must_hit: mustHit, details, location } = fields;
  const name = isName(fields["message"]) ? fields["message"] : fields["id"];
  if (!isName(name)) return needsName("message");
  if (typeof hit !== "boolean") return unreadable("`hit` must be true or false");

  const common = { type: "assertion", name, details, place: placeOf(location) } as const;
  if (type === "reachability") {
    // `must_hit: false` means "unreachable", so reaching that assertion makes it fail.
    const mustBeReached = mustHit !== false;
    return { ...common, kind: mustBeReached ? "reachable" : "unreachable", holds: hit ? mustBeReached : undefined };
  }

  if (type !== "always" && type !== "sometimes") {
    return unreadable("`assert_type` must be always, sometimes or reachability");
  }
  if (hit && typeof condition !== "boolean") return unreadable("`condition` must be true or false");
  return { ...common, kind: type, holds: hit ? condition === true : undefined, isOptional: mustHit === false };
}

function operation(fields: Fields): ChannelRecord {
  const { type, f, key = "", process = "", error } = fields;
  const step = STEPS.find((known) => known === type);
  if (step === undefined) return unreadable("`type` must be invoke, ok, fail or info");
  if (!isScalar(process)) return unreadable("`process` must be a number or a string");

  const value = "value" in fields && { value: fields["value"] as Value };
  const common = { type: "operation", process: String(process), ...value } as const;
  if (step !== "invoke") return { ...common, step, error: isName(error) ? error : undefined };

  if (!isName(f)) return needsName("f");
  if (!isScalar(key)) return unreadable("`key` must be a number or a string");
  return { ...common, step, f, key: String(key) };
}

/**
 * Matches whole strings too, so that digits inside a string are left alone. Large integers are then quoted, because as
 * numbers two 64-bit hashes that differ only in their last digits would be equal.
 */
const STRING_OR_NUMBER = /"(?:[^"\\]|\\.)*"|-?\d[\d.eE+-]*/g;
const isInexact = (token: string): boolean => /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token));

const parseKeepingLargeIntegers = (line: string): Fields =>
  parseJson(line.replace(STRING_OR_NUMBER, (token) => (isInexact(token) ? `"${token}"` : token))) as Fields;

export const isLogIndex = (value: unknown): value is number =>
  typeof value === "number" && Number.isInteger(value) && value >= 0 && value <= 100_000_000;

function logEntry(line: string): ChannelRecord {
  const { entry } = parseKeepingLargeIntegers(line);
  const { index, term, value } = isRecord(entry) ? entry : ({} as Fields);
  if (!isLogIndex(index)) return unreadable("`entry` needs an `index` from 0 to 100,000,000");
  if (!Number.isInteger(term) || Number(term) < 0) return unreadable("`entry` needs a whole number as its `term`");
  return { type: "entry", index, term: term as number, ...(value !== undefined && { value: value as Value }) };
}

function agreement(line: string): ChannelRecord {
  const { agree: name, key = null, value } = parseKeepingLargeIntegers(line);
  if (!isName(name)) return needsName("agree");
  if (value === undefined) return unreadable("`agree` needs a `value`");
  return { type: "agree", name, key: key as Value, value: value as Value };
}

/** `isOfSdk`: the line was written to the path of Antithesis's SDKs, where any other object is an event. */
export function readRecord(line: string, isOfSdk: boolean): ChannelRecord {
  const fields = parseJson(line);
  if (!isRecord(fields)) return unreadable("it is not a JSON object");
  if (isTooDeep(fields)) return unreadable(`it is nested more than ${MAX_DEPTH} levels deep`);

  if ("antithesis_assert" in fields) return sdkAssertion(fields["antithesis_assert"]);
  if ("antithesis_sdk" in fields) return { type: "sdk" };
  if ("antithesis_guidance" in fields) return { type: "guidance" };
  if (isRecord(fields["antithesis_setup"])) {
    return { type: fields["antithesis_setup"]["status"] === "complete" ? "setupComplete" : "event" };
  }

  const keys = ["always", "sometimes", "faultPoint"].filter((key) => key in fields);
  // On the SDKs' path, an object is one of our records only if one of these keys has a string as its value.
  const isSdkEvent = isOfSdk && keys.every((key) => typeof fields[key] !== "string");
  if (isSdkEvent) return { type: "event" };

  const [key, other] = keys;
  if (other !== undefined) return unreadable(`it has both \`${key}\` and \`${other}\``);
  if (key === "always" || key === "sometimes") return nativeAssertion(key, fields);
  if (key === "faultPoint") {
    const name = fields[key];
    return isName(name) ? { type: "faultPoint", name } : needsName(key);
  }

  return "type" in fields ? operation(fields) : stateRecord(fields, line);
}

/** A report of a replica's state. It takes the line too, which is parsed again to keep large integers exact. */
function stateRecord(fields: Fields, line: string): ChannelRecord {
  const [report, second] = ["agree", "entry", "state"].filter((key) => key in fields);
  if (second !== undefined) return unreadable(`it has both \`${report}\` and \`${second}\``);
  if (report === "agree") return agreement(line);
  if (report === "entry") return logEntry(line);
  if (isRecord(fields["state"])) return { type: "state", update: fields["state"] as ReportedState };
  if ("state" in fields) return unreadable("`state` must be an object");
  return unreadable(
    "it has none of the keys `always`, `sometimes`, `faultPoint`, `agree`, `entry`, `state` and `type`",
  );
}

/** Finds `NaN` and `Infinity` outside strings. Python's `json.dumps` writes them, but JSON lacks them. */
const STRING_OR_NON_FINITE = /"(?:[^"\\]|\\.)*"?|(NaN|-?Infinity)/g;

/** Undefined if the text is not JSON. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text.replace(STRING_OR_NON_FINITE, (token, number?: string) => (number ? `"${token}"` : token)));
  } catch {
    return undefined;
  }
}
