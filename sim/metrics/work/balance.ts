/**
 * The *balance* of one kind of work, such as jobs: how many items were accepted in a run, and what became of them. It
 * also defines the metrics `work.NAME.accepted`, `work.NAME.lost` and so on.
 */
import { sumBy } from "../../data/sum.ts";
import type { Work } from "../../protocol/work.ts";
import type { MetricInfo, MetricValues } from "../metric.ts";

export type DeclaredWork = { readonly [name: string]: Work };

export const BAD_OUTCOMES = ["failed", "canceled", "lost"] as const;

/** The items that one event ended without completing them. */
export interface Ending {
  readonly outcome: (typeof BAD_OUTCOMES)[number];
  /** Absent for items that the protocol no longer holds. */
  readonly event?: string | undefined;
  /** As in "3 jobs were dead-lettered". */
  readonly words: string;
  readonly count: number;
}

/** `accepted` is the sum of `completed`, the endings and `open`. */
export interface WorkBalance {
  readonly name: string;
  readonly noun: string;
  readonly verb: string;
  readonly accepted: number;
  readonly completed: number;
  readonly endings: readonly Ending[];
  readonly open: number;
  /** The open items that are far older than completed ones took, or past their deadline. */
  readonly overdue: number;
  /** The open items that are older than fast ones took. Many of them are a backlog. */
  readonly waiting: number;
  /** The age of the oldest open item, or 0. */
  readonly oldestNs: number;
}

/** The traits of each metric. `that` completes its summary: "The number of items … that were accepted". */
const FIGURES = {
  accepted: { that: "were accepted" },
  completed: { isWelcome: true, that: "completed" },
  failed: { kind: "endings", isHarmful: true, that: "failed, and were not retried afterwards" },
  canceled: { that: "a user or a policy ended" },
  lost: { kind: "endings", isHarmful: true, that: "were dropped silently" },
  open: { isHarmful: true, that: "were still open at the end" },
  overdue: { isHarmful: true, that: "were open and overdue at the end" },
} as const;

export type WorkFigure = keyof typeof FIGURES;
export const WORK_FIGURES = Object.keys(FIGURES) as WorkFigure[];

export const workMetric = (name: string, figure: WorkFigure): string => `work.${name}.${figure}`;

/** The names of those metrics, as a pattern. */
export const WORK_METRIC = `^work\\.([A-Za-z][A-Za-z0-9_-]*)\\.(${WORK_FIGURES.join("|")})$`;
const WORK_NAME = new RegExp(WORK_METRIC);

/** What a name means if it has the form `work.jobs.open`. */
export function workInfo(metric: string): MetricInfo | undefined {
  const [, name, figure] = WORK_NAME.exec(metric) ?? [];
  if (name === undefined) return undefined;
  const { that, ...traits } = FIGURES[figure as WorkFigure];
  const summary = `The number of items of the work “${name}” that ${that}.`;
  return { unit: "count", ...traits, counted: { things: name, that }, summary };
}

export function workInfos(work: DeclaredWork = {}): Record<string, MetricInfo> {
  const names = Object.keys(work).flatMap((name) => WORK_FIGURES.map((figure) => workMetric(name, figure)));
  return Object.fromEntries(names.map((name) => [name, workInfo(name) as MetricInfo]));
}

export const endedAs = ({ endings }: WorkBalance, wanted: Ending["outcome"]): number =>
  sumBy(endings, ({ outcome, count }) => (outcome === wanted ? count : 0));

/** Work that does not apply to the run is not measured. */
export function workValues(work: DeclaredWork | undefined, balances: readonly WorkBalance[]): MetricValues {
  const values: MetricValues = Object.fromEntries(Object.keys(workInfos(work)).map((name) => [name, null]));
  for (const balance of balances) {
    for (const figure of ["accepted", "completed", "open", "overdue"] as const) {
      values[workMetric(balance.name, figure)] = balance[figure];
    }
    for (const outcome of BAD_OUTCOMES) values[workMetric(balance.name, outcome)] = endedAs(balance, outcome);
  }
  return values;
}
