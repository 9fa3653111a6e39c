/**
 * Adds to the result what a trace's events do not show of an operation's outcome (its "fate"): why it waited, and
 * whether its write was lost or discarded. It also labels each outage with its reason and with where it happened.
 *
 * An operation has two identifiers. Its row is its index in the run's log, and its id is the event that invoked it.
 * The result uses ids.
 */
import { getOrAdd } from "../../data/maps.ts";
import { maxOf } from "../../data/sum.ts";
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import type { FateLog } from "../../record/operations.ts";
import { MOST_NOTES, type FateNotes } from "../../metrics/fates/record.ts";
import { kindOf } from "../../metrics/operations.ts";
import { metricInfo } from "../../metrics/index.ts";
import { groupBy } from "../../data/group-by.ts";
import { labelled, type Labels } from "../../metrics/outages/labels.ts";
import { floorsFor, lengthOf, type OutageReason } from "../../metrics/outages/outage.ts";
import { withoutMachine } from "../../platform/guard.ts";
import { rangesOf, type CopyNotes } from "../../record/copies/notes.ts";
import { ownOperationsOf } from "../../runtime/program.ts";
import type { RunResult } from "../../result/result.ts";
import { hasOnlyHistory } from "../facts/basis.ts";
import { copyNotesOf } from "../replicas/lost-writes/lost-writes.ts";
import { partitionOf } from "./obstacles.ts";
import { Reasons } from "./reasons.ts";
import type { Run } from "../../run/run.ts";
import { observeConflicts } from "../replicas/conflicts.ts";
import { observeCopies } from "../replicas/copies.ts";
import { observeHistory } from "../checks/history.ts";
import { observeMetrics } from "../metrics.ts";
import type { Observer } from "../../run/observer.ts";
import { describeReason } from "../../explain/reasons.ts";

export function observeFates(run: Run): (Observer & { readonly reasons: Reasons }) | undefined {
  const reasons = new Reasons(() => run.world, floorsFor(run.scenario.world.workload.timeout));
  return {
    reasons,
    sinks: canFindReasons(run) ? [reasons] : [],
    start() {
      reasons.log = run.observer(observeMetrics).fold.clients.log;
    },
    end: () => labelOutages(run, reasons),
    report: () => ({ fates: fateNotes(run, reasons) }),
    remarks: (result) => [...partialOutageRemarks(result), ...lostWriteRemarks(result)],
  };
}

function canFindReasons({ scenario, options }: Run): boolean {
  // Real processes do not show their state.
  if (options.host !== undefined) return false;

  // A store's report quotes the errors of its operations, which may fail without any fault.
  if (hasOnlyHistory(scenario)) return true;

  const { faults, network, workload } = scenario.world;
  const retransmits = [network, workload.network].some(
    ({ loss, transport = "datagram" }) => loss > 0 && transport !== "datagram",
  );
  return faults.length > 0 || retransmits;
}

function labelOutages(run: Run, reasons: Reasons): void {
  const { downtime } = run.observer(observeMetrics).fold;
  const labels: Labels = {
    places: placesOf(run, reasons.log),
    // If no reason accounts for most of the waiting, the largest is used.
    reasonOf: (rows) => describeMainReason(reasons, rows) ?? describeMainReason(reasons, rows, { least: 0 }),
  };
  downtime.allOutages = withoutMachine(() =>
    downtime.allOutages.map((outage) => labelled(outage, downtime.fates, labels)),
  );
}

/** What an outage may be confined to, each with a function that gives an operation's value. */
function placesOf({ world, options }: Run, log: FateLog): Labels["places"] {
  const partitionByKey = new Map<string, string | undefined>();
  function dataPartitionOf(row: number): string | undefined {
    const key = log.keys[row]!;
    return getOrAdd(partitionByKey, key, () => (options.host ? undefined : partitionOf(key, world)));
  }

  return [
    ["partition", dataPartitionOf],
    ["zone", (row) => world.config.zones[log.clients[row]!]],
    ["client", (row) => world.nameOf(log.clients[row]!)],
    ["key", (row) => log.keys[row]],
    ["node", (row) => world.config.nodes[log.targets[row]!]],
  ];
}

function describeMainReason(
  reasons: Reasons,
  rows: readonly number[],
  limits?: { least: number },
): OutageReason | undefined {
  const main = reasons.mainReasonOf(rows, limits);
  return main && { text: describeReason(main.reason), share: main.share };
}

