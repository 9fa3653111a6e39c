/**
 * The evidence behind a metric of alerts, so that a check of it does not pass vacuously. `count` is the number of
 * rules or outages that were examined, and `gap` says what could not be.
 */
import type { Evidence } from "../../check/evidence.ts";
import { describeUnknown } from "../../explain/alerts.ts";
import { formatDuration, formatInstant } from "../../explain/index.ts";
import type { AlertGrades } from "../../metrics/alerts/grade.ts";
import { gradesOutages } from "../../metrics/alerts/metrics.ts";

/** These are low if the rules cannot fire. */
const ABOUT_FIRING = ["alerts.fired", "alerts.falseAlarms"];

/** Undefined for a metric that is not such a grade. */
export function alertEvidence(metric: string, grades: AlertGrades | undefined): Evidence | undefined {
  if (grades === undefined) return undefined;
  const { outages, minOutageNs, canFire = grades.rules.length, blind = [] } = grades;
  if (ABOUT_FIRING.includes(metric)) {
    return {
      count: canFire,
      noun: "rule",
      ...(canFire === 0 && blind.length > 0 && { gap: "no rule can fire in this run" }),
    };
  }
  if (!gradesOutages(metric)) return undefined;

  const ungraded = outages.find(({ unknown }) => unknown !== undefined);
  let gap: string | undefined;
  if (ungraded?.unknown !== undefined) {
    gap = `the outage at ${formatInstant(ungraded.fromNs)} could not be graded: ${describeUnknown(ungraded.unknown)}; ${ADVICE[ungraded.unknown.reason]}`;
  } else if (outages.length === 0) gap = `there was no outage of ${formatDuration(minOutageNs)} or more to grade`;
  return { count: outages.filter(({ unknown }) => unknown === undefined).length, noun: "outage", gap };
}

const ADVICE = {
  "cannot fire": "monitoring.ignore leaves rules out",
  "still pending": "try a longer duration",
};
