/**
 * Decides which of several faults a disruption needs, by running the scenario again without each. No verdict or metric
 * depends on this.
 *
 * - A *disruption* is a period in which operations failed, were slow, were refused or read stale data. Any of those is
 *   *harm*. A `Disrupted` is a disruption with its operations. Its `needs` lists the faults without which it does not
 *   occur.
 * - A scenario's fault may repeat. Each *occurrence* is a `FaultSpan`.
 * - A *control* is a rerun without one fault. The *healthy* run is a rerun without any.
 * - In an open loop (a workload with a fixed rate), operations start at the same times in every rerun. An
 *   operation's *twin* is the one that started at the same time in a rerun.
 * - An operation is *relieved* if its twin completed with clearly less harm.
 * - A *row* is the position of an operation in a run's `FateLog`, its log of operations. The log's `lags` says how
 *   stale each stale read was.
 *
 * For example, n2 crashes at 5 s, n1 is partitioned at 10 s, and writes then time out. If the same writes succeed in
 * the control without the crash, and also in the one without the partition, the disruption needs both.
 */
import { maxOf, sum, sumBy } from "../../data/sum.ts";
import { hasEffect } from "../../faults/kinds.ts";
import type { Disrupted, Disruption } from "../../metrics/disruptions/disruption.ts";
import { isEffective, type FaultSpan } from "../../record/faults.ts";
import type { FateLog } from "../../record/operations.ts";
import { observeMetrics } from "../metrics.ts";
import type { Run } from "../../run/run.ts";
import { withoutFaults } from "../../scenario/cluster/fault-list.ts";
import { observeWork } from "../checks/work.ts";
import { compareFigures, type Comparable } from "../../record/difference.ts";

/** With more faults than this, no controls are run. */
const MOST_FAULTS = 4;
/** The budget of events for all control runs together, assuming that each is as long as the run itself. */
const MOST_EVENTS = 600_000;
/** Without its fault a cluster does more work, so a control may take this many times the run's steps. */
const STEP_FACTOR = 4;
const LEAST_STEPS = 50_000;
/** A fault is needed if this share of the operations is relieved without it. */
const MIN_RELIEVED_SHARE = 2 / 3;
/** Thresholds for reads that are staler than without faults: a ratio of their ages, and a difference in their number. */
const STALER_RATIO = 1.5;
const MIN_EXTRA_STALE_READS = 3;

/** Turns off the checks of a rerun. */
const UNCHECKED = { expect: [], promised: [], sometimes: undefined, monitoring: undefined, invariants: "off" } as const;

/** Runs the scenario without these faults. Undefined if that run does not finish. */
type Control = (spans: readonly FaultSpan[], measure?: readonly string[]) => Run | undefined;

const logOf = (run: Run): FateLog => run.observer(observeMetrics).fold.clients.log;

/**
 * Returns the disruptions with what reruns show about their causes. `healthy` is the rerun without any fault. It is
 * made only if there is late work or a stale read, which may also occur without faults.
 */
