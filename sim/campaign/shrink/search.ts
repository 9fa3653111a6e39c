/**
 * The state of shrinking: the smallest scenario so far, the candidates that have been refuted, and the budget.
 *
 * A candidate is confined by the gate, run unless it was before, and kept if it fails in the same way and is fair. With
 * several workers, likely candidates start early. That never changes the result, because outcomes are used in order.
 */
import { getOrAdd } from "../../data/maps.ts";
import { MOST_VALUES } from "../../scenario/reading/document.ts";
import type { Failure, Outcome } from "../jobs/job.ts";
import { hash32 } from "../journal/hash.ts";
import { pinsOf, scriptOf, without, type Fields, type ScenarioData } from "./data.ts";
import { fewest } from "./fewest.ts";

/** When an attempt may end before its scenario does. */
export interface Cutoff {
  /** Once the invariant of this name is violated. */
  readonly invariant: string;
  /** At this virtual time. */
  readonly untilNs?: number | undefined;
}

export type Attempt = (candidate: string | ScenarioData, cutoff?: Cutoff) => Promise<Outcome> | Outcome;

/** A longer list is not tried item by item, but in so many parts. */
const MOST_SINGLE = 100;
const MOST_PARTS = 24;
/**
 * With slow attempts, only a few of many parts are tried, and a list is given up after so many cuts in a row that did not fail.
 * A bug in every 40th write needs 40 calls, and trying each of them again and again would take minutes.
 */
const SLOW = { probes: 4, mostRejections: 28 };

/** The same invariant or expectation with the same symptom: replicas that differ are not a cluster that is down. */
export function isSameFailure(a: Failure, b: Failure): boolean {
  // A failure of an earlier release may lack these fields.
  const agreeIn = (field: "place" | "symptom"): boolean =>
    a[field] === undefined || b[field] === undefined || a[field] === b[field];
  return a.name === b.name && agreeIn("place") && agreeIn("symptom");
}

export interface SearchOptions {
  readonly attempt: Attempt;
  /** How many attempts can run at a time. It changes only how long the search takes. */
  readonly width?: number | undefined;
  /** True if an attempt takes CPU seconds. Then a list that resists is given up early. */
  readonly isSlow?: boolean | undefined;
  /** Called with each outcome that the search uses. */
  readonly onOutcome?: ((candidate: ScenarioData, outcome: Outcome) => void) | undefined;
  readonly target: Failure;
  readonly mostAttempts: number;
  /** Of all attempts together. */
  readonly mostEvents: number;
  /** What to run in place of a candidate. Undefined rejects it without a run. */
  readonly confine?: ((candidate: ScenarioData) => ScenarioData | undefined) | undefined;
  /** Called for a candidate that fails the same way. False if a correct protocol could fail it too. */
  readonly isFair?: ((candidate: ScenarioData) => boolean) | undefined;
  /** Called last, for a failure that is the same and fair. */
  readonly allows?: ((failure: Failure) => boolean) | undefined;
  /** The events of runs that were not attempts. They count against `mostEvents` too. */
  readonly otherEvents?: (() => number) | undefined;
  /** Polled before every attempt. */
  readonly isStopped?: (() => boolean) | undefined;
  /** Called when `data` has changed. */
  readonly onSmaller?: (() => void) | undefined;
  readonly onAttempt?: ((attempts: number) => void) | undefined;
}

export type Limit = "stopped" | "attempts" | "events";

/** A failure may come a little later once something is removed. */
const LATER = { factor: 1.25, plusNs: 200_000_000 };

/** How a candidate ended: by the same failure, otherwise, at its limit of events, or it could not be run. */
type Attempted = "same" | "otherwise" | "too long" | "no run";

/** For everything but the pins and the script. */
const OTHER_VALUES = 3_000;

/** Whether the reader's limit leaves room for it. A pin counts as one value. */
export function fitsInFile(data: ScenarioData): boolean {
  return pinsOf(data).length + 7 * (scriptOf(data)?.length ?? 0) < MOST_VALUES - OTHER_VALUES;
}

const pinNumbers = new WeakMap<Fields, number>();
let nextPinNumber = 0;

const numberOf = (pin: Fields): number => getOrAdd(pinNumbers, pin, () => nextPinNumber++);

/** A longer key is hashed. */
const MAX_KEY_LENGTH = 2_000;

/** Equal for equal candidates. Thousands of pins are compared by identity, which is much faster than by content. */
function keyOf(data: ScenarioData): string {
  const pins = pinsOf(data);
  const text = JSON.stringify(pins.length <= MOST_SINGLE ? data : [without(data, "timing"), pins.map(numberOf)]);
  if (text.length < MAX_KEY_LENGTH) return text;
  return `${text.length} ${hash32(text)} ${hash32(text.slice(text.length >> 1))}`;
}

