/**
 * Completions at the cursor in a scenario, from the same schema that validates it. The word at the cursor is replaced
 * with a placeholder, and the text is parsed to find the placeholder's path. The schema (a tree of "shapes") then gives
 * the keys or values that are valid there. Only the worker imports this.
 */
import { isMap, isPair, isScalar, isSeq, parseDocument, visit, type Pair } from "yaml";
import type { AnyProtocol } from "../../sim/protocol.ts";
import { scenarioShape } from "../../sim/scenario/format/index.ts";
import { protocolOf } from "../../sim/scenario/parse.ts";
import { selectorWords } from "../../sim/scenario/values/selectors.ts";
import type { FileShape, ShapeOf } from "../../sim/scenario/reading/shape.ts";
import type { Completion, Completions } from "../edit/tasks.ts";

/** A placeholder for the word that is being typed, so that the text can be parsed. */
const PLACEHOLDER = "the-word-that-is-typed";

type Shape = FileShape | undefined;
type Registry = { readonly [name: string]: AnyProtocol };

/** The completions at an offset, or undefined if there are none. */
export function completionsAt(text: string, at: number, registry: Registry): Completions | undefined {
  const [word = ""] = /[\w.-]*$/.exec(text.slice(0, at)) ?? [];
  const [rest = ""] = /^[\w.-]*/.exec(text.slice(at)) ?? [];
  const from = at - word.length;
  const to = at + rest.length;

  // A word that begins a line and has no colon yet is parsed as a key.
  const beginsLine = /(^|\n)[ ]*(- +)*$/.test(text.slice(0, from));
  const hasColon = /^\s*:(\s|$)/.test(text.slice(to));
  const filler = beginsLine && !hasColon ? ": 0" : "";
  const place = placeIn(`${text.slice(0, from)}${PLACEHOLDER}${filler}${text.slice(to)}`);
  if (place === undefined) return undefined;

  const name = protocolOf(text);
  const protocol = name !== undefined && Object.hasOwn(registry, name) ? registry[name] : undefined;
  const shape = place.path.reduce<Shape>(shapeBelow, scenarioShape(protocol, Object.keys(registry)));
  if (shape === undefined) return undefined;

  const allowed = place.isKey ? keysOf(shape, place.beside) : valuesOf(shape);
  const matching = allowed.filter((completion) => completion.name.toLowerCase().startsWith(word.toLowerCase()));
  if (matching.length === 0) return undefined;
  return { from, to, after: place.isKey && !hasColon ? ": " : "", list: matching };
}

interface Place {
  /** The keys from the root to the cursor. A list's item is `*`. */
  readonly path: readonly string[];
  readonly isKey: boolean;
  /** The other keys of the same map. */
  readonly beside: readonly string[];
}

/** Where the placeholder is in the parsed document. Undefined if it is not a whole scalar. */
function placeIn(text: string): Place | undefined {
  let found: Place | undefined;
  visit(parseDocument(text, { uniqueKeys: false }), {
    Scalar(role, node, ancestors) {
      if (node.value !== PLACEHOLDER) return undefined;
      const path = ancestors.flatMap((ancestor, depth) => {
        if (isSeq(ancestor)) return ["*"];
        // If the placeholder is a key, its own pair is not part of the path.
        const isInPath = depth < ancestors.length - 1 || role === "value";
        return isPair(ancestor) && isInPath ? [nameOf(ancestor)] : [];
      });
      const map = ancestors.findLast(isMap);
      found = {
        path,
        isKey: role === "key",
        beside: role === "key" && map !== undefined ? map.items.map(nameOf).filter((name) => name !== PLACEHOLDER) : [],
      };
      return visit.BREAK;
    },
  });
  return found;
}

const nameOf = ({ key }: Pair): string => String(isScalar(key) ? key.value : key);

/**
 * The shape of the value under a key, or of a list's items if `name` is `*`. A shape of the type `either` allows a
 * scalar or a map, and `oneOrMany` allows one item or a list of them.
 */
function shapeBelow(shape: Shape, name: string): Shape {
  switch (shape?.type) {
    case "fields":
      if (Object.hasOwn(shape.fields, name)) return shape.fields[name] as FileShape;
      return "others" in shape ? shape.others?.shapeOf(name) : undefined;
    case "either":
      return shapeBelow(shape.map as FileShape, name);
    case "map":
      return shape.values as FileShape;
    case "list":
      return shape.of;
    case "oneOrMany":
      return name === "*" ? shape.of : shapeBelow(shape.of, name);
    case "fault":
      return shapeBelowFault(shape, name);
    // A selector names nodes, as `leader` does. Each of these may be a list, whose items are selectors again.
    case "groups":
    case "link":
    case "selector":
      return name === "*" ? { type: "selector" } : undefined;
    default:
      return undefined;
  }
}

/**
 * A fault has three sorts of keys: those `common` to all faults, such as `at`; the name of its kind, such as `stall`;
 * and those that a kind allows `beside` its name, such as `call` for a stall.
 */
function shapeBelowFault({ common, kinds }: ShapeOf<"fault">, name: string): Shape {
  if (Object.hasOwn(common, name)) return common[name];
  if (Object.hasOwn(kinds, name)) return kinds[name]?.params as Shape;

  const kind = Object.values(kinds).find(({ beside = {} }) => Object.hasOwn(beside, name));
  return kind?.beside?.[name] as Shape;
}

/** The keys that a map may have, without those that it has already (`beside`). */
function keysOf(shape: FileShape, beside: readonly string[]): Completion[] {
  const named = (fields: { readonly [name: string]: { readonly summary?: string } }): Completion[] =>
    Object.entries(fields)
      .filter(([name]) => !beside.includes(name))
      .map(([name, { summary = "" }]) => ({ name, summary }));
  switch (shape.type) {
    case "fields":
      return named(shape.fields);
    case "either":
      return keysOf(shape.map as FileShape, beside);
    case "oneOrMany":
      return keysOf(shape.of, beside);
    case "weights":
    case "roles":
      return (shape.of ?? []).filter((name) => !beside.includes(name)).map(plain);
    case "fault": {
      // Once the fault has a kind, that kind's own keys are offered instead of the other kinds.
      const kind = beside
        .map((name) => (Object.hasOwn(shape.kinds, name) ? shape.kinds[name] : undefined))
        .find((candidate) => candidate !== undefined);
      return [...(kind === undefined ? named(shape.kinds) : named(kind.beside ?? {})), ...named(shape.common)];
    }
    default:
      return [];
  }
}

const plain = (name: string): Completion => ({ name, summary: "" });

function valuesOf(shape: FileShape): Completion[] {
  switch (shape.type) {
    case "boolean":
      return ["true", "false"].map(plain);
    case "switch":
      return ["true", "false", ...shape.words].map(plain);
    case "limit":
      return shape.words.map(plain);
    case "choice":
    case "mutant":
      return shape.of.map(plain);
    case "event":
      return (shape.of ?? []).map(plain);
    case "protocol":
    case "model":
      return shape.names.map(plain);
    case "selector":
    case "node":
    case "groups":
    case "link":
      return selectorWords.map(plain);
    case "either":
      return valuesOf(shape.scalar as FileShape);
    case "oneOrMany":
      return valuesOf(shape.of);
    default:
      return [];
  }
}
