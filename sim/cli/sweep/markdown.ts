/** A sweep's comparison as Markdown, to paste into a design document. It has a column for each cell. */
import { basename } from "node:path";
import type { Swept } from "../../app/sweep/sweep.node.ts";
import type { ClaimedGuarantee } from "../../campaign/sweep/held.ts";
import { shownUnitOf } from "../../campaign/sweep/names.ts";
import { cellName } from "../../campaign/sweep/over-time.ts";
import type { SweepPage } from "../../campaign/sweep/page-data.ts";
import { assumesText, setupRows } from "../../campaign/sweep/setup-words.ts";
import { shownMetrics } from "../../campaign/sweep/shown.ts";
import { preferenceOf } from "../../campaign/sweep/summary.ts";
import type { SweptCell } from "../../campaign/sweep/sweep.ts";
import { countOf, formatCount } from "../../explain/index.ts";
import { metricTitle } from "../../explain/metric-titles.ts";
import { noiseLegend, noiseMark, seedsText, UNKNOWN_NOTE } from "../../explain/noise.ts";
import { codeCell, tableCell } from "../output/github.ts";
import { figureText, legendOf } from "./comparison.ts";

/** A wider table continues below. */
const MAX_COLUMNS = 8;

/** `page` has the title, the notes and the command, with their secrets masked. */
export function markdownOf(swept: Swept, page: SweepPage): string {
  const { planned, campaign, json } = swept;
  const { cells } = campaign.report;
  const metrics = shownMetrics(planned.sweep, cells).filter((metric) => Object.hasOwn(page.metrics, metric));
  const names = cells.map((cell) => cellName(cell) || planned.protocol);
  const setup = setupRows(planned.sweep, cells).map(([topic, lines]) => `${topic}: ${lines.join("; ")}`);
  const hasUnknown = cells.some((cell) =>
    metrics.some((name) => cell.metrics[name]?.difference?.noise.type === "unknown"),
  );
  const interrupted = campaign.isInterrupted ? " The sweep was interrupted." : "";

  const blocks = [
    // Only a `#` at the end would close the heading. One in an address must stay as it is.
    `# ${tableCell(page.title).replace(/#$/, "\\#")}`,
    paragraph(page.description),
    ...tablesOf(["", ...names.map(tableCell)], [...metricRows(metrics, cells), ...designRows(swept)]),
    paragraph(legendOf(metrics, cells, true)),
    cells.length > 1 ? paragraph(`${noiseLegend(names[0]!)} ${SEEDS_LEGEND} ${hasUnknown ? UNKNOWN_NOTE : ""}`) : "",
    json.files.figure === undefined ? "" : `![The cells over time](${linkTo(json.files.figure)})`,
    ...listSection("Failures", page.failures),
    ...listSection("Notes", page.notes ?? []),
    ...listSection("Setup", [...page.facts, ...setup]),
    paragraph(`Result: ${page.outcomes}.${interrupted} To repeat it with Splitbrain ${page.program}:`),
    // Indented, so that no text in the command can end the block.
    page.command.replace(/^/gm, "    "),
  ];
  return `${blocks.filter((block) => block !== "").join("\n\n")}\n`;
}

const SEEDS_LEGEND = "The number of seeds in an entry would resolve a true difference of the observed size.";

function metricRows(metrics: readonly string[], cells: readonly SweptCell[]): string[][] {
  return metrics.map((metric) => [
    `${tableCell(metricTitle(metric))} (${codeCell(metric)})`,
    ...cells.map((cell) => entryOf(metric, cell)),
  ]);
}

/** `1.95s (1.83s to 2.12s), **worse by 463ms**`. */
function entryOf(metric: string, cell: SweptCell): string {
  const text = tableCell(figureText(metric, cell, true, " to "));
  const difference = cell.metrics[metric]?.difference;
  if (difference === undefined) return text;

  const mark = tableCell(noiseMark(difference, shownUnitOf(metric), preferenceOf(metric)));
  if (difference.noise.type === "clear") return `${text}, **${mark}**`;
  const seeds = seedsText(difference.noise);
  return `${text}, ${mark}${seeds && ` (needs ${seeds})`}`;
}

/** A variant inherits its base's claims, whether or not it keeps them. So each comes with what the runs showed. */
function claimText({ name, limit }: ClaimedGuarantee, { samples, runs }: SweptCell): string {
  const claim = codeCell(limit === undefined ? name : `${name} ${limit}`);
  const counts = samples.checks.get(name);
  if (counts === undefined) return `${claim} (not checked)`;

  const total = countOf(runs, "run");
  if (counts.violated > 0) return `${claim} (**violated in ${formatCount(counts.violated)} of ${total}**)`;
  return `${claim} (checked in ${formatCount(counts.checked)} of ${total})`;
}

/** What each design claims and assumes, and whether its runs passed. */
function designRows({ planned, campaign }: Swept): string[][] {
  const { cells } = campaign.report;
  const { setups = [] } = planned.sweep;
  const guarantees = setups.map(
    (setup, at) => setup.guarantees.map((claim) => claimText(claim, cells[at]!)).join(", ") || "none",
  );
  const assumptions = setups.map((setup) => assumesText(setup) || "none declared");
  const passed = cells.map(({ kinds, runs }) => `${formatCount(kinds.pass)} of ${formatCount(runs)}`);
  return [
    ["Guarantees that it claims", ...guarantees],
    ["Bounds on time that it assumes", ...assumptions.map(tableCell)],
    ["Runs that passed", ...passed],
  ];
}

/** Each table repeats the first column. */
function tablesOf(heading: readonly string[], rows: readonly (readonly string[])[]): string[] {
  const lines = [heading, heading.map(() => "---"), ...rows];
  const tables: string[] = [];
  for (let from = 1; from < heading.length; from += MAX_COLUMNS) {
    const parts = lines.map((line) => [line[0], ...line.slice(from, from + MAX_COLUMNS)]);
    tables.push(parts.map((entries) => `| ${entries.join(" | ")} |`).join("\n"));
  }
  return tables;
}

function listSection(title: string, items: readonly string[]): string[] {
  return items.length === 0 ? [] : [`## ${title}`, items.map((item) => `- ${paragraph(item)}`).join("\n")];
}

/** Text between backticks becomes code. Nothing else becomes markup, and its start opens no heading, list or quote. */
function paragraph(text: string): string {
  const parts = text.trim().split(/`([^`]+)`(?!`)/);
  const escaped = parts.map((part, index) => (index % 2 === 0 ? tableCell(part) : `\`${part.replace(/\s+/g, " ")}\``));
  return escaped
    .join("")
    .replace(/^[#>+=-]/, "\\$&")
    .replace(/^(\d+)([.)])(?= |$)/, "$1\\$2");
}

/** The figure is in the same folder. */
const linkTo = (path: string): string => `<${encodeURIComponent(basename(path))}>`;
