/** What a trace's events do not show of each operation: why it waited, and whether it was lost or discarded. */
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
import type { RunResult } from "../../scenario/outcome/result.ts";
import { copyNotesOf } from "../lost-writes/lost-writes.ts";
import { partitionOf } from "../obstacles.ts";
import { hasReport } from "../options.ts";
import { Reasons } from "../reasons.ts";
import type { Run } from "../run.ts";
import { observeConflicts } from "./conflicts.ts";
import { observeCopies } from "./copies.ts";
import { observeHistory } from "./history.ts";
import { observeMetrics } from "./metrics.ts";
import type { Observer } from "./observer.ts";
import { describeReason } from "../../explain/reasons.ts";

export function observeFates(run: Run): (Observer & { readonly reasons: Reasons }) | undefined {
  if (!hasReport(run.options)) return undefined;
  const reasons = new Reasons(() => run.world, floorsFor(run.scenario.world.workload.timeout));
  // Real processes do not show their state.
  const { faults, network, workload } = run.scenario.world;
  const retransmits = [network, workload.network].some(
    ({ loss, transport = "datagram" }) => loss > 0 && transport !== "datagram",
  );
  const findsReasons = run.options.host === undefined && (faults.length > 0 || retransmits);
  return {
    reasons,
    sinks: findsReasons ? [reasons] : [],
    start() {
      reasons.log = run.observer(observeMetrics).fold.clients.log;
    },
    end() {
      const { downtime } = run.observer(observeMetrics).fold;
      const labels = {
        places: placesOf(run, reasons.log),
        reasonOf: (rows: number[]) => worded(reasons, rows) ?? worded(reasons, rows, { least: 0 }),
      };
      downtime.allOutages = withoutMachine(() =>
        downtime.allOutages.map((one) => labelled(one, downtime.fates, labels)),
      );
    },
    report: () => ({ fates: notesOf(run, reasons) }),
    remarks: (result) => [...partialOutages(result), ...mainLoss(result)],
  };
}

function mainLoss({ fates, metrics }: RunResult): Remark[] {
  const [main] = fates?.copies?.losses ?? [];
  // The remark on undone writes gives their cause.
  if (main === undefined || main.how === "undone") return [];
  const { ids: _, ...loss } = main;
  return [remark("writes.lostHow", loss.how, { ...loss, total: Math.max(loss.count, metrics["writes.lost"] ?? 0) })];
}

function copiesOf(run: Run, log: FateLog): CopyNotes | undefined {
  const { world } = run;
  const { findings, record } = run.observer(observeCopies) ?? {};
  if (findings === undefined) return undefined;
  const ids = new Set(run.observer(observeHistory).lostWrites);
  const lost = record!.writes.acknowledged.filter(({ id }) => ids.has(id));
  return copyNotesOf(findings, lost, log, (node) => world.isUp(world.endpoint(node)));
}

/** A limit on the time without a success passes while some operations are served, however long the others are not. */
function partialOutages({ expectations, outages = [] }: RunResult): Remark[] {
  return expectations.flatMap(({ name, verdict, limit }) => {
    const { scope } = metricInfo(name) ?? {};
    if (scope === undefined || verdict !== "pass" || !limit?.comparison.startsWith("<")) return [];
    // A limit on writes is not about an outage of reads.
    const related = outages.filter((one) => scope === "all" || one.scope !== (scope === "reads" ? "writes" : "reads"));
    const lengthNs = related.reduce((most, one) => Math.max(most, lengthOf(one)), 0);
    return lengthNs > limit.value ? remark("outage.partial", name, { lengthNs }) : [];
  });
}

function placesOf({ world, options }: Run, log: FateLog): Labels["places"] {
  const partitions = new Map<string, string | undefined>();
  const partitionAt = (row: number): string | undefined => {
    const key = log.keys[row]!;
    if (!partitions.has(key)) partitions.set(key, options.host ? undefined : partitionOf(key, world));
    return partitions.get(key);
  };
  return [
    ["partition", partitionAt],
    ["zone", (row) => world.config.zones[log.clients[row]!]],
    ["client", (row) => world.nameOf(log.clients[row]!)],
    ["key", (row) => log.keys[row]],
    ["node", (row) => world.config.nodes[log.targets[row]!]],
  ];
}

function worded(reasons: Reasons, rows: readonly number[], limits?: { least: number }): OutageReason | undefined {
  const found = reasons.of(rows, limits);
  return found && { text: describeReason(found.reason), share: found.share };
}

/** How many of the discarded writes lost to a write that began after their acknowledgement. */
function countOverwritten(discarded: FateNotes["discarded"], log: FateLog, hasCopies: boolean): number {
  if (discarded.length === 0) return 0;
  const writes = log.rowsBetween(0).filter((row) => kindOf(log.names[row]!) === "writes");
  const lastByKey = new Map(writes.map((row) => [log.keys[row], log.ids[row]!]));
  return discarded.filter(({ id, winner }) => {
    const row = log.rowOf(id) ?? -1;
    // With the replicas' states, a write without a winner was never compared with another. Either a later one replaced
    // it, or the run ended before it met a concurrent one.
    const rival = winner ?? (hasCopies ? lastByKey.get(log.keys[row]) : undefined);
    return rival !== undefined && rival > log.endEvents[row]!;
  }).length;
}

function notesOf(run: Run, reasons: Reasons): FateNotes {
  const byRow = new Map(Array.from(reasons.waits.keys(), (row) => [row, worded(reasons, [row])?.text]));
  const { protocol } = run.scenario;
  const { log, rules } = run.observer(observeMetrics).fold.downtime.fates;
  const explained = [...byRow.keys()].filter((row) => byRow.get(row) !== undefined);
  const lost = run.observer(observeHistory).lostWrites;
  const discarded = run.observer(observeConflicts)?.discarded?.() ?? [];
  const late = [...log.late].map((row) => ({ id: log.ids[row]!, ending: log.endings[row]!, endNs: log.endsNs[row]! }));
  const byText = groupBy(explained.slice(0, MOST_NOTES), (row) => byRow.get(row)!);
  const copies = copiesOf(run, log);
  const overwritten = countOverwritten(discarded, log, copies !== undefined);
  const ranges = (ids: readonly number[]) => rangesOf(ids, (id) => log.rowOf(id));
  return {
    rules: Object.fromEntries(Object.entries(rules).filter(([, value]) => value !== undefined && value !== Infinity)),
    outcomes: log.outcomesOf(log.rowsBetween(0)),
    refusals: Object.keys(protocol.refusals ?? {}),
    ownOperations: ownOperationsOf(protocol) ?? [],
    lost: lost.slice(0, MOST_NOTES),
    discarded: discarded.slice(0, MOST_NOTES),
    ...(overwritten > 0 && { overwritten }),
    ...(lost.length > MOST_NOTES && { lostRanges: ranges(lost) }),
    ...(discarded.length > MOST_NOTES && { discardedRanges: ranges(discarded.map(({ id }) => id)) }),
    ...(copies && { copies }),
    reasons: Array.from(byText, ([text, rows]) => ({
      text,
      ids: rows.map((row) => log.ids[row]!),
      ...(reasons.of(rows.slice(0, 1))?.reason.type !== "declared" && { isOfAttempts: true as const }),
    })),
    late: late.slice(0, MOST_NOTES),
    ...([explained, lost, discarded, late].some(({ length }) => length > MOST_NOTES) && { isTruncated: true }),
  };
}
