/**
 * Renders a post-mortem. It is first turned into a `Page` of sections, each a table with an optional note. That is then
 * rendered as text for the terminal, as Markdown or as HTML.
 *
 * A post-mortem is the result of `splitbrain explain` for one run. Its main fields are:
 *
 * - `trouble`: the problem that is explained, or null if the run had none;
 * - `rows`: the short answer; `steps`: the numbered account of the failure;
 * - `path`: the chain of events that caused it; `timeline`: the incident's phases, such as the first symptom;
 * - `story`: for services, the account in terms of requests and data, which replaces `steps`;
 * - `chances`: how many runs still failed when they were reseeded from a given time;
 * - `remedies`: the changes that were tried, and whether each helped.
 */
import { experimentOf, fixOf, headlineOf } from "../../explain/data/headline.ts";
import { withSeen } from "../../explain/data/words.ts";
import { actionOf, gutterOf, legendOf } from "../../explain/data/report.ts";
import type { DataStory } from "../../explain/data/story.ts";
import { longerRunText } from "../../explain/data/stuck-words.ts";
import { escapeHtml } from "../../explain/html.ts";
import { countOf, formatTimeColumn } from "../../explain/index.ts";
import { lostChangeText } from "../../explain/lost-changes.ts";
import { linesBesides, shortened } from "../../explain/remarks/words.ts";
import { formatStepTimes } from "../../text/times.ts";
import { withPolicy } from "../../../viz/policy.node.ts";
import { shellQuoted } from "../../platform/program.ts";
import { overrideText } from "../output/overrides.ts";
import { sum } from "../../data/sum.ts";
import { rowColumns, wrap } from "../output/terminal.ts";
import type { Step } from "../../explain/steps/index.ts";
import type { PathStep } from "../../app/explain/path.ts";
import { lineLabel, rowText } from "../../explain/steps/rows.ts";
import { answerLines, answerRows, notesOf, stepRows, withoutVerdict } from "../../explain/steps/text.ts";
import type { Answer, PostMortem } from "../../app/explain/postmortem.ts";
import { remedyRows } from "./remedies.ts";
import { heightOf, sectionText, sectionTexts, type Section, type Style } from "./text.ts";

export const formats = ["text", "markdown", "html"] as const;
export type Format = (typeof formats)[number];

/** What is left to print as text. */
interface Rest {
  /** Set if `formatAnswer` has been printed. */
  readonly printedAnswer?: Answer | undefined;
  readonly mostLines?: number;
}

/** The start of the text, which needs no rerun with a change: the title, the failure and its rows. */
export function formatAnswer(answer: Answer, style: Style, set: readonly string[]): string {
  return [...openingBlocks(headOf(answer, set), style), sectionText(answerSection(answer), style)].join("\n\n");
}

/** `debug` lists the `splitbrain debug` commands for the run, and `set` the values of `--set`. */
export function formatPostMortem(
  postMortem: PostMortem,
  format: Format,
  style: Style,
  debug: readonly string[] = [],
  set: readonly string[] = [],
  { printedAnswer, mostLines = Infinity }: Rest = {},
): string {
  const answer =
    printedAnswer === undefined ? answerSection(postMortem) : lateSuspectSection(postMortem, printedAnswer);
  const sections = [remarkSection(postMortem), answer, ...sectionsOf(postMortem)].filter(
    ({ rows, note }) => rows.length > 0 || note !== undefined,
  );

  const event = postMortem.trouble?.event;
  const replay = `${style.program} view ${shellQuoted(postMortem.trace)}${event === undefined ? "" : ` --at ${event}`}`;
  const commands = [
    { heading: "Replay", lines: [replay] },
    { heading: "Debug", lines: debug },
  ].filter(({ lines }) => lines.length > 0);

  const page = { ...headOf(postMortem, set), sections, commands };
  if (format === "markdown") return asMarkdown(page);
  if (format === "html") return asPage(page);
  if (printedAnswer === undefined) return asText(openingBlocks(page, style), page, style, mostLines);

  const conclusion = postMortem.summary.slice(printedAnswer.summary.length).join(" ");
  return asText([wrap(conclusion, style.columns)], page, style, mostLines);
}

function headOf(answer: Answer, set: readonly string[]): Head {
  const facts = set.length === 0 ? factsOf(answer) : `${factsOf(answer)} · ${overrideText(set)}`;
  return { title: `Post-mortem: ${answer.scenario}`, facts, summary: summaryOf(answer) };
}

