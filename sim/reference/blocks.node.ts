/**
 * The Markdown for each kind of generated block in the manual. A page asks for a block with a marker, such as
 * `<!-- generated: options raft -->`. Its first word selects a function of `blocks`, and the others are its `names`.
 * The content comes from the reference's entries, which `splitbrain describe` prints too.
 */
import { posix } from "node:path";
import { textbookExamples } from "../app/load/textbook.node.ts";
import { didYouMean } from "../scenario/reading/diagnostics.ts";
import { flowText } from "../scenario/reading/written.ts";
import { faultReference, type Parameter } from "./fault-reference.ts";
import {
  ofKind,
  sentence,
  type Entry,
  type FaultEntry,
  type ProtocolEntry,
  type Setting,
  type Listed,
} from "./entry.ts";
import { contextBlock, definitionBlock, propertyTestBlock } from "./interface-blocks.node.ts";
import { code, codeList, prose, table } from "./markdown.ts";
import { containerFields, imageFields } from "../scenario/format/container.ts";
import { countOf } from "../text/units.ts";
import { metricFamilies, withoutRepeatedKeys } from "./repeated-rows.ts";
import { systemCallsBlock } from "./system-calls.node.ts";
import { PROTOCOL_GROUPS } from "../explain/families.ts";

export interface BlockContext {
  readonly entries: readonly Entry[];
  /** The words after the block's kind: protocols, or scenario keys. */
  readonly names: readonly string[];
  /** The page that contains the block, relative to the package. */
  readonly page: string;
}

export type Blocks = { readonly [kind: string]: (context: BlockContext) => string };

const INVARIANTS_PAGE = "scenarios/manual/protocols/invariants.md";

export const blocks: Blocks = {
  options: optionsBlock,
  invariants: invariantsBlock,
  metrics: (context) => (context.names.length === 0 ? commonMetrics(context) : protocolMetrics(context)),
  protocols: protocolsBlock,
  examples: examplesBlock,
  keys: keysBlock,
  "fault-keys": () => parameterTable(faultReference().common),
  faults: faultsBlock,
  levels: ({ entries }) =>
    table(
      ["Level", "Meaning", "Directly implies"],
      ofKind(entries, "level").map(({ name, summary, implies }) => [code(name), sentence(summary), codeList(implies)]),
    ),
  models: ({ entries }) => prose(`The models are ${codeList(ofKind(entries, "model").map(({ name }) => name))}.`),
  context: contextBlock,
  definition: ({ names }) => definitionBlock(names),
  "property-test": ({ names }) => propertyTestBlock(names.join("-")),
  "system-calls": systemCallsBlock,
};

/** The protocols that a block names; `crdt-*` stands for a family. Throws on a name that matches none. */
function protocolsIn({ entries, names }: BlockContext): ProtocolEntry[] {
  const known = ofKind(entries, "protocol");
  if (names.length === 0) throw new RangeError("this block needs the name of a protocol");
  return names.flatMap((name) => {
    const matching = known.filter((protocol) =>
      name.endsWith("*") ? protocol.name.startsWith(name.slice(0, -1)) : protocol.name === name,
    );
    if (matching.length > 0) return matching;

    const knownNames = known.map((protocol) => protocol.name);
    throw new RangeError(`unknown protocol ${name}${didYouMean(name, knownNames)}`);
  });
}

/** The rows of all named protocols, without duplicates. A row that only some protocols have lists their names. */
function fromProtocols<Row extends Listed>(
  context: BlockContext,
  rowsOf: (protocol: ProtocolEntry) => readonly Row[],
): Row[] {
  const protocols = protocolsIn(context);
  const keysOf = (protocol: ProtocolEntry): string[] => rowsOf(protocol).map((row) => JSON.stringify(row));
  return [...new Set(protocols.flatMap(keysOf))].map((key) => {
    const row = JSON.parse(key) as Row;
    const protocolsWithRow = protocols.filter((protocol) => keysOf(protocol).includes(key)).map(({ name }) => name);
    return protocolsWithRow.length === protocols.length
      ? row
      : { ...row, summary: `${row.summary} (${codeList(protocolsWithRow)})` };
  });
}

