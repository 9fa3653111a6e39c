/** The rules that mutants replace. */
import type { NodeId } from "../../sim/protocol.ts";
import { idOf, type Dependency, type Of, type State, type Vector } from "./state.ts";
import { siteOf } from "./topology.ts";

export interface Rules {
  /** A write's timestamp. `past` is the latest one that its session has seen. */
  nextTime(clock: number, past: number, now: number): number;
  /** Whether an operation of this kind becomes part of its session's causal past. */
  dependsOn(f: string): boolean;
  /** Whether this very write is applied. A newer one to the same key need not have the same dependencies. */
  hasApplied(state: State, dependency: Dependency): boolean;
  /** Whether all writes before a batch have arrived. */
  isInOrder(batch: Of<"Replicate">, received: number): boolean;
  /** The other nodes whose reports limit the stable time. */
  nodesToHear(state: State, self: NodeId): readonly NodeId[];
  /** What a session's vector proves to be stable. Called when a request brings one. */
  stableOfSession(vector: Vector): Vector;
}

export const rules: Rules = {
  nextTime: (clock, past, now) => Math.max(clock + 1, past + 1, now),
  dependsOn: () => true,
  hasApplied: ({ received, hidden }, dependency) =>
    dependency.sequence <= (received[siteOf(dependency.origin)] ?? 0) && !hidden.has(idOf(dependency)),
  isInOrder: ({ from }, received) => from <= received,
  nodesToHear: ({ partitions }, self) => partitions.filter((node) => node !== self),
  stableOfSession: (vector) => vector,
};
