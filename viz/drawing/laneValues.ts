/**
 * Each replica's value of one key over a run, as spans for its lane in the timeline. It replays the trace's state
 * changes, keeps only this key and its hints for each node, and compares all copies whenever one of them changes.
 *
 * A copy's `state` is `older` if another has a newer version, `other` if it differs from the most common value, `none`
 * if a replica lacks the key, and `foreign` if the node is not one of the key's replicas. `drawn` is the protocol's
 * declaration of the state fields that have the keys and the hints.
 */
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
  /** The event numbers at which the span begins and ends. */
  readonly from: number;
  until: number;
}

/** A span's text and style. `holds` is the style of an up-to-date copy, and `follows` that of a node with no copy. */
type Look = Pick<ValueSpan, "type" | "label">;

/** What a node believes about the member `key`. A node without an entry for it gets an empty label. */
function opinionOf(key: string, { values: [status] }: Copy): Look | undefined {
  const liveness = livenessOf(status);
  if (liveness === "other") return undefined;
  const type = liveness === "suspect" || liveness === "dead" ? liveness : "holds";
  return { type, label: status === undefined ? "" : `${key} ${status}` };
}

/** Adds the hint that a node keeps for another replica (hinted handoff) to the look of its own copy. */
function withHint(key: string, storedLook: Look, hint: ReturnType<typeof hintedCopy>): Look {
  if (hint === undefined) return storedLook;
  const text = `hint for ${hint.keptFor!.join(", ")}`;
  const label =
    storedLook.label === "" ? `${text}: ${key} = ${hint.values.join(" | ")}` : `${storedLook.label}; ${text}`;
  return { type: storedLook.type === "stale" ? "stale" : "hint", label };
}

function lookOf(key: string, { values, state, difference }: Copy): Look {
  if (state === "foreign") return { type: "follows", label: "" };
  if (difference !== undefined) return { type: "differs", label: `${key} ${difference}` };
  if (state === "none") return { type: "differs", label: `no ${key}` };
  const label = `${key} = ${values.join(" | ") || "empty"}`;
  if (state === "older") return { type: "stale", label: `${label}, stale` };
  return { type: state === "other" ? "differs" : "holds", label };
}

/**
 * Applies a change of the hints' field to `fields`, keeping only the hints for `key`. True if those may have
 * changed.
 */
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

/**
 * Returns the spans of all nodes for `key`, or none if the run is too long. If `key` is a node's name, the spans show
 * what each node believes about that member. `isSharded`: a node without the key may not be one of its replicas.
 */
export function laneValuesOf(trace: Trace, key: string, isSharded: boolean): ValueSpan[] {
  const drawn = drawnIn(trace.header)?.replicas;
  if (drawn === undefined || trace.footer.events > MOST_EVENTS) return [];

  const nodes = trace.header.nodes.map(() => new Map<string, object>());
  const spans = nodes.map((): ValueSpan[] => []);
  const isAboutNode = trace.header.nodes.includes(key);

  let comparisons = 0;
  const compare = (event: number): void => {
    comparisons += nodes.length;
    if (comparisons > MOST_COMPARISONS) return;

    for (const [node, copy] of copiesFor(drawn, nodes, key).entries()) {
      const shownCopy: Copy = isSharded && copy.state === "none" ? { ...copy, state: "foreign" } : copy;
      const opinion = isAboutNode ? opinionOf(key, copy) : undefined;
      const storedLook = opinion ?? lookOf(key, shownCopy);
      const look = withHint(key, storedLook, hintedCopy(drawn, nodes[node]!, key));

      const last = spans[node]!.at(-1);
      if (last?.label === look.label && last.type === look.type) continue;
      if (last !== undefined) last.until = event;
      spans[node]!.push({ node, ...look, from: event, until: NEVER });
    }
  };

  for (const block of trace.blocks.keys()) {
    trace.annotations(block, (annotation) => {
      if (annotation.type !== "change" || annotation.node >= nodes.length) return;
      const fields = nodes[annotation.node]!;
      const hintsChanged =
        drawn.hints !== undefined && followHints(fields, drawn.hints, annotation.change[drawn.hints], key);
      if (hintsChanged) compare(annotation.event);

      for (const field of [drawn.field].flat()) {
        const change = annotation.change[field];
        if (change === undefined || change.type === "log" || change.type === "array") continue;
        // A `set` replaces the whole field. The remaining type of change lists the entries that are set and gone.
        const record = change.type === "set" ? change.value : change.set;
        const isGone = change.type === "set" || change.gone.includes(key);
        if (isRecord(record) && Object.hasOwn(record, key)) {
          fields.set(field, { [key]: record[key] });
          compare(annotation.event);
        } else if (isGone && fields.delete(field)) {
          compare(annotation.event);
        }
      }
    });
  }
  return comparisons > MOST_COMPARISONS ? [] : spans.flat().filter(({ label }) => label !== "");
}
