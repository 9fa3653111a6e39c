/** Finds the option for a real setting, and converts the real system's spelling of its value. */
import type { Shape } from "../../protocol.ts";
import { normalized } from "../../text/normalized.ts";
import type { FileShape } from "../reading/shape.ts";

export interface Target {
  readonly path: readonly string[];
  readonly shape: Shape;
}

/** Case and separators do not matter, so `ELECTION_TIMEOUT` is `election-timeout`. */
export function targetOf(
  shape: Shape,
  [key, ...rest]: readonly string[],
  path: readonly string[] = [],
): Target | undefined {
  if (shape.type === "either")
    return key === undefined ? { path, shape: shape.scalar } : targetOf(shape.map, [key, ...rest], path);
  if (key === undefined) return { path, shape };
  if (shape.type === "map") return targetOf(shape.values, rest, [...path, key]);
  if (shape.type !== "fields") return undefined;
  const name = Object.keys(shape.fields).find((one) => normalized(one) === normalized(key));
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

function millisecondsOf(text: string): number | undefined {
  const [, number, unit = ""] = /^(\d+(?:\.\d+)?) ?([a-z]+)$/.exec(text) ?? [];
  const factor = MILLISECONDS.get(unit) ?? MILLISECONDS.get(unit.replace(/s$/, ""));
  return factor && Math.round(Number(number) * factor * 1000) / 1000;
}

const TRUTHS = new Map(
  Object.entries({ true: true, on: true, yes: true, 1: true, false: false, off: false, no: false, 0: false }),
);
const truthOf = (text: string): boolean | undefined => TRUTHS.get(text.toLowerCase());

/** Any text, number or boolean. */
export const SETTING: FileShape = { type: "either", scalar: { type: "scalar" }, map: { type: "boolean" } };

/** What `valueOf` accepts for a shape, for editors. */
export function realSpellingsOf(shape: FileShape, unit?: "ms" | "s"): FileShape {
  const or = (other: FileShape): FileShape => ({
    type: "either",
    scalar: shape,
    map: other,
    summary: shape.summary ?? "",
  });
  const truths: FileShape = { type: "choice", of: [...TRUTHS.keys()] };
  switch (shape.type) {
    case "boolean":
      return or(truths);
    case "text":
      return or(SETTING);
    case "choice": {
      const hasTruth = shape.of.some((one) => !/\d/.test(one) && truthOf(one) !== undefined);
      return or({
        type: "choice",
        of: [...shape.of.map((one) => one.toLowerCase()), ...(hasTruth ? TRUTHS.keys() : [])],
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

/** A text that does not fit stays as it is, and the scenario's reader reports it. */
export function valueOf(text: string, shape: Shape, unit: "ms" | "s" | undefined): string | number | boolean {
  const time = millisecondsOf(text);
  const truth = truthOf(text);
  if (shape.type === "text") return text;
  if (shape.type === "boolean") return truth ?? text;
  if (shape.type === "duration" && time !== undefined) return /^\d+m?s$/.test(text) ? text : `${time}ms`;
  if (shape.type === "choice")
    return (
      shape.of.find(
        (one) =>
          one.toLowerCase() === text.toLowerCase() ||
          (truth !== undefined && !/\d/.test(one) && truthOf(one) === truth),
      ) ?? text
    );
  if (unit !== undefined && time !== undefined) return time / MILLISECONDS.get(unit)!;
  return /^-?\d+(\.\d+)?$/.test(text) ? Number(text) : text;
}

/** Whether a text is a value of the shape's kind, whatever its range. */
export function fits(text: string, shape: Shape): boolean {
  const value = valueOf(text, shape, "ms");
  if (shape.type === "choice") return text === "" || shape.of.includes(value as string);
  if (shape.type === "boolean") return text === "" || typeof value === "boolean";
  return text === "" || !["integer", "number"].includes(shape.type) || typeof value === "number";
}

/** Like `fits`, and a number must also be in its range. */
export function isValid(text: string, shape: Shape, unit: "ms" | "s" | undefined): boolean {
  if (shape.type !== "integer") return fits(text, shape);
  const value = valueOf(text, shape, unit);
  const { min = -Infinity, max = Infinity } = shape;
  return typeof value === "number" && Number.isInteger(value) && min <= value && value <= max;
}
