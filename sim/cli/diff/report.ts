/** Where two runs differ, for the terminal and as JSON. */
import { parse } from "yaml";
import {
  countOf, differencesGiven, differingSettings, endpointName, explainDifference, formatInstant, formatTime, formatTimeColumn, formatValue, mutantOf,
  type ComparedRun, type Difference, type DifferenceOptions, type GivenDifference, type SideOfDifference, type ToldEvent,
} from "../../explain/index.ts";
import { compareBeyondEvents } from "../../explain/state-difference.ts";
import { compareRuns, type FieldDifference } from "../../trace/compare.ts";
import { EventLookup } from "../../trace/lookup.ts";
import type { OpenSide } from "./runs.ts";
import { shellQuoted } from "../../platform/program.ts";
import { fitRows, wrap, type Paint } from "../output/terminal.ts";

export interface Compared {
  readonly a: OpenSide;
  readonly b: OpenSide;
  readonly given: readonly GivenDifference[];
  /** Of the scenario's file, by path. */
  readonly settings: readonly FieldDifference[];
  /** Undefined: the runs are equal. */
  readonly difference: Difference | undefined;
  /** The side that is over at the difference because its trace was cut short: what would come then, nobody knows. */
  readonly cutSide: "a" | "b" | undefined;
  /** The events are equal, and a trace has no states to compare. */
  readonly lacksStates?: boolean | undefined;
}

export interface DiffStyle {
  readonly paint: Paint;
  readonly columns: number;
  /** How this program is called here: `splitbrain`, or `npx splitbrain`. */
  readonly program: string;
  readonly isQuiet?: boolean;
}

/** Compares two runs. Throws a TraceError where what must be read of them is damaged. */
export function compare(a: OpenSide, b: OpenSide, limits: DifferenceOptions): Compared {
  const [ofA, ofB] = [comparedRun(a), comparedRun(b)];
  const ofEvents = explainDifference(compareRuns(ofA.events, ofB.events), ofA, ofB, limits);
  const { difference, lacksStates } = ofEvents ? { difference: ofEvents } : compareBeyondEvents(ofA, ofB, limits);
  const isOverAtCut = (side: "a" | "b"): boolean => difference?.kind === "end" && difference[side].here === null && { a, b }[side].trace.cutShort !== undefined;
  const cutSide = (["a", "b"] as const).find(isOverAtCut);
  return { a, b, given: differencesGiven(a.trace, b.trace), settings: differingSettings(fileOf(a), fileOf(b)), difference, cutSide,
    lacksStates };
}

/** The scenario's file as plain data; nothing where it is none that can be read. */
function fileOf({ trace: { header } }: OpenSide): unknown {
  try {
    return parse(header.source, { logLevel: "silent" });
  } catch {
    return undefined;
  }
}

function comparedRun({ trace, words }: OpenSide): ComparedRun & Pick<OpenSide, "trace"> {
  return { trace, events: new EventLookup(trace), names: trace.header, words };
}

// JSON

/** What `--json` prints; fields are only ever added within a version. */
export function jsonOf({ a, b, given, settings, difference }: Compared, style: DiffStyle): object {
  return {
    version: 1,
    equal: difference === undefined,
    event: difference?.event ?? null,
    timeNs: difference?.timeNs ?? null,
    ...(difference !== undefined && { kind: difference.kind, what: difference.what, detail: difference.detail, fields: difference.fields.map(jsonOfField) }),
    given,
    settings: settings.map(jsonOfField),
    a: jsonOfSide(a, difference?.a, difference?.event, style),
    b: jsonOfSide(b, difference?.b, difference?.event, style),
  };
}

/** JSON leaves out what is undefined: a field that is not there is null on that side. */
function jsonOfField({ field, a, b }: FieldDifference): object {
  return { field, a: a ?? null, b: b ?? null };
}

function jsonOfSide({ name, path, trace }: OpenSide, side: SideOfDifference | undefined, event: number | null | undefined, style: DiffStyle): object {
  const { header, footer } = trace;
  const run = { name, scenario: header.scenario, protocol: header.protocol, mutant: mutantOf(footer.result), seed: header.seed, program: header.program };
  const all = { ...run, digest: footer.digest, events: footer.events, complete: footer.complete, ...(trace.cutShort !== undefined && { cutShort: trace.cutShort }) };
  if (side === undefined || event === null || event === undefined) return all;
  const { here, text, context, causes, counterpart } = side;
  return { ...all, trace: path, view: viewCommand(path, event, footer.events, style), text, here, causes, context, counterpart };
}

