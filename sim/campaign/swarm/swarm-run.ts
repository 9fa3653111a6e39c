/** Describes a scenario that is still data to the protocol's `promisesWith`, and to the `expect` of its plan. */
import { maxOf } from "../../data/sum.ts";
import type { AnyProtocol, Settings, SwarmRun } from "../../protocol.ts";
import { LEAST_RETRANSMISSION_NS } from "../../world/network/connection.ts";
import { nodeNames } from "./cluster.ts";
import { isFields, millisecondsOf, type Fields, type SwarmData } from "./data.ts";
import { featuresOf } from "../../scenario/contract/features.ts";
import { readOptions } from "./written-options.ts";
import { isRandomFeature } from "../../scenario/contract/setup.ts";
import { operationsOf } from "../../scenario/workload/operations.ts";
import { usualOperations } from "../../scenario/workload/workload.ts";

export function runOf(protocol: AnyProtocol, data: SwarmData): SwarmRun {
  const options = readOptions(protocol, data.options ?? {});
  const features = featuresOf(data);
  const network = (data.network ?? {}) as Settings;
  return {
    options,
    nodes: nodeNames(protocol, data),
    network,
    clocks: (data["clocks"] ?? {}) as Settings,
    workload: (data.workload ?? {}) as Settings,
    faults: (data.faults ?? []) as readonly Settings[],
    faultsEndMs: faultsEndMs(data),
    stallNs: stallNsOf(network),
    levels: writtenLevels(data.workload ?? {}),
    uses: (feature) =>
      features.has(feature) || invokes(protocol, data.workload ?? {}, feature) || mayOccurAtRandom(data, feature),
  };
}

/** The counterpart of `levelsIn`, for a workload that is still data. */
function writtenLevels({ levels = {}, script = [] }: Fields): string[] {
  const generated = Object.values(levels as Fields).flatMap((mix) => (isFields(mix) ? Object.keys(mix) : String(mix)));
  return [...generated, ...(script as Fields[]).flatMap(({ level }) => (level === undefined ? [] : String(level)))];
}

function invokes(protocol: AnyProtocol, { operations, script }: Fields, operation: string): boolean {
  if (!operationsOf(protocol).includes(operation)) return false;
  const listed = script ?? operations ?? usualOperations(protocol).map(({ f }) => f);
  return [listed]
    .flat()
    .some((item) => (isFields(item) ? item[operation] !== undefined && item[operation] !== 0 : item === operation));
}

/** If no later message follows a lost one, an ordered link waits for its retransmission timer. */
function stallNsOf(network: Settings): number {
  const losesMessages = Number.parseFloat(String(network["loss"])) > 0;
  return network["fifo"] === true && losesMessages ? LEAST_RETRANSMISSION_NS : 0;
}

/** Whether one of the scenario's `random` items may generate the feature. */
function mayOccurAtRandom({ faults = [] }: SwarmData, feature: string): boolean {
  return faults.some(({ random }) => {
    if (random === undefined) return false;
    const listedKinds = isFields(random) ? random["kinds"] : undefined;
    return isRandomFeature(feature, Array.isArray(listedKinds) ? listedKinds : undefined);
  });
}

/** The latest end of the scenario's faults, leaving out `random` items without a window. */
export function faultsEndMs({ faults = [], duration }: SwarmData): number {
  return maxOf(faults, (item) => faultEndMs(item, duration ?? "10s"), 0);
}

function faultEndMs(item: Fields, runDuration: unknown): number {
  if (Array.isArray(item["between"])) return upperEndMs(item["between"][1]);

  const mayOccurAnyTime = "every" in item || "when" in item;
  if (mayOccurAnyTime) return upperEndMs(runDuration);
  return upperEndMs(item["at"]) + upperEndMs(item["for"]);
}

/** 3,000 for both `3s` and `1s..3s`, and 0 for anything that is no duration. */
function upperEndMs(value: unknown): number {
  const ends = String(value ?? 0).split("..");
  return millisecondsOf(ends.at(-1)) ?? 0;
}
