/**
 * Periods in which a share of the operations fails, as when one shard of three is down. It counts operations and not
 * seconds, so a low request rate does not split a period.
 */
import type { TraceEvent } from "../../trace/event.ts";
import { MIN_PARTIAL_NS, type Disruption } from "./outage.ts";

const MIN_FAILURES = 5;
/** A period ends with a streak of successes that has less than this probability at the period's error ratio. */
const UNLIKELY = 0.001;
/** Assumed successes, so that the first failure alone does not suggest an error ratio of 100%. */
const PRIOR = 10;

/** Failures with fewer successes between them are one burst. */
const MIN_GAP = 3;
const MAX_BURSTS = 1_000;

/** The operations from one failure to another. The times are those of their invocations. */
interface Burst {
  readonly fromNs: number;
  readonly untilNs: number;
  readonly event: number;
  readonly endEvent: number;
  readonly failures: number;
  readonly operations: number;
  /** The successes that preceded it. */
  readonly gap: number;
}

const joined = (first: Burst, second: Burst): Burst => ({
  ...first,
  untilNs: Math.max(first.untilNs, second.untilNs),
  endEvent: second.endEvent,
  failures: first.failures + second.failures,
  operations: first.operations + second.gap + second.operations,
});

const ratioOf = ({ failures, operations }: Burst): number => failures / (operations + PRIOR);

export class ErrorPeriods {
  readonly #minRatio: number;
  /** The current period, and its parts. */
  #period: Burst | undefined;
  #bursts: Burst[] = [];
  /** The successes since the last failure, and the probability of that streak. */
  #streak = 0;
  #probability = 1;
  #ended: Disruption[] = [];

  constructor(minRatio: number) {
    this.#minRatio = minRatio;
  }

  fail({ id, time }: Pick<TraceEvent, "id" | "time">, tookNs: number): void {
    const fromNs = time - tookNs;
    const burst = { fromNs, untilNs: fromNs, event: id, endEvent: id, failures: 1, operations: 1, gap: this.#streak };
    const continues = this.#period !== undefined && (this.#streak < MIN_GAP || this.#bursts.length === MAX_BURSTS);
    this.#bursts.push(continues ? joined(this.#bursts.pop()!, burst) : burst);
    this.#period = this.#period === undefined ? burst : joined(this.#period, burst);
    this.#streak = 0;
    this.#probability = 1;
  }

  succeed(): void {
    if (this.#period === undefined) return;
    this.#streak += 1;
    this.#probability *= 1 - Math.max(this.#minRatio, ratioOf(this.#period));
    if (this.#probability >= UNLIKELY) return;
    this.#ended.push(...this.#disruptionsIn(this.#bursts, false));
    this.#period = undefined;
    this.#bursts = [];
    this.#streak = 0;
  }

  /** The last one is open unless the latest successes make a recovery probable. */
  disruptions(): Disruption[] {
    return [...this.#ended, ...this.#disruptionsIn(this.#bursts, this.#probability > 0.05)];
  }

  copy(): ErrorPeriods {
    const copy = new ErrorPeriods(this.#minRatio);
    copy.#period = this.#period;
    copy.#bursts = this.#bursts.slice();
    copy.#streak = this.#streak;
    copy.#probability = this.#probability;
    copy.#ended = this.#ended.slice();
    return copy;
  }

  /** Splits at the longest streak if it is unlikely in hindsight, so a stray failure does not extend a later outage. */
  #disruptionsIn(bursts: readonly Burst[], isOpen: boolean): Disruption[] {
    if (bursts.length === 0) return [];
    const { failures, operations, fromNs, untilNs, event, endEvent } = bursts.reduce(joined);
    if (failures < MIN_FAILURES) return [];
    if (bursts.length > 1) {
      const at = bursts.reduce((most, { gap }, index) => (index > 0 && gap > bursts[most]!.gap ? index : most), 1);
      const [before, after] = [bursts.slice(0, at), bursts.slice(at)];
      const ratio = Math.max(ratioOf(before.reduce(joined)), ratioOf(after.reduce(joined)));
      let probability = bursts.length;
      for (let success = 0; success < bursts[at]!.gap; success += 1) probability *= 1 - ratio;
      if (probability < UNLIKELY) return [...this.#disruptionsIn(before, false), ...this.#disruptionsIn(after, isOpen)];
    }
    const share = failures / operations;
    if (share < this.#minRatio || untilNs - fromNs < MIN_PARTIAL_NS) return [];
    return [{ scope: "some", fromNs, untilNs, event, endEvent, isOpen, share }];
  }
}

/** An operation that the end of the run interrupted. */
export interface Unanswered extends Pick<TraceEvent, "id" | "time" | "operation"> {
  readonly tookNs: number;
  readonly isHung: boolean;
}

/**
 * The periods in which a share of the operations hung, as if each had timed out. Operations are numbered in the order
 * of their invocation, so the numbers in between, up to `last`, are those that ended.
 */
export function hungPeriods(unanswered: readonly Unanswered[], last: number, minRatio: number): Disruption[] {
  if (!unanswered.some(({ isHung }) => isHung)) return [];
  const sorted = unanswered.toSorted((a, b) => a.operation - b.operation);
  const periods = new ErrorPeriods(minRatio);
  // Of younger operations only the successes are known, which would look like a recovery.
  const lastHung = sorted.findLastIndex(({ isHung }) => isHung);
  const end = sorted[lastHung + 1]?.operation ?? last + 1;
  for (let at = 0, operation = sorted[0]!.operation; operation < end; operation += 1) {
    const one = sorted[at]?.operation === operation ? sorted[at++] : undefined;
    if (one === undefined) periods.succeed();
    else if (one.isHung) periods.fail(one, one.tookNs);
  }
  return periods.disruptions();
}
