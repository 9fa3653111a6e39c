/**
 * Finds the caveats of the metrics that a question's answer quotes. A figure may be only a lower bound, such as the
 * length of an outage that had not ended, or may rest on too little evidence, such as a count of 0.
 */
import { metricInfo } from "../../metrics/index.ts";
import type { Scenario } from "../scenario.ts";
import { metricsIn } from "../../result/answer-template.ts";
import type { Facts } from "./expectations.ts";
import type { RunResult } from "../../result/result.ts";

/**
 * The result's `caveats`, by metric. `measured` are further metrics to examine, which also get the evidence's
 * warnings.
 */
export function caveatsOf(
  { question, quoted }: Scenario,
  facts: Facts,
  measured: readonly string[] = [],
): Pick<RunResult, "caveats"> {
  const caveats = [...(quoted ?? metricsIn(question?.answer ?? "")), ...measured].flatMap((metric) => {
    const value = facts.metrics[metric] ?? null;
    if (value === null) return [];
    // Bad events that were counted did happen. Only their absence needs evidence.
    if (value > 0 && metricInfo(metric)?.kind === "events" && metric.endsWith(".count")) return [];

    const bound = facts.lowerBounds?.[metric];
    // Ask for the evidence that the expectation `metric <= value` would need.
    const evidence = facts.evidenceOf({ metric, limit: value, isUpperBound: true });
    const isLowerBound = bound !== undefined || evidence.isLowerBound === true;
    const warning = measured.includes(metric) ? evidence.warning : undefined;
    const remark = isLowerBound ? evidence.note : warning;
    const text = bound ?? evidence.gap ?? remark;
    return text === undefined ? [] : [[metric, { text, isLowerBound }] as const];
  });
  return caveats.length === 0 ? {} : { caveats: Object.fromEntries(caveats) };
}
