/** Counts, over a hunt, the runs in which each kind of fault named each service. */
import type { FaultResult } from "../../scenario/outcome/result.ts";
import type { ServiceConfig } from "../../scenario/services/config.ts";

export interface TargetCoverage {
  readonly fault: string;
  readonly service: string;
  readonly runs: number;
}

/** An outcome's `covered` has the keys `target FAULT SERVICE`. */
export function targetsCovered(faults: readonly FaultResult[], services: readonly ServiceConfig[] = []): string[] {
  const keys = faults.flatMap(({ fault, nodes, did }) =>
    services
      .filter(({ instances }) => did && instances.some((one) => nodes.includes(one)))
      .map(({ name }) => `target ${fault} ${name}`),
  );
  return [...new Set(keys)];
}

export const targetCoverage = (covered: { readonly [key: string]: number }): TargetCoverage[] =>
  Object.entries(covered).flatMap(([key, runs]) => {
    const [kind, fault = "", service = ""] = key.split(" ");
    return kind === "target" ? [{ fault, service, runs }] : [];
  });