function listTable(first: string, second: string, rows: readonly Listed[]): string {
  return table(
    [first, second],
    rows.map(({ name, summary }) => [code(name), summary]),
  );
}

/** Has no Default column if it would be empty. */
function settingTable(first: string, settings: readonly Setting[]): string {
  const rows = withoutRepeatedKeys(settings).map(({ name, type, default: value, required, summary }) => {
    const defaultCell = value === undefined ? "" : code(flowText(value));
    return [code(name), type, required === true ? "required" : defaultCell, summary];
  });

  if (rows.some(([, , defaultCell]) => defaultCell !== "")) return table([first, "Type", "Default", "Meaning"], rows);
  return table(
    [first, "Type", "Meaning"],
    rows.map((row) => row.toSpliced(2, 1)),
  );
}

function link({ page }: BlockContext, text: string, target: string): string {
  return `[${text}](${posix.relative(posix.dirname(page), target)})`;
}

/** The options for session guarantees get one sentence instead of rows, because the levels' page defines them. */
function optionsBlock(context: BlockContext): string {
  const options = fromProtocols(context, (protocol) => protocol.options);
  const levels = ofKind(context.entries, "level").map(({ name }) => name);
  const sessions = options.filter((option) => levels.includes(option.name) && option.default === false);
  const otherOptions = options.filter((option) => !sessions.includes(option));

  const parts = [settingTable("Option", otherOptions)];
  if (sessions.length > 0) {
    const guarantee = link(context, "session guarantee", "scenarios/manual/reference/scenario.md#consistency-levels");
    parts.push(
      prose(`Each ${guarantee} is an option too, false by default: ${codeList(sessions.map(({ name }) => name))}.`),
    );
  }
  return parts.join("\n\n").trim() || "There are no options.";
}

/** The command that prints this section, for the block's protocol or, if it has several, for a placeholder. */
function describeCommand(context: BlockContext, section: string): string {
  const [first, ...others] = protocolsIn(context);
  return code(`splitbrain describe ${others.length === 0 ? first?.name : "PROTOCOL"} ${section}`);
}

const namesOf = (rows: readonly Listed[]): string => codeList([...new Set(rows.map(({ name }) => name))]);

const distinctCount = (rows: readonly Listed[], noun: string): string =>
  countOf(new Set(rows.map(({ name }) => name)).size, noun);

/** The guarantees, the number of invariants, and the state that a user's own invariants can read. */
function invariantsBlock(context: BlockContext): string {
  const guarantees = fromProtocols(context, (protocol) =>
    Object.entries(protocol.guarantees).map(([name, value]) => ({
      name,
      summary: code(`${name}: ${flowText(value)}`),
    })),
  );

  const declared = fromProtocols(context, (protocol) => protocol.invariants);
  const raft = ofKind(context.entries, "protocol").find(({ name }) => name === "raft")?.invariants ?? [];
  const inherited = declared.filter((invariant) => raft.some((original) => isInherited(invariant, original)));
  const invariants = declared.filter((invariant) => !inherited.includes(invariant));

  const paragraphs: string[] = [];
  if (guarantees.length > 0) {
    paragraphs.push(prose(`Guaranteed with default options: ${guarantees.map(({ summary }) => summary).join(", ")}.`));
  }
  if (invariants.length === 0) paragraphs.push("There are no invariants.");
  else {
    paragraphs.push(
      prose(`${describeCommand(context, "invariants")} defines ${distinctCount(invariants, "invariant")}.`),
    );
  }
  paragraphs.push(raftSentence(context, inherited, raft), ...stateSentences(context));
  return paragraphs.filter((paragraph) => paragraph !== "").join("\n\n");
}

/** One sentence for each state type. The fields of a part (an embedded protocol) are summarized, as in `config/*`. */
function stateSentences(context: BlockContext): string[] {
  const states = new Map(protocolsIn(context).map(({ name, state }) => [state!.type!, { name, ...state! }]));
  return [...states].map(([type, { name, fields }]) => {
    const names = new Set(fields.map((field) => field.name.replace(/\/.*/, "/*")));
    return prose(
      `${link(context, "Your own invariants", INVARIANTS_PAGE)} read the type ${code(type)}: ` +
        `${codeList([...names])}. ${code(`splitbrain describe ${name} state`)} explains each field.`,
    );
  });
}

