/**
 * Finds and describes where replicas differ. Replicas that have the same value form a side. The search descends into
 * the first field that differs, and yields the path to it, each side's value there, and an update that a side lacks.
 *
 * For example, with `{cart: ["milk"]}` on n1 and n2 and `{}` on n3, the path is `["cart"]` and there are two sides.
 */
import { equal } from "../data/equal.ts";
import { Immutable } from "../data/immutable.ts";
import type { Operation } from "./history.ts";
import { formatInstant } from "../text/times.ts";
import { jsonText } from "./whole.ts";
import { count, shown, who } from "./words.ts";
import { isRecord } from "../data/is-record.ts";

export interface Side {
  readonly nodes: readonly string[];
  /** Undefined if the path is missing there. */
  readonly value: unknown;
}

export interface Difference {
  readonly path: readonly string[];
  readonly sides: readonly Side[];
  /** The key of the clients' operations that the path belongs to. */
  readonly key?: string | undefined;
  /** An update that these nodes lack and others have, if one was found. */
  readonly lacking?: { readonly nodes: readonly string[]; readonly update: Operation } | undefined;
}

/** Finds the difference under a key, in the whole state or in one part of the protocol. */
export type FindDifference = (key: string | undefined, part?: string) => Difference | undefined;

/** Whether a node lacks an update. The states alone cannot show that, because a value does not list its updates. */
export type Lacks = (node: string, update: Operation) => boolean;

type Fields = { readonly [key: string]: unknown };

/** A description lists at most this many sides, and about this many nodes for each. */
const MAX_SIDES = 3;
const MAX_NAMES = 4;
/** A list or a string with a longer text is not shown whole, but only where the sides first differ. */
const SHORT_LENGTH = 60;

const fieldOf = (value: unknown, key: string): unknown =>
  Object.hasOwn(Object(value), key) ? (value as Fields)[key] : undefined;

function toPlainData(value: unknown): unknown {
  if (value instanceof Immutable) return toPlainData(value.toJSON());
  if (Array.isArray(value) || value instanceof Set || value instanceof Uint8Array) return [...value].map(toPlainData);
  if (!isRecord(value)) return value;
  const entries = value instanceof Map ? [...value] : Object.entries(value);
  return Object.fromEntries(entries.map(([key, inner]) => [key, toPlainData(inner)]));
}

/**
 * Where the replicas differ, or undefined if they agree. `states`: each node's replicated state. `key`: the top-level
 * key to compare, if it is known.
 */
export function differenceOf(
  states: ReadonlyMap<string, unknown>,
  operations: readonly Operation[],
  key?: string,
  lacks?: Lacks,
): Difference | undefined {
  let sides = mergeEqualSides([...states].map(([node, value]) => ({ nodes: [node], value: toPlainData(value) })));
  const path: string[] = [];
  for (let next = key ?? differingField(sides); next !== undefined; next = differingField(sides)) {
    const field = next;
    path.push(field);
    sides = mergeEqualSides(sides.map(({ nodes, value }) => ({ nodes, value: fieldOf(value, field) })));
  }
  if (sides.length < 2) return undefined;

  const keys = new Set(operations.map((operation) => operation.key));
  // If the clients used only one key, the state need not name it.
  const clientKey = keys.size === 1 ? operations[0]!.key : path.find((field) => keys.has(field));
  const onKey = operations.filter((operation) => operation.key === clientKey);
  return { path, sides, key: clientKey, lacking: lacks && lackedUpdate(sides, onKey, lacks) };
}

function mergeEqualSides(sides: readonly Side[]): Side[] {
  const distinct: { nodes: string[]; value: unknown }[] = [];
  for (const { nodes, value } of sides) {
    const same = distinct.find((side) => equal(side.value, value));
    if (same === undefined) distinct.push({ nodes: [...nodes], value });
    else same.nodes.push(...nodes);
  }
  return distinct;
}

