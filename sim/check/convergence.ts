/**
 * Convergence: all running nodes show the same replicated state at some instant soon after the trouble has ended, and from
 * then to the end. Needs no history, only what the replicas showed.
 */
import { WholeAgreement, type Agreement, type Copies } from "./agreement.ts";
import { differenceText, type FindDifference } from "./difference.ts";
import type { Verdict } from "./verdict.ts";
import { count, secondsText } from "./words.ts";

/** Formats a time, with enough digits to tell it from the others in its sentence. */
export type TimeFormat = (ns: number, others?: readonly number[]) => string;

/** State that had no second replica to compare it with. */
export interface Uncompared {
  readonly part?: string;
  readonly keys: "all" | "some";
}

export class Convergence<Shown extends string | Copies = string> {
  readonly #nodes: Agreement<Shown>;
  /** The nodes that run, and keep a copy. */
  readonly #running = new Set<number>();
  /** Instant and event of the last update. What is shown at one instant counts as of the last of its updates. */
  #time = 0;
  #event = -1;
  #mostRunning = 0;
  #changed = true;
  /** Since when all running nodes agree, or since when they differ; with the event that began it. */
  #agree = false;
  #since = 0;
  #sinceEvent = -1;
  #shows = 0;
  #divergedNs = 0;
  /** When the replicas were first compared. Nothing is known about the time before. */
  #firstNs = 0;

  /** Every node holds everything, unless `agreement` says otherwise. */
  constructor(nodes: number, agreement?: Agreement<Shown>) {
    this.#nodes = agreement ?? (new WholeAgreement(nodes) as unknown as Agreement<Shown>);
  }

  /** What a node shows from now on; null: it is not running, or keeps no copy. Times never go back. */
  show(time: number, event: number, node: number, state: Shown | null): void {
    if (this.#shows === 0) [this.#firstNs, this.#since, this.#sinceEvent] = [time, time, event];
    else if (time > this.#time) this.#settle();
    this.#time = time;
    this.#shows++;
    if (state === null) this.#running.delete(node);
    else this.#mostRunning = Math.max(this.#mostRunning, this.#running.add(node).size);
    if (!this.#nodes.set(node, state)) return;
    this.#event = event;
    this.#changed = true;
  }

  /** Virtual time since which all running nodes have shown the same, in nanoseconds; null where they do not now. */
  get convergedAt(): number | null {
    this.#settle();
    return this.#agree ? this.#since : null;
  }

  /** When the replicas last began to differ, or were first compared. */
  get divergedAt(): number {
    this.#settle();
    return Math.max(this.#divergedNs, this.#firstNs);
  }

  /** False also if no replicas were compared. */
  get isDiverged(): boolean {
    return this.#running.size > 0 && this.convergedAt === null;
  }

  get uncompared(): Uncompared[] {
    if (this.#running.size === 1 || this.#nodes.isUnreplicated) return [{ keys: "all" }];
    // A key's other holders may be down.
    return this.#running.size === this.#mostRunning && this.#nodes.hasUnreplicatedKey ? [{ keys: "some" }] : [];
  }

  /** How long after `settledNs` they came to show the same for good, in nanoseconds; null where they do not now, or already did when first compared after that. */
  timeToConverge(settledNs: number): number | null {
    const at = this.convergedAt;
    return at === null || (at === this.#firstNs && at > settledNs) ? null : Math.max(0, at - settledNs);
  }

  /** At the run's end. `settledNs`: the time of the last write or fault. `names`: the nodes', in order.
   * `leftOut`: a clause about the replicas that were not compared. `endName`: what happened at `endNs`. */
  verdict(settledNs: number, withinNs: number, endNs: number, names: readonly string[], format: TimeFormat = secondsText,
    findDifference?: FindDifference, leftOut = "", endName = "the end"): Verdict {
    const isAgreed = this.convergedAt !== null;
    const took = this.timeToConverge(settledNs) ?? 0;
    const at = (ns: number): string => format(ns, [this.#since, settledNs, endNs]);
    const base = { consistency: "converged", model: "replicas", algorithm: "equality of states", operations: this.#shows, explored: this.#shows };
    const difference = this.isDiverged ? findDifference?.(this.#nodes.differingKey) : undefined;
    const key = this.#nodes.differingKey ?? difference?.key ?? difference?.path[0] ?? "";
    const symptom = this.#running.size === 0 ? "down" : isAgreed ? "late" : "diverged";
    const failure = { key, symptom, operations: [], event: this.#sinceEvent, time: this.#since };
    if (this.#running.size === 0) {
      return { ...base, verdict: "fail", detail: `no replica was running at the end (${at(endNs)})`, failure };
    }
    const since = `${at(this.#since)}${this.#since === this.#firstNs && this.#since > 0 ? " or earlier" : ""}`;
    if (!isAgreed) {
      const history = this.#since === 0 ? "had never agreed" : `had differed since ${since}`;
      const { differingKeys = 1 } = this.#nodes;
      const others = differingKeys > 1 ? ` (${count(differingKeys, "key")} differ)` : "";
      const sides = difference === undefined ? this.#nodes.groups(names) : differenceText(difference) + others;
      return { ...base, verdict: "fail", detail: `the replicas still differed at ${endName} (${at(endNs)}), and ${history}: ${sides}`, failure };
    }
    if (took > withinNs) {
      const detail = `the replicas converged too late: at ${since}, ${format(took, [withinNs])} after the last write or fault (${at(settledNs)}); the limit is ${format(withinNs, [took])}`;
      return { ...base, verdict: "fail", detail, failure };
    }
    const delayNs = this.#since - settledNs;
    const delay = delayNs > 0 ? `, ${format(delayNs)} after the last write or fault` : "";
    const detail = this.#running.size === 1 ? "only one replica was running at the end, so there was none to compare it with" : 
      `${leftOut === "" ? this.#nodes.whoAgrees() : count(this.#running.size, "replica")} ended identical${delay}${leftOut}`;
    const gap = this.#running.size === 1 && this.#mostRunning > 1 ? "the others may have diverged" : undefined;
    const compared = this.#nodes.isUnreplicated ? 1 : this.#running.size;
    return { ...base, verdict: "pass", detail, evidence: { count: compared, noun: "replica", gap } };
  }

  /** Ends an instant: what is shown now has been shown since. */
  #settle(): void {
    if (!this.#changed) return;
    this.#changed = false;
    const agree = this.#nodes.isReached;
    if (agree === this.#agree) return;
    this.#agree = agree;
    if (!agree) this.#divergedNs = this.#time;
    this.#since = this.#time;
    this.#sinceEvent = this.#event;
  }
}
