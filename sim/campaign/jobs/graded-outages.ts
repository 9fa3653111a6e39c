/** How many outages a run graded, for a campaign whose expectations are about missed outages. */
import type { VerdictKind } from "../../check/verdict.ts";
import { gradesOutages } from "../../metrics/alerts/metrics.ts";
import { verdictOf } from "../../scenario/outcome/expectations.ts";
import type { RunResult } from "../../result/result.ts";

export interface GradedOutages {
  readonly caught: number;
  readonly missed: number;
  readonly unknown: number;
}

/** Undefined if no expectation is about them. */
export function gradedOutages({ alerts, expectations }: RunResult): GradedOutages | undefined {
  if (alerts === undefined || !expectations.some(({ name }) => gradesOutages(name))) return undefined;
  const caught = alerts.outages.filter(({ detection }) => detection !== null).length;
  const unknown = alerts.outages.filter((outage) => outage.unknown !== undefined).length;
  return { caught, missed: alerts.outages.length - caught - unknown, unknown };
}

/** Many random faults cause no outage. A campaign needs outages in some of its runs, and not in each. */
export function verdictInCampaign({ verdict, alerts, expectations }: RunResult): VerdictKind {
  if (verdict !== "unknown" || alerts?.outages.length !== 0) return verdict;
  return verdictOf(expectations.filter(({ name }) => !gradesOutages(name)));
}

export const sumOutages = (
  sum: GradedOutages | undefined,
  { caught, missed, unknown }: GradedOutages,
): GradedOutages => ({
  caught: (sum?.caught ?? 0) + caught,
  missed: (sum?.missed ?? 0) + missed,
  unknown: (sum?.unknown ?? 0) + unknown,
});
