/**
 * Describes the violation of a predicate by what it read: "n2 restarted and has commitIndex 0 (was 4)".
 *
 * The predicate is evaluated again on proxies that record each read. The message has a clause for each node whose
 * fields were read. Of a long collection, it shows only the entries that probably decided the result.
 *
 * A node's state here is what its `inspect` returned: `now` is the latest version, and `before` the one before the
 * change that is being checked. `originalOf` returns the plain value behind a proxy.
 */
import { Log } from "../../data/log.ts";
import { changedKeys, entryOf, keysOf, type Key } from "../../data/readable/entries.ts";
import { isObject, originalOf } from "../../data/readable/original.ts";
import type { Path } from "../../data/readable/path.ts";
import { StateReader } from "../../data/readable/reader.ts";
import type { ReadListener } from "../../data/readable/wrapper.ts";
import type { NodeId } from "../../protocol.ts";
import { timeKindOf } from "../../text/time-names.ts";
import { formatExactInstant } from "../../text/times.ts";
import type { View } from "./invariant.ts";
import { readableView } from "./readable-view.ts";

const MAX_NODES = 7;
const MAX_VALUE_LENGTH = 120;
const MAX_ENTRIES = 3;

/** Records when each key of each object was last read. The clock is a counter that advances with every read. */
class Reads implements ReadListener {
  readonly #times = new Map<unknown, Map<string, number>>();
  #now = 0;

  onRead(path: Path, container: object, key: Key): Path {
    if (key !== "toJSON") this.onTest(container, key);
    return path;
  }

  /** Called when an entry of a log or a map is tested for, or passed to a callback. That counts as a read. */
  onTest(container: object, key: Key): void {
    this.#now += 1;
    const keyTimes = this.#times.get(container) ?? new Map();
    this.#times.set(container, keyTimes.set(String(key), this.#now));
  }

