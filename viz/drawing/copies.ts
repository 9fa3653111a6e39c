/** Compares the nodes' copies of a key, to show which are stale. */
import type { AnyProtocol, DrawnReplicas } from "../../sim/protocol.ts";
import type { Copy } from "./data.ts";
import { inner, isRecord, type Fields, type Known } from "./fields.ts";
import { briefText } from "../model/layout/plainText.ts";
import { setDifferences } from "./sets.ts";

/** The maximum number of keys in the menu. The user can name any other. */
const KEYS_LISTED = 200;
/** How many copies are examined in the search for a key that differs between nodes. */
const LOOKS = 100_000;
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
  const key =
    wanted ??
    keys.slice(0, Math.ceil(LOOKS / nodes.length)).find(
      (one) =>
        new Set(
          copiesFor(drawn, nodes, one, replicasOf?.(one))
            .map(({ state }) => state)
            .filter((state) => state !== "none" && state !== "foreign"),
        ).size > 1,
    ) ??
    keys[0];
  return { key, keys, of: key === undefined ? nodes.map(() => NONE) : copiesFor(drawn, nodes, key, replicasOf?.(key)) };
}

const NONE: Copy = { values: [], state: "none" };

function keysOf({ field }: DrawnReplicas, nodes: readonly Fields[]): string[] {
  const keys = new Set<string>();
  for (const fields of nodes) {
    for (const name of [field].flat()) {
      const held = fields.get(name);
      if (isRecord(held)) for (const key in held) keys.add(key);
      if (keys.size > KEYS_LISTED) return inOrder(keys).slice(0, KEYS_LISTED);
    }
  }
  return inOrder(keys);
}

const inOrder = (keys: Iterable<string>): string[] =>
  [...keys].sort((a, b) => a.localeCompare(b, "en", { numeric: true }));

export function copiesFor(
  drawn: DrawnReplicas,
  nodes: readonly Fields[],
  key: string,
  isReplica?: readonly boolean[],
): Copy[] {
  const held = nodes.map((fields) => entryOf(drawn, fields, key));
  const sets = drawn.siblings || drawn.version !== undefined ? [] : held.map((entry) => inner(entry, drawn.value));
  const differences = setDifferences(sets, ELEMENTS_NAMED);
  const counts = differences.some(Boolean) ? setDifferences(sets, 0) : [];
  // A long label would turn the ring of nodes into a column.
  const brief = differences.map((text = "", node) => (text.length > LONGEST_DIFFERENCE ? counts[node] : text));
  return statesOf(drawn, held, isReplica).map((state, node) => ({
    ...(differences[node] !== undefined && { difference: differences[node], briefDifference: brief[node]! }),
    values: held[node] === undefined ? [] : textsOf(inner(held[node], drawn.value), drawn.siblings === true),
    state,
    ...(state === "foreign" && held[node] === undefined && hintedCopy(drawn, nodes[node]!, key)),
  }));
}

/** A node's hints for a key. If they have several versions, the newest are shown. */
export function hintedCopy(
  drawn: DrawnReplicas,
  fields: Fields,
  key: string,
): Pick<Copy, "values" | "keptFor"> | undefined {
  const all = drawn.hints === undefined ? undefined : fields.get(drawn.hints);
  const hints = (isRecord(all) ? Object.values(all) : []).filter((hint) => inner(hint, "key") === key);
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
  held: readonly unknown[],
  isReplica?: readonly boolean[],
): Copy["state"][] {
  const marks = held.map((entry, node) =>
    entry === undefined || isReplica?.[node] === false
      ? undefined
      : (JSON.stringify(
          drawn.version === undefined
            ? inner(entry, drawn.value)
            : inner(entry, drawn.version === true ? undefined : drawn.version),
        ) ?? ""),
  );
  const states = drawn.version === undefined ? commonest(marks) : newest(marks);
  return marks.map((mark, node) =>
    isReplica?.[node] === false ? "foreign" : mark === undefined ? "none" : states.get(mark)!,
  );
}

/**
 * Asks the protocol's `holds`, with the fields that each node shows as its state. If `holds` needs a field that the trace
 * lacks, the replicas are the nodes that have the key.
 */
export function replicasBy(
  holds: NonNullable<AnyProtocol["holds"]>,
  drawn: DrawnReplicas,
  names: readonly string[],
  nodes: readonly Fields[],
): Known["replicasOf"] {
  const having = (key: string): boolean[] => nodes.map((fields) => entryOf(drawn, fields, key) !== undefined);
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
    return having(key);
  };
}

function entryOf({ field }: DrawnReplicas, fields: Fields, key: string): unknown {
  for (const name of [field].flat()) {
    const held = fields.get(name);
    if (isRecord(held) && Object.hasOwn(held, key)) return held[key];
  }
  return undefined;
}

function textsOf(value: unknown, areSiblings: boolean): string[] {
  const values: readonly unknown[] = areSiblings && Array.isArray(value) ? value : [value];
  return values.map((one) => briefText(one, VALUE_LETTERS));
}

/** Without versions, the most common value is taken as the reference. */
function commonest(marks: readonly (string | undefined)[]): Map<string, Copy["state"]> {
  const counts = new Map<string, number>();
  for (const mark of marks) if (mark !== undefined) counts.set(mark, (counts.get(mark) ?? 0) + 1);
  const most = Math.max(...counts.values());
  const first = [...counts].find(([, count]) => count === most)?.[0];
  return new Map([...counts.keys()].map((mark) => [mark, mark === first ? "same" : "other"]));
}

/** The newest versions are those that no other version supersedes. */
function newest(marks: readonly (string | undefined)[]): Map<string, Copy["state"]> {
  const distinct = [...new Set(marks.filter((mark) => mark !== undefined))];
  const versions = distinct.map((mark): unknown => JSON.parse(mark === "" ? "null" : mark));
  return new Map(
    distinct.map((mark, at) => [
      mark,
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
  const [own, its] = [[version].flat(), [other].flat()];
  for (let at = 0; at < Math.max(own.length, its.length); at += 1) {
    if (own[at] === its[at]) continue;
    return own[at] === undefined || (own[at] as number) < (its[at] as number);
  }
  return false;
}