/** Rows that start with their time, rounded unless two would look equal. */
function timed<Item>(
  items: readonly Item[],
  timeOf: (item: Item) => number,
  cells: (item: Item) => string[],
): string[][] {
  const times = formatTimeColumn(items.map(timeOf));
  return items.map((item, index) => [times[index] as string, ...cells(item)]);
}

/** Further explanations follow the summary's first sentence, which states the failure. */
function summaryOf({ summary, lostChanges = [], story, longerRun }: Answer): string {
  const explanations = lostChanges.map((lost) => `${lostChangeText(lost)}.`);
  const hasHeadline = story && (story.pattern ?? story.job ?? story.lastingError ?? story.differences);
  if (hasHeadline) explanations.push(...[headlineOf(story), experimentOf(story) ?? []].flat());
  if (longerRun) explanations.push(longerRunText(longerRun));
  return summary.toSpliced(1, 0, ...explanations).join(" ");
}

const factsOf = ({ protocol, mutant, seed, digest }: Answer): string =>
  [`${protocol}${mutant === null ? "" : ` with the mutant ${mutant}`}`, `seed ${seed}`, `digest ${digest}`].join(" · ");

const placeOf = ({ file, line }: PathStep): string | undefined => file && `${file}:${line}`;

/** In a table, the sources are one more column. */
function withSourceColumn({ sources = [], ...section }: Section): Section {
  if (sources.every((source) => source === "")) return section;
  const rows = section.rows.map((row, index) => [...row, sources[index] ?? ""]);
  return { ...section, columns: [...section.columns, "Handler"], rows };
}

function remarkSection(postMortem: PostMortem): Section {
  const rows = shortened(linesBesides(postMortem.remarks, [summaryOf(postMortem)])).map(({ label, text }) => [
    label,
    text,
  ]);
  return { heading: "Remarks", columns: ["Severity", "Description"], rows };
}

/** The phases of the incident at whose instant no step is shown. */
function missingPhases(timeline: PostMortem["timeline"], shown: readonly { readonly timeNs: number }[]) {
  return timeline
    .filter(({ timeNs }) => !shown.some((step) => step.timeNs === timeNs))
    .map(({ phase, timeNs, event, text }) => ({
      timeNs,
      event: event ?? 0,
      text: `${phase === "symptom" ? "first symptom" : phase}: ${text}`,
    }));
}

function alertSection(alerts: PostMortem["alerts"]): Section {
  const rows = timed(
    alerts?.rows ?? [],
    ({ timeNs }) => timeNs,
    ({ kind, text }) => [kind, text],
  );
  return { heading: "Alerts", columns: ["Time", "Kind", "Description"], rows, note: alerts?.summary };
}

function statementSection({ rows, total }: PostMortem["statements"] = { rows: [], total: 0 }): Section {
  return {
    heading: "Statements and commands",
    columns: ["Time", "Between", "Description"],
    rows: timed(
      rows,
      ({ timeNs }) => timeNs,
      ({ type, between, text }) => [type === "event" ? "" : between, text],
    ),
    ranking: latestFirst(rows),
    note: total > rows.length ? `${rows.length} of ${total} are shown. The replay has the others.` : undefined,
  };
}

/** `debug --at` takes the event of a handler's call. */
const withEventNumber = (step: Step): Step =>
  step.handler === undefined ? step : { ...step, text: `${step.text} (event ${step.event})` };

const latestFirst = (items: readonly unknown[]): number[] => [...items.keys()].reverse();

/** The suspect comes first, then the steps that have a row in the answer, and then the faults. */
function rankingOf(shown: readonly Step[], { steps, rows = [], suspect }: PostMortem): number[] {
  const suspected = suspect && steps[suspect.step]?.event;
  const rowEvents = new Set(rows.map(({ event }) => event));
  const ranks = shown.map(({ event, kind }) =>
    [event === suspected, rowEvents.has(event), kind === "fault", true].indexOf(true),
  );
  return latestFirst(shown).sort((a, b) => ranks[a]! - ranks[b]!);
}

