/**
 * A proposer is a generator: it yields a scenario, and gets the outcome of its run. It may take walks to find that
 * scenario, but only such a run can fail a hunt.
 *
 *     *propose({ seed }) {
 *       const run = yield { scenario: () => scenario, countsAs: { name: "churn" } };
 *     }
 *
 * A run reaches the seed's outcome in one of two ways:
 * - Its proposal has `countsAs`, as above.
 * - It has none, so it is a *trial*. The proposer looks at the outcome, and may return it in an `Effort`.
 */
import type { CheckGap } from "../../explain/remarks/checks.ts";
import type { Failure, HuntSetup, Operations, Outcome } from "../jobs/job.ts";
import type { RunSummary, SeedContext } from "../jobs/outcome.ts";
import type { PlannedScenario } from "../swarm/plan.ts";

export interface Turn {
  readonly seed: SeedContext;
  /** The run of the seed's own scenario. It passed, or had no verdict. */
  readonly ownRun: RunSummary;
}

export interface Proposal {
  /** Undefined if the protocol rejects it. Then there is no run. */
  scenario(): PlannedScenario | undefined;
  /** The same scenario with shorter deadlines. It runs first, because it is cheaper. Missing those is no failure. */
  readonly quick?: PlannedScenario | undefined;
  /** True: it has every observer that a report needs. Any other run observes less, and may use saved boots. */
  readonly isFull?: boolean;
  readonly mostEvents?: number;
  /** The user's checks that the proposer took out of the scenario, each with its reason. */
  readonly dropped?: readonly CheckGap[];
  /** True: an error discards the run, as when a program reaches something that is not simulated. */
  readonly ignoresErrors?: boolean;
  /** Without it the run is a trial, which only its proposer sees. */
  readonly countsAs?: Counting;
}

/** How a run is added to its seed's outcome. */
export interface Counting {
  /** The ledger and the report count the run under this name. */
  readonly name: string;
  /** Added to each of its failures. */
  readonly cause?: Partial<Failure>;
  /** True: it has the seed's own options, so its outages count against the seed's timers. */
  readonly sharesTimers?: boolean;
  /** The features that a pass adds to the hunt's coverage. */
  readonly uses?: readonly string[];
  /** A pass counts as coverage only if the run made this check. */
  readonly needsCheck?: string | undefined;
  /** True: it becomes the seed's outcome, whatever its verdict, and is no additional run. */
  readonly replacesOwnRun?: boolean;
  /** True: the proposer left checks out on purpose, so those are no gaps. */
  readonly choosesChecks?: boolean;
  /** Set if the load may be too much for a correct design. See `confirm/overload.ts`. */
  readonly load?: HeavyLoad;
}

export type HeavyLoad =
  /** `control` has several times the load, and no faults. */
  | { readonly kind: "steady"; readonly control: Proposal }
  | { readonly kind: "dense"; readonly scenario: PlannedScenario };

type EffortFields = "covered" | "additionalChecks" | "checkGaps" | "remarks" | "timers" | "longestFaultNs" | "advisory";

/** What a proposer did besides its counted proposals, such as the walks that it took. */
export interface Effort extends Partial<Pick<Outcome, EffortFields>> {
  readonly counts?: Partial<Operations> | undefined;
  /** A trial that turned out to count, such as the run that reproduced a walk's violation. */
  readonly counted?: { readonly run: RunSummary; readonly as: Counting } | undefined;
}

export type Proposals<Result = readonly Effort[] | void> = Generator<Proposal, Result, RunSummary | undefined>;

/** A search that a hunt left out. Without a `reason`, it would have had a turn in a longer hunt. */
export interface Omission {
  readonly title: string;
  /** Completes "because …". */
  readonly reason?: string | undefined;
}

export interface Proposer {
  propose(turn: Turn): Proposals;
  /** For the ledger. `tried` has the names under which the hunt counted runs. */
  omissions?(hunt: HuntSetup, tried: readonly string[]): Omission[];
}

/** A scenario that is generated with shorter deadlines first, and with the real ones only if that does not pass. */
export const inBothForms = (generate: (isQuick: boolean) => PlannedScenario | undefined): Proposal => ({
  quick: generate(true),
  scenario: () => generate(false),
});
