/**
 * Decides which of several faults a disruption needs, by running the scenario again without each. In an open loop no
 * arrival moves, so each operation has a twin. No verdict or metric depends on this.
 */
import { sum } from "../../data/sum.ts";
import { hasEffect } from "../../faults/kinds.ts";
import type { Disrupted, Disruption } from "../../metrics/disruptions/disruption.ts";
import { isEffective, type FaultSpan } from "../../record/faults.ts";
import type { FateLog } from "../../record/operations.ts";
import { observeMetrics } from "../metrics.ts";
import type { Run } from "../../run/run.ts";
import { withoutFaults } from "../../scenario/cluster/fault-list.ts";
import { observeWork } from "../checks/work.ts";
import { compareFigures, type Comparable } from "../../record/difference.ts";

const MOST_FAULTS = 4;
/** The budget of events for all control runs together, assuming that each is as long as the run itself. */
const MOST_EVENTS = 600_000;
/** Without its fault a cluster does more work, so a control may take this many times the run's steps. */
const LONGER = 4;
const LEAST_STEPS = 50_000;
/** A fault is needed if this share of the operations is relieved without it. */
const RELIEVED = 2 / 3;
const STALER = 1.5;
const MORE_STALE = 3;

const UNCHECKED = { expect: [], promised: [], sometimes: undefined, monitoring: undefined, invariants: "off" } as const;

/** Runs the scenario without these faults. Undefined if that run does not finish. */
type Control = (spans: readonly FaultSpan[], measure?: readonly string[]) => Run | undefined;

const logOf = (run: Run): FateLog => run.observer(observeMetrics).fold.clients.log;

/** `healthy` is the rerun without any fault. It is made only if some harm may be usual. */
export function withControls(
  run: Run,
  found: readonly Disrupted[],
): { disruptions: Disruption[]; healthy?: Run | undefined } {
  const { scenario, options, world } = run;
  const plain = found.map(({ disruption }) => disruption);
  if (options.control === undefined || (scenario.random ?? scenario.world.schedule) || !run.isOver) {
    return { disruptions: plain };
  }
  // The other faults keep their nodes.
  const pinned = run.listedFaults.map((fault) => {
    const targets = fault.spans.map(({ id }) => world.schedules.chosen[id]!);
    return { ...fault, config: { ...fault.config, targets } };
  });
  const without: Control = (spans, measure) => {
    const faults = withoutFaults(pinned, spans);
    const changed = { ...scenario, ...UNCHECKED, world: { ...scenario.world, faults } };
    return options.control!(changed, Math.max(LEAST_STEPS, LONGER * world.steps()), measure);
  };
  const written = pinned.map(({ spans }) => spans).filter((spans) => spans.some(isEffective));
  written.sort((a, b) => a[0]!.index - b[0]!.index);
  const comparesReads = written.length > 0 && scenario.world.workload.script === undefined;
  const mayBeUsual = plain.some(({ type }) => type === "work") || (comparesReads && logOf(run).lags.size > 0);
  // Measuring conflicts makes it follow the copies of writes, as the run itself did.
  const healthy = mayBeUsual && run.events <= MOST_EVENTS ? without(run.faults.all, ["writes.discarded"]) : undefined;
  // The library makes no control runs. So they add facts to a line, and never add or remove one.
  const disruptions = (withBlame(run, found, written, without) ?? plain).map((disruption, at) => {
    if (healthy && disruption.type === "work") return withUsualLateness(disruption, run, healthy);
    if (!healthy || disruption.type !== "stale") return disruption;

    const usual = staleAmongTwins(logOf(healthy), logOf(run), found[at]!.rows);
    const isUsual = !isStalerThan(logOf(healthy), logOf(run), found[at]!, run);
    return { ...disruption, withoutFaults: usual, ...(isUsual && { isUsual, needs: [] }) };
  });
  return { disruptions, healthy };
}

