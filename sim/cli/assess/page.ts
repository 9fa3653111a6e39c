/**
 * The HTML page of an assessment: a table with a row for each fault, and a column for each kind of harm and for each
 * remedy that helped. A row links to its replay, in a viewer that is written beside the page.
 *
 * A remedy is a change of settings that is tried on the same faults. The exit code depends only on the rows with
 * `isGuarded`, so only those show a verdict. A row's figures are ranges `[least, most]` over its runs, so `[1]` is
 * the worst. `markup` is a template tag that escapes its values, and leaves out `false`.
 */
import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { deflateRawSync } from "node:zlib";
import { addressBeside } from "../../../viz/compare/address.ts";
import { addressOf, inFragment } from "../../../viz/model/navigation/origin.ts";
import { withPolicy } from "../../../viz/policy.node.ts";
import type { Assessed } from "../../app/assess/assess.node.ts";
import type { AssessedRemedy, Assessment } from "../../app/assess/result.ts";
import { writeWhole } from "../../app/files/output.node.ts";
import { RECOVERIES, type AssessedRow } from "../../campaign/assess/rows.ts";
import { packagePath } from "../../platform/package.node.ts";
import { isAsyncNode } from "../../runtime/async-node.ts";
import { UsageError } from "../exit.ts";
import { carriedRun, pageOf as viewerOf } from "../export/page.ts";
import { Html, markup, pageText, section, type Content } from "../hunt/page-html.ts";
import * as words from "./words.ts";

const styles = (): string =>
  ["tokens", "document", "assessment"]
    .map((name) => readFileSync(packagePath("viz", "style", `${name}.css`), "utf8"))
    .join("");

/** The clipboard needs a secure context, so the text is also selected for copying by hand. */
const COPY = `
const [button, text] = ["copy", "markdown"].map((id) => document.getElementById(id));
button.onclick = async () => {
  try {
    await navigator.clipboard.writeText(text.value);
    button.textContent = "Copied";
  } catch {
    text.hidden = false;
    text.select();
  }
};`;

/** Makes a link to a row's replay, or to two side by side. */
type Linker = (label: string, row: AssessedRow, beside?: AssessedRow) => Content;

/** The replay's address, which contains the row's compressed scenario and the seed of its worst run. */
function addressOfRow({ scenario, seed }: AssessedRow): string {
  return addressOf({ type: "scenario", packed: deflateRawSync(scenario, { level: 9 }).toString("base64url"), seed });
}

function linkerFor(viewer: string | undefined): Linker {
  return (label, row, beside) => {
    if (viewer === undefined) return label;
    const address = beside ? addressBeside(addressOfRow(row), addressOfRow(beside)) : addressOfRow(row);
    return markup`<a href="./${encodeURIComponent(viewer)}${inFragment(address)}">${label}</a>`;
  };
}

/** Text between backticks is code. */
const withCode = (text: string): Content =>
  text.split("`").map((part, index) => (index % 2 ? markup`<code>${part}</code>` : part));

/**
 * A sort key, whose numbers are compared in order. Higher is more severe:
 * 1. a guarded row has failed;
 * 2. the fault is modelled;
 * 3. writes are lost from the start of the run, or since the last save, and then how many;
 * 4. how the outage ends: by itself, at the repair, or never;
 * 5. the longest time without a successful write.
 */
function severityOf({ isGuarded, verdict, notModelled, lost, writes, recovery }: AssessedRow): number[] {
  const hasFailed = Number(isGuarded && verdict === "fail");
  const loss = [Number(lost?.isFromStart ?? 0), Number(lost?.sinceSaveNs !== undefined), lost?.count[1] ?? 0];
  const outage = [writes?.recovery ?? "itself", recovery].map((kind) => RECOVERIES.indexOf(kind));
  return [hasFailed, Number(!notModelled), ...loss, ...outage, writes?.wholeNs[1] ?? 0];
}

function mostSevereFirst(a: AssessedRow, b: AssessedRow): number {
  const severityOfA = severityOf(a);
  const differences = severityOf(b).map((value, index) => value - severityOfA[index]!);
  return differences.find(Boolean) ?? 0;
}

/** What a remedy changed in one row. Each change links to the runs without and with the remedy. */
function remedyCell({ changes, rows }: AssessedRemedy, before: AssessedRow, link: Linker): Content {
  const after = rows.find(({ name }) => name === before.name);
  if (after === undefined || after.notModelled) {
    return markup`<td class="absent">${after ? "not modelled" : "not tried"}</td>`;
  }

  const lines = changes
    .filter(({ row }) => row === before.name)
    .map(({ figure, isGain }) => {
      const [label, textOf] = words.FIGURE_WORDS[figure];
      const change = link(textOf(after), before, after);
      return markup`<div class="${isGain ? "gain" : "cost"}">${isGain ? "+" : "−"} ${label}: ${change}</div>`;
    });
  return markup`<td class="remedy">${lines}</td>`;
}

