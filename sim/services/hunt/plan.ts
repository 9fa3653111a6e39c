/** A hunt of services waits for their recovery, and fails a run in which it never comes. */
import { RECOVERS_WITHIN } from "../../scenario/format/expect.ts";
import type { ScenarioDocument } from "../../scenario/reading/document.ts";
import { applyOverrides } from "../../scenario/reading/overrides.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { RECOVERS } from "../../scenario/services/config.ts";
import { formatDuration } from "../../scenario/values/quantities.ts";

const OF_CALLS = /^(availability|unavailable|operations|latency)\b/;

/** The limit is written out, so that a failure file keeps it. */
export function expectRecovery(document: ScenarioDocument, { deployment, world, random, expect }: Scenario): void {
  if (deployment?.test === undefined || world.workload.clients === 0) return;
  if (document.yaml.hasIn(["expect", RECOVERS])) return;
  // A scenario with its own random faults keeps its limits on metrics, and the added calls would count against them.
  if (random !== undefined && expect.some((one) => one.type === "metric" && OF_CALLS.test(one.metric))) return;
  applyOverrides(document, [{ path: `expect.${RECOVERS}`, value: `{ within: ${formatDuration(RECOVERS_WITHIN)} }` }]);
}
