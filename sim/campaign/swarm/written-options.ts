/**
 * Reads and merges a protocol's options as a scenario file has them, such as `{ config: { heartbeat: "50ms" } }`. A
 * `Shape` declares the type of one option. The options of a protocol's part are nested under the part's name.
 */
import { filterEntries, mapValues } from "../../data/records.ts";
import type { AnyProtocol, Shape, Swarm } from "../../protocol.ts";
import { declaredParts } from "../../protocol/parts.ts";
import { defaultOf } from "../../scenario/reading/collections.ts";
import { parseDuration, parseDurationRange, parseRatio } from "../../scenario/values/quantities.ts";
import { compact, isFields, type Fields } from "./data.ts";

type Shapes = { readonly [name: string]: Shape };

/** A protocol's `swarm.options`: for an option's path, the values that a hunt tries. */
export type ListedValues = NonNullable<Swarm["options"]>;

export const shapesOf = ({ options = {} }: AnyProtocol): Shapes => options as Shapes;

/** Whether the option declares that a guarantee depends on its value. */
export const weakens = (shape: Shape): boolean => "weakens" in shape && shape.weakens === true;

/** A part, with the options that its protocol gives it. Those include `instances` if it runs several times. */
export function partOf(protocol: AnyProtocol, name: string): AnyProtocol | undefined {
  const part = declaredParts(protocol)[name];
  const shape = shapesOf(protocol)[name];
  if (part === undefined || shape?.type !== "fields") return undefined;

  const counts: ListedValues = protocol.instances?.[name] === undefined ? {} : { instances: [1, 2, 3], replicas: [] };
  return { ...part, options: shape.fields, swarm: { options: { ...part.swarm?.options, ...counts } } };
}

/** The options as handlers see them: with their defaults, and with durations in nanoseconds. */
export const readOptions = (protocol: AnyProtocol, written: Fields): Fields => readFields(shapesOf(protocol), written);

function readFields(shapes: Shapes, written: Fields): Fields {
  const values = mapValues(shapes, (shape, name) =>
    written[name] === undefined ? defaultOf(shape) : readOption(shape, written[name]),
  );
  return filterEntries(values, (_, value) => value !== undefined);
}

export function readOption(shape: Shape, value: unknown): unknown {
  switch (shape.type) {
    case "duration":
      return value === 0 ? 0 : parseDuration(String(value), shape);
    case "durationRange":
      return value === 0 ? [0, 0] : parseDurationRange(String(value), shape);
    case "ratio":
      return value === 0 ? 0 : parseRatio(String(value));
    case "choice":
      return String(value);
    case "either":
      return readOption(isFields(value) ? shape.map : shape.scalar, value);
    case "fields":
      return readFields(shape.fields, value as Fields);
    case "map":
      return mapValues(value as Fields, (item) => readOption(shape.values, item));
    default:
      return value;
  }
}

/** Later layers take precedence. The options of parts are merged one by one, and may be named `config.preVote`. */
export function mergeOptions(protocol: AnyProtocol, ...layers: readonly (Fields | undefined)[]): Fields {
  const merged: { [name: string]: unknown } = {};
  for (const [path, value] of layers.flatMap((layer) => Object.entries(layer ?? {}))) {
    const [name, ...innerPath] = path.split(".") as [string, ...string[]];
    const part = partOf(protocol, name);
    if (part === undefined) {
      merged[path] = value;
      continue;
    }

    const partOptions = innerPath.length > 0 ? { [innerPath.join(".")]: value } : (value as Fields);
    merged[name] = mergeOptions(part, merged[name] as Fields | undefined, partOptions);
  }
  return compact(merged);
}

/** The options by their paths, such as `config.preVote`, with their values in `written`. */
export function optionPaths(protocol: AnyProtocol, written: Fields = {}): [path: string, value: unknown][] {
  return Object.keys(shapesOf(protocol)).flatMap((name): [string, unknown][] => {
    const part = partOf(protocol, name);
    if (part === undefined) return [[name, written[name]]];
    return optionPaths(part, written[name] as Fields | undefined).map(([path, value]) => [`${name}.${path}`, value]);
  });
}

/** The value that a run reads for each option, defaults included, by its path. */
export const optionValues = (protocol: AnyProtocol, written: Fields) =>
  new Map(optionPaths(protocol, readOptions(protocol, written)));
