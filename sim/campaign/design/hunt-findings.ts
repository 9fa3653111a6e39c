/**
 * Describes what the hunts of a design search found. A design search ranks configurations (cells), and a hunt runs one
 * under random faults. The winner (`best`) is hunted to test the constraints that are consistency levels or limits of
 * zero, such as `writes.lost == 0`. If it breaks one, its rivals are hunted too.
 */
import { knownLevel } from "../../check/known-levels.ts";
import { figure } from "../../explain/estimates.ts";
import { countOf, listOf } from "../../explain/index.ts";
import { shellQuoted } from "../../text/shell.ts";
import type { Outcome } from "../jobs/job.ts";
import { resultName, shownUnitOf } from "../sweep/names.ts";
import { violatesInvariant } from "./candidate.ts";
import type { DesignSweep } from "./design.ts";
import type { RankedCell, Ranking } from "./ranking.ts";
import { breakingRun, huntedIn } from "./winner-hunt.ts";

export const quoted = (names: readonly string[]): string => listOf(names.map((name) => `\`${name}\``));

const huntedConstraintsOf = (plan: DesignSweep, row?: { readonly cell: number }): readonly string[] =>
  row ? huntedIn(plan.cells[row.cell]!) : [];

const isLevel = (name: string): boolean => knownLevel(name) !== undefined;

/** The runs that were not aborted. Only those have `qualifiers`, which list the unmet and skipped checks. */
const completed = (runs: readonly Outcome[]): Outcome[] => runs.filter(({ qualifiers }) => qualifiers !== undefined);

/** The number of runs in which the constraint was checked, and held. */
const countHeld = (name: string, runs: readonly Outcome[]): number =>
  completed(runs).filter(({ metrics, qualifiers }) => {
    if (!isLevel(name)) return metrics[resultName(name)] === 0;
    const { unmet = [], skipped = [] } = qualifiers!;
    return ![...unmet, ...skipped].some((check) => check.name === name);
  }).length;

/** The winner's constraints that its hunt broke, each with a clause: "had `writes.lost` 3 (seed 2)". */
export function brokenLimits(plan: DesignSweep, { best, hunt }: Ranking): { metric: string; text: string }[] {
  return huntedConstraintsOf(plan, best).flatMap((metric) => {
    const run = breakingRun(metric, completed(hunt));
    if (run === undefined) return [];
    const value = run.metrics[resultName(metric)];
    const what =
      isLevel(metric) || value == null
        ? `violated ${quoted([metric])}`
        : `had ${quoted([metric])} ${figure(value, shownUnitOf(metric))}`;
    return { metric, text: `${what} (seed ${run.seed})` };
  });
}

/** What the hunt found besides a broken limit, which is in the answer's first sentence. */
export function huntSentences(plan: DesignSweep, ranking: Ranking): string[] {
  const { best, hunt } = ranking;
  if (hunt.length === 0) return [];
  const unbroken = huntedConstraintsOf(plan, best).filter((metric) => !breakingRun(metric, completed(hunt)));
  const sentences = unbroken.map((metric) => {
    const runs = countHeld(metric, hunt);
    if (runs === 0) {
      return `A short hunt could not measure ${quoted([metric])} under random faults, so hunt this design yourself.`;
    }
    const held = isLevel(metric) ? "held" : "stayed at 0";
    return `${quoted([metric])} also ${held} in a short hunt of ${countOf(runs, "run")} with random faults.`;
  });
  return [...sentences, ...violationOf(plan, ranking)];
}

const underFaults = ({ cells }: DesignSweep, { best }: Ranking): string =>
  `Under random faults, ${cells.length > 1 ? best?.label : "it"}`;

function violationOf(plan: DesignSweep, ranking: Ranking): string[] {
  const run = ranking.hunt.find(violatesInvariant);
  return run
    ? [`${underFaults(plan, ranking)} violated the invariant "${run.failures[0]?.name}" (seed ${run.seed}).`]
    : [];
}

/** A warning for each failure in the winner's hunt, with the flags that repeat it. */
export function huntWarnings(plan: DesignSweep, ranking: Ranking): string[] {
  const flags = (plan.cells[ranking.best?.cell ?? -1]?.hunt ?? []).map(
    ({ path, value }) => ` --set ${shellQuoted(`${path}=${value}`)}`,
  );
  const repeat = `To repeat it, run the best design with \`--seed SEED${flags.join("")}\`.`;
  const broken = brokenLimits(plan, ranking).map(({ text }) => `${underFaults(plan, ranking)} ${text}.`);
  return [...broken, ...violationOf(plan, ranking)].map((text) => `${text} ${repeat}`);
}

/** The first rival whose constraints were checked and held in its hunt. */
export function resistantRival(plan: DesignSweep, { rows, rivalHunts }: Ranking): RankedCell | undefined {
  const resistant = rivalHunts.find(
    (hunt) =>
      !hunt.runs.some(violatesInvariant) &&
      huntedConstraintsOf(plan, hunt).every(
        (metric) => !breakingRun(metric, hunt.runs) && countHeld(metric, hunt.runs) > 0,
      ),
  );
  return rows.find(({ cell }) => cell === resistant?.cell);
}
