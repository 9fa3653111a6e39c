/**
 * Compares the nodes' copies of a key, to show which are stale. If the protocol declares versions, a copy is `newest`
 * or `older`. Otherwise it is `same` as the most common value, or `other`. A replica without the key is `none`, and a
 * node that is not a replica of the key is `foreign`. Copies are compared by a fingerprint: the JSON of their version,
 * or else of their value.
 *
 * `drawn` is the protocol's declaration of where its copies are: the state `field` that maps keys to entries, and the
 * properties of an entry that have its `value` and `version`. With `siblings`, the value is a list of concurrent
 * values. A hint is a write that a node keeps for another replica. `inner(entry, name)` reads a property, or gives
 * the entry itself if `name` is undefined.
 */
import { increment } from "../../sim/data/maps.ts";
import type { AnyProtocol, DrawnReplicas } from "../../sim/protocol.ts";
import type { Copy } from "./data.ts";
import { inner, isRecord, type Fields, type Known } from "./fields.ts";
import { briefText } from "../model/layout/plainText.ts";
import { setDifferences } from "./sets.ts";

/** The maximum number of keys in the menu. The user can name any other. */
const KEYS_LISTED = 200;
/** How many copies are examined in the search for a key that differs between nodes. */
const MAX_COPIES_SEARCHED = 100_000;
const VALUE_LETTERS = 14;
const ELEMENTS_NAMED = 10;
const LONGEST_DIFFERENCE = 20;

export interface Copies {
  readonly key: string | undefined;
  readonly keys: readonly string[];
  /** The copy of each node. */
  readonly of: readonly Copy[];
}

/** `wanted` is the key to draw. By default it is one whose copies differ. */
export function copiesOf(
  drawn: DrawnReplicas,
  nodes: readonly Fields[],
  wanted: string | undefined,
  replicasOf?: Known["replicasOf"],
): Copies {
  const keys = keysOf(drawn, nodes);
  const copiesDiffer = (candidate: string): boolean => {
    const states = copiesFor(drawn, nodes, candidate, replicasOf?.(candidate)).map(({ state }) => state);
    return new Set(states.filter((state) => state !== "none" && state !== "foreign")).size > 1;
  };
  const key = wanted ?? keys.slice(0, Math.ceil(MAX_COPIES_SEARCHED / nodes.length)).find(copiesDiffer) ?? keys[0];
  return { key, keys, of: key === undefined ? nodes.map(() => NONE) : copiesFor(drawn, nodes, key, replicasOf?.(key)) };
}

const NONE: Copy = { values: [], state: "none" };

/** The keys that the nodes store, in natural order. The search stops once it has enough for the menu. */
function keysOf({ field }: DrawnReplicas, nodes: readonly Fields[]): string[] {
  const keys = new Set<string>();
  for (const fields of nodes) {
    for (const name of [field].flat()) {
      const entries = fields.get(name);
      if (isRecord(entries)) for (const key in entries) keys.add(key);
      if (keys.size > KEYS_LISTED) return inOrder(keys).slice(0, KEYS_LISTED);
    }
  }
  return inOrder(keys);
}

const inOrder = (keys: Iterable<string>): string[] =>
  [...keys].sort((a, b) => a.localeCompare(b, "en", { numeric: true }));

/** Each node's copy of one key. `isReplica` says which nodes should store it, if that is known. */
export function copiesFor(
  drawn: DrawnReplicas,
  nodes: readonly Fields[],
  key: string,
  isReplica?: readonly boolean[],
): Copy[] {
  const entries = nodes.map((fields) => entryOf(drawn, fields, key));

  // Only plain values, without versions or siblings, are compared as sets.
  const isVersioned = drawn.siblings || drawn.version !== undefined;
  const sets = isVersioned ? [] : entries.map((entry) => inner(entry, drawn.value));
  const differences = setDifferences(sets, ELEMENTS_NAMED);
  // With a limit of 0, the differing elements are counted instead of named.
  const counts = differences.some(Boolean) ? setDifferences(sets, 0) : [];
  // A long label would turn the ring of nodes into a column.
  const brief = differences.map((text = "", node) => (text.length > LONGEST_DIFFERENCE ? counts[node] : text));

  return statesOf(drawn, entries, isReplica).map((state, node) => ({
    ...(differences[node] !== undefined && { difference: differences[node], briefDifference: brief[node]! }),
    values: entries[node] === undefined ? [] : textsOf(inner(entries[node], drawn.value), drawn.siblings === true),
    state,
    ...(state === "foreign" && entries[node] === undefined && hintedCopy(drawn, nodes[node]!, key)),
  }));
}

/** A node's hints for a key. If they have several versions, the newest are shown. */
export function hintedCopy(
  drawn: DrawnReplicas,
  fields: Fields,
  key: string,
): Pick<Copy, "values" | "keptFor"> | undefined {
  const storedHints = drawn.hints === undefined ? undefined : fields.get(drawn.hints);
  const hints = (isRecord(storedHints) ? Object.values(storedHints) : []).filter((hint) => inner(hint, "key") === key);
  if (hints.length === 0) return undefined;

  const items = hints.map((hint) => inner(hint, "item"));
  const states = statesOf(drawn, items);
  const values = items
    .filter((_, at) => states[at] !== "older")
    .flatMap((item) => textsOf(inner(item, drawn.value), drawn.siblings === true));
  return { values: [...new Set(values)], keptFor: [...new Set(hints.map((hint) => String(inner(hint, "node"))))] };
}

