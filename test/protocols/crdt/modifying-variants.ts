/**
 * Variants whose rules call a bundled rule and modify its result, as a user's may. Each modification starts when the
 * object is large, because only a large object is shared between states.
 */
type Rule = (...inputs: any[]) => any;

export interface ModifyingVariant {
  readonly type: string;
  readonly by: string;
  readonly rule: string;
  /** Modifies the rule's result in place, and returns whether it did. */
  readonly modify: (result: any) => boolean;
}

const LARGE = 20;

/** Deletes a large record's first entry. */
function evictFirst(record: Record<string, unknown>): boolean {
  const keys = Object.keys(record);
  return keys.length > LARGE && delete record[keys[0]!];
}

/** Adds an entry to a large record, or to `target`. */
function addMarker(record: Record<string, unknown>, value: unknown, target = record): boolean {
  const size = Object.keys(record).length;
  if (size <= LARGE) return false;
  target[`"marker ${size % 7}"`] = value;
  return true;
}

/** Gives the first element of a large ORSWOT another dot. */
function addDot(additions: Record<string, Record<string, true>>): boolean {
  return addMarker(additions, true, Object.values(additions)[0]);
}

/** Removes the text's newest element, if the effect was a removal. Only then are the tombstones a new record. */
function removeNewest({ written, removed }: any): boolean {
  if (Object.isFrozen(removed) || Object.keys(removed).length <= LARGE) return false;
  removed[Object.keys(written).at(-1)!] = true;
  return true;
}

/** Moves the text's newest element to the start, if the effect was an insertion. */
function moveNewestToStart({ written }: any, start: unknown): boolean {
  const dots = Object.keys(written);
  if (Object.isFrozen(written) || dots.length <= LARGE) return false;
  const newest = dots.at(-1)!;
  written[newest] = { ...written[newest], place: start };
  return true;
}

function dropFirst(list: unknown[]): boolean {
  return list.length > LARGE && list.splice(0, 1).length === 1;
}

export const modifyingVariants: { readonly [name: string]: ModifyingVariant } = {
  "g-set evicts in join": { type: "g-set", by: "state", rule: "join", modify: evictFirst },
  "g-set adds in join": { type: "g-set", by: "delta", rule: "join", modify: (set) => addMarker(set, true) },
  "g-set evicts in effect": { type: "g-set", by: "operation", rule: "effect", modify: evictFirst },
  "g-set truncates its value": { type: "g-set", by: "state", rule: "value", modify: dropFirst },
  "2p-set drops a tombstone": { type: "2p-set", by: "state", rule: "join", modify: (set) => evictFirst(set.removed) },
  "2p-set evicts in effect": {
    type: "2p-set",
    by: "operation",
    rule: "effect",
    modify: (set) => evictFirst(set.added),
  },
  "or-set drops a tombstone": { type: "or-set", by: "state", rule: "join", modify: (set) => evictFirst(set.removed) },
  "or-set evicts in join": { type: "or-set", by: "delta", rule: "join", modify: (set) => evictFirst(set.added) },
  "or-set evicts in effect": {
    type: "or-set",
    by: "operation",
    rule: "effect",
    modify: (set) => evictFirst(set.added),
  },
  "orswot evicts in join": { type: "orswot", by: "state", rule: "join", modify: evictFirst },
  "orswot adds a dot in join": { type: "orswot", by: "state", rule: "join", modify: addDot },
  "lww-element-set evicts in join": { type: "lww-element-set", by: "state", rule: "join", modify: evictFirst },
  "rga removes in effect": { type: "rga", by: "operation", rule: "effect", modify: removeNewest },
  "rga moves in effect": {
    type: "rga",
    by: "operation",
    rule: "effect",
    modify: (text) => moveNewestToStart(text, null),
  },
  "rga truncates its value": { type: "rga", by: "operation", rule: "value", modify: dropFirst },
  "fugue moves in effect": {
    type: "fugue",
    by: "operation",
    rule: "effect",
    modify: (text) => moveNewestToStart(text, { parent: null, side: "right" }),
  },
  "tree truncates its log": { type: "tree", by: "operation", rule: "effect", modify: (tree) => dropFirst(tree.log) },
};

/** The variant's rules. They read the value before the modification too, which would fill any cache too early. */
export function modifiedRules(
  bundled: { readonly [name: string]: Rule },
  { rule, modify }: ModifyingVariant,
  onModified: () => void,
): { readonly [name: string]: Rule } {
  const modified: Rule = (...inputs) => {
    const result = bundled[rule]!(...inputs);
    if (rule !== "value") bundled["value"]!(result);
    if (modify(result)) onModified();
    return result;
  };
  return { ...bundled, [rule]: modified };
}

export const scenarioFor = ({ by }: ModifyingVariant) => ({
  version: 2,
  duration: "2s",
  options: { by },
  workload: { rate: "200/s", keys: 1, until: "1500ms" },
  expect: { invariants: true },
});
