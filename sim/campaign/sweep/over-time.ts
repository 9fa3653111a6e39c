/** Combines the bins of a sweep's runs into its figure over time: a curve for each cell, and the periods of faults. */
import { sumBy } from "../../data/sum.ts";
import { describeFault } from "../../explain/fault.ts";
import { faultNoun } from "../../explain/links.ts";
import type { Curve, Levels, OverTimeFigure, Scope, Series, SeriesGroup } from "../../explain/over-time/model.ts";
import { CELL_STYLES, MAX_SERIES } from "../../explain/over-time/styles.ts";
import type { RunOverTime, ServiceLevels } from "../../metrics/over-time.ts";
import { OPERATION_KINDS } from "../../metrics/slices.ts";
import type { Span } from "../../metrics/window.ts";
import { CELL } from "../../scenario/experiment/cells.ts";
import { listOf } from "../../explain/value.ts";
import { meanOf, percentile, sorted } from "../statistics/sample.ts";
import { labelledFigures, levelsIn } from "./during.ts";
import type { SweepPlan, SweptCell } from "./sweep.ts";

interface FigureSubject {
  readonly scenario: { readonly name: string; readonly description: string };
  readonly protocol: string;
  readonly sweep: SweepPlan;
}

/** More sets of panels would not fit on two pages. */
const MAX_GROUPS = 3;
/** The shade of the faults changes at most so often across the figure. */
const SHADE_STEPS = 300;

const runsOf = ({ samples }: SweptCell): RunOverTime[] => samples.overTime.map(({ run }) => run);

/** Undefined if no run has both a fault and bins. A journal of a release before 0.18 has no bins. */
export function overTimeFigure(subject: FigureSubject, swept: readonly SweptCell[]): OverTimeFigure | undefined {
  const cells = swept.filter((cell) => runsOf(cell).some(({ bins }) => bins.success.length > 0));
  const runsWithFaults = cells.flatMap(runsOf).filter(({ faults }) => faults.length > 0);
  if (runsWithFaults.length === 0) return undefined;

  const usualOriginNs = percentile(sorted(runsWithFaults.map(({ originNs }) => originNs)), 500);
  const chosen = chooseGroups(cells);
  const drawn = chosen.flatMap((group) => group.cells);
  const spans = drawn.flatMap(runsOf).map((run) => binnedSpan(run, usualOriginNs));
  const span = {
    fromNs: Math.min(...spans.map(({ fromNs }) => fromNs)),
    untilNs: Math.max(...spans.map(({ untilNs }) => untilNs)),
  };

  const nameOf = (cell: SweptCell, omittedPath?: string): string => cellName(cell, omittedPath) || subject.protocol;
  const areApart = hasReadsAndWrites(swept.flatMap(runsOf));
  const seriesOf = (cell: SweptCell, position: number, omittedPath?: string): Series => {
    const levelsFor = (scope: Scope): Levels => levelsOf(cell, swept, scope, usualOriginNs);
    return {
      name: nameOf(cell, omittedPath),
      cell: swept.indexOf(cell),
      // While there are enough styles, a cell has the same as on the page.
      style: swept.length <= CELL_STYLES.length ? swept.indexOf(cell) : position,
      levels: { both: levelsFor("both"), ...(areApart && { reads: levelsFor("reads"), writes: levelsFor("writes") }) },
      hasFaults: runsOf(cell).some(({ faults }) => faults.length > 0),
      lostWrites: cell.metrics["writes.lost"]?.mean,
    };
  };

  const timeouts = new Set(subject.sweep.setups?.map(({ timeoutNs }) => timeoutNs));
  return {
    title: subject.scenario.name,
    description: subject.scenario.description.replace(/\s+/g, " ").trim(),
    span,
    groups: chosen.map(({ path, cells: members }) => ({
      heading: path === undefined ? "" : settingText(path, members[0]!.settings[path]!),
      series: members.map((cell, position) => seriesOf(cell, position, path)),
      faults: faultShares(members.flatMap(runsOf), span),
      faultName: faultNameOf(members),
    })),
    baseline: nameOf(swept[0]!),
    omitted: swept.filter((cell) => !drawn.includes(cell)).map((cell) => nameOf(cell)),
    widthsNs: [...new Set(drawn.flatMap(runsOf).map(({ widthNs }) => widthNs))].sort((a, b) => a - b),
    runs: { drawn: spans.length, total: sumBy(drawn, ({ runs }) => runs) },
    timeoutNs: timeouts.size === 1 ? [...timeouts][0] : undefined,
  };
}

