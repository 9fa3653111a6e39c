/**
 * Turns a handler's call of a port, such as `db.write(key, value, { once })`, into plain data (an `Intent`), and the
 * target's reply into what the handler gets back. A *port* is the object through which a handler calls a store, a
 * broker or a service. A *bundled* store is one of our models, which expose their `contents`; a user's store does not.
 * Wrong arguments throw a MisuseError.
 */
import { freeze } from "../../data/freeze.ts";
import { mapValues } from "../../data/records.ts";
import type { Reply, Value } from "../../protocol.ts";
import { MisuseError } from "../../runtime/forbidden.ts";
import { didYouMean } from "../../scenario/reading/diagnostics.ts";
import { isRejection } from "../hosted-context.ts";
import { BATCH, filterTable, type Table } from "../messages.ts";
import type { MessageHeaders } from "../types.ts";
import type { Use, Wiring } from "../wiring.ts";
import { BUILT_INS, isBuiltIn, shownArgument as show } from "./built-ins.ts";
import { itemsOf, rangeOf } from "./queries.ts";

/** A call that a handler wants to make. */
export interface Intent {
  /** A store or a broker in `uses`, a service, or a built-in function such as `assert`. */
  readonly target: string;
  /** The method that the handler called, such as "next". */
  readonly method: string;
  /** The operation that the target receives for it, such as "update". */
  readonly f: string;
  readonly key: string;
  readonly value: Value;
  readonly headers: MessageHeaders;
}

export const nameOfCall = ({ target, method }: Intent): string => (isBuiltIn(target) ? target : `${target}.${method}`);

const WRITES = ["write", "delete", "add"];
const NO_SETTINGS = Object.freeze({});
const OPTION_TYPES: Table<string> = {
  ifNewer: "number",
  once: "string",
  lease: "number",
  ttl: "number",
  version: "number",
  id: "string",
  after: "string",
};

export function builtInIntent(name: string, args: readonly unknown[]): Intent {
  const value = plainCopy(BUILT_INS[name]!(...args), `the argument of \`${name}\``);
  return { target: name, method: name, f: name, key: "", value, headers: NO_SETTINGS };
}

/** A frozen copy, so that the handler cannot change a value after passing it. `what` names the value in an error. */
export function plainCopy(value: unknown, what: string): Value {
  const type = typeof value;
  const isScalar = type !== "object" && type !== "function" && type !== "bigint" && type !== "symbol";
  if (isScalar) return (value ?? null) as Value;

  try {
    return freeze(copyOf(value)) as Value;
  } catch (error) {
    if (!(error instanceof TypeError || error instanceof RangeError)) throw error;

    const looksLikeGenerator = Symbol.iterator in Object(value) && !Array.isArray(value) && !("size" in Object(value));
    throw new MisuseError(
      `${what} is not plain data`,
      looksLikeGenerator
        ? "Put yield* before every call of a port or of your own generator."
        : "Use numbers, strings, booleans, null, arrays and plain objects.",
    );
  }
}

/** A deep copy with null in place of undefined. Frozen objects and class instances are not copied. */
function copyOf(value: unknown): unknown {
  if (typeof value !== "object" || value === null || Object.isFrozen(value)) return value ?? null;
  if (Array.isArray(value)) return value.map(copyOf);
  if (Object.getPrototypeOf(value) !== Object.prototype) return value;
  return mapValues(value, (item) => copyOf(item));
}

/** A mutable deep copy. What the stores hold is frozen, and a handler may change the row that it has read. */
export function ownCopy(value: unknown): any {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(ownCopy);
  if (Object.getPrototypeOf(value) !== Object.prototype) return value;
  return mapValues(value, (item) => ownCopy(item));
}

/** Validates the options in a call's last argument: a write's conditions, a message's headers or a scan's range. */
function settingsOf(given: unknown, allowed: readonly string[], call: string): Table<Value> {
  if (given === undefined) return NO_SETTINGS;

  const hint =
    allowed.length > 0
      ? `It takes { ${allowed.join(", ")} }.`
      : "primary-backup-kv, raft and cache have conditional writes.";
  if (typeof given !== "object" || given === null || allowed.length === 0) {
    throw new MisuseError(`\`${call}\` cannot take this last argument`, hint);
  }

  for (const [name, value] of Object.entries(given)) {
    if (!allowed.includes(name)) {
      throw new MisuseError(`\`${call}\` has no option \`${name}\`${didYouMean(name, allowed)}`, hint);
    }

    // A known option must have its type. Any other, such as `ifValue`, must only be defined.
    const type = OPTION_TYPES[name];
    const hasWrongType = typeof value !== type || Number.isNaN(value);
    const isInvalid = name in OPTION_TYPES ? hasWrongType : value === undefined;
    if (isInvalid) {
      throw new MisuseError(`\`${name}\` of \`${call}\` must be a ${type ?? "value"}, not ${show(value)}`, hint);
    }
  }

  const hasInvalidTtl = "ttl" in given && !(Number.isSafeInteger(given.ttl) && (given.ttl as number) > 0);
  if (hasInvalidTtl) {
    throw new MisuseError(
      `\`ttl\` of \`${call}\` must be a positive whole number of nanoseconds, not ${show(given.ttl)}`,
      "For example: { ttl: seconds(5) }",
    );
  }
  return plainCopy(given, `the last argument of \`${call}\``) as Table<Value>;
}

