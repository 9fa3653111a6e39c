/** What the figures in a question's answer leave out. An answer needs the same evidence as an expectation. */
import { metricInfo } from "../../metrics/index.ts";
import type { Scenario } from "../scenario.ts";
import { metricsIn } from "./answer-template.ts";
import type { Facts } from "./expectations.ts";
import type { RunResult } from "./result.ts";

export function caveatsOf({ question, quoted }: Scenario, facts: Facts): Pick<RunResult, "caveats"> {
  const caveats = (quoted ?? metricsIn(question?.answer ?? "")).flatMap((metric) => {
    const limit = facts.metrics[metric] ?? null;
    // Bad events that were counted did happen. Only their absence needs evidence.
    if (limit === null || (limit > 0 && metricInfo(metric)?.kind === "events" && metric.endsWith(".count"))) return [];
    const { gap, note, isLowerBound = false } = facts.evidenceOf({ metric, limit, isUpperBound: true });
    const text = gap ?? (isLowerBound ? note : undefined);
    return text === undefined ? [] : [[metric, { text, isLowerBound }] as const];
  });
  return caveats.length === 0 ? {} : { caveats: Object.fromEntries(caveats) };
}
