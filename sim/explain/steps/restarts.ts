/**
 * Finds what each crash cost its node: the disk writes that were not synced, and the state that was missing after the
 * restart. An explanation can then say "n2 restarts with votedFor = null (was n1)".
 *
 * It keeps a summary of each node's state, from the trace's changes. The change that a node reports at its boot is the
 * difference between what it had before the crash and what it recovered, so the losses are read from that.
 */
import { isRecord } from "../../data/is-record.ts";
import { countOf } from "../../text/units.ts";
import type { Annotation, FieldChange, TraceEvent } from "../../trace/event.ts";
import { lostFileOf, type LostFile } from "../../trace/lost-files.ts";
import { describeLostFiles } from "../disks.ts";
import { FilePaths, journalEntryOf } from "../services/files.ts";
import { formatValue, listOf } from "../value.ts";

/**
 * A phrase for each lost thing, by that thing. Records are often parallel, and lose the same keys, which count once.
 */
type Losses = Map<string, string>;

export interface Crash {
  readonly event: number;
  readonly timeNs: number;
  readonly node: number;
  readonly fault: number;
  /** The files whose unsynced changes it lost. */
  readonly files: LostFile[];
  restart?: { readonly event: number; readonly timeNs: number; readonly losses: Losses };
}

/** What is remembered of one field of a node's state. */
type FieldSummary =
  | { readonly type: "log"; readonly length: number }
  | { readonly type: "record"; readonly entries: Map<string, unknown> }
  | { readonly type: "value"; readonly value: unknown };

type RecordChange = Extract<FieldChange, { readonly type: "record" }>;

interface NodeState {
  readonly fields: Map<string, FieldSummary>;
  /** The files that it has written since its last sync. */
  readonly unsyncedPaths: Set<string>;
  lastCrash?: Crash;
}

/** Every protocol is meant to forget these fields. */
const VOLATILE_FIELD = /^(role|leader|commit|applied|lastApplied|next|match|votes|incarnation)|\//i;
/** The names of the crashes that can lose unsynced writes. */
const LOSSY_CRASHES = ["unsynced", "torn", "reordered"];

const MAX_LISTED_LOSSES = 3;
const MAX_LISTED_KEYS = 2;
const MAX_VALUE_WIDTH = 20;

export class Restarts {
  readonly crashes: Crash[] = [];
  readonly #nodes: NodeState[] = [];
  readonly #paths = new FilePaths();

  event(event: TraceEvent): void {
    const { kind, node } = event;
    const lostFile = lostFileOf(event);

    if (kind === "write") this.#onWrite(event);
    else if (lostFile !== undefined) this.#stateOf(node).lastCrash?.files.push(lostFile);
    else if (kind === "synced") this.#stateOf(node).unsyncedPaths.clear();
    else if (kind === "crash") this.#onCrash(event);
    else if (kind === "boot") this.#onBoot(event);
  }

  #onWrite(event: TraceEvent): void {
    this.#paths.event(event);
    const { unsyncedPaths } = this.#stateOf(event.node);

    // An async node's file system records operations on inodes, all under one name. The path is in the journal entry.
    const entry = journalEntryOf(this.#paths.withPath(event));
    if (entry === undefined) unsyncedPaths.add(event.name);
    else if (entry.op === "write") unsyncedPaths.add(entry.path ?? "a file");
  }

  #onCrash({ id, time, node, name, fault }: TraceEvent): void {
    const state = this.#stateOf(node);
    const lostPaths = LOSSY_CRASHES.includes(name) ? [...state.unsyncedPaths] : [];
    const files = lostPaths.map((path): LostFile => ({ path, lost: "writes" }));
    state.unsyncedPaths.clear();