function tableOf(assessment: Assessment, link: Linker): Content {
  const remedies = assessment.remedies.filter(words.hasGain);
  const sorted = assessment.rows.toSorted(mostSevereFirst);
  const stacked = (lines: readonly string[]) => lines.map((line) => markup`<div>${line}</div>`);

  const rows = sorted.map((row) => {
    const cells = words
      .cellsOf(row, assessment)
      .map(({ tone, lines }) => markup`<td class="${tone}">${stacked(lines)}</td>`);
    const verdictMark = row.verdict === "pass" ? "•" : markup`<b class="chip is-${row.verdict}">${row.verdict}</b>`;
    const mark = row.isGuarded && verdictMark;
    const title = markup`<th scope="row">${link(row.title, row)} ${mark}${stacked(words.operatorLines(row))}</th>`;
    return markup`<tr>${title}${cells}${remedies.map((remedy) => remedyCell(remedy, row, link))}</tr>`;
  });

  const heads = [
    ...words.headsOf(assessment),
    ...remedies.map(({ name }, index) => markup`with <a href="#remedy-${index}">${name}</a>`),
  ];
  const head = heads.map((title) => markup`<th scope="col">${title}</th>`);
  return markup`<div class="scroll" tabindex="0"><table><thead><tr>${head}</tr></thead><tbody>${rows}</tbody></table></div>`;
}

function remedyOf(remedy: AssessedRemedy, assessment: Assessment, index: number): Content {
  const cost = remedy.cost !== undefined && ` Known cost: ${remedy.cost}.`;
  return markup`<h3 id="remedy-${index}">${remedy.name}</h3><p>${withCode(words.editText(remedy))}</p>
<p class="dim">${words.latencyText(remedy, assessment)}${cost}</p>`;
}

function factsOf(assessment: Assessment): Content {
  const items = words.factRows(assessment).map(([name, mark, value], index) => {
    // `readAt` is where the fact was read from. A fact without it is only assumed.
    const chip = markup`<span class="chip${!assessment.facts![index]!.readAt && " is-unknown"}">${mark}</span>`;
    return markup`<dt class="dim">${name}</dt><dd>${chip}</dd><dd>${value}</dd>`;
  });
  return items.length > 0 && markup`<dl class="facts">${items}</dl>`;
}

/** `viewer`: the name of the file that replays runs, if there is one. */
export function pageOf(assessment: Assessment, viewer: string | undefined): string {
  const link = linkerFor(viewer);
  const paragraphs = (lines: readonly string[], tone = "") =>
    lines.map((line) => markup`<p class="${tone}">${withCode(line)}</p>`);

  const findings = words.findingsOf(assessment).map(({ row, text }) => markup`<p>${link(row.title, row)}: ${text}</p>`);
  const remedies = [
    assessment.remedies.filter(words.hasGain).map((remedy, index) => remedyOf(remedy, assessment, index)),
    paragraphs([words.withoutGainText(assessment) ?? []].flat()),
  ];
  const comparisonNote =
    viewer && " A change in the table opens the worst runs without and with the remedy, side by side.";

  const { verdict, clusterScenario } = assessment;
  const hasReservations = !words.isClean(assessment) || assessment.rows.some(({ lost }) => lost?.count[1]);
  // A pass with reservations, such as lost writes, gets the colour of "unknown".
  const tone = verdict === "pass" && hasReservations ? "unknown" : verdict;
  const markdown = new Html(words.markdownOf(assessment).replaceAll("&", "&amp;").replaceAll("<", "&lt;"));

  const body = markup`<h1>${words.titleOf(assessment)}</h1>${factsOf(assessment)}
${paragraphs(words.setupLines(assessment), "dim")}
<p><b class="chip is-${tone}">${verdict.toUpperCase()}</b> ${words.verdictText(assessment)}</p>
${tableOf(assessment, link)}
<p><button id="copy" type="button">Copy as Markdown</button>${viewer && " Click a fault to replay its worst run."}</p>
<textarea id="markdown" aria-label="The table as Markdown" rows="8" cols="40" readonly hidden>${markdown}</textarea>
${paragraphs(words.rowNotes(assessment))}${paragraphs([words.GUARDED, ...words.legendOf(assessment)], "dim")}
${section("Violations", findings)}
${section("Remedies", remedies, `Each was tried by itself, and an empty cell means no clear change.${comparisonNote ?? ""}`)}
${section("Notes", paragraphs(assessment.remarks.map((remark) => words.remarkText(assessment, remark))))}
${section("This cluster as a scenario", clusterScenario && markup`<pre>${clusterScenario}</pre>`)}
<script>${new Html(COPY)}</script>`;
  return withPolicy(pageText(words.titleOf(assessment), body, styles()));
}

/** Returns the viewer's file name. Undefined if a browser cannot repeat the runs, or the viewer would be too large. */
function writeViewer({ assessment, loaded }: Assessed): string | undefined {
  if (isAsyncNode(loaded.scenario.protocol)) return undefined;
  const file = `${assessment.files.scenarios}.replay.html`;
  try {
    writeWhole(file, viewerOf(carriedRun(loaded, "")), "the replay");
    return basename(file);
  } catch (error) {
    if (error instanceof UsageError) return undefined;
    throw error;
  }
}

export function writePage(assessed: Assessed): void {
  writeWhole(assessed.assessment.files.page, pageOf(assessed.assessment, writeViewer(assessed)), "the page");
}
