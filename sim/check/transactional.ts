/** Models of transactions, and how a history of them is judged. */
import { hintFor, UNKNOWN, UNWRITTEN_VALUE_HINT } from "./beginnings.ts";
import { CheckError } from "./check-error.ts";
import { HistoryError, type HistoryEvent, isOperations, type Operation, operationsOf, problemAt } from "./history.ts";
import { judgeBag } from "./messages/bag.ts";
import { BAG_FUNCTIONS } from "./messages/functions.ts";
import { judgeMessages } from "./messages/judge.ts";
import { judgeIsolation } from "./isolation/judge.ts";
import { minimalOfTransactions, tellsItself } from "./isolation/minimal.ts";
import { READ_UNCOMMITTED } from "./isolation/read-uncommitted.ts";
import { fits, knownLevel, levelsFor, naturalLevel } from "./known-levels.ts";
import { judgeBank } from "./transactions/bank.ts";
import { asIfNew, foundAtFirst, isWrittenAgain } from "./transactions/began.ts";
import { anomalyNames, forbids } from "./transactions/anomalies.ts";
import { anomaliesOf, judgeByGraph } from "./transactions/judge.ts";
import type { VersionOrders } from "./transactions/list-append.ts";
import { reportedOrders } from "./transactions/reported-orders.ts";
import { toldApart } from "./transactions/told-apart.ts";
import { asOperation, type Transaction, type TransactionModel, transactionsOf } from "./transactions/transaction.ts";
import type { Verdict } from "./verdict.ts";
import { VERSIONS, withUsableVersions } from "./version.ts";
import { shown } from "./words.ts";

/** `functions`: the names of the operations, where it has operations of one name each. */
export const transactionModels: { readonly [name: string]: { readonly summary: string; readonly functions?: readonly string[] } } = {
  "list-append": { summary: "transactions that read and append to lists; appended values must be unique per key" },
  "rw-register": { summary: "transactions that read and write registers; written values should be unique per key" },
  bank: { summary: "transfers between accounts; every read of all accounts must return the same total" },
  kafka: { summary: "Kafka-style logs: send, poll; no acknowledged message is lost, reordered or moved to another offset" },
  bag: { summary: "an unordered at-least-once queue: enqueue, dequeue, ack; no message is lost or invented", functions: BAG_FUNCTIONS },
};

/** Models with one level of their own, judged by operations. */
const ALONE: { readonly [model: string]: (operations: readonly Operation[], lines: readonly number[] | undefined, initial: unknown, hasIdleClients?: boolean) => Verdict } = { bank: judgeBank, kafka: judgeMessages, bag: judgeBag };

/** Whether a model is one of transactions that has but one level, so that there is no other to place it among. */
export function hasOneLevel(model: string): boolean {
  return Object.hasOwn(ALONE, model);
}

/** A configuration of transactions costs more than one of operations. */
const CONFIGURATIONS = 500_000;

/** The share of the budget with which an order of commits is searched for before the dependency graph is looked at, one in so many. */
const SHARE_BEFORE_GRAPH = 10;

export interface TransactionalOptions {
  readonly model: string;
  /** The natural level unless said otherwise. */
  readonly consistency?: string | undefined;
  readonly budget?: number | undefined;
  readonly lines?: readonly number[] | undefined;
  readonly hasRealTime?: boolean | undefined;
  /** Orders that are known for certain; or whether what the protocol reports is to be left alone, which is used otherwise. */
  readonly versions?: VersionOrders | "ignore" | undefined;
  /** What each key began with; `unknown` where nobody knows. */
  readonly initial?: unknown;
  /** Whether a verdict is to show itself, also where that takes another look: a fail by few transactions, a pass by an order. */
  readonly minimal?: boolean | undefined;
  readonly hasIdleClients?: boolean | undefined;
}

/** Levels that the dependency graph can judge, by the names that they have there: Adya's, with the order of sessions or without. */
const BY_GRAPH: { readonly [level: string]: { readonly consistency: string; readonly sessions: boolean } } = {
  snapshotIsolation: { consistency: "snapshotIsolation", sessions: false },
  strongSessionSnapshotIsolation: { consistency: "snapshotIsolation", sessions: true },
  serializable: { consistency: "serializable", sessions: false },
  strongSessionSerializable: { consistency: "serializable", sessions: true },
  strictSerializable: { consistency: "strictSerializable", sessions: true },
};

