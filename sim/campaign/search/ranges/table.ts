/**
 * The ranges, in the order of their turns within a job. A hunt's JSON result counts the runs of each under `searches`.
 *
 * To add one, edit only this file. Write it as a row of `RANGES`, and import what it uses:
 *
 *     import { fixedTiming } from "../../long-faults/scenarios.ts";
 *     import { generatedWith } from "./range.ts";
 *
 *     {
 *       name: "churn",
 *       steps: 10_000,
 *       applies: ({ plan }) => plan.swarm !== undefined && fixedTiming(plan) === undefined,
 *       *propose({ seed }) {
 *         yield { ...generatedWith(seed, { kind: "churn" }), countsAs: { name: this.name } };
 *       },
 *     },
 *
 * `range.ts` explains the fields. `fixedTiming` names a setting with which the user has fixed the run's times. A range
 * moves to a separate file when it needs helper functions.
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