export function withControls(
  run: Run,
  found: readonly Disrupted[],
): { disruptions: Disruption[]; healthy?: Run | undefined } {
  const { scenario, options, world } = run;
  const unattributed = found.map(({ disruption }) => disruption);
  const hasRandomFaultsOrSchedule = scenario.random ?? scenario.world.schedule;
  if (options.control === undefined || hasRandomFaultsOrSchedule || !run.isOver) return { disruptions: unattributed };

  // In a rerun, the remaining faults target the same nodes as they did in this run.
  const pinnedFaults = run.listedFaults.map((fault) => {
    const targets = fault.spans.map(({ id }) => world.schedules.chosen[id]!);
    return { ...fault, config: { ...fault.config, targets } };
  });
  const runWithout: Control = (spans, measure) => {
    const faults = withoutFaults(pinnedFaults, spans);
    const changed = { ...scenario, ...UNCHECKED, world: { ...scenario.world, faults } };
    return options.control!(changed, Math.max(LEAST_STEPS, STEP_FACTOR * world.steps()), measure);
  };

  // The occurrences of each fault that took effect, in the order in which the faults first began.
  const occurrencesByFault = pinnedFaults.map(({ spans }) => spans).filter((spans) => spans.some(isEffective));
  occurrencesByFault.sort((a, b) => a[0]!.index - b[0]!.index);

  const comparesReads = occurrencesByFault.length > 0 && scenario.world.workload.script === undefined;
  const hasLateWork = unattributed.some(({ type }) => type === "work");
  const mayOccurWithoutFaults = hasLateWork || (comparesReads && logOf(run).lags.size > 0);
  const needsHealthyRun = mayOccurWithoutFaults && run.events <= MOST_EVENTS;
  // Measuring `writes.discarded` makes the rerun track which replicas have each write, as the run itself did.
  const healthy = needsHealthyRun ? runWithout(run.faults.all, ["writes.discarded"]) : undefined;

  // A caller without `options.control` gets no reruns, but must see the same disruptions. So reruns only add facts to a
  // disruption, and never add or remove one.
  const attributed = withBlame(run, found, occurrencesByFault, runWithout) ?? unattributed;
  const disruptions = attributed.map((disruption, index) => {
    if (healthy && disruption.type === "work") return withUsualLateness(disruption, run, healthy);
    if (!healthy || disruption.type !== "stale") return disruption;

    const usual = staleAmongTwins(logOf(healthy), logOf(run), found[index]!.rows);
    const isUsual = !isStalerThan(logOf(healthy), logOf(run), found[index]!, run);
    return { ...disruption, withoutFaults: usual, ...(isUsual && { isUsual, needs: [] }) };
  });
  return { disruptions, healthy };
}

/** The number and the greatest age of the healthy run's stale reads, in the period in which these rows were sent. */
function staleAmongTwins(healthy: FateLog, log: FateLog, rows: readonly number[]) {
  const twins = healthy.rowsBetween(log.startsNs[rows[0]!]!, log.startsNs[rows.at(-1)!]! + 1);
  const agesNs = twins.flatMap((row) => healthy.lags.get(row)?.ns ?? []);
  return { count: agesNs.length, ageNs: agesNs.reduce((most, ns) => Math.max(most, ns), 0) };
}

/**
 * Whether the disruption's reads are clearly staler than in the healthy run. Either one read is far older than any
 * there, or their ages add up to far more, and they are also more numerous or older.
 */
function isStalerThan(healthy: FateLog, log: FateLog, { disruption, rows }: Disrupted, { faults }: Run): boolean {
  // The period of comparison starts at the last start or end of a fault before the first stale read.
  const sentNs = log.startsNs[rows[0]!]!;
  const changesNs = faults.effective.flatMap(({ fromNs, untilNs }) => [fromNs, untilNs]).filter((ns) => ns <= sentNs);
  const twins = healthy.rowsBetween(changesNs.length === 0 ? sentNs : Math.max(...changesNs), disruption.untilNs);

  const agesNs = rows.map((row) => log.lags.get(row)!.ns);
  const healthyAgesNs = twins.flatMap((row) => healthy.lags.get(row)?.ns ?? []);
  const oldestHealthyNs = maxOf([...healthy.lags.values()], ({ ns }) => ns, 0);

  // The report quotes the greatest age, so that must be about the same too.
  if (healthyAgesNs.length > 0 && agesNs.some((ns) => ns > STALER_RATIO * oldestHealthyNs)) return true;
  if (sum(agesNs) <= STALER_RATIO * sum(healthyAgesNs)) return false;
  return agesNs.length >= healthyAgesNs.length + MIN_EXTRA_STALE_READS || agesNs.some((ns) => ns > oldestHealthyNs);
}

/**
 * Sets `needs` on the disruptions that more than one fault may have caused. `occurrencesByFault` has the occurrences of
 * each fault that took effect. Returns undefined if controls are unnecessary, too costly or not comparable with the
 * run.
 *
 * It runs one control for each fault. A disruption needs a fault if that fault passes three tests:
 * 1. Without it, at least two thirds of the disruption's operations are relieved.
 * 2. Without it, the whole period has at most half the harm.
 * 3. It did not merely change which node a later fault targets.
 *
 * A disruption is left without `needs` if the controls are inconclusive. An empty `needs` means that removing any one
 * fault does not relieve it.
 */
