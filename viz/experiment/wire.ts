/** What the page of an experiment asks its workers. Everything here survives a structured clone. */
import type { CampaignPlan, Job, Outcome } from "../../sim/campaign/jobs/job.ts";
import type { SweepPage } from "../../sim/campaign/sweep/page-data.ts";
import type { SweepPlan } from "../../sim/campaign/sweep/sweep.ts";
import type { ScenarioText } from "../model/wire.ts";

export interface ExperimentSource {
  readonly scenario: ScenarioText;
  /** What `splitbrain sweep` takes: a bundled scenario's name, or else that of the download. */
  readonly argument: string;
  readonly seed: number | undefined;
}

export type ExperimentTask = ExperimentSource &
  (
    | { readonly type: "sweep-plan" }
    | { readonly type: "sweep-job"; readonly plan: CampaignPlan; readonly job: Job }
    /** `outcomes` are those of the first `seeds` seeds of every cell, or those of a search for a design. */
    | { readonly type: "sweep-report"; readonly seeds: number; readonly outcomes: readonly Outcome[] }
  );

export interface ExperimentPlan {
  readonly title: string;
  readonly plan: CampaignPlan;
  readonly sweep: SweepPlan;
}

export interface ExperimentReport {
  readonly page: SweepPage;
  /** The CSV file that `sweep` writes. */
  readonly table: string;
}

export interface ExperimentDone {
  readonly "sweep-plan": ExperimentPlan;
  readonly "sweep-job": Outcome;
  readonly "sweep-report": ExperimentReport;
}
