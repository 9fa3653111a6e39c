/**
 * Reports what each fault did to the clients and the replicas, and sets the metric `catchUp.time`. Faults that overlap
 * or repeat are reported as one group, because their effects cannot be told apart.
 *
 * During the run, this observer tells a `LagTracker` when faults begin and end, and when to read the replicas. The
 * clients' side is computed afterwards from the log of operations, in client-impact.ts.
 */
import type { FaultData } from "../../explain/fault.ts";
import type { Remark } from "../../explain/remarks/remark.ts";
import { cutOffBy, groupFaults, type FaultGroup } from "../../metrics/impact/groups.ts";
import { CATCH_UP, type FaultImpact, type ReplicaCatchUp } from "../../metrics/impact/record.ts";
import { withoutMachine } from "../../platform/guard.ts";
import type { FaultSpan } from "../../record/faults.ts";
import type { RunResult } from "../../result/result.ts";
import { LEAVES, type TraceEvent, type TraceSink } from "../../trace/event.ts";
import { stays } from "../../world/faults/index.ts";
import { readerFor } from "../replicas/catch-up/choose.ts";
import type { ReplicaReader } from "../replicas/catch-up/reader.ts";
import { LagTracker } from "../replicas/catch-up/tracker.ts";
import { impactOnClients } from "./client-impact.ts";
import { checksMetric } from "../measured.ts";
import type { Run } from "../../run/run.ts";
import { warmupRemarks } from "../warnings/first-election.ts";
import { observeCopies } from "../replicas/copies.ts";
import { observeHistory } from "../checks/history.ts";
import { observeMetrics } from "../metrics.ts";
import type { Observer } from "../../run/observer.ts";

/** The runs of hunts and sweeps have no report, so they need it only if they ask for its metric. */
export function observeImpact(run: Run): Observer | undefined {
  const isMetricRequested = run.options.measure?.includes(CATCH_UP) || checksMetric(run.scenario, CATCH_UP);
  const isNeeded = run.options.purpose === "report" || (isMetricRequested && !run.skipsRoutine);
  return isNeeded ? new ImpactObserver(run) : undefined;
}

class ImpactObserver implements Observer, TraceSink {
  readonly sinks = [this];
  readonly takesAnnotations = false;
  readonly #run: Run;
  readonly #nodes: readonly string[];
  /** Both are undefined if the protocol's replicas cannot be read. */
  readonly #reader: ReplicaReader | undefined;
  readonly #tracker: LagTracker | undefined;
  /** The ids of the faults that found nothing to affect. */
  readonly #missedFaults = new Set<number>();
  #lastEventNs = 0;
  /** Set at the end. */
  #groups: readonly FaultGroup[] = [];

  constructor(run: Run) {
    this.#run = run;
    this.#nodes = run.scenario.world.nodes;
    this.#reader = readerFor(run);
    this.#tracker = this.#reader && new LagTracker(this.#reader, run.scenario.world.duration);
  }

  start(): void {
    this.#tracker?.follow(this.#run.observer(observeCopies));
  }