function withBlame(
  run: Run,
  found: readonly Disrupted[],
  occurrencesByFault: readonly (readonly FaultSpan[])[],
  runWithout: Control,
): Disruption[] | undefined {
  // Until the second fault begins, there is only one candidate. The type `served` means that a fault did no harm.
  const secondFaultNs = occurrencesByFault[1]?.[0]!.fromNs ?? Infinity;
  const isAmbiguous = ({ disruption: { type, fromNs }, rows }: Disrupted): boolean =>
    type !== "served" && rows.length > 0 && fromNs >= secondFaultNs;
  // In a closed loop, a client waits for each response before its next operation, so operations have no twins.
  const isClosedLoop = run.scenario.world.workload.think !== undefined;
  if (isClosedLoop || !found.some(isAmbiguous)) return undefined;
  if (occurrencesByFault.length > MOST_FAULTS || occurrencesByFault.length * run.events > MOST_EVENTS) return undefined;
  // Later faults may name a node that only exists because of this one.
  if (occurrencesByFault.some(([first]) => hasEffect(first!.kind, "membership", "byzantine"))) return undefined;

  const log = logOf(run);
  const controls: FateLog[] = [];
  // The faults without which a selector such as `leader`, in another fault, would have chosen other nodes.
  const faultsThatMoveTargets: (readonly FaultSpan[])[] = [];
  for (const spans of occurrencesByFault) {
    const control = runWithout(spans);
    if (control === undefined) return undefined;
    controls.push(logOf(control));
    if (control.world.schedules.hasMovedTarget) faultsThatMoveTargets.push(spans);
  }

  return found.map((disrupted) => {
    const { disruption, rows } = disrupted;
    if (!isAmbiguous(disrupted)) return disruption;
    const twinsByControl = controls.map((control) => rows.map((row) => twinOf(log, row, control)));
    if (twinsByControl.some((twins) => twins.includes(undefined))) return disruption;

    // Test 1. An index identifies both a fault and its control.
    const relievingIndexes = [...controls.keys()].filter((index) => {
      const twins = twinsByControl[index]!;
      const relieved = rows.filter((row, nth) => isRelieved(disruption, log, row, controls[index]!, twins[nth]!));
      return relieved.length >= MIN_RELIEVED_SHARE * rows.length;
    });
    // Test 2. Random loss hits other operations in a rerun, so the twins may be relieved while the period is as bad.
    const neededFaults = relievingIndexes
      .filter((index) => hasLessHarm(disrupted, log, controls[index]!))
      .map((index) => occurrencesByFault[index]!);

    // Test 3. Suppose that a crash moves the leadership to n2, and a later fault on `leader` hits n2. The control
    // without the crash still hits n2, which is then a follower, so its relief says nothing about the crash. Such a
    // fault is kept only if it is the last needed one, and was still active when the latest fault before the
    // disruption began.
    const begunOccurrences = occurrencesByFault.flat().filter(({ fromNs }) => fromNs <= disruption.fromNs);
    const isCurrent = (span: FaultSpan): boolean =>
      begunOccurrences.includes(span) && begunOccurrences.every(({ fromNs }) => fromNs <= span.untilNs);
    const directCauses = neededFaults.filter((spans) => {
      if (!faultsThatMoveTargets.includes(spans)) return true;
      return spans === neededFaults.at(-1) && spans.some(isCurrent);
    });
    // Some control relieved the operations, but tests 2 and 3 rejected every such fault, so nothing is known.
    if (directCauses.length === 0 && relievingIndexes.length > 0) return disruption;
    return { ...disruption, needs: blamedOccurrences(directCauses, disruption.fromNs) };
  });
}

/**
 * The occurrences to name for a disruption that starts at `startNs`: each needed fault's latest one. An occurrence
 * that was over before another of them began is left out.
 */
