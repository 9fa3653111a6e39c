/**
 * Prints the output of `splitbrain describe`. An *entry* is the reference for one thing, such as a protocol, a
 * fault or a metric. It is printed as a heading followed by blocks: tables of labelled facts, and titled sections.
 * An empty block is "", and is left out.
 */
import { equal } from "../../data/equal.ts";
import { flowText } from "../../scenario/reading/written.ts";
import { faultFacts } from "../../reference/fault-reference.ts";
import { fitRows, paragraph, type Terminal } from "../output/terminal.ts";
import {
  sentence,
  type Entry,
  type FaultEntry,
  type ProtocolEntry,
  type ScenarioEntry,
  type Setting,
  type Listed,
  type StateField,
  type StateType,
} from "../../reference/entry.ts";
import { namesIn, sections } from "../../reference/protocol-sections.ts";

type Style = Pick<Terminal, "columns" | "paint">;

/** A fault can appear in dozens of scenarios. */
const MOST_EXAMPLES = 5;
/** A protocol's reference is summarized if it has more lines than this. */
const SCREEN_LINES = 40;
/** In a summary: the width reserved for a row's label, and for the "and 12 more" at its end. */
const LABEL_COLUMNS = 16;
const COUNT_COLUMNS = 28;

interface Layout {
  readonly linesPerSection: number;
  /** Leaves out the options' counterparts, the messages and timers, and every further command but `--long`. */
  readonly isMinimal: boolean;
}

/** A summary takes the first that fits a screen. The contract is never shortened. */
const LAYOUTS: readonly Layout[] = [
  { linesPerSection: 2, isMinimal: false },
  { linesPerSection: 1, isMinimal: false },
  { linesPerSection: 1, isMinimal: true },
];

const joinBlocks = (blocks: readonly string[]): string => blocks.filter((block) => block !== "").join("\n\n");

export function formatEntry(entry: Entry, style: Style): string {
  return joinBlocks([headingOf(entry, style), ...bodyOf(entry, style)]);
}

/** About one screen. `name` is the protocol's name on the command line, which for a module is its path. */
export function formatSummary(entry: ProtocolEntry, name: string, style: Style): string {
  const full = formatEntry(entry, style);
  if (full.split("\n").length <= SCREEN_LINES) return full;

  const summaries = LAYOUTS.map((layout) => summaryIn(layout, entry, name, style));
  return summaries.find((summary) => summary.split("\n").length <= SCREEN_LINES) ?? summaries.at(-1)!;
}

function summaryIn({ linesPerSection, isMinimal }: Layout, entry: ProtocolEntry, name: string, style: Style): string {
  const room = linesPerSection * (style.columns - LABEL_COLUMNS) - COUNT_COLUMNS;
  const rows = sections.flatMap((title) => {
    // A real system's name for an option is an alias if a scenario may write it, and otherwise only a counterpart.
    const aliases = (isAccepted: boolean): string => firstNames(Object.keys(aliasesIn(entry, isAccepted)), room);
    if (title === "aliases") {
      return [
        [title, aliases(/* isAccepted */ true)],
        ["counterparts", isMinimal ? "" : aliases(/* isAccepted */ false)],
      ];
    }
    if (title === "guarantees" || (isMinimal && (title === "messages" || title === "timers"))) return [];
    return [[title, firstNames(namesIn(entry, title), room)]];
  });

  const [option] = entry.options;
  const firstSection = sections.find((title) => title !== "roles" && namesIn(entry, title).length > 0) ?? "roles";
  const furtherCommands = [
    ...(option === undefined ? [] : [{ name: option.name, summary: "one item" }]),
    { name: firstSection, summary: "one section" },
    { name: "--long", summary: "everything" },
  ].map((row) => ({ ...row, name: `splitbrain describe ${name} ${row.name}` }));

  return joinBlocks([
    headingOf(entry, style),
    protocolFacts(entry, style),
    contractSection(entry, style),
    `${style.paint.bold("Sections")}\n${factTable(Object.fromEntries(rows), style)}`,
    section("Details", isMinimal ? furtherCommands.slice(-1) : furtherCommands, style),
  ]);
}

/** Prints an entry without its heading. `selectTopic` has reduced the entry to what the user asked about. */
export const formatSections = (entry: ProtocolEntry, style: Style): string =>
  joinBlocks(protocolSections(entry, style));

/** As many names as fit, and the number of the others. */
function firstNames(names: readonly string[], room: number): string {
  const count = names.findIndex((_, index) => index > 0 && names.slice(0, index + 1).join(", ").length > room);
  return count === -1 ? names.join(", ") : `${names.slice(0, count).join(", ")} and ${names.length - count} more`;
}

const KIND_LABELS: { readonly [kind: string]: string } = { system: "real system", key: "scenario key" };

function headingOf(entry: Entry, { columns, paint }: Style): string {
  const kind = KIND_LABELS[entry.kind] ?? entry.kind;
  const summary = entry.kind === "scenario" ? entry.title : sentence(entry.summary);
  return `${paint.bold(entry.name)} ${paint.dim(`(${kind})`)}\n${paragraph(summary, columns, "  ")}`;
}

