/**
 * Finds the facts about harm to data, and those that a protocol declares. Each export is the finder for one kind of
 * fact, and returns an empty list if the run has no such fact. A fact's `state` names the conditions under which it
 * happened, as in "while n1 was down". A row is the position of an operation in the run's `FateLog`.
 *
 * `log.lags` has the stale reads by row, each with its age. `healthy` is a rerun without faults, if one was made, and
 * "usual" means that it happens there too.
 */
import { maxOf } from "../../data/sum.ts";
import type { UndoFigures } from "../../explain/copies.ts";
import type { Share } from "../../explain/facts/data.ts";
import type { Qualifier } from "../../explain/facts/state.ts";
import { hasEffect } from "../../faults/kinds.ts";
import { kindOf } from "../../metrics/kinds/kind.ts";
import { MIN_PARTIAL_NS } from "../../metrics/outages/outage.ts";
import { isReplica } from "../../record/conditions.ts";
import { overwrittenIn } from "../clients/fates.ts";
import { observeMetrics } from "../metrics.ts";
import type { FateLog } from "../../record/operations.ts";
import { observeHistory } from "../checks/history.ts";
import { hasOnlyHistory } from "./basis.ts";
import { stateOfRows, type FactSources, type Finder } from "./sources.ts";

const lostRows = ({ run, log }: FactSources): number[] =>
  run.observer(observeHistory).lostWrites.flatMap((id) => log.rowOf(id) ?? []);

/** The figures of the result's first remark that has one of these kinds. */
const figuresIn = ({ result }: FactSources, ...kinds: string[]): object | undefined =>
  result.remarks?.find(({ kind }) => kinds.includes(kind))?.figures;

/** The acknowledged writes that were lost: with their most common cause if it is known, or else with the conditions. */
export const lost: Finder<"lost"> = (sources) => {
  const { result, log, conditions } = sources;
  const count = result.metrics["writes.lost"] ?? 0;
  if (count === 0) return [];

  const [largestGroup] = result.fates?.copies?.losses ?? [];
  const acknowledgements = lostRows(sources).map((row) => ({ fromNs: log.endsNs[row]!, untilNs: log.endsNs[row]! }));
  const bound = result.checksLastWrites && { isLowerBound: true as const };
  if (largestGroup === undefined) return [{ count, ...bound, ...conditions.stateOf(acknowledgements) }];
  const { ids: _, ...loss } = largestGroup;
  return [{ count, ...bound, loss: { ...loss, total: Math.max(loss.count, count) } }];
};

/** The acknowledged writes that were undone, as a remark of the run has counted them, with their causes. */
export const undone: Finder<"undone"> = (sources) => {
  const figures = figuresIn(sources, "harm.undone", "writes.undone") as UndoFigures | undefined;
  return figures === undefined ? [] : [{ count: figures.total, causes: figures.causes }];
};

export const appliedTwice: Finder<"appliedTwice"> = ({ watch: { overcounts } }) =>
  overcounts?.count ? [{ count: overcounts.count, of: overcounts.updates }] : [];

/** The live members that a failure detector declared dead. */
export const declaredDead: Finder<"declaredDead"> = ({ watch: { falseDeaths }, conditions }) => {
  const count = new Set(falseDeaths.map(({ member }) => member)).size;
  const instants = falseDeaths.map(({ timeNs }) => ({ fromNs: timeNs, untilNs: timeNs }));
  // If each member was itself absent, leave out the conditions: "while n4 was paused" would suggest another node.
  const isPaused = falseDeaths.every(({ member }, index) => conditions.isAbsent(member, instants[index]!));
  return count === 0 ? [] : [{ count, ...(!isPaused && conditions.stateOf(instants)) }];
};

/**
 * The replicas that differ at the end. Any replica may lack the very last writes. So a replica counts only if it never
 * caught up after the last fault (`afterFault`), or is still behind a second (MIN_PARTIAL_NS) later (`atEnd`).
 */
export const differing: Finder<"differing"> = ({ result, run: { world, scenario, ending } }) => {
  const { impact, metrics, atLeast, expectations, conditions, fates } = result;
  // A check of `converged` reports a difference itself, but it may pass without the replicas behind a partition.
  const isSplit = ending.lasting.some((kind) => hasEffect(kind, "partition"));
  const isChecked = expectations.some(({ name, verdict }) => name === "converged" && (verdict !== "pass" || !isSplit));
  const hasConverged = metrics["convergence.timeNs"] !== null;
  if (hasConverged || isChecked) return [];

  const catchUps = impact?.groups.at(-1)?.catchUp ?? [];
  const afterFault = catchUps.filter(({ afterNs, behind }) => afterNs === null && behind > 0);

  const hadTimeToCatchUp = (atLeast?.["convergence.timeNs"] ?? 0) >= MIN_PARTIAL_NS;
  // The lag is exact if each replica's writes were tracked (`copies`), none was lost, and no replica was omitted.
  const isExact = fates?.copies !== undefined && !metrics["writes.lost"] && impact?.lag?.omitted === 0;
  const atEnd = hadTimeToCatchUp && isExact ? impact.lag!.replicas.filter(({ behind }) => behind.at(-1)! > 0) : [];

  // An architecture's copy has a lag too, but it is a store and not a node.
  const nodes = [...new Set([...afterFault, ...atEnd].map(({ replica }) => replica))]
    .filter((replica) => scenario.world.nodes.includes(replica))
    .filter((replica) => world.isUp(world.endpoint(replica)) && isReplica(replica, conditions));
  return nodes.length === 0 ? [] : [{ count: nodes.length, nodes }];
};