/** The reads that are stale without faults, of those that were sent from the first of these rows to the last. */
function staleAmongTwins(healthy: FateLog, log: FateLog, rows: readonly number[]) {
  const twins = healthy.rowsBetween(log.startsNs[rows[0]!]!, log.startsNs[rows.at(-1)!]! + 1);
  const agesNs = twins.flatMap((row) => healthy.lags.get(row)?.ns ?? []);
  return { count: agesNs.length, ageNs: agesNs.reduce((most, ns) => Math.max(most, ns), 0) };
}

/** Whether the ages add up to clearly more than without faults, and the reads are more or older than by chance. */
function isStalerThan(healthy: FateLog, log: FateLog, { disruption, rows }: Disrupted, { faults }: Run): boolean {
  const sentNs = log.startsNs[rows[0]!]!;
  const changesNs = faults.effective.flatMap(({ fromNs, untilNs }) => [fromNs, untilNs]).filter((ns) => ns <= sentNs);
  const twins = healthy.rowsBetween(changesNs.length === 0 ? sentNs : Math.max(...changesNs), disruption.untilNs);
  const ages = rows.map((row) => log.lags.get(row)!.ns);
  const usual = twins.flatMap((row) => healthy.lags.get(row)?.ns ?? []);
  const oldestNs = [...healthy.lags.values()].reduce((most, { ns }) => Math.max(most, ns), 0);
  // The line quotes the greatest age, so that must be about the same too.
  if (usual.length > 0 && ages.some((ns) => ns > STALER * oldestNs)) return true;
  if (sum(ages) <= STALER * sum(usual)) return false;
  return ages.length >= usual.length + MORE_STALE || ages.some((ns) => ns > oldestNs);
}

/** `written`: the occurrences of each fault. Undefined if the run gets no controls. */
function withBlame(
  run: Run,
  found: readonly Disrupted[],
  written: readonly (readonly FaultSpan[])[],
  without: Control,
): Disruption[] | undefined {
  // Until the second fault begins, there is only one candidate.
  const isOpen = ({ disruption: { type, fromNs }, rows }: Disrupted): boolean =>
    type !== "served" && rows.length > 0 && fromNs >= (written[1]?.[0]!.fromNs ?? Infinity);
  if (run.scenario.world.workload.think !== undefined || !found.some(isOpen)) return undefined;
  if (written.length > MOST_FAULTS || written.length * run.events > MOST_EVENTS) return undefined;
  // Later faults may name a node that only exists because of this one.
  if (written.some(([first]) => hasEffect(first!.kind, "membership", "byzantine"))) return undefined;
  const log = logOf(run);
  const controls: FateLog[] = [];
  const movers: (readonly FaultSpan[])[] = [];
  for (const spans of written) {
    const control = without(spans);
    if (control === undefined) return undefined;
    controls.push(logOf(control));
    if (control.world.schedules.hasMovedTarget) movers.push(spans);
  }
  return found.map((one) => {
    const { disruption, rows } = one;
    if (!isOpen(one)) return disruption;
    const twins = controls.map((control) => rows.map((row) => twinOf(log, row, control)));
    if (twins.some((all) => all.includes(undefined))) return disruption;
    const relieving = [...controls.keys()].filter((at) => {
      const relieved = rows.filter((row, nth) => isRelieved(disruption, log, row, controls[at]!, twins[at]![nth]!));
      return relieved.length >= RELIEVED * rows.length;
    });
    // Random loss hits other operations in a rerun, so the twins may be relieved while the period is as bad.
    const needed = relieving.filter((at) => hasLessHarm(one, log, controls[at]!)).map((at) => written[at]!);
    // Without a fault that moved the leader, a later fault on `leader` hits a follower, which shows nothing.
    const begun = written.flat().filter(({ fromNs }) => fromNs <= disruption.fromNs);
    const isCurrent = (span: FaultSpan): boolean =>
      begun.includes(span) && begun.every(({ fromNs }) => fromNs <= span.untilNs);
    const direct = needed.filter(
      (spans) => !movers.includes(spans) || (spans === needed.at(-1) && spans.some(isCurrent)),
    );
    if (direct.length === 0 && relieving.length > 0) return disruption;
    const latest = direct.flatMap((spans) => spans.findLast(({ fromNs }) => fromNs <= disruption.fromNs) ?? spans[0]!);
    // A fault that was over may only have moved the leader to the node that the next one hit.
    const lastNs = Math.max(...latest.map(({ fromNs }) => fromNs));
    // Under random loss, it may only have changed which packets are lost. One control cannot rule that out.
    const isLossy = latest.some(({ kind, untilNs }) => hasEffect(kind, "messages") && untilNs > disruption.fromNs);
    const sinceNs = isLossy ? Math.max(lastNs, disruption.fromNs) : lastNs;
    return { ...disruption, needs: latest.filter(({ untilNs }) => untilNs >= sinceNs).map(({ index }) => index) };
  });
}

