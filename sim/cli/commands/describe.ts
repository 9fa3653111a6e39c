/**
 * `splitbrain describe`: the reference for anything that has a name. It tries, in this order: a user's protocol
 * module or an entry of the catalogue (the index of all protocols, options, faults and so on), a protocol's
 * command, and a topic of the manual.
 *
 * "Topic" has two meanings here. The argument `topic` selects a section or item of a protocol, as in `describe raft
 * options`. A `Topic` is a short answer with a link to a page of the manual.
 */
import type { Command } from "../command.ts";
import { options } from "../command.ts";
import { exitCodes, UsageError } from "../exit.ts";
import { isModuleName } from "../../input/module-name.ts";
import { entryKinds, ofKind, type Entry, type ProtocolEntry } from "../../reference/entry.ts";
import { findEntries, likelyName, mentioning, type Found } from "../../reference/find.ts";
import { namesIn, sections, selectTopic } from "../../reference/protocol-sections.ts";
import { findTopic, type Topic } from "../../reference/topics.ts";
import { paragraph, type Terminal } from "../output/terminal.ts";
import { normalized } from "../../text/normalized.ts";
import { readCatalogue } from "../../reference/listing.node.ts";

/** More matches than this are listed instead of printed in full. */
const MOST_IN_FULL = 3;
const MOST_RELATED = 8;

export const describeCommand: Command = {
  name: "describe",
  usage: "describe <name> [topic]",
  summary: "Show the reference for a protocol, option, fault, metric, level, model, mutant or scenario",
  positionals: {
    name: {
      type: "string",
      describe: "Any such name, a scenario key, a real system or one of its settings, or the path of a protocol module",
    },
    topic: {
      type: "string",
      describe: `For a protocol: one section (${sections.join(", ")}), or the name of an option or other item`,
    },
  },
  options: {
    long: { type: "boolean", describe: "Print every section of a protocol instead of a summary" },
    kind: { type: "string", requiresArg: true, choices: entryKinds, describe: "Look only at names of this kind" },
    json: options.json,
    quiet: { ...options.quiet, hidden: true },
  },
  examples: [
    ["$0 describe raft", "A summary of Raft's options, guarantees, mutants and scenarios"],
    ["$0 describe kafka options", "All of Kafka's options, with types and defaults"],
    ["$0 describe raft state", "The fields that an invariant can read"],
    ["$0 describe raft rules", "The rules that a variant can replace"],
    ["$0 describe kafka acks", "One option"],
    ["$0 describe cassandra", "Which protocol models Cassandra, and how its settings map"],
    ["$0 describe visibilityTimeout", "Our option for a real system's setting"],
    ["$0 describe packet loss", "Ordinary words work too"],
  ],

  async run(args, terminal) {
    const kind = args.text("kind");
    const entries = readCatalogue().entries.filter((entry) => kind === undefined || entry.kind === kind);
    const [name, topic] = nameAndTopic(entries, args.text("name") as string, args.text("topic"));
    const isModule = isModuleName(name) && /\.[cm]?[jt]s$/.test(name);
    const found = isModule ? { matches: [await moduleEntry(name, topic)], others: [] } : findEntries(entries, name);

    const withCommand = found.matches.length === 0 && topic === undefined ? protocolsWithCommand(entries, name) : [];
    if (withCommand.length > 0) {
      const json = JSON.stringify({ version: 1, name, matches: withCommand }, null, 2);
      terminal.print(args.flag("json") ? json : await formatCommand(withCommand, terminal));
      return exitCodes.pass;
    }

    if (found.matches.length === 0) {
      const manualTopic = kind === undefined ? findTopic(name) : undefined;
      if (manualTopic === undefined) throw unknownName(entries, name, kind);
      const json = { version: 1, name, matches: [], summary: manualTopic.summary, page: manualTopic.page };
      terminal.print(args.flag("json") ? JSON.stringify(json, null, 2) : formatTopic(manualTopic, terminal));
      return exitCodes.pass;
    }

    const selected = topic === undefined ? undefined : await requireTopic(protocolOf(name, found), topic);
    const matches = selected === undefined ? found.matches : [selected];
    const { formatEntry, formatIndex, formatSections, formatSummary } = await import("../describe/print.ts");
    const format = (entry: Entry): string => {
      // If a protocol matches, it is summarized, and any other match gets only one line.
      if (args.flag("long") || ofKind(matches, "protocol").length === 0) return formatEntry(entry, terminal);
      if (entry.kind !== "protocol") return formatIndex([entry], terminal);
      return formatSummary(entry, isModule ? name : entry.name, terminal);
    };

    if (args.flag("json")) terminal.print(JSON.stringify({ version: 1, name, matches }, null, 2));
    else if (selected === undefined) terminal.print(await formatFound(name, found, format, terminal));
    else terminal.print(formatSections(selected, terminal) || `${selected.name} has no ${topic}.`);
    return exitCodes.pass;
  },
};

/** Joins the two arguments if they form a known phrase, so that `describe packet loss` needs no quotes. */
function nameAndTopic(
  entries: readonly Entry[],
  name: string,
  topic?: string,
): [name: string, topic?: string | undefined] {
  const isProtocol = findEntries(entries, name).matches.some(({ kind }) => kind === "protocol" || kind === "system");
  if (topic === undefined || isProtocol) return [name, topic];

  const phrase = `${name} ${topic}`;
  const isKnownPhrase = findTopic(phrase) !== undefined || findEntries(entries, phrase).matches.length > 0;
  return isKnownPhrase ? [phrase] : [name, topic];
}