/** The cells of each set of panels, and the setting in which the sets differ. */
function chooseGroups(cells: readonly SweptCell[]): { readonly path?: string; readonly cells: SweptCell[] }[] {
  if (cells.length <= MAX_SERIES) return [{ cells: [...cells] }];

  for (const path of Object.keys(cells[0]!.settings).reverse()) {
    const values = [...new Set(cells.map(({ settings }) => settings[path]))];
    const groups = values.map((value) => ({ path, cells: cells.filter(({ settings }) => settings[path] === value) }));
    if (groups.length <= MAX_GROUPS && groups.every((group) => group.cells.length <= MAX_SERIES)) return groups;
  }

  // Named cells are different systems, so none stands for another.
  const areNamed = CELL in cells[0]!.settings;
  const groupCount = areNamed ? Math.min(MAX_GROUPS, Math.ceil(cells.length / MAX_SERIES)) : 1;
  const picked = evenlySpaced(cells, groupCount * MAX_SERIES);
  const size = Math.ceil(picked.length / groupCount);
  return Array.from({ length: groupCount }, (_, index) => ({ cells: picked.slice(index * size, (index + 1) * size) }));
}

/** With the first and the last. */
function evenlySpaced<Item>(items: readonly Item[], count: number): readonly Item[] {
  if (items.length <= count) return items;
  return Array.from({ length: count }, (_, index) => items[Math.round((index * (items.length - 1)) / (count - 1))]!);
}

export function cellName({ settings }: SweptCell, omittedPath?: string): string {
  const shown = Object.entries(settings).filter(([path]) => path !== omittedPath);
  return shown.map(([path, value]) => settingText(path, value)).join(", ");
}

function settingText(path: string, value: string): string {
  const isName = path === CELL || path === "protocol";
  return isName ? value : `${path.split(".").at(-1)} = ${value}`;
}

/** A fault-free run has no fault to use as its origin, so it is aligned with the faults of the other runs. */
function binnedSpan({ originNs, widthNs, firstBin, bins, faults }: RunOverTime, usualOriginNs: number): Span {
  const fromNs = firstBin * widthNs + (faults.length === 0 ? originNs - usualOriginNs : 0);
  return { fromNs, untilNs: fromNs + bins.success.length * widthNs };
}

/** Whether the workload has both, and every run recorded them apart. */
function hasReadsAndWrites(runs: readonly RunOverTime[]): boolean {
  if (runs.some(({ byKind }) => byKind === undefined)) return false;
  return OPERATION_KINDS.every((kind) =>
    runs.some((run) => levelsIn(run, kind).bins.success.some((share) => share !== null)),
  );
}

function levelsOf(cell: SweptCell, cells: readonly SweptCell[], scope: Scope, usualOriginNs: number): Levels {
  const runs = runsOf(cell);
  const meanIn = (period: "before" | "during") => (level: keyof ServiceLevels) => {
    const values = runs.flatMap((run) => levelsIn(run, scope)[period][level] ?? []);
    return values.length === 0 ? null : meanOf(Float64Array.from(values));
  };
  return {
    curves: forEachLevel((level) => meanCurve(runs, scope, level, usualOriginNs)),
    before: forEachLevel(meanIn("before")),
    ...labelledFigures(cell, cells, scope, forEachLevel(meanIn("during"))),
    isMedianBound: runs.some((run) => levelsIn(run, scope).isMedianBound),
  };
}

