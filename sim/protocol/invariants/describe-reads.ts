/** Words the violation of a predicate by what it read: "n2 restarted and has commitIndex 0 (was 4)". */
import { Log } from "../../data/log.ts";
import { changedKeys, entryOf, keysOf, type Key } from "../../data/readable/entries.ts";
import { isObject, originalOf } from "../../data/readable/original.ts";
import type { Path } from "../../data/readable/path.ts";
import { StateReader } from "../../data/readable/reader.ts";
import type { ReadListener } from "../../data/readable/wrapper.ts";
import type { NodeId } from "../../protocol.ts";
import type { View } from "./invariant.ts";
import { readableView } from "./readable-view.ts";

const MAX_NODES = 7;
const MAX_VALUE_LENGTH = 120;
const MAX_ENTRIES = 3;

/** When each key of each value was read last. */
class Reads implements ReadListener {
  readonly #times = new Map<unknown, Map<string, number>>();
  #now = 0;

  onRead(path: Path, container: object, key: Key): Path {
    if (key !== "toJSON") this.onTest(container, key);
    return path;
  }

  onTest(container: object, key: Key): void {
    this.#now += 1;
    this.#times.set(container, (this.#times.get(container) ?? new Map()).set(String(key), this.#now));
  }

  /** In the order of their first reads. */
  keysOf(value: unknown): string[] {
    return [...(this.#times.get(value)?.keys() ?? [])];
  }

  /** 0 if nothing of it was read. */
  #lastIn(value: unknown): number {
    return [...(this.#times.get(value)?.values() ?? [])].reduce((a, b) => Math.max(a, b), 0);
  }

  /**
   * The predicate held before this change, and a loop stops at the first entry that fails. So of many entries that were
   * read, the changed ones and the last one matter.
   */
  deciding(now: object, before: unknown, changedElsewhere: readonly string[]): string[] {
    const versions = isObject(before) ? [now, before] : [now];
    const timeOf = (key: string): number =>
      Math.max(...versions.flatMap((one) => [this.#times.get(one)?.get(key) ?? 0, this.#lastIn(entryOf(one, key))]));
    const all = new Set(versions.flatMap((one) => [...keysOf(one), ...this.keysOf(one)]));
    const times = new Map([...all].map((key) => [key, timeOf(key)]));
    const isList = now instanceof Log || Array.isArray(now);
    const read = [...all].filter((key) => times.get(key)! > 0 && (!isList || Number(key) >= 0));
    const changed = new Set([...changedKeys(now, before), ...changedElsewhere]);
    if (read.length === 0) return now instanceof Log ? [] : [...(changed.size > 0 ? changed : all)].slice(-MAX_ENTRIES);
    if (read.length <= MAX_ENTRIES) return read;
    const latest = read.toSorted((a, b) => times.get(b)! - times.get(a)!);
    const chosen = [latest[0], ...latest.filter((key) => changed.has(key)).slice(0, MAX_ENTRIES)];
    return read.filter((key) => chosen.includes(key));
  }
}

/** Evaluates the predicate again. */
export function describeReads<Shown extends object>(
  changed: NodeId,
  restarted: boolean,
  view: View<Shown>,
  evaluate: (view: View<Shown>) => unknown,
): string {
  const reads = new Reads();
  const states = new Map<NodeId, { readonly now: Shown | undefined; readonly before: Shown | undefined }>();
  const statesOf = (node: NodeId) => {
    if (!states.has(node))
      states.set(node, { now: originalOf(view.shown(node)), before: originalOf(view.before(node)) });
    return states.get(node)!;
  };
  const fixed: View<Shown> = { ...view, shown: (node) => statesOf(node).now, before: (node) => statesOf(node).before };
  try {
    evaluate(readableView(fixed, new StateReader("everything", reads)));
  } catch {
    // The reads up to the exception explain it.
  }
  const fieldOf = (state: Shown | undefined, field: string): unknown => state && originalOf(Reflect.get(state, field));
  const changedIn = (field: string): string[] => {
    const value = fieldOf(statesOf(changed).now, field);
    return isObject(value) ? changedKeys(value, fieldOf(statesOf(changed).before, field)) : [];
  };
  const clauses = [...states].flatMap(([node, { now, before = now }]) => {
    const values = [...new Set([...reads.keysOf(now), ...reads.keysOf(before)])].flatMap((field) =>
      fieldTexts(field, fieldOf(now, field), fieldOf(before, field), reads, changedIn(field)),
    );
    if (values.length === 0) return node === changed ? `${node} ${restarted ? "restarted" : "changed"}` : [];
    return `${node} ${node === changed && restarted ? "restarted and " : ""}has ${values.join(", ")}`;
  });
  if (clauses.length <= MAX_NODES) return clauses.join("; ");
  return [...clauses.slice(0, MAX_NODES - 1), clauses.at(-1), `and ${clauses.length - MAX_NODES} more`].join("; ");
}

function fieldTexts(name: string, now: unknown, before: unknown, reads: Reads, changed: string[] = []): string[] {
  const [is, was] = abridged(now, before, reads, changed);
  const text = `${name} ${is}${is === was ? "" : ` (was ${was})`}`;
  if (!(now instanceof Log)) return [text];
  const entries = reads.deciding(now, before, changed).flatMap((key) => {
    if (Number(key) < now.base) return `${name}[${key}] undefined (compacted: \`base\` is ${now.base})`;
    const entry = entryOf(now, key);
    return fieldTexts(`${name}[${key}]`, entry, (isObject(before) ? entryOf(before, key) : undefined) ?? entry, reads);
  });
  return [text, ...entries];
}

/** Two versions of a value. If they are long, both show only the same few entries. */
function abridged(now: unknown, before: unknown, reads: Reads, changed: string[] = []): [string, string] {
  const isLong = (value: unknown): boolean => wholeText(value).length > MAX_VALUE_LENGTH;
  if (!isObject(now) || !(isLong(now) || isLong(before))) return [valueText(now), valueText(before)];
  const keys = reads.deciding(now, before, changed);
  const items = keys.map((key) =>
    abridged(entryOf(now, key), isObject(before) ? entryOf(before, key) : undefined, reads),
  );
  const textOf = (value: unknown, version: 0 | 1): string => {
    if (!isObject(value) || !isLong(value)) return valueText(value);
    const rest = keysOf(value).some((key) => !keys.includes(key)) ? ["…"] : [];
    if (Array.isArray(value))
      return `[${[...keys.map((key, index) => `${key}:${items[index]![version]}`), ...rest].join(",")}]`;
    return `{${[...keys.map((key, index) => `${JSON.stringify(key)}:${items[index]![version]}`), ...rest].join(",")}}`;
  };
  return [textOf(now, 0), textOf(before, 1)];
}

function wholeText(value: unknown): string {
  if (value instanceof Log) return `of length ${value.length}`;
  return typeof value === "object" || typeof value === "string" ? JSON.stringify(value) : String(value);
}

export function valueText(value: unknown): string {
  const text = wholeText(value);
  return text.length > MAX_VALUE_LENGTH ? `${text.slice(0, MAX_VALUE_LENGTH)}…` : text;
}