/** Whether an invariant is a part's copy of `original`, named with the part's prefix: `config/log matching`. */
function isInherited(invariant: Listed, original: Listed): boolean {
  return invariant.name.endsWith(`/${original.name}`) && invariant.summary === original.summary;
}

/** Refers to Raft's page for the invariants of a part that is Raft. Empty if there is no such part. */
function raftSentence(context: BlockContext, inherited: readonly Listed[], raft: readonly Listed[]): string {
  if (inherited[0] === undefined) return "";
  const missing = raft.filter((original) => !inherited.some((invariant) => isInherited(invariant, original)));
  const except = missing.length === 0 ? "" : `, except ${codeList(missing.map(({ name }) => name))}`;
  const invariants = link(context, "Raft's invariants", "protocols/raft/README.md#guarantees");
  const [part] = inherited[0].name.split("/");
  return prose(`${invariants} are checked too, with the prefix ${code(`${part}/`)}${except}.`);
}

function protocolMetrics(context: BlockContext): string {
  const metrics = fromProtocols(context, (protocol) => protocol.metrics);
  if (metrics.length === 0) return "There are no metrics beyond those that every run has.";
  return prose(`${describeCommand(context, "metrics")} defines ${namesOf(metrics)}.`);
}

/** The examples in the folder of the page's protocol. */
function examplesBlock({ page }: BlockContext): string {
  const prefix = `${page.split("/")[1]}/textbook/`;
  const names = textbookExamples().flatMap((name) => (name.startsWith(prefix) ? name.slice(prefix.length) : []));
  if (names.length === 0) throw new RangeError(`there are no examples in protocols/${prefix}`);
  return prose(
    `Each example states an outcome from a paper or from this page. ${code("splitbrain run")} and ${code("view")} ` +
      `open one as ${code(`${prefix}NAME`)}: ${codeList(names)}.`,
  );
}

/** The metrics of every run, without the latencies of single operations, whose pattern the page explains. */
function commonMetrics({ entries }: BlockContext): string {
  const common = ofKind(entries, "metric").filter(
    ({ name, protocols }) => protocols.length === 0 && !/^latency\.\w+\./.test(name),
  );
  return table(
    ["Metric", "Unit", "Meaning"],
    metricFamilies(common).map(({ names, unit, summary }) => [codeList(names), unit, summary]),
  );
}

function protocolsBlock(context: BlockContext): string {
  const groupOf = (page = ""): string => {
    if (page.includes("/systems/")) return "Presets";
    const folder = page.split("/")[1] ?? "";
    const group = Object.entries(PROTOCOL_GROUPS).find(([, folders]) => folders.includes(folder));
    return group?.[0] ?? "Others";
  };
  return ["Presets", ...Object.keys(PROTOCOL_GROUPS), "Others"]
    .map((group) => `## ${group}\n\n${protocolsTable(context, (page) => groupOf(page) === group)}`)
    .join("\n\n");
}

/** More than three protocols that share a page get one row together, because that page compares them. */
function protocolsTable(context: BlockContext, isListed: (page: string | undefined) => boolean): string {
  const listed = ofKind(context.entries, "protocol").filter(({ page }) => isListed(page));
  const rows = listed.flatMap((protocol) => {
    const { name, summary, resembles, page } = protocol;
    if (page === undefined) return [[code(name), resembles.join(", "), summary]];

    const family = listed.filter((other) => other.page === page);
    if (family.length <= 3) return [[link(context, code(name), page), resembles.join(", "), summary]];
    if (protocol !== family[0]) return [];

    const prefix = `${name.split("-")[0]}-`;
    const systems = [...new Set(family.flatMap((member) => member.resembles))];
    const members = codeList(family.map((member) => member.name));
    return [[link(context, code(`${prefix}*`), page), systems.join(", "), `${members}.`]];
  });
  return table(["Protocol", "Resembles", "Summary"], rows);
}

