/**
 * The report's timeline: the run's notable events ("moments"), such as faults, scripted operations and violations.
 * Two limits shorten it. A long script hides its later operations, except those with a `severity`, and
 * `withinLimit` caps the whole list. The last lines say what was left out.
 */
import type { ScenarioRun } from "../../app/run/run.node.ts";
import { countOf, formatTimeColumn } from "../../explain/index.ts";
import { describeLeftOut, MOST_MOMENTS, withinLimit } from "../../explain/list/moment.ts";
import { fitRows, type Paint } from "../output/terminal.ts";
import { keepingFigures } from "./wrapping.ts";

/** A longer script shows the rest only with --verbose. */
const MOST_OPERATIONS = 30;

export function timelineLines(
  { moments: allMoments, leftOut: uncollected, result }: ScenarioRun,
  { paint, columns }: { readonly paint: Paint; readonly columns: number },
  isVerbose: boolean,
): string[] {
  const hidden = new Set(
    isVerbose ? [] : allMoments.filter(({ effect }) => effect === "operation").slice(MOST_OPERATIONS),
  );
  const shown = allMoments.filter((moment) => !hidden.has(moment) || moment.severity);
  const { moments, leftOut } = withinLimit(shown, MOST_MOMENTS, uncollected);
  const times = formatTimeColumn(moments.map(({ timeNs }) => timeNs));
  const rows = moments.map(({ kind, text, severity }, index) => {
    const faultColour = kind === "fault" ? paint.yellow : undefined;
    const colour = severity || kind === "violation" ? paint.red : faultColour;
    return [`  ${paint.dim(times[index]!)}`, colour?.(text) ?? text];
  });
  const more = allMoments.length - shown.length;
  const rest = [
    describeLeftOut(leftOut),
    more > 0 ? `--verbose shows ${countOf(more, "more step")} of the script` : "",
  ];
  rows.push(...rest.filter((text) => text !== "").map((text) => ["", paint.dim(text)]));

  // Wrap without separating a figure from its unit, except for services, whose lines quote their own output.
  if (result.facts === undefined) return fitRows(rows, columns);
  return keepingFigures(columns, (keep) =>
    fitRows(
      rows.map(([time, text]) => [time!, keep(text!)]),
      columns,
    ),
  );
}