/** The smallest scenario so far that fails the same way, and what has been tried. */
export class Search {
  data: ScenarioData;
  /** The same, or an earlier one if that has too many pins or operations to be written. */
  writable: ScenarioData;
  attempts = 0;
  /** The share of the events that may be spent so far. */
  share = 1;
  #events = 0;
  /** When the run of the smallest scenario so far ended. Removing items needs no run that is much longer. */
  #failedNs = Infinity;
  #key: string;
  readonly #options: SearchOptions;
  /** Candidates that do not fail the same way. */
  readonly #refuted = new Set<string>();
  /** Those of them that ran out of events. */
  readonly #tooLong = new Set<string>();
  /** Those of them that only `allows` refused. */
  readonly #refused: string[] = [];
  /** Attempts that were started before the search needed them. */
  readonly #started = new Map<string, Promise<Outcome>>();
  /** Candidates for the next idle cores, the likeliest first. */
  #ahead: (readonly [key: string, candidate: ScenarioData])[] = [];
  #running = 0;

  constructor(data: ScenarioData, options: SearchOptions) {
    this.data = data;
    this.writable = data;
    this.#key = keyOf(data);
    this.#options = options;
  }

  get isSlow(): boolean {
    return this.#options.isSlow === true;
  }

  get isOver(): boolean {
    return this.limit !== undefined;
  }

  /** What keeps it from making another attempt. */
  get limit(): Limit | undefined {
    const { isStopped, mostAttempts, mostEvents, otherEvents } = this.#options;
    if (isStopped?.() === true) return "stopped";
    if (this.attempts >= mostAttempts) return "attempts";

    const events = this.#events + (otherEvents?.() ?? 0);
    return events >= mostEvents * this.share ? "events" : undefined;
  }

  /**
   * Keeps the candidate if it fails in the same way. So many other `seeds` are tried too, because removing something
   * shifts the random samples of the rest, and the failure may only have moved.
   */
  async accepts(candidate: ScenarioData, seeds = 0, untilNs?: number): Promise<boolean> {
    let verdict = await this.#tries(candidate, undefined, untilNs);

    // Other seeds run without the pins, and a failure that needs pins is too rare for many to be worth their cost.
    const lastSeed = pinsOf(candidate).length > 0 ? Math.min(seeds, 1) : seeds;
    // Another seed does not help a candidate that is invalid or too long, or in which a handler hangs.
    for (let seed = 1; seed <= lastSeed && verdict === "otherwise"; seed += 1) {
      verdict = await this.#tries({ ...without(candidate, "timing"), seed });
    }
    return verdict === "same";
  }