/** The level that is asked of a model of transactions. Throws a {@link CheckError} for one that it does not have. */
export function transactionalLevel({ model, consistency, hasRealTime = true }: Pick<TransactionalOptions, "model" | "consistency" | "hasRealTime">): string {
  const level = consistency ?? naturalLevel({ name: model }, hasRealTime);
  if (!fits(level, { name: model })) throw new CheckError(`${level} does not apply to the ${model} model; use ${levelsFor({ name: model }).join(", ")}`);
  if (knownLevel(level)!.needsTime === true && !hasRealTime) throw new CheckError(`${level} needs real-time order, but this history only records the order within each session; use ${naturalLevel({ name: model }, false)}`);
  return level;
}

/** Throws a {@link CheckError} for a level that does not fit, or events that are not there, and a `HistoryError` for a malformed history. */
export function checkTransactions(history: readonly HistoryEvent[] | readonly Operation[], options: TransactionalOptions): Verdict {
  const consistency = transactionalLevel(options);
  if (hasOneLevel(options.model)) return ALONE[options.model]!(isOperations(history) ? history : operationsOf(history, options.lines), options.lines, options.initial, options.hasIdleClients);
  if (isOperations(history)) throw notEvents(history, options);
  const events = withUsableVersions(history, true);
  return options.initial === undefined ? hinted(checkEvents(events, options, consistency), events, options, consistency) : checkBegun(events, options, consistency);
}

/** As a history of its own, of which nothing was there at first. */
function checkBegun(history: readonly HistoryEvent[], options: TransactionalOptions, consistency: string): Verdict {
  const model = options.model as TransactionModel;
  const initial = options.initial === UNKNOWN ? foundAtFirst(history, model) : [{ value: mustBegin(model, options.initial) }];
  const verdict = { ...checkEvents(asIfNew(history, initial, model), options, consistency), initial };
  if (verdict.verdict !== "fail" || model === "list-append" || !isWrittenAgain(history, initial)) return verdict;
  const { failure: _, anomalies: __, ...rest } = verdict;
  return { ...rest, verdict: "unknown", detail: "the initial value was also written later, so reads of it are ambiguous" };
}

function mustBegin(model: TransactionModel, value: unknown): unknown {
  const isFit = value === null || (model === "list-append" ? Array.isArray(value) : typeof value !== "object" && typeof value !== "boolean");
  if (isFit) return value;
  throw new CheckError(`the initial state of the ${model} model must be ${model === "list-append" ? "a list" : "a number or a string"}, not ${shown(value)}`);
}

/** What a run of ours began with is known; of any other history a fail may hang on it, and says so. */
function hinted(verdict: Verdict, history: readonly HistoryEvent[], options: TransactionalOptions, consistency: string): Verdict {
  if (verdict.verdict !== "fail" || history.some(({ event }) => event !== undefined)) return verdict;
  const initial = foundAtFirst(history, options.model as TransactionModel);
  const [first] = initial;
  if (first === undefined) return verdict;
  const fromAnyState = checkBegun(history, { ...options, initial: UNKNOWN, minimal: false }, consistency);
  if (fromAnyState.verdict !== "fail") return { ...verdict, hint: hintFor(first) };

  // The history fails anyway, but this read may hide its real anomaly.
  const reader = ({ failure }: Verdict) => (failure?.anomaly === "garbage-read" ? failure.operations.at(-1) : undefined);
  if (reader(verdict) === undefined) return verdict;
  const isRemoved = reader(checkBegun(history, { ...options, initial: UNKNOWN }, consistency)) !== reader(verdict);
  return isRemoved ? { ...verdict, hint: UNWRITTEN_VALUE_HINT } : verdict;
}

