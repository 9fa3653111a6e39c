/** The JSON Schema of the scenario file, from the same description as its validator, for editors. Draft-07, which they all read. */
import { mapValues } from "../../data/records.ts";
import { VERSIONS } from "../versions/defaults.ts";
import { DECLARED_METRIC, declaredInfos, metrics, metricsFor, PART_METRIC } from "../../metrics/index.ts";
import { latencyMetrics } from "../../metrics/latency.ts";
import { SLICED_METRIC } from "../../metrics/slices.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { distributionNames } from "../values/distributions.ts";
import { LEVEL_WITH_ARGUMENT, levels, OPERATION_METRIC } from "../format/expect.ts";
import { script } from "../format/script.ts";
import { faultItem, faultKinds } from "../format/faults.ts";
import { optionsShape, scenarioShape } from "../format/index.ts";
import { messageNames } from "../format/machine.ts";
import { ZONE_PATTERN } from "../format/network.ts";
import { drawableKinds } from "../format/random.ts";
import { operationsOf } from "../workload/operations.ts";
import { rateStage } from "../workload/rates.ts";
import { selectorWords } from "../values/selectors.ts";
import type { FieldsShape, FileShape, ShapeOf } from "./shape.ts";
import { writtenValue } from "./written.ts";
import { SHORT_METRIC } from "../../metrics/short-names.ts";
import { PERCENTILE } from "../../metrics/percentiles.ts";
import { writtenOptions } from "../protocol/option-names.ts";
import { namesOfProtocol } from "../protocol/protocol-names.ts";
import { withOtherKeys } from "./spellings.ts";

type Schema = { readonly [key: string]: unknown };

/** Accepts what `parseScenario` accepts, but for other forms of values, and what one key must know of another. */
export function scenarioJsonSchema(protocols: readonly AnyProtocol[]): Schema {
  const names = protocols.map(({ name }) => name);
  const written = names.flatMap((one) => namesOfProtocol(one, names));
  const whole = schemaOf(withOtherKeys(scenarioShape(undefined, written, true)));
  return {
    $schema: "http://json-schema.org/draft-07/schema#",
    title: "Splitbrain scenario",
    description: "A protocol, a cluster, a workload, the faults to inject, and the conditions for the run to pass.",
    ...whole,
    oneOf: [{ required: ["protocol"] }, { required: ["preset"] },
      { anyOf: [{ required: ["services"] }, { required: ["compose"] }] }],
    definitions: worldFaults,
    allOf: protocols.map((protocol) => ({
      if: { required: ["protocol"], properties: { protocol: { enum: namesOfProtocol(protocol.name, names) } } },
      then: {
        properties: {
          options: schemaOf(writtenOptions(protocol, optionsShape(protocol))),
          ...(protocol.roles === undefined ? { roles: false } : { roles: { type: "object", propertyNames: { enum: Object.keys(protocol.roles) } } }),
          cpu: { type: "object", properties: { messages: { type: "object", propertyNames: { enum: messageNames(protocol) } } } },
          workload: workloadOf(operationsOf(protocol)),
          expect: {
            if: { type: "object" },
            then: { type: "object", propertyNames: { allOf: [servedOnly(operationsOf(protocol)), knownOnly(protocol)] } },
          },
          sometimes: { type: "array", items: { anyOf: [{ type: "string" }, { type: "object", propertyNames: knownOnly(protocol) }] } },
          faults: { type: "array", items: faultOf(protocol) },
        },
      },
    })),
  };
}

const NUMBER = "\\d+(\\.\\d+)?";
const TIME = `(${NUMBER}(ns|us|µs|μs|ms|s|m|h|d)|0+(\\.0+)?)`;
const SIGNED_TIME = `[+-]?${TIME}`;
const DRIFT = `[+-]?(${NUMBER}(ppm|ppb)|0+(\\.0+)?)`;
const SIZE_UNIT = "(B|kB|KB|MB|GB|KiB|MiB|GiB)";
const SHARE = `(${NUMBER}%|0+(\\.0+)?)`;
const RATE = `${NUMBER}/(ms|s|m|h)`;
const SIZE = `(${NUMBER}(B|kB|KB|MB|GB|KiB|MiB|GiB)|0+(\\.0+)?)`;