  /** Keeps the candidate only if it also `isWanted`, which is called once it has failed in the same way. */
  async acceptsWanted(candidate: ScenarioData, isWanted: () => boolean | Promise<boolean>): Promise<boolean> {
    return (await this.#tries(candidate, isWanted)) === "same";
  }

  /** Whether the candidate fails in the same way. It is not kept. */
  async wouldAccept(candidate: ScenarioData): Promise<boolean> {
    let isSame = false;
    await this.#tries(candidate, () => {
      isSame = true;
      return false;
    });
    return isSame;
  }

  /** Of several forms of one change, the first that the gate lets through, or else the last. */
  firstAllowed(forms: readonly ScenarioData[]): ScenarioData {
    return forms.find((form) => this.#confined(form) !== undefined) ?? (forms.at(-1) as ScenarioData);
  }

  #confined(given: ScenarioData): ScenarioData | undefined {
    return this.#options.confine === undefined ? given : this.#options.confine(given);
  }

  /** Keeps the first of them that fails the same way. */
  async acceptsOne(candidates: readonly ScenarioData[], seeds = 0): Promise<boolean> {
    for (const [position, candidate] of candidates.entries()) {
      this.prefetch(() => candidates.slice(position));
      if (await this.accepts(candidate, seeds)) return true;
    }
    return false;
  }

  /** Keeps the first that fails the same way. They are about equally long, so one that is too long ends the list. */
  async acceptsOneAlike(candidates: readonly ScenarioData[]): Promise<boolean> {
    for (const [position, candidate] of candidates.entries()) {
      this.prefetch(() => candidates.slice(position));
      const verdict = await this.#tries(candidate);
      if (verdict === "same") return true;
      if (verdict === "too long") return false;
    }
    return false;
  }

  /** Starts the attempts that probably come next, as far as there are cores. One that is never needed does not count. */
  prefetch(candidates: () => readonly ScenarioData[]): void {
    if ((this.#options.width ?? 1) === 1 || this.isOver) return;
    this.#ahead = candidates().map((candidate) => [keyOf(candidate), candidate]);
    this.#startAhead();
  }

  /** `allows` has changed, so the candidates that it refused may be tried again. */
  reconsider(): void {
    for (const key of this.#refused.splice(0)) this.#refuted.delete(key);
  }

  /** The search has ended, so no further attempt starts. */
  dropAhead(): void {
    this.#ahead = [];
  }

  /** None waits for a core, because it would delay an attempt that the search turns out to need. */
  #startAhead(): void {
    while (this.#ahead.length > 0 && this.#running < (this.#options.width ?? 1) && !this.isOver) {
      const [key, candidate] = this.#ahead.shift() as readonly [string, ScenarioData];
      if (key !== this.#key && !this.#refuted.has(key) && !this.#started.has(key)) this.#start(key, candidate);
    }
  }

  #start(key: string, candidate: ScenarioData, untilNs?: number): Promise<Outcome> {
    const { attempt, target } = this.#options;
    const outcome = Promise.resolve(attempt(candidate, { invariant: target.name, untilNs }));
    this.#started.set(key, outcome);
    this.#running += 1;

    const onEnd = (hasFailed: boolean): void => {
      this.#running -= 1;
      // What comes after a candidate that fails is tried only if that one is rejected after all.
      if (!hasFailed) this.#startAhead();
    };
    outcome.then(
      ({ kind }) => onEnd(kind === "fail"),
      () => onEnd(true),
    );
    return outcome;
  }

  /** Removes as many items of a list as possible. Other `seeds` are tried only where a large part is removed. */
  async reduce<Item>(
    listOf: (data: ScenarioData) => readonly Item[],
    withList: (data: ScenarioData, rest: readonly Item[]) => ScenarioData,
    seeds = 0,
    limits: { readonly parts?: number; readonly probes?: number } = {},
  ): Promise<void> {
    const { length } = listOf(this.data);
    const probes = limits.probes ?? (this.isSlow ? SLOW.probes : undefined);
    const parts = limits.parts ?? (length > MOST_SINGLE && probes === undefined ? MOST_PARTS : Infinity);

    let acceptedAt = this.attempts;
    const passes = async (rest: readonly Item[], later?: () => (readonly Item[])[]): Promise<boolean> => {
      if (this.isSlow && this.attempts - acceptedAt >= SLOW.mostRejections) return false;
      this.prefetch(() => [rest, ...(later?.() ?? [])].map((items) => withList(this.data, items)));

      const isLarge = listOf(this.data).length - rest.length > length / 6;
      const untilNs = Math.ceil(this.#failedNs * LATER.factor + LATER.plusNs);
      const isAccepted = await this.accepts(withList(this.data, rest), isLarge ? seeds : 0, untilNs);
      if (isAccepted) acceptedAt = this.attempts;
      return isAccepted;
    };
    await fewest(listOf(this.data), passes, parts, probes);
  }

  async #tries(given: ScenarioData, isWanted?: () => boolean | Promise<boolean>, untilNs?: number): Promise<Attempted> {
    const candidate = this.#confined(given);
    if (this.isOver || candidate === undefined) return "no run";

    const key = keyOf(candidate);
    const isUnchanged = key === this.#key;
    if (isUnchanged) return "no run";
    if (this.#refuted.has(key)) return this.#tooLong.has(key) ? "too long" : "otherwise";

    this.attempts += 1;
    const outcome = await (this.#started.get(key) ?? this.#start(key, candidate, untilNs));
    this.#started.delete(key);
    this.#options.onOutcome?.(candidate, outcome);
    this.#events += outcome.events;

    const isSame = this.#failsAlike(key, candidate, outcome);
    this.#options.onAttempt?.(this.attempts);
    if (!isSame) {
      this.#refuted.add(key);
      if (outcome.kind === "error") return "no run";

      const isOutOfEvents = outcome.kind === "endless" && outcome.virtualNs <= (untilNs ?? Infinity);
      if (isOutOfEvents) this.#tooLong.add(key);
      return isOutOfEvents ? "too long" : "otherwise";
    }
    if ((await isWanted?.()) === false) return "otherwise";

    this.#keep(key, candidate, outcome);
    return "same";
  }

  #failsAlike(key: string, candidate: ScenarioData, { kind, failures }: Outcome): boolean {
    const { target, isFair, allows } = this.#options;
    const failure = kind === "fail" ? failures.find((found) => isSameFailure(found, target)) : undefined;
    if (failure === undefined || isFair?.(candidate) === false) return false;

    const isAllowed = allows?.(failure) !== false;
    if (!isAllowed) this.#refused.push(key);
    return isAllowed;
  }

  #keep(key: string, candidate: ScenarioData, outcome: Outcome): void {
    this.data = candidate;
    this.#key = key;
    this.#failedNs = outcome.virtualNs;
    this.dropAhead();
    if (fitsInFile(candidate)) this.writable = candidate;
    this.#options.onSmaller?.();
  }
}
