/** Masks the secrets in a sweep's page. */
import { scenarioOf } from "../../campaign/jobs/scenario.ts";
import type { SweepPage } from "../../campaign/sweep/page-data.ts";
import type { PlannedSweep } from "../../campaign/sweep/plan.ts";
import { secretValuesOf } from "../../scenario/services/secrets.ts";
import { secretsOf } from "./scenario.ts";
import { noteScenario } from "./known.ts";

export function maskedSweepPage(page: SweepPage, { scenario, sweep, plan, registry }: PlannedSweep): SweepPage {
  if (scenario.deployment === undefined) return page;

  // The cells may have different environment files.
  const secrets = secretsOf(scenario);
  for (const { overrides } of sweep.cells) {
    const ofCell = scenarioOf(plan, { index: 0, seed: sweep.firstSeed, overrides }, registry);
    noteScenario(ofCell);
    for (const value of secretValuesOf(ofCell)) secrets.add(value);
  }

  // Only these parts quote what a run printed. The others have numbers, and the keys by which the page finds them.
  const { outcomes, failures, notes = [], design } = page;
  return { ...page, ...secrets.maskData({ outcomes, failures, notes, design }) };
}
