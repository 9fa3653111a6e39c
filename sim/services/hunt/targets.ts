/** Counts, over a hunt, the runs in which each kind of fault named each service. */
import { coveredFacts, coveredKey, type CoveredRuns } from "../../campaign/coverage/covered.ts";
import type { FaultResult } from "../../result/result.ts";
import type { ServiceConfig } from "../../scenario/services/config.ts";

export interface TargetCoverage {
  readonly fault: string;
  readonly service: string;
  readonly runs: number;
}

export function targetsCovered(faults: readonly FaultResult[], services: readonly ServiceConfig[] = []): string[] {
  const keys = faults.flatMap(({ fault, nodes, did }) =>
    services
      .filter(({ instances }) => did && instances.some((instance) => nodes.includes(instance)))
      .map(({ name }) => coveredKey({ kind: "target", fault, service: name })),
  );
  return [...new Set(keys)];
}

export const targetCoverage = (covered: CoveredRuns): TargetCoverage[] =>
  coveredFacts(covered, "target").map(({ fault, service, runs }) => ({ fault, service, runs }));
