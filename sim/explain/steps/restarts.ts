/** What each crash cost its node: the writes that were not synced, and the state that was missing after the restart. */
import type { Annotation, FieldChange, TraceEvent } from "../../trace/event.ts";
import { countOf } from "../units.ts";
import { formatValue, listOf } from "../value.ts";
import { FilePaths, journalEntryOf } from "../wire/files.ts";

export interface Crash {
  readonly event: number;
  readonly timeNs: number;
  readonly node: number;
  readonly fault: number;
  /** The files whose unsynced writes it lost. */
  readonly files: readonly string[];
  restart?: { readonly event: number; readonly timeNs: number; readonly losses: string[] };
}

/** A log is remembered by its length. */
type Shown = { readonly entries: number } | { readonly value: unknown };

interface NodeState {
  readonly fields: Map<string, Shown>;
  readonly unsynced: Set<string>;
  crash?: Crash;
}

/** Every protocol is meant to forget these. */
const VOLATILE = /^(role|leader|commit|applied|lastApplied|next|match|votes|incarnation)|\//i;

export class Restarts {
  readonly crashes: Crash[] = [];
  readonly #nodes: NodeState[] = [];
  readonly #paths = new FilePaths();

  event(event: TraceEvent): void {
    const { kind, id, time, node, name, fault } = event;
    if (kind === "write") this.#write(event);
    else if (kind === "synced") this.#stateOf(node).unsynced.clear();
    else if (kind === "crash") {
      const state = this.#stateOf(node);
      const files = name === "unsynced" || name === "torn" ? [...state.unsynced] : [];
      state.unsynced.clear();
      this.crashes.push((state.crash = { event: id, timeNs: time, node, fault, files }));
    } else if (kind === "boot") {
      const { crash } = this.#stateOf(node);
      if (crash !== undefined) crash.restart ??= { event: id, timeNs: time, losses: [] };
    }
  }

  change({ event, node, change }: Extract<Annotation, { readonly type: "change" }>): void {
    const { fields, crash } = this.#stateOf(node);
    for (const [field, one] of Object.entries(change)) {
      if (one.type === "record") continue;
      const [before, after] = [fields.get(field), shownBy(one)];
      fields.set(field, after);
      if (crash?.restart?.event !== event || before === undefined || VOLATILE.test(field)) continue;
      const loss = describeLoss(field, before, after);
      if (loss !== undefined) crash.restart.losses.push(loss);
    }
  }

  /** An async node's file system records operations on inodes, all under one name. */
  #write(event: TraceEvent): void {
    this.#paths.event(event);
    const { unsynced } = this.#stateOf(event.node);
    const entry = journalEntryOf(this.#paths.withPath(event));
    if (entry === undefined) unsynced.add(event.name);
    else if (entry.op === "write") unsynced.add(entry.path ?? "a file");
  }

  #stateOf(node: number): NodeState {
    return (this.#nodes[node] ??= { fields: new Map(), unsynced: new Set() });
  }
}

function shownBy(change: Exclude<FieldChange, { readonly type: "record" }>): Shown {
  return change.type === "log" ? { entries: change.from + change.entries.length } : { value: change.value };
}

function describeLoss(field: string, before: Shown, after: Shown): string | undefined {
  if ("entries" in before && "entries" in after)
    return after.entries < before.entries
      ? `${countOf(after.entries, "entry")} in its ${field} (had ${before.entries})`
      : undefined;
  if ("entries" in before || "entries" in after || after.value === undefined) return undefined;
  const [was, is] = [before.value, after.value];
  if (was === undefined || typeof was === "object" || was === is) return undefined;
  return `${field} = ${formatValue(is, 20)} (was ${formatValue(was, 20)})`;
}

/** `restarts with votedFor = null (was n1)` */
export function describeRestart({ restart }: Crash): string {
  const losses = restart?.losses.slice(0, 3) ?? [];
  return losses.length === 0 ? "restarts" : `restarts with ${listOf(losses)}`;
}

/** `loses its unsynced writes to /app/kv.log`; undefined if all was synced. */
export function describeUnsynced({ files }: Crash): string | undefined {
  return files.length === 0 ? undefined : `loses its unsynced writes to ${listOf(files.slice(0, 3))}`;
}
