/**
 * Measures two things about replicas:
 *
 * - lag: how many acknowledged writes each one lacks, at 200 evenly spaced times;
 * - catch-up: how long after the end of a fault each one has the writes that were acknowledged by then. If a partition
 *   heals at 5 s, n3 lacks 40 writes, and it has them all at 5.2 s, the result is `{ behind: 40, afterNs: 200 ms }`.
 *
 * The record of copies gives both exactly, but needs the protocol's hook `copies`. Samples of a `ReplicaReader` say which
 * nodes are replicas. Only without that record do they also estimate the figures. Both sources leave the timing of a
 * catch-up to sim/record/copies/catch-up.ts.
 * A replica is identified by its index in the reader's `names`.
 */
import { ms } from "../../../kernel/time.ts";
import type { ReplicaCatchUp, ReplicaLag } from "../../../metrics/impact/record.ts";
import type { CopyRecord } from "../../../record/copies/record.ts";
import type { CatchUp } from "../../../record/copies/catch-up.ts";
import type { CopyObserver } from "../copies.ts";
import type { Mark, ReplicaReader } from "./reader.ts";
import { SampledWaits } from "./samples.ts";

const SAMPLES_PER_RUN = 200;
/** The report has the lag of this many replicas, those with the highest peaks. */
const MAX_SERIES = 12;
/** A replica that is catching up is read at this share of the time since the fault's end, but at most every 1 ms. */
const PRECISION = 0.02;

const precisionAfter = (elapsedNs: number): number => Math.max(ms(1), PRECISION * elapsedNs);

interface FaultEnd {
  readonly atNs: number;
  /** Counts how many of the writes that were acknowledged by `atNs` a replica lacks. */
  readonly countMissing: Mark;
  /** By node: that count at `atNs`. */
  readonly behind: readonly number[];
}

export class LagTracker {
  /** `advance` must be called before the first event after this time. */
  dueNs = 0;

  readonly #reader: ReplicaReader;
  #copies: CopyObserver | undefined;
  #hasReaderThrown = false;
  /** Whether each node had a copy of the data when it was last running. */
  readonly #hasCopy: boolean[] = [];
  /** The nodes that have ever had one. */
  readonly #replicas = new Set<number>();

  readonly #sampleIntervalNs: number;
  #sampleCount = 0;
  /** By node: its lag at each sample. Null while it has no copy. */
  readonly #lagSeries: (number | null)[][];

  readonly #sampledWaits = new SampledWaits();
  /** By the time at which a fault ended: the replicas then, in order. It lacks the ends before the first write. */
  readonly #replicasAt = new Map<number, readonly number[]>();
  /** A fault has ended, and the next `advance` begins its recovery. */
  #justEnded: FaultEnd | undefined;
  #lastFaultEndNs = 0;

  constructor(reader: ReplicaReader, durationNs: number) {
    this.#reader = reader;
    this.#sampleIntervalNs = Math.max(1, Math.floor(durationNs / SAMPLES_PER_RUN));
    this.#lagSeries = reader.names.map(() => []);
  }

  // Called during the run.

  /** Connects the record of copies, if the run has one. Call it before the first write. */
  follow(copies: CopyObserver | undefined): void {
    this.#copies = copies;
    copies?.record.measureLag({
      stepNs: this.#sampleIntervalNs,
      nodes: copies.record.downtimes.length,
      replicaSince: (node, key, sinceNs) => copies.ownership.since(node, key, sinceNs),
    });
  }