/** Zero needs no unit, and is a number to YAML. */
const quantity = (pattern: string): Schema => ({ anyOf: [{ type: "string", pattern: `^\\s*${pattern}\\s*$` }, { const: 0 }] });
const rangeOf = (pattern: string): string => `${pattern}(\\s*\\.\\.\\s*${pattern})?`;

const distributionOf = (pattern: string): string => `(${rangeOf(pattern)}|(${distributionNames.join("|")})\\s*\\(.+\\))`;
const rate: Schema = { type: "string", pattern: `^\\s*${RATE}\\s*$` };

const name = { type: "string", pattern: "^[A-Za-z][A-Za-z0-9_-]*$" };
const zone = { type: "string", pattern: "^zone\\s*\\(\\s*[A-Za-z][A-Za-z0-9_-]*\\s*\\)$" };
const drawn = { type: "string", pattern: "^random\\(\\s*[1-9]\\d*\\s*\\)$" };
const byRole = { type: "string", pattern: "^((role|leader|followers?)\\s*\\(\\s*[^(),\\s]+|random\\(\\s*[A-Za-z][A-Za-z0-9_-]*)\\s*\\)$" };
const oneSelector = { anyOf: [{ enum: selectorWords }, drawn, zone, byRole, name] };
const selector = { anyOf: [oneSelector, { type: "array", items: oneSelector, minItems: 1 }] };

const oneEnd = { anyOf: [zone, name] };
const count = (max: number): Schema => ({ type: "integer", minimum: 1, maximum: max });
const byZone = (pattern: string, of: Schema): Schema => ({ type: "object", minProperties: 1, patternProperties: { [pattern]: of }, additionalProperties: false });
const PART_PATTERN = "^[A-Za-z0-9_]+(-[A-Za-z0-9_]+)*$";

const roleCount = (max: number): Schema => ({ anyOf: [{ type: "integer", minimum: 0, maximum: max }, byZone(ZONE_PATTERN, { anyOf: [count(max), byZone(PART_PATTERN, count(max))] })] });

type Converters = { readonly [Type in FileShape["type"]]: (shape: ShapeOf<Type>) => Schema };

