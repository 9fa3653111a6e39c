/**
 * Finds the option for a real setting, and converts the real system's spelling of its value: `on` becomes true, and
 * `2 min` becomes `120000ms`, or 120 for an option whose unit is seconds.
 */
import type { Shape } from "../../protocol.ts";
import { normalized } from "../../text/normalized.ts";
import type { FileShape } from "../reading/shape.ts";

/** The option that a setting maps to. */
export interface Target {
  readonly path: readonly string[];
  readonly shape: Shape;
}

/**
 * Follows a setting's keys down through the options' shape, which describes the values that each accepts. Undefined if
 * there is no such option. Case and separators do not matter, so `ELECTION_TIMEOUT` is `election-timeout`.
 */
export function targetOf(
  shape: Shape,
  [key, ...rest]: readonly string[],
  path: readonly string[] = [],
): Target | undefined {
  // An `either` option takes a scalar or a map. If keys remain, they must be the map's.
  if (shape.type === "either") {
    return key === undefined ? { path, shape: shape.scalar } : targetOf(shape.map, [key, ...rest], path);
  }

  if (key === undefined) return { path, shape };
  if (shape.type === "map") return targetOf(shape.values, rest, [...path, key]);
  if (shape.type !== "fields") return undefined;
  const name = Object.keys(shape.fields).find((field) => normalized(field) === normalized(key));
  return name === undefined ? undefined : targetOf(shape.fields[name]!, rest, [...path, name]);
}

const MILLISECONDS = new Map(
  Object.entries({
    ms: 1,
    millisecond: 1,
    s: 1000,
    second: 1000,
    m: 60_000,
    min: 60_000,
    minute: 60_000,
    h: 3_600_000,
    hour: 3_600_000,
    d: 86_400_000,
    day: 86_400_000,
  }),
);

/** 120000 for `2 min` or `2minutes`. Undefined unless the text is a number with a known unit. */
function millisecondsOf(text: string): number | undefined {
  const [, number, unit = ""] = /^(\d+(?:\.\d+)?) ?([a-z]+)$/.exec(text) ?? [];
  const factor = MILLISECONDS.get(unit) ?? MILLISECONDS.get(unit.replace(/s$/, ""));
  return factor && Math.round(Number(number) * factor * 1000) / 1000;
}

const BOOLEANS = new Map(
  Object.entries({ true: true, on: true, yes: true, 1: true, false: false, off: false, no: false, 0: false }),
);
const booleanOf = (text: string): boolean | undefined => BOOLEANS.get(text.toLowerCase());

/** Any text, number or boolean. */
export const SETTING: FileShape = { type: "either", scalar: { type: "scalar" }, map: { type: "boolean" } };

/**
 * Widens an option's shape to every spelling that `valueOf` accepts, so that editors do not flag `on` or `2 min`.
 * `unit` is set for an option that is a plain number of milliseconds or seconds.
 */
export function realSpellingsOf(shape: FileShape, unit?: "ms" | "s"): FileShape {
  // `either` serves as a plain union of two shapes here, so its `map` need not be a map.
  const or = (other: FileShape): FileShape => ({
    type: "either",
    scalar: shape,
    map: other,
    summary: shape.summary ?? "",
  });
  const booleans: FileShape = { type: "choice", of: [...BOOLEANS.keys()] };
  switch (shape.type) {
    case "boolean":
      return or(booleans);
    case "text":
      return or(SETTING);
    case "choice": {
      const hasBoolean = shape.of.some((choice) => !/\d/.test(choice) && booleanOf(choice) !== undefined);
      return or({
        type: "choice",
        of: [...shape.of.map((choice) => choice.toLowerCase()), ...(hasBoolean ? BOOLEANS.keys() : [])],
      });
    }
    case "either":
      return {
        ...shape,
        scalar: realSpellingsOf(shape.scalar, unit),
        map: { type: "map", values: { type: "anything" } },
      };
    // A pasted list of members, or a map, may have any of the real system's fields.
    case "map":
      return or({ type: "anything" });
    default:
      return unit !== undefined ? or({ type: "duration" }) : shape;
  }
}

/** Converts a setting's text for an option. A text that does not fit stays as it is, and the reader reports it. */
export function valueOf(text: string, shape: Shape, unit: "ms" | "s" | undefined): string | number | boolean {
  const time = millisecondsOf(text);
  const truth = booleanOf(text);

  if (shape.type === "text") return text;
  if (shape.type === "boolean") return truth ?? text;
  if (shape.type === "duration" && time !== undefined) return /^\d+m?s$/.test(text) ? text : `${time}ms`;
  if (shape.type === "choice") {
    // `on` may select the choice `true`. The choices `0` and `1` are numbers, and not booleans.
    const isSameBoolean = (choice: string): boolean =>
      truth !== undefined && !/\d/.test(choice) && booleanOf(choice) === truth;
    return shape.of.find((choice) => choice.toLowerCase() === text.toLowerCase() || isSameBoolean(choice)) ?? text;
  }
  if (unit !== undefined && time !== undefined) return time / MILLISECONDS.get(unit)!;
  return /^-?\d+(\.\d+)?$/.test(text) ? Number(text) : text;
}

/** Whether a text is a value of the shape's kind, whatever its range. */
export function fits(text: string, shape: Shape): boolean {
  if (text === "") return true;

  const value = valueOf(text, shape, "ms");
  if (shape.type === "choice") return shape.of.includes(value as string);
  if (shape.type === "boolean") return typeof value === "boolean";
  if (shape.type === "integer" || shape.type === "number") return typeof value === "number";
  return true;
}

/** Like `fits`, and a number must also be in its range. */
export function isValid(text: string, shape: Shape, unit: "ms" | "s" | undefined): boolean {
  if (shape.type !== "integer") return fits(text, shape);
  const value = valueOf(text, shape, unit);
  const { min = -Infinity, max = Infinity } = shape;
  return typeof value === "number" && Number.isInteger(value) && min <= value && value <= max;
}
