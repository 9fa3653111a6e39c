/** A hunt of services waits for their recovery, and fails a run in which it never comes. */
import { RECOVERS_WITHIN } from "../../scenario/format/expect.ts";
import type { ScenarioDocument } from "../../scenario/reading/document.ts";
import { applyOverrides } from "../../scenario/reading/overrides.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { RECOVERS } from "../../scenario/services/config.ts";
import { formatDuration } from "../../scenario/values/quantities.ts";

/** The limit is written out, so that a failure file keeps it. */
export function expectRecovery(document: ScenarioDocument, { deployment, world }: Scenario): void {
  if (deployment?.test === undefined || world.workload.clients === 0) return;
  if (document.yaml.hasIn(["expect", RECOVERS])) return;
  applyOverrides(document, [{ path: `expect.${RECOVERS}`, value: `{ within: ${formatDuration(RECOVERS_WITHIN)} }` }]);
}
