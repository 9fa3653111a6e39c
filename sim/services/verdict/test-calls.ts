/** Compares the calls of a test's `client` with the faults, to tell the failures that a fault explains from the others. */
import { seconds } from "../../kernel/time.ts";
import type { Doubt } from "../../runtime/assertions.ts";
import type { CallOutcome, UserError } from "../../runtime/process.ts";
import type { FaultResult } from "../../result/result.ts";
import { stays } from "../../world/faults/index.ts";
import { hangsAfterNs, WAIT } from "./waits.ts";

export interface Span {
  readonly fromNs: number;
  readonly untilNs: number;
}

export interface Call extends Span {
  readonly outcome: CallOutcome;
  readonly error?: UserError | undefined;
  /** Set if it returned, although it got only HTTP errors and asserted nothing. */
  readonly ignoredStatus?: number | undefined;
  readonly doubt?: Doubt | undefined;
  readonly hasReturnedFalse?: boolean | undefined;
  /** For a call of `operations`, the instance that it went to, and whether it is a final read. */
  readonly target?: string | undefined;
  readonly isFinal?: boolean | undefined;
  /** It is an attempt of a final read that succeeded, in this attempt or a later one. */
  readonly isServedInTheEnd?: boolean | undefined;
  /** It was made after the workload, to wait for a recovery. Unless it hangs, it is evidence only for `recovers`. */
  readonly isAdded?: boolean | undefined;
}

/** An instance that has served calls, and its failures since the last fault. */
export interface StuckInstance extends Span {
  readonly instance: string;
  readonly count: number;
}

/** The calls after the last one that succeeded. */
export interface Stall {
  readonly count: number;
  readonly fromNs: number;
  /** Whether several of them ran neither during a fault nor just after one. */
  readonly outlastsRecovery: boolean;
}

/** A fault also explains the failures in this time after it. */
export const RECOVERY_NS = seconds(2);
/** Fewer failures between two faults can all belong to one slow recovery. */
export const MIN_FAILURES = 3;

/** One instance of a cluster can take many seconds to rejoin, while the others serve. */
const STUCK_NS = 2 * WAIT.hopelessNs;

const overlap = (a: Span, b: Span): boolean => a.fromNs <= b.untilNs && b.fromNs <= a.untilNs;
const hasFailed = ({ outcome }: Call): boolean => outcome === "error" || outcome === "pending";

/** The calls to each instance, in the order of their starts. Those of `client` name no instance, and are one group. */
function byTarget(calls: readonly Call[]): Call[][] {
  const sorted = calls.toSorted((a, b) => a.fromNs - b.fromNs);
  return [...new Set(calls.map(({ target }) => target))].map((one) => sorted.filter(({ target }) => target === one));
}

/** When the first call from `ns` on started that succeeded. In a cluster, the latest of its failing instances counts. */
function servedAgainNs(groups: readonly (readonly Call[])[], ns: number): number {
  const firsts = groups.flatMap((calls) => {
    const later = calls.filter(({ fromNs }) => fromNs >= ns);
    const at = later.findIndex(({ outcome }) => outcome === "ok");
    return at < 0 ? [] : [{ ns: (later[at] as Call).fromNs, wasFailing: at > 0 }];
  });
  const earliestNs = firsts.length === 0 ? 0 : Math.min(...firsts.map((one) => one.ns));
  return Math.max(earliestNs, ...firsts.flatMap((one) => (one.wasFailing ? one.ns : [])));
}

/** A drain retries until the run ends, so one instance could outnumber all other calls. */
const retriesIn = (calls: readonly Call[]): Call[] => calls.filter((one) => one.isFinal && hasFailed(one)).slice(1);

export class TestCalls {
  readonly all: readonly Call[];
  /** Those that overlap neither a fault nor the recovery from one. */
  readonly faultFree: readonly Call[];
  readonly firstFaultNs: number;
  /** 0 without faults, and Infinity if one never ended. */
  readonly lastFaultEndNs: number;
  /** A call hangs after this time, which the calls before the first fault decide. Undefined if none succeeded. */
  readonly hangNs: number | undefined;
  readonly #faults: readonly Span[];
  readonly #byTarget: readonly (readonly Call[])[];
  readonly #undisturbed: ReadonlySet<Call>;
  /** Until when a fault that ends at this time explains failures. */
  readonly #recoveredNs: (untilNs: number) => number;