/** The first field or index whose value differs between the sides. Undefined for scalars and short lists. */
function differingField(sides: readonly Side[]): string | undefined {
  const values = sides.map(({ value }) => value);
  const areLongLists = values.every(Array.isArray) && values.some((list) => jsonText(list).length > SHORT_LENGTH);
  if (!areLongLists && !values.every(isRecord)) return undefined;

  // Try a field named `value` first: it says more than the timestamp beside it.
  const fields = ["value", ...values.flatMap((value) => Object.keys(value as object))];
  return fields.find((field) => values.some((value) => !equal(fieldOf(value, field), fieldOf(values[0], field))));
}

/** The last update that one side has, and all nodes of another lack. */
function lackedUpdate(sides: readonly Side[], operations: readonly Operation[], lacks: Lacks): Difference["lacking"] {
  for (const update of operations.toReversed()) {
    const lackingSides = sides.filter(({ nodes }) => nodes.every((node) => lacks(node, update)));
    if (lackingSides.length > 0 && lackingSides.length < sides.length) {
      return { nodes: lackingSides.flatMap(({ nodes }) => nodes), update };
    }
  }
  return undefined;
}

/** The value that an update wrote, without its index or expected value. */
function argumentOf({ f, input }: Operation): unknown {
  if (isRecord(input) && "index" in input) return input["value"];
  const isPair = (f === "cas" || f === "replace") && Array.isArray(input);
  return isPair ? input[1] : input;
}

/** `cart is ["milk"] on n1, and missing on n2; n2 lacks c1's add of "milk", acknowledged at 1.2s` */
export function differenceText({ path, sides, lacking }: Difference): string {
  const pathParts = path.map((field, at) => {
    if (/^\d+$/.test(field)) return `[${field}]`;
    return at === 0 ? field : `.${field}`;
  });
  const texts = valueTexts(sides.slice(0, MAX_SIDES).map(({ value }) => value));
  const values = texts.map((text, at) => `${text} on ${namesOf(sides[at]!.nodes)}`);
  if (sides.length > MAX_SIDES) values.push(`has ${count(sides.length - MAX_SIDES, "other value")}`);

  // A path that is empty or starts with an index needs a subject: `[2]` becomes `the state[2]`.
  const place = pathParts.join("").replace(/^(?=\[|$)/, "the state");
  const summary = `${place} is ${values.slice(0, -1).join(", ")}, and ${values.at(-1)}`;
  if (lacking === undefined) return summary;

  const { nodes, update } = lacking;
  const isAcknowledged = update.outcome === "ok";
  const time = `at ${formatInstant(isAcknowledged ? update.returnedAt : update.invokedAt)}`;
  const isNamedByKey = update.f === "delete" || update.input == null;
  const what = `${who(update)}'s ${update.f} of ${isNamedByKey ? update.key : shown(argumentOf(update))}`;
  const lack = nodes.length === 1 ? "lacks" : "lack";
  return `${summary}; ${namesOf(nodes)} ${lack} ${what}, ${isAcknowledged ? "acknowledged" : "invoked"} ${time}`;
}

/** Formats each value. Long strings are truncated around their first difference. */
function valueTexts(values: readonly unknown[]): string[] {
  if (!values.every((value) => typeof value === "string") || values.every(({ length }) => length < SHORT_LENGTH - 1)) {
    return values.map((value) => (value === undefined ? "missing" : shown(value)));
  }

  let common = 0;
  while (values.every((text) => text[common] === values[0]![common])) common += 1;
  const from = Math.max(0, common - SHORT_LENGTH / 4);
  const until = common + SHORT_LENGTH / 2;
  return values.map((text) =>
    jsonText(`${from > 0 ? "…" : ""}${text.slice(from, until)}${text.length > until ? "…" : ""}`),
  );
}

function namesOf(nodes: readonly string[]): string {
  const named =
    nodes.length > MAX_NAMES + 1 ? [...nodes.slice(0, MAX_NAMES), `${nodes.length - MAX_NAMES} more`] : nodes;
  return named.length === 1 ? named[0]! : `${named.slice(0, -1).join(", ")} and ${named.at(-1)}`;
}
