/** Each replica's value of one key over a run, as spans for its lane. */
import type { RoleSpan } from "../../sim/explain/figure/model.ts";
import type { Trace } from "../../sim/trace/decode.ts";
import type { FieldChange } from "../../sim/trace/event.ts";
import { NEVER } from "../model/indexing/intervals.ts";
import { livenessOf } from "../model/layout/membership.ts";
import { copiesFor, hintedCopy } from "./copies.ts";
import type { Copy } from "./data.ts";
import { drawnIn } from "./drawing.ts";
import { inner, isRecord } from "./fields.ts";

/** The lanes of a longer run stay without values, because the worker would be busy for seconds. */
const MOST_EVENTS = 500_000;
const MOST_COMPARISONS = 200_000;

export interface ValueSpan extends Pick<RoleSpan, "type" | "label"> {
  readonly node: number;
  /** Events. */
  readonly from: number;
  until: number;
}

type Look = Pick<ValueSpan, "type" | "label">;

/** A node's opinion about the member `key`. No entry is no opinion. */
function opinionOf(key: string, { values: [status] }: Copy): Look | undefined {
  const liveness = livenessOf(status);
  if (liveness === "other") return undefined;
  const type = liveness === "suspect" || liveness === "dead" ? liveness : "holds";
  return { type, label: status === undefined ? "" : `${key} ${status}` };
}

function withHint(key: string, own: Look, hint: ReturnType<typeof hintedCopy>): Look {
  if (hint === undefined) return own;
  const text = `hint for ${hint.keptFor!.join(", ")}`;
  const label = own.label === "" ? `${text}: ${key} = ${hint.values.join(" | ")}` : `${own.label}; ${text}`;
  return { type: own.type === "stale" ? "stale" : "hint", label };
}

function lookOf(key: string, { values, state, difference }: Copy): Look {
  if (state === "foreign") return { type: "follows", label: "" };
  if (difference !== undefined) return { type: "differs", label: `${key} ${difference}` };
  if (state === "none") return { type: "differs", label: `no ${key}` };
  const label = `${key} = ${values.join(" | ") || "empty"}`;
  return state === "older"
    ? { type: "stale", label: `${label}, stale` }
    : { type: state === "other" ? "differs" : "holds", label };
}

/** Keeps a node's hints for one key. True if they may have changed. */
function followHints(
  fields: Map<string, object>,
  field: string,
  change: FieldChange | undefined,
  key: string,
): boolean {
  if (change === undefined || change.type === "log") return false;
  const before = Object.entries(fields.get(field) ?? {});
  const kept = before.filter(([name]) => !removesEntry(change, name));
  const added = entriesSetBy(change).filter(([, hint]) => inner(hint, "key") === key);
  fields.set(field, Object.fromEntries([...kept, ...added]));
  return added.length > 0 || kept.length < before.length;
}

type EntriesChange = Exclude<FieldChange, { type: "log" }>;

/** An array's entries are named by their indexes. */
function removesEntry(change: EntriesChange, name: string): boolean {
  if (change.type === "array") return Number(name) >= change.from;
  return change.type === "set" || change.gone.includes(name);
}

function entriesSetBy(change: EntriesChange): [string, unknown][] {
  if (change.type === "array") return change.entries.map((entry, offset) => [String(change.from + offset), entry]);
  return Object.entries(Object(change.type === "set" ? change.value : change.set));
}

/** `isSharded`: a node without the key may not be one of its replicas. */
export function laneValuesOf(trace: Trace, key: string, isSharded: boolean): ValueSpan[] {
  const drawn = drawnIn(trace.header)?.replicas;
  if (drawn === undefined || trace.footer.events > MOST_EVENTS) return [];
  const nodes = trace.header.nodes.map(() => new Map<string, object>());
  const spans = nodes.map((): ValueSpan[] => []);
  const isAboutNode = trace.header.nodes.includes(key);
  let comparisons = 0;
  const compare = (event: number): void => {
    if ((comparisons += nodes.length) > MOST_COMPARISONS) return;
    for (const [node, copy] of copiesFor(drawn, nodes, key).entries()) {
      const own =
        (isAboutNode ? opinionOf(key, copy) : undefined) ??
        lookOf(key, isSharded && copy.state === "none" ? { ...copy, state: "foreign" } : copy);
      const look = withHint(key, own, hintedCopy(drawn, nodes[node]!, key));
      const last = spans[node]!.at(-1);
      if (last?.label === look.label && last.type === look.type) continue;
      if (last !== undefined) last.until = event;
      spans[node]!.push({ node, ...look, from: event, until: NEVER });
    }
  };
  for (const block of trace.blocks.keys())
    trace.annotations(block, (one) => {
      if (one.type !== "change" || one.node >= nodes.length) return;
      if (drawn.hints !== undefined && followHints(nodes[one.node]!, drawn.hints, one.change[drawn.hints], key))
        compare(one.event);
      for (const field of [drawn.field].flat()) {
        const change = one.change[field];
        if (change === undefined || change.type === "log" || change.type === "array") continue;
        const record = change.type === "set" ? change.value : change.set;
        const isGone = change.type === "set" || change.gone.includes(key);
        if (isRecord(record) && Object.hasOwn(record, key)) nodes[one.node]!.set(field, { [key]: record[key] });
        else if (!isGone || !nodes[one.node]!.delete(field)) continue;
        compare(one.event);
      }
    });
  return comparisons > MOST_COMPARISONS ? [] : spans.flat().filter(({ label }) => label !== "");
}