/**
 * The intent of `target.method(...args)`. A bundled store's `batch`, `next` (increment a counter and return it) and
 * `scan` are built from single-key calls.
 */
export function intentOf(wiring: Wiring, target: string, method: string, args: readonly unknown[]): Intent {
  const call = `${target}.${method}`;
  const singleKeyIntent = (name: string, given: readonly unknown[]) => singleIntent(wiring, target, name, given, call);
  // A service or a user's store may have its own operations of these names.
  if (wiring.uses[target]?.model.store?.contents === undefined) return singleKeyIntent(method, args);

  if ((method === "batch" || method === "next") && args.length > 1) {
    throw new MisuseError(`\`${call}\` takes one argument`, "Conditions belong to a write, or to an item of a batch.");
  }

  switch (method) {
    case "batch": {
      const updates = itemsOf(args[0], call).map((item) => singleKeyIntent(...item));
      const items = updates.map(({ key, value }) => ({ key, ...(value as Table<Value>) }));
      return { target, method, f: BATCH, key: items[0]?.key ?? "", value: { items }, headers: NO_SETTINGS };
    }
    case "next":
      return { ...singleKeyIntent("add", [args[0], 1]), method, value: { add: 1, returning: true } };
    case "scan": {
      // Drop null options: a handler may pass `after` from a stored cursor, which reads as null until it is written.
      const given =
        typeof args[1] === "object" ? filterTable(args[1] as Table<unknown>, (_, setting) => setting != null) : args[1];
      return {
        ...singleKeyIntent(method, [args[0]]),
        value: rangeOf(settingsOf(given, ["after", "limit"], call), call),
      };
    }
    default:
      return singleKeyIntent(method, args);
  }
}

/** The intent of a call with the arguments (key, value, options). A bundled store's `delete` has no value. */
function singleIntent(
  { uses }: Wiring,
  target: string,
  method: string,
  args: readonly unknown[],
  call: string,
): Intent {
  const [key, second, third] = args;
  if (typeof key !== "string") {
    throw new MisuseError(
      `the key of \`${call}\` must be a string, not ${show(key)}`,
      "The key is the first argument.",
    );
  }

  const use: Use | undefined = uses[target];
  const store = use?.model.store;
  const isBundled = store?.contents !== undefined;
  const deletes = isBundled && method === "delete";
  const value = deletes ? null : plainCopy(second, `the value of \`${call}\``);

  // A broker or a service.
  if (store === undefined) {
    return { target, method, f: method, key, value, headers: settingsOf(third, ["version", "id"], call) };
  }

  const isWrite = isBundled && WRITES.includes(method);
  const allowedConditions = isWrite ? (store.conditions ?? []) : [];
  const lastArgument = deletes ? second : third;
  const conditions = settingsOf(lastArgument, allowedConditions, call);
  if (isWrite && method === "add" && !Number.isFinite(value)) {
    throw new MisuseError(
      `the amount of \`${call}\` must be a number, not ${show(second)}`,
      "The amount is the second argument.",
    );
  }

  // A store with conditions takes all writes as one operation, `update`.
  if (isWrite && store.conditions !== undefined) {
    return {
      target,
      method,
      f: "update",
      key,
      // For example, `write(key, 5, { once: "a" })` has the value `{ value: 5, once: "a" }`.
      value: { [method === "add" ? "add" : "value"]: value, ...conditions },
      headers: NO_SETTINGS,
    };
  }

  // A method for which the protocol has no operation, such as `delete`, becomes a plain write or read.
  const isNative = method in use!.model.protocol.onRequest;
  const fallback = isWrite ? "write" : "read";
  return { target, method, f: isNative ? method : fallback, key, value, headers: NO_SETTINGS };
}

/** Recovers the arguments that the handler gave, by undoing the translation of `intentOf`. */
export function argumentsOf({ method, f, key, value }: Intent): Table<Value> {
  if (f === BATCH) return { key, ...(value as Table<Value>) };
  if (f === "update" && method === "next") return { key };
  if (f !== "update") {
    const hasNoValue = value === null && method !== "write";
    return hasNoValue ? { key } : { key, value };
  }

  const { value: written, add, ...conditions } = value as Table<Value>;
  return {
    key,
    ...(method !== "delete" && { value: add ?? written ?? null }),
    ...(Object.keys(conditions).length > 0 && { conditions }),
  };
}

/** Whether the reply is final: a success, or a write whose condition failed. Only other replies lead to a retry. */
export const isSettled = (intent: Intent, reply: Reply): boolean =>
  reply.type === "ok" || ((intent.f === "update" || intent.f === BATCH) && isRejection(reply));

/** The result of the handler's `yield* db.read(key)` or other call. Throws if the call failed. */
export function resultOf({ uses }: Wiring, intent: Intent, reply: Reply): unknown {
  if (!isSettled(intent, reply)) throw new Error(`${nameOfCall(intent)}: ${(reply as { error: string }).error}`);
  // A write whose condition failed returns the reason.
  if (reply.type !== "ok") return (reply as { error: string }).error;
  if (isBuiltIn(intent.target)) return reply.value;

  const model = uses[intent.target]?.model;
  if (model?.broker !== undefined) return undefined;
  if (model?.store?.contents === undefined) return reply.value ?? null;
  if (intent.method === "readWithVersion") return { value: reply.value ?? null, version: reply.version ?? 0 };
  const isWrite = WRITES.includes(intent.method) || intent.f === BATCH;
  return isWrite ? "written" : (reply.value ?? null);
}
