/**
 * Adds the "why" to a disruption that clients saw (see observe/clients/disruptions.ts). Unserved operations get:
 *
 * - a reason: what they were waiting for, such as a node that was down, or an election;
 * - a cause: the timeout or slow hop that the trace shows behind those waits;
 * - their errors and outcomes.
 *
 * A row is an operation's index in the run's log. A "declared" reason is a sentence derived from the cluster's state,
 * which says more than what happened to the messages.
 */
import { maxOf } from "../../../data/sum.ts";
import type { CausalTrace } from "../../../explain/causes/trace.ts";
import { causeOfElections, causeOfOperations } from "../../../explain/causes/waits.ts";
import type { Period } from "../../../explain/figure/model.ts";
import { gapReason } from "../../../explain/leader-gaps.ts";
import type { Disrupted, Disruption } from "../../../metrics/disruptions/disruption.ts";
import { isOnlyAbsence, type LeaderGap } from "../../../metrics/leader-gap.ts";
import { floorsFor, lengthOf, overlapOf } from "../../../metrics/outages/outage.ts";
import type { Reason } from "../../../record/reasons.ts";
import { shorten } from "../../../text/shorten.ts";
import { observeFates } from "../fates.ts";
import { observeLeaderGaps } from "../../cluster/leader-gaps.ts";
import { observeMetrics } from "../../metrics.ts";
import type { Reasons } from "../reasons.ts";
import type { Run } from "../../../run/run.ts";
import { isIdle } from "./idle-fault.ts";

/** A share of the operations, or of their waiting, that deserves a reason although it is not most. */
const NOTABLE_SHARE = 0.25;
/** A program's error may quote a whole reply, and a line of the timeline has room only for its start. */
const MAX_ERROR_LENGTH = 72;

interface UnservedOperations {
  readonly disruption: Extract<Disruption, { readonly type: "unserved" }>;
  readonly rows: readonly number[];
  readonly failedRows: readonly number[];
  /** When the last of them ended. The disruption's own times are those at which they were sent. */
  readonly lastEndNs: number;
}

export function explainDisruption({ disruption, rows }: Disrupted, run: Run, trace: CausalTrace): Disrupted {
  if (disruption.type === "served") {
    const faults = run.faults.effective.filter(({ fromNs }) => fromNs === disruption.fromNs);
    const dropsNothing = faults.every((fault) => isIdle(fault, run));
    return { disruption: { ...disruption, ...(dropsNothing && { dropsNothing }) }, rows };
  }
  if (disruption.type !== "unserved") return { disruption, rows };

  const { log } = reasonsOf(run);
  const failedRows = failedAmong(rows, run);
  const lastEndNs = maxOf(rows, (row) => log.endsNs[row]!, disruption.untilNs);
  const unserved = { disruption, rows, failedRows, lastEndNs };

  const found = findReason(unserved, run);
  // During a change of leader, redirects are only a symptom.
  const isSymptom = found?.type === "redirected" && hasLeaderChanged(disruption.fromNs, lastEndNs, run);
  const reason = isSymptom ? undefined : found;
  const cause = findCause(unserved, run, trace);
  const refusals = refusalsAmongFailures(unserved, run);

  const explained = {
    ...disruption,
    ...countOutcomes(rows, run),
    declared: reasonsOf(run).declared(rows),
    ...(refusals.length > 0 && { refusals }),
    ...(reason && { reason }),
    ...(cause && { cause }),
  };
  return { disruption: explained, rows };
}

/** Adds only what the history shows: how the unserved operations ended, and with which errors. */
export function withOutcomes({ disruption, rows }: Disrupted, run: Run): Disrupted {
  if (disruption.type !== "unserved") return { disruption, rows };

  const { errors, outcomes } = countOutcomes(rows, run);
  const briefErrors = new Set(errors.map((error) => shorten(error, MAX_ERROR_LENGTH)));
  return { disruption: { ...disruption, errors: [...briefErrors], outcomes }, rows };
}

const failedAmong = (rows: readonly number[], run: Run): number[] =>
  rows.filter((row) => reasonsOf(run).log.endings[row] === "failed");

/** Tries the most informative kinds of reason first. */
function findReason({ disruption, rows, failedRows, lastEndNs }: UnservedOperations, run: Run): Reason | undefined {
  const reasons = reasonsOf(run);
  const next = nextFaultChanges(disruption.untilNs, run);

  const ofAll = reasonBefore(next, rows, reasons);
  if (ofAll?.type === "declared") return ofAll;

  // Failures are quick, so the slow operations outweigh them.
  if (failedRows.length >= NOTABLE_SHARE * rows.length) {
    const ofFailed = reasonBefore(next, failedRows, reasons);
    if (ofFailed?.type === "declared") return ofFailed;
  }

  const gaps = leaderGapsOf(run).filter((gap) => ofAll === undefined || !isOnlyAbsence(gap));
  const period = { fromNs: disruption.fromNs, untilNs: Math.min(lastEndNs, next.startNs, run.world.now) };
  const gapText = gapReason(gaps, period, floorsFor(run.scenario.world.workload.timeout).partialNs);
  if (gapText !== undefined) return { type: "declared", text: gapText };

  if (ofAll !== undefined) return ofAll;

  const ofMinority = reasons.mainReasonOf(rows, { least: NOTABLE_SHARE, untilNs: next.startNs })?.reason;
  return ofMinority?.type === "declared" ? { ...ofMinority, isExample: true } : undefined;
}

