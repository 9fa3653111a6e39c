/** The reference of the faults, from their own descriptions: what each takes, in which units, and where it comes from. */
import { filterEntries } from "../data/records.ts";
import { distributionNames } from "../scenario/values/distributions.ts";
import { faultItem, faultKinds } from "../scenario/format/faults.ts";
import { defaultText } from "../scenario/reading/json-schema.ts";
import { selectorWords } from "../scenario/values/selectors.ts";
import type { FaultKind, FieldsShape, FileShape, ShapeOf } from "../scenario/reading/shape.ts";
import type { Listed } from "./entry.ts";

/** One thing that a fault takes: under its own key, below it, or beside it. */
export interface Parameter {
  /** The key; the fault's own where its value is no map. */
  readonly name: string;
  /** In the words of the legend: `SEL`, `SHARE`, `nothing | unsynced`. */
  readonly takes: string;
  readonly summary: string;
  readonly required: boolean;
  readonly default?: unknown;
}

export interface ListedFault extends Listed {
  /** As it stands in a scenario: `flaky: { nodes: SEL, loss: SHARE }`, a form each. */
  readonly forms: readonly string[];
  readonly parameters: readonly Parameter[];
  /** Whether its selectors may name clients. */
  readonly clients: boolean;
  /** It happens in an instant, and takes no `for`. */
  readonly instant: boolean;
  readonly source: string;
}

/** All that is said of the faults. */
export interface FaultReference {
  readonly faults: readonly ListedFault[];
  /** What every fault may have: when, how long, and its name. */
  readonly common: readonly Parameter[];
  /** What the words of the forms stand for. */
  readonly legend: { readonly [word: string]: string };
}

export const legend: { readonly [word: string]: string } = {
  SEL: `a selector, resolved when the fault starts: n1, [n1, n2], ${selectorWords.join(", ")}, random(2), zone(eu), role(tail)`,
  SHARE: "a percentage: 30%",
  TIME: "a duration: 150us, 20ms, 5s, 2m, 1h, 10d; the timing keys also take a range: 2s..4s",
  DIST: `a duration, a range, or a distribution (${distributionNames.join(", ")}): lognormal(1ms 8ms)`,
  DRIFT: "a clock rate error: 500ppm, -20ppb; at most ±500000ppm, and 1% is written 10000ppm",
  N: "a whole number",
  X: "a number",
};

export const faultReference = (): FaultReference => ({ faults: listFaults(), common: commonParameters(), legend });

function listFaults(): ListedFault[] {
  return Object.entries(faultKinds).map(([name, fault]) => ({
    name,
    summary: fault.summary,
    forms: formsOf(name, fault),
    parameters: [
      ...parametersOf(name, fault.params as FileShape, true),
      ...parametersOf(name, besideOf(fault), false),
    ],
    clients: fault.strikesClients === true,
    instant: fault.instant === true,
    source: fault.source ?? "",
  }));
}

function commonParameters(): Parameter[] {
  const { common } = faultItem(undefined) as ShapeOf<"fault">;
  return Object.entries(common).map(([name, shape]) => parameter(name, shape, false));
}

const besideOf = ({ beside = {}, required = [] }: FaultKind): FieldsShape =>
  ({ type: "fields", fields: beside, required }) as FieldsShape;

function formsOf(name: string, fault: FaultKind): string[] {
  const besides = keysOf(besideOf(fault));
  return alternatives(fault.params as FileShape).map((form) => [`${name}: ${form}`, ...besides].join(", "));
}

/** The forms of a value: of keys that exclude each other, one each. */
function alternatives(shape: FileShape): string[] {
  if (shape.type === "either") return [...alternatives(shape.scalar), ...alternatives(shape.map)];
  if (shape.type !== "fields") return [takes(shape)];
  const [group, ...others] = shape.oneOf ?? [];
  if (group === undefined) return [`{ ${keysOf(shape).join(", ")} }`];
  const decided = group.filter((key) => shape.required?.includes(key));
  return (decided.length > 0 ? decided : group.filter((key) => key in shape.fields)).flatMap((chosen) => {
    const fields = filterEntries(shape.fields, (key) => key === chosen || !group.includes(key));
    return alternatives({ ...shape, fields, oneOf: others, required: [...(shape.required ?? []), chosen] });
  });
}

function keysOf({ fields, required = [] }: FieldsShape): string[] {
  return Object.entries(fields).map(([key, shape]) => `${key}${required.includes(key) ? "" : "?"}: ${takes(shape)}`);
}

function parametersOf(name: string, shape: FileShape, required: boolean): Parameter[] {
  if (shape.type === "either") return [...parametersOf(name, shape.scalar, required), ...parametersOf(name, shape.map, required)];
  if (shape.type !== "fields") return [parameter(name, shape, required)];
  return Object.entries(shape.fields).map(([key, field]) => parameter(key, field, shape.required?.includes(key) === true));
}

function parameter(name: string, shape: FileShape, required: boolean): Parameter {
  const usual = defaultText(shape);
  return { name, takes: takes(shape), summary: shape.summary ?? usualSummaries[shape.type] ?? "", required, ...(usual !== undefined && { default: usual }) };
}

/** What is meant where nothing more is said. */
const usualSummaries: { readonly [type: string]: string } = { selector: "The nodes to target." };

const words: { readonly [type: string]: string } = {
  boolean: "true | false",
  integer: "N",
  number: "X",
  ratio: "SHARE",
  duration: "TIME",
  durationRange: "TIME",
  window: "[TIME, TIME]",
  drift: "DRIFT",
  distribution: "DIST",
  selector: "SEL",
  link: "[SEL, SEL]",
  text: "text",
  event: "event",
};

function takes(shape: FileShape): string {
  if (shape.type === "limit") return ["N", ...shape.words].join(" | ");
  if (shape.type === "choice") return shape.of.join(" | ");
  if (shape.type === "groups") return shape.count === undefined ? "[SEL, SEL, …]" : `[${new Array(shape.count).fill("SEL").join(", ")}]`;
  if (shape.type === "list") return `[${shape.of.type === "choice" ? "kind" : takes(shape.of)}, …]`;
  if (shape.type === "fields" || shape.type === "either") return alternatives(shape).join(" or ");
  return words[shape.type] ?? shape.type;
}

/** What there is to say of a fault besides its summary and parameters, a sentence each. */
export function faultFacts(fault: ListedFault): string[] {
  return [
    ...(fault.clients ? ["It can also target clients."] : []),
    ...(fault.instant ? ["It is instantaneous, so it takes no `for`."] : []),
    ...(fault.source === "" ? [] : [`Source: ${fault.source}`]),
  ];
}