/** The numbered steps. Between them, without numbers, are the other events of the causal path and the incident's phases. */
function stepSection(postMortem: PostMortem): Section {
  // An event that is both a step and on the causal path is shown once, as the step. It takes the path's file and line
  // if it has none.
  const pathEvents = [...postMortem.path];
  const linked = postMortem.steps.map((step, index) => {
    const position = pathEvents.findIndex(({ event }) => event === step.event);
    const [link] = position < 0 ? [] : pathEvents.splice(position, 1);
    return { ...step, place: step.place ?? (link && placeOf(link)), number: `${index + 1}.` };
  });
  const numbered = withoutVerdict(linked);

  pathEvents.push(...missingPhases(postMortem.timeline, [...numbered, ...pathEvents]));
  const others = pathEvents.map((link) => ({ ...link, kind: "event" as const, place: placeOf(link), number: "" }));
  const merged =
    others.length === 0 ? numbered : [...numbered, ...others].sort((a, b) => a.timeNs - b.timeNs || a.event - b.event);

  const times = formatStepTimes(merged.map(({ timeNs }) => timeNs));
  const entries = merged.map((step, index) => stepRows(withEventNumber(step), step.number, times[index]!));
  return {
    heading: "What happened",
    columns: ["Step", "Time", "Description"],
    rows: entries.flat(),
    entries,
    ranking: rankingOf(merged, postMortem),
    note: notesOf(postMortem).join(" ") || undefined,
  };
}

/**
 * "What happened" for services, with a column that shows each request. If a crash undid an unsynced write, the events
 * of the causal path that have a source line are added, because the story does not show that.
 */
function storySection(story: DataStory, { path, timeline }: Pick<PostMortem, "path" | "timeline">): Section {
  const pathEvents = story.pattern === "unsynced-write" ? path.filter(({ file }) => file !== undefined) : [];
  const entries = [
    ...story.steps.map((step) => ({
      timeNs: step.timeNs,
      cells: [gutterOf(step, story), withSeen(actionOf(step, story).join(" ").trim(), step, story.steps)],
      source: step.frames.join(" ← "),
    })),
    ...pathEvents.map((link) => ({ timeNs: link.timeNs, cells: ["", link.text], source: placeOf(link)! })),
    ...missingPhases(timeline, story.steps).map(({ timeNs, text }) => ({ timeNs, cells: ["", text], source: "" })),
  ].sort((a, b) => a.timeNs - b.timeNs);

  const rows = timed(
    entries,
    ({ timeNs }) => timeNs,
    ({ cells }) => cells,
  );
  const fix = fixOf(story);
  return {
    heading: "What happened",
    columns: ["Time", "Request", "Description"],
    rows,
    sources: entries.map(({ source }) => source),
    ranking: latestFirst(rows),
    note: `${legendOf(story).join("; ")}.${fix === undefined ? "" : ` Usual fix: ${fix}`}`,
  };
}

/** The short explanation that opens the post-mortem. */
function answerSection(answer: Pick<Answer, "rows" | "sides" | "suspect" | "repeatedEffect">): Section {
  const { rows = [] } = answer;
  const times = formatStepTimes(rows.map(({ timeNs }) => timeNs));
  const cells = rows.flatMap((row, index) => [
    [times[index]!, rowText(row)],
    ...row.lines.map((line) => ["", `${lineLabel(row, line)}${line.text}${line.place ? ` [${line.place}]` : ""}`]),
  ]);
  const linesIn = (columns: number): string[] => answerLines(answer, columns, "  ", rowColumns(columns));
  return { heading: "In short", columns: ["When", "Description"], rows: [...cells, ...answerRows(answer)], linesIn };
}

/** A confirmed remedy may identify a suspect after the answer has been printed. */
function lateSuspectSection({ suspect }: PostMortem, printed: Answer): Section {
  const late = printed.suspect === undefined ? suspect : undefined;
  return { ...answerSection({ suspect: late }), heading: "After the reruns" };
}

function sectionsOf(postMortem: PostMortem): Section[] {
  const { story, impact, alerts, statements, remedies, note, chances, decided, trouble } = postMortem;
  return [
    story === undefined ? stepSection(postMortem) : storySection(story, postMortem),
    { heading: "Impact", columns: ["Measure", "Value"], rows: impact.map(({ what, value }) => [what, value]) },
    alertSection(alerts),
    statementSection(statements),
    {
      heading: "When the failure became inevitable",
      columns: ["Reseeded from", "Result"],
      rows: timed(
        chances.slice(0, -1),
        ({ fromNs }) => fromNs,
        ({ runs, same }) => [`${same} of ${countOf(runs, "run")} reseeded here still failed`],
      ),
      note: decided,
    },
    {
      heading: "What would have helped",
      columns: ["Outcome", "Change"],
      rows: remedyRows(remedies),
      // Without any remedy, the summary says why.
      note: trouble === null || note === undefined || remedies.length === 0 ? undefined : `${note}.`,
    },
  ];
}

