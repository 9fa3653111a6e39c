/** What the figures in a question's answer leave out. An answer needs the same evidence as an expectation. */
import type { Scenario } from "../scenario.ts";
import { metricsIn } from "./answer-template.ts";
import type { Facts } from "./expectations.ts";
import type { RunResult } from "./result.ts";

export function caveatsOf({ question, quoted }: Scenario, facts: Facts): Pick<RunResult, "caveats"> {
  const caveats = (quoted ?? metricsIn(question?.answer ?? "")).flatMap((metric) => {
    const limit = facts.metrics[metric] ?? null;
    if (limit === null) return [];
    const { gap, note, isLowerBound = false } = facts.evidenceOf({ metric, limit, isUpperBound: true });
    const text = gap ?? (isLowerBound ? note : undefined);
    return text === undefined ? [] : [[metric, { text, isLowerBound }] as const];
  });
  return caveats.length === 0 ? {} : { caveats: Object.fromEntries(caveats) };
}
