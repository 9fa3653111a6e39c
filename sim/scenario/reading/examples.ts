/** Example values for error messages. A *shape* describes what one key of a scenario accepts. */
import type { MetricUnit } from "../../metrics/metric.ts";
import { formatDuration } from "../values/quantities.ts";
import type { FaultKind, FieldsShape, FileShape, ShapeOf } from "./shape.ts";
import { flowText, writtenText } from "./written.ts";

export const comparisonExamples: { readonly [unit in MetricUnit]: string } = {
  count: ">= 100",
  number: "<= 12.5",
  ratio: ">= 95%",
  duration: "< 100ms",
  bytes: "< 64KiB",
  money: "< 2.50",
};

interface Bounds {
  readonly min?: number | undefined;
  readonly max?: number | undefined;
}

const clamp = (value: number, { min = -Infinity, max = Infinity }: Bounds): number =>
  Math.min(max, Math.max(min, value));
const number = (bounds: Bounds): string => String(clamp(3, bounds));
const duration = (bounds: Bounds): string => formatDuration(clamp(2e9, bounds));

const examples: { readonly [Type in FileShape["type"]]: string | ((shape: ShapeOf<Type>) => string) } = {
  boolean: "true",
  switch: "true",
  limit: "1",
  version: "1",
  // Where 0 is the default, as for proxies or an automatic quorum, the cluster's size may rule out any other.
  integer: (shape) => (shape.default === 0 ? "0" : number(shape)),
  number,
  countRange: number,
  duration,
  durationRange: duration,
  ratio: "10%",
  rate: "200/s",
  rates: "200/s",
  rateRamp: "200/s",
  window: "[2s, 5s]",
  drift: "50ppm",
  driftRange: "-50ppm..50ppm",
  distribution: "5ms",
  size: "64KiB",
  sizeDistribution: "1KiB",
  bandwidth: "1Gbps",
  keyDistribution: "uniform",
  text: "TEXT",
  scalar: "TEXT",
  anything: "{}",
  protocol: ({ names }) => names[0] ?? "./my-protocol.ts",
  model: "kv",
  metric: "latency.p99",
  choice: ({ of }) => flowText(of[0] ?? "NAME"),
  mutant: ({ of }) => of[0] ?? "NAME",
  event: ({ of }) => flowText(of?.[0] ?? "NAME"),
  comparison: ({ unit }) => `"${comparisonExamples[unit]}"`,
  weights: ({ of = ["read", "write"] }) =>
    flowText(Object.fromEntries((of.length > 0 ? of : ["NAME"]).slice(0, 2).map((name) => [name, 50]))),
  nodes: "5",
  roles: ({ of }) => `{ ${of?.[0] ?? "NAME"}: 3 }`,
  ends: "all",
  selector: "random",
  node: "random",
  newcomers: "n4",
  link: "[n1, n2]",
  groups: ({ count }) => (count === 3 ? "[n1, n2, rest]" : "[minority, rest]"),
  vary: "{ network.loss: [0%, 1%] }",
  cells: "{ lossy: { network.loss: 1% } }",
  fault: "{ at: 5s, crash: random }",
  either: ({ scalar }) => exampleOf(scalar),
  oneOrMany: ({ of }) => exampleOf(of),
  list: ({ of }) => `[${exampleOf(of)}]`,
  map: ({ values }) => `{ NAME: ${exampleOf(values)} }`,
  fields: (shape) => shape.example ?? fieldsExample(shape),
};

/** An option's default suits it better than any fixed figure. */
const SHOWS_DEFAULT = new Set(["integer", "number", "duration", "durationRange", "text"]);

/** A valid value of the shape, as one line of YAML. */
export function exampleOf(shape: FileShape): string {
  const defaultValue = "default" in shape && SHOWS_DEFAULT.has(shape.type) ? shape.default : undefined;
  // A default of 0 or "" would make a poor example.
  if ([defaultValue].flat().some(Boolean)) return writtenText(shape, defaultValue);
  const example = examples[shape.type] as string | ((shape: FileShape) => string);
  return typeof example === "string" ? example : example(shape);
}

/** A map with the required keys and those marked as `shown`, or else with the first key. */
function fieldsExample({ fields, required = [], oneOf = [], others, shown = [] }: FieldsShape): string {
  const needed = new Set([...required, ...oneOf.map(([first]) => first), ...shown]);
  const entries = Object.entries(fields);
  const chosen = needed.size > 0 ? entries.filter(([name]) => needed.has(name)) : entries.slice(0, 1);
  if (chosen.length === 0) return others === undefined ? "{}" : `{ NAME: ${exampleOf(others.shape)} }`;
  return `{ ${chosen.map(([name, shape]) => `${flowText(name)}: ${exampleOf(shape)}`).join(", ")} }`;
}

/** The hint of an error about this shape. */
export function forExample(shape: FileShape): string {
  const forms = shape.type === "either" ? [shape.scalar, shape.map] : [shape];
  return `for example ${forms.map(exampleOf).join(" or ")}`;
}

/** A whole item of `faults`. */
export function faultExample(
  kind: string,
  { params, beside = {}, required = [], company, instant, isCommand }: FaultKind,
): string {
  const times = instant || isCommand ? ["at: 5s"] : ["at: 5s", "for: 2s"];
  const timing = company !== undefined ? [] : times;
  const others = required.map((name) => `${name}: ${exampleOf(beside[name] as FileShape)}`);
  return `{ ${[...timing, `${kind}: ${exampleOf(params as FileShape)}`, ...others].join(", ")} }`;
}