/** Each list is cut at `MOST_NOTES`. Lost and discarded writes beyond that are still given as ranges. */
function fateNotes(run: Run, reasons: Reasons): FateNotes {
  const { protocol } = run.scenario;
  const { log, rules } = run.observer(observeMetrics).fold.downtime.fates;
  const rulesInForce = Object.entries(rules).filter(([, value]) => value !== undefined && value !== Infinity);

  const explained = explainedOperations(reasons);
  const lost = run.observer(observeHistory).lostWrites;
  const discarded = run.observer(observeConflicts)?.discarded?.() ?? [];
  const late = [...log.late].map((row) => ({ id: log.ids[row]!, ending: log.endings[row]!, endNs: log.endsNs[row]! }));
  const isTruncated = [explained, lost, discarded, late].some(({ length }) => length > MOST_NOTES);

  const copies = notesOnCopies(run, log);
  const overwritten = overwrittenIn(run);
  const asRanges = (ids: readonly number[]) => rangesOf(ids, (id) => log.rowOf(id));

  return {
    rules: Object.fromEntries(rulesInForce),
    outcomes: log.outcomesOf(log.rowsBetween(0)),
    refusals: Object.keys(protocol.refusals ?? {}),
    ownOperations: ownOperationsOf(protocol) ?? [],
    lost: lost.slice(0, MOST_NOTES),
    discarded: discarded.slice(0, MOST_NOTES),
    ...(overwritten > 0 && { overwritten }),
    ...(lost.length > MOST_NOTES && { lostRanges: asRanges(lost) }),
    ...(discarded.length > MOST_NOTES && { discardedRanges: asRanges(discarded.map(({ id }) => id)) }),
    ...(copies && { copies }),
    reasons: groupByReason(explained.slice(0, MOST_NOTES), log),
    late: late.slice(0, MOST_NOTES),
    ...(isTruncated && { isTruncated }),
  };
}

interface ExplainedOperation {
  readonly row: number;
  readonly text: string;
  /** The reason comes from what happened to its requests, and not from the cluster's state. */
  readonly isOfAttempts: boolean;
}

/** The operations that failed or were slow, and have a main reason. */
function explainedOperations(reasons: Reasons): ExplainedOperation[] {
  const explained: ExplainedOperation[] = [];
  for (const row of reasons.waits.keys()) {
    const reason = reasons.mainReasonOf([row])?.reason;
    if (reason === undefined) continue;
    explained.push({ row, text: describeReason(reason), isOfAttempts: reason.type !== "declared" });
  }
  return explained;
}

function groupByReason(explained: readonly ExplainedOperation[], log: FateLog): FateNotes["reasons"] {
  const byText = groupBy(explained, ({ text }) => text);
  return Array.from(byText, ([text, operations]) => ({
    text,
    ids: operations.map(({ row }) => log.ids[row]!),
    ...(operations[0]!.isOfAttempts && { isOfAttempts: true as const }),
  }));
}

/** How the lost writes were lost, if the run has a record of which nodes stored them. */
function notesOnCopies(run: Run, log: FateLog): CopyNotes | undefined {
  const copies = run.observer(observeCopies);
  if (copies?.findings === undefined) return undefined;

  const { world } = run;
  const lostIds = new Set(run.observer(observeHistory).lostWrites);
  const lost = copies.record.writes.acknowledged.filter(({ id }) => lostIds.has(id));
  return copyNotesOf(copies.findings, lost, log, (node) => world.isUp(world.endpoint(node)));
}

/** How many of the discarded writes lost to a write that began after their acknowledgement. */
export function overwrittenIn(run: Run): number {
  const discarded = run.observer(observeConflicts)?.discarded?.() ?? [];
  if (discarded.length === 0) return 0;

  const { log } = run.observer(observeMetrics).fold.clients;
  const hasCopies = run.observer(observeCopies)?.findings !== undefined;
  const writeRows = log.rowsBetween(0).filter((row) => kindOf(log.names[row]!) === "writes");
  const lastWriteByKey = new Map(writeRows.map((row) => [log.keys[row], log.ids[row]!]));

  let count = 0;
  for (const { id, winner } of discarded) {
    const row = log.rowOf(id) ?? -1;
    // With the replicas' states, a write without a winner was never compared with another. Either a later one replaced
    // it, or the run ended before it met a concurrent one.
    const rival = winner ?? (hasCopies ? lastWriteByKey.get(log.keys[row]) : undefined);
    if (rival !== undefined && rival > log.endEvents[row]!) count += 1;
  }
  return count;
}

/** A limit on the time without a success passes while some operations are served, however long the others are not. */
function partialOutageRemarks({ expectations, outages = [] }: RunResult): Remark[] {
  const remarks: Remark[] = [];
  for (const { name, verdict, limit } of expectations) {
    const scope = metricInfo(name)?.scope;
    if (scope === undefined || verdict !== "pass" || !limit?.comparison.startsWith("<")) continue;

    // A limit on writes is not about an outage of reads, and the other way round.
    const oppositeScope = scope === "reads" ? "writes" : "reads";
    const related = scope === "all" ? outages : outages.filter((outage) => outage.scope !== oppositeScope);
    const lengthNs = maxOf(related, (outage) => lengthOf(outage), 0);
    if (lengthNs > limit.value) remarks.push(remark("outage.partial", name, { lengthNs }));
  }
  return remarks;
}

/** Names the main way in which writes were lost. */
function lostWriteRemarks({ fates, metrics }: RunResult): Remark[] {
  const [mainLoss] = fates?.copies?.losses ?? [];
  // The remark on undone writes gives their cause.
  if (mainLoss === undefined || mainLoss.how === "undone") return [];

  const { ids: _, ...loss } = mainLoss;
  const total = Math.max(loss.count, metrics["writes.lost"] ?? 0);
  return [remark("writes.lostHow", loss.how, { ...loss, total })];
}