const converters: Converters = {
  boolean: () => ({ type: "boolean" }),
  switch: ({ words }) => ({ anyOf: [{ type: "boolean" }, { enum: words }] }),
  limit: ({ words }) => ({ anyOf: [{ type: "integer", minimum: 1 }, { enum: words }] }),
  integer: (shape) => bounds("integer", shape),
  number: (shape) => bounds("number", shape),
  version: () => ({ enum: [...VERSIONS] }),
  ratio: () => quantity(SHARE),
  rate: () => rate,
  rates: () =>
    ({ anyOf: [rate, { type: "integer", minimum: 1 }, { type: "array", items: schemaOf(rateStage), minItems: 1 }] }),
  rateRamp: () => ({ type: "string", pattern: `^\\s*${rangeOf(RATE)}\\s*$` }),
  duration: ({ signed }) => quantity(signed === true ? SIGNED_TIME : TIME),
  durationRange: ({ signed }) => quantity(rangeOf(signed === true ? SIGNED_TIME : TIME)),
  countRange: ({ min, max }) => ({ anyOf: [{ type: "integer", minimum: min, maximum: max }, { type: "string", pattern: "^\\s*\\d+(\\s*\\.\\.\\s*\\d+)?\\s*$" }] }),
  window: () => ({ type: "array", items: quantity(TIME), minItems: 2, maxItems: 2 }),
  drift: () => quantity(DRIFT),
  driftRange: () => quantity(rangeOf(DRIFT)),
  distribution: () => quantity(distributionOf(TIME)),
  sizeDistribution: () => quantity(distributionOf(SIZE)),
  choice: ({ of }) => ({ enum: choiceValues(of) }),
  text: () => ({ type: "string" }),
  scalar: () => ({ anyOf: [{ type: "string" }, { type: "number" }] }),
  protocol: ({ names }) => ({ anyOf: [{ enum: names }, { type: "string", pattern: "[/\\\\]|\\.[cm]?[jt]s$" }] }),
  model: ({ names }) => ({ anyOf: [{ enum: names }, { type: "string", pattern: "[/\\\\]|\\.[cm]?[jt]s$|^semaphore\\([1-9]\\d{0,5}\\)$" }] }),
  mutant: ({ of }) => (of.length === 0 ? { not: {} } : { enum: of }),
  event: ({ of, others }) => (of === undefined ? { type: "string" } : others === undefined ? { enum: of } : { anyOf: [{ enum: of }, { type: "string", pattern: others.source }] }),
  keyDistribution: () => ({ type: "string", pattern: `^\\s*((uniform|sequential)(\\s*\\(\\s*\\))?|zipf\\s*\\(\\s*${NUMBER}\\s*\\)|hotspot\\s*\\(\\s*${SHARE}[\\s,]+${SHARE}\\s*\\))\\s*$` }),
  weights: ({ of }) => weights(of),
  comparison({ unit, isRate, mayBeOff }) {
    const limit = `^\\s*(<=|>=|==|!=|<|>)\\s*${comparands[unit]}${isRate ? "(/s)?" : ""}\\s*$`;
    return { type: "string", pattern: mayBeOff ? `${limit}|^off$` : limit };
  },
  bandwidth: () => ({ type: "string", pattern: `^\\s*${NUMBER}([kKMGT]?bps|${SIZE_UNIT}/s)\\s*$` }),
  size: () => quantity(`(${NUMBER}${SIZE_UNIT}|0+(\\.0+)?)`),
  ends: () => ({ anyOf: [oneEnd, { type: "array", items: oneEnd, minItems: 1 }] }),
  nodes: ({ max }) => ({ anyOf: [count(max), { type: "array", items: name, minItems: 1, uniqueItems: true }, byZone(ZONE_PATTERN, { anyOf: [count(max), byZone(PART_PATTERN, count(max))] })] }),
  roles: ({ of, max }) => ({ type: "object", ...(of !== undefined && { propertyNames: { enum: of } }), additionalProperties: roleCount(max) }),
  selector: () => selector,
  newcomers: () => ({ anyOf: [name, { type: "array", items: name, minItems: 1, uniqueItems: true }] }),
  node: () => oneSelector,
  groups: ({ count }) => ({ type: "array", items: selector, minItems: count ?? 1, ...(count === undefined ? {} : { maxItems: count }) }),
  link: () => ({ type: "array", items: selector, minItems: 2, maxItems: 2 }),
  either: ({ scalar, map }) => ({ anyOf: [schemaOf(scalar), schemaOf(map)] }),
  map: ({ values }) => ({ type: "object", minProperties: 1, additionalProperties: schemaOf(values) }),
  list: ({ of }) => ({ type: "array", items: schemaOf(of) }),
  oneOrMany: ({ of, mayBeEmpty }) => ({ anyOf: [schemaOf(of), { type: "array", items: schemaOf(of), minItems: mayBeEmpty === true ? 0 : 1 }] }),
  metric: ({ orLevel, orSetting }) => ({ anyOf: [...(orSetting === true ? [{ type: "string" }] : []),
    { enum: [...Object.keys(metrics), ...(orLevel === true ? Object.keys(levels) : [])] }, { type: "string", pattern: OPERATION_METRIC }, { type: "string", pattern: DECLARED_METRIC }, { type: "string", pattern: PART_METRIC },
    { type: "string", pattern: SHORT_METRIC },
    { type: "string", pattern: SLICED_METRIC }, ...(orLevel === true ? [{ type: "string", pattern: LEVEL_WITH_ARGUMENT }] : [])] }),
  vary: () => ({ type: "object", minProperties: 1, additionalProperties: { anyOf: [{ type: "array", minItems: 1 }, { type: "object", minProperties: 1 }] } }),
  cells: () => ({ type: "object", minProperties: 1, additionalProperties: { type: "object" } }),
  anything: () => ({}),
  fields: (shape) => (shape.short ? { anyOf: [fields(shape), ...shape.short.map(schemaOf)] } : fields(shape)),
  fault,
};

/** YAML reads some choices as numbers or booleans. */
export const choiceValues = (choices: readonly string[]): unknown[] =>
  [...new Set(choices)].flatMap((one) => (/^(0|-?[1-9]\d*|true|false)$/.test(one) ? [one, JSON.parse(one)] : [one]));

const comparands = {
  count: NUMBER,
  number: "[+-]?\\d+(\\.\\d+)?([eE][+-]?\\d+)?",
  money: "[+-]?\\d+(\\.\\d+)?([eE][+-]?\\d+)?",
  ratio: `(${SHARE}|0?\\.\\d+|1(\\.0*)?)`,
  duration: TIME,
  bytes: `${NUMBER}${SIZE_UNIT}?`,
} as const;

