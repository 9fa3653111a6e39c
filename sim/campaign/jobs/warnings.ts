/** The warnings of a run that a hunt counts. */
import type { RunResult } from "../../scenario/outcome/result.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Finding, Outcome } from "./job.ts";

/** Warnings that differ only in counts and times are one. */
export const warningKey = (text: string): string => text.replace(/\d[\d.,]*( ?[a-zµ]+)?/g, "N");

export function asFindings(texts: readonly string[], known: readonly string[] = []): Finding[] {
  const byKey = new Map(texts.filter((text) => !known.includes(text)).map((text) => [warningKey(text), text]));
  return [...byKey].map(([key, text]) => ({ key, text }));
}

/** A hunt reports missed random faults over all its runs, so such a run keeps only its expectations' warnings. */
export function warningsOfProtocol(result: RunResult, { random, warnings }: Scenario): Partial<Outcome> {
  const hasMissed = random !== undefined && !result.faults.some(({ did }) => did);
  const all = hasMissed ? result.expectations.flatMap(({ warning }) => warning ?? []) : result.warnings;
  const findings = asFindings(all ?? [], warnings);
  return findings.length === 0 ? {} : { findings, covered: findings.map(({ key }) => `finding ${key}`) };
}
