import { knownLevel } from "../../check/known-levels.ts";
import type { RunOverTime } from "../../metrics/over-time.ts";
import type { Outcome, OutcomeKind, Qualifiers } from "../jobs/job.ts";
import type { RunSample } from "../statistics/pooled.ts";
import { LedgerCounter } from "../ledger/counter.ts";
import type { Ledger } from "../ledger/ledger.ts";
import { RunTally } from "../tally/tally.ts";
import { metricOf } from "./names.ts";
import { addNote, isAborted, notesOf, remarkNotes, type Notes } from "./notes.ts";
import type { TimerPhase } from "../../result/sweep-facts.ts";
import { isSamePhase } from "./phases.ts";

/** One metric in one cell, in the order of the seeds. */
export interface Column {
  readonly values: readonly number[];
  /** The positions of the values that are lower bounds. */
  readonly bounded: ReadonlySet<number>;
}

/** What the runs of one cell came to, by the position of their seed. Where a run has no value there is NaN. */
export class CellSamples {
  readonly tally = new RunTally();
  readonly kinds = this.tally.outcomes;
  readonly #ledger = new LedgerCounter();
  /** Those of the first run. */
  faults: Qualifiers["faults"];
  /** The slow timers that were in the same phase at the first fault of every run. */
  lockedTimers: readonly TimerPhase[] = [];
  /** By the name of an expectation or a measured level: how many runs checked it, and how many violated it. */
  readonly checks = new Map<string, { checked: number; violated: number }>();
  events = 0;
  virtualNs = 0;
  readonly #metrics: readonly string[];
  readonly #values = new Map<string, number[]>();
  readonly #bounded = new Map<string, Set<number>>();
  readonly #notes: Notes = new Map();
  readonly operations: { readonly [name: string]: RunSample }[] = [];
  /** Of the runs that have bins, with the faults that their scenario lists, and the position of their seed. */
  readonly overTime: {
    readonly run: RunOverTime;
    readonly faults: NonNullable<Qualifiers["faults"]>;
    readonly position: number;
  }[] = [];
  readonly outcomes: { readonly seed: number; readonly kind: OutcomeKind; readonly digest: string; readonly events: number }[] = [];

  /** `metrics`: by the names that they have in results. */
  constructor(metrics: readonly string[]) {
    this.#metrics = metrics;
    for (const metric of metrics) this.#values.set(metric, []);
    for (const metric of metrics) this.#bounded.set(metricOf(metric), new Set());
  }

  /** Outcomes come in the order of their seeds. */
  add(outcome: Outcome): void {
    const { seed, kind, digest, events, virtualNs, qualifiers, samples } = outcome;
    // An aborted run's figures cover only its beginning, perhaps without the fault that is being studied.
    const metrics = isAborted(outcome) ? {} : outcome.metrics;
    for (const metric in qualifiers?.lowerBounds) this.#bounded.get(metric)?.add(this.runs);
    for (const [key, note] of notesOf(outcome)) addNote(this.#notes, key, note);
    if (samples !== undefined) this.operations.push(samples);
    if (outcome.overTime && !isAborted(outcome)) {
      this.overTime.push({ run: outcome.overTime, faults: qualifiers?.faults ?? [], position: this.runs });
    }
    if (this.runs === 0) this.faults = qualifiers?.faults;
    const timers = qualifiers?.faults?.[0]?.timers ?? [];
    const locked = this.runs === 0 ? timers : this.lockedTimers;
    this.lockedTimers = locked.filter((one) => timers.some((other) => isSamePhase(one, other)));
    this.tally.add(outcome);
    this.#ledger.add(outcome);
    this.#countChecks(outcome, metrics);
    this.events += events;
    this.virtualNs += virtualNs;
    this.outcomes.push({ seed, kind, digest, events });
    for (const name of this.#metrics) this.of(name).push(metrics[name] ?? NaN);
  }

  #countChecks({ checked = [], failures }: Outcome, metrics: Outcome["metrics"]): void {
    const levels = this.#metrics.filter((name) => knownLevel(name) !== undefined && metrics[name] !== undefined);
    const violated = [...failures.map(({ name }) => name), ...levels.filter((name) => metrics[name] === 0)];
    for (const name of new Set([...checked, ...levels])) {
      const counts = this.checks.get(name) ?? { checked: 0, violated: 0 };
      counts.checked += 1;
      if (violated.includes(name)) counts.violated += 1;
      this.checks.set(name, counts);
    }
  }

  get runs(): number {
    return this.tally.runs;
  }

  get ledger(): Ledger {
    return this.#ledger.ledger;
  }

  get notes(): Notes {
    return new Map([...remarkNotes(this.tally.remarks, this.#metrics.map(metricOf)), ...this.#notes]);
  }

  /** Equal for cells whose runs have the same digests, verdicts and figures. A digest does not cover nodes' states. */
  get fingerprint(): string {
    return JSON.stringify([this.outcomes, [...this.#values]]);
  }

  column(metric: string): Column {
    return { values: this.of(metric), bounded: this.#bounded.get(metricOf(metric)) ?? new Set() };
  }

  /** A value for each run, in the order of the seeds. */
  of(metric: string): number[] {
    return this.#values.get(metric) as number[];
  }
}