function schemaOf(shape: FileShape): Schema {
  const convert = converters[shape.type] as (shape: FileShape) => Schema;
  const usual = defaultText(shape);
  return {
    ...(shape.summary === undefined ? {} : { description: shape.summary }),
    ...(usual === undefined ? {} : { default: usual }),
    ...convert(shape),
  };
}

/** A default as one would write it in the file. */
export function defaultText(shape: FileShape): unknown {
  if (shape.type === "either") return defaultText(shape.map) ?? defaultText(shape.scalar);
  return "default" in shape && shape.default !== undefined ? writtenValue(shape, shape.default) : undefined;
}

function bounds(type: "integer" | "number", { min, max }: { readonly min?: number; readonly max?: number }): Schema {
  return { type, ...(min === undefined ? {} : { minimum: min }), ...(max === undefined ? {} : { maximum: max }) };
}

function weights(served: readonly string[] | undefined): Schema {
  const items = served?.length ? { enum: served } : { type: "string" };
  return { anyOf: [weightsByName(served), { type: "array", items, minItems: 1 }] };
}

/** Any percentile of those metrics that have a p99. */
function percentilesOf(names: readonly string[]): Schema {
  const families = names.filter((one) => one.endsWith(".p99")).map((one) => one.slice(0, -"p99".length));
  return { type: "string", pattern: `^(${families.join("|").replaceAll(".", "\\.")})${PERCENTILE}$` };
}

function weightsByName(served: readonly string[] | undefined): Schema {
  const weight = { type: "number", minimum: 0 };
  if (served === undefined) return { type: "object", minProperties: 1, additionalProperties: weight };
  return { type: "object", minProperties: 1, properties: Object.fromEntries(served.map((f) => [f, weight])), additionalProperties: false };
}

/** The latency of an operation that the protocol does not serve is a slip of the pen. */
function servedOnly(served: readonly string[]): Schema {
  return { anyOf: [{ not: { pattern: OPERATION_METRIC } }, { enum: Object.keys(latencyMetrics) }, { pattern: `^latency\\.(${served.join("|")})\\.` }] };
}

/** Of the names that look like a metric of a protocol's own: the world's, and this protocol's. */
function knownOnly(protocol: AnyProtocol): Schema {
  const own = Object.keys(declaredInfos(protocol.metrics));
  const labelled = Object.entries(protocol.metrics ?? {}).flatMap(([name, { by }]) => (by === undefined ? [] : [{ pattern: `^${name.replaceAll(".", "\\.")}\\(` }]));
  const percentiles = percentilesOf(Object.keys(metricsFor(protocol)));
  return { anyOf: [{ $ref: "#/definitions/worldMetric" }, percentiles,
    ...(own.length > 0 ? [{ enum: own }] : []), ...labelled, ...(protocol.parts === undefined ? [] : [{ pattern: PART_METRIC }])] };
}

function fields(shape: FieldsShape): Schema {
  return {
    type: "object",
    properties: properties(shape.fields),
    ...(shape.others === undefined ? {} : { patternProperties: patternsOf(shape.others) }),
    additionalProperties: false,
    ...(shape.required === undefined ? {} : { required: shape.required }),
    ...(shape.oneOf === undefined ? {} : { allOf: shape.oneOf.map((group) => exactlyOne(group, shape.inPlaceOfOneOf)) }),
  };
}

function exactlyOne(group: readonly string[], inPlace: readonly string[] | undefined): Schema {
  const one = { oneOf: group.map((key) => ({ required: [key] })) };
  return inPlace === undefined ? one : { anyOf: [one, ...inPlace.map((key) => ({ required: [key] }))] };
}

function patternsOf({ pattern, shape, more = {} }: NonNullable<FieldsShape["others"]>): Schema {
  return properties({ [pattern]: shape, ...more });
}

function properties(shapes: { readonly [name: string]: FileShape }): Schema {
  return mapValues(shapes, (shape) => schemaOf(shape));
}

/** One time each, but for the kinds that have times of their own, beside which some keys are wrong. */
function timesOf(kinds: ShapeOf<"fault">["kinds"], common: readonly string[]): Schema[] {
  const one = { oneOf: ["at", "every", "when"].map((time) => ({ required: [time] })) };
  const own = Object.entries(kinds).filter(([, { company }]) => company !== undefined);
  const wrong = own.map(([kind, { company = [] }]) => ({
    if: { required: [kind] },
    then: { not: { anyOf: common.filter((key) => !company.includes(key)).map((key) => ({ required: [key] })) } },
  }));
  return [{ if: { anyOf: own.map(([kind]) => ({ required: [kind] })) }, else: one }, ...wrong];
}

