/** What one run's fault did to its clients. It is a function of the run's record. Times are nanoseconds. */
import { countBelow } from "../../data/count-below.ts";
import { maxOf, sum, sumBy } from "../../data/sum.ts";
import type { Downtime } from "../../metrics/outages/downtime.ts";
import type { RunRecord } from "../../record/record.ts";
import type { Fates } from "../../metrics/fates/fates.ts";
import { isUnserved } from "../../metrics/fates/record.ts";
import { metricInfo } from "../../metrics/index.ts";
import { kindOf } from "../../metrics/operations.ts";
import { lengthOf, MIN_PARTIAL_NS, type Outage } from "../../metrics/outages/outage.ts";
import { replicaNames } from "../../observe/replicas/node-views.ts";
import { observeHistory } from "../../observe/checks/history.ts";
import { observeMetrics } from "../../observe/metrics.ts";
import type { Run } from "../../run/run.ts";
import type { RunResult } from "../../result/result.ts";
import { MIN_AFFECTED } from "../../trace/outage.ts";
import { ConsumerWaits } from "./consumers.ts";

/** What ended an outage: the system itself, the fault's repair, or nothing before the run ended. */
export type Recovery = "itself" | "repair" | "never";

export interface Interruption {
  /** The longest time without a success. */
  readonly wholeNs: number;
  readonly recovery: Recovery;
  /** Set if a share of the operations was unserved for much longer. */
  readonly partial?: { readonly lengthNs: number; readonly share: number; readonly recovery: Recovery };
  readonly medianNs: number | null;
  /** The longest time between two operations. */
  readonly gapNs: number;
}

export interface Loss {
  readonly count: number;
  /** For how long writes were being lost. Null if they cannot be identified. */
  readonly spanNs: number | null;
  /** From the first lost write to the fault. */
  readonly beforeFaultNs?: number;
  /** The loss includes the run's first writes, or goes on until the repair. */
  readonly isFromStart: boolean;
  readonly isUntilRepair: boolean;
}

export interface Effect {
  readonly hasFired: boolean;
  /** Null if the workload has no such operations. */
  readonly writes: Interruption | null;
  readonly reads: Interruption | null;
  /** Null if losses cannot be counted. */
  readonly lost: Loss | null;
  readonly discarded: number;
  /** The age of the stalest read, unless it missed a lost write. */
  readonly staleNs: number;
  /** The longest that a record waited for its consumer. */
  readonly consumers?: { readonly lagNs: number; readonly isUntilRepair: boolean };
  /** The nodes that hold replicated state at the end. */
  readonly replicas: number;
  /** The limits on outages that the run met. */
  readonly limits: readonly { name: string; scope: string; limitNs: number; text: string }[];
}

interface Window {
  readonly fromNs: number;
  readonly untilNs: number;
}

/** The last fifth of the longest fault. Its last second is left out, because those operations may wait for the repair. */
function lateWindow({ faults }: RunRecord): Window | undefined {
  const spans = faults.all.filter(({ untilNs }) => untilNs < Infinity);
  const [longest] = spans.sort((a, b) => lengthOf(b) - lengthOf(a));
  if (longest === undefined) return undefined;
  const untilNs = longest.untilNs - MIN_PARTIAL_NS;
  return { fromNs: untilNs - (untilNs - longest.fromNs) / 5, untilNs };
}

const isIn = ({ fromNs, untilNs }: Window, ns: number): boolean => fromNs <= ns && ns <= untilNs;

/** One kind of operation in one run. */
class Sample {
  readonly #fates: Fates;
  readonly #rows: readonly number[];

  constructor(fates: Fates, rows: readonly number[]) {
    this.#fates = fates;
    this.#rows = rows;
  }

  sentIn(window: Window): number[] {
    return this.#rows.filter((row) => isIn(window, this.#fates.log.startsNs[row]!));
  }

