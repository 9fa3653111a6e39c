/** What the figures in a question's answer leave out. An answer needs the same evidence as an expectation. */
import { metricInfo } from "../../metrics/index.ts";
import type { Scenario } from "../scenario.ts";
import { metricsIn } from "../../result/answer-template.ts";
import type { Facts } from "./expectations.ts";
import type { RunResult } from "../../result/result.ts";

export function caveatsOf(
  { question, quoted }: Scenario,
  facts: Facts,
  measured: readonly string[] = [],
): Pick<RunResult, "caveats"> {
  const caveats = [...(quoted ?? metricsIn(question?.answer ?? "")), ...measured].flatMap((metric) => {
    const limit = facts.metrics[metric] ?? null;
    if (limit === null) return [];
    // Bad events that were counted did happen. Only their absence needs evidence.
    if (limit > 0 && metricInfo(metric)?.kind === "events" && metric.endsWith(".count")) return [];

    const bound = facts.lowerBounds?.[metric];
    const evidence = facts.evidenceOf({ metric, limit, isUpperBound: true });
    const isLowerBound = bound !== undefined || evidence.isLowerBound === true;
    const warning = measured.includes(metric) ? evidence.warning : undefined;
    const remark = isLowerBound ? evidence.note : warning;
    const text = bound ?? evidence.gap ?? remark;
    return text === undefined ? [] : [[metric, { text, isLowerBound }] as const];
  });
  return caveats.length === 0 ? {} : { caveats: Object.fromEntries(caveats) };
}
