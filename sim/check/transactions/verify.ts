/**
 * Replays what a verdict on transactions says, independently of whoever found it: a witness as verify-witness.ts has it, and a
 * refutation by its steps, each found again in what was read and written; where one does not show by itself, by trying every
 * order. This file and those of its own that it stands on (steps.ts, facts.ts, contradictions.ts; verify-versions.ts and
 * verify-axiom.ts for witnesses) share with the checkers the shape of a transaction, and what a part of a history is (part.ts), and
 * nothing else; each can be read in one go.
 */
import type { Reason, Verdict } from "../verdict.ts";
import type { Verification } from "../verify/verify.ts";
import { contradictions } from "./contradictions.ts";
import { Facts } from "./facts.ts";
import { INITIAL, type State } from "./steps.ts";
import { eachAlone, type Transaction } from "./transaction.ts";
import { partOf } from "./part.ts";
import { verifyUncommitted } from "./verify-uncommitted.ts";
import { verifyWitness } from "./verify-witness.ts";
import { jsonText } from "../whole.ts";

/** Places of a search for an order, and transactions of whom everything is asked. */
const MOST_PLACES = 100_000;
const MOST_TRIED = 64;
const MOST_KNOWN = 2_000;

const WITH_SESSIONS: { readonly [level: string]: string } = { serializable: "strongSessionSerializable", snapshotIsolation: "strongSessionSnapshotIsolation" };

/** `all`: the list that the verdict's positions refer to, see `judgedTransactions`. */
export function verifyTransactions(given: Verdict, all: readonly Transaction[]): Verification {
  if (given.consistency === "readUncommitted") return verifyUncommitted(given, all);
  // A level that ignores sessions is one that keeps them, of transactions each of which is a session.
  const verdict = { ...given, consistency: WITH_SESSIONS[given.consistency] ?? given.consistency };
  const transactions = verdict.consistency === given.consistency && verdict.consistency !== "readCommitted" ? all : eachAlone(all);
  const { failure, witness, algorithm } = verdict;
  const isList = verdict.model === "list-append";
  if (verdict.verdict === "pass") return witness?.[0] === undefined ? open(`${algorithm} produces no witness`) : verifyWitness(transactions, isList, verdict.consistency, witness[0].order, given.consistency);
  if (verdict.verdict === "unknown" || failure === undefined) return open("an unknown verdict has nothing to verify");
  if (algorithm.endsWith("given")) return open("the version order was supplied separately and is not in the history");
  const facts = new Facts(failure.isMinimal === undefined ? transactions : partOf(transactions, new Set(failure.operations)), isList, verdict.consistency);
  if (failure.cycle !== undefined) return circle(facts, failure.cycle);
  const name = failure.anomaly ?? "";
  const check = contradictions[name];
  if (check === undefined) return tryOrders(facts);
  if (check(facts, failure.key, failure.operations)) return { outcome: "verified", why: `the history contains ${name}` };
  return name === "cyclic-versions" ? tryOrders(facts) : wrong(`the history does not contain ${name}`);
}

function circle(facts: Facts, cycle: readonly Reason[]): Verification {
  let isShown = true;
  for (const [i, { from, to, kind, key }] of cycle.entries()) {
    const next = cycle[(i + 1) % cycle.length]!;
    if (to !== next.from) return wrong(`the cycle is not closed: T${to} is followed by T${next.from}`);
    if (next.kind === "rw" && facts.opens.has(kind)) return wrong(`the cycle breaks at T${to}: a transaction that precedes its commit need not precede its snapshot`);
    const held = holds(facts, from, to, kind, key);
    if (held === "no") return wrong(`the history does not show the ${kind} dependency from T${from} to T${to}`);
    if (held === "perhaps") isShown = false;
  }
  return isShown ? { outcome: "verified", why: "the history contains every edge of the cycle" } : tryOrders(facts);
}