function blamedOccurrences(faults: readonly (readonly FaultSpan[])[], startNs: number): number[] {
  const latest = faults.flatMap((spans) => spans.findLast(({ fromNs }) => fromNs <= startNs) ?? spans[0]!);
  // A fault that was over may only have moved the leader to the node that the next one hit.
  const lastNs = Math.max(...latest.map(({ fromNs }) => fromNs));
  // If a fault that affects messages is still active, one that is over may only have changed which messages are
  // hit.
  const isLossy = latest.some(({ kind, untilNs }) => hasEffect(kind, "messages") && untilNs > startNs);
  const sinceNs = isLossy ? Math.max(lastNs, startNs) : lastNs;
  return latest.filter(({ untilNs }) => untilNs >= sinceNs).map(({ index }) => index);
}

/** Whether the control has at most half of this kind of harm, over all operations of the disruption's period. */
function hasLessHarm({ disruption: { type }, rows }: Disrupted, log: FateLog, control: FateLog): boolean {
  const startsNs = new Float64Array(rows.map((row) => log.startsNs[row]!)).sort();
  const waitsNs = new Float64Array(rows.flatMap((row) => (log.isCompleted(row) ? log.waitOf(row) : []))).sort();
  const failureNs = maxOf(rows, (row) => log.waitOf(row), 1);

  // A failure costs as much as the disruption's longest wait. A wait below its shortest completed one costs nothing.
  const costOf = (anyLog: FateLog, row: number): number => {
    if (type === "stale") return anyLog.lags.get(row)?.ns ?? 0;
    if (type === "refused") return Number(anyLog.endings[row] === "refused");
    if (!anyLog.isCompleted(row)) return failureNs;
    return anyLog.waitOf(row) >= (waitsNs[0] ?? Infinity) ? anyLog.waitOf(row) : 0;
  };

  const totalOf = (anyLog: FateLog): number =>
    sumBy(anyLog.rowsBetween(startsNs[0]!, startsNs.at(-1)! + 1), (row) => costOf(anyLog, row));
  return 2 * totalOf(control) <= totalOf(log);
}

/** Sets `needs` to [], which blames no fault, unless the period's work is clearly less late in the healthy run. */
function withUsualLateness(work: Extract<Disruption, { type: "work" }>, run: Run, healthy: Run): Disruption {
  const watches = run.observer(observeWork).sinks;
  const index = watches.findIndex((watch) => watch.late().noun === work.noun);
  const { limitNs } = watches[index]!.late();
  const latenessOf = (measured: Run): Comparable => {
    const { items } = measured.observer(observeWork).sinks[index]!.late(limitNs);
    const duringPeriod = items.filter(({ sinceNs, doneNs }) => sinceNs <= work.untilNs && doneNs > work.fromNs);
    return {
      type: "typical",
      value: sumBy(duringPeriod, ({ count, sinceNs, doneNs }) => count * (doneNs - sinceNs)),
    };
  };
  return compareFigures(latenessOf(healthy), latenessOf(run)) < 0 ? work : { ...work, needs: [] };
}

/** The control's operation that started at the same time, preferably from the same client. */
function twinOf(log: FateLog, row: number, control: FateLog): number | undefined {
  // `rowsBetween` excludes its end, so one more nanosecond selects exactly that instant.
  const simultaneous = control.rowsBetween(log.startsNs[row]!, log.startsNs[row]! + 1);
  return simultaneous.find((twin) => control.clients[twin] === log.clients[row]) ?? simultaneous[0];
}

/** Whether the twin completed, and fared clearly better: less than half as stale or slow, or not refused or failed. */
function isRelieved({ type }: Disruption, log: FateLog, row: number, control: FateLog, twin: number): boolean {
  if (!control.isCompleted(twin)) return false;
  if (type === "stale") return 2 * (control.lags.get(twin)?.ns ?? 0) < log.lags.get(row)!.ns;
  if (type === "refused") return control.endings[twin] === "ok";
  return !log.isCompleted(row) || 2 * control.waitOf(twin) < log.waitOf(row);
}
