/**
 * Detects figures that depend on the phase of a periodic timer.
 *
 * If a heartbeat starts at boot and fires every 5 s, a crash at 12 s comes 2 s after a heartbeat with every seed. Such
 * a timer is "locked" to the fault, and more seeds do not average its effect out. Control runs shift the faults
 * through one period, and show whether a figure depends on that.
 *
 * `withPhaseControls` runs them after the sweep, and `phaseWarnings` reports the result. A cell is one combination
 * of the sweep's settings, and its `differences` compare it with other cells.
 */
import { mapValues } from "../../data/records.ts";
import { formatMeasured } from "../../metrics/index.ts";
import type { TimerPhase } from "../../result/sweep-facts.ts";
import { formatDuration } from "../../scenario/values/quantities.ts";
import type { Workers } from "../jobs/loop.ts";
import type { Difference } from "./difference.ts";
import { resultName } from "./names.ts";
import type { CellSetup } from "./setup.ts";
import type { Summary } from "./summary.ts";
import type { SweepPlan, SweptCell } from "./sweep.ts";
import { studentQuantile } from "../statistics/bootstrap.ts";

/** The figures of a cell that depend on the phase of its faults. */
export interface PhaseEffect {
  readonly timer: TimerPhase;
  /** The original time of the first fault. */
  readonly atNs: number;
  /** For each affected metric: its mean, its value in a control run, and the time of the first fault in that run. */
  readonly moved: readonly {
    readonly metric: string;
    readonly from: number;
    readonly to: number;
    readonly atNs: number;
  }[];
}

/** Two phases, or two figures, count as equal if they differ by less than this share. */
const TOLERANCE = 0.1;
/** With fewer runs than this, a cell's noise cannot be estimated. */
const LEAST_RUNS = 3;
/** At most this many cells get control runs: the first ones with a locked timer, and the last. */
const MOST_CELLS = 3;
/**
 * How far each control run shifts the faults, in periods. The last has the original phase again, so it shows how much a
 * figure changes merely because the fault comes at another time.
 */
const SHIFTS = [0.25, 0.5, 0.75, 1];
/** Widens the 95% range of one run, because each metric has several comparisons, and each involves two noisy runs. */
const NOISE_FACTOR = 2;

/** Phases wrap around, so 0.98 of a period is close to 0.02. */
export function isSamePhase({ name, periodNs, elapsedNs }: TimerPhase, other: TimerPhase): boolean {
  const apart = Math.abs(elapsedNs - other.elapsedNs) / periodNs;
  return name === other.name && periodNs === other.periodNs && Math.min(apart, 1 - apart) < TOLERANCE;
}

/**
 * Chooses the timer to test: the slowest locked one whose period still fits, so that the shifted faults stay within the
 * measured time. `byNs` is one period: positive if there is room after the faults, and otherwise negative.
 */
function shiftOf({ samples }: SweptCell, { faultTimesNs = [], measuredNs: [from, until] }: CellSetup) {
  // A fault without a fixed time, or at time 0, is not shifted.
  const times = faultTimesNs.flatMap((time) => time || []);
  if (times.length === 0 || samples.runs < LEAST_RUNS) return undefined;

  const atNs = Math.min(...times);
  const lastEndNs = Math.max(...times, ...(samples.faults ?? []).map(({ untilNs }) => untilNs ?? 0));
  const roomAfterNs = until - lastEndNs;
  const roomBeforeNs = atNs - from;

  const [timer] = samples.lockedTimers
    .filter(({ periodNs }) => periodNs < Math.max(roomAfterNs, roomBeforeNs))
    .sort((a, b) => b.periodNs - a.periodNs);
  if (timer === undefined) return undefined;
  return { timer, atNs, byNs: timer.periodNs < roomAfterNs ? timer.periodNs : -timer.periodNs };
}

/**
 * The index of the control run that is furthest beyond the noise, if any is. The cell's mean and the last control have
 * the same phase, so a value between those two is no outlier.
 */
function outlierIn(values: readonly number[], { mean, sd, measured }: Summary): number | undefined {
  if (sd === null || measured < LEAST_RUNS) return undefined;
  const noise = NOISE_FACTOR * studentQuantile(measured - 1) * sd;

  const excesses = values.map((value, index) => {
    if (SHIFTS[index] === 1) return 0;
    // The median of the three clamps `value` to the range between the mean and the last control.
    const nearest = [mean, values.at(-1)!, value].sort((a, b) => a - b)[1]!;
    const tolerated = Math.max(noise, TOLERANCE * Math.max(value, mean));
    return Math.abs(value - nearest) - tolerated;
  });

  const greatest = Math.max(...excesses);
  return greatest > 0 ? excesses.indexOf(greatest) : undefined;
}