function checkEvents(history: readonly HistoryEvent[], options: TransactionalOptions, consistency: string): Verdict {
  if (consistency === READ_UNCOMMITTED) return judgeIsolation(transactionsOf(history, options.lines, options.model as TransactionModel), { model: options.model as TransactionModel, consistency, budget: CONFIGURATIONS, lines: options.lines });
  const verdict = namedFor(named(judgeTransactions(history, options, consistency), history, options, consistency), history, options);
  if (verdict.verdict !== "unknown" || options.model !== "rw-register" || options.versions !== undefined) return verdict;
  const told = toldApart(transactionsOf(history, options.lines, options.model), history);
  const again = told && judgeIsolation(told, { model: options.model, consistency, budget: options.budget ?? CONFIGURATIONS, lines: options.lines });
  return again === undefined || again.verdict === "unknown" ? verdict : { ...again, basis: VERSIONS };
}

function judgeTransactions(history: readonly HistoryEvent[], options: TransactionalOptions, consistency: string): Verdict {
  const model = options.model as TransactionModel;
  const given = options.versions === "ignore" ? undefined : options.versions;
  if (given !== undefined || options.versions === "ignore" || !Object.hasOwn(BY_GRAPH, consistency)) return decide(history, { ...options, model, consistency, versions: given });
  const blackBox = { ...options, model, consistency, versions: undefined };
  if (!history.some(({ version }) => version !== undefined)) return decide(history, blackBox);
  const reported = reportedOrders(history, model, options.lines);
  if (reported === undefined) return { ...decide(history, blackBox), basis: NOT_BELIEVED };
  return decideByReported(history, blackBox, reported);
}

function notEvents(operations: readonly Operation[], { model, lines }: TransactionalOptions): Error {
  const others = operations.filter(({ f }) => f !== "txn");
  if (others.length === 0) return new CheckError(`the ${model} model needs the events of a history, not its paired operations`);
  return new HistoryError(others.map(({ f, invoked }) => problemAt(invoked, `the ${model} model does not support ${f}; its only operation is txn`, lines)));
}

const NOT_BELIEVED = "client observations only, because the reported versions contradict each other or the reads";

type Asked = Omit<TransactionalOptions, "model" | "consistency" | "versions"> & {
  readonly model: TransactionModel;
  readonly consistency: string;
  readonly versions: VersionOrders | undefined;
};

/**
 * A protocol may report what is not true. An order that explains everything is one, whoever proposed it; what speaks
 * against the reported order speaks against the level only where nothing else is known.
 */
function decideByReported(history: readonly HistoryEvent[], asked: Asked, reported: VersionOrders): Verdict {
  const byReported = { ...byGraph(history, { ...asked, versions: reported }), basis: VERSIONS };
  if (byReported.verdict === "pass" && (byReported.witness !== undefined || asked.minimal !== true)) return byReported;
  const blackBox = decide(history, asked);
  if (blackBox.verdict === "pass" && byReported.verdict === "fail") return { ...blackBox, basis: "client observations only, because the reported versions disagree with them" };
  if (blackBox.verdict !== "unknown" || byReported.verdict === "unknown") return blackBox;
  return byReported;
}

function byGraph(history: readonly HistoryEvent[], { model, consistency: named, lines, versions }: Asked): Verdict {
  const { consistency, sessions } = BY_GRAPH[named]!;
  return { ...judgeByGraph(history, model, consistency, { lines, versions, sessions }), consistency: named };
}

function decide(history: readonly HistoryEvent[], asked: Asked): Verdict {
  const { model, consistency, budget = CONFIGURATIONS, lines, versions } = asked;
  const ways = { model, consistency, budget, lines };
  let made: readonly Transaction[] | undefined;
  const transactions = (): readonly Transaction[] => (made ??= transactionsOf(history, lines, model));
  if (model === "rw-register" && versions === undefined && Object.hasOwn(BY_GRAPH, consistency)) {
    // An order of commits is soon found where there is one; the graph needs to know first in which order each key was written.
    const verdict = judgeIsolation(transactions(), { ...ways, budget: budget / SHARE_BEFORE_GRAPH });
    if (verdict.verdict === "pass") return verdict;
  }
  // The dependency graph is linear, and names what is wrong; what it cannot decide is searched for.
  const judge = (events: readonly HistoryEvent[]): Verdict | undefined => (Object.hasOwn(BY_GRAPH, consistency) ? byGraph(events, asked) : undefined);
  const found = judge(history);
  const isShown = found !== undefined && (found.verdict === "fail" ? tellsItself(found) || versions !== undefined : found.witness !== undefined);
  if (found !== undefined && found.verdict !== "unknown" && (isShown || asked.minimal !== true)) return found;
  const verdict = found?.verdict === "fail" ? found : judgeIsolation(transactions(), ways);
  // The graph may know that snapshots explain it without knowing in which order they were taken.
  if (found?.verdict === "pass") return verdict.verdict === "pass" ? { ...found, witness: verdict.witness } : found;
  if (asked.minimal !== true) return verdict;
  return minimalOfTransactions(verdict, transactions(), ways, (part) => {
    const again = judge(eventsOf(history, part));
    return again?.verdict === "fail" && !isUnexplained(again) ? again : judgeIsolation(part, ways);
  });
}

