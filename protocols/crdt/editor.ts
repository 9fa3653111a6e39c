/**
 * How a join or an effect makes the next version of a payload that grows. Such a rule is written once, for an `Editor`,
 * and has two forms with equal results:
 *
 * - The rule that a protocol exports returns new, unfrozen records. A variant may call it and modify the result.
 * - The replication code stores a result at once, which freezes it. So it calls the rule's `storedForm`, which returns
 *   large records frozen and listed (see sim/data/listing.ts), and shares those that did not change.
 */
import { frozenWithEntries, frozenWithTail, keysOf, listingOf, valuesOf } from "../../sim/protocol/growing.ts";
import type { Entries, Entry } from "../../sim/protocol/growing.ts";

export interface Editor {
  /** Whether the result is frozen before any other code sees it, and so may share parts with the inputs. */
  readonly isStored: boolean;
  /** The record with these entries set, and these keys deleted. */
  withEntries<Item>(record: Entries<Item>, entries: readonly Entry<Item>[], deleted?: readonly string[]): Entries<Item>;
  /** The list's first `kept` items, followed by `tail`. */
  withTail<Item>(list: readonly Item[], kept: number, tail: readonly Item[]): readonly Item[];
}

const COPYING: Editor = {
  isStored: false,
  withEntries(record, entries, deleted = []) {
    const copy = { ...record, ...Object.fromEntries(entries) };
    for (const key of deleted) delete copy[key];
    return copy;
  },
  withTail: (list, kept, tail) => [...list.slice(0, kept), ...tail],
};

/** Up to this size, a listing costs more than it saves. */
const MAX_UNLISTED = 16;

const SHARING: Editor = {
  isStored: true,
  withEntries(recordIfAny, entries, deleted = []) {
    const record = recordIfAny ?? {};
    const isUnchanged = entries.length === 0 && deleted.length === 0;
    if (isUnchanged && listingOf(record) !== undefined) return record;
    if (keysOf(record).length <= MAX_UNLISTED) return COPYING.withEntries(record, entries, deleted);
    return frozenWithEntries(record, entries, deleted);
  },
  withTail(list, kept, tail) {
    if (list.length <= MAX_UNLISTED) return COPYING.withTail(list, kept, tail);
    return frozenWithTail(list, kept, tail);
  },
};

type Rule<Inputs extends unknown[], Payload> = (...inputs: Inputs) => Payload;

const storedForms = new WeakMap<object, unknown>();

/** The exported form of a rule that takes an editor. */
export function editing<Inputs extends unknown[], Payload>(
  rule: (editor: Editor, ...inputs: Inputs) => Payload,
): Rule<Inputs, Payload> {
  const exported: Rule<Inputs, Payload> = (...inputs) => rule(COPYING, ...inputs);
  storedForms.set(exported, (...inputs: Inputs) => rule(SHARING, ...inputs));
  return exported;
}

/** The form of a rule for a caller that stores its result. A rule that `editing` did not make has only one form. */
export const storedForm = <AnyRule extends object>(rule: AnyRule): AnyRule =>
  (storedForms.get(rule) as AnyRule | undefined) ?? rule;

/**
 * The union of two records. `resolve` joins two values of a key that are not identical. By default, `b` wins. A delta
 * leaves out the records that it does not change, and a variant's may have null for them.
 */
export function union<Item>(
  editor: Editor,
  a: Entries<Item> | null | undefined,
  b: Entries<Item> | null | undefined,
  resolve: (ours: Item, theirs: Item) => Item = (_, theirs) => theirs,
): Entries<Item> {
  const known = a ?? {};
  const changes: Entry<Item>[] = [];
  for (const [key, theirs] of entriesNotIn(known, b ?? {})) {
    const ours = known[key];
    const joined = ours === undefined ? theirs : resolve(ours, theirs);
    if (ours === undefined || joined !== ours) changes.push([key, joined]);
  }
  return editor.withEntries(known, changes);
}

/** The entries of `record` for which `known` does not have the identical value. */
export function entriesNotIn<Item>(known: Entries<Item>, record: Entries<Item>): Entry<Item>[] {
  if (known === record) return [];
  const keys = keysOf(record);
  const values = valuesOf(record);
  const listing = listingOf(known);

  // Replicas have most entries in the same order, and comparing by position is much faster than a lookup.
  const missing: Entry<Item>[] = [];
  let position = 0;
  for (let at = 0; at < keys.length; at += 1) {
    const key = keys[at]!;
    if (listing?.keys[position + 1] === key) position += 1;
    const isAligned = listing?.keys[position] === key;
    const knownValue = isAligned ? listing.values[position] : known[key];

    if (knownValue !== undefined) position += 1;
    if (knownValue === undefined || knownValue !== values[at]) missing.push([key, values[at]!]);
  }
  return missing;
}