/** When a fault next starts, and when one next ends. Infinity if none does. */
interface FaultChanges {
  readonly startNs: number;
  readonly endNs: number;
}

function nextFaultChanges(afterNs: number, run: Run): FaultChanges {
  let startNs = Infinity;
  let endNs = Infinity;
  for (const { fromNs, untilNs } of run.faults.effective) {
    if (fromNs > afterNs) startNs = Math.min(startNs, fromNs);
    if (untilNs > afterNs) endNs = Math.min(endNs, untilNs);
  }
  return { startNs, endNs };
}

/**
 * Operations may wait into the next change of the faults, which does not explain why they began to wait. So only the
 * time before the next fault counts. If that has no single reason, the time before the next end of a fault is tried.
 */
function reasonBefore(next: FaultChanges, rows: readonly number[], reasons: Reasons): Reason | undefined {
  const untilNextStart = reasons.mainReasonOf(rows, { untilNs: next.startNs })?.reason;
  const isSingleReason = untilNextStart !== undefined && !("isExample" in untilNextStart);
  if (isSingleReason || next.startNs <= next.endNs) return untilNextStart;
  return reasons.mainReasonOf(rows, { untilNs: next.endNs })?.reason ?? untilNextStart;
}

function hasLeaderChanged(fromNs: number, untilNs: number, run: Run): boolean {
  const { leaders } = run.observer(observeMetrics).fold.clients.record;
  return leaders.some(({ timeNs }) => timeNs >= fromNs && timeNs <= untilNs);
}

/** If elections took much of the time, it looks for what prolonged those. Otherwise it follows the operations. */
function findCause({ disruption, rows, lastEndNs }: UnservedOperations, run: Run, trace: CausalTrace) {
  const [firstOutage] = disruption.outages;
  const hasOutage = firstOutage !== undefined;
  // Clients may not need a part's leader.
  const gaps = leaderGapsOf(run).filter(({ part }) => part === "" || hasOutage);
  const inOutage = hasOutage ? electionsIn(firstOutage, gaps) : undefined;
  const elections = inOutage ?? electionsIn({ fromNs: disruption.fromNs, untilNs: lastEndNs }, gaps);

  const ofElections = elections && causeOfElections(trace, elections.fromNs, Math.min(elections.untilNs, lastEndNs));
  const { log } = reasonsOf(run);
  const invokeEvents = rows.map((row) => log.ids[row]!);
  return ofElections ?? causeOfOperations(trace, invokeEvents);
}

/** The time in which candidates with a quorum held elections, if that was much of the period. */
function electionsIn(period: Period, gaps: readonly LeaderGap[]): Period | undefined {
  const elections = gaps.flatMap(({ phases }) => phases).filter(({ cause }) => cause.type === "elections");
  return elections.find((phase) => overlapOf(phase, period) > NOTABLE_SHARE * lengthOf(period));
}

function countOutcomes(rows: readonly number[], run: Run) {
  const reasons = reasonsOf(run);
  const { log } = reasons;
  const { fates } = run.observer(observeMetrics).fold.downtime;

  const failedRows = failedAmong(rows, run);
  const rowsWithErrors = failedRows.length > 0 ? failedRows : rows;
  const errors = new Set(rowsWithErrors.flatMap((row) => reasons.errors.get(row) || []));

  // One that was merely in flight at the end has no line in the totals either.
  const isMerelyInFlight = (row: number): boolean => log.outcomeOf(row) === "pending" && fates.of(row) === "served";
  const affected = rows.filter((row) => !isMerelyInFlight(row));
  return { errors: [...errors], outcomes: log.outcomesOf(affected.length > 0 ? affected : rows) };
}

/** A refusal that a timeout caused is recorded as a failure, such as two-phase commit's abort without a vote. */
function refusalsAmongFailures({ disruption, failedRows }: UnservedOperations, run: Run) {
  const { log, errors } = reasonsOf(run);
  const { refusals = {} } = run.scenario.protocol;
  const refusedRows = failedRows.filter((row) => Object.hasOwn(refusals, errors.get(row) ?? ""));

  return disruption.counts.flatMap(({ operation, sent }) => {
    const refused = refusedRows.filter((row) => log.names[row] === operation).length;
    return refused > 0 ? [{ operation, refused, sent }] : [];
  });
}

const reasonsOf = (run: Run): Reasons => run.observer(observeFates)!.reasons;

const leaderGapsOf = (run: Run): readonly LeaderGap[] => run.observer(observeLeaderGaps)?.gaps() ?? [];