  unserved(rows: readonly number[]): number[] {
    return rows.filter((row) => isUnserved(this.#fates.of(row)));
  }

  /** Undefined if too few of its operations were unserved to tell. */
  unservedShare(window: Window | undefined): number | undefined {
    const sent = window ? this.sentIn(window) : [];
    const { length } = this.unserved(sent);
    return length < MIN_AFFECTED ? undefined : length / sent.length;
  }

  /** Otherwise an outage has ended within the window. */
  failsLateIn({ fromNs, untilNs }: Window): boolean {
    return this.unserved(this.sentIn({ fromNs: (fromNs + untilNs) / 2, untilNs })).length > 0;
  }

  hasSuccessIn(window: Window): boolean {
    const { log } = this.#fates;
    return this.#rows.some((row) => log.isCompleted(row) && isIn(window, log.endsNs[row]!));
  }

  /**
   * The longest time without a success. If an operation was unserved, that counts from the last success before it.
   * Otherwise it counts from the operation's start, because at a low rate most of the gap is idle time.
   */
  longestStop(fromNs: number): number {
    const { log } = this.#fates;
    const successes = this.#rows.flatMap((row) => (log.isCompleted(row) ? log.endsNs[row]! : [])).sort((a, b) => a - b);
    const lastNs = log.endsNs[this.#rows.at(-1)!]!;

    let longestNs = 0;
    for (const row of this.sentIn({ fromNs, untilNs: Infinity })) {
      const sentNs = log.waitsFromNs(row);
      // In a closed loop, an operation is sent at the instant of the previous success.
      const next = countBelow(successes, Math.min(sentNs + 1, log.endsNs[row]!));
      const startNs = isUnserved(this.#fates.of(row)) ? (successes[next - 1] ?? sentNs) : sentNs;
      longestNs = Math.max(longestNs, (successes[next] ?? lastNs) - startNs);
    }
    return longestNs;
  }

  /** The parts of the outages in which these operations were unserved. */
  spansIn(outages: readonly Outage[]): Window[] {
    const { startsNs } = this.#fates.log;
    return outages.flatMap((outage) => {
      const rows = this.unserved(this.sentIn(outage));
      return rows.length < MIN_AFFECTED ? [] : { fromNs: startsNs[rows[0]!]!, untilNs: startsNs[rows.at(-1)!]! };
    });
  }
}

/** The share is that of the operations outside the longest total outage. */
function partialOf(sample: Sample, spans: readonly Window[], wholeNs: number): Interruption["partial"] {
  const lengthNs = sumBy(spans, (span) => lengthOf(span));
  if (lengthNs < wholeNs + Math.max(MIN_PARTIAL_NS, wholeNs / 2)) return undefined;
  const sent = spans.flatMap((span) => sample.sentIn(span));
  const [ofAll, ofWhole] = [sample.unserved(sent).length / sent.length, wholeNs / lengthNs];
  const share = (ofAll - ofWhole) / (1 - ofWhole);
  return { lengthNs, share: share > 0 ? share : ofAll, recovery: "itself" };
}

function interruptionOf(kind: "writes" | "reads", { fates, outages }: Downtime, warmNs: number): Interruption | null {
  const { log, record } = fates;
  const rows = log.rowsBetween(0).filter((row) => kindOf(log.names[row]!) === kind);
  if (rows.length === 0) return null;
  const sample = new Sample(fates, rows);
  const wholeNs = sample.longestStop(warmNs);
  const spans = sample.spansIn(outages);
  const latencies = log.latenciesOf(rows.filter((row) => log.isCompleted(row)));
  const gapNs = rows
    .slice(1)
    .reduce((most, row, at) => Math.max(most, log.startsNs[row]! - log.startsNs[rows[at]!]!), 0);
  const lastNs = log.startsNs[rows.at(-1)!]!;
  const late = lateWindow(record);
  const ending = { fromNs: lastNs - Math.max(2 * MIN_PARTIAL_NS, 4 * gapNs), untilNs: lastNs };
  const windows: [Recovery, Window | undefined][] = [
    ["never", outages.at(-1)?.isOpen ? ending : undefined],
    [
      "repair",
      spans.some(({ fromNs, untilNs }) => late && fromNs < late.untilNs && untilNs > late.fromNs) ? late : undefined,
    ],
  ];
  const lasting = windows.flatMap(([recovery, window]) => {
    const share = sample.unservedShare(window);
    if (share === undefined || !sample.failsLateIn(window!)) return [];
    return { recovery, share, isWhole: !sample.hasSuccessIn(window!) };
  });
  const [worst] = lasting;
  const lengthNs = sumBy(spans, (span) => lengthOf(span));
  const partial = worst
    ? !worst.isWhole && { lengthNs, share: worst.share, recovery: worst.recovery }
    : partialOf(sample, spans, wholeNs);
  return {
    // In a partial outage, a few operations in a row fail by chance.
    wholeNs: partial && wholeNs < Math.min(MIN_PARTIAL_NS, MIN_AFFECTED * gapNs) ? 0 : wholeNs,
    recovery: lasting.find(({ isWhole }) => isWhole)?.recovery ?? "itself",
    ...(partial && { partial }),
    medianNs: latencies[latencies.length >> 1] ?? null,
    gapNs,
  };
}

/** Two lost writes belong to one period of loss if at most so many operations lie between them. */
const ONE_PERIOD = 40;

function lossOf(run: Run, { log, record }: Fates): Loss | null {
  const { lost: count, lostWrites } = run.observer(observeHistory);
  if (count === null) return null;
  const rows = lostWrites.flatMap((id) => log.rowOf(id) ?? []).sort((a, b) => a - b);
  const times = rows.map((row) => log.startsNs[row]!);
  const acks = rows.map((row) => log.endsNs[row]!);
  const gaps = rows.slice(1).map((row, at) => (row - rows[at]! <= ONE_PERIOD ? times[at + 1]! - times[at]! : 0));
  const late = lateWindow(record);
  const firstNs = log.startsNs[0] ?? 0;
  // Only some of a key's writes may be checked, so any of the first tenth counts as the start.
  const earlyNs = firstNs + (record.faults.firstNs - firstNs) / 10;
  return {
    count,
    spanNs: times.length === 0 ? null : sum(gaps),
    ...(times.length > 0 && record.faults.firstNs < Infinity && { beforeFaultNs: record.faults.firstNs - times[0]! }),
    isFromStart: times.length > MIN_AFFECTED && times[0]! <= earlyNs && record.faults.firstNs < Infinity,
    isUntilRepair: late !== undefined && acks.filter((ns) => isIn(late, ns)).length >= MIN_AFFECTED,
  };
}

/** A read that misses a lost write shows only that loss. */
function stalestOf(run: Run, { log }: Fates): number {
  const lost = new Set(run.observer(observeHistory).lostWrites.map((id) => log.endEvents[log.rowOf(id) ?? -1]));
  return [...log.lags.values()].reduce(
    (most, { ns, missedAck }) => (lost.has(missedAck) ? most : Math.max(most, ns)),
    0,
  );
}

function consumersOf({ options }: Run, record: RunRecord): Pick<Effect, "consumers"> {
  const { waits = [] } = options.sinks?.find((sink) => sink instanceof ConsumerWaits) ?? {};
  const late = lateWindow(record);
  const lagNs = maxOf(waits, (wait) => lengthOf(wait), 0);
  const isUntilRepair = waits.some(({ fromNs, untilNs }) => late && fromNs < late.fromNs && untilNs > late.untilNs);
  return waits.length === 0 ? {} : { consumers: { lagNs, isUntilRepair } };
}

export function effectOf(run: Run, result: RunResult): Effect {
  const { downtime, warmupEndNs } = run.observer(observeMetrics).fold;
  const { fates } = downtime;
  const { all: faults } = fates.record.faults;
  const limits = result.expectations.flatMap(({ name, verdict, limit }) => {
    const scope = name === "outages.longest" || name === "unavailable.total" ? "all" : metricInfo(name)?.scope;
    const isMet = verdict === "pass" && limit?.comparison.startsWith("<");
    return isMet && scope !== undefined ? { name, scope, limitNs: limit!.value, text: limit!.text } : [];
  });
  return {
    hasFired: faults.length === 0 || faults.some(({ did }) => did),
    writes: interruptionOf("writes", downtime, warmupEndNs),
    reads: interruptionOf("reads", downtime, warmupEndNs),
    lost: lossOf(run, fates),
    discarded: result.metrics["writes.discarded"] ?? 0,
    staleNs: stalestOf(run, fates),
    ...consumersOf(run, fates.record),
    replicas: replicaNames(run.world).length,
    limits,
  };
}
