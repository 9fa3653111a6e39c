/**
 * The tables of two-phase commit: `twoPhaseCommit` for single nodes, and `shards` for Raft groups. A replica of a shard
 * prefixes its state fields with the shard's name, as in `<shard>/log`.
 */
import { countOf } from "../../sim/text/units.ts";
import { listText, plainText } from "../model/layout/plainText.ts";
import {
  entriesOf,
  keysOf,
  nameOf,
  TABLES_TAB,
  type Cell,
  type Data,
  type Display,
  type Member,
  type Snapshot,
  type Table,
} from "./display.ts";

const COMMITTED: Cell = { text: "committed", tone: "good" };
const ABORTED: Cell = { text: "aborted", tone: "warn" };

/** A participant's status in one transaction, with its votes and locks while the transaction is undecided. */
function participantCell({ state: { transactions, locks, voting } }: Member, id: string): Cell {
  const status = transactions?.[id];
  if (status === undefined) return "–";
  if (status === "committed") return COMMITTED;
  if (status === "aborted") return ABORTED;

  const locked = keysOf(locks).filter((key) => String(locks[key]) === id);
  const details = [
    voting[id]?.yes.length > 0 && `yes from ${plainText(voting[id].yes)}`,
    locked.length > 0 && `locks ${listText(locked)}`,
  ];
  return { text: [status, ...details].filter(Boolean).join("\n"), tone: "active" };
}

export const twoPhaseCommit: Display = {
  tables: {
    title: "Votes and decisions",
    of({ nodes }) {
      const ids = Object.keys(Object.assign({}, ...nodes.map(({ state }) => state["transactions"]))).toReversed();
      const rows = ids.map((id) => [`#${id}`, ...nodes.map((node) => participantCell(node, id))]);
      const columns = ["id", ...nodes.map(nameOf)];
      return [{ title: "Transactions, newest first", columns, rows, empty: "No transactions yet." }];
    },
  },
  notes: { [TABLES_TAB]: "A prepared participant has voted yes. It keeps its lock until it learns the decision." },
  caption: ({ state: { locks } }) => (keysOf(locks).length > 0 ? { note: `locks ${listText(keysOf(locks))}` } : {}),
};

/** One shard. `field` reads the state of the replica that has applied the most entries. */
interface Shard {
  readonly name: string;
  readonly leader: Cell;
  field(name: string): any;
}

/** Finds the shards by the names of their logs. */
function shardsOf(nodes: readonly Member[]): Shard[] {
  const logs = keysOf(Object.assign({}, ...nodes.map(({ state }) => state))).filter((field) => field.endsWith("/log"));
  return logs.map((log) => {
    const name = log.split("/")[0]!;
    const fieldOf = ({ state }: Member, field: string) => state[`${name}/${field}`];

    const replicas = nodes.filter(({ state }) => log in state);
    const newest = replicas.reduce((best, replica) =>
      fieldOf(replica, "lastApplied") > fieldOf(best, "lastApplied") ? replica : best,
    );
    const leaders = replicas.filter((replica) => !replica.isDown && fieldOf(replica, "role") === "leader");
    const text = leaders.map((replica) => `${replica.name}\nterm ${fieldOf(replica, "term")}`).join("\n");

    return { name, leader: text || { text: "none", tone: "bad" }, field: (field) => fieldOf(newest, field) };
  });
}

/** How far back a shard's log is read. */
const RECENT_ENTRIES = 30;

/** The requests in the last entries of a shard's log. An entry has one command, or a batch of them. */
function recentRequests({ field }: Shard): Data[] {
  const entries: Data[] = field("log").slice(Math.max(0, field("log").length - RECENT_ENTRIES));
  const commands = entries.flatMap(({ command }) => command?.commands ?? [command]);
  return commands.flatMap((command) => command?.value ?? []);
}

const signed = (amount: number): string => `${amount < 0 ? "−" : "+"}${Math.abs(amount)}`;

