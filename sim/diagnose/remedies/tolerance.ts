/** More attempts and longer timeouts as remedies: the options whose shapes declare `tolerance`. */
import { formatTime } from "../../explain/index.ts";
import type { Shape } from "../../protocol.ts";
import { hasValidOptions } from "../../scenario/protocol/validate.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Change, Scaling } from "./scaling.ts";

interface Limit {
  /** From the top of the options: `steps`, `pay`, `retry`, `maximumAttempts`. */
  readonly path: readonly string[];
  readonly value: number;
  readonly isDuration: boolean;
}

const MOST_NAMED = 3;

/**
 * One scaling for each option's name, such as every step's `startToClose`, and one that raises them all, because one
 * limit may hide another.
 */
export function toleranceScalings(scenario: Scenario): Scaling[] {
  const limits = limitsIn({ type: "fields", fields: scenario.protocol.options ?? {} }, scenario.world.options, []);
  const names = [...new Set(limits.map(({ path }) => path.at(-1)))];
  const singles = names
    .map((name) => limits.filter(({ path }) => path.at(-1) === name))
    .map((group): Scaling => ({ by: (factor) => raised(scenario, group, factor) }));
  const combined: Scaling = { by: (factor) => raised(scenario, limits, factor), combines: singles };
  return singles.length > 1 ? [...singles, combined] : singles;
}

/** The limits within an option's value, found by following its declared shape. A 0 means unlimited, and is skipped. */
function limitsIn(shape: Shape, value: unknown, path: readonly string[]): Limit[] {
  if (shape.type === "either") return limitsIn(shape.map, value, path);
  if (typeof value === "number" && value > 0 && "tolerance" in shape && shape.tolerance === true) {
    return [{ path, value, isDuration: shape.type === "duration" }];
  }
  return Object.entries(Object(value)).flatMap(([name, inner]) => {
    let innerShape: Shape | undefined;
    if (shape.type === "map") innerShape = shape.values;
    else if (shape.type === "fields") innerShape = shape.fields[name];
    return innerShape === undefined ? [] : limitsIn(innerShape, inner, [...path, name]);
  });
}

function raised(scenario: Scenario, limits: readonly Limit[], factor: number): Change | undefined {
  const options = limits.reduce(
    (changed, { path, value }) => withValue(changed, path, value * factor),
    scenario.world.options,
  );
  const world = { ...scenario.world, options };
  if (!hasValidOptions(scenario.protocol, world)) return undefined;
  const settings = limits.map(
    ({ path, value, isDuration }) => `${path.join(".")}=${isDuration ? formatTime(value * factor) : value * factor}`,
  );
  const names = new Set(limits.map(({ path }) => path.at(-1)));
  const what = limits.length > MOST_NAMED ? `${factor} times every ${[...names].join(", ")}` : settings.join(" and ");
  return { what: `with ${what}`, scenario: { ...scenario, world } };
}

function withValue<Fields>(fields: Fields, [name = "", ...rest]: readonly string[], value: number): Fields {
  return { ...fields, [name]: rest.length === 0 ? value : withValue(Object(fields)[name], rest, value) };
}
