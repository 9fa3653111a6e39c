/** What a read of all accounts of a bank returns: the balance of each, by its name. */
import { isRecord } from "../../data/is-record.ts";
import { isWhole, type Whole } from "../whole.ts";
export type Balances = { readonly [account: string]: Whole };

export function isBalances(value: unknown): value is Balances {
  if (!isRecord(value)) return false;
  const balances = Object.values(value);
  return balances.length > 0 && balances.every(isWhole);
}
