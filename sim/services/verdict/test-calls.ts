/**
 * Compares the calls of a test's `client` with the faults, to tell the failures that a fault explains from the others.
 * A disturbance is a fault, or a process's downtime after the first fault, together with the recovery that follows it.
 * A call that overlaps none is fault-free, and its failure counts against the system.
 *
 * If a partition lasts from 3 s to 5 s, it explains the failures of calls that overlap 3 s to 7 s (`RECOVERY_NS`). A
 * call that fails at 8 s is unexplained. `WAIT.calls` failures in a row are needed to show that a service has stopped.
 */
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
  return [...new Set(calls.map(({ target }) => target))].map((instance) =>
    sorted.filter(({ target }) => target === instance),
  );
}

/**
 * When calls succeeded again after `ns`, or 0 if none did. `groups` has each instance's calls. If one instance succeeds
 * at once at 5 s, and another fails first and succeeds at 8 s, the result is 8 s.
 */
function servedAgainNs(groups: readonly (readonly Call[])[], ns: number): number {
  const firsts = groups.flatMap((calls) => {
    const later = calls.filter(({ fromNs }) => fromNs >= ns);
    const index = later.findIndex(({ outcome }) => outcome === "ok");
    return index < 0 ? [] : [{ ns: (later[index] as Call).fromNs, wasFailing: index > 0 }];
  });
  const earliestNs = firsts.length === 0 ? 0 : Math.min(...firsts.map((first) => first.ns));
  return Math.max(earliestNs, ...firsts.flatMap((first) => (first.wasFailing ? first.ns : [])));
}

/**
 * The failed final reads other than the first. They are not counted, because draining a queue retries until the run
 * ends, and those retries could outnumber all other calls.
 */
const retriesIn = (calls: readonly Call[]): Call[] => calls.filter((call) => call.isFinal && hasFailed(call)).slice(1);

export class TestCalls {
  // oxlint-disable-next-line id-denylist -- Other modules read this field.
  readonly all: readonly Call[];
  /** Those that overlap neither a fault nor the recovery from one. */
  readonly faultFree: readonly Call[];
  readonly firstFaultNs: number;
  /** 0 without faults, and Infinity if one never ended. */
  readonly lastFaultEndNs: number;
  /**
   * How long a call must wait to count as hanging, from the successful calls before the first fault. Undefined
   * without any.
   */
  readonly hangNs: number | undefined;
  readonly #faults: readonly Span[];
  readonly #byTarget: readonly (readonly Call[])[];
  readonly #undisturbed: ReadonlySet<Call>;
  /** Until when a fault that ends at this time explains failures. */
  readonly #recoveredNs: (untilNs: number) => number;