  event(event: TraceEvent): void {
    const { time, kind } = event;

    // A fault without a target must not shift the times at which the replicas are read.
    if (kind === "fault" && hasNoTarget(event.data as FaultData)) this.#missedFaults.add(event.fault);
    const isOfFault = kind === "fault" || kind === "faultEnd";
    if (isOfFault && this.#missedFaults.has(event.fault)) return;

    // An event is recorded before its handler runs, so the nodes are still as the previous instant left them.
    if (this.#tracker !== undefined && time > this.#tracker.dueNs) this.#tracker.advance(this.#lastEventNs, time);
    this.#lastEventNs = time;

    const isRoutine = kind === "send" || kind === "deliver" || kind === "timer";
    if (!isRoutine) this.#forward(event);
  }

  end(): void {
    const { world, faults } = this.#run;
    withoutMachine(() => this.#tracker?.endRun(this.#lastEventNs, world.now));

    const permanentCrashes = faults.effective.filter(({ kind, untilNs }) => kind === "crash" && untilNs === Infinity);
    for (const node of permanentCrashes.flatMap(({ sides }) => sides.flat())) this.#tracker?.remove(node);

    this.#groups = groupFaults(faults.effective, world.schedules.positions);
    this.#setCatchUpTime();
  }

  report(): Partial<RunResult> {
    const { fromNs, impacts: onClients } = impactOnClients(this.#run, this.#groups);
    const groups = this.#groups.map((group, at): FaultImpact => {
      const background = this.#permanentFaultsBefore(group).map(({ index }) => index);
      return {
        faults: group.members.map(({ index }) => index),
        fromNs: group.fromNs,
        untilNs: group.untilNs === Infinity ? null : group.untilNs,
        ...(background.length > 0 && { background }),
        ...onClients[at]!,
        ...this.#impactOnReplicas(group),
      };
    });

    const lag = this.#tracker?.lag();
    return { impact: { fromNs, groups, ...(lag && { lag }) } };
  }

  remarks(result: RunResult): Remark[] {
    const { log, record } = this.#run.observer(observeMetrics).fold.clients;
    return warmupRemarks(this.#run.scenario, result, log, record.readyNs);
  }

  /** Passes an event on to the tracker or the reader. */
  #forward(event: TraceEvent): void {
    switch (event.kind) {
      case "fault":
        return this.#beginFault(event);
      case "faultEnd":
        return this.#tracker?.endFault(event.time);
      case "crash":
        if (event.reason === LEAVES) this.#tracker?.remove(this.#nodes[event.node]!);
        return;
      case "emit":
      case "boot":
      case "invoke":
      case "ok":
      case "fail":
      case "info":
        return this.#reader?.event?.(event);
    }
  }

  /** A fault that takes no time ends as it begins. */
  #beginFault({ fault, name, data, time }: TraceEvent): void {
    const { command } = data as FaultData;
    const isInstant = command === undefined && (!stays(name) || this.#run.isClockJump(fault));
    if (isInstant) this.#tracker?.endFault(time);
    else this.#tracker?.beginFault();
  }

  /** The longest time that any replica took. One that has not caught up counts until the end of the run. */
  #setCatchUpTime(): void {
    let longestNs: number | null = null;
    let isUnfinished = false;
    for (const group of this.#groups) {
      // A fault that repeats has one group, and the replicas catch up after each occurrence.
      for (const { untilNs } of group.spans) {
        for (const { afterNs } of this.#catchUpAfter(group, untilNs) ?? []) {
          longestNs = Math.max(longestNs ?? 0, afterNs ?? this.#run.world.now - untilNs);
          if (afterNs === null) isUnfinished = true;
        }
      }
    }

    const caveat = isUnfinished ? "a replica had not caught up when the run ended" : undefined;
    this.#run.observer(observeMetrics).fold.set(CATCH_UP, longestNs, caveat);
  }

  /**
   * A replica that an earlier fault has permanently partitioned or paused may overwrite the writes that it lacks, but
   * never gets them.
   */
  #catchUpAfter(group: FaultGroup, endNs: number): ReplicaCatchUp[] | undefined {
    const cutOff = this.#permanentFaultsBefore(group).flatMap((fault) => cutOffBy(fault, this.#nodes));
    const findings = this.#run.observer(observeCopies)?.findings;
    // Only registers overwrite. For a log or a version vector, the record shows what the replica received.
    const isReceiptRecorded = findings !== undefined && findings.conflicts === undefined;

    return this.#tracker?.catchUp(endNs)?.map((catchUp) => {
      const isBehindAndCutOff = catchUp.behind > 0 && cutOff.includes(catchUp.replica);
      const hasReceivedWrites = isReceiptRecorded && catchUp.afterNs !== null;
      return isBehindAndCutOff && !hasReceivedWrites ? { ...catchUp, afterNs: null, isCutOff: true } : catchUp;
    });
  }

  #permanentFaultsBefore(group: FaultGroup): FaultSpan[] {
    const earlier = this.#groups.filter(({ fromNs, untilNs }) => untilNs === Infinity && fromNs < group.fromNs);
    return earlier.flatMap(({ members }) => members.filter(({ untilNs }) => untilNs === Infinity));
  }

  #impactOnReplicas(group: FaultGroup): Partial<FaultImpact> {
    const { log } = this.#run.observer(observeMetrics).fold.clients;
    const acknowledgedNs = (id: number): number => log.endsNs[log.rowOf(id) ?? -1]!;
    const lostIds = this.#run.observer(observeHistory).lostWrites;
    const lostWrites = lostIds.filter((id) => acknowledgedNs(id) <= group.untilNs).length;

    const catchUp = this.#catchUpAfter(group, group.untilNs);
    const leftOut = this.#tracker?.formerReplicas(group.untilNs) ?? [];
    const isUp = (name: string): boolean => this.#run.world.nodes.some((node) => node.id === name && node.isUp);
    const formerReplicas = leftOut.filter(isUp);
    const downReplicas = catchUp === undefined ? [] : leftOut.filter((name) => !isUp(name));

    return {
      ...(catchUp && { catchUp }),
      ...(downReplicas.length > 0 && { downReplicas }),
      ...(lostWrites > 0 && { lostWrites }),
      ...(formerReplicas.length > 0 && { formerReplicas }),
    };
  }
}

function hasNoTarget({ nodes = [], groups, did: hadEffect }: FaultData): boolean {
  return hadEffect === false && nodes.length === 0 && groups === undefined;
}