/** One row per entry, for a name that matches too many to print in full. */
export function formatIndex(entries: readonly Entry[], style: Style): string {
  const summaryOf = (entry: Entry): string => {
    if (entry.kind === "scenario") return entry.title;
    return entry.kind === "option" ? `${entry.protocols.join(", ")}: ${entry.summary}` : sentence(entry.summary);
  };
  return fitRows(
    entries.map((entry) => [`  ${style.paint.bold(entry.name)}`, entry.kind, summaryOf(entry)]),
    style.columns,
  ).join("\n");
}

function bodyOf(entry: Entry, style: Style): string[] {
  switch (entry.kind) {
    case "protocol":
      return [protocolFacts(entry, style), ...protocolSections(entry, style)];
    case "fault":
      return faultBody(entry, style);
    case "scenario":
      return scenarioBody(entry, style);
    case "system":
      return [
        section("Protocols", entry.protocols, style),
        aliasSection(entry.aliases, style),
        section("Scenarios", entry.scenarios, style),
        factTable({ Details: `splitbrain describe ${entry.protocols[0]?.name}` }, style),
      ];
    case "option":
      return [
        factTable({ ...settingFacts(entry), Protocols: entry.protocols, "In real systems": entry.aliases }, style),
      ];
    case "key":
      return [factTable(settingFacts(entry), style), settingSection("Keys", entry.keys, style)];
    case "metric":
      return [
        factTable({ Unit: entry.unit, Protocols: entry.protocols.length === 0 ? "all" : entry.protocols }, style),
      ];
    case "level": {
      const { implies, impliedBy, models, protocols, name } = entry;
      const usage = `expect: { ${name}: true }`;
      return [
        factTable(
          { Implies: implies, "Implied by": impliedBy, Models: models, "Guaranteed by": protocols, Usage: usage },
          style,
        ),
      ];
    }
    case "model":
      return [factTable({ Levels: entry.levels, Protocols: entry.protocols }, style)];
    case "invariant":
      return [factTable({ Protocols: entry.protocols }, style)];
    case "mutant": {
      const { protocol, options, operations, requires, name } = entry;
      const usage = `splitbrain hunt SCENARIO --mutant ${name.slice(protocol.length + 1)}`;
      const needs = { "Needs options": pairs(options), "Needs operations": operations, Requires: requires };
      return [factTable({ Protocol: protocol, ...needs, Usage: usage }, style)];
    }
  }
}

function protocolFacts({ resembles, operations, model, page }: ProtocolEntry, style: Style): string {
  return factTable({ Resembles: resembles, Operations: operations, Model: model, Manual: page }, style);
}

const contractSection = ({ contract }: ProtocolEntry, style: Style): string =>
  section("Guarantees with default options", contract, style);

function protocolSections(entry: ProtocolEntry, style: Style): string[] {
  const { metrics } = entry;
  const withStatistics = metrics.map(({ name, summary, statistics }) => ({
    name,
    summary: `${sentence(summary)} (${statistics.map((statistic) => `.${statistic}`).join(", ")})`,
  }));
  return [
    section("Roles", entry.roles, style),
    settingSection("Options", entry.options, style),
    aliasSection(aliasesIn(entry, true), style, "Aliases, which a scenario may write for these options"),
    aliasSection(aliasesIn(entry, false), style, "Counterparts, which differ in meaning or unit and are not accepted"),
    contractSection(entry, style),
    section("Invariants", entry.invariants, style),
    ...(entry.state === undefined ? [] : stateSections(entry.state, style)),
    ...handlerStateSections(entry, style),
    ...messageSections(entry, style),
    section("Timers", entry.timers, style),
    settingSection("Commands, for use in `faults`", entry.commands, style),
    section("Events, for use in `when` and `stop`", entry.events, style),
    section("Metrics", withStatistics, style),
    section("Rules, which a variant can replace", entry.rules, style),
    section("Mutants", entry.mutants, style),
    section("Scenarios", entry.scenarios, style),
  ];
}

function fieldSection(title: string, fields: readonly StateField[], style: Style): string {
  const members = fields.map((field) => ({ ...field, name: `${field.name}${field.optional ? "?" : ""}` }));
  return settingSection(title, members, style);
}

const recordSections = (records: StateType["records"], style: Style): string[] =>
  records.map(({ name, fields }) => fieldSection(`Fields of ${name}`, fields, style));

/** Nothing if invariants see the same fields, and no record that the section above has listed. */
function handlerStateSections({ state, handlerState }: ProtocolEntry, style: Style): string[] {
  if (handlerState === undefined || equal(handlerState.fields, state?.fields)) return [];

  const records = handlerState.records.filter((record) => !state?.records.some((listed) => equal(listed, record)));
  return [
    fieldSection("State that handlers and rules get", handlerState.fields, style),
    ...recordSections(records, style),
  ];
}

/** A list of the messages, then the fields of each, and those of the records that they mention. */
function messageSections({ messages, messageRecords = [] }: ProtocolEntry, style: Style): string[] {
  const types = messages.flatMap(({ fields }) => fields.flatMap(({ type }) => type.split(/\W+/)));
  const records = messageRecords.filter(({ name }) => types.includes(name));
  return [section("Messages", messages, style), ...recordSections([...messages, ...records], style)];
}

