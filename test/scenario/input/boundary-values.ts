/** The values at the edges of what a shape accepts, written as a scenario would write them. */
import { formatDuration } from "../../../sim/scenario/values/quantities.ts";
import type { FileShape, ShapeOf } from "../../../sim/scenario/reading/shape.ts";

const LONGEST = `${Number.MAX_SAFE_INTEGER}ns`;

export function boundaryValues(shape: FileShape): unknown[] {
  switch (shape.type) {
    case "boolean":
      return [false, true];
    case "choice":
      return [...shape.of];
    case "integer":
    case "number":
      return numbers(shape);
    case "ratio":
      return ["0%", "0.0000001%", "100%"];
    case "duration":
      return durations(shape);
    case "durationRange":
      return [...durations(shape), `${formatDuration(shape.min ?? 0)}..${longest(shape)}`];
    case "distribution":
      return ["0s", "1ns", LONGEST, "pareto(1ms 0.001)", `lognormal(1ns ${LONGEST})`, `normal(0s ${LONGEST})`];
    case "drift":
      return ["-500000ppm", "500000ppm", "1ppb"];
    case "text":
      return ["", "__proto__", "all"];
    case "selector":
      return ["n1", "all", "rest", "minority", "leader", "role(none)"];
    case "node":
      return ["n1", "leader", "follower"];
    case "newcomers":
      return ["n9", ["n8", "n9"]];
    case "link":
      return [
        ["n1", "n2"],
        ["n1", "n1"],
        ["all", "rest"],
      ];
    case "groups":
      return ["n1", "all", "minority"].map((group) => Array.from({ length: shape.count ?? 1 }, () => group));
    case "either":
      return [...boundaryValues(shape.scalar), ...boundaryValues(shape.map)];
    case "map":
      return boundaryValues(shape.values).flatMap((value) => [{ eu: value }, { eu: value, constructor: value }]);
    case "list":
      return [
        [],
        ...boundaryValues(shape.of)
          .slice(0, 2)
          .map((value) => [value]),
      ];
    case "limit":
      return [1, Number.MAX_SAFE_INTEGER, ...shape.words];
    case "fields":
      return records(shape);
    default:
      return [];
  }
}

function numbers({ type, min, max }: ShapeOf<"integer" | "number">): number[] {
  const [least, most] = [min ?? -1, max ?? Number.MAX_SAFE_INTEGER];
  const small = type === "integer" ? [0, 1, 999] : [0, 1e-300, 1];
  return [...new Set([least, ...small, most])].filter((value) => value >= least && value <= most);
}

const longest = ({ max }: { readonly max?: number }): string => (max === undefined ? LONGEST : formatDuration(max));

function durations(shape: ShapeOf<"duration" | "durationRange">): string[] {
  const { min = 0, signed = false } = shape;
  const short = [...new Set([min, 500, 1_000])].filter((value) => value >= min).map(formatDuration);
  return [...short, longest(shape), ...(signed ? [`-${LONGEST}`] : [])];
}

/** Each field at each of its boundaries, with a valid value for every other field that is required. */
function records({ fields, required = [], oneOf = [] }: ShapeOf<"fields">): object[] {
  return Object.entries(fields).flatMap(([name, shape]) => {
    const others = [...required, ...oneOf.flatMap((group) => (group.includes(name) ? [] : group.slice(0, 1)))];
    const base = Object.fromEntries(others.map((other) => [other, boundaryValues(fields[other] as FileShape)[0]]));
    return boundaryValues(shape).map((value) => ({ ...base, [name]: value }));
  });
}