  /** The keys of the value that were read, in the order of their first reads. */
  keysOf(value: unknown): string[] {
    return [...(this.#times.get(value)?.keys() ?? [])];
  }

  /** When any key of the value was read last, or 0 if none was. */
  #lastIn(value: unknown): number {
    return [...(this.#times.get(value)?.values() ?? [])].reduce((a, b) => Math.max(a, b), 0);
  }

  /**
   * The keys of a collection to show. The predicate held before this change, and a loop stops at the first entry that
   * fails, so the changed entries and the entry read last matter most. For example, if it read entries 0 to 40 and
   * entry 12 changed, this returns 12 and 40. `changedElsewhere` has the keys that changed in the same field of the
   * node that triggered the check.
   */
  deciding(now: object, before: unknown, changedElsewhere: readonly string[]): string[] {
    const versions = isObject(before) ? [now, before] : [now];
    const lastReadIn = (version: object, key: string): number =>
      Math.max(this.#times.get(version)?.get(key) ?? 0, this.#lastIn(entryOf(version, key)));
    const timeOf = (key: string): number => Math.max(...versions.map((version) => lastReadIn(version, key)));
    const keys = new Set(versions.flatMap((version) => [...keysOf(version), ...this.keysOf(version)]));
    const times = new Map([...keys].map((key) => [key, timeOf(key)]));

    // Of a list, only indexes count, and not properties such as `length`.
    const isList = now instanceof Log || Array.isArray(now);
    const keysRead = [...keys].filter((key) => times.get(key)! > 0 && (!isList || Number(key) >= 0));
    const changedKeySet = new Set([...changedKeys(now, before), ...changedElsewhere]);
    // If no entry was read, show the last few changed entries, or else the last few. A log shows only its length.
    if (keysRead.length === 0) {
      if (now instanceof Log) return [];
      const candidates = changedKeySet.size > 0 ? changedKeySet : keys;
      return [...candidates].slice(-MAX_ENTRIES);
    }
    if (keysRead.length <= MAX_ENTRIES) return keysRead;

    const latestFirst = keysRead.toSorted((a, b) => times.get(b)! - times.get(a)!);
    const chosen = [latestFirst[0], ...latestFirst.filter((key) => changedKeySet.has(key)).slice(0, MAX_ENTRIES)];
    return keysRead.filter((key) => chosen.includes(key));
  }
}

/** Evaluates the predicate again, and describes what it read. */
export function describeReads<Shown extends object>(
  changedNode: NodeId,
  restarted: boolean,
  view: View<Shown>,
  evaluate: (view: View<Shown>) => unknown,
): string {
  const reads = new Reads();
  // The nodes that the predicate looks at, in that order.
  const states = new Map<NodeId, { readonly now: Shown | undefined; readonly before: Shown | undefined }>();
  const statesOf = (node: NodeId) => {
    if (!states.has(node)) {
      states.set(node, { now: originalOf(view.shown(node)), before: originalOf(view.before(node)) });
    }
    return states.get(node)!;
  };
  const recordingView: View<Shown> = {
    ...view,
    shown: (node) => statesOf(node).now,
    before: (node) => statesOf(node).before,
  };
  try {
    evaluate(readableView(recordingView, new StateReader("everything", reads)));
  } catch {
    // The reads up to the exception explain it.
  }

  const fieldOf = (state: Shown | undefined, field: string): unknown => state && originalOf(Reflect.get(state, field));
  // If `log[7]` changed on the changed node, the message should also show `log[7]` of the other nodes.
  const changedIn = (field: string): string[] => {
    const value = fieldOf(statesOf(changedNode).now, field);
    return isObject(value) ? changedKeys(value, fieldOf(statesOf(changedNode).before, field)) : [];
  };

  const clauses = [...states].flatMap(([node, { now, before = now }]) => {
    const fields = new Set([...reads.keysOf(now), ...reads.keysOf(before)]);
    const values = [...fields].flatMap((field) =>
      fieldTexts(field, fieldOf(now, field), fieldOf(before, field), reads, changedIn(field)),
    );
    const hasRestarted = node === changedNode && restarted;
    if (values.length > 0) return `${node} ${hasRestarted ? "restarted and " : ""}has ${values.join(", ")}`;
    if (node !== changedNode || !view.isUp(node)) return [];
    return `${node} ${restarted ? "restarted" : "changed"}`;
  });

  if (clauses.length <= MAX_NODES) return clauses.join("; ");
  return [...clauses.slice(0, MAX_NODES - 1), clauses.at(-1), `and ${clauses.length - MAX_NODES} more`].join("; ");
}

/** The text of one field, such as `term 3 (was 2)`. For a log, one more text follows for each entry worth showing. */
function fieldTexts(name: string, now: unknown, before: unknown, reads: Reads, changed: string[] = []): string[] {
  const [nowText, beforeText] = abridged(now, before, name, reads, changed);
  const text = nowText === beforeText ? `${name} ${nowText}` : `${name} ${nowText} (was ${beforeText})`;
  if (!(now instanceof Log)) return [text];

  const entries = reads.deciding(now, before, changed).flatMap((key) => {
    if (Number(key) < now.base) return `${name}[${key}] undefined (compacted: \`base\` is ${now.base})`;
    const entry = entryOf(now, key);
    const entryBefore = isObject(before) ? entryOf(before, key) : undefined;
    // The steps and the replay count entries from 1.
    return fieldTexts(`entry ${Number(key) + 1} (${name}[${key}])`, entry, entryBefore ?? entry, reads);
  });
  return [text, ...entries];
}

/** The texts of two versions of a value. If they are long, both show only the same few entries. */
function abridged(now: unknown, before: unknown, name: string, reads: Reads, changed: string[] = []): [string, string] {
  const isLong = (value: unknown): boolean => fullText(value).length > MAX_VALUE_LENGTH;
  if (!isObject(now) || !(isLong(now) || isLong(before))) return [valueText(now, name), valueText(before, name)];

  const keys = reads.deciding(now, before, changed);
  const items = keys.map((key) =>
    abridged(entryOf(now, key), isObject(before) ? entryOf(before, key) : undefined, fieldOfEntry(key, name), reads),
  );
  const textOf = (value: unknown, version: 0 | 1): string => {
    if (!isObject(value) || !isLong(value)) return valueText(value, name);
    const isArray = Array.isArray(value);
    const entries = keys.flatMap((key, index) =>
      entryOf(value, key) === undefined ? [] : `${isArray ? key : JSON.stringify(key)}:${items[index]![version]}`,
    );
    if (keysOf(value).some((key) => !keys.includes(key))) entries.push("…");
    return isArray ? `[${entries.join(",")}]` : `{${entries.join(",")}}`;
  };
  return [textOf(now, 0), textOf(before, 1)];
}

/** A key with a digit is data, such as `n1` or an index. Its value belongs to the field around it. */
const fieldOfEntry = (key: string, outer: string): string => (key === "" || /\d/.test(key) ? outer : key);

/** JSON, in which times have their unit. `name` is the field that holds the value. */
function fullText(value: unknown, name = ""): string {
  if (value instanceof Log) return `of length ${value.length}`;
  if (typeof value === "number" && timeKindOf(value, name) !== undefined) return formatExactInstant(value);
  if (typeof value !== "object" && typeof value !== "string") return String(value);

  const fields = new Map<unknown, string>();
  function withTimes(this: unknown, key: string, inner: unknown): unknown {
    const field = fieldOfEntry(key, fields.get(this) ?? name);
    if (isObject(inner)) fields.set(inner, field);
    return typeof inner === "number" && timeKindOf(inner, field) !== undefined ? formatExactInstant(inner) : inner;
  }
  return JSON.stringify(value, withTimes);
}

export function valueText(value: unknown, name = ""): string {
  const text = fullText(value, name);
  return text.length > MAX_VALUE_LENGTH ? `${text.slice(0, MAX_VALUE_LENGTH)}…` : text;
}
