/** Two-phase commit, on single nodes and on replicated shards. */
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

function participantCell({ state: { transactions, locks, voting } }: Member, id: string): Cell {
  const status = transactions?.[id];
  if (status === undefined) return "–";
  if (status === "committed" || status === "aborted") return status === "committed" ? COMMITTED : ABORTED;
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

/** One shard, as the replica that has applied the most has it. */
interface Shard {
  readonly name: string;
  readonly leader: Cell;
  field(name: string): any;
}

function shardsOf(nodes: readonly Member[]): Shard[] {
  const logs = keysOf(Object.assign({}, ...nodes.map(({ state }) => state))).filter((one) => one.endsWith("/log"));
  return logs.map((log) => {
    const name = log.split("/")[0]!;
    const of = ({ state }: Member, field: string) => state[`${name}/${field}`];
    const replicas = nodes.filter(({ state }) => log in state);
    const newest = replicas.reduce((best, one) => (of(one, "lastApplied") > of(best, "lastApplied") ? one : best));
    const leaders = replicas.filter((one) => !one.isDown && of(one, "role") === "leader");
    const text = leaders.map((one) => `${one.name}\nterm ${of(one, "term")}`).join("\n");
    return { name, leader: text || { text: "none", tone: "bad" }, field: (field) => of(newest, field) };
  });
}

/** How far back a shard's log is read. */
const RECENT_ENTRIES = 30;

function recentRequests({ field }: Shard): Data[] {
  const entries: Data[] = field("log").slice(Math.max(0, field("log").length - RECENT_ENTRIES));
  return entries.flatMap(({ command }) => command?.commands ?? [command]).flatMap((command) => command?.value ?? []);
}

const signed = (amount: number): string => `${amount < 0 ? "−" : "+"}${Math.abs(amount)}`;

function stepsText(steps: readonly any[]): string {
  if (steps.length > 2 && steps.every(([f]) => f === "r")) return `read ${countOf(steps.length, "key")}`;
  const texts = steps.map(([f, key, value]) => {
    if (f === "r") return `read ${key}`;
    return f === "add" ? `${key} ${signed(value)}` : `${key} ${f === "w" ? "=" : f} ${plainText(value)}`;
  });
  return listText(texts);
}

function transactionTable(all: readonly Shard[], requests: readonly Data[][]): Table {
  const ids = new Set(requests.flat().flatMap(({ id, steps }) => (steps ? [id as string] : [])));
  const rows = [...ids].toReversed().map((id) => [
    id,
    ...all.map(({ field }, at): Cell => {
      const steps = requests[at]!.find((one) => one["id"] === id && one["steps"])?.["steps"];
      const what = steps === undefined ? "" : stepsText(steps);
      if (field("prepared")[id]) return { text: `${what}\nprepared`.trim(), tone: "active" };
      const isCommitted = field("decisions")[id]?.isCommitted;
      if (isCommitted === undefined) return what || "–";
      return { text: `${what}\n${isCommitted ? "committed" : "aborted"}`.trim(), tone: isCommitted ? "good" : "warn" };
    }),
  ]);
  return { title: "Recent transactions", columns: ["id", ...all.map(({ name }) => name)], rows, empty: "None yet." };
}

function locksOf({ field }: Shard): Cell {
  const locks = entriesOf(field("prepared")).flatMap(([, { writes, readLocks }]) => [
    ...keysOf(writes).map((key) => `${key} (write)`),
    ...readLocks.map((key: string) => `${key} (read)`),
  ]);
  return locks.length === 0 ? "none" : { text: listText(locks), tone: "active" };
}

function shardTables({ nodes }: Snapshot): Table[] {
  const all = shardsOf(nodes);
  const requests = all.map(recentRequests);
  // Only a transfer adds, and an account stores its change since the opening balance.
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
  const rows = all.map((shard) => [shard.name, shard.leader, valuesOf(shard), locksOf(shard)]);
  return [{ title: "Shards", columns, rows }, transactionTable(all, requests)];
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