/** What the stale reads `rows` have in common: a lost write, or one server although the `reads` had several. */
function staleQualifier(
  sources: FactSources,
  rows: readonly number[],
  reads: readonly number[],
): Qualifier | undefined {
  const { log, run } = sources;
  const lostAcks = new Set(lostRows(sources).map((row) => log.endEvents[row]));
  const missedLostWrite = (row: number): boolean => lostAcks.has(log.lags.get(row)!.missedAck ?? NaN);
  if (lostAcks.size > 0 && rows.every(missedLostWrite)) return { type: "missedLostWrite" };

  const server = log.responders[rows[0]!]!;
  const areFromServer = (candidates: readonly number[]): boolean =>
    candidates.every((row) => log.responders[row] === server);
  const isDistinctive = rows.length > 1 && server >= 0 && areFromServer(rows) && !areFromServer(reads);
  return isDistinctive ? { type: "servedBy", names: [run.world.nameOf(server)] } : undefined;
}

const greatestAgeOf = ({ lags }: FateLog): number => maxOf([...lags.values()], ({ ns }) => ns, 0);

/**
 * The conditions during these stale reads. It omits them if a node that was down served every read: the reads only
 * waited for its restart, and "stale while n1 was down" would mislead.
 */
function stateOfStaleReads(sources: FactSources, rows: readonly number[]) {
  const { log, run } = sources;
  const found = stateOfRows(sources, rows);
  const down = (found.state?.conditions ?? []).flatMap(({ type, nodes }) => (type === "down" ? nodes : []));
  const isServedByDownNode = (row: number): boolean =>
    down.some((node) => run.world.endpoint(node) === log.responders[row]);
  return rows.every(isServedByDownNode) ? {} : found;
}

/** Undefined if no fault took effect, or none of these reads was sent before the first. */
function staleBeforeFaults({ log, run }: FactSources, reads: readonly number[]): Share | undefined {
  const [firstFault] = run.faults.effective;
  if (firstFault === undefined) return undefined;

  const earlier = reads.filter((row) => log.startsNs[row]! < firstFault.fromNs);
  if (earlier.length === 0) return undefined;
  return { count: earlier.filter((row) => log.lags.has(row)).length, of: earlier.length };
}

/** How many reads were stale and by how much, compared with a run or a period without faults where there is one. */
export const stale: Finder<"stale"> = (sources) => {
  const { run, result, log, disrupted, healthy } = sources;
  if (!result.metrics["staleness.share"] || log.lags.size === 0) return [];

  const reads = log.rowsBetween(0).filter((row) => log.lags.has(row) || log.isFresh(row));
  const rows = reads.filter((row) => log.lags.has(row));
  const usualLog = healthy?.observer(observeMetrics).fold.clients.log;
  const isBound = result.understatesStaleness || result.lowerBounds?.["staleness.share"] !== undefined;

  // The periods in which reads were stale.
  const stalePeriods = disrupted.flatMap(({ disruption }) => (disruption.type === "stale" ? disruption : []));
  const isUsual = stalePeriods.length > 0 && stalePeriods.every((period) => period.isUsual);
  const qualifier = staleQualifier(sources, rows, reads);

  // If only the clients' history is known, the baseline is the part of this run before the first fault.
  const beforeFaults = hasOnlyHistory(run.scenario) ? staleBeforeFaults(sources, reads) : undefined;
  const lacksBaseline = hasOnlyHistory(run.scenario) && beforeFaults === undefined;
  // Next to a fault that did not make reads staler, "while" would be read as "because".
  const hasState = stalePeriods.length > 0 && !isUsual && !lacksBaseline && qualifier?.type !== "missedLostWrite";

  return [
    {
      count: rows.length,
      of: reads.length,
      ageNs: greatestAgeOf(log),
      ...(isBound && { isLowerBound: true }),
      ...(isUsual && { isUsual }),
      ...(usualLog?.lags.size && { withoutFaults: { count: usualLog.lags.size, ageNs: greatestAgeOf(usualLog) } }),
      ...(beforeFaults && { beforeFaults }),
      ...(hasState && stateOfStaleReads(sources, rows)),
      ...(qualifier && { qualifier }),
    },
  ];
};

/** The counts of the events that the protocol declares as harm. */
export const declared: Finder<"declared"> = ({ run, result }) =>
  Object.entries(run.scenario.protocol.metrics ?? {}).flatMap(([metric, declaration]) => {
    const count = result.metrics[`${metric}.count`] ?? 0;
    const isHarm = declaration.harm === true && declaration.detects === undefined && kindOf(declaration) !== "gauge";
    return isHarm && count > 0 ? { count, metric, ...(declaration.summary && { summary: declaration.summary }) } : [];
  });

/**
 * The updates that last-write-wins discarded. They are reported only if the run had a partition and stale reads, and
 * has more of them than the run without faults. Otherwise they are ordinary overwrites.
 */
export const overwritten: Finder<"overwritten"> = ({ result: { fates, metrics, faults }, healthy }) => {
  const hasStaleReadsUnderPartition =
    Boolean(metrics["staleness.share"]) && faults.some(({ fault }) => hasEffect(fault, "partition"));
  if (!hasStaleReadsUnderPartition || !fates?.overwritten) return [];

  const withoutFaults = healthy === undefined ? 0 : overwrittenIn(healthy);
  if (withoutFaults >= fates.overwritten) return [];

  return [{ count: fates.overwritten, ...(withoutFaults > 0 && { withoutFaults }) }];
};

/** The most concurrent values that one read of a multi-value register returned. */
export const siblings: Finder<"siblings"> = ({ run, watch: { longestRead: count } }) =>
  run.scenario.protocol.model === "mv-register" && count > 1 ? [{ count }] : [];
