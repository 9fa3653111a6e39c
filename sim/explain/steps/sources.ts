/** What the steps of a run are chosen from. */
import type { EventLookup } from "../../trace/lookup.ts";
import type { Reports } from "./reports.ts";
import { WEIGHT, type Candidate, type RunFacts } from "./step.ts";
import type { Survey } from "./survey.ts";

export interface Sources {
  readonly facts: RunFacts;
  readonly survey: Survey;
  readonly reports: Reports;
  readonly events: EventLookup;
}

/** What was found at the end of the run. */
export function endingStep({ facts: { ending }, survey: { times } }: Sources, kind: Candidate["kind"]): Candidate[] {
  const step = { event: times.length - 1, timeNs: times.at(-1) ?? 0, kind, text: ending, weight: WEIGHT.effect + 5 };
  return ending === "" ? [] : [step];
}

export const lighter = (steps: readonly Candidate[], by: number): Candidate[] =>
  steps.map((step) => ({ ...step, weight: step.weight - by }));
