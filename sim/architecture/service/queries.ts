/** Reads the arguments of a database's `scan` and `batch`. */
import type { Value } from "../../protocol.ts";
import { DEFAULT_SCAN_LIMIT, type ScanRange } from "../../protocol/parts/scan.ts";
import { MisuseError } from "../../runtime/forbidden.ts";
import type { Table } from "../messages.ts";
import { shownArgument } from "./built-ins.ts";

const MAX_ITEMS = 1000;
/** By kind of item: the field with its argument. A `delete` has none, which is written as "". */
const ITEMS = { write: "value", add: "amount", delete: "" };
const EXAMPLE = 'For example: [{ write: "a", value: 1, ifValue: null }, { add: "b", amount: -1 }, { delete: "c" }]';

export function rangeOf(settings: Table<Value>, call: string): ScanRange {
  const { limit = DEFAULT_SCAN_LIMIT } = settings;
  if (Number.isSafeInteger(limit) && (limit as number) > 0) return { ...settings, limit: limit as number };
  throw new MisuseError(
    `\`limit\` of \`${call}\` must be a positive whole number, not ${shownArgument(limit)}`,
    `The default is ${DEFAULT_SCAN_LIMIT}.`,
  );
}

/** Turns each item of a batch into a single call: `{ add: "b", amount: -1 }` becomes `["add", ["b", -1, {}]]`. */
export function itemsOf(given: unknown, call: string): [method: string, args: unknown[]][] {
  if (!Array.isArray(given) || given.length > MAX_ITEMS) {
    throw new MisuseError(`\`${call}\` takes a list of at most ${MAX_ITEMS} writes`, EXAMPLE);
  }
  const keys = new Set<unknown>();
  return given.map((item) => {
    const [kind, other] = Object.entries(ITEMS).filter(([name]) => name in Object(item));
    if (kind === undefined || other !== undefined) {
      throw new MisuseError(`each item of \`${call}\` needs exactly one of \`write\`, \`add\` and \`delete\``, EXAMPLE);
    }
    const [method, field] = kind;
    if (field !== "" && !(field in item)) {
      throw new MisuseError(`\`${method}\` in \`${call}\` needs its \`${field}\``, EXAMPLE);
    }
    const { [method]: key, [field]: argument, ...conditions } = item;
    if (keys.has(key)) {
      throw new MisuseError(`\`${call}\` has two items for ${shownArgument(key)}`, "Combine them into one.");
    }
    keys.add(key);
    return [method, field === "" ? [key, conditions] : [key, argument, conditions]];
  });
}
