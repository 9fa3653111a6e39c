/** What a campaign adds up to, outcome by outcome in the order of their jobs. */
import { increment, sortedEntries } from "../../data/maps.ts";
import type { ProtocolTimer } from "../../explain/remarks/checks.ts";
import type { Remark } from "../../explain/remarks/remark.ts";
import { isBehaviour } from "../coverage/covered.ts";
import { sumOutages, type GradedOutages } from "../jobs/graded-outages.ts";
import type { Failure, Job, Operations, Outcome, OutcomeKind } from "../jobs/job.ts";
import { WarningFilter } from "../jobs/saved-boots.ts";
import { LedgerCounter } from "../ledger/counter.ts";
import type { Ledger } from "../ledger/ledger.ts";
import { groupOf, RunTally, type RemarkOfRuns } from "../tally/tally.ts";
import { AssertionTally, type AssertionTotal } from "./assertions.ts";
import { advisoryGroupOf, foundFailure, withRun } from "./found.ts";
import { cannotStart } from "./startup.ts";
import { TimerTally } from "../tally/timers.ts";
import { attemptsIn, sumOperations } from "../search/fold.ts";

/** A failure, with the first run that showed it and how many did. Of what breaks in one run, the first thing is its failure. */
export interface FoundFailure extends Failure {
  readonly job: Job;
  /** Of that run. */
  readonly digest: string;
  readonly outputDigest?: string | undefined;
  readonly runs: number;
  /** What else broke in that run, by name. */
  readonly also: readonly string[];
  /** Later runs that failed at the same assertion with another message, and so may show another bug. */
  readonly variants?: readonly Variant[] | undefined;
  /** The first runs with yet another message, for which `variants` has no room. */
  readonly unlistedSeeds?: readonly number[] | undefined;
  /** The flags that repeat the first of them, if it failed in a walk or an additional run. */
  readonly unlistedFlags?: string | undefined;
}

export interface Variant extends FoundFailure {
  readonly seed: number;
}

/** Why some runs came to no verdict, with the first of them and how many there were. */
export interface MissingVerdict {
  readonly kind: OutcomeKind;
  readonly message: string;
  readonly seed: number;
  readonly runs: number;
  /** Set if the seed alone does not identify the run, as in a sweep. */
  readonly job?: Job | undefined;
  readonly hang?: string | undefined;
  readonly diagnostics?: Outcome["diagnostics"];
}

/** One kind of harm that no expectation covers, with the first run that had it and how many did. */
export interface UncheckedRuns {
  readonly name: string;
  readonly text: string;
  readonly seed: number;
  readonly runs: number;
}

export interface ActionCoverage {
  readonly name: string;
  /** The runs that called it, and those in which a call succeeded. */
  readonly runs: number;
  readonly succeeded: number;
}

export interface HuntReport {
  /** What the runs checked and skipped. */
  readonly ledger: Ledger;
  readonly invariantDoubts: readonly Remark[];
  readonly runs: number;
  readonly events: number;
  readonly virtualNs: number;
  /** One of each shape, in the order of the runs that showed them first. */
  readonly failures: readonly FoundFailure[];
  /** Failures that only qualify the pass, one for each check. `scenario` is its file, once that is written. */
  readonly advisories?: readonly (FoundFailure & { readonly scenario?: string })[] | undefined;
  readonly outcomes: { readonly [Kind in OutcomeKind]: number };
  /** How many runs each kind of fault struck in, and how often. */
  readonly faults: { readonly [kind: string]: { readonly runs: number; readonly times: number } };
  /** Set if fixed faults took effect, but no random fault did in any run. */
  readonly onlyFixedFaults?: true | undefined;
  readonly longestFaultNs?: number | undefined;
  /** The timers that no fault outlasted, the longest first. */
  readonly longerTimers: readonly ProtocolTimer[];
  /** The test's `actions` that were called, if any. */
  readonly actions?: readonly ActionCoverage[] | undefined;
  readonly remarks?: readonly RemarkOfRuns[] | undefined;
  /** The run of the scenario as written, if it failed or has remarks. No count includes it. */
  readonly asWritten?: Outcome | undefined;
  readonly assertions?: readonly AssertionTotal[] | undefined;
  /** The runs, counted from 1, that did something which no earlier one had, and how many such things. */
  readonly discoveries?: readonly Discovery[] | undefined;
  /** In how many runs each expectation failed. */
  readonly violated?: { readonly [expectation: string]: number } | undefined;
  /** In how many runs each thing was come by. */
  readonly covered: { readonly [what: string]: number };
  /** The additional runs and the slices of walks, by their search. */
  readonly searches?: { readonly [name: string]: number } | undefined;
  readonly withoutVerdict: readonly MissingVerdict[];
  /** The runs whose services did not start, if any. */
  readonly unstarted?: number | undefined;
  /** The runs that restarted a service from a saved boot, if any. */
  readonly savedBootRuns?: number | undefined;
  /** Of all runs together. */
  readonly operations?: Operations | undefined;
  /** The kinds of operation that no generated run completed, with their attempts. */
  readonly neverCompleted?: readonly (readonly [f: string, attempts: number])[] | undefined;
  readonly outages?: GradedOutages | undefined;
  /** Of runs with a mutant: in how many of them its mistake acted, and how often. */
  readonly acted?: Acted | undefined;
}

