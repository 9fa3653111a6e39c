/**
 * The types of a hunt's searches. For each seed, a hunt goes through the rows of `table.ts`. Each row's `Search`
 * may make runs through `SeedRuns`, such as the seed's own scenario or one with long faults, and adds them to the
 * seed's outcome.
 */
import type { AnyProtocol } from "../../protocol.ts";
import type { Registry } from "../../scenario/load.ts";
import type { Override } from "../../scenario/reading/overrides.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { CampaignPlan, Job, Outcome, OutcomeKind } from "../jobs/job.ts";
import type { Means } from "../jobs/run-job.ts";
import type { Watched } from "../long-faults/timers.ts";
import type { Generation } from "../swarm/generate.ts";
import type { PlannedScenario } from "../swarm/plan.ts";

/** A run's outcome, or a seed's so far. The further fields are for later searches, and are not stored. */
export interface Searched extends Omit<Outcome, "index" | "seed"> {
  /** The timers and other facts that were observed in the run. */
  readonly watched?: Watched | undefined;
  /** The seed's outcome before an additional run failed. Absent if the failure is that of the seed's own run. */
  readonly beforeFailure?: Searched | undefined;
  /** What puts a run on the timescale at which a slow protocol serves. */
  readonly slowStart?: Partial<Generation> | undefined;
}

export interface HuntSetup {
  readonly plan: CampaignPlan;
  readonly protocols: Registry;
}

export interface RunForm {
  /** A full run is one to report. Any other is lean (it observes less), and may use snapshots of real programs. */
  readonly isFull?: boolean;
  readonly mostEvents?: number;
}

/** What a search can call to build and run scenarios for one job, which is all the work for one seed. */
export interface SeedRuns extends HuntSetup {
  readonly job: Job;
  readonly means: Means;
  /** The job's scenario, with these overrides in place of the seed's faults. */
  scenarioWith(faults?: Override[]): PlannedScenario;
  /** The seed's generated scenario, with a change. */
  generate(change: Partial<Generation>): PlannedScenario;
  /** Runs the seed's own scenario. */
  runOwn(): Searched;
  /** Runs every search that is due. */
  runAll(): Searched;
  run(scenario: Scenario, form: RunForm): Searched;
  /** The same means for another plan or seed. */
  under(plan: CampaignPlan, seed?: number): SeedRuns;
}

export interface Search {
  /** Whether the plan, the protocol's declarations and the user's limits allow it. */
  applies(hunt: HuntSetup): boolean;
  /** Returns the seed's outcome so far, with this search's runs folded in. */
  run(runs: SeedRuns, soFar: Searched): Searched;
  /** What "Not tested" calls it in a hunt that never tried it. */
  untested?(hunt: HuntSetup, protocol: AnyProtocol): string | undefined;
  /** The ledger's entry if it cannot run in this hunt. `reason` completes "because …". */
  skipped?(hunt: HuntSetup, protocol: AnyProtocol): { name: string; reason: string } | undefined;
}

export interface SearchRow {
  /** Its runs are counted under this name. */
  readonly name: string;
  readonly search: Search;
  /** The positions in a hunt at which it is due. Default: all. */
  readonly at?: (position: number, job: Job) => boolean;
  /** The seed's verdicts so far that it follows. Default: any. */
  readonly after?: readonly OutcomeKind[];
  /** True: it can decide the digest of a seed that passes, so the check of a journal repeats it. */
  readonly setsDigest?: boolean;
}