/** Whether the control has at most half of this kind of harm, over all operations of the disruption's period. */
function hasLessHarm({ disruption: { type }, rows }: Disrupted, log: FateLog, control: FateLog): boolean {
  const startsNs = new Float64Array(rows.map((row) => log.startsNs[row]!)).sort();
  const waitsNs = new Float64Array(rows.flatMap((row) => (log.isCompleted(row) ? log.waitOf(row) : []))).sort();
  const failureNs = rows.reduce((most, row) => Math.max(most, log.waitOf(row)), 1);
  const harmOf = (own: FateLog, row: number): number => {
    if (type === "stale") return own.lags.get(row)?.ns ?? 0;
    if (type === "refused") return Number(own.endings[row] === "refused");
    if (!own.isCompleted(row)) return failureNs;
    return own.waitOf(row) >= (waitsNs[0] ?? Infinity) ? own.waitOf(row) : 0;
  };
  const totalOf = (own: FateLog): number =>
    own.rowsBetween(startsNs[0]!, startsNs.at(-1)! + 1).reduce((sum, row) => sum + harmOf(own, row), 0);
  return 2 * totalOf(control) <= totalOf(log);
}

/** Compares the work of its period with that of a run without faults. */
function withUsualLateness(work: Extract<Disruption, { type: "work" }>, run: Run, healthy: Run): Disruption {
  const watches = run.observer(observeWork).sinks;
  const at = watches.findIndex((watch) => watch.late().noun === work.noun);
  const { limitNs } = watches[at]!.late();
  const latenessOf = (one: Run): Comparable => {
    const { items } = one.observer(observeWork).sinks[at]!.late(limitNs);
    const own = items.filter(({ sinceNs, doneNs }) => sinceNs <= work.untilNs && doneNs > work.fromNs);
    return {
      type: "typical",
      value: own.reduce((sum, { count, sinceNs, doneNs }) => sum + count * (doneNs - sinceNs), 0),
    };
  };
  return compareFigures(latenessOf(healthy), latenessOf(run)) < 0 ? work : { ...work, needs: [] };
}

function twinOf(log: FateLog, row: number, control: FateLog): number | undefined {
  const alike = control.rowsBetween(log.startsNs[row]!, log.startsNs[row]! + 1);
  return alike.find((one) => control.clients[one] === log.clients[row]) ?? alike[0];
}

function isRelieved({ type }: Disruption, log: FateLog, row: number, control: FateLog, twin: number): boolean {
  if (!control.isCompleted(twin)) return false;
  if (type === "stale") return 2 * (control.lags.get(twin)?.ns ?? 0) < log.lags.get(row)!.ns;
  if (type === "refused") return control.endings[twin] === "ok";
  return !log.isCompleted(row) || 2 * control.waitOf(twin) < log.waitOf(row);
}