const IMAGE_KEYS = ["healthcheck", ...Object.keys({ ...imageFields, ...containerFields })];

/** A key is in the block of its parent, except that keys for images and for a test's requests have their own blocks. */
function isInBlock(path: string, block: string): boolean {
  const [top, , key = ""] = path.split(".");
  if (/^test\.(operations\.|refused$|leader\b)/.test(path)) return block === "requests";
  if (top === "services" && IMAGE_KEYS.includes(key)) return block === "images";
  return path.startsWith(`${block}.`);
}

/** Drops the mark "required", for a key that is only sometimes required and whose summary says when. */
const asOptional = ({ required: _required, ...key }: Setting): Setting => key;

/** Without names, the top-level keys. Keys that repeat another map's, or a Prometheus rule file's, are left out. */
function keysBlock({ entries, names }: BlockContext): string {
  const keys = ofKind(entries, "key");
  if (names.length === 0) {
    const topLevel = keys.filter(({ name }) => !name.includes("."));
    const rows = topLevel.map((key) => (key.name === "protocol" ? asOptional(key) : key));
    return settingTable("Key", rows);
  }

  // Such as `workload.network.latency`, which repeats `network.latency`, or the keys of `write` that repeat `read`'s.
  const isRepeated = (path: string): boolean =>
    /^(experiment\.stop|workload\.network|alerts\.groups|test\.(build|mounts))\./.test(path) ||
    /^test\.(operations\.(write\.(?!ok)|cas\.(?!mismatch)|read\.refused)|leader\.)/.test(path) ||
    (path.startsWith("network.links.") && keys.some(({ name }) => name === path.replace(".links", "")));

  const below = keys.filter(({ name }) => names.some((top) => isInBlock(name, top)) && !isRepeated(name));
  if (below.length === 0) throw new RangeError(`there are no scenario keys below ${names.join(", ")}`);
  return settingTable("Key", below);
}

function parameterTable(parameters: readonly Parameter[]): string {
  return settingTable(
    "Key",
    parameters.map(({ takes, required: _required, ...rest }) => ({ ...rest, type: code(takes) })),
  );
}

/** A key that several faults explain in the same words, such as `link`, is explained once, before the faults. */
function faultsBlock({ entries }: BlockContext): string {
  const legend = Object.entries(faultReference().legend).map(([name, summary]) => ({ name, summary }));
  const faults = ofKind(entries, "fault");
  const items = faults.flatMap(parameterItems);
  const shared = new Set(items.filter((item) => items.filter((other) => other === item).length >= 3));
  return [
    listTable("Placeholder", "Meaning", legend),
    "Unless a fault describes them differently, these keys have the same meaning in each:",
    [...shared].join("\n"),
    prose(`These faults can also target clients: ${namesOf(faults.filter(({ clients }) => clients))}.`),
    prose(`These are instantaneous, and take no \`for\`: ${namesOf(faults.filter(({ instant }) => instant))}.`),
    ...faults.map((fault) => faultSection(fault, shared)),
  ].join("\n\n");
}

/** A list item for each key of a fault. The fault's syntax gives the types, and already explains `crash: SEL`. */
function parameterItems(fault: FaultEntry): string[] {
  return fault.parameters.flatMap(({ name, summary, default: value }) => {
    if (name === fault.name && summary === "The nodes to target.") return [];
    const defaultNote = value === undefined ? "" : ` Default: ${code(flowText(value))}.`;
    return [`- ${prose(`${code(name)}: ${summary}${defaultNote}`, "  ")}`];
  });
}

function faultSection(fault: FaultEntry, shared: ReadonlySet<string>): string {
  const items = parameterItems(fault);
  return [
    `#### ${code(fault.name)}`,
    prose(fault.summary),
    ["```text", ...fault.forms.map((form) => prose(form, "    ")), "```"].join("\n"),
    items.filter((item) => !shared.has(item)).join("\n"),
  ]
    .filter((paragraph) => paragraph !== "")
    .join("\n\n");
}
