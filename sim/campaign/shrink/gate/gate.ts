/**
 * The gate that every candidate of a protocol's scenario passes before it runs, whichever pass made it. A shrunk failure
 * must still be the user's bug, so that the fixed design passes the file. Therefore:
 *
 * - Shrinking only removes from what the user wrote. Faults and operations may go or get shorter, and the rest stays.
 * - What a hunt generated may change to another value that it could have generated (`generated.ts`).
 *
 * The gate puts back the settings (`settings.ts`) and the time (`ending.ts`) that a pass took away. It rejects a
 * candidate with another cluster, other faults (`faults.ts`) or other operations (`operations.ts`).
 */
import { isMonitoringMetric } from "../../../metrics/alerts/metrics.ts";
import { isProgram } from "../../../runtime/program.ts";
import { keysDroppedBy } from "../../../scenario/derived.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import type { Failure } from "../../jobs/job.ts";
import type { SwarmData } from "../../swarm/data.ts";
import { exceedsBounds } from "../../time/extent.ts";
import { inOrderOf, isEqual, pick, scriptOf, without, type ScenarioData } from "../data.ts";
import { withinDeclaration, withTransport } from "../declared.ts";
import type { Observation } from "../observe.ts";
import { faultsNameClients } from "../script.ts";
import { withQuietTime } from "./ending.ts";
import { allowsFaults } from "./faults.ts";
import type { Generated } from "./generated.ts";
import { allowsOperations, dependsOnWholeWorkload } from "./operations.ts";
import { SECTIONS, withSettingsKept, withWrittenSettings } from "./settings.ts";

/** Returns what to run in place of `candidate`, or undefined if it may not follow `before`, the smallest so far. */
export type Gate = (candidate: ScenarioData, before: ScenarioData) => ScenarioData | undefined;

/** The failure as it was found. */
export interface FoundRun {
  readonly original: ScenarioData;
  readonly scenario: Scenario;
  readonly target: Failure;
  readonly observation: Observation;
  readonly generated: Generated;
}

const CLUSTER_KEYS = ["nodes", "roles"] as const;

/** Any other key stays as it was, so a new one needs no rule here. */
const CHANGEABLE_KEYS = [
  ...SECTIONS,
  ...CLUSTER_KEYS,
  "faults",
  "duration",
  // These choose one of the runs that the scenario allows.
  "seed",
  "timing",
  // These only affect how the run is checked.
  "expect",
  "guarantees",
  "slices",
  ...keysDroppedBy("shrunkUnmonitored"),
];

export function gateOf(found: FoundRun): Gate {
  const { original, scenario, target, generated } = found;
  const withGentlerSettings = withSettingsKept(original, scenario);
  const ifDeclared = withinDeclaration(original, scenario.protocol);

  // `monitoring.ts` ends a run when its alerts have had their time.
  const isMonitored = isMonitoringMetric(target.name);
  const keepsWorkload = !isMonitored && dependsOnWholeWorkload(found);
  const withEnding = (candidate: ScenarioData): ScenarioData => {
    if (isMonitored) return candidate;
    if (keepsWorkload) return { ...without(candidate, "workload"), ...pick(original, "workload", "duration") };
    return withQuietTime(candidate, found);
  };

  return (given, before) => {
    const isClusterAllowed = CLUSTER_KEYS.every(
      (key) => isEqual(given[key], before[key]) || generated.allowsCluster(key, given[key]),
    );
    if (!isClusterAllowed) return undefined;

    const changed = {
      ...without(before, ...CHANGEABLE_KEYS),
      ...pick(withoutIdleClients(given, scenario), ...CHANGEABLE_KEYS),
    };
    const withSettings = withWrittenSettings(withTransport(changed, scenario), original, generated);
    const candidate = inOrderOf(before, withEnding(withGentlerSettings(withSettings)));

    // Pins that were recorded from a script fit no other workload.
    if (keepsWorkload && !isEqual(given.workload?.script, candidate.workload?.script)) return undefined;
    if (!allowsFaults(candidate, before, found) || !allowsOperations(candidate, before, found)) return undefined;
    if (exceedsBounds(scenario.protocol, candidate as SwarmData, before as SwarmData)) return undefined;
    return ifDeclared(candidate);
  };
}

/** A correct design gets no verdict with clients that invoke nothing. A client's program may work without a script. */
function withoutIdleClients(candidate: ScenarioData, { protocol }: Scenario): ScenarioData {
  const areIdle = scriptOf(candidate)?.length === 0 && !isProgram(protocol.client) && !faultsNameClients(candidate);
  return areIdle ? { ...candidate, workload: { clients: 0 } } : candidate;
}
