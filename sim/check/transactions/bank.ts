/**
 * Jepsen's bank: accounts between which money is moved, so that whoever reads all of them finds the same sum. A history of
 * single operations, without a key: `transfer`, whose value is `{"from": account, "to": account, "amount": number}`, and
 * `read`, which is invoked with null and returns every account's balance, `{"a": 10, "b": 90}`. The sum is what the first
 * operation `init` put in (`{"a": 50, "b": 50}`), where the history has one, or what it is said to have begun with, else what the first read found.
 *
 * It is asked whether each completed read of all accounts finds that sum. Balances below zero are no matter. It is necessary
 * for snapshots, and not sufficient: two wrong reads may have the right sum.
 */
import { UNKNOWN } from "../beginnings.ts";
import { CheckError } from "../check-error.ts";
import { mustFit, type Operation } from "../history.ts";
import { failureAt, type Verdict } from "../verdict.ts";
import { count, shown, who, Words } from "../words.ts";
import { type Balances, isBalances } from "./balances.ts";
import { isWhole, plus, type Whole } from "../whole.ts";
import { say, type Text } from "../sentence.ts";
import { worded } from "../worded.ts";

const NEEDS_TOTAL = "Record a second read, or give the opening balances with `--initial` or an `init` operation.";

/** Throws a {@link HistoryError} with every mistake and its place. */
export function judgeBank(operations: readonly Operation[], lines?: readonly number[], initial?: unknown): Verdict {
  mustFit(operations, misfit, lines);
  const base = { consistency: "constantTotal", model: "bank", algorithm: "sum of each read", operations: operations.length, explored: operations.length };
  const init = operations.find(({ f }) => f === "init");
  // Before the accounts are created, a read may find none.
  const isEarly = ({ invoked, output }: Operation): boolean => invoked < (init?.returned ?? -1) && Object.keys(output ?? {}).length === 0;
  const reads = operations.filter((one) => one.f === "read" && one.outcome === "ok" && !isEarly(one)).sort((a, b) => a.returned - b.returned);
  const words = new Words(operations);
  const fail = (anomaly: string, read: Operation, what: Text, others: readonly Operation[]): Verdict => ({ ...base, verdict: "fail", ...worded(say`${anomaly}: read by ${who(read)} ${words.ended(read)} ${what}`), anomalies: [anomaly], failure: { ...failureAt([...others, read]), key: "", anomaly } });
  const withNil = reads.find((read) => nilIn(read) !== undefined);
  if (withNil !== undefined) return fail("nil-balance", withNil, `returned no balance for account ${nilIn(withNil)}`, []);
  const firstRead = reads.find(({ output }) => isBalances(output));
  const first = init ?? firstRead;
  if (first === undefined || reads.length === 0) return { ...base, verdict: "unknown", detail: "no read returned any accounts, so there is nothing to check" };
  const given = initial === undefined || initial === UNKNOWN ? undefined : begunWith(initial, balancesOf(firstRead ?? first));
  const opening = given ?? balancesOf(first);
  const began = given === undefined ? {} : { initial: [{ value: initial }] };
  const source = given !== undefined || first === init ? "the initial state" : say`${who(first)}'s read ${words.ended(first)}`;
  const accounts = new Set([...Object.keys(opening), ...operations.flatMap(accountsOf)]);
  for (const read of reads) {
    const [anomaly, what] = anomalyIn(balancesOf(read), opening, accounts, source) ?? [];
    if (anomaly !== undefined) return { ...fail(anomaly, read, what!, given === undefined ? [first] : []), ...began };
  }
  if (given === undefined && init === undefined && reads.length === 1) return { ...base, verdict: "unknown", detail: `only one read succeeded, so there is nothing to compare its total of ${sum(opening)} with`, hint: NEEDS_TOTAL };
  return { ...base, ...began, verdict: "pass", detail: `${count(reads.length, "read")} of all accounts returned a total of ${sum(opening)}${overdrawn(reads)}` };
}

/** `source` says where the opening balances come from. */
function anomalyIn(found: Balances, opening: Balances, accounts: ReadonlySet<string>, source: Text): readonly [anomaly: string, what: Text] | undefined {
  const lost = missing(opening, found);
  if (lost !== undefined) return ["missing-account", say`did not return account ${lost}, which is in ${source}`];
  if (sum(found) !== sum(opening)) return ["wrong-total", say`returned a total of ${sum(found)}, but the total in ${source} was ${sum(opening)}`];
  const stray = Object.keys(found).find((account) => !accounts.has(account));
  return stray === undefined ? undefined : ["unexpected-key", say`returned account ${stray}, which is neither in ${source} nor in any transfer`];
}

function balancesOf({ f, input, output }: Operation): Balances {
  return ((f === "init" ? input : output) ?? {}) as Balances;
}

/** An account that a read returned without a balance. */
function nilIn({ output }: Operation): string | undefined {
  return Object.entries(output ?? {}).find(([, balance]) => balance === null)?.[0];
}

function accountsOf({ f, input }: Operation): string[] {
  if (f !== "transfer") return [];
  const { from, to } = input as { readonly from: unknown; readonly to: unknown };
  return [String(from), String(to)];
}

/** Balances that are absent or null are the database's fault, and not a malformed history. */
function isReadOfAccounts(value: unknown): boolean {
  if (value === null || value === undefined) return true;
  if (typeof value !== "object") return false;
  return Array.isArray(value) ? value.length === 0 : Object.values(value).every((balance) => balance === null || isWhole(balance));
}

/** The balance of each account, or one for all that there are. */
function begunWith(initial: unknown, accounts: Balances): Balances {
  if (isBalances(initial)) return initial;
  if (isWhole(initial)) return Object.fromEntries(Object.keys(accounts).map((account) => [account, initial]));
  throw new CheckError(`the initial state of a bank must be one integer for every account, or { account: balance }, not ${shown(initial)}`);
}

function sum(balances: Balances): Whole {
  return Object.values(balances).reduce(plus, 0);
}

/** Some banks allow it, and some tests do not. */
function overdrawn(reads: readonly Operation[]): string {
  for (const read of reads) {
    const [account, balance] = Object.entries(read.output as Balances).find(([, one]) => one < 0) ?? [];
    if (balance !== undefined) return `; negative balances are allowed, and ${who(read)} read ${balance} in account ${account}`;
  }
  return "";
}

/** An account that is not there. */
function missing(all: Balances, balances: Balances): string | undefined {
  return Object.keys(all).find((account) => !Object.hasOwn(balances, account));
}

function misfit({ f, input, output, outcome }: Operation): string | undefined {
  if (f === "transfer") return isTransfer(input) ? undefined : "transfer needs { from, to, amount }, with an integer amount";
  if (f === "init") return isBalances(input) ? undefined : "init needs an integer balance for each account";
  if (f !== "read") return `the bank model does not support ${f}; its operations are init, transfer, read`;
  return outcome !== "ok" || isReadOfAccounts(output) ? undefined : `read must return an integer balance for each account, such as {"a": 10, "b": 90}, but it returned ${shown(output)}`;
}

function isTransfer(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return false;
  const { from, to, amount } = value as { readonly [field: string]: unknown };
  const isAccount = (account: unknown): boolean => typeof account === "string" || isWhole(account);
  return isAccount(from) && isAccount(to) && isWhole(amount);
}