/** How the replay is opened there; where the run is over already, at its end. */
function viewCommand(path: string, event: number, events: number, { program }: DiffStyle): string {
  return `${program} view ${shellQuoted(path)} --at ${Math.max(0, Math.min(event, events - 1))}`;
}

// Text

export function formatComparison(compared: Compared, style: DiffStyle): string {
  const { a, b, difference } = compared;
  if (difference === undefined) return style.isQuiet ? equalInOneLine(compared)
    : sections(equalInOneLine(compared), sides(a, b, style), givenSection(compared, style));
  const text = compared.cutSide === undefined ? style.paint.red(headline(difference)) : `The runs are identical until trace ${compared.cutSide} is truncated, after ${countOf(difference.event ?? 0, "event")}`;
  const heading = style.paint.bold(style.isQuiet ? text : wrap(text, style.columns));
  if (style.isQuiet) return heading;
  const whatDiffers = [style.paint.bold(`First difference: ${difference.what}`), `  ${wrap(difference.detail, style.columns - 2, "  ")}`].join("\n");
  return sections(heading, sides(a, b, style), givenSection(compared, style), whatDiffers, eventsSection(difference, style), fieldsSection(compared, difference, style), causesSection(difference, style), viewSection(compared, difference, style));
}

const sections = (...parts: readonly string[]): string => parts.filter((part) => part !== "").join("\n\n");

function equalInOneLine({ a, lacksStates }: Compared): string {
  const { events, digest } = a.trace.footer;
  const scope = lacksStates ? " in their events and verdicts (a trace has no states)" : "";
  return `The runs are identical${scope}: ${countOf(events, "event")}, digest ${digest}`;
}

function headline({ event, timeNs, kind }: Difference): string {
  if (kind === "verdict") return "The runs have the same events but different verdicts";
  if (kind === "state") {
    return `The runs have the same events, but a state differs after event ${event} (${formatInstant(timeNs ?? 0)})`;
  }
  if (event === null) return "The runs have the same events but different digests";
  const before = event === 0 ? "with no event in common" : `after ${countOf(event, "identical event")}`;
  return `The runs diverge at event ${event} (${formatInstant(timeNs ?? 0)}), ${before}`;
}

function sides(a: OpenSide, b: OpenSide, { paint, columns }: DiffStyle): string {
  const row = (side: string, { name, trace: { footer, cutShort } }: OpenSide): string[] => {
    const state = footer.complete ? "" : cutShort === undefined ? " · interrupted" : " · truncated";
    return [`  ${paint.bold(side)}`, name, paint.dim(`${countOf(footer.events, "event")} · digest ${footer.digest}${state}`)];
  };
  return fitRows([row("a", a), row("b", b)], columns).join("\n");
}

const MOST_SETTINGS = 16;

function givenSection({ given, settings, difference }: Compared, style: DiffStyle): string {
  const { paint } = style;
  if (given.length === 0 && settings.length === 0) {
    if (difference === undefined || difference.kind === "end") return "";
    const text = "None: the scenario, seed and Splitbrain version are the same. Either the code changed without a new version number, or the protocol keeps state between runs.";
    return `${paint.bold("Differences in input")}\n  ${wrap(text, style.columns - 2, "  ")}`;
  }
  const rows = given.map(({ what, a, b }) => [`  ${what === "durationNs" ? "duration" : what}`, givenInWords(what, a), "|", givenInWords(what, b)]);
  const shown = settings.slice(0, MOST_SETTINGS).map(({ field, a, b }) => [`  ${field}`, settingInWords(a), "|", settingInWords(b)]);
  const more = settings.length > MOST_SETTINGS ? [paint.dim(`  … and ${countOf(settings.length - MOST_SETTINGS, "more setting")} (see --json)`)] : [];
  return [paint.bold("Differences in input"), ...fitRows([["", "a", "", "b"], ...rows, ...shown], style.columns), ...more].join("\n");
}

const settingInWords = (value: unknown): string => (value === undefined ? "–" : formatValue(value, 40));

function givenInWords(what: string, value: unknown): string {
  if (what === "durationNs") return formatTime(value as number);
  if (value === null) return what === "mutant" ? "none" : "–";
  return Array.isArray(value) ? (value.length === 0 ? "none" : value.join(", ")) : String(value);
}