    state.lastCrash = { event: id, timeNs: time, node, fault, files };
    this.crashes.push(state.lastCrash);
  }

  #onBoot({ id, time, node }: TraceEvent): void {
    const { lastCrash } = this.#stateOf(node);
    if (lastCrash !== undefined) lastCrash.restart ??= { event: id, timeNs: time, losses: new Map() };
  }

  /** Takes a change to a node's state. If it belongs to a restart, it also notes what the node lost. */
  change({ event, node, change }: Extract<Annotation, { readonly type: "change" }>): void {
    const { fields, lastCrash } = this.#stateOf(node);
    const restart = lastCrash?.restart?.event === event ? lastCrash.restart : undefined;

    for (const [field, fieldChange] of Object.entries(change)) {
      const before = fields.get(field);
      const losses = restart !== undefined && !VOLATILE_FIELD.test(field) ? restart.losses : undefined;

      if (fieldChange.type === "record") {
        if (before?.type !== "record") continue;
        if (losses !== undefined) noteRecordLosses(field, before.entries, fieldChange, losses);
        applyRecordChange(before.entries, fieldChange);
      } else {
        const after = summarize(fieldChange, before);
        fields.set(field, after);
        if (losses !== undefined && before !== undefined) noteFieldLoss(field, before, after, losses);
      }
    }
  }

  #stateOf(node: number): NodeState {
    return (this.#nodes[node] ??= { fields: new Map(), unsyncedPaths: new Set() });
  }
}

/** `restarts with votedFor = null (was n1)` */
export function describeRestart({ restart }: Crash): string {
  const losses = [...(restart?.losses.values() ?? [])].slice(0, MAX_LISTED_LOSSES);
  return losses.length === 0 ? "restarts" : `restarts with ${listOf(losses)}`;
}

/** `loses its unsynced writes to /app/kv.log`; undefined if all was synced. */
export function describeUnsynced({ files }: Crash): string | undefined {
  return files.length === 0 ? undefined : `loses ${describeLostFiles(files)}`;
}

function summarize(change: Exclude<FieldChange, RecordChange>, before: FieldSummary | undefined): FieldSummary {
  if (change.type === "array") {
    const old: unknown[] = before?.type === "value" && Array.isArray(before.value) ? before.value : [];
    return { type: "value", value: old.slice(0, change.from).concat(change.entries) };
  }
  if (change.type === "log") return { type: "log", length: change.from + change.entries.length };
  if (isRecord(change.value)) return { type: "record", entries: new Map(Object.entries(change.value)) };
  return { type: "value", value: change.value };
}

function applyRecordChange(entries: Map<string, unknown>, { set, gone }: RecordChange): void {
  for (const key of gone) entries.delete(key);
  for (const [key, value] of Object.entries(set)) entries.set(key, value);
}

/** For a record of which some keys changed. */
function noteRecordLosses(field: string, before: Map<string, unknown>, change: RecordChange, losses: Losses): void {
  noteMissingKeys(field, change.gone, losses);
  for (const [key, value] of Object.entries(change.set)) {
    noteChangedValue(`${field}[${key}]`, before.get(key), value, losses);
  }
}

/** For a field that was replaced as a whole. */
function noteFieldLoss(field: string, before: FieldSummary, after: FieldSummary, losses: Losses): void {
  if (before.type === "log" && after.type === "log" && after.length < before.length) {
    losses.set(field, `${countOf(after.length, "entry")} in its ${field} (had ${before.length})`);
  } else if (before.type === "record" && after.type === "record") {
    const missingKeys = [...before.entries.keys()].filter((key) => !after.entries.has(key));
    noteMissingKeys(field, missingKeys, losses);
  } else if (before.type === "value" && after.type === "value") {
    noteChangedValue(field, before.value, after.value, losses);
  }
}

function noteMissingKeys(field: string, keys: readonly string[], losses: Losses): void {
  if (keys.length === 0) return;
  const keysText = keys.length > MAX_LISTED_KEYS ? countOf(keys.length, "key") : listOf(keys);
  if (!losses.has(keysText)) losses.set(keysText, `${keysText} missing from its ${field}`);
}

/** Only a number, string or boolean counts as lost. */
function noteChangedValue(path: string, before: unknown, after: unknown, losses: Losses): void {
  const wasScalar = before !== undefined && typeof before !== "object";
  if (!wasScalar || after === undefined || after === before) return;
  losses.set(path, `${path} = ${formatValue(after, MAX_VALUE_WIDTH)} (was ${formatValue(before, MAX_VALUE_WIDTH)})`);
}