/**
 * Formats a transaction's steps, each `[function, key, value]`, such as `read k1, k2 = 5`. Three or more reads without
 * a write are only counted: `read 3 keys`.
 */
function stepsText(steps: readonly any[]): string {
  if (steps.length > 2 && steps.every(([f]) => f === "r")) return `read ${countOf(steps.length, "key")}`;
  const texts = steps.map(([f, key, value]) => {
    if (f === "r") return `read ${key}`;
    if (f === "add") return `${key} ${signed(value)}`;
    return `${key} ${f === "w" ? "=" : f} ${plainText(value)}`;
  });
  return listText(texts);
}

/** One row for each recent transaction, and one column for each shard. `requests` is indexed like the shards. */
function transactionTable(allShards: readonly Shard[], requests: readonly Data[][]): Table {
  const cellOf = (id: string, { field }: Shard, shardRequests: readonly Data[]): Cell => {
    const steps = shardRequests.find((request) => request["id"] === id && request["steps"])?.["steps"];
    const description = steps === undefined ? "" : stepsText(steps);
    if (field("prepared")[id]) return { text: `${description}\nprepared`.trim(), tone: "active" };

    const isCommitted = field("decisions")[id]?.isCommitted;
    if (isCommitted === undefined) return description || "–";
    if (isCommitted) return { text: `${description}\ncommitted`.trim(), tone: "good" };
    return { text: `${description}\naborted`.trim(), tone: "warn" };
  };

  const ids = new Set(requests.flat().flatMap(({ id, steps }) => (steps ? [id as string] : [])));
  const rows = [...ids]
    .toReversed()
    .map((id) => [id, ...allShards.map((shard, at) => cellOf(id, shard, requests[at]!))]);
  const columns = ["id", ...allShards.map(({ name }) => name)];
  return { title: "Recent transactions", columns, rows, empty: "None yet." };
}

function locksOf({ field }: Shard): Cell {
  const locks = entriesOf(field("prepared")).flatMap(([, { writes, readLocks }]) => [
    ...keysOf(writes).map((key) => `${key} (write)`),
    ...readLocks.map((key: string) => `${key} (read)`),
  ]);
  return locks.length === 0 ? "none" : { text: listText(locks), tone: "active" };
}

function shardTables({ nodes }: Snapshot): Table[] {
  const allShards = shardsOf(nodes);
  const requests = allShards.map(recentRequests);

  // Only the bank workload's transfers use `add`. An account stores its change since the opening balance.
  const isBank = requests.flat().some(({ steps }) => steps?.some(([f]: string[]) => f === "add"));
  const opening = nodes.find(({ state }) => "openingBalance" in state)?.state["openingBalance"];

  const valuesOf = ({ field }: Shard): string => {
    if (field("data") === undefined) return "not recorded";
    const values = entriesOf(field("data")).map(([key, [{ value }]]) =>
      isBank ? `${key} = ${opening + value} (${signed(value)})` : `${key} = ${plainText(value, "", 30)}`,
    );
    return listText(values, "\n", 4) || "none";
  };

  const columns = ["shard", "leader", isBank ? "changed balances" : "stored values", "locks"];
  const rows = allShards.map((shard) => [shard.name, shard.leader, valuesOf(shard), locksOf(shard)]);
  return [{ title: "Shards", columns, rows }, transactionTable(allShards, requests)];
}

export const shards: Display = {
  tables: { title: "Shards", of: shardTables },
  notes: {
    [TABLES_TAB]:
      "Each shard is a Raft group and holds its own elections, so one node may lead several shards. A prepared " +
      "transaction keeps its locks until the shard learns the decision.",
  },
  entry({ command }, field) {
    if (!field.endsWith("/log") || !command) return undefined;
    const { f, value, commands } = command;
    return commands ? countOf(commands.length, "command") : `${f} ${value?.id ?? ""}`.trim();
  },
  caption: ({ state: { running } }) => (running > 0 ? { note: countOf(running, "transaction") } : {}),
};