interface Head {
  readonly title: string;
  readonly facts: string;
  readonly summary: string;
}

interface Page extends Head {
  readonly sections: readonly Section[];
  readonly commands: readonly { readonly heading: string; readonly lines: readonly string[] }[];
}

const openingBlocks = ({ title, facts, summary }: Head, { paint, columns }: Style): string[] => [
  `${paint.bold(wrap(title, columns))}\n${paint.dim(wrap(facts, columns))}`,
  wrap(summary, columns),
];

function asText(opening: readonly string[], { sections, commands }: Page, style: Style, mostLines: number): string {
  const { paint } = style;
  const ending = commands.map(({ heading, lines }) =>
    [paint.bold(paint.cyan(heading)), ...lines.map((line) => `  ${paint.bold(line)}`)].join("\n"),
  );
  const height = mostLines - sum([...opening, ...ending].map(heightOf));
  return [...opening, ...sectionTexts(sections, style, height), ...ending].join("\n\n");
}

function asMarkdown({ title, facts, summary, sections, commands }: Page): string {
  const cell = (text: string): string =>
    text
      .replace(/[\\`*_<>[\]|#]/g, "\\$&")
      .replace(/\s+/g, " ")
      .trim();
  const row = (cells: readonly string[]): string => `| ${cells.join(" | ")} |`;

  const parts = sections.map(withSourceColumn).map(({ heading, columns, rows, note }) => {
    const table =
      rows.length === 0
        ? []
        : [row(columns), row(columns.map(() => "---")), ...rows.map((cells) => row(cells.map(cell))), ""];
    return [`## ${heading}`, "", ...table, ...(note === undefined ? [] : [cell(note), ""])].join("\n").trimEnd();
  });
  const blocks = commands.map(({ heading, lines }) => [`## ${heading}`, "", "```sh", ...lines, "```"].join("\n"));
  return [`# ${cell(title)}`, cell(facts), cell(summary), ...parts, ...blocks].join("\n\n");
}

const CSS = `body{font:16px/1.5 system-ui,sans-serif;max-width:60rem;margin:2rem auto;padding:0 1rem;color:#1f2328;background:#fff}h1{font-size:1.6rem;margin-bottom:0}h2{font-size:1.15rem;margin-top:2rem}.facts{color:#59636e;margin-top:.25rem}
table{border-collapse:collapse;width:100%}th{text-align:left;font-weight:600;color:#59636e}td,th{padding:.35rem .75rem .35rem 0;border-bottom:1px solid #d1d9e0;vertical-align:top}td:not(:last-child):nth-child(-n+2){white-space:nowrap}code{background:#f0f2f5;padding:.2rem .4rem;border-radius:4px}
@media(max-width:40rem){td:not(:last-child):nth-child(-n+2){white-space:normal}}@media(prefers-color-scheme:dark){body{color:#e6e8eb;background:#14171a}.facts,th{color:#9aa4af}td,th{border-color:#343a41}code{background:#23282d}}`;

function asPage({ title, facts, summary, sections, commands }: Page): string {
  const text = (value: string): string => escapeHtml(value, /[&<>"]/g);
  const cells = (tag: string, row: readonly string[]): string =>
    `<tr>${row.map((value) => `<${tag}>${text(value.trim())}</${tag}>`).join("")}</tr>`;

  const parts = sections.map(withSourceColumn).map(({ heading, columns, rows, note }) => {
    const table =
      rows.length === 0
        ? ""
        : `<table><thead>${cells("th", columns)}</thead><tbody>\n${rows.map((row) => cells("td", row)).join("\n")}\n</tbody></table>`;
    return `<h2>${text(heading)}</h2>\n${table}${note === undefined ? "" : `<p>${text(note)}</p>`}`;
  });
  const blocks = commands.flatMap(({ heading, lines }) => [
    `<h2>${heading}</h2>`,
    ...lines.map((line) => `<p><code>${text(line)}</code></p>`),
  ]);
  return withPolicy(`<!doctype html>
<html lang="en">
<head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1"><meta name="color-scheme" content="light dark"><title>${text(title)}</title><style>${CSS}</style></head>
<body>
<main>
<h1>${text(title)}</h1>
<p class="facts">${text(facts)}</p>
<p>${text(summary)}</p>
${parts.join("\n")}
${blocks.join("\n")}
</main>
</body>
</html>`);
}
