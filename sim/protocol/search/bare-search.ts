/** A protocol's own search, without a simulated network. A hunt runs it for each seed, before that seed's scenario. */
import type { Settings } from "../swarm.ts";

export interface BareCounterexample {
  /** The scenario that reproduces it, with one client for each node. */
  readonly nodes: number;
  readonly options: Settings;
  readonly schedule: readonly Settings[];
  /** The same for a reader, one step per line. */
  readonly steps: readonly string[];
}

export interface BareResult {
  readonly updates: number;
  readonly merges: number;
  readonly counterexample: BareCounterexample | undefined;
}

/** Yields before each step, so a time limit applies to one step. The yielded function returns the steps so far. */
export type BareSearch = Generator<() => BareCounterexample, BareResult>;

/** Registered, because a user's module may import another copy of the library. */
const MARK = Symbol.for("splitbrain.bareSearch");

export const asBareSearch = <Search extends object>(search: Search): Search => Object.assign(search, { [MARK]: true });

/** False for a definition's own helper of that name. */
export const isBareSearch = (value: unknown): value is Function => typeof value === "function" && MARK in value;