  /** Takes the readings that are due. The nodes have not changed since `sinceNs`, and will not before `untilNs`. */
  advance(sinceNs: number, untilNs: number): void {
    if (this.#justEnded !== undefined) this.#beginRecovery();
    if (this.#nextSampleNs < untilNs) this.#sample(untilNs);
    this.#sampledWaits.read(
      sinceNs,
      (replica) => this.#read(replica) === true,
      (replica) => this.#recheck(replica),
    );

    const isCatchingUp = this.#sampledWaits.hasOpenWaits;
    const pauseNs = isCatchingUp ? precisionAfter(untilNs - this.#lastFaultEndNs) : Infinity;
    this.dueNs = Math.min(this.#nextSampleNs, untilNs + pauseNs);
  }

  /** Reads every node now, because one cannot be read once it has crashed. */
  beginFault(): void {
    this.#copies?.ownership.remember();
    this.#readAll();
  }

  endFault(atNs: number): void {
    this.#copies?.ownership.remember();
    this.#copies?.record.endFault(atNs);
    this.#readAll();

    const countMissing = this.#reader.mark();
    if (countMissing === undefined) return; // No write has been acknowledged yet.

    if (this.#justEnded === undefined) {
      const behind = this.#lagSeries.map((_, node) => (this.#replicas.has(node) ? countMissing(node) : 0));
      this.#justEnded = { atNs, countMissing, behind };
    }
    this.#lastFaultEndNs = atNs;
    this.dueNs = atNs;
  }

  /** A node has left the cluster, or is down permanently. */
  remove(name: string): void {
    this.#hasCopy[this.#reader.names.indexOf(name)] = false;
  }

  endRun(sinceNs: number, endNs: number): void {
    for (const replica of this.#replicas) this.#reader.forget?.(replica);
    this.#sample(endNs + 1);
    this.advance(sinceNs, endNs + 1);
    this.#sampledWaits.endRun();
  }

  // The results.

  /** After the fault that ended at this time. It leaves out nodes that stopped being replicas before catching up. */
  catchUp(endNs: number): ReplicaCatchUp[] | undefined {
    const results: ReplicaCatchUp[] = [];
    for (const replica of this.#replicasAt.get(endNs) ?? []) {
      if (this.#isFormerReplica(endNs, replica)) continue;

      const { behind, afterNs } = this.#catchUpOf(endNs, replica);
      results.push({ replica: this.#reader.names[replica]!, behind, afterNs: afterNs < Infinity ? afterNs : null });
    }
    return this.#isMeasured && results.length > 0 ? results : undefined;
  }

  /** The nodes that `catchUp` leaves out. */
  formerReplicas(endNs: number): string[] {
    const former = [...this.#replicas].filter((replica) => this.#isFormerReplica(endNs, replica));
    return former.map((replica) => this.#reader.names[replica]!);
  }

  lag(): ReplicaLag | undefined {
    if (!this.#isMeasured) return undefined;

    const seriesByNode = this.#lagSeries.map((sampled, node) => {
      const recorded = this.#record?.stored!.series(node, sampled.length);
      return sampled.map((behind, at) => (behind === null ? 0 : (recorded?.[at] ?? behind)));
    });
    const peaks = seriesByNode.map((series) => Math.max(...series));
    const worstFirst = [...this.#replicas].sort((a, b) => peaks[b]! - peaks[a]!);
    const shown = worstFirst.slice(0, MAX_SERIES).sort((a, b) => a - b);

    const { names, unit } = this.#reader;
    return {
      unit: this.#record !== undefined && unit === "log entry" ? "write" : unit,
      stepNs: this.#sampleIntervalNs,
      replicas: shown.map((node) => ({ replica: names[node]!, behind: seriesByNode[node]! })),
      omitted: this.#replicas.size - shown.length,
    };
  }

  /** The record of copies, once the run has ended, if `copies` was usable. */
  get #record(): CopyRecord | undefined {
    return this.#copies?.findings && this.#copies.record;
  }

  get #isMeasured(): boolean {
    return (this.#reader.isMeasured || this.#record !== undefined) && !this.#hasReaderThrown;
  }

  get #nextSampleNs(): number {
    return this.#sampleCount * this.#sampleIntervalNs;
  }

  #isFormerReplica(endNs: number, replica: number): boolean {
    if (this.#hasCopy[replica]) return false;

    const wasReplica = this.#replicasAt.get(endNs)?.includes(replica) === true;
    return !wasReplica || this.#catchUpOf(endNs, replica).afterNs === Infinity;
  }

  #catchUpOf(endNs: number, replica: number): CatchUp {
    const sampled = this.#sampledWaits.catchUp(endNs, replica);
    const recorded = this.#record?.catchUp(endNs, replica);
    if (recorded === undefined) return sampled;

    // A variant may keep a write where the hook of its base does not look.
    const mayBeHidden = recorded.afterNs === Infinity && this.#copies!.isInherited;
    return mayBeHidden ? { behind: recorded.behind, afterNs: sampled.afterNs } : recorded;
  }

  /** Runs after the last event at the fault's end, when restarted nodes and new members are up. */
  #beginRecovery(): void {
    const { atNs, countMissing, behind } = this.#justEnded!;
    this.#justEnded = undefined;
    this.#readAll();

    const replicas = [...this.#replicas].sort((a, b) => a - b);
    this.#replicasAt.set(atNs, replicas);

    const missing = new Map(replicas.map((replica) => [replica, behind[replica]! || countMissing(replica)]));
    this.#sampledWaits.endFault(atNs, countMissing, missing);
  }

  /** Fills in every sample before `untilNs` with the present lag. */
  #sample(untilNs: number): void {
    this.#readAll();
    const countMissing = this.#reader.mark();
    this.#sampleCount = Math.ceil(untilNs / this.#sampleIntervalNs);
    this.#lagSeries.forEach((series, node) => {
      const behind = this.#hasCopy[node] ? (countMissing?.(node) ?? 0) : null;
      while (series.length < this.#sampleCount) series.push(behind);
    });
  }

  /** This reads every write of the run, so it is skipped if the record will replace the estimate. */
  #recheck(replica: number): void {
    const needsEstimate = this.#copies === undefined || this.#copies.isInherited;
    if (!needsEstimate || this.#reader.forget === undefined) return;

    this.#reader.forget(replica);
    this.#read(replica);
  }

  #readAll(): void {
    for (let node = 0; node < this.#lagSeries.length; node += 1) this.#read(node);
  }

  /** Returns whether the node has a copy of the data, or undefined if it cannot be read. */
  #read(node: number): boolean | undefined {
    try {
      const hasCopy = this.#reader.refresh(node);
      if (hasCopy !== undefined) this.#hasCopy[node] = hasCopy;
      if (hasCopy === true) this.#replicas.add(node);
      return hasCopy;
    } catch {
      // A user's `replicated` or `inspect` threw. Measuring must not change the verdict.
      this.#hasReaderThrown = true;
      return undefined;
    }
  }
}
