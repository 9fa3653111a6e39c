/**
 * Turns a scenario's data into the `SwarmRun` that a protocol's `swarm.guarantees` and `swarm.exemptions` receive. An
 * exemption skips checks in some runs, as in `{ skips: ["progress"], when: (run) => run.uses("skew"), because: … }`.
 */
import type { AnyProtocol, Settings, SwarmRun } from "../../protocol.ts";
import type { SwarmExemption } from "../../protocol/swarm.ts";
import { drawable } from "../../scenario/random/kinds.ts";
import { LEAST_RETRANSMISSION_NS } from "../../world/network/connection.ts";
import { nodeNames } from "./cluster.ts";
import { isFields, millisecondsOf, type Fields, type SwarmData } from "./data.ts";
import { callDeclared } from "./declared.ts";
import { featuresOf } from "./features.ts";
import { readOptions } from "./written-options.ts";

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
    uses: (feature) => features.has(feature) || (features.has("random") && mayOccurAtRandom(data, feature)),
  };
}

/** The protocol's exemptions that apply to the scenario. */
export function exemptionsOf(protocol: AnyProtocol, data: SwarmData): SwarmExemption[] {
  if (protocol.swarm?.exemptions === undefined) return [];
  return exemptionsIn(protocol, runOf(protocol, data));
}

export function exemptionsIn({ swarm }: AnyProtocol, run: SwarmRun): SwarmExemption[] {
  return callDeclared("exemptions", () => swarm?.exemptions?.filter(({ when }) => when(run)) ?? []);
}

/** If no later message follows a lost one, an ordered link waits for its retransmission timer. */
function stallNsOf(network: Settings): number {
  const losesMessages = Number.parseFloat(String(network["loss"])) > 0;
  return network["fifo"] === true && losesMessages ? LEAST_RETRANSMISSION_NS : 0;
}

/** Whether one of the scenario's `random` items may generate the feature. */
function mayOccurAtRandom({ faults = [] }: SwarmData, feature: string): boolean {
  const isFormOfCrash = feature === "powerLoss" || feature === "clientFaults";
  const kind = isFormOfCrash ? "crash" : feature;

  return faults.some(({ random }) => {
    if (random === undefined) return false;
    const listedKinds = isFields(random) ? random["kinds"] : undefined;
    const kinds = Array.isArray(listedKinds) ? listedKinds : Object.keys(drawable);
    return kinds.includes(kind);
  });
}

/** The latest end of the scenario's faults, leaving out `random` items without a window. */
export function faultsEndMs({ faults = [], duration }: SwarmData): number {
  return Math.max(0, ...faults.map((item) => faultEndMs(item, duration ?? "10s")));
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