/** `perhaps`: where it may follow from what others force. */
function holds(facts: Facts, from: number, to: number, kind: string, key: string): "yes" | "no" | "perhaps" {
  const { transactions } = facts;
  const surely = (is: boolean): "yes" | "no" => (is ? "yes" : "no");
  if (transactions[from] === undefined || transactions[to] === undefined || from === to) return "no";
  if (kind === "session") return surely(facts.inSession(from, to));
  if (kind === "realtime") return surely(facts.level === "strictSerializable" && transactions[from].returned < transactions[to].invoked);
  if (kind === "wr") return surely(facts.views[to]!.some((view) => view.key === key && view.whole.some((value) => facts.writer(key, value) === from)));
  if (!facts.happened(to) || facts.values(to, key).length === 0) return "no";
  if (kind === "rw") return missed(facts, from, to, key);
  if (facts.values(from, key).length === 0) return "no";
  if (kind === "apart") return "perhaps";
  if (kind !== "ww" && kind !== "inferred") return "no";
  if (kind === "ww" && facts.isList) return surely(facts.isListed(key, from, to));
  return facts.size <= MOST_KNOWN && facts.isOlder(key, from, to) ? "yes" : "perhaps";
}

/** It read a version that is older than the other's. Where nothing is known of order, the other must have been visible to it. */
function missed(facts: Facts, from: number, to: number, key: string): "yes" | "no" | "perhaps" {
  const written = facts.values(to, key);
  const views = facts.views[from]!.filter((view) => view.key === key && (facts.isList ? written.some((value) => !view.seen.includes(value)) : view.source !== to));
  if (views.length === 0) return "no";
  if (facts.isWeak) return views.some((view) => view.source === INITIAL && facts.isVisible(to, from)) ? "yes" : "no";
  if (facts.isList || views.some(({ source }) => source === INITIAL)) return "yes";
  return facts.size <= MOST_KNOWN && views.some(({ source }) => facts.isOlder(key, source, to)) ? "yes" : "perhaps";
}

/** Every order is tried: of transactions, or of their beginnings and ends where a snapshot may be older than a commit. */
function tryOrders(facts: Facts): Verification {
  const { transactions, isSerial, level } = facts;
  const all = [...transactions.keys()].filter((t) => facts.happened(t));
  if (facts.isWeak) return open("the cycle's edges depend on transactions outside the counterexample");
  if (all.length > MOST_TRIED) return open(`${all.length} transactions have too many orders to try`);
  if (all.some((t) => facts.contradictsItself(t))) return { outcome: "verified", why: "a transaction did not read its own write" };
  const isBefore = (a: number, b: number): boolean => facts.inSession(a, b) || (level === "strictSerializable" && transactions[a]!.returned < transactions[b]!.invoked);
  const after = new Map(all.map((t) => [t, all.filter((other) => isBefore(other, t))]));
  const visited = new Set<string>();
  const search = (done: ReadonlySet<number>, begun: ReadonlySet<number>, state: State): boolean => {
    if (all.every((t) => done.has(t))) return true;
    const place = jsonText([[...done].sort(), [...begun].sort(), [...state].sort()]);
    if (visited.has(place) || visited.size > MOST_PLACES) return false;
    visited.add(place);
    return all.some((t) => {
      if (done.has(t) || (!begun.has(t) && (!after.get(t)!.every((other) => done.has(other)) || !facts.reads(t, state)))) return false;
      if (!begun.has(t) && level === "strongSessionSnapshotIsolation" && [...begun].some((other) => facts.isContended(t, other))) return false;
      if (!isSerial && !begun.has(t) && search(done, new Set([...begun, t]), state)) return true;
      const next: State = new Map(state);
      facts.write(t, next);
      return search(new Set([...done, t]), new Set([...begun].filter((other) => other !== t)), next);
    });
  };
  if (search(new Set(), new Set(), new Map())) return wrong("the transactions have an order that explains their reads");
  return visited.size > MOST_PLACES ? open(`${all.length} transactions have too many orders to try`) : { outcome: "verified", why: all.length === 1 ? "this transaction is invalid on its own" : `no order of these ${all.length} transactions explains their reads` };
}

const open = (why: string): Verification => ({ outcome: "open", why });
const wrong = (why: string): Verification => ({ outcome: "wrong", why });
