/**
 * The consistency levels and their properties. Checkers, scenarios, listings and figures all use this table.
 *
 * The implications apply to histories of one model. The chain of transactional levels is that of Biswas and Enea
 * (OOPSLA 2019, section 2), which preserves session order. The levels of databases, Adya (“Weak consistency”, 1999) and
 * Jepsen do not preserve it. The levels of objects follow Viotti and Vukolić (“Consistency in non-transactional
 * distributed storage systems”, ACM Computing Surveys 49(1), 2016), and Bouajjani et al. (POPL 2017) for the variants
 * of causal consistency. Jepsen's map joins the two families. Tests check on generated histories that none passes a
 * level and fails a weaker one.
 *
 * The session guarantees are weaker than PRAM and the causal levels, as in Brzeziński, Sobaniec and Wawrzyniak (“From
 * session causality to causal consistency”, PDP 2004). `causal` (CC) may explain each read by a different order, so it
 * implies only `readYourWrites`.
 */
import { filterEntries } from "../data/records.ts";

/**
 * The models that a level applies to: any object, objects made of registers, those and replicated types (`sessions`),
 * transactions on lists or registers, a bank, or messages.
 */
export type Asks = "objects" | "registers" | "sessions" | "transactions" | "bank" | "messages";

/**
 * What the witness order of a pass means: the order in which operations took effect, the commit order, or the order in
 * which sessions learned of writes. Some levels have no witness.
 */
export type Shows = "effects" | "commits" | "knowledge" | "nothing";

export interface KnownLevel {
  /** The level's guarantee, as a clause. */
  readonly summary: string;
  readonly asks: Asks;
  readonly shows: Shows;
  /** The next weaker levels. */
  readonly implies: readonly string[];
  /** Whether the level depends on real-time order across sessions. */
  readonly needsTime?: boolean;
  /** Whether transactions may commit in a different order than their session ran them. */
  readonly ignoresSessions?: boolean;
  /** Whether every prefix of a passing history passes too, so that a counterexample can be truncated. */
  readonly isPrefixClosed?: boolean;
}

const guarantee = (name: string, summary: string): { readonly [level: string]: KnownLevel } => ({
  [name]: { summary, asks: "sessions", shows: "knowledge", implies: [] },
  [`${name}(realTime)`]: {
    summary: `like ${name}, with writes ordered by real time`,
    asks: "sessions",
    shows: "knowledge",
    implies: [name],
    needsTime: true,
  },
});

