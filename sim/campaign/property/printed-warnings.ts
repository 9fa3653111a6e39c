/**
 * Prints the warnings that mean that a test may check nothing, because a test rarely reads a result's warnings.
 *
 * One example is an invariant whose event never occurred. For a single run, `printWarnings` prints that at once.
 * For scenarios from a fast-check arbitrary (a generator of test inputs), it matters only if no run had the event.
 * So those results go into the arbitrary's `PropertyPool`, which prints when the property seems to have ended.
 */
import { appliesTo, rowOf } from "../../explain/remarks/remark.ts";
import type { RunResult } from "../../result/result.ts";
import { LedgerCounter } from "../ledger/counter.ts";
import { entriesIn } from "../ledger/ledger.ts";
import { RunTally } from "../tally/tally.ts";
import { unfakedTurn } from "../../platform/next-turn.ts";
import { warn } from "../../text/warn.ts";

const printed = new Set<string>();

export function warnOnce(warnings: readonly string[], where = ""): void {
  for (const warning of warnings) if (!printed.has(warning)) warn(`${where}${warning}`);
  for (const warning of warnings) printed.add(warning);
}

/** What a user's invariants and rules did in several runs. One run may lack a key that the next one has. */
export class PropertyTally {
  readonly #checks = new LedgerCounter();
  readonly #runs = new RunTally();

  add({ ownInvariants, seed, verdict, remarks }: RunResult): this {
    this.#checks.add({ ownInvariants });
    this.#runs.add({ seed, kind: verdict, remarks: remarks?.filter((remark) => appliesTo("generated", remark)) });
    return this;
  }

  /** The reasons why an invariant was not really checked. Each makes the verdict unknown. */
  get gaps(): string[] {
    return entriesIn(this.#checks.ledger, "invariants", "unknown").map(({ reason }) => reason);
  }

  /** Those about something that never happened, or about a name that moved. */
  get warnings(): string[] {
    const remarks = [...this.#checks.invariantDoubts, ...this.#runs.remarks];
    return remarks.filter((remark) => rowOf(remark).needsEveryRun || rowOf(remark).isPrinted).map(({ text }) => text);
  }
}

/** A property that waits between its runs is taken to have ended after this long without one. */
const QUIET_MS = 1000;
/** A test runner may end its worker sooner than that, so such a property also warns after this many runs. */
const FIRST_RUNS = 3;

/** The evidence of all runs of one arbitrary. fast-check does not say when a property ends, so that is inferred. */
export class PropertyPool {
  readonly #tally = new PropertyTally();
  #lastSeed = 0;
  #runs = 0;
  #isWaiting = false;
  #pausesBetweenRuns = false;

  add(result: RunResult, hasWarnings: boolean): void {
    this.#tally.add(result);
    this.#lastSeed = result.seed;
    this.#runs += 1;
    if (this.#pausesBetweenRuns && this.#runs >= FIRST_RUNS) warnOnce(this.#tally.warnings, `in ${this.#runs} runs, `);
    if (hasWarnings && !this.#isWaiting) void this.#warnAtEnd();
  }

  /**
   * Waits until the property seems to have ended, and prints the warnings. A changed `#lastSeed` shows that another
   * run took place. If one came before the next turn of the event loop, the property runs without pauses, so it is
   * over once this function continues. Otherwise it may be waiting between runs, and is over after `QUIET_MS`
   * without one.
   */
  async #warnAtEnd(): Promise<void> {
    const timer = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
    let seed = this.#lastSeed;
    this.#isWaiting = true;
    await Promise.resolve();
    if (seed === this.#lastSeed) await unfakedTurn();
    this.#pausesBetweenRuns = seed === this.#lastSeed;
    if (this.#pausesBetweenRuns) {
      do {
        seed = this.#lastSeed;
        await timer(QUIET_MS);
      } while (seed !== this.#lastSeed);
    }
    this.#isWaiting = false;
    warnOnce(this.#tally.warnings);
  }
}

/** The arbitrary that a scenario comes from. */
export interface ScenarioOrigin {
  readonly pool: PropertyPool;
  readonly protocol: unknown;
  /** Makes fast-check print the object as a scenario file. */
  adopt(scenario: object): void;
}

/** By each part of a generated scenario, such as its `workload`, because a copy such as `{ ...scenario }` shares those. */
export const origins = new WeakMap<object, ScenarioOrigin>();

/** The origin of a generated scenario or of a copy, which it then adopts. */
export function traceOrigin(scenario: unknown): ScenarioOrigin | undefined {
  if (typeof scenario !== "object" || scenario === null || !("protocol" in scenario)) return undefined;
  const origin = [scenario, ...Object.values(scenario)]
    .map((part) => origins.get(part as object))
    .find((candidate) => candidate !== undefined && candidate.protocol === scenario.protocol);
  origin?.adopt(scenario);
  return origin;
}

export function printWarnings(origin: ScenarioOrigin | undefined, result: RunResult): void {
  const runTally = new PropertyTally().add(result);
  warnOnce(runTally.gaps, "in a run, ");
  if (origin === undefined) warnOnce(runTally.warnings);
  else origin.pool.add(result, runTally.warnings.length > 0);
}
