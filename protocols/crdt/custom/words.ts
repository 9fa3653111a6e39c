/** Formats updates and values for reports. */
import { equal, ms, type Value } from "../../../sim/protocol.ts";
import type { Definition } from "./definition.ts";
import type { Applied } from "./update.ts";

const MAX_LENGTH = 160;

export function show(value: unknown): string {
  const text = typeof value === "number" ? String(value) : (JSON.stringify(value) ?? "nothing");
  return text.length <= MAX_LENGTH ? text : `${text.slice(0, MAX_LENGTH)}…`;
}

export const clockText = (ns: number): string => `${ns / ms(1)}ms`;

export const updateName = ({ f, value, replica }: Applied): string => `${replica}'s ${f}(${show(value)})`;

/** For example `insert(5) at index 0`. The value is omitted if there is no named spec and the update takes none. */
export function updateText(
  { updates, spec }: Definition,
  { f, value, index, choices, readsClock, time }: Applied,
): string {
  return [
    `${f}(${updates[f]!.length === 1 && typeof spec !== "string" ? "" : show(value)})`,
    ...(index === null ? [] : [`at index ${index}`]),
    ...(choices.length === 0 ? [] : [`random ${choices.join(", ")}`]),
    ...(readsClock ? [`clock ${clockText(time)}`] : []),
  ].join(" ");
}

/** Formats two different values. Long ones are narrowed to the first path at which they differ. */
export function contrast(a: Value | undefined, b: Value | undefined, path = ""): [string, string] {
  const isLong = show(a).length + show(b).length > MAX_LENGTH / 2;
  if (isLong && a instanceof Object && b instanceof Object) {
    const key = Object.keys({ ...a, ...b }).find((field) => !equal(Reflect.get(a, field), Reflect.get(b, field)));
    if (key !== undefined) {
      return contrast(Reflect.get(a, key), Reflect.get(b, key), path + (Array.isArray(a) ? `[${key}]` : `.${key}`));
    }
  }
  return [path === "" ? show(a) : `${show(a)} at ${path}`, show(b)];
}