  /**
   * `downtimes`: when processes were down, for any reason.
   * `waitsForRecovery`: the expectation `recovers` judges how long a recovery takes. A fault then explains all failures
   * until calls succeed again.
   */
  constructor(
    calls: readonly Call[],
    faults: readonly FaultResult[],
    downtimes: readonly Span[],
    waitsForRecovery = false,
  ) {
    // oxlint-disable-next-line id-denylist -- Other modules read this field.
    this.all = calls;
    // `did` is false for a fault that had no effect. One without an end either `stays` for ever or was instantaneous.
    this.#faults = faults
      .filter(({ did, fault }) => did && fault !== "heal")
      .map(({ fault, fromNs, untilNs }) => ({ fromNs, untilNs: untilNs ?? (stays(fault) ? Infinity : fromNs) }));
    this.firstFaultNs = this.#faults[0]?.fromNs ?? Infinity;
    this.lastFaultEndNs = Math.max(0, ...this.#faults.map(({ untilNs }) => untilNs));

    for (const { outcome, fromNs, untilNs } of calls) {
      if (outcome === "ok" && untilNs < this.firstFaultNs) {
        this.hangNs = Math.max(this.hangNs ?? 0, hangsAfterNs(untilNs - fromNs));
      }
    }

    this.#byTarget = byTarget(calls);
    const servedAgain = new Map<number, number>();
    this.#recoveredNs = (untilNs) => {
      if (waitsForRecovery && !servedAgain.has(untilNs)) {
        servedAgain.set(untilNs, servedAgainNs(this.#byTarget, untilNs) - 1);
      }
      return Math.max(untilNs + RECOVERY_NS, servedAgain.get(untilNs) ?? 0);
    };

    const disturbances = [...this.#faults, ...downtimes.filter(({ fromNs }) => fromNs >= this.firstFaultNs)].map(
      ({ fromNs, untilNs }) => ({ fromNs, untilNs: this.#recoveredNs(untilNs) }),
    );
    this.#undisturbed = new Set(calls.filter((call) => !disturbances.some((span) => overlap(call, span))));
    const retries = new Set(this.#byTarget.flatMap(retriesIn));
    this.faultFree = [...this.#undisturbed].filter((call) => !retries.has(call) && !call.isAdded);
  }

  /** Whether the call is pending only because it started just before the end of the run. */
  isTooYoung({ outcome, fromNs, untilNs }: Call): boolean {
    return outcome === "pending" && untilNs - fromNs < (this.hangNs ?? WAIT.hangNs);
  }

  /**
   * The instances of a cluster that once served calls, and have failed all of them for a long time since the last
   * fault.
   */
  get stuck(): StuckInstance[] {
    return this.#byTarget.flatMap((calls) => {
      const instance = calls[0]?.target;
      const served = calls.findLastIndex((call) => !hasFailed(call));
      if (instance === undefined || served < 0) return [];

      const failed = calls.slice(served + 1).filter((call) => call.fromNs >= this.lastFaultEndNs);
      const fromNs = failed[0]?.fromNs ?? 0;
      const untilNs = failed.at(-1)?.fromNs ?? 0;
      const isLong = failed.filter((call) => this.#undisturbed.has(call)).length >= WAIT.calls;
      if (!isLong || untilNs - fromNs < STUCK_NS) return [];
      return [{ instance, count: failed.length, fromNs, untilNs }];
    });
  }

  /** Whether a fault was active during this time. */
  isDisturbed({ fromNs, untilNs }: Span): boolean {
    return this.#faults.some((fault) => fault.fromNs < untilNs && fromNs < fault.untilNs);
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

  /** Whether every fault-free failure came after the first fault, so that a slow recovery may explain them all. */
  get mayRecoverSlowly(): boolean {
    return this.faultFreeFailures.every(({ fromNs }) => fromNs >= this.firstFaultNs);
  }

  /** The failures that no fault explains. Fewer than `MIN_FAILURES` count as 0, unless one preceded the first fault. */
  get unexplained(): { readonly count: number; readonly isBeforeFaults: boolean } {
    const failures = this.faultFreeFailures.filter((call) => !this.isTooYoung(call));
    const isBeforeFaults = failures.some(({ untilNs }) => untilNs < this.firstFaultNs);
    return { count: isBeforeFaults || failures.length >= MIN_FAILURES ? failures.length : 0, isBeforeFaults };
  }

  /** Set if the run ended with enough failed calls in a row, over enough time. */
  get stall(): Stall | undefined {
    const calls = this.all.filter((call) => !this.isTooYoung(call)).sort((a, b) => a.fromNs - b.fromNs);
    const failed = calls
      .slice(calls.findLastIndex((call) => !hasFailed(call)) + 1)
      .filter(({ isAdded, outcome }) => !isAdded || outcome === "pending");
    const fromNs = failed[0]?.fromNs ?? 0;
    const lastNs = failed.at(-1)?.fromNs ?? 0;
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

/**
 * Replaces numbers by `N`, so that `order 17 failed with 503` becomes `order N failed with 503`. Addresses, ports, exit
 * codes, HTTP statuses and names such as `node1` identify an error, so they stay.
 */
export const withoutIds = (message: string): string =>
  message.replace(
    /(\d+(?:\.\d+){3}(?::\d+)?|(?<![\dT]\d):\d{2,5}\b|\bcode \d+|\b[45]\d\d\b|\b[a-z]{3,}\d\b)|\d+(?:\.\d+)?/g,
    (_, kept?: string) => kept ?? "N",
  );