/** Which version of a register came before which no read shows by itself: that is told better by who must stand before whom, and why. */
function isUnexplained({ model, failure }: Verdict): boolean {
  return failure?.anomaly === "cyclic-versions" || (model === "rw-register" && failure?.cycle?.some(({ kind }) => kind === "ww") === true);
}

/** Adya's circles without a read that missed a write, which every level forbids. */
const FORBIDDEN_TO_ALL = /^(G0|G1c)(?![\w-])/;

/** A fail with the names of all that is wrong and that its level forbids, the heaviest first: a part that is told by itself shows one. */
function named(verdict: Verdict, history: readonly HistoryEvent[], options: TransactionalOptions, consistency: string): Verdict {
  if (verdict.verdict !== "fail" || verdict.basis !== undefined) return verdict;
  const asked = BY_GRAPH[consistency] ?? { consistency, sessions: false };
  const forbidden = forbids(asked.consistency, asked.sessions);
  const found = anomaliesOf(history, options.model as TransactionModel, asked.consistency, { lines: options.lines, sessions: asked.sessions }).flatMap(({ name }) => (forbidden.has(name) ? [name] : []));
  const names = new Set([...(verdict.anomalies ?? []), ...found]);
  return names.size === 0 ? verdict : { ...verdict, anomalies: anomalyNames.filter((name) => names.has(name)) };
}

/**
 * Where only the level that is asked for says which version of a register came first, a circle of writes is none by another order,
 * and must not have the name of what even `readCommitted` forbids.
 */
function namedFor(verdict: Verdict, history: readonly HistoryEvent[], { model, lines, versions, budget = CONFIGURATIONS }: TransactionalOptions): Verdict {
  const { anomalies = [], detail, failure } = verdict;
  const left = anomalies.filter((name) => !FORBIDDEN_TO_ALL.test(name));
  if (model !== "rw-register" || verdict.basis !== undefined || (versions !== undefined && versions !== "ignore") || left.length === anomalies.length) return verdict;
  if (judgeIsolation(transactionsOf(history, lines, model), { model, consistency: "readCommitted", budget, lines }).verdict === "fail") return verdict;
  const unnamed = { ...verdict, anomalies: left.length === 0 ? undefined : left };
  if (failure?.anomaly === undefined || !FORBIDDEN_TO_ALL.test(failure.anomaly)) return unnamed;
  const { anomaly, ...rest } = failure;
  const title = "dependency cycle";
  return { ...unnamed, detail: title + detail.slice(anomaly.length), failure: { ...rest, title } };
}

/** The same history, of which only some transactions did anything; what an aborted one wrote may have been read. */
function eventsOf(history: readonly HistoryEvent[], part: readonly Transaction[]): HistoryEvent[] {
  const at = new Map(part.flatMap((one) => [[one.invoked, one] as const, [one.returned, one] as const]));
  return history.map((event, position) => {
    const one = at.get(position);
    return { ...event, type: event.type === "ok" && one?.outcome === "aborted" ? "fail" : event.type, value: one?.steps ?? [] };
  });
}

/** What the positions of a verdict refer to: of a model of transactions these, one each, else the operations. */
export function judgedOf(history: readonly HistoryEvent[], model: string | undefined, lines?: readonly number[]): Operation[] {
  if (model !== "list-append" && model !== "rw-register") return operationsOf(history, lines);
  return transactionsOf(history, lines, model).map((transaction, index) => asOperation(history, transaction, index));
}
