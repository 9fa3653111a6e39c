/**
 * The order in which the versions of each key were installed, as far as the protocol reports it: by what it says of each
 * step of a transaction, and of lists by what reads show, after which come the appends that nobody read.
 */
import { getOrAdd } from "../../data/maps.ts";
import type { HistoryEvent } from "../history.ts";
import { compareVersions, type Version } from "../version.ts";
import type { VersionOrders } from "./list-append.ts";
import { type Transaction, type TransactionModel, transactionsOf } from "./transaction.ts";

/** That a value has a version; of those that one transaction wrote to a key, all have one, and stand in the order of its steps. */
interface Claim {
  readonly value: unknown;
  readonly version: Version;
  /** -1 where it is told by a read. */
  readonly step: number;
}

/** Undefined where the protocol contradicts itself or what was read: then it is not to be believed. */
export function reportedOrders(history: readonly HistoryEvent[], model: TransactionModel, lines?: readonly number[]): VersionOrders | undefined {
  const transactions = transactionsOf(history, lines, model).filter(({ outcome }) => outcome === "ok");
  const keys = claimsOf(history, transactions);
  if (keys === undefined) return undefined;
  const longest = model === "list-append" ? longestReads(transactions) : new Map<string, readonly unknown[]>();
  const orders = new Map<string, readonly unknown[]>();
  for (const [key, claims] of keys) {
    const order = orderOf(longest.get(key) ?? [], claims);
    if (order === undefined) return undefined;
    orders.set(key, order);
  }
  return orders;
}

/** By key and value; undefined where one value has two versions. */
function claimsOf(history: readonly HistoryEvent[], transactions: readonly Transaction[]): Map<string, Map<unknown, Claim>> | undefined {
  const keys = new Map<string, Map<unknown, Claim>>();
  for (const { steps, returned } of transactions) {
    const versions = history[returned]!.version;
    if (!Array.isArray(versions)) continue;
    for (const [position, [f, key, value]] of steps.entries()) {
      const version = versions[position] as Version | null | undefined;
      const known = f === "r" && Array.isArray(value) ? value.at(-1) : value;
      if (version === undefined || version === null || known === null || known === undefined) continue;
      const claims = getOrAdd(keys, key, () => new Map<unknown, Claim>());
      const other = claims.get(known);
      if (other !== undefined && compareVersions(other.version, version) !== 0) return undefined;
      if (other === undefined || other.step === -1) claims.set(known, { value: known, version, step: f === "r" ? -1 : position });
    }
  }
  return keys;
}

/** Of each key, the longest list that was read. */
function longestReads(transactions: readonly Transaction[]): Map<string, readonly unknown[]> {
  const longest = new Map<string, readonly unknown[]>();
  for (const { steps } of transactions) {
    for (const [f, key, value] of steps) {
      if (f === "r" && Array.isArray(value) && value.length > (longest.get(key)?.length ?? 0)) longest.set(key, value as readonly unknown[]);
    }
  }
  return longest;
}

/** What was read, in its order, and then what was not, by its version. Undefined where versions say another order, or two values have one. */
function orderOf(read: readonly unknown[], claims: ReadonlyMap<unknown, Claim>): readonly unknown[] | undefined {
  const isRead = new Set(read);
  const unread = [...claims.values()].filter(({ value }) => !isRead.has(value)).sort((a, b) => compareVersions(a.version, b.version) || a.step - b.step);
  const ordered = [...read.flatMap((value) => claims.get(value) ?? []), ...unread];
  for (let i = 1; i < ordered.length; i++) {
    const [before, after] = [ordered[i - 1]!, ordered[i]!];
    const order = compareVersions(before.version, after.version);
    if (order > 0 || (order === 0 && before.step !== -1 && before.step === after.step)) return undefined;
  }
  return [...read, ...unread.map(({ value }) => value)];
}
