/**
 * What each version of a scenario chooses where the file is silent. Nothing else asks for the version. A released
 * version never changes, and each row has an explicit setting that works in every version.
 */
import type { ScenarioDocument } from "../reading/document.ts";

export interface Defaults {
  /** `duration`: the run outlasts its faults and the recovery. */
  readonly outlastsFaults: boolean;
  /** `duration`: every cell of a sweep is as long as the longest. */
  readonly hasEqualCells: boolean;
  /** `workload.from`: clients start when the cluster is ready. */
  readonly waitsForCluster: boolean;
  /** `nodes`: a configuration's complete list of members decides the size. */
  readonly sizesByMembers: boolean;
  /** `partition: [zone(eu), rest]`: an isolated zone keeps its inner links and its clients. */
  readonly isolatesWholeZones: boolean;
  /** `others: isolated` is required of a partition that leaves nodes unnamed. */
  readonly refusesUnnamedNodes: boolean;
  /** `skew.reset`: a skew with `for` sets the clock right at its end. */
  readonly resetsClocks: boolean;
  /** `workload.target`, `retry.after` and `timeout`: clients in `workload.at` allow for the distances. */
  readonly suitsPlacedClients: boolean;
}

const FIRST: Defaults = {
  outlastsFaults: false,
  hasEqualCells: false,
  waitsForCluster: false,
  sizesByMembers: false,
  isolatesWholeZones: false,
  refusesUnnamedNodes: false,
  resetsClocks: false,
  suitsPlacedClients: false,
};

const BY_VERSION: ReadonlyMap<unknown, Defaults> = new Map([
  [1, FIRST],
  [
    2,
    {
      outlastsFaults: true,
      hasEqualCells: true,
      waitsForCluster: true,
      sizesByMembers: true,
      isolatesWholeZones: true,
      refusesUnnamedNodes: true,
      resetsClocks: true,
      suitsPlacedClients: true,
    },
  ],
]);

export const VERSIONS = [...BY_VERSION.keys()] as readonly number[];
export const NEWEST_VERSION = Math.max(...VERSIONS);

/** A scenario without a version has got the newest by now. An unknown one is reported when the file is read. */
export const defaultsIn = ({ yaml }: ScenarioDocument): Defaults => BY_VERSION.get(yaml.get("version")) ?? FIRST;
