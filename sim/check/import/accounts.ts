/** Converts a bank's balances from a list, `[10, 10]` or `[[0, 10], [1, 10]]`, to a record by account name. */
import { isWhole } from "../whole.ts";
import type { Recording } from "./format.ts";

const BANK_FUNCTIONS: readonly string[] = ["init", "transfer", "read"];

export function withAccounts(recording: Recording): Recording {
  const { history, operations } = recording;
  const entries: readonly { readonly f: string }[] = operations ?? history;
  if (!entries.some(({ f }) => f === "transfer") || !entries.every(({ f }) => BANK_FUNCTIONS.includes(f))) {
    return recording;
  }
  return {
    ...recording,
    history: history.map((event) => (event.f === "transfer" ? event : { ...event, value: byAccount(event.value) })),
    ...(operations !== undefined && {
      operations: operations.map((operation) =>
        operation.f === "transfer"
          ? operation
          : { ...operation, input: byAccount(operation.input), output: byAccount(operation.output) },
      ),
    }),
  };
}

/** A missing balance is for the checker to report. */
const isBalance = (value: unknown): boolean => value === null || isWhole(value);

function byAccount(value: unknown): unknown {
  if (!Array.isArray(value) || value.length === 0) return value;
  if (value.every(isBalance)) return Object.fromEntries(value.entries());
  const isPair = (item: unknown): item is [string | number, unknown] =>
    Array.isArray(item) && item.length === 2 && (typeof item[0] === "string" || isWhole(item[0])) && isBalance(item[1]);
  return value.every(isPair) ? Object.fromEntries(value) : value;
}
