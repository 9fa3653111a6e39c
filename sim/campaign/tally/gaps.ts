/**
 * Counts the *gaps* of a campaign's runs: the checks that they dropped or relaxed, and the timers that no fault
 * outlasted. For example, if 5 of 100 runs drop `progress` because a fault never ends, there is one gap with
 * `runs: 5`.
 *
 * - A gap's reason has one of three effects: the check was "dropped", its deadline was "extended", or it is a
 *   "note".
 * - A gap is *total* if no run made the check as declared, and *lesser* if it is too minor for the verdict line.
 * - A gap with a `hook` concerns only that part of its check, such as an invariant's `onEnd`.
 * - `isOwn` means that the user declared the check, and not a protocol that is bundled with Splitbrain.
 * - *Additional* runs are those that a hunt makes besides each seed's own, such as walks. Each kind has its own
 *   tally.
 */
import { knownLevel } from "../../check/known-levels.ts";
import { implies } from "../../check/lattice.ts";
import { getOrAdd, increment } from "../../data/maps.ts";
import {
  checkLabel,
  expiryNs,
  whyText,
  type CheckGap,
  type GapReason,
  type ProtocolTimer,
} from "../../explain/remarks/checks.ts";
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import { seconds } from "../../kernel/time.ts";
import { effectOf } from "../checks/gap-effects.ts";
import type { Outcome } from "../jobs/job.ts";

export interface CountedGap extends CheckGap {
  readonly runs: number;
  /** No run made this check, or none made it with its declared deadline. */
  readonly isTotal: boolean;
  /** Set if `runs` counts additional runs of this kind, such as `longFaults` or `walks`. */
  readonly additional?: string | undefined;
  /** None of the additional runs of that kind made the check. */
  readonly isTotalOfKind?: boolean | undefined;
}

export interface PooledGaps {
  /** The most frequent first. An extended deadline is the longest of its runs. */
  readonly checkGaps?: readonly CountedGap[] | undefined;
  readonly longestFaultNs?: number | undefined;
  /** Those that no fault outlasted, the longest first. */
  readonly longerTimers?: readonly ProtocolTimer[] | undefined;
}

/**
 * Identifies a timer. A real service's timers (those with a `source`) share names such as `setTimeout`, so their
 * key also has the delay's order of magnitude: 4 s and 7 s count as one timer, and 9 s as another.
 */
const timerKey = ({ name, source, service = "", delayNs }: ProtocolTimer): string =>
  source === undefined ? name : `${name} ${service} ${Math.clz32(delayNs / seconds(1))}`;

export class GapTally {
  readonly #gaps = new Map<string, CheckGap & { runs: number }>();
  /** By check: the runs that made it. */
  readonly #evaluated = new Map<string, number>();
  /** The checks that some run made without any gap. */
  readonly #onTime = new Set<string>();
  /** By check, invariant or hook: the runs that dropped it. */
  readonly #droppingRuns = new Map<string, number>();
  readonly #timers = new Map<string, ProtocolTimer>();
  readonly #additional = new Map<string, GapTally>();
  #runs = 0;
  #longestFaultNs = 0;

