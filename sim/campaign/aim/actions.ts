/** The actions of an aimed walk, and how a scenario file writes them. */
import { NS_PER_US } from "../../kernel/time.ts";
import { formatDuration } from "../../scenario/values/quantities.ts";
import type { FaultConfig, ScriptedOperation } from "../../world/config.ts";
import { omit, type Fields, type SwarmData } from "../swarm/data.ts";

export type WalkOperation = Omit<ScriptedOperation, "at">;

export interface WalkFault {
  /** As an item of a scenario's `faults`, without its times. */
  readonly item: Fields;
  readonly config: FaultConfig;
  /** The endpoints that have an outage while it lasts. */
  readonly endpointsOut: readonly string[];
  /** An instant fault has no end, and a permanent one is never healed. */
  readonly lifetime: "instant" | "temporary" | "permanent";
}

export interface Invocation {
  readonly type: "invoke";
  readonly atNs: number;
  readonly operation: WalkOperation;
}

export interface FaultStart {
  readonly type: "begin";
  readonly atNs: number;
  readonly fault: WalkFault;
}

export interface FaultEnd {
  readonly type: "end";
  readonly atNs: number;
  readonly start: FaultStart;
}

export type WalkAction = Invocation | FaultStart | FaultEnd;

/** The keys of a workload that say when its clients work. */
export const WORKLOAD_TIMES = ["rate", "think", "bursts", "arrivals", "from", "until", "final", "script"];
/** A script replaces these too. */
export const WORKLOAD_CHOICES = ["keys", "operations", "txn", "inTurn", "crossShard"];

/** The cluster's scenario with further faults, and with this script in place of its generated operations. */
export function withActions(base: SwarmData, addedFaults: readonly Fields[], script: readonly Fields[]): SwarmData {
  const faults = [...(base.faults ?? []), ...addedFaults];
  const settings = base.workload && omit(base.workload, [...WORKLOAD_TIMES, ...WORKLOAD_CHOICES]);
  const workload = script.length > 0 ? { ...settings, script } : settings;
  return { ...base, ...(faults.length > 0 && { faults }), ...(workload && { workload }) };
}

export function scriptItemOf(atNs: number, { f, key, steps }: WalkOperation, client: string, to?: string): Fields {
  const argument = steps === undefined ? key : steps.map((step) => step.join(" "));
  return { at: formatDuration(atNs), client, [f]: argument, ...(to !== undefined && { to }) };
}

/** The faults among the actions, with their times. One that is still active ends just after `endNs`. */
export function faultItemsOf(actions: readonly WalkAction[], endNs: number): Fields[] {
  const endsNs = new Map(actions.flatMap((action) => (action.type === "end" ? [[action.start, action.atNs]] : [])));

  return actions.flatMap((action) => {
    if (action.type !== "begin") return [];
    const { atNs, fault } = action;
    const lengthNs = (endsNs.get(action) ?? endNs + NS_PER_US) - atNs;
    const length = fault.lifetime === "temporary" && { for: formatDuration(lengthNs) };
    return { at: formatDuration(atNs), ...length, ...fault.item };
  });
}
