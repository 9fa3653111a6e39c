/**
 * The terminal report of a design search, which compares candidate configurations: the answer, and one ranked
 * table.
 *
 * A row is one design. `objective` is the metric that ranks them, and `against` is a second metric shown beside it.
 * `survive` is set if the designs are also tested under failures. A row's `standing` is its group, such as "best",
 * "tied" (with the best), "behind", or "missed" (it missed a constraint).
 */
import type { DesignSweep } from "../../campaign/design/design.ts";
import { LEADING_CELLS } from "../../campaign/design/race.ts";
import type { RankedCell, Ranking } from "../../campaign/design/ranking.ts";
import { answerOf, estimateText, methodOf, reasonOf, worstText } from "../../campaign/design/words.ts";
import { countOf, formatCount } from "../../explain/index.ts";
import { fitRows, wrap, type Paint } from "../output/terminal.ts";

interface Style {
  readonly paint: Paint;
  readonly columns: number;
}

const MOST_ROWS = 20;
/** In a longer table, each group of losers shows its best rows. */
const ROWS_PER_GROUP = 5;
/** A wider label goes in the last column, which wraps. */
const WIDEST_LABEL = 30;

/** The scenario's question (`asks`), if it has one, then the answer in bold, then the details. */
export function answerSection(plan: DesignSweep, ranking: Ranking, { paint, columns }: Style): string {
  const [answer = "", ...details] = answerOf(plan, ranking);
  const lines = [plan.design.asks ?? "", answer, details.join(" ")].map((text) => wrap(text, columns));
  return lines.with(1, paint.bold(lines[1]!)).filter(Boolean).join("\n");
}

/** A long table keeps its leading rows, and the first few of each standing. The rows are sorted by standing. */
function shownRows({ rows }: Ranking): readonly RankedCell[] {
  if (rows.length <= MOST_ROWS) return rows;
  // A row is among the first of its group if the row `ROWS_PER_GROUP` above it belongs to another.
  return rows.filter(({ standing }, at) => at < LEADING_CELLS || rows[at - ROWS_PER_GROUP]!.standing !== standing);
}

export function rankingSection(plan: DesignSweep, ranking: Ranking, { paint, columns }: Style): string {
  const { objective, against, survive } = plan.design;
  const shown = shownRows(ranking);
  const hasShortLabels = shown.every(({ label }) => label.length <= WIDEST_LABEL);
  const rankOf = (row: RankedCell): string => {
    if (row.standing === "missed" || row.standing === "unknown") return row.standing === "missed" ? "✗" : "?";
    return row.standing === "tied" ? "1" : formatCount(ranking.rows.indexOf(row) + 1);
  };

  const tableColumns: [isShown: boolean, title: string, text: (row: RankedCell) => string][] = [
    [true, "  #", (row) => `  ${rankOf(row)}`],
    [hasShortLabels, "design", ({ label }) => label],
    [true, objective.metric, (row) => estimateText(objective, row.objective)],
    [survive !== undefined, "worst case", (row) => worstText(plan, row)],
    [shown.some((row) => row.against), against.metric, (row) => estimateText(against, row.against)],
    [true, "seeds", ({ runs }) => formatCount(runs.length)],
  ];

  const visibleColumns = tableColumns.filter(([isShown]) => isShown);
  const titles = [...visibleColumns.map(([, title]) => title), hasShortLabels ? "result" : "design and result"];
  const rows = shown.map((row) => [
    ...visibleColumns.map(([, , text]) => text(row)),
    `${hasShortLabels ? "" : `${row.label}: `}${reasonOf(plan, ranking, row)}`,
  ]);

  const [heading = "", ...lines] = fitRows([titles, ...rows], columns);
  const hidden = ranking.rows.length - shown.length;
  const omissionNote = hidden > 0 ? [`The page and the JSON result rank ${countOf(hidden, "more design")}.`] : [];
  const method = wrap([...omissionNote, ...methodOf(plan, ranking)].join(" "), columns - 2, "  ");
  return [paint.bold(paint.cyan("Ranking")), paint.dim(heading), ...lines, `  ${paint.dim(method)}`].join("\n");
}

/** `30 designs (3 best, 20 behind, 7 missed a constraint)`. */
export function standingsText({ rows }: Ranking): string {
  const words = {
    best: "best",
    tied: "tied with it",
    qualified: "qualified",
    behind: "behind",
    unknown: "unknown",
    missed: "missed a constraint",
  };
  const counts = Object.entries(words).flatMap(([standing, word]) => {
    const { length } = rows.filter((row) => row.standing === standing);
    return length === 0 ? [] : `${formatCount(length)} ${word}`;
  });
  return `${countOf(rows.length, "design")} (${counts.join(", ")})`;
}
