/**
 * A cluster usually starts without a leader. Its first election is easily mistaken for the effect of a fault, so this
 * observer adds a note to the metrics that include it:
 *
 * - the counts of elections and of leader changes;
 * - the clients' latency and availability, if they started before the election was won.
 */
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import { seconds } from "../../kernel/time.ts";
import { metricInfo } from "../../metrics/index.ts";
import { leaderChangeOf } from "../../record/leaders.ts";
import type { RunResult } from "../../result/result.ts";
import { formatDuration } from "../../scenario/values/quantities.ts";
import type { TraceEvent } from "../../trace/event.ts";
import type { Run } from "../../run/run.ts";
import { observeMetrics } from "../metrics.ts";
import type { Observer } from "../../run/observer.ts";
import { hasOnlyDefaultChecks } from "../../scenario/protocol/added-guarantees.ts";

const ELECTION_COUNTS = ["leader.changes", "elections.started"];
const CLIENT_METRIC_KINDS = ["latency", "outage", "operations"];
/** Fewer operations than this share do not reach the 99th percentile. */
const VISIBLE_SHARE = 0.01;

export function observeStartup(run: Run): Observer | undefined {
  if (run.skipsRoutine || run.options.host !== undefined) return undefined;

  /** A group is what has one leader, such as the protocol or one of its parts. */
  const firstWinNsByGroup = new Map<string, number>();
  function noteElection(event: TraceEvent): void {
    if (event.kind !== "emit") return;
    const change = leaderChangeOf(event, run.scenario.world.nodes);
    if (change?.isElection && !firstWinNsByGroup.has(change.group)) firstWinNsByGroup.set(change.group, change.timeNs);
  }

  return {
    sinks: [{ takesRoutine: false, takesAnnotations: false, event: noteElection }],
    remarks: (result) => firstElectionRemarks(run, result, [...firstWinNsByGroup.values()]),
  };
}

function firstElectionRemarks(run: Run, { faults, expectations }: RunResult, firstWinsNs: readonly number[]): Remark[] {
  // An election after a fault may be its result, in a protocol that boots with a leader.
  const firstFaultNs = faults.find(({ did }) => did)?.fromNs ?? Infinity;
  const startupWinsNs = firstWinsNs.filter((timeNs) => timeNs < firstFaultNs);
  if (startupWinsNs.length === 0) return [];

  // A scenario of version 1 with `expect` is a test. It gets notes only on what failed, or was asked for as a measure.
  const { defaults } = run.scenario;
  const { measure = [] } = run.options;
  const isVersion1Test = defaults?.waitsForCluster !== true && !hasOnlyDefaultChecks(run.scenario);
  const relevantChecks = isVersion1Test ? expectations.filter(({ verdict }) => verdict === "fail") : expectations;
  const relevantMetrics = [...measure, ...relevantChecks.map(({ name }) => name)];

  const remarks: Remark[] = [];
  if (!isVersion1Test || measure.some(isClientMetric)) {
    const electedNs = Math.max(...startupWinsNs);
    if (haveClientsWaited(run, electedNs)) remarks.push(waitRemark(run, electedNs, firstFaultNs));
  }
  for (const metric of ELECTION_COUNTS) {
    if (relevantMetrics.includes(metric)) remarks.push(remark("meaning.firstElectionCounted", metric));
  }
  return remarks;
}

function isClientMetric(metric: string): boolean {
  return CLIENT_METRIC_KINDS.includes(metricInfo(metric)?.kind ?? "");
}

/** Whether enough operations waited for the first leader to show in the metrics. */
function haveClientsWaited(run: Run, electedNs: number): boolean {
  const { world, warmupNs = 0 } = run.scenario;
  const { from, until, script, rate } = world.workload;
  const measuredFromNs = from + warmupNs;
  const isScripted = (script ?? world.schedule) !== undefined;
  if (isScripted || electedNs <= measuredFromNs) return false;

  // A row is an operation's index in this log.
  const { log } = run.observer(observeMetrics).fold.clients;
  const operationCount = log.rowsBetween(measuredFromNs).length;
  const earlyRows = log.rowsBetween(measuredFromNs, electedNs);
  if (operationCount === 0) return false;

  // A client in a closed loop waits with one operation, and loses throughput for the whole time.
  const isClosedLoop = rate === undefined;
  const shareOfTime = (electedNs - measuredFromNs) / (until - measuredFromNs);
  const affectedShare = isClosedLoop ? shareOfTime : earlyRows.length / operationCount;
  if (affectedShare < VISIBLE_SHARE) return false;

  // Clients may not need that leader, as with Patroni's etcd.
  const wasServedEarly = (row: number): boolean => log.endings[row] === "ok" && log.endsNs[row]! < electedNs;
  return !earlyRows.every(wasServedEarly);
}

/** The note suggests the next whole second after the election. */
function waitRemark({ scenario }: Run, electedNs: number, firstFaultNs: number): Remark {
  const readyNs = seconds(Math.ceil(electedNs / seconds(1)));
  const facts = { hasEarlyFault: firstFaultNs < readyNs, isTooShort: scenario.world.workload.until <= readyNs };
  return remark("meaning.firstElection", formatDuration(readyNs), facts);
}
