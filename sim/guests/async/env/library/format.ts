/** `util.inspect` and `util.format`, from Node.js's own source. They load only when a value needs them. */
import type * as NodeUtil from "node:util";

export const extracted = (): typeof NodeUtil => require("node-inspect-extracted");

const isSimple = (value: unknown): boolean =>
  typeof value === "string" || (typeof value === "number" && !Object.is(value, -0));

export function format(...values: unknown[]): string {
  const isPlain = values.every(isSimple) && (values.length === 1 || !String(values[0]).includes("%"));
  return isPlain ? values.join(" ") : extracted().format(...values);
}