  add({ checked, checkGaps = [], additionalChecks = [], timers = [], longestFaultNs = 0 }: Partial<Outcome>): void {
    for (const { additional, ...checks } of additionalChecks) {
      getOrAdd(this.#additional, additional, () => new GapTally()).add(checks);
    }
    if (checked === undefined) return;

    this.#runs += 1;
    for (const name of checked) {
      const effects = checkGaps.filter((gap) => gap.name === name && gap.hook === undefined).map(effectOf);
      if (!effects.includes("dropped")) increment(this.#evaluated, name);
      if (effects.length === 0) this.#onTime.add(name);
    }

    for (const label of new Set(checkGaps.filter((gap) => effectOf(gap) === "dropped").map(checkLabel))) {
      increment(this.#droppingRuns, label);
    }
    for (const gap of checkGaps) {
      const key = `${checkLabel(gap)} ${gap.reason} ${gap.reason === "exempt" ? gap.detail : ""}`;
      const known = this.#gaps.get(key) ?? { ...gap, runs: 0 };
      const longest = (gap.withinMs ?? 0) > (known.withinMs ?? 0) ? gap : known;
      this.#gaps.set(key, { ...longest, runs: known.runs + 1 });
    }

    this.#longestFaultNs = Math.max(this.#longestFaultNs, longestFaultNs);
    for (const timer of timers) {
      const key = timerKey(timer);
      if (expiryNs(timer) >= expiryNs(this.#timers.get(key) ?? timer)) this.#timers.set(key, timer);
    }
  }

  report(): PooledGaps {
    const seedGaps = this.#counted();
    const gaps = [...seedGaps, ...this.#additionalGaps(seedGaps)];
    const longestFaultNs = this.#longestFaultNs;
    const longerTimers = [...this.#timers.values()]
      .filter((timer) => expiryNs(timer) >= longestFaultNs)
      .sort((a, b) => b.delayNs - a.delayNs);
    return {
      ...(gaps.length > 0 && { checkGaps: gaps }),
      ...(longestFaultNs > 0 && { longestFaultNs }),
      ...(longerTimers.length > 0 && { longerTimers }),
    };
  }

  #counted(): CountedGap[] {
    const gaps = [...this.#gaps.values()].sort((a, b) => b.runs - a.runs);
    return gaps.map((gap) => ({ ...gap, isTotal: this.#isTotal(gap) }));
  }

  /** The gaps of the additional runs, without those that the seeds' usual runs have too. */
  #additionalGaps(seedGaps: readonly CountedGap[]): CountedGap[] {
    const isKnown = (gap: CountedGap): boolean => {
      const similarGaps = seedGaps.filter(
        (seedGap) => checkLabel(seedGap) === checkLabel(gap) && effectOf(seedGap) === effectOf(gap),
      );
      if (effectOf(gap) === "dropped" && gap.isTotal) return similarGaps.some((seedGap) => seedGap.isTotal);
      return similarGaps.some((seedGap) => whyText(seedGap) === whyText(gap));
    };
    return [...this.#additional.keys()].sort().flatMap((additional) =>
      this.#additional
        .get(additional)!
        .#counted()
        .filter((gap) => effectOf(gap) !== "note" && !isIdle(gap) && !isKnown(gap))
        .map((gap) => ({ ...gap, additional, isTotal: false, isTotalOfKind: gap.isTotal })),
    );
  }

  /** Whether no run made the check as it was declared. */
  #isTotal(gap: CheckGap): boolean {
    if (effectOf(gap) === "note") return false;
    if (effectOf(gap) === "extended") return !this.#onTime.has(gap.name);

    const dropping = this.#droppingRuns.get(checkLabel(gap));
    if (dropping === this.#runs) return true;
    // A part of a check was never made if every run that made the check dropped that part.
    if (gap.hook !== undefined && !gap.isInvariant) return dropping === this.#evaluated.get(gap.name);
    // An invariant is in every run, so it is total only by the test above. A guarantee may be in only some runs
    // (`promisesWith`), so it is total if none of them checked it.
    const { name, isInvariant } = gap;
    // A stronger consistency level covers a weaker one.
    const covers = (evaluated: string): boolean => {
      if (evaluated === name) return true;
      return [evaluated, name].every((level) => knownLevel(level)) && implies(evaluated, name);
    };
    return !isInvariant && ![...this.#evaluated.keys()].some(covers);
  }
}

/** Whether a check was skipped because its event or hook never occurred. */
export const isIdle = ({ reason }: CheckGap): boolean => reason === "noEvent" || reason === "noCall";

/** A scenario about a bundled protocol usually studies one of its guarantees, and leaves out the others on purpose. */
const DELIBERATE: readonly GapReason[] = ["options", "withdrawn", "expect", "invariantsOff"];
/** These drop no guarantee of the system itself, or only under other options or faults. */
const ALWAYS_LESSER: readonly GapReason[] = [
  "writtenLimit",
  "part",
  "partState",
  "otherOptions",
  "fixedSetting",
  "byzantine",
  "scriptOver",
];
/** These occur in some runs of every hunt, so any other reason is more informative. */
const BY_CHANCE: readonly GapReason[] = ["clientsStop", "noRetries", "undecided", "aborted", "tolerance"];

/** Whether it stays out of the verdict line, even if every run has it. */
export function isLesser(gap: CheckGap): boolean {
  if (gap.hook !== undefined || ALWAYS_LESSER.includes(gap.reason)) return true;
  return gap.isOwn !== true && (DELIBERATE.includes(gap.reason) || isIdle(gap));
}

/** Each check that no run made, with its main reason. */
export function neverChecked({ checkGaps = [] }: PooledGaps): CountedGap[] {
  // The lowest rank is the most informative reason.
  const rank = (gap: CheckGap): number => {
    if (isLesser(gap)) return 3;
    if (DELIBERATE.includes(gap.reason)) return 2;
    return BY_CHANCE.includes(gap.reason) ? 1 : 0;
  };
  return (
    checkGaps
      .filter((gap) => gap.isTotal && effectOf(gap) === "dropped")
      .sort((a, b) => rank(a) - rank(b))
      // Keep the first gap of each check. A gap of the whole check also replaces later ones of its hooks.
      .filter(
        (gap, index, sorted) =>
          sorted.findIndex(({ name, hook }) => name === gap.name && (!hook || hook === gap.hook)) === index,
      )
  );
}

/** One remark for the checks that share a reason. */
export function remarksOfGaps(gaps: readonly CheckGap[]): Remark[] {
  return gaps.flatMap(({ name, reason, detail }) => {
    const names = gaps.filter((gap) => whyText(gap) === whyText({ reason, detail })).map((gap) => gap.name);
    return names[0] === name ? remark("checks.never", names.join(), { names, reason, ...(detail && { detail }) }) : [];
  });
}

export const neverCheckedRemarks = (report: PooledGaps): Remark[] =>
  remarksOfGaps(neverChecked(report).filter((gap) => !isLesser(gap)));
