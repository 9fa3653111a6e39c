/** A scenario under random faults: what a hunt runs where the scenario itself has none. */
import { isMap, isSeq, type YAMLMap } from "yaml";
import { gradesOutages } from "../../metrics/alerts/metrics.ts";
import { longFaults } from "./long-faults.ts";
import type { ScenarioDocument } from "../../scenario/reading/document.ts";
import { applyOverrides } from "../../scenario/reading/overrides.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { limitsMonitoring } from "../checks/written.ts";
import { planChecks, removeDropped } from "../checks/plan.ts";
import type { CheckGap } from "../../explain/remarks/checks.ts";
import { excludedFeatures } from "../../scenario/contract/assumptions.ts";
import { isRandomFeature } from "../../scenario/contract/setup.ts";

/** Adds a random schedule to the scenario's faults. Returns the checks that do not apply under it. */
export function putUnderRandomFaults(document: ScenarioDocument, scenario: Scenario): readonly CheckGap[] {
  const { expect, monitoring } = scenario;
  const { gaps } = planChecks({ purpose: "addedFaults", scenario });
  removeDropped(document, gaps);
  const faults = document.resolve(valueOf(document, "faults"));
  const count = isSeq(faults) ? faults.items.length : 0;
  // A scenario that limits how its alerts detect outages gets faults that are long enough to raise an alert.
  const monitoredMetrics = expect.flatMap((expectation) =>
    expectation.type === "metric" && limitsMonitoring(expectation) ? [expectation.metric] : [],
  );
  const longOutages = monitoring !== undefined && monitoredMetrics.some(gradesOutages) ? [longFaults(monitoring)] : [];
  // False alarms come from short faults.
  const items =
    longOutages.length === 0 || monitoredMetrics.includes("alerts.falseAlarms")
      ? [...longOutages, "{ random: {} }"]
      : longOutages;
  const excluded = excludedFeatures(scenario.protocol).filter((feature) => isRandomFeature(feature));
  for (const [at, value] of items.entries()) {
    const path = `faults.${count + at}`;
    applyOverrides(document, [{ path, value }]);
    if (excluded.length === 0) continue;
    applyOverrides(document, [{ path: `${path}.random.without`, value: JSON.stringify(excluded) }]);
  }
  return gaps;
}

function valueOf(document: ScenarioDocument, key: string): unknown {
  return isMap(document.root) ? (document.root as YAMLMap).get(key, true) : undefined;
}
