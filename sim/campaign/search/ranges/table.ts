/**
 * The ranges, in the order of their turns within a job. A new range is a file in this folder (`range.ts` has an
 * example), and a row here. A hunt's JSON result counts its runs under `searches`.
 *
 * `longFaults` and `basicFaults` overlap with aimed walks. `test/campaign/search/ablation.test.ts` has a bug for each
 * that a hunt misses without it.
 */
import { basicFaults } from "./basic-faults.ts";
import { denseLoad } from "./dense-load.ts";
import { focused } from "./focused.ts";
import { brokenLinks, sustainedLoad } from "./liveness.ts";
import { failover, longFaults } from "./long-faults.ts";
import type { Range } from "./range.ts";
import { steadyLoad } from "./steady-load.ts";

export const RANGES: readonly Range[] = [
  brokenLinks,
  sustainedLoad,
  denseLoad,
  focused,
  failover,
  longFaults,
  steadyLoad,
  basicFaults,
];
