/**
 * What a hunt adds to a scenario of services before its runs: an expectation of recovery, synced boot files, and
 * whether the cluster has a leader. It also decides whether the runs share one startup of the services.
 */
import { probe } from "../../run/probe.ts";
import { RECOVERS_WITHIN } from "../../scenario/format/expect.ts";
import type { ScenarioDocument } from "../../scenario/reading/document.ts";
import { applyOverrides } from "../../scenario/reading/overrides.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { RECOVERS } from "../../scenario/services/config.ts";
import { realKinds } from "../../scenario/services/kinds.ts";
import { formatDuration } from "../../scenario/values/quantities.ts";
import { OBSERVERS } from "../../observe/index.ts";

const STEPS_PER_SLICE = 100;
const CALL_METRIC = /^(availability|unavailable|operations|latency)\b/;

/** Adds the expectation that the services recover. Its limit is written out, so that a failure file keeps it. */
export function expectRecovery(document: ScenarioDocument, { deployment, world, random, expect }: Scenario): void {
  if (deployment?.test === undefined || world.workload.clients === 0) return;
  if (document.yaml.hasIn(["expect", RECOVERS])) return;

  // Waiting for a recovery adds calls. A scenario with its own random faults keeps its limits on calls, such as
  // `availability`, and the added calls would count against those.
  const hasLimitOnCalls = expect.some(
    (expectation) => expectation.type === "metric" && CALL_METRIC.test(expectation.metric),
  );
  if (random !== undefined && hasLimitOnCalls) return;

  applyOverrides(document, [{ path: `expect.${RECOVERS}`, value: `{ within: ${formatDuration(RECOVERS_WITHIN)} }` }]);
}

/** What is known about a replicated store only after a run has started it. */
export interface Startup {
  /** Whether exactly one instance accepts writes, or says that it leads. */
  readonly hasLeader: boolean;
  /** The time until the workload could start. */
  readonly tookNs: number;
}

/** Runs the scenario up to the start of its workload. */
export function observeStartup(scenario: Scenario): Startup {
  return probe(scenario, OBSERVERS, { purpose: "control" }, (run) => {
    const { world } = run;
    const hasNote = (wanted: string): boolean => world.supervisor.notes.some(({ type }) => type === wanted);
    const isOver = (): boolean => world.supervisor.hasStarted || hasNote("noFirstWrite");
    while (!isOver()) if (!run.advance(STEPS_PER_SLICE)) break;
    return { hasLeader: hasNote("foundLeader"), tookNs: world.postponement.delayNs };
  });
}

/**
 * Sets `hasLeader`, so that faults can target the leader. This is needed only for a store whose leader is inferred from
 * which instance accepts writes. Without `startup`, it starts a run to find out.
 */
export function withObservedLeader(scenario: Scenario, startup?: Startup): Scenario {
  const { deployment } = scenario;
  if (deployment?.cluster?.client?.leaderFrom !== "write") return scenario;

  const { hasLeader } = startup ?? observeStartup(scenario);
  return { ...scenario, deployment: { ...deployment, cluster: { ...deployment.cluster, hasLeader } } };
}

/**
 * Treats the files of the first boot as synced, because production is rarely a first boot. The key goes into the
 * scenario, so that a failure file keeps its meaning.
 */
export function assumeBootFilesSynced(document: ScenarioDocument, { deployment }: Scenario): void {
  const hasRealFiles = deployment?.services.some(({ kind }) => realKinds.includes(kind));
  if (!hasRealFiles) return;
  if (!document.yaml.has("bootFiles")) applyOverrides(document, [{ path: "bootFiles", value: "synced" }]);
}

/**
 * Whether the hunt gives all runs one seed for the startup of the services. Only commands and images need that, because
 * built-in servers start quickly. A scenario's own `bootSeed` is left as it is.
 */
export function sharesBoots({ deployment, world }: Scenario): boolean {
  if (world.waitsForSetup !== true || world.bootSeed !== undefined) return false;
  return deployment?.services.some(({ kind, container }) => kind === "command" || container !== undefined) === true;
}

/** Whether that shared startup is also saved. `savedBoots: false` or a `restartSeed` turns that off. */
export const savesBoots = ({ yaml }: ScenarioDocument, scenario: Scenario): boolean =>
  sharesBoots(scenario) && scenario.world.restartSeed === undefined && yaml.toJS().savedBoots !== false;