/** Compares each node's entry for one key with those of the key's other replicas. */
export function statesOf(
  drawn: DrawnReplicas,
  entries: readonly unknown[],
  isReplica?: readonly boolean[],
): Copy["state"][] {
  const fingerprints = entries.map((entry, node) => {
    if (entry === undefined || isReplica?.[node] === false) return undefined;
    // `version: true` means that the entry itself is its version.
    const comparedField = drawn.version === true ? undefined : (drawn.version ?? drawn.value);
    return JSON.stringify(inner(entry, comparedField)) ?? "";
  });

  const states = drawn.version === undefined ? statesByValue(fingerprints) : statesByVersion(fingerprints);
  return fingerprints.map((fingerprint, node) => {
    if (isReplica?.[node] === false) return "foreign";
    return fingerprint === undefined ? "none" : states.get(fingerprint)!;
  });
}

/**
 * Finds a key's replicas with the protocol's `holds`, which says whether a node should store a key. It gets a proxy for
 * the node's recorded fields. If it needs a field that the trace lacks, the replicas are the nodes that have the key.
 */
export function replicasBy(
  holds: NonNullable<AnyProtocol["holds"]>,
  drawn: DrawnReplicas,
  names: readonly string[],
  nodes: readonly Fields[],
): Known["replicasOf"] {
  const nodesWithKey = (key: string): boolean[] => nodes.map((fields) => entryOf(drawn, fields, key) !== undefined);

  // Becomes false, for good, once `holds` reads a field that was not recorded, or throws.
  let isComplete = true;
  const states = nodes.map((fields, node) => {
    const get = (_: object, name: string): unknown => {
      isComplete &&= name === "self" || fields.has(name);
      return name === "self" ? names[node] : fields.get(name);
    };
    // A node that has not joined yet shows nothing.
    return fields.size === 0 ? undefined : new Proxy({}, { get });
  });

  return (key) => {
    try {
      const found = states.map((state) => isComplete && state !== undefined && holds(state, key));
      if (isComplete) return found;
    } catch {
      isComplete = false;
    }
    return nodesWithKey(key);
  };
}

function entryOf({ field }: DrawnReplicas, fields: Fields, key: string): unknown {
  for (const name of [field].flat()) {
    const entries = fields.get(name);
    if (isRecord(entries) && Object.hasOwn(entries, key)) return entries[key];
  }
  return undefined;
}

function textsOf(value: unknown, areSiblings: boolean): string[] {
  const values: readonly unknown[] = areSiblings && Array.isArray(value) ? value : [value];
  return values.map((item) => briefText(item, VALUE_LETTERS));
}

/** Without versions, the most common value is taken as the reference. */
function statesByValue(fingerprints: readonly (string | undefined)[]): Map<string, Copy["state"]> {
  const counts = new Map<string, number>();
  for (const fingerprint of fingerprints) {
    if (fingerprint !== undefined) increment(counts, fingerprint);
  }
  const most = Math.max(...counts.values());
  const first = [...counts].find(([, count]) => count === most)?.[0];
  return new Map([...counts.keys()].map((fingerprint) => [fingerprint, fingerprint === first ? "same" : "other"]));
}

/** The newest versions are those that no other version supersedes. */
function statesByVersion(fingerprints: readonly (string | undefined)[]): Map<string, Copy["state"]> {
  const distinct = [...new Set(fingerprints.filter((fingerprint) => fingerprint !== undefined))];
  const versions = distinct.map((fingerprint): unknown => JSON.parse(fingerprint === "" ? "null" : fingerprint));
  return new Map(
    distinct.map((fingerprint, at) => [
      fingerprint,
      versions.some((other, index) => index !== at && isBehind(versions[at], other)) ? "older" : "newest",
    ]),
  );
}

/** Whether a version is older than another. Lists are compared lexicographically, and records as version vectors. */
export function isBehind(version: unknown, other: unknown): boolean {
  if (isRecord(version) && isRecord(other)) {
    const writers = Object.keys({ ...version, ...other });
    const count = (of: { readonly [writer: string]: unknown }, writer: string): number =>
      typeof of[writer] === "number" ? of[writer] : 0;
    return (
      writers.every((writer) => count(version, writer) <= count(other, writer)) &&
      writers.some((writer) => count(version, writer) < count(other, writer))
    );
  }

  const parts = [version].flat();
  const otherParts = [other].flat();
  for (let at = 0; at < Math.max(parts.length, otherParts.length); at += 1) {
    if (parts[at] === otherParts[at]) continue;
    return parts[at] === undefined || (parts[at] as number) < (otherParts[at] as number);
  }
  return false;
}