/** The protocols that have a command of this name, each reduced to the items of that name. */
const protocolsWithCommand = (entries: readonly Entry[], name: string): ProtocolEntry[] =>
  ofKind(entries, "protocol")
    .filter(({ commands }) => commands.some((command) => normalized(command.name) === normalized(name)))
    .flatMap((protocol) => selectTopic(protocol, name) ?? []);

async function formatCommand(protocols: readonly ProtocolEntry[], terminal: Terminal): Promise<string> {
  const { formatSections } = await import("../describe/print.ts");
  const names = protocols.map(({ name }) => name).join(", ");
  const usage = paragraph(`A command of ${names}. Write it in \`faults\`, as you would a fault.`, terminal.columns);
  return [usage, ...new Set(protocols.map((protocol) => formatSections(protocol, terminal)))].join("\n\n");
}

const formatTopic = ({ summary, page }: Topic, { columns }: Terminal): string =>
  `${paragraph(summary, columns)}\n\nManual: ${page}`;

/** The one protocol that a name refers to, directly or as a real system. */
function protocolOf(name: string, { matches }: Found): ProtocolEntry {
  const modellingProtocols = ofKind(matches, "system").flatMap(({ protocols }) => protocols.map((model) => model.name));
  const protocols =
    modellingProtocols.length === 0
      ? ofKind(matches, "protocol")
      : ofKind(readCatalogue().entries, "protocol").filter((entry) => modellingProtocols.includes(entry.name));

  const [protocol, ...others] = protocols;
  if (protocol === undefined) {
    throw new UsageError(
      `'${name}' is not a protocol, so it takes no topic`,
      "Omit the topic, or quote a name that contains spaces.",
    );
  }
  if (others.length === 0) return protocol;
  const names = protocols.map((entry) => entry.name).join(", ");
  throw new UsageError(`'${name}' matches ${protocols.length} protocols`, `Choose one of ${names}.`);
}

async function requireTopic(protocol: ProtocolEntry, topic: string): Promise<ProtocolEntry> {
  const selected = selectTopic(protocol, topic);
  if (selected !== undefined) return selected;

  const { didYouMean } = await import("../../scenario/reading/diagnostics.ts");
  const present = sections.filter((section) => namesIn(protocol, section).length > 0);
  const known = [...present, ...present.flatMap((section) => namesIn(protocol, section))];
  throw new UsageError(
    `${protocol.name} has no section or item named '${topic}'${didYouMean(topic, known)}`,
    `Its sections are ${present.join(", ") || "empty"}.`,
  );
}

async function formatFound(
  name: string,
  { matches, others }: Found,
  format: (entry: Entry) => string,
  terminal: Terminal,
): Promise<string> {
  const { formatIndex } = await import("../describe/print.ts");
  const kinds = new Set(matches.map(({ kind }) => kind));
  const note = `'${name}' matches ${matches.length} entries.${kinds.size > 1 ? " Use --kind to choose between kinds." : ""}`;
  const isInFull = matches.length <= MOST_IN_FULL || matches.every(({ kind }) => kind === "option");
  return [
    ...(matches.length > 1 ? [paragraph(note, terminal.columns)] : []),
    ...(isInFull ? matches.map(format) : [formatIndex(matches, terminal)]),
    ...(others.length > 0 ? [paragraph(`See also: ${labels(others)}.`, terminal.columns)] : []),
  ].join("\n\n");
}

/** `lease (option)`, for the first few. */
function labels(entries: readonly Entry[]): string {
  const texts = [...new Set(entries.map(({ name, kind }) => `${name} (${kind})`))];
  const rest = texts.length - MOST_RELATED;
  return `${texts.slice(0, MOST_RELATED).join(", ")}${rest > 0 ? ` and ${rest} more` : ""}`;
}

function unknownName(entries: readonly Entry[], name: string, kind: string | undefined): UsageError {
  const owner = ofKind(entries, "protocol").find(({ commands }) => commands.some((command) => command.name === name));
  if (owner !== undefined) {
    return new UsageError(`'${name}' is a protocol's command`, `Run \`splitbrain describe ${owner.name} ${name}\`.`);
  }

  const likely = likelyName(entries, name);
  const related = mentioning(entries, name);
  const what = kind === undefined ? "there is nothing" : `there is no ${kind}`;
  return new UsageError(
    `${what} named '${name}'${likely === undefined ? "" : `, did you mean \`${likely}\`?`}`,
    related.length > 0 ? `It is mentioned by ${labels(related)}.` : "Run `splitbrain list` to see the available names.",
  );
}

/** Loads a user's protocol module, and builds its entry. */
async function moduleEntry(name: string, topic: string | undefined): Promise<Entry> {
  const { loadProtocolModule } = await import("../../app/load/module.node.ts");
  const { protocolEntry } = await import("../../reference/protocol-entry.ts");
  const complain = (message: string, hint?: string): never => {
    throw new UsageError(message, hint);
  };
  const { protocol } = await loadProtocolModule({ name, folder: process.cwd(), complain });
  const { withSummaries } = await import("../../reference/state.ts");
  const { baseChecksOf } = await import("../../protocol/invariants/bundled.ts");
  const written = protocolEntry(protocol);
  const entry = { ...written, rules: withSummaries(written.rules, baseChecksOf(protocol)?.name ?? "") };
  if (topic !== "state") return entry;

  // A user's state has no declared type in the catalogue, so its fields are observed in a short run.
  const { observedState } = await import("../describe/observed-state.ts");
  return { ...entry, state: observedState(protocol) };
}
