/**
 * The terminal report of `splitbrain assess`, which runs a cluster's configuration against a table of faults. It is
 * printed in three parts as they become known: the cluster (`formatCluster`), the table (`formatTable`), and then the
 * remedies and the verdict (`formatRest`).
 *
 * A guarded row is a fault whose verdict decides the exit code. A row is "grave" if it loses writes, or the system
 * does not recover by itself. A remedy is a change of settings that is tried on the same faults. `words.ts` has the
 * wording.
 */
import type { AssessedCluster, AssessedRemedy, Assessment } from "../../app/assess/result.ts";
import type { AssessedRow } from "../../campaign/assess/rows.ts";
import { countOf } from "../../explain/index.ts";
import { programName } from "../../platform/program.ts";
import { shellQuoted } from "../../text/shell.ts";
import { alignRows, paragraph, type Paint } from "../output/terminal.ts";
import * as words from "./words.ts";

export interface Style {
  readonly paint: Paint;
  readonly columns: number;
}

const markOf = ({ verdict, isGuarded }: AssessedRow): string =>
  isGuarded ? { pass: "•", fail: "✗", unknown: "?" }[verdict] : " ";

function tableLines(assessment: Assessment, { paint }: Style): string[] {
  // A row takes as many lines as its tallest cell.
  const lines = assessment.rows.flatMap((row) => {
    const title = [`${markOf(row)} ${row.title}`, ...words.operatorLines(row).map((line) => `  ${line}`)];
    const cells = [title, ...words.cellsOf(row, assessment).map((cell) => cell.lines)];
    const height = Math.max(...cells.map(({ length }) => length));
    return Array.from({ length: height }, (_, index) => ({ row, cells: cells.map((cell) => cell[index] ?? "") }));
  });

  const [first, ...heads] = words.headsOf(assessment);
  const [head, ...body] = alignRows([[`  ${first}`, ...heads], ...lines.map(({ cells }) => cells)]);
  const painted = body.map((line, index) => {
    const { row } = lines[index]!;
    if (row.isGuarded && row.verdict === "fail") return paint.red(line);
    return words.isGrave(row) ? paint.yellow(line) : line;
  });
  return [paint.dim(head!), ...painted];
}

export function formatCluster(cluster: AssessedCluster, { paint, columns }: Style): string {
  const facts = words
    .factRows(cluster)
    .map(([name, mark, value]) => paragraph(value, columns, `  ${name.padEnd(15)}${mark.padEnd(13)}`));
  return [
    paint.bold(words.titleOf(cluster)),
    ...facts,
    ...words.setupLines(cluster).map((line) => paragraph(line, columns)),
    ...(cluster.caveats ?? []).map(({ text }) => paint.yellow(paragraph(text, columns, "! "))),
    ...(words.hasUncounted(cluster) && cluster.clusterScenario ? ["", cluster.clusterScenario.trim()] : []),
    "",
  ].join("\n");
}

/**
 * One line for each failed check, which names its first row and counts the others. Guarded and unguarded rows get
 * separate lines. Only the HTML page lists every row.
 */
function findingLines(assessment: Assessment, columns: number): string[] {
  const findings = words.findingsOf(assessment);
  return findings.flatMap((finding) => {
    const { row, name, text } = finding;
    const [first, ...others] = findings.filter((other) => other.name === name && other.row.isGuarded === row.isGuarded);
    if (finding !== first) return [];

    const more = others.length === 0 ? "" : ` and ${countOf(others.length, "more row")}`;
    const line = `${row.title}${more}${row.isGuarded ? "" : " (not guarded)"}: ${text}`;
    return paragraph(line, columns, `${row.isGuarded ? markOf(row) : "!"} `);
  });
}

export function formatTable(assessment: Assessment, style: Style): string {
  const { paint, columns } = style;
  const findings = findingLines(assessment, columns);
  const remarks = assessment.remarks.map((remark) =>
    paragraph(words.remarkText(assessment, remark), columns, remark.severity === "note" ? "note: " : "warning: ", "  "),
  );
  const legend = [words.GUARDED, ...words.legendOf(assessment)].join(" ");

  const blocks = [
    tableLines(assessment, style),
    [paint.dim(paragraph(legend, columns))],
    [...findings, ...words.rowNotes(assessment).map((text) => paragraph(text, columns, "! "))],
    remarks,
  ];
  const paragraphs = blocks.filter((lines) => lines.length > 0).map((lines) => lines.join("\n"));
  return `${paragraphs.join("\n\n")}\n`;
}

function remedyLines(remedy: AssessedRemedy, assessment: Assessment, { paint, columns }: Style): string {
  const changes = words.changeLines(remedy, assessment).map(({ isGain, text, pairs }) => {
    const line = `${pairs.map(([{ title }]) => title).join(", ")}: ${text}`;
    return (isGain ? paint.green : paint.red)(paragraph(line, columns, isGain ? "  + " : "  − "));
  });
  const cost = remedy.cost === undefined ? "" : ` Known cost: ${remedy.cost}.`;
  return [
    paint.bold(remedy.name) + words.triedText(remedy, assessment),
    ...changes,
    paragraph(`${words.latencyText(remedy, assessment)}${cost}`, columns, "  "),
    paragraph(words.editText(remedy), columns, "  "),
  ].join("\n");
}

export function verdictLine(assessment: Assessment, { paint, columns }: Style): string {
  const { verdict, interrupted } = assessment;
  const word = interrupted && verdict !== "fail" ? "UNKNOWN" : verdict.toUpperCase();
  let colour = paint.yellow;
  if (words.isClean(assessment)) colour = paint.green;
  else if (word === "FAIL") colour = paint.red;
  return paragraph(`${word}: ${words.verdictText(assessment)}`, columns).replace(word, colour(paint.bold(word)));
}

export function formatRest(assessment: Assessment, style: Style): string {
  const { remedies, rows, files } = assessment;
  const helpful = remedies.filter(words.hasGain).map((remedy) => remedyLines(remedy, assessment, style));
  const unhelpfulText = words.withoutGainText(assessment);

  // The row to suggest for a replay. Row 0 has no fault, so the last resort is row 1.
  const example = rows.find((row) => row.isGuarded && row.verdict === "fail") ?? rows.find(words.isGrave) ?? rows[1]!;
  const limit = words.suggestedLimit(assessment);
  const nextSteps = [
    ...(limit === undefined ? [] : [["to fail", `add --expect "${limit}"`]]),
    ...(files!.cluster === undefined ? [] : [["cluster", `${files!.cluster}, to correct and assess`]]),
    ["page", files!.page],
    ["scenarios", `${files!.scenarios}, one for each row`],
    ["replay", `${programName()} view ${shellQuoted(example.file!)}`],
  ];

  // `formatCluster` has already printed the scenario of a cluster with uncounted servers.
  const showsScenario = words.isOfOtherCluster(assessment) && !words.hasUncounted(assessment);
  return [
    ...(helpful.length > 0 ? ["What each remedy gains (+) and costs (−), by itself:", ...helpful] : []),
    ...(unhelpfulText === undefined ? [] : [paragraph(unhelpfulText, style.columns)]),
    ...(showsScenario && assessment.clusterScenario ? [assessment.clusterScenario.trim()] : []),
    verdictLine(assessment, style),
    alignRows(nextSteps)
      .map((line) => `  ${line}`)
      .join("\n"),
  ].join("\n\n");
}