/** The events around the place: what both have, then each side by itself. */
function eventsSection({ event, a, b }: Difference, { paint, columns }: DiffStyle): string {
  if (event === null) return "";
  const timeOf = timesIn([...a.context, ...b.context]);
  const row = (side: string, told: ToldEvent): string[] => [`  ${side === "" ? " " : paint.bold(side)}`, `#${told.event}`, timeOf(told.timeNs), told.text];
  const own = (name: string, side: SideOfDifference): string[][] => {
    const rows = side.context.filter(({ common }) => !common).map((told) => row(name, told));
    return rows.length > 0 || side.here !== null ? rows : [[`  ${paint.bold(name)}`, "–", "", paint.dim("no more events")]];
  };
  const rows = [...a.context.filter(({ common }) => common).map((told) => row("", told)), ...own("a", a), ...own("b", b)];
  return rows.length === 0 ? "" : [paint.bold("Events around the divergence"), ...fitRows(rows, columns)].join("\n");
}

/** Formats the times of these events as one column. */
function timesIn(events: readonly ToldEvent[]): (timeNs: number) => string {
  const times = events.map(({ timeNs }) => timeNs);
  const texts = new Map(formatTimeColumn(times).map((text, index) => [times[index], text]));
  return (timeNs) => texts.get(timeNs) as string;
}

const MOST_FIELDS = 12;

function fieldsSection({ a, b }: Compared, { event, fields, kind }: Difference, { paint, columns }: DiffStyle): string {
  if (fields.length === 0) return "";
  const inWords = (field: string, value: unknown, other: unknown, side: OpenSide): string =>
    kind === "state" ? settingInWords(value) : fieldInWords(field, value, other, side);
  const rows = fields.slice(0, MOST_FIELDS)
    .map((one) => [`  ${one.field}`, inWords(one.field, one.a, one.b, a), "|", inWords(one.field, one.b, one.a, b)]);
  const title = kind === "state" ? "Fields of the state that differ" : `Fields of event ${event} that differ`;
  const more = fields.length > MOST_FIELDS ? [paint.dim(`  … and ${fields.length - MOST_FIELDS} more (see --json)`)] : [];
  return [paint.bold(title), ...fitRows([["", "a", "", "b"], ...rows], columns), ...more].join("\n");
}

/** A field as the rest of the report says it: moments with their unit, endpoints by name. */
function fieldInWords(field: string, value: unknown, other: unknown, { trace: { header } }: OpenSide): string {
  if (value === undefined || value === "" || value === null) return "–";
  if (field === "time" || field === "nodeTime") return formatInstant(value as number, typeof other === "number" ? [other] : []);
  if (typeof value === "number" && value < 0 && field in { node: 0, peer: 0, cause: 0, operation: 0, process: 0, message: 0, fault: 0, of: 0 }) return "–";
  if (field === "node" || field === "peer") return endpointName(value as number, header);
  return Object.is(value, -0) ? "-0" : formatValue(value, 40);
}

function causesSection({ event, a, b }: Difference, { paint, columns }: DiffStyle): string {
  if (event === null || a.causes.length + b.causes.length === 0) return "";
  const timeOf = timesIn([...a.causes, ...b.causes]);
  const behindA = new Set(a.causes.filter(({ common }) => common).map((told) => told.event));
  const row = (name: string, { event: id, timeNs, text, common }: ToldEvent, index: number): string[] => {
    const mark = name === "b" && behindA.has(id) ? "common cause" : common ? "in both" : "";
    return [`  ${index === 0 ? paint.bold(name) : " "} ${index === 0 ? " " : "←"} #${id}`, timeOf(timeNs), paint.dim(mark), text];
  };
  const rows = (name: string, { causes, isCut }: SideOfDifference): string[][] => {
    // Where the two chains meet, the rest of the second is that of the first.
    const meeting = name === "b" ? causes.findIndex((told) => behindA.has(told.event)) : -1;
    const told = (meeting < 0 ? causes : causes.slice(0, meeting + 1)).map((one, index) => row(name, one, index));
    return isCut && meeting < 0 ? [...told, ["    …", "", "", paint.dim("show more with --causes")]] : told;
  };
  return [paint.bold("Causes, latest first"), ...fitRows([...rows("a", a), ...rows("b", b)], columns)].join("\n");
}

function viewSection({ a, b }: Compared, { event }: Difference, style: DiffStyle): string {
  if (event === null) return "";
  const line = ({ path, trace }: OpenSide): string => `  ${style.paint.bold(viewCommand(path, event, trace.footer.events, style))}`;
  return [style.paint.bold("Replay at the divergence"), line(a), line(b)].join("\n");
}