/** The fields of a node's state. If the protocol declares no `type` for it, they were observed in a short run. */
function stateSections({ type, fields, records }: StateType, style: Style): string[] {
  if (type === undefined) {
    return [fieldSection("State that an invariant can read, as a 3-second run showed it", fields, style)];
  }

  const usage = [
    `  import { defineInvariant, type ${type} } from "splitbrain";`,
    `  defineInvariant<${type}>("name", (node, context) => …)`,
  ];
  const notation =
    "A field with ? is absent on some nodes, or at some times. Read a Log as an array, from index 0, " +
    "and a SortedMap as a record. A Value is any JSON value. Times are in nanoseconds. " +
    "The context has this node's previous state as `before`, and every node's state as `all`.";
  return [
    fieldSection("State that an invariant can read", fields, style),
    ...recordSections(records, style),
    paragraph(notation, style.columns),
    titled("Usage", usage, style),
  ];
}

function faultBody(fault: FaultEntry, style: Style): string[] {
  const parameters = fault.parameters.map(({ takes, required: _required, ...rest }) => ({ ...rest, type: takes }));
  const legend = Object.entries(fault.legend).map(([name, summary]) => ({ name, summary }));
  const timing =
    "Start it with `at`, `every` or `when`. `splitbrain list faults --long` lists the keys that all faults take.";
  return [
    titled(
      "Syntax",
      fault.forms.map((form) => paragraph(form, style.columns, "  ", "      ")),
      style,
    ),
    settingSection("Parameters", parameters, style),
    section("Placeholders", legend, style),
    [...faultFacts(fault), ...(fault.name === "random" ? [] : [timing])]
      .map((fact) => paragraph(fact, style.columns))
      .join("\n"),
    section("Examples", fault.scenarios.slice(0, MOST_EXAMPLES), style),
  ];
}

function scenarioBody(
  { name, summary, protocol, question, faults, isExperiment, text }: ScenarioEntry,
  style: Style,
): string[] {
  const commands = { Run: `splitbrain run ${name}`, Sweep: isExperiment ? `splitbrain sweep ${name}` : undefined };
  return [
    paragraph(summary, style.columns, "  "),
    factTable({ Question: question, Protocol: protocol, Faults: faults, ...commands }, style),
    titled(
      "File",
      text
        .trimEnd()
        .split("\n")
        .map((line) => `  ${line}`.trimEnd()),
      style,
    ),
  ];
}

/** Each entry as `key: value`, in YAML's flow style. */
const pairs = (record: object): string[] => Object.entries(record).map(([key, value]) => `${key}: ${flowText(value)}`);
const withoutBackticks = (type: string): string => type.replaceAll("`", "");

function settingFacts({ type, default: value }: Setting): { readonly [label: string]: string | undefined } {
  return { Type: withoutBackticks(type), Default: value === undefined ? undefined : flowText(value) };
}

/** Labelled values; those that are empty are left out. */
function factTable(
  values: { readonly [label: string]: string | readonly string[] | undefined },
  { columns, paint }: Style,
): string {
  const rows = Object.entries(values).map(([label, value]) => [
    `  ${paint.dim(label)}`,
    [value ?? []].flat().join(", "),
  ]);
  const filled = rows.filter(([, text]) => text !== "");
  return fitRows(filled, columns).join("\n");
}

function titled(title: string, lines: readonly string[], { paint }: Style): string {
  return lines.length === 0 ? "" : [paint.bold(title), ...lines].join("\n");
}

function section(title: string, rows: readonly Listed[], style: Style): string {
  const cells = rows.map(({ name, summary }) => [`  ${name}`, summary]);
  return titled(title, fitRows(cells, style.columns), style);
}

function settingSection(title: string, settings: readonly Setting[], style: Style): string {
  const { columns, paint } = style;
  const lines = settings.flatMap(({ name, type, default: value, required, summary }) => {
    const notes = [
      withoutBackticks(type),
      ...(value === undefined ? [] : [`default ${flowText(value)}`]),
      ...(required ? ["required"] : []),
    ];
    const first = paragraph(notes.join("; "), columns, `  ${paint.cyan(name)}  `);
    return summary === "" ? [first] : [first, paragraph(summary, columns, "      ")];
  });
  return titled(title, lines, style);
}

/** The real systems' names for options: those that a scenario may write, or those that it may not. */
const aliasesIn = ({ aliases, accepted = [] }: ProtocolEntry, isAccepted: boolean): ProtocolEntry["aliases"] =>
  Object.fromEntries(Object.entries(aliases).filter(([name]) => accepted.includes(name) === isAccepted));

function aliasSection(
  aliases: { readonly [setting: string]: string },
  style: Style,
  title = "Our options, and what real systems call them",
): string {
  const rows = [...new Set(Object.values(aliases))].map((option) => ({
    name: option,
    summary: Object.keys(aliases)
      .filter((setting) => aliases[setting] === option)
      .join(", "),
  }));
  return section(title, rows, style);
}
