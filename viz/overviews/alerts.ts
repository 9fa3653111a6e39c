/** What the alerts overview says about each outage and each rule. */
import { describeBlind, describeOutage, gradeOf } from "../../sim/explain/alerts.ts";
import { countOf, timesOf } from "../../sim/text/units.ts";
import type { AlertGrades, GradedOutage } from "../../sim/metrics/alerts/grade.ts";

const GRADES = { missed: "Missed", unknown: "Ungraded", caught: "Caught" } as const;

export interface OutageLine {
  readonly outage: GradedOutage;
  readonly grade: keyof typeof GRADES;
  /** `Missed outage of 8s (operations failed)` */
  readonly title: string;
  /** `No alert fired.` */
  readonly alerts: string;
}

export interface RuleLine {
  readonly name: string;
  readonly status: string;
  /** The rule had a false alarm, or it could fire but never did although an outage was missed. */
  readonly isSuspect: boolean;
}

/** The missed ones first, and among equals the longest. */
export function outageLines({ outages }: AlertGrades): OutageLine[] {
  const rank = (outage: GradedOutage): number => Object.keys(GRADES).indexOf(gradeOf(outage));
  const length = ({ fromNs, untilNs }: GradedOutage): number => untilNs - fromNs;
  return outages
    .toSorted((a, b) => rank(a) - rank(b) || length(b) - length(a))
    .map((outage) => {
      // Splits the description after its first `): `, into the outage and what the alerts did.
      const [, what = "", alerts = ""] = /^(.*?\)): (.*)$/s.exec(describeOutage(outage)) ?? [];
      const grade = gradeOf(outage);
      return { outage, grade, title: `${GRADES[grade]} ${what}`, alerts: `${alerts.replace(/^no /, "No ")}.` };
    });
}

/**
 * One line for each rule: those that fired first, and then the suspect ones. A "blind" rule cannot fire in this
 * run.
 */
export function ruleLines({ rules, fired, blind = [], outages }: AlertGrades): RuleLine[] {
  const isAnyMissed = outages.some((outage) => gradeOf(outage) === "missed");
  const lines = [...new Set(rules)].map((name): RuleLine => {
    const firings = fired.filter((alert) => alert.name === name);
    const falseAlarms = firings.filter(({ isFalseAlarm }) => isFalseAlarm).length;
    const blindRule = blind.find((rule) => rule.name === name);
    if (firings.length > 0) {
      const note = falseAlarms === 0 ? "" : `, ${countOf(falseAlarms, "false alarm")}`;
      return { name, status: `fired ${timesOf(firings.length)}${note}`, isSuspect: falseAlarms > 0 };
    }
    if (blindRule !== undefined) return { name, status: `cannot fire: ${describeBlind(blindRule)}`, isSuspect: false };
    const wasPending = outages.some(({ pending }) => pending === name);
    return { name, status: wasPending ? "pending, but never fired" : "never fired", isSuspect: isAnyMissed };
  });
  const hasFired = ({ status }: RuleLine): number => Number(status.startsWith("fired"));
  return lines.sort((a, b) => hasFired(b) - hasFired(a) || Number(b.isSuspect) - Number(a.isSuspect));
}
