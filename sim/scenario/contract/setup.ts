/** What a protocol's `promisesWith` may know about a loaded scenario. It does not depend on how the file is spelled. */
import type { GuaranteeSetup } from "../../protocol.ts";
import type { FaultConfig, WorkloadConfig, WorldConfig } from "../../world/config.ts";
import { drawable } from "../random/kinds.ts";
import { namesClient, OUTAGES, FORMS_OF_FAULTS } from "./features.ts";

export function setupOf(world: WorldConfig): GuaranteeSetup {
  let features: ReadonlySet<string> | undefined;
  return {
    nodes: world.nodes.slice(0, world.nodes.length - (world.newcomers ?? 0)),
    levels: levelsIn(world.workload),
    uses: (feature) => (features ??= featuresIn(world)).has(feature),
  };
}

/** A run of these nodes without any feature. */
export const plainSetup = (nodes: readonly string[] = []): GuaranteeSetup => ({ nodes, levels: [], uses: () => false });

/** The setup with whatever random faults may add to it. */
export const underRandomFaults = (setup: GuaranteeSetup): GuaranteeSetup => ({
  ...setup,
  uses: (feature) => setup.uses(feature) || isRandomFeature(feature),
});

/** Whether a `random` item with these kinds may generate the feature. */
export function isRandomFeature(feature: string, kinds: readonly unknown[] = Object.keys(drawable)): boolean {
  return kinds.includes(FORMS_OF_FAULTS.includes(feature) ? "crash" : feature);
}

export function levelsIn({ levels = {}, script = [] }: Pick<WorkloadConfig, "levels" | "script">): string[] {
  const generated = Object.values(levels).flatMap((weights) => Object.keys(weights));
  return [...new Set([...generated, ...script.flatMap(({ level }) => level ?? [])])];
}

/** The counterpart of `featuresOf`, which reads a scenario that is still being generated. */
function featuresIn({ network, workload, clocks, faults }: WorldConfig): Set<string> {
  const operations = (workload.script ?? workload.operations).map(({ f }) => f);
  const links = [network, workload.network];
  const traits = {
    retries: workload.clients > 0 && workload.retry.enabled,
    hedging: workload.hedge !== undefined,
    repeatedValues: workload.values?.distinct !== undefined,
    descendingValues: workload.values?.descending === true,
    transactions: operations.includes("txn"),
    fifo: network.fifo,
    datagrams: !network.fifo && network.transport !== "tcp",
    flaky: links.some(({ loss }) => loss > 0),
    duplicate: links.some(({ duplicate }) => duplicate > 0),
    skew: [...clocks.offset, ...clocks.drift].some((error) => error !== 0),
    regions: network.zones.length > 0 || network.regions !== undefined,
    bandwidth: network.bandwidth !== undefined,
  };

  const usedTraits = Object.entries(traits).flatMap(([trait, isUsed]) => (isUsed ? trait : []));
  return new Set([...operations, ...usedTraits, ...faults.flatMap(featuresOfConfig)]);
}

function featuresOfConfig({ kind, params, lasts }: FaultConfig): string[] {
  const features = [kind];
  if (params.lose === "disk") features.push("diskLoss");
  if (kind === "crash" && params.value?.type === "all") features.push("powerLoss");
  if (lasts === undefined && OUTAGES.includes(kind)) features.push("permanentOutage");
  if (namesClient(params)) features.push("clientFaults");
  return features;
}