const common = (faultItem(undefined) as ShapeOf<"fault">).common;

/** What holds for all built-in protocols alike: the keys of a fault, and that it is one. Of others nobody knows which commands they have. */
const worldFaults: Schema = {
  faultKey: { enum: [...new Set([...Object.keys(common), ...Object.entries(faultKinds).flatMap(([kind, { beside = {} }]) => [kind, ...Object.keys(beside)])])] },
  worldMetric: { anyOf: [{ not: { type: "string", pattern: DECLARED_METRIC } }, { type: "string", pattern: OPERATION_METRIC }, { enum: Object.keys(metrics).filter((metric) => new RegExp(DECLARED_METRIC).test(metric)) }] },
  worldFault: { type: "object", oneOf: Object.keys(faultKinds).map((kind) => ({ required: [kind] })) },
};

function workloadOf(served: readonly string[]): Schema {
  const { fields } = (script(served, false) as ShapeOf<"list">).of as ShapeOf<"fields">;
  const step = { type: "object", propertyNames: { enum: Object.keys(fields) } };
  return { type: "object", properties: { operations: weights(served), script: { type: "array", items: step } } };
}

/** A fault of the world, or one of the protocol's commands. */
function faultOf(protocol: AnyProtocol): Schema {
  const { kinds } = faultItem(protocol) as ShapeOf<"fault">;
  const commands = Object.entries(kinds).filter(([, { isCommand }]) => isCommand === true);
  const [key, world] = ["faultKey", "worldFault"].map((name) => ({ $ref: `#/definitions/${name}` }));
  const names = commands.map(([name]) => name);
  const own = [...names, ...(protocol.versions === undefined ? [] : ["upgrade"])];
  const random = { type: "object", properties: { kinds: { type: "array", items: { enum: [...drawableKinds, ...own] } } } };
  if (names.length === 0) return { type: "object", properties: { random }, propertyNames: key, allOf: [world] };
  return {
    type: "object",
    properties: { random, ...Object.fromEntries(commands.map(([name, { summary, params }]) => [name, { description: summary, ...schemaOf(params as FileShape) }])) },
    propertyNames: { anyOf: [key, { enum: [...names, "to"] }] },
    // `world` already matches a command that has the name of a fault.
    oneOf: [world, ...names.filter((name) => !Object.hasOwn(faultKinds, name)).map((name) => ({ required: [name] }))],
  };
}

/** One of the times, and beside the kinds what goes with those. */
function fault({ common, kinds }: ShapeOf<"fault">): Schema {
  const names = Object.keys(kinds);
  const beside: { [name: string]: { schema: Schema; of: string[] } } = {};
  for (const [kind, definition] of Object.entries(kinds)) {
    for (const [key, shape] of Object.entries(definition.beside ?? {})) {
      const known = (beside[key] ??= { schema: schemaOf(shape as FileShape), of: [] });
      known.of.push(kind);
    }
  }
  // Commands have a `to` as well: whom to ask.
  if (beside["to"] !== undefined) beside["to"].schema = { anyOf: [beside["to"].schema, oneSelector] };
  const params = Object.fromEntries(names.map((kind) => [kind, { description: kinds[kind]?.summary, ...schemaOf(kinds[kind]?.params as FileShape) }]));
  const needs = (of: readonly string[]): Schema => ({ anyOf: of.map((kind) => ({ required: [kind] })) });
  return {
    type: "object",
    properties: { ...properties(common), ...params, ...mapValues(beside, ({ schema }) => schema) },
    allOf: timesOf(kinds, Object.keys(common)),
    dependencies: {
      between: needs(["every", "when", ...names.filter((kind) => kinds[kind]?.company?.includes("between"))]),
      nth: ["when"],
      after: ["when"],
      ...Object.fromEntries(Object.entries(beside).flatMap(([key, { of }]) => (key === "to" ? [] : [[key, needs(of)]]))),
      ...Object.fromEntries(Object.entries(kinds).flatMap(([kind, { required }]) => (required === undefined ? [] : [[kind, required]]))),
    },
  };
}