function forEachLevel<Value>(valueOf: (level: keyof ServiceLevels) => Value): ServiceLevels<Value> {
  return { success: valueOf("success"), p50Us: valueOf("p50Us"), p99Us: valueOf("p99Us"), stale: valueOf("stale") };
}

function meanCurve(
  runs: readonly RunOverTime[],
  scope: Scope,
  level: keyof ServiceLevels,
  usualOriginNs: number,
): Curve {
  const { widthNs } = runs[0]!;
  const valuesByBin = new Map<number, number[]>();
  for (const run of runs) {
    const { fromNs } = binnedSpan(run, usualOriginNs);
    for (const [index, value] of levelsIn(run, scope).bins[level].entries()) {
      const bin = Math.floor((fromNs + (index + 0.5) * run.widthNs) / widthNs);
      if (!valuesByBin.has(bin)) valuesByBin.set(bin, []);
      if (value !== null) valuesByBin.get(bin)!.push(value);
    }
  }

  const isLatency = level === "p50Us" || level === "p99Us";
  const bins = [...valuesByBin].sort(([a], [b]) => a - b);
  return bins.map(([bin, unsorted]) => {
    if (unsorted.length < runs.length / 2) return null;
    const values = sorted(unsorted);
    const mean = isLatency ? geometricMean(values) : meanOf(values);
    return { timeNs: (bin + 0.5) * widthNs, mean, low: percentile(values, 100), high: percentile(values, 900) };
  });
}

/** On a log scale, one seed that timed out would pull an arithmetic mean out of its band. */
function geometricMean(valuesUs: Float64Array): number {
  return Math.exp(meanOf(valuesUs.map((us) => Math.log(Math.max(1, us)))));
}

/** Divides the figure into steps, and joins neighbours in which as many runs have a fault. */
function faultShares(runs: readonly RunOverTime[], span: Span): SeriesGroup["faults"] {
  const runsWithFaults = runs.filter(({ faults }) => faults.length > 0);
  const stepNs = (span.untilNs - span.fromNs) / SHADE_STEPS;
  const periods: { fromNs: number; untilNs: number; share: number }[] = [];

  for (let step = 0; step < SHADE_STEPS; step += 1) {
    const fromNs = span.fromNs + step * stepNs;
    const untilNs = span.fromNs + (step + 1) * stepNs;
    // A fault without a duration, such as a clock's jump, shades the step that it falls in.
    const isActive = (fault: Span): boolean => fault.fromNs < untilNs && fromNs <= fault.untilNs;
    const count = runsWithFaults.filter(({ faults }) => faults.some(isActive)).length;
    if (count === 0) continue;

    const share = count / runsWithFaults.length;
    const previous = periods.at(-1);
    if (previous?.untilNs === fromNs && previous.share === share) previous.untilNs = untilNs;
    else periods.push({ fromNs, untilNs, share });
  }
  return periods;
}

/** The user's names for the faults; or their description, if that is true of every run; or else their kinds. */
function faultNameOf(cells: readonly SweptCell[]): string {
  const faultsByRun = cells.flatMap(({ samples }) => samples.overTime.map(({ faults }) => faults));
  const names = new Set<string>();
  const descriptions = new Set<string>();
  let isNamed = false;
  for (const { kind, data, nodes } of faultsByRun.flat()) {
    const { name = kind } = Object(data) as { readonly name?: string };
    isNamed ||= name !== kind;
    names.add(name === kind ? faultNoun(kind) : name);
    descriptions.add(describeFault(kind, data, nodes));
  }

  if (names.size === 0) return "Random faults";
  const text = descriptions.size === 1 && !isNamed ? [...descriptions][0]! : listOf([...names]);
  return `${names.size === 1 ? "Fault" : "Faults"}: ${text}`;
}
