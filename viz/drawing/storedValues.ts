/**
 * The value of one key in each box (store or cache) of an architecture, read from the state of the box's nodes. A node
 * keeps its rows either as a record by key, or as a log of writes, in which the key's last entry counts.
 */
import { formatValue } from "../../sim/explain/value.ts";
import type { ArchitectureBox } from "../../sim/trace/architecture.ts";
import { isLog } from "../model/indexing/logTrack.ts";
import { inner, isRecord, type Fields } from "./fields.ts";

/** By bundled model: the field with its rows. */
const ROWS = new Map(
  Object.entries({
    raft: "kv",
    cache: "entries",
    "quorum-store": "items",
    "lww-register": "registers",
    "primary-backup-kv": "log",
  }),
);
const LONGEST_VALUE = 48;

/** The rows on each of the box's nodes, except its controllers. */
function rowsOf({ name, model = "" }: ArchitectureBox, nodes: readonly Fields[]): unknown[] {
  return nodes
    .filter((fields) => fields.get(`${name}/role`) !== "controller")
    .map((fields) => fields.get(`${name}/${ROWS.get(model)}`))
    .filter((rows) => rows !== undefined);
}

/** Any key that the box stores, to show when no key has been selected. */
export function someKey(box: ArchitectureBox, nodes: readonly Fields[]): string | undefined {
  const keys = rowsOf(box, nodes).flatMap((rows) => {
    if (isLog(rows)) return rows.slice(0, 2).map((entry) => inner(entry, "key"));
    return isRecord(rows) ? Object.keys(rows)[0] : [];
  });
  return keys.find((key) => typeof key === "string");
}

/** Such as `k1: 3`, or `k1: 3 or 4` if the replicas differ. It is empty for a box that has no rows. */
export function storedText(box: ArchitectureBox, nodes: readonly Fields[], key: string): string {
  const values = rowsOf(box, nodes).map((rows) => {
    const row = isLog(rows) ? rows.slice(0).findLast((entry) => inner(entry, "key") === key) : inner(rows, key);
    return isRecord(row) ? (row["value"] ?? null) : null;
  });
  // Only one of a cache's nodes has the key.
  const present = values.filter((value) => value !== null);
  const held = box.kind === "cache" && present.length > 0 ? present : values;
  const texts = new Set(held.map((value) => (value === null ? "no value" : formatValue(value, LONGEST_VALUE))));
  return texts.size === 0 ? "" : `${key}: ${[...texts].join(" or ")}`;
}