/** Runs the controls of one cell, and returns the figures that they moved. */
async function effectIn(cell: SweptCell, cellIndex: number, plan: SweepPlan, workers: Workers): Promise<PhaseEffect> {
  const setup = plan.setups![cellIndex]!;
  const { timer, atNs, byNs } = shiftOf(cell, setup)!;
  const offsets = SHIFTS.map((share) => Math.round(share * byNs));
  const controls = await Promise.all(
    offsets.map((offset, nth) => {
      const shifted = setup.faultTimesNs!.flatMap((time, item) =>
        time ? { path: `faults.${item}.at`, value: formatDuration(time + offset) } : [],
      );
      // The controls are numbered after the sweep's own runs.
      const index = (plan.repeat + nth) * plan.cells.length + cellIndex;
      return workers.run({ index, seed: plan.firstSeed, overrides: [...plan.cells[cellIndex]!.overrides, ...shifted] });
    }),
  );

  const moved = Object.entries(cell.metrics).flatMap(([metric, summary]) => {
    const values = controls.map((control) => control?.metrics[resultName(metric)] ?? NaN);
    if (!summary || values.includes(NaN)) return [];

    const nth = outlierIn(values, summary);
    if (nth === undefined) return [];
    return { metric, from: summary.mean, to: values[nth]!, atNs: atNs + offsets[nth]! };
  });
  return { timer, atNs, moved };
}

function withUnknownDifferences(summary: Summary): Summary {
  const asUnknown = (difference?: Difference): Difference | undefined =>
    difference && { ...difference, bound: "unknown", ci95: null, noise: { type: "unknown" } };
  const { difference, differences } = summary;
  return {
    ...summary,
    ...(difference && { difference: asUnknown(difference) }),
    ...(differences && {
      differences: mapValues(differences, (difference) => asUnknown(difference)),
    }),
  };
}

/**
 * Runs the controls, and returns the cells with their results. If a metric depends on the phase in any cell, its
 * differences between cells become unknown.
 */
export async function withPhaseControls(cells: SweptCell[], plan: SweepPlan, workers: Workers): Promise<SweptCell[]> {
  const locked = cells.filter((cell, at) => plan.setups && shiftOf(cell, plan.setups[at]!));
  const effects = new Map<SweptCell, PhaseEffect>();
  for (const cell of new Set([...locked.slice(0, MOST_CELLS - 1), ...locked.slice(-1)])) {
    effects.set(cell, await effectIn(cell, cells.indexOf(cell), plan, workers));
  }

  const moved = new Set([...effects.values()].flatMap((effect) => effect.moved.map(({ metric }) => metric)));
  if (moved.size === 0) return cells;
  return cells.map((cell) => {
    const metrics = Object.entries(cell.metrics).map(([name, summary]) => [
      name,
      summary && moved.has(name) ? withUnknownDifferences(summary) : summary,
    ]);
    return { ...cell, metrics: Object.fromEntries(metrics), phaseEffect: effects.get(cell) };
  });
}

/** The warning about the first figure that depends on the phase, with the change to the scenario that avoids it. */
export function phaseWarnings(cells: readonly SweptCell[]): string[] {
  const effects = cells.flatMap(({ phaseEffect }) => phaseEffect ?? []);
  const { phaseEffect: first, settings = {} } = cells.find(({ phaseEffect }) => phaseEffect?.moved.length) ?? {};
  if (first === undefined) return [];

  const { metric, from, to, atNs } = first.moved[0]!;
  const affectedMetrics = new Set(effects.flatMap(({ moved }) => moved.map((figure) => figure.metric)));
  const longestNs = Math.max(...effects.map(({ timer }) => timer.periodNs));
  // Several periods of the slowest timer cover those of the others about evenly.
  const spanNs = effects.every(({ timer }) => longestNs % timer.periodNs === 0) ? longestNs : 5 * longestNs;
  const where = cells.length > 1 ? ` of \`${Object.values(settings).join(", ")}\`` : "";

  return [
    `With every seed, the fault at ${formatDuration(first.atNs)} meets the same phase of slow timers, such as ` +
      `\`${first.timer.name}\` (every ${formatDuration(first.timer.periodNs)}). At ${formatDuration(atNs)}, ${metric}${where} ` +
      `is ${formatMeasured(metric, to)} and not ${formatMeasured(metric, from)}, so do not compare ${[...affectedMetrics].join(", ")}. ` +
      `Write \`at: ${formatDuration(first.atNs)}..${formatDuration(first.atNs + spanNs)}\`, and add ${formatDuration(spanNs)} ` +
      "to any later fault, `workload.until` and `duration` that you state.",
  ];
}
