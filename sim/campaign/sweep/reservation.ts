/**
 * The caveats of a sweep that passed. A reservation goes into the verdict line, as in "PASS, but …". A gap is a
 * check that some runs skipped, and the lesser ones are listed under "Not tested".
 *
 * A cell is one combination of the sweep's settings. Each is its own system and has its own ledger, so a check that
 * ran in one cell does not make up for another cell that skipped it.
 */
import { checkLabel } from "../../explain/remarks/checks.ts";
import { countOf } from "../../text/units.ts";
import { recommendedIn } from "../design/certainty.ts";
import { lesserGaps } from "../ledger/gaps.ts";
import type { CountedGap } from "../ledger/ledger.ts";
import { gapTexts, neverCheckedRemarks } from "../ledger/words.ts";
import { sweepVerdict, type SweepReport, type SweptCell } from "./sweep.ts";

/** The cells that a pass vouches for. */
function passedCells(report: SweepReport): readonly SweptCell[] {
  const { cells, ranking } = report;
  if (sweepVerdict(report) !== "pass") return [];
  return ranking ? recommendedIn(ranking).map(({ cell }) => cells[cell]!) : cells;
}

const counted = (texts: readonly string[]): [text: string, count: number][] =>
  [...new Set(texts)].map((text) => [text, texts.filter((other) => other === text).length]);

/**
 * A clause for each reservation in the runs and for each check that never ran, with the number of cells affected.
 */
export function sweepReservations(report: SweepReport): string[] {
  const cells = passedCells(report);
  const share = (count: number): string =>
    `in ${count} of ${countOf(cells.length, report.ranking ? "recommended design" : "cell")}`;
  const found = cells.flatMap(({ samples }) =>
    samples.tally.remarks.filter(({ severity }) => severity === "reservation"),
  );
  const unchecked = cells.flatMap(({ samples }) => neverCheckedRemarks(samples.ledger));
  return [
    ...counted(found.map(({ text }) => text)).map(([text, count]) => `${text} ${share(count)}`),
    ...counted(unchecked.map(({ text }) => text)).map(([text, count]) =>
      count < cells.length ? `${share(count)}, ${text}` : text,
    ),
  ];
}

/** A clause that starts with ", but", or nothing. */
export function sweepReservation(report: SweepReport): string {
  const clauses = sweepReservations(report);
  return clauses.length === 0 ? "" : `, but ${clauses.join("; also, ")}`;
}

/** The lesser gaps, with the runs of all cells that have them. `protocol` is a name or a module's path. */
export function sweepGaps(report: SweepReport, protocol: string): string[] {
  const gaps = new Map<string, CountedGap>();
  for (const { samples } of passedCells(report)) {
    // A name without a dot or a slash is that of a bundled protocol.
    for (const gap of lesserGaps(samples.ledger, /[./]/.test(protocol))) {
      const key = `${checkLabel(gap)} ${gap.reason}`;
      const { runs = 0, withinMs = 0 } = gaps.get(key) ?? {};
      gaps.set(key, { ...gap, runs: runs + gap.runs, withinMs: Math.max(withinMs, gap.withinMs ?? 0) });
    }
  }
  return gapTexts([...gaps.values()]);
}
