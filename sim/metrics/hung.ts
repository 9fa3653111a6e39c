/**
 * Estimates which operations hang at the end of a run, and which are merely in flight. It is needed only if the
 * simulation cannot go on to find out, as with services. Times are nanoseconds.
 *
 * A pending operation hangs if it has waited longer than a limit, which comes from the latencies of the completed
 * operations with its name. If reads took up to 2 s before the first fault, the limit is at least 4 s. The exception is
 * a *backlog*, in which many operations have waited unusually long: then all that are waiting count as hung.
 *
 * During the run, call `complete` for each completed operation and `fault` for each fault. At its end, call `interrupt`
 * for each pending operation, and then `finish`. Percentiles are per mille, so 900 is the 90th.
 */
import { getOrAdd } from "../data/maps.ts";
import { sumBy } from "../data/sum.ts";
import { Histogram } from "./histogram.ts";
import { MIN_OUTAGE_NS, MIN_PARTIAL_NS } from "./outages/outage.ts";

/** An operation that the end of the run interrupted. */
export interface Interrupted {
  readonly name: string;
  readonly client: number;
  /** Its invocation. */
  readonly event: number;
  readonly timeNs: number;
  readonly waitedNs: number;
  /** `waitedNs`, less the time for which a long poll may block. */
  readonly lateNs: number;
}

/** Fewer operations show neither a usual latency nor a backlog. */
const MIN_OPERATIONS = 10;
/** A backlog has at least this share of the number of completed operations. */
const BACKLOG_SHARE = 0.01;

export class HungOperations {
  /** The latencies of completed operations. This map and the next two are keyed by the operation's name. */
  #latencies = new Map<string, Histogram>();
  /** The highest latency before the first fault. Undefined until that fault. */
  #slowestBeforeFaults: ReadonlyMap<string, number> | undefined;
  /**
   * The highest latency so far, saved whenever the count reaches a power of two, for the last two such times. After
   * 100 operations, `earlier` is the highest of the first 32, and `later` of the first 64.
   */
  #slowestSoFar = new Map<string, readonly [earlier: number, later: number]>();
  #interrupted: Interrupted[] = [];

  complete(name: string, tookNs: number): void {
    const latencies = getOrAdd(this.#latencies, name, () => new Histogram());
    latencies.add(tookNs);

    const isPowerOfTwo = (latencies.count & (latencies.count - 1)) === 0;
    if (isPowerOfTwo) {
      this.#slowestSoFar.set(name, [this.#slowestSoFar.get(name)?.[1] ?? 0, latencies.max!]);
    }
  }

  /** The highest latency among the first quarter to half of the completed operations of this name. */
  slowestEarlyNs(name: string): number {
    return this.#slowestSoFar.get(name)?.[0] ?? 0;
  }

  fault(): void {
    this.#slowestBeforeFaults ??= new Map(
      [...this.#latencies].filter(([, { count }]) => count >= MIN_OPERATIONS).map(([name, { max }]) => [name, max!]),
    );
  }

  interrupt(operation: Interrupted): void {
    this.#interrupted.push(operation);
  }

  get interrupted(): readonly Interrupted[] {
    return this.#interrupted;
  }

  /** Returns the operations that hang. Call it once, when the run has ended. */
  finish(): Interrupted[] {
    const waiting = this.#interrupted.filter(({ lateNs }) => lateNs > 0);
    if (this.#isBacklog(waiting, [...this.#latencies.values()])) return waiting;

    const limits = new Map<string, number>();
    for (const { name } of waiting) if (!limits.has(name)) limits.set(name, this.#limitNs(name, waiting));
    return waiting.filter(({ name, lateNs }) => lateNs > limits.get(name)!);
  }

  /**
   * Whether many operations have waited unusually long. That is how a growing queue looks: none has waited much longer
   * than the last one served, so the usual limit would miss them.
   */
  #isBacklog(interrupted: readonly Interrupted[], completed: readonly Histogram[]): boolean {
    const completedCount = sumBy(completed, ({ count }) => count);
    const minBacklog = Math.max(MIN_OPERATIONS, BACKLOG_SHARE * completedCount);
    if (interrupted.length < minBacklog) return false;

    // The early operations show which waits are usual, such as those of a few distant clients.
    const usual = new Map<string, number>();
    for (const [name, latencies] of this.#latencies) {
      usual.set(name, Math.max(latencies.percentile(900)!, this.slowestEarlyNs(name)));
    }
    const queued = interrupted.filter(({ name, lateNs }) => lateNs > Math.max(MIN_OUTAGE_NS, usual.get(name) ?? 0));
    return queued.length >= minBacklog;
  }

  /** The longest wait of an operation that is merely in flight. */
  #limitNs(name: string, interrupted: readonly Interrupted[]): number {
    const late = interrupted.filter((operation) => operation.name === name && operation.lateNs > MIN_OUTAGE_NS);
    if (late.length === 0) return MIN_OUTAGE_NS;

    const latencies = this.#latencies.get(name) ?? new Histogram();
    if (this.#isBacklog(late, [latencies])) return 0;
    if (latencies.count < MIN_OPERATIONS) return Math.max(MIN_PARTIAL_NS, 2 * (latencies.max ?? 0));

    const p90 = latencies.percentile(900)!;
    // Without a fault, a short wait is more probably the tail of the distribution.
    const leastNs = this.#slowestBeforeFaults === undefined ? MIN_PARTIAL_NS : MIN_OUTAGE_NS;
    const slowestUsualNs = this.#slowestBeforeFaults?.get(name) ?? latencies.max!;
    return Math.max(leastNs, 2 * p90, 2 * slowestUsualNs);
  }
}
