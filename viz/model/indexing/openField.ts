/**
 * The contents of the state panel while it has one field open, with a column for each node. A log can be long, so only
 * the rows in view are returned, and this file also chooses those rows. "Parting" is the first row at which the nodes'
 * logs diverge.
 */
import { isRecord, sizeOf, type Fields, type Known } from "../../drawing/fields.ts";
import { partingOf } from "../narrative/divergence.ts";
import { rowsNamed } from "../narrative/evidence.ts";
import type { OpenField, Shown, Want } from "../wire.ts";
import { isLog } from "./logTrack.ts";

/** This many rows stay in view above the interesting one, to show that the logs were the same there. */
const CONTEXT_ROWS = 2;

/** `base` is the number of entries that a snapshot has replaced. */
type LogExtent = { readonly base: number; readonly length: number };

export interface Replication {
  /** The fields in which replicas keep their copies. */
  readonly fields: readonly string[];
  /** Returns a function that says which nodes are replicas of a key, or undefined if every node is. */
  placement(): Known["replicasOf"];
}

export function openField(
  want: Want,
  field: string,
  nodes: readonly Fields[],
  replication: Replication,
): Shown["open"] {
  // Replicas may keep their copies in different fields, as a database and its consumer do. The first one shows them all.
  const alternatives = replication.fields[0] === field ? replication.fields : [field];
  const values = nodes.map((fields) => firstNonEmpty(alternatives.map((name) => fields.get(name))));

  const logs = values.filter(isLog);
  const parting = partingOf(logs);
  // The rows that the current violation or step mentions.
  const named = want.evidence === undefined ? [] : rowsNamed(want.evidence, logs);
  const interestingRow = firstNamedRowInView(named, want.rows) ?? parting ?? rowOfNewSnapshot(logs);
  const top = topRow(want, logs, interestingRow);

  const replicasOf = replication.fields.includes(field) ? replication.placement() : undefined;
  return {
    field,
    top,
    parting,
    named,
    ...(replicasOf && { replicas: replicasByKey(values, replicasOf) }),
    of: values.map((value) => columnOf(value, top, want.rows)),
  };
}

function firstNonEmpty(values: readonly unknown[]): unknown {
  if (values.length === 1) return values[0];
  return values.find((value) => sizeOf(value) > 0) ?? values[0];
}

/** The earliest of the named rows that fits into the view together with the last one. */
function firstNamedRowInView(named: readonly number[], visibleRows: number): number | undefined {
  const maxDistance = visibleRows - CONTEXT_ROWS - 1;
  return named.find((row) => named.at(-1)! - row < maxDistance);
}

/** A log with at most one entry after its snapshot has just installed it, and may end far before the others. */
function rowOfNewSnapshot(logs: readonly LogExtent[]): number | undefined {
  const log = logs.find(({ base, length }) => base > 0 && length - base <= 1);
  return log === undefined ? undefined : log.base - CONTEXT_ROWS;
}

/** The panel asks for a row by its number, for the interesting row ("parting"), or for the end of the logs. */
function topRow({ top, rows }: Want, logs: readonly LogExtent[], interestingRow: number | undefined): number {
  if (typeof top === "number") return Math.max(0, top);

  const longest = Math.max(0, ...logs.map(({ length }) => length));
  const topAtEnd = Math.max(0, longest - rows);
  if (top !== "parting" || interestingRow === undefined) return topAtEnd;
  return Math.min(topAtEnd, Math.max(0, interestingRow - CONTEXT_ROWS));
}

function replicasByKey(values: readonly unknown[], replicasOf: NonNullable<Known["replicasOf"]>) {
  const keys = new Set(values.filter(isRecord).flatMap((record) => Object.keys(record)));
  return new Map([...keys].map((key) => [key, replicasOf(key)]));
}

function columnOf(value: unknown, top: number, rows: number): OpenField {
  if (isLog(value)) {
    // The rows that a snapshot has replaced are undefined.
    const compactedRows = Math.max(0, Math.min(rows, value.base - top));
    return {
      type: "log",
      length: value.length,
      ...(value.base > 0 && { base: value.base }),
      entries: [...Array.from({ length: compactedRows }), ...value.slice(top, top + rows)],
    };
  }
  if (typeof value !== "object" || value === null || Array.isArray(value)) return { type: "none" };
  return { type: "record", record: value as { readonly [key: string]: unknown } };
}