  /**
   * `downtimes`: when processes were down, for any reason.
   * `waitsForRecovery`: `recovers` judges how long a recovery takes, so a fault explains all until calls succeed again.
   */
  constructor(
    all: readonly Call[],
    faults: readonly FaultResult[],
    downtimes: readonly Span[],
    waitsForRecovery = false,
  ) {
    this.all = all;
    this.#faults = faults
      .filter(({ did, fault }) => did && fault !== "heal")
      .map(({ fault, fromNs, untilNs }) => ({ fromNs, untilNs: untilNs ?? (stays(fault) ? Infinity : fromNs) }));
    this.firstFaultNs = this.#faults[0]?.fromNs ?? Infinity;
    this.lastFaultEndNs = Math.max(0, ...this.#faults.map(({ untilNs }) => untilNs));
    for (const { outcome, fromNs, untilNs } of all)
      if (outcome === "ok" && untilNs < this.firstFaultNs)
        this.hangNs = Math.max(this.hangNs ?? 0, hangsAfterNs(untilNs - fromNs));
    this.#byTarget = byTarget(all);
    const known = new Map<number, number>();
    this.#recoveredNs = (untilNs) => {
      if (waitsForRecovery && !known.has(untilNs)) known.set(untilNs, servedAgainNs(this.#byTarget, untilNs) - 1);
      return Math.max(untilNs + RECOVERY_NS, known.get(untilNs) ?? 0);
    };
    const disturbances = [...this.#faults, ...downtimes.filter(({ fromNs }) => fromNs >= this.firstFaultNs)].map(
      ({ fromNs, untilNs }) => ({ fromNs, untilNs: this.#recoveredNs(untilNs) }),
    );
    this.#undisturbed = new Set(all.filter((call) => !disturbances.some((one) => overlap(call, one))));
    const retries = new Set(this.#byTarget.flatMap(retriesIn));
    this.faultFree = [...this.#undisturbed].filter((call) => !retries.has(call) && !call.isAdded);
  }

  /** A call that started just before the end of the run is pending through no fault of the system. */
  isTooYoung({ outcome, fromNs, untilNs }: Call): boolean {
    return outcome === "pending" && untilNs - fromNs < (this.hangNs ?? WAIT.hangNs);
  }

  get stuck(): StuckInstance[] {
    return this.#byTarget.flatMap((calls) => {
      const [instance, served] = [calls[0]?.target, calls.findLastIndex((call) => !hasFailed(call))];
      const failed = calls.slice(served + 1).filter((call) => call.fromNs >= this.lastFaultEndNs);
      const [fromNs = 0, untilNs = 0] = [failed[0]?.fromNs, failed.at(-1)?.fromNs];
      const isLong = failed.filter((call) => this.#undisturbed.has(call)).length >= WAIT.calls;
      if (instance === undefined || served < 0 || !isLong || untilNs - fromNs < STUCK_NS) return [];
      return [{ instance, count: failed.length, fromNs, untilNs }];
    });
  }

  /** Whether a fault was active during this time. */
  isDisturbed({ fromNs, untilNs }: Span): boolean {
    return this.#faults.some((one) => one.fromNs < untilNs && fromNs < one.untilNs);
  }

  /** Whether the workload had begun at this time, and no fault was active or had just ended. */
  isCalmAt(ns: number): boolean {
    const isExplained = this.#faults.some(({ fromNs, untilNs }) => fromNs <= ns && ns <= this.#recoveredNs(untilNs));
    return !isExplained && (this.all.length === 0 || this.all.some(({ fromNs }) => fromNs <= ns));
  }

  get faultFreeFailures(): Call[] {
    return this.faultFree.filter(hasFailed);
  }

  get failMostlyWithoutFault(): boolean {
    const { length } = this.faultFreeFailures;
    return length > this.faultFree.length / 2 && (length >= MIN_FAILURES || this.#faults.length === 0);
  }

  /** Whether all failures without a fault came after one. */
  get mayRecoverSlowly(): boolean {
    return this.faultFreeFailures.every(({ fromNs }) => fromNs >= this.firstFaultNs);
  }

  /** The failures that no fault explains. */
  get unexplained(): { readonly count: number; readonly isBeforeFaults: boolean } {
    const failures = this.faultFreeFailures.filter((call) => !this.isTooYoung(call));
    const isBeforeFaults = failures.some(({ untilNs }) => untilNs < this.firstFaultNs);
    return { count: isBeforeFaults || failures.length >= MIN_FAILURES ? failures.length : 0, isBeforeFaults };
  }

  get stall(): Stall | undefined {
    const calls = this.all.filter((call) => !this.isTooYoung(call)).sort((a, b) => a.fromNs - b.fromNs);
    const failed = calls
      .slice(calls.findLastIndex((call) => !hasFailed(call)) + 1)
      .filter(({ isAdded, outcome }) => !isAdded || outcome === "pending");
    const [fromNs = 0, lastNs = 0] = [failed[0]?.fromNs, failed.at(-1)?.fromNs];
    if (failed.length < WAIT.calls || lastNs - fromNs < WAIT.hangNs / 2) return undefined;
    const unexplained = failed.filter((call) => this.#undisturbed.has(call));
    return { count: failed.length, fromNs, outlastsRecovery: unexplained.length >= MIN_FAILURES };
  }

  get faultsDuringCalls(): number {
    return this.#faults.filter((fault) => this.all.some((call) => overlap(call, fault))).length;
  }
}

/** The most frequent first. Errors that differ only in numbers, such as an order's id, are one. */
export function commonErrors(calls: readonly Call[]): (UserError & { readonly count: number })[] {
  const groups = new Map<string, UserError & { count: number }>();
  const requests = new Map<string, Set<string>>();
  for (const { outcome, error } of calls) {
    if (outcome !== "error" || error === undefined) continue;
    const key = `${withoutIds(error.message)}\n${error.stack.split("\n")[0]}`;
    const group = groups.get(key) ?? { ...error, count: 0 };
    groups.set(key, { ...group, count: group.count + 1 });
    if (error.request !== undefined) requests.set(key, (requests.get(key) ?? new Set<string>()).add(error.request));
  }
  return [...groups]
    .map(([key, group]) => ({ ...group, message: group.message + requestsText([...(requests.get(key) ?? [])]) }))
    .sort((a, b) => b.count - a.count);
}

function requestsText([first, ...others]: readonly string[]): string {
  if (first === undefined) return "";
  return others.length > 1 ? ` (first: ${first})` : ` (${[first, ...others].join("; ")})`;
}

/** Addresses, ports, exit codes and HTTP statuses identify an error, so they stay. */
export const withoutIds = (message: string): string =>
  message.replace(
    /(\d+(?:\.\d+){3}(?::\d+)?|(?<![\dT]\d):\d{2,5}\b|\bcode \d+|\b[45]\d\d\b|\b[a-z]{3,}\d\b)|\d+(?:\.\d+)?/g,
    (_, kept?: string) => kept ?? "N",
  );