export const knownLevels: { readonly [name: string]: KnownLevel } = {
  linearizable: {
    summary: "operations appear to take effect one at a time, each between its invocation and its completion",
    asks: "objects",
    shows: "effects",
    needsTime: true,
    isPrefixClosed: true,
    implies: [
      "sequential",
      "kAtomic(2)",
      "boundedStaleness(1s)",
      "eventual(causal)",
      "eventual(realTime)",
      "readYourWrites(realTime)",
      "monotonicReads(realTime)",
      "monotonicWrites(realTime)",
      "writesFollowReads(realTime)",
    ],
  },
  sequential: {
    summary: "operations on all keys appear to take effect in one order that preserves each session's order",
    asks: "objects",
    shows: "effects",
    implies: ["causalMemory", "causalConvergence"],
  },
  causalMemory: {
    summary: "causal, and one order of writes explains all the reads of each session",
    asks: "registers",
    shows: "knowledge",
    implies: ["causal", "pram", "writesFollowReads"],
  },
  causalConvergence: {
    summary: "causal, and all sessions agree on the order of concurrent writes",
    asks: "registers",
    shows: "knowledge",
    implies: ["causal", "readYourWrites", "monotonicReads", "monotonicWrites", "writesFollowReads"],
  },
  causal: {
    summary: "no read returns a value that was overwritten in its causal past",
    asks: "registers",
    shows: "knowledge",
    implies: ["readYourWrites"],
  },
  pram: {
    summary: "each session sees every other session's writes in the order they were issued",
    asks: "registers",
    shows: "knowledge",
    implies: ["readYourWrites", "monotonicReads", "monotonicWrites"],
  },
  ...guarantee("readYourWrites", "a session never reads a value older than its own writes"),
  ...guarantee("monotonicReads", "a session never reads a value older than one it has already read"),
  ...guarantee("monotonicWrites", "a session that sees a write also sees the writer's earlier writes"),
  ...guarantee(
    "writesFollowReads",
    "a session that sees a write also sees the values that the writer had read before it",
  ),
  eventual: {
    summary: "after writes stop, the final reads agree on a value that the data type allows, given all writes",
    asks: "objects",
    shows: "effects",
    implies: [],
    needsTime: true,
  },
  "eventual(causal)": {
    summary: "like eventual, and each write supersedes what its session had written or read",
    asks: "objects",
    shows: "effects",
    implies: ["eventual"],
    needsTime: true,
  },
  "eventual(realTime)": {
    summary: "like eventual, with writes ordered by real time",
    asks: "objects",
    shows: "effects",
    implies: ["eventual"],
    needsTime: true,
  },
  "kAtomic(2)": {
    summary: "like linearizable, but a read may return any of the last k values",
    asks: "registers",
    shows: "effects",
    implies: [],
    needsTime: true,
    isPrefixClosed: true,
  },
  "boundedStaleness(1s)": {
    summary: "like linearizable, but a read may be stale by up to the given duration",
    asks: "registers",
    shows: "effects",
    implies: [],
    needsTime: true,
  },
  strictSerializable: {
    summary: "serializable, in an order that respects real time",
    asks: "transactions",
    shows: "effects",
    implies: ["strongSessionSerializable", "linearizable"],
    needsTime: true,
    isPrefixClosed: true,
  },
  strongSessionSerializable: {
    summary: "serializable, in an order that preserves each session's order",
    asks: "transactions",
    shows: "effects",
    implies: ["serializable", "strongSessionSnapshotIsolation", "sequential"],
  },
  serializable: {
    summary: "transactions appear to run one at a time, in some order",
    asks: "transactions",
    shows: "effects",
    implies: ["snapshotIsolation"],
    ignoresSessions: true,
  },
  strongSessionSnapshotIsolation: {
    summary: "snapshot isolation, and each transaction sees its session's earlier commits",
    asks: "transactions",
    shows: "commits",
    implies: ["snapshotIsolation", "prefixConsistent"],
  },
  snapshotIsolation: {
    summary: "each transaction reads from one snapshot, and concurrent transactions never write the same key",
    asks: "transactions",
    shows: "commits",
    implies: ["readCommitted"],
    ignoresSessions: true,
  },
  prefixConsistent: {
    summary: "each transaction reads from a prefix of one commit order",
    asks: "transactions",
    shows: "commits",
    implies: ["transactionalCausal"],
  },
  transactionalCausal: {
    summary: "each transaction sees all writes of the transactions in its causal past",
    asks: "transactions",
    shows: "commits",
    implies: ["readAtomic", "causalConvergence"],
  },
  readAtomic: {
    summary: "a transaction sees all or none of another's writes, and sees its session's earlier commits",
    asks: "transactions",
    shows: "commits",
    implies: ["readCommitted"],
  },
  readCommitted: {
    summary: "only committed values are read, and writes and reads form no dependency cycle (Adya's PL-2)",
    asks: "transactions",
    shows: "commits",
    implies: ["readUncommitted"],
    ignoresSessions: true,
  },
  readUncommitted: {
    summary: "transactions never overwrite each other in a cycle, but may read uncommitted values (Adya's PL-1)",
    asks: "transactions",
    shows: "commits",
    implies: [],
    ignoresSessions: true,
  },
  constantTotal: {
    summary: "every read of all bank accounts returns the same total",
    asks: "bank",
    shows: "nothing",
    implies: [],
  },
  delivered: {
    summary: "every acknowledged message is delivered, and only sent messages are; in a log, offsets never change",
    asks: "messages",
    shows: "nothing",
    implies: [],
  },
};

/** The levels of single operations, and the levels of transactions. */
export const levels = asking("objects", "registers", "sessions");
export const isolationLevels = asking("transactions");

function asking(...asks: readonly Asks[]): { readonly [name: string]: KnownLevel } {
  return filterEntries(knownLevels, (_, level) => asks.includes(level.asks));
}

const FAMILIES: { readonly [family: string]: string } = {
  kAtomic: "kAtomic(2)",
  boundedStaleness: "boundedStaleness(1s)",
};

/** Looks up a level, with any argument, as in `kAtomic(3)`. Undefined if there is no such level. */
export function knownLevel(name: string): KnownLevel | undefined {
  if (Object.hasOwn(knownLevels, name)) return knownLevels[name];
  const family = /^(\w+)\(.*\)$/.exec(name)?.[1] ?? "";
  return Object.hasOwn(FAMILIES, family) ? knownLevels[FAMILIES[family]!] : undefined;
}

/** The fields of a model that decide which levels apply to it. */
interface Asked {
  readonly name: string;
  readonly access?: unknown;
  readonly collection?: unknown;
  readonly countOf?: unknown;
}

/** The kinds of levels that apply to a model. */
function askedOf({ name, access, collection, countOf }: Asked): readonly Asks[] {
  if (name === "list-append" || name === "rw-register") return ["transactions"];
  if (name === "bank") return [name];
  if (name === "kafka" || name === "bag") return ["messages"];
  if (access !== undefined) return ["objects", "registers", "sessions"];
  return (collection ?? countOf) === undefined ? ["objects"] : ["objects", "sessions"];
}

/** Whether a level applies to a model. */
export function fits(level: string, model: Asked): boolean {
  const known = knownLevel(level);
  return known !== undefined && askedOf(model).includes(known.asks);
}

/** The names of the levels that apply to a model. */
export function levelsFor(model: Asked): string[] {
  return Object.keys(knownLevels).filter((level) => fits(level, model));
}

/** A model's default level. */
export function naturalLevel(model: Asked, hasRealTime: boolean): string {
  const [first] = askedOf(model);
  if (first === "transactions") return hasRealTime ? "strictSerializable" : "strongSessionSerializable";
  if (first === "bank") return "constantTotal";
  if (first === "messages") return "delivered";
  return hasRealTime ? "linearizable" : "sequential";
}
