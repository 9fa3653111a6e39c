/** Which events count towards an outage. The rule is that of the availability metrics, but needs only a trace's names. */
import { Answers } from "../metrics/answers.ts";
import type { Outage } from "../metrics/outages/outage.ts";
import type { TraceEvent } from "../trace/event.ts";
import type { Names } from "./names.ts";

export interface WorkloadOptions {
  readonly names?: Names | undefined;
  /** The errors that the protocol declares as normal replies. They count as successes, except after a timeout. */
  readonly refusals?: { readonly [error: string]: unknown } | undefined;
  /** The outages in the run's result. Traces of earlier versions lack them, so they are then derived from the events. */
  readonly outages?: readonly Outage[] | undefined;
}

export type WorkloadStep = "invoke" | "success" | "failure";

/** Classifies the operation events of workload clients. Final reads, operator commands and other events give undefined. */
export function workloadSteps({
  names,
  refusals = {},
}: WorkloadOptions): (event: TraceEvent) => WorkloadStep | undefined {
  const firstOther = names?.clients.findIndex((name) => name === "operator" || name.startsWith("final-")) ?? -1;
  const outside = names === undefined || firstOther < 0 ? Infinity : names.nodes.length + firstOther;
  const answers = new Answers(refusals);
  return (event) => {
    const { kind, node } = event;
    if (kind === "emit") answers.note(event);
    if (node >= outside) return undefined;
    if (kind === "invoke") return "invoke";
    if (kind !== "ok" && kind !== "fail" && kind !== "info") return undefined;
    return answers.has(event) ? "success" : "failure";
  };
}