export interface Discovery {
  readonly run: number;
  readonly count: number;
}

export interface Acted {
  readonly runs: number;
  readonly times: number;
}

export class Tally {
  readonly #tally = new RunTally();
  readonly #checks = new LedgerCounter();
  readonly #timers = new TimerTally();
  readonly #actions = new Map<string, ActionCoverage>();
  readonly #advisories = new Map<string, FoundFailure>();
  #events = 0;
  #virtualNs = 0;
  readonly #failures = new Map<string, FoundFailure>();
  readonly #faults = new Map<string, { runs: number; times: number }>();
  readonly #covered = new Map<string, number>();
  readonly #searches = new Map<string, number>();
  readonly #missing = new Map<string, MissingVerdict>();
  readonly #assertions = new AssertionTally();
  readonly #discoveries: Discovery[] = [];
  readonly #violated = new Map<string, number>();
  #operations: Operations | undefined;
  readonly #operationsByKind = new Map<string, Operations>();
  #outages: GradedOutages | undefined;
  #acted: Acted | undefined;
  /** Undefined until a fault takes effect. */
  #onlyFixedFaults: boolean | undefined;
  #unstarted = 0;
  #savedBootRuns = 0;
  readonly #warnings = new WarningFilter();

  get cannotStart(): boolean {
    return cannotStart({ runs: this.#tally.runs, unstarted: this.#unstarted });
  }

  add(given: Outcome, job: Job): void {
    const outcome = this.#warnings.apply(given);
    if (outcome.savedBoots !== undefined) this.#savedBootRuns += 1;
    if (outcome.hasNotStarted === true) this.#unstarted += 1;
    const newRemarks = this.#tally.add(outcome);
    this.#checks.add(outcome);
    this.#timers.add(outcome);
    if (outcome.advisory !== undefined) this.#advise({ ...outcome, ...outcome.advisory }, job);
    this.#events += outcome.events;
    this.#virtualNs += outcome.virtualNs;
    for (const [kind, times] of Object.entries(outcome.faults)) {
      const sum = this.#faults.get(kind) ?? { runs: 0, times: 0 };
      this.#faults.set(kind, { runs: sum.runs + 1, times: sum.times + times });
    }
    if (outcome.onlyFixedFaults === true) this.#onlyFixedFaults ??= true;
    else if (Object.keys(outcome.faults).some((kind) => kind !== "heal")) this.#onlyFixedFaults = false;
    for (const { name, hasSucceeded } of outcome.actions ?? []) {
      const { runs = 0, succeeded = 0 } = this.#actions.get(name) ?? {};
      this.#actions.set(name, { name, runs: runs + 1, succeeded: succeeded + Number(hasSucceeded) });
    }
    const count = newRemarks + outcome.covered.filter((one) => !this.#covered.has(one) && isBehaviour(one)).length;
    if (count > 0) this.#discoveries.push({ run: this.#tally.runs, count });
    for (const name of new Set(outcome.failures.map((one) => one.name))) increment(this.#violated, name);
    for (const what of outcome.covered) increment(this.#covered, what);
    for (const name of attemptsIn(outcome)) increment(this.#searches, name);
    if (outcome.operations !== undefined) this.#operations = sumOperations(this.#operations, outcome.operations);
    for (const [f, operations] of Object.entries(outcome.operationsByKind ?? {}))
      this.#operationsByKind.set(f, sumOperations(this.#operationsByKind.get(f), operations));
    if (outcome.outages !== undefined) this.#outages = sumOutages(this.#outages, outcome.outages);
    if (outcome.acted !== undefined) this.#acted = { runs: (this.#acted?.runs ?? 0) + (outcome.acted > 0 ? 1 : 0), times: (this.#acted?.times ?? 0) + outcome.acted };
    this.#assertions.add(outcome.assertions);
    this.#fail(outcome, job);
    if (outcome.kind !== "pass" && outcome.kind !== "fail") this.#miss(outcome, job);
  }

  report(): HuntReport {
    const { remarks } = this.#tally;
    const neverCompleted = [...this.#operationsByKind].filter(([, { answered }]) => answered === 0)
      .map(([f, { invoked }]) => [f, invoked] as const);
    return {
      ledger: this.#checks.ledger,
      invariantDoubts: this.#checks.invariantDoubts,
      runs: this.#tally.runs,
      events: this.#events,
      virtualNs: this.#virtualNs,
      failures: [...this.#failures.values()],
      outcomes: { ...this.#tally.outcomes },
      faults: Object.fromEntries(sortedEntries(this.#faults)),
      onlyFixedFaults: this.#onlyFixedFaults || undefined,
      longestFaultNs: this.#timers.longestFaultNs || undefined,
      longerTimers: this.#timers.longerTimers,
      ...(remarks.length > 0 && { remarks }),
      ...(this.#actions.size > 0 && { actions: sortedEntries(this.#actions).map(([, action]) => action) }),
      ...(this.#advisories.size > 0 && { advisories: [...this.#advisories.values()] }),
      ...this.#assertions.report(),
      ...(this.#discoveries.length > 0 && { discoveries: [...this.#discoveries] }),
      ...(this.#violated.size > 0 && { violated: Object.fromEntries(this.#violated) }),
      covered: Object.fromEntries(sortedEntries(this.#covered)),
      ...(this.#searches.size > 0 && { searches: Object.fromEntries(sortedEntries(this.#searches)) }),
      withoutVerdict: [...this.#missing.values()],
      savedBootRuns: this.#savedBootRuns || undefined,
      unstarted: this.#unstarted || undefined,
      operations: this.#operations,
      ...(neverCompleted.length > 0 && { neverCompleted }),
      outages: this.#outages,
      acted: this.#acted,
    };
  }

  #fail(outcome: Outcome, planned: Job): void {
    const [first] = outcome.failures;
    const job = first?.additional === undefined ? planned : { ...planned, additional: first.additional };
    if (first === undefined) return;
    countIn(this.#failures, groupOf(outcome), foundFailure(first, outcome, job));
  }

  #advise(outcome: Outcome, job: Job): void {
    const first = outcome.failures[0]!;
    countIn(this.#advisories, advisoryGroupOf(first), foundFailure(first, outcome, job));
  }

  #miss(outcome: Outcome, job: Job): void {
    const { kind, seed, message = "", hang, diagnostics } = outcome;
    const key = groupOf({ ...outcome, failures: [] });
    const known = this.#missing.get(key) ??
      { kind, message, seed, runs: 0, job: job.overrides && job, hang, diagnostics };
    this.#missing.set(key, { ...known, runs: known.runs + 1 });
  }
}

function countIn(groups: Map<string, FoundFailure>, key: string, found: FoundFailure): void {
  const known = groups.get(key);
  groups.set(key, known ? withRun(known, found) : found);
}

/** The report of the runs that a journal holds. */
export function reportOf(outcomes: readonly Outcome[]): HuntReport {
  const tally = new Tally();
  for (const outcome of outcomes) tally.add(outcome, { index: outcome.index, seed: outcome.seed });
  return tally.report();
}
