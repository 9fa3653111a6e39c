/**
 * The loose form of what `sim/reference/scenario-types.ts` generates from the registry. The build replaces this file's
 * declaration with that, so the source compiles without a build.
 */
export type DistributionName = string;
export type SelectorWord = string;

/** The keys whose types depend on the protocol, for a user's own. `Names` are those of the nodes. */
export interface OwnParts<Names> {
  metric: string;
  options: unknown;
  faults: readonly (object | Names)[];
}

export interface BundledParts<Names> {
  raft: OwnParts<Names>;
}

export interface ScenarioKeys<Parts extends Record<keyof OwnParts<Names>, unknown>, Names> {
  readonly version?: 1 | 2;
  readonly options?: Parts["options"];
}
